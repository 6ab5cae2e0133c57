// Parts of a Markdown document that can hold users' text.

import Support

/// Builds GitHub Flavored Markdown.
package enum Markdown {
  /// A user's paragraphs. Text between backticks stays code, and everything else is literal.
  static func prose(_ text: String) -> String {
    text.unicodeScalars.split(separator: "\n", omittingEmptySubsequences: false).map { line in
      let parts = line.split(separator: "`", omittingEmptySubsequences: false).map { String($0) }
      guard !parts.count.isMultiple(of: 2), !parts.dropFirst().dropLast().contains("") else {
        return Escape.markdown(String(line))
      }
      return parts.enumerated().map { index, part in
        guard index.isMultiple(of: 2) else { return code(part) }
        let space = index > 0 && part.unicodeScalars.first == " " ? " " : ""
        return space + Escape.markdown(part)
      }.joined()
    }.joined(separator: "\n")
  }

  package static func title(_ text: String) -> String { "# " + Escape.markdown(text) }

  /// The lines of a bulleted list of plain text.
  package static func list(_ items: [String]) -> [String] {
    items.map { "- " + Escape.markdown($0) }
  }

  /// The lines of a table of plain text. The first row is the heading.
  package static func table(_ rows: [[String]]) -> [String] {
    guard let heading = rows.first, rows.count > 1 else { return [] }
    let cells = rows.map { $0.map { Escape.markdown($0) } }
    return ([cells[0], heading.map { _ in "---" }] + cells.dropFirst()).map {
      "| \($0.joined(separator: " | ")) |"
    }
  }

  /// A code span. It is not safe in a table cell.
  package static func code(_ text: String) -> String {
    let content = Escape.terminal(text)
    let fence = backticks(around: content, atLeast: 1)
    let padding = fence.count > 1 ? " " : ""
    return fence + padding + content + padding + fence
  }

  /// The lines of a code block.
  static func fenced(_ lines: [String], _ language: String = "text") -> [String] {
    let fence = backticks(around: lines.joined(separator: "\n"), atLeast: 3)
    return [fence + language] + lines + [fence]
  }

  /// A whole text as a code block.
  package static func block(_ text: String) -> String {
    fenced([text.hasSuffix("\n") ? String(text.dropLast()) : text]).joined(separator: "\n") + "\n"
  }

  /// A run of backticks that is longer than any in the text.
  private static func backticks(around text: String, atLeast least: Int) -> String {
    let longest = text.unicodeScalars.split { $0 != "`" }.map(\.count).max() ?? 0
    return String(repeating: "`", count: max(least, longest + 1))
  }
}
