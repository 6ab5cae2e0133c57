// A tree of settings back to YAML: on one line for reports and for the names of random streams, as
// a document for scenarios that are written back. Reading what was written gives the same tree.

import Simulation
import Support

extension Setting {
  /// As it would be written on one line.
  package var flow: String {
    switch content {
    case .scalar(let text, let quoted): return Self.scalar(text, quoted: quoted)
    case .list(let elements): return "[" + elements.map(\.flow).joined(separator: ", ") + "]"
    case .map(let entries): return "{" + entries.map(\.flow).joined(separator: ", ") + "}"
    }
  }

  /// As a file: a line for each key, and for each element where the value is a list of maps.
  package var document: String {
    guard case .map(let entries) = content else { return flow + "\n" }
    return entries.map { entry in
      if entry.value.hasLines { return entry.blockLines.map { $0 + "\n" }.joined() }
      guard case .list(let elements) = entry.value.content, elements.contains(where: \.isMap) else {
        return entry.flow + "\n"
      }
      let lines = elements.map { "  - \($0.flow)\n" }
      return Self.scalar(entry.name, quoted: false) + ":\n" + lines.joined()
    }.joined()
  }

  /// Whether it contains text of several lines that a YAML block can hold unchanged, such as SQL.
  fileprivate var hasLines: Bool {
    guard case .scalar(let text, _) = content else {
      return elements.contains(where: \.hasLines) || entries.contains(where: \.value.hasLines)
    }
    let scalars = text.unicodeScalars
    return scalars.contains("\n") && scalars.first?.properties.isWhitespace == false
      && text.fitsYAMLBlock
  }

  /// The lines of a list or a map in block style.
  fileprivate var blockLines: [String] {
    entries.flatMap(\.blockLines)
      + elements.flatMap { element -> [String] in
        guard element.isMap, element.hasLines else { return ["- " + element.flow] }
        return element.blockLines.enumerated().map {
          ($0 == 0 ? "- " : $1.isEmpty ? "" : "  ") + $1
        }
      }
  }

  private var isMap: Bool { if case .map = content { true } else { false } }

  /// Text that YAML would take for something else is put in quotes.
  fileprivate static func scalar(_ text: String, quoted: Bool) -> String {
    let isPlain =
      text.unicodeScalars.allSatisfy {
        ("a"..."z").contains($0) || ("A"..."Z").contains($0) || ("0"..."9").contains($0)
          || "._/%+- ".unicodeScalars.contains($0)
      } && !text.hasPrefix(" ") && !text.hasSuffix(" ") && !text.hasPrefix("- ")
      && !text.hasPrefix("%") && text != "-" && !text.hasPrefix("---")
    return isPlain && !quoted ? text : Escape.json(text)
  }
}

extension String {
  /// Whether a literal block of YAML can hold the text unchanged, also when it is printed to a terminal.
  package var fitsYAMLBlock: Bool {
    !unicodeScalars.contains { $0 == "\r" || $0 == "\u{feff}" }
      && Escape.terminal(self, keepsLines: true) == self
  }
}

extension Setting.Entry {
  fileprivate var flow: String { Setting.scalar(name, quoted: false) + ": " + value.flow }

  fileprivate var blockLines: [String] {
    guard value.hasLines else { return [flow] }
    var (head, lines) = (Setting.scalar(name, quoted: false) + ":", value.blockLines)
    if case .scalar(let text, _) = value.content {
      lines = text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
      head += text.hasSuffix("\n\n") ? " |+" : text.hasSuffix("\n") ? " |" : " |-"
      if text.hasSuffix("\n") { lines.removeLast() }
    }
    return [head] + lines.map { $0.isEmpty ? "" : "  " + $0 }
  }
}
