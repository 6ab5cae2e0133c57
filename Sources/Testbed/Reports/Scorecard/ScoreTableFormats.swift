// Prints a scorecard in a terminal, in Markdown and on a page.

import Checking
import Support

extension ScoreTable {
  /// The widest name of a design, and the same beside terse cells. A longer one takes more lines.
  private static let nameWidth: (usual: Int, terse: Int) = (26, 16)
  /// The widest heading above narrower cells. A longer one takes more lines.
  private static let headingWidth: Int = 19

  /// The most columns that fit beside each other on a page of 1,200 pixels.
  private static let mostColumnsOnPage: Int = 9

  /// How far a table is narrowed to fit the terminal.
  private enum Layout {
    case wide
    /// The headings are narrow, apart from the names of rules.
    case wideRules
    /// A heading is only as wide as its cells, or as its longest word.
    case narrowHeadings
    /// The names of the designs are narrow too.
    case narrowNames
    /// The headings are narrow, and the worst value stands below the median.
    case stacked
  }

  var title: String { [scenario, setting].filter { !$0.isEmpty }.joined(separator: ": ") }

  /// The whole scorecard with all its sentences, as the library describes it.
  func lines(_ style: TextStyle) -> [String] {
    guard !designs.isEmpty else { return [] }
    func wrapped(_ text: String) -> [String] {
      TextTable.broken(text.oneLine, width: style.width ?? 80, indent: 2)
    }
    return wrapped(title) + [""] + table(style) + [""]
      + (sentences.map(\.text) + notes + footnotes).flatMap(wrapped)
  }

  /// One way to print the table.
  private struct Form {
    let columns: [Column]
    let layout: Layout
    /// The rules that held in every design, if they have a line below the table instead of a column each.
    var omitted: [String] = []
  }

  /// Ever narrower forms of the table. The clients set the throughput, so that column goes first.
  private var forms: [Form] {
    let held: [String] = ruleNames.filter { name in
      designs.allSatisfy { $0[rule: name]?.verdict == .holds }
    }
    let others: [String] = ruleNames.filter { !held.contains($0) }
    func forms(_ cells: CellForm, omitted: [String] = [], joined: [String] = []) -> [Form] {
      let columns: [Column] =
        dataColumns(cells, omitting: omitted, joining: joined) + serviceColumns(cells)
      return (cells == .terse ? [.narrowHeadings, .narrowNames] : [.narrowHeadings]).map {
        Form(columns: columns, layout: $0, omitted: omitted)
      }
    }
    let narrower: [[Form]] = [
      forms(.full), forms(.brief), forms(.terse), forms(.brief, omitted: held),
      forms(.terse, omitted: held), forms(.terse, omitted: held, joined: others),
    ]
    return [Layout.wide, .wideRules, .narrowHeadings].map { Form(columns: columns, layout: $0) }
      + narrower.joined()
  }

  /// Returns one table that fits. With details, no cell is shortened, so the data and the service can have a table each.
  func table(_ style: TextStyle) -> [String] {
    guard !designs.isEmpty else { return [] }
    let width: Int = (style.terminalWidth ?? style.width ?? 80) - 2
    func fits(_ form: Form) -> Bool {
      let texts: [[String]] = rows(of: form.columns, form.layout, width: width).map {
        $0.map(\.text)
      }
      return TextTable.lines(texts).allSatisfy { $0.terminalWidth <= width }
    }
    let candidates: [Form] = style.showsDetails ? Array(forms.prefix(3)) : forms
    let chosen: [Form] =
      candidates.first(where: fits).map { [$0] }
      ?? [dataColumns(.full), serviceColumns(.full) + [throughput]].map { columns in
        [Layout.wide, .narrowHeadings, .stacked].map { Form(columns: columns, layout: $0) }
          .first(where: fits) ?? Form(columns: columns, layout: .wide)
      }
    let tables: [[[Cell]]] = chosen.map { rows(of: $0.columns, $0.layout, width: width) }
    let names: [String] = chosen[0].omitted.map { "\"\($0)\"" }
    let sentence: String = "✓ in every design: \(Phrase.list(names, most: 2))".oneLine
    let held: [String] = names.isEmpty ? [] : TextTable.broken(sentence, width: width, indent: 2)
    let lines = Array(
      tables.map { rows in
        TextTable.lines(rows.map { $0.map(\.text) }, width: width) {
          style.painted($2, rows[$0][$1].verdict)
        }
      }.joined(separator: [""]))
    // Many rules need several bands. A band whose headings are short has empty lines above them.
    return lines.indices.filter { !lines[$0].isEmpty || $0 > 0 && !lines[$0 - 1].isEmpty }.map {
      lines[$0].isEmpty ? "" : "  " + lines[$0]
    } + held.map { "  " + $0 }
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
      let isWide: Bool = layout == .wide || layout == .wideRules && ruleNames.contains(column.title)
      // A narrow heading can also break after a hyphen.
      let breaksNames: Bool = !isWide && !column.title.contains(" ")
      let title: String =
        breaksNames
        ? column.title.oneLine.parts(separatedBy: "-").joined(separator: "- ")
        : column.title.oneLine
      let word: Int =
        title.isEmpty ? 1 : title.parts(separatedBy: " ").map { $0.terminalWidth }.max() ?? 1
      let least: Int = isWide ? Self.headingWidth : min(word, Self.headingWidth)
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
        width: min(layout == .narrowNames ? Self.nameWidth.terse : Self.nameWidth.usual, width / 3),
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
    ]
  }

  var markup: Markup {
    "<div class=\"scorecard\"><p class=\"note\">\(setting)</p><div class=\"data\">\(table)</div></div>\n"
  }

  /// The table with its scenario's name and its sentences, for a page with several scorecards.
  var titledMarkup: Markup {
    "<div class=\"scorecard\"><p>\(title)</p><div class=\"data\">\(table)</div>\(sentencesMarkup)</div>\n"
  }

  /// One table if it fits a page, and otherwise several with a part of the columns each.
  var table: Markup {
    let all: [Column] = columns
    guard all.count > Self.mostColumnsOnPage else { return table(of: all) }
    let data: [Column] = dataColumns(.full)
    let bands: [[Column]] = stride(from: 0, to: data.count, by: Self.mostColumnsOnPage).map {
      Array(data.dropFirst($0).prefix(Self.mostColumnsOnPage))
    }
    return (bands + [serviceColumns(.full) + [throughput]]).map(table(of:)).joined()
  }

  private func table(of columns: [Column]) -> Markup {
    let rows = designs.indices.map { row -> [Markup] in
      [Markup(text: designs[row].name)] + columns.map { $0.cells[row].badge }
    }
    return .table(["design"] + columns.map(\.title), rows: rows)
  }

  /// All sentences and notes, for a page that is no document.
  var sentencesMarkup: Markup {
    let small: [Markup] = (notes + footnotes).map { "<p class=\"note\">\($0)</p>" }
    return "<div class=\"findings\">\(sentences.map(\.lead))</div>\(small)"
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
