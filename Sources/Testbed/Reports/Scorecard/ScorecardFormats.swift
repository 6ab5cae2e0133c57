// Prints a scorecard in a terminal, in Markdown and on a page.

import Checking
import Support

extension Scorecard {
  /// The widest name of a design, and the widest heading above narrower cells. Longer ones take more lines.
  private static let nameWidth: Int = 26
  private static let headingWidth: Int = 19

  private var title: String { [scenario, setting].filter { !$0.isEmpty }.joined(separator: ": ") }

  /// The lines for a terminal. Columns that do not fit follow below.
  func lines(_ style: TextStyle) -> [String] {
    guard !designs.isEmpty else { return [] }
    let width = style.width ?? 80
    func wrapped(_ text: String) -> [String] {
      TextTable.broken(text.oneLine, width: width, indent: 2)
    }
    return wrapped(title).map(style.bold) + [""] + table(style, width: width - 2) + [""]
      + sentences.flatMap { cell in wrapped(cell.text).map { style.painted($0, cell.verdict) } }
      + notes.flatMap(wrapped)
  }

  private func table(_ style: TextStyle, width: Int) -> [String] {
    let columns = columns
    let headings = columns.map { column in
      let widest = column.cells.map(\.text.terminalWidth).reduce(Self.headingWidth, max)
      return TextTable.broken(column.title.oneLine, width: widest)
    }
    let depth = headings.map(\.count).max() ?? 1
    // Headings end on one line, and a design's cells stand beside the first line of its name.
    var rows: [[Cell]] = (0..<depth).map { line in
      [Cell("")] + headings.map { Cell($0.count < depth - line ? "" : $0[$0.count - depth + line]) }
    }
    for (index, design) in designs.enumerated() {
      let name = TextTable.broken(
        design.name.oneLine, width: min(Self.nameWidth, width / 3), indent: 2)
      rows.append([Cell(name.first ?? "")] + columns.map { $0.cells[index] })
      rows += name.dropFirst().map { [Cell($0)] }
    }
    let lines = TextTable.lines(rows.map { $0.map(\.text) }, width: width) {
      style.painted($2, rows[$0][$1].verdict)
    }
    // A band whose headings are short has empty lines above them.
    return lines.indices.filter { !lines[$0].isEmpty || $0 > 0 && !lines[$0 - 1].isEmpty }.map {
      lines[$0].isEmpty ? "" : "  " + lines[$0]
    }
  }

  /// The lines of each paragraph.
  var markdown: [[String]] {
    let columns = columns
    let rows = designs.indices.map { row in
      [designs[row].name] + columns.map { $0.cells[row].text }
    }
    return [
      setting.isEmpty ? [] : [Escape.markdown(setting + ".")],
      Markdown.table([["design"] + columns.map(\.title)] + rows),
      Markdown.list(sentences.map(\.text)),
    ] + notes.map { [Escape.markdown($0)] }
  }

  /// - Parameter isTitled: Whether to name the scenario, for a page with several scorecards.
  func markup(isTitled: Bool = false) -> Markup {
    let columns = columns
    let rows = designs.indices.map { row -> [Markup] in
      [Markup(text: designs[row].name)] + columns.map { $0.cells[row].badge }
    }
    let table = Markup.table(["design"] + columns.map(\.title), rows: rows)
    let footnotes: [Markup] = notes.map { "<p class=\"note\">\($0)</p>" }
    return """
      <div class="scorecard">\(Markup.paragraph(isTitled ? title : setting))<div class="data">\(table)</div>
      <div class="findings">\(sentences.map(\.lead))</div>\(footnotes)</div>

      """
  }
}

extension Document.Cell {
  /// The cell for a table other than a scorecard, whose page would add a second sign.
  var marked: Self {
    var cell = self
    cell.isMarked = true
    return cell
  }

  /// The text as it is, in its colour.
  var badge: Markup { verdict.map { Markup.badge(text, $0) } ?? .unbroken(text) }

  /// The text as a sentence at the top of a page.
  var lead: Markup { "<p class=\"lead\(verdict.map { " " + $0.rawValue } ?? "")\">\(text)</p>" }
}
