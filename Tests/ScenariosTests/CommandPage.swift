// Generates the pages in docs/reference/commands from the help of each command.

import Foundation

/// The manual's page for one command. The page of a program is the index of its commands.
struct CommandPage {
  /// `splitbrain` or `splitbrain-live`.
  let program: String
  let help: HelpPage

  /// The page's path in the repository.
  var path: String { "docs/reference/commands/" + fileName(of: help.command) }

  var markdown: String {
    let title: String = ([program] + help.command).joined(separator: " ")
    let paragraphs: [[String]] = help.lines.split(separator: "").map { Array($0) }
    var blocks: [String] = [ReferencePage.notice, "# \(title)"]
    blocks += paragraphs.flatMap(blocks(of:))
    blocks.append(
      "See also [splitbrain](README.md), [splitbrain-live](splitbrain-live.md), "
        + "[shared flags](../../reports.md#shared-flags) and [exit status](../exit-status.md).")
    return blocks.joined(separator: "\n\n") + "\n"
  }

  private func fileName(of command: [String]) -> String {
    let words: [String] = program == "splitbrain" ? command : [program] + command
    return (words.isEmpty ? "README" : words.joined(separator: "-")) + ".md"
  }

  /// Converts one paragraph of the help.
  private func blocks(of paragraph: [String]) -> [String] {
    let first: String = paragraph[0]
    // The last line of the page links to the table of all exit statuses.
    if first.hasPrefix("  See '") || first == "Exit status:" { return [] }
    if first.hasPrefix("USAGE: ") {
      let usage: String = paragraph.joined(separator: "\n").replacing("USAGE: ", with: "")
      return ["## Usage", ReferencePage.fenced(usage, as: "text")]
    }
    if first.hasSuffix(":"), first == first.uppercased() {
      let heading: String = first.prefix(1) + first.dropFirst().dropLast().lowercased()
      let rows: [[String]] = Self.entries(in: paragraph.dropFirst()).map { name, description in
        let link = "[`\(name)`](\(fileName(of: help.command + [name])))"
        return [
          first.hasSuffix("SUBCOMMANDS:") ? link : "`\(name)`", ReferencePage.escaped(description),
        ]
      }
      return ["## \(heading)", ReferencePage.table(["Name", "Description"], rows)]
    }
    let prose: [String] = Array(paragraph.prefix { !Self.isCode($0) })
    let code: [String] = paragraph.dropFirst(prose.count).map {
      $0.hasPrefix("  ") ? String($0.dropFirst(2)) : $0
    }
    var blocks: [String] = prose.map { ReferencePage.escaped($0.replacing("OVERVIEW: ", with: "")) }
    if !code.isEmpty {
      blocks.append(ReferencePage.fenced(code.joined(separator: "\n"), as: "text"))
    }
    return blocks
  }

  private static func isCode(_ line: String) -> Bool {
    line.hasPrefix("  ") || line.hasPrefix("splitbrain ") || line.hasPrefix("splitbrain-live ")
  }

  /// Splits a list of arguments, options or subcommands into names and descriptions. A description
  /// starts in a fixed column, and on the next line if the name reaches into that column.
  private static func entries(in lines: ArraySlice<String>) -> [(String, String)] {
    let column = 26
    var entries: [[String]] = []
    for line in lines {
      if line.hasPrefix("   "), !entries.isEmpty {
        entries[entries.count - 1].append(line)
      } else {
        entries.append([line])
      }
    }
    return entries.map { entry in
      let width: Int = entry.count > 1 ? entry[0].count : column
      let name: String = entry[0].prefix(width).trimmingCharacters(in: .whitespaces)
      let rest: [String] = [String(entry[0].dropFirst(width))] + entry.dropFirst()
      let words: [Substring] = rest.flatMap { $0.split(separator: " ") }
      return (name, words.joined(separator: " "))
    }
  }
}
