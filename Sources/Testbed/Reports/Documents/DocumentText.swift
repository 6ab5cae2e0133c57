// Prints a document in a terminal.

import Checking
import Support

/// The settings of a terminal.
package struct TextStyle {
  /// The columns of a line; nil for no limit.
  package var width: Int?
  /// The columns that the scorecard's table can use, if prose is narrower than the terminal.
  var terminalWidth: Int?
  package var isColored: Bool = false
  package var showsDetails: Bool = false
  /// Whether a name that is wider than a line is cut, and loses its control characters.
  package var cutsNames: Bool = false

  package init(width: Int? = nil, isColored: Bool = false, showsDetails: Bool = false) {
    (self.width, self.isColored, self.showsDetails) = (width, isColored, showsDetails)
  }

  /// The style of a report on designs. Its table can use the whole terminal, and its prose has 40 to 80 columns.
  package static func report(width: Int?, isColored: Bool = false, showsDetails: Bool = false)
    -> TextStyle
  {
    let columns: Int = max(40, width ?? 80)
    var style = TextStyle(width: min(columns, 80), isColored: isColored, showsDetails: showsDetails)
    style.terminalWidth = columns
    return style
  }

  fileprivate func painted(_ text: String, _ code: Int) -> String {
    isColored && !text.isEmpty ? "\u{1b}[\(code)m\(text)\u{1b}[0m" : text
  }

  func bold(_ text: String) -> String { painted(text, 1) }

  func painted(_ text: String, _ verdict: Validity?) -> String {
    verdict.map { painted(text, $0 == .holds ? 32 : $0 == .violated ? 31 : 33) } ?? text
  }

  /// Wraps a plain report and colours it. Its first paragraph is bold, and check marks have their colours.
  ///
  /// - Parameter phrases: Whole lines or table cells, with their colours.
  package func highlighted(_ report: PlainReport, _ phrases: [String: Validity] = [:]) -> String {
    let colours: [String: Validity] = phrases.merging(["✓": .holds, "✗": .violated]) { own, _ in own
    }
    let lines: [String] = report.prose.split(separator: "\n", omittingEmptySubsequences: false).map(
      String.init)
    let opening: Int = lines.dropLast().firstIndex(of: "") ?? 1
    return lines.enumerated().flatMap { number, line in
      let whole: Validity? = colours[String(line.drop { $0 == " " })]
      return TextTable.wrapped(line, width: width).map { part in
        let cells = part.split(separator: "  ", omittingEmptySubsequences: false).map {
          cell -> String in
          let text: String = String(cell.drop { $0 == " " })
          let phrase: String = colours[text] != nil ? text : String(text.prefix(1))
          return cell.prefix { $0 == " " } + painted(phrase, colours[phrase])
            + text.dropFirst(phrase.count)
        }
        let text: String = whole == nil ? cells.joined(separator: "  ") : painted(part, whole)
        return number < opening ? bold(text) : text
      }
    }.joined(separator: "\n") + report.footer(self)
  }

  fileprivate func wrapped(_ text: String, indent: String) -> [String] {
    TextTable.wrapped(
      indent + (cutsNames ? text.oneLine : text), width: width, indent: indent.count + 2,
      wideWords: cutsNames ? .cut : .keep)
  }
}

extension Document {
  /// Returns the text, which ends in a newline. Without details, it has at most `summaryLines` lines.
  package func text(_ style: TextStyle) -> String {
    let (opening, closing): ([String], [String]) = (opening(style), closing(style))
    let room: Int = style.showsDetails ? .max : summaryLines - opening.count - closing.count
    let all: [String] = opening + body(style, room: room) + closing
    // Where a section is left out, two empty lines can meet.
    let lines: [String] = all.indices.filter { !all[$0].isEmpty || $0 > 0 && !all[$0 - 1].isEmpty }
      .map { all[$0] }
    return lines.joined(separator: "\n") + "\n"
  }

  private func opening(_ style: TextStyle) -> [String] {
    let answer: [String] =
      headline.isEmpty
      ? [] : style.wrapped(headline, indent: "").map { style.bold(style.painted($0, verdict)) }
    guard conclusion != nil else { return answer }
    let heading: String = scorecard.map { "\($0.title), \(scope)" } ?? scope
    let table: [String] = scorecard.map { [""] + $0.table(style) } ?? []
    return TextTable.broken(heading.oneLine, width: style.width ?? 80, indent: 2).map(style.bold)
      + table + [""] + answer
  }

  private func closing(_ style: TextStyle) -> [String] {
    guard let conclusion else {
      let more: String = style.showsDetails ? "" : " Add --details for the rest."
      return [""] + style.wrapped("\(scope).\(more)", indent: "")
    }
    return [""] + (replay.map { ["replay: \($0)"] } ?? []) + [conclusion.line(style)]
  }

