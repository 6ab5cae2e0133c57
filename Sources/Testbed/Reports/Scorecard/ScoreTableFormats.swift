// Prints a scorecard in a terminal, in Markdown and on a page.

import Checking
import Support

extension ScoreTable {
  /// The widest name of a design. A longer one takes more lines.
  private static let nameWidth: Int = 26
  /// The widest heading above narrower cells. A longer one takes more lines.
  private static let headingWidth: Int = 19

  /// The most columns that fit beside each other on a page of 1,200 pixels.
  private static let mostColumnsOnPage: Int = 9

  /// How far a table is narrowed to fit the terminal.
  private enum Layout: CaseIterable {
    case wide
    /// A heading is only as wide as its cells, or as its longest word.
    case narrowHeadings
    /// The worst value also stands below the median, instead of beside it.
    case stacked
  }

  private var title: String { [scenario, setting].filter { !$0.isEmpty }.joined(separator: ": ") }

  /// The lines for a terminal.
  func lines(_ style: TextStyle) -> [String] {
    guard !designs.isEmpty else { return [] }
    let width = style.width ?? 80
    func wrapped(_ text: String) -> [String] {
      TextTable.broken(text.oneLine, width: width, indent: 2)
    }
    return wrapped(title).map(style.bold) + [""] + tables(style) + [""]
      + sentences.flatMap { cell in wrapped(cell.text).map { style.painted($0, cell.verdict) } }
      + notes.flatMap(wrapped)
  }

  /// One table if it fits, and otherwise one for the data and one for the service.
  func tables(_ style: TextStyle) -> [String] {
    let width: Int = (style.terminalWidth ?? style.width ?? 80) - 2
    func fitting(_ columns: [Column], _ layouts: [Layout]) -> [[Cell]]? {
      layouts.lazy.map { rows(of: columns, $0, width: width) }.first {
        TextTable.lines($0.map { $0.map(\.text) }).allSatisfy { $0.terminalWidth <= width }
      }
    }
    // The sentences below the table have the number of all writes too.
    let brief: [Column] =
      dataColumns.dropLast()
      + [Column(title: writes.title, cells: designs.map { $0.writesCell(hasTotal: false) })]
      + serviceColumns
    let tables: [[[Cell]]] =
      (fitting(columns, [.wide, .narrowHeadings]) ?? fitting(brief, [.narrowHeadings])).map { [$0] }
      ?? [dataColumns, serviceColumns].map {
        fitting($0, Layout.allCases) ?? rows(of: $0, .wide, width: width)
      }
    let lines = Array(
      tables.map { rows in
        TextTable.lines(rows.map { $0.map(\.text) }, width: width) {
          style.painted($2, rows[$0][$1].verdict)
        }
      }.joined(separator: [""]))
    // Many rules need several bands. A band whose headings are short has empty lines above them.
    return lines.indices.filter { !lines[$0].isEmpty || $0 > 0 && !lines[$0 - 1].isEmpty }.map {
      lines[$0].isEmpty ? "" : "  " + lines[$0]
    }
  }

  private func rows(of columns: [Column], _ layout: Layout, width: Int) -> [[Cell]] {
    // For each column and design, the lines of its cell.
    let cells: [[[Cell]]] = columns.map { column in
      column.cells.map { cell in
        layout == .stacked
          ? cell.text.split(separator: ", ").map { Cell(String($0), cell.verdict) } : [cell]
      }
    }
    let headings: [[String]] = zip(columns, cells).map { column, cells in
      // A narrow heading can also break after a hyphen.
      let breaksNames: Bool = layout != .wide && !column.title.contains(" ")
      let title: String =
        breaksNames
        ? column.title.oneLine.parts(separatedBy: "-").joined(separator: "- ")
        : column.title.oneLine
      let word: Int =
        title.isEmpty ? 1 : title.parts(separatedBy: " ").map { $0.terminalWidth }.max() ?? 1
      let least: Int = layout == .wide ? Self.headingWidth : min(word, Self.headingWidth)
      let widest: Int = cells.joined().map { $0.text.terminalWidth }.reduce(least, max)
      return TextTable.broken(title, width: widest).map {
        breaksNames ? $0.replacing("- ", with: "-") : $0
      }
    }
    let depth = headings.map(\.count).max() ?? 1
    // Headings end on one line, and a design's cells begin beside the first line of its name.
    var rows: [[Cell]] = (0..<depth).map { line in
      [Cell("")] + headings.map { Cell($0.count < depth - line ? "" : $0[$0.count - depth + line]) }
    }
    for (index, design) in designs.enumerated() {
      let name: [String] = TextTable.broken(
        design.fixLabel.map { "+ \($0)" } ?? design.name.oneLine,
        width: min(Self.nameWidth, width / 3),
        indent: 2)
      let parts: [[Cell]] = [name.map { Cell($0) }] + cells.map { $0[index] }
      rows += (0..<(parts.map(\.count).max() ?? 1)).map { line in
        parts.map { line < $0.count ? $0[line] : Cell("") }
      }
    }
    return rows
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
    """
    <div class="scorecard">\(Markup.paragraph(isTitled ? title : setting))<div class="data">\(table)</div>
    \(findings)</div>

    """
  }

  /// The same with one headline. That is the first harm, or else the report's own conclusion.
  func markup(concluding conclusion: Cell) -> Markup {
    let harms: [Cell] = sentences.filter { $0.verdict == .violated }
    let all: [Cell] = (harms + [conclusion] + sentences.filter { $0.verdict != .violated })
      .filter { !$0.text.isEmpty }
    let others: [Markup] = all.dropFirst().map {
      "<p class=\"finding \($0.verdict?.rawValue ?? "")\">\($0.text)</p>"
    }
    return """
      <div class="scorecard">\(Markup.paragraph(setting))<div class="data">\(table)</div>
      <div class="findings">\(all.prefix(1).map(\.lead))\(others)</div>\(footnotes)</div>

      """
  }

  /// One table if it fits a page, and otherwise several with a part of the columns each.
  var table: Markup {
    let all: [Column] = columns
    guard all.count > Self.mostColumnsOnPage else { return table(of: all) }
    let data: [Column] = dataColumns
    let bands: [[Column]] = stride(from: 0, to: data.count, by: Self.mostColumnsOnPage).map {
      Array(data.dropFirst($0).prefix(Self.mostColumnsOnPage))
    }
    return (bands + [serviceColumns]).map(table(of:)).joined()
  }

  private func table(of columns: [Column]) -> Markup {
    let rows = designs.indices.map { row -> [Markup] in
      [Markup(text: designs[row].name)] + columns.map { $0.cells[row].badge }
    }
    return .table(["design"] + columns.map(\.title), rows: rows)
  }

  /// The sentences and the notes.
  var findings: Markup { "<div class=\"findings\">\(sentences.map(\.lead))</div>\(footnotes)" }

  private var footnotes: [Markup] { notes.map { "<p class=\"note\">\($0)</p>" } }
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