  /// Gives the lines to the sections in the order of their ranks. Each rank stops at its first item that does not fit.
  private func body(_ style: TextStyle, room: Int) -> [String] {
    let shown: [Section] = sections.filter { style.showsDetails || $0.prominence != .detail }
    var lines: [[String]] = shown.map { _ in [] }
    var room: Int = room
    for rank in Set(shown.map(\.rank)).sorted() {
      let items = shown.indices.filter { shown[$0].rank == rank }.flatMap { section in
        shown[section].items(style).map { (section: section, lines: $0) }
      }
      for (index, item) in items.enumerated() {
        let hasBegun: Bool = lines[item.section].contains { !$0.isEmpty }
        let continues: Bool = items[(index + 1)...].contains {
          $0.section == item.section && $0.lines != [""]
        }
        // A section that is cut needs a line for its mark.
        guard item.lines.count + (hasBegun && continues ? 1 : 0) <= room else {
          lines[item.section] += hasBegun && room > 0 ? ["  ... (see --details)"] : []
          room = max(0, room - 1)
          break
        }
        lines[item.section] += item.lines
        room -= item.lines.count
      }
    }
    return lines.flatMap(\.self)
  }
}

extension Document.Section {
  /// Returns the lines in runs that belong together.
  func items(_ style: TextStyle) -> [[String]] {
    var items = blocks.flatMap { $0.items(style, indent: title.isEmpty ? "" : "  ") }
    if !items.isEmpty, !title.isEmpty {
      items[0] = [""] + style.wrapped(title, indent: "").map(style.bold) + items[0]
    }
    return items
  }
}

extension Document.Block {
  fileprivate func items(_ style: TextStyle, indent: String) -> [[String]] {
    switch self {
    case _ where isEmpty: return []
    case .paragraph(let text): return [style.wrapped(text, indent: indent)]
    case .note(let text): return style.showsDetails ? [style.wrapped(text, indent: indent)] : []
    case .list(let items): return items.map { style.wrapped($0, indent: indent) }
    case .statements(let sentences):
      return sentences.map {
        style.wrapped(style.showsDetails ? $0 : $0.withShortUUIDs, indent: indent)
      }
    case .gap: return [[""]]
    case .table(let head, let rows):
      let texts = rows.map { $0.map { $0.isStressed ? $0.text.uppercased() : $0.text } }
      let width: Int? = style.width.map { $0 - indent.count }
      let headings: [[String]] = TextTable.headings(head, above: texts, width: width)
      let lines = TextTable.lines(headings + texts, width: width) {
        $0 < headings.count ? $2 : style.painted($2, rows[$0 - headings.count][$1].verdict)
      }
      return [lines.map { $0.isEmpty ? $0 : indent + $0 }]
    case .replays(let replays):
      return style.showsDetails ? replays.map { $0.lines(indent: indent, width: style.width) } : []
    case .group(let title, let blocks):
      var items = blocks.flatMap { $0.items(style, indent: indent + "  ") }
      if !items.isEmpty, !title.isEmpty {
        items[0] = style.wrapped(title, indent: indent) + items[0]
      }
      return items
    case .lines(let lines):
      return [
        lines.map { line in style.width.map { (indent + line).cut(to: $0) } ?? indent + line }
      ]
    case .code(let lines):
      // An indent inside a string of several lines would change its value.
      let hasOpenString = lines.hasStringOfSeveralLines
      return [
        lines.map {
          (hasOpenString ? "" : indent)
            + $0.split(separator: "\t", omittingEmptySubsequences: false).map {
              Escape.terminal(String($0))
            }.joined(separator: "\t")
        }
      ]
    case .steps(let steps):
      return steps.enumerated().map {
        style.wrapped("\($0 + 1). \($1.text)", indent: indent)
          + Self.code($1.code).items(style, indent: indent + "    ").joined()
      }
    case .figure(let lines, _): return [lines]
    case .html: return []
    }
  }
}

extension String {
  /// Cuts each UUID to its first four digits. Those that a search makes up start with zeros, so they keep their last four.
  var withShortUUIDs: String {
    replacing(/([0-9a-f]{4})[0-9a-f]{4}(?:-[0-9a-f]{4}){3}-[0-9a-f]{8}([0-9a-f]{4})/) {
      $0.1 == "0000" ? "…\($0.2)" : "\($0.1)…"
    }
  }
}

extension [String] {
  /// Whether a quoted or dollar-quoted string of SQL may continue on the next line. A body of code does not count.
  fileprivate var hasStringOfSeveralLines: Bool {
    var open: [Substring] = []
    for line in self {
      let code = line.split(separator: "--", omittingEmptySubsequences: false)[0]
      guard code.contains(where: "'\"$".contains) else { continue }
      if !line.utf8.count(where: { $0 == UInt8(ascii: "'") }).isMultiple(of: 2) { return true }
      var bodies = open.count
      for match in line.matches(of: /(?i)(\bdo\s*|\bas\s*|ddl_command\()?(\$\w*\$)/) {
        if open.last == match.2 { open.removeLast() } else { open.append(match.2) }
        bodies = match.1 == nil ? Swift.min(bodies, open.count) : open.count
      }
      if open.count > bodies { return true }
    }
    return false
  }
}
