// A tree of settings in which everything knows its line and column, so that whoever reads a setting,
// a strategy in a library as well as the scenario's own code, can say where it is wrong. Scenarios
// makes such trees from YAML; a program that embeds the testbed can make them by hand.

import Histories

/// A place in a file; both count from 1.
package struct Mark: Hashable, Comparable, Sendable {
  package let line: Int
  package let column: Int
  package init(line: Int, column: Int) {
    self.line = line
    self.column = column
  }
  package static func < (left: Mark, right: Mark) -> Bool {
    left.line != right.line ? left.line < right.line : left.column < right.column
  }
}

/// A scalar, a list or a map in a scenario, with its source location.
public struct Setting: Sendable {
  package enum Content: Sendable {
    /// Text as written; `quoted` if it stood in quotes.
    case scalar(String, quoted: Bool)
    case list([Setting])
    /// In the order of the file.
    case map([Entry])
  }
  package struct Entry: Sendable {
    package let name: String
    package let mark: Mark
    package let value: Setting
    package init(name: String, mark: Mark = Mark(line: 1, column: 1), value: Setting) {
      self.name = name
      self.mark = mark
      self.value = value
    }
  }
  package let content: Content
  package let mark: Mark

  package init(_ content: Content, mark: Mark = Mark(line: 1, column: 1)) {
    self.content = content
    self.mark = mark
  }

  /// What a map has under a name; nil if it has nothing there, or is no map.
  package subscript(name: String) -> Setting? { entry(name)?.value }

  /// Where a map has a name.
  package func mark(of name: String) -> Mark? { entry(name)?.mark }

  private func entry(_ name: String) -> Entry? {
    guard case .map(let entries) = content else { return nil }
    return entries.first { $0.name == name }
  }

  /// What it is, for error messages.
  package var kind: String {
    switch content {
    case .scalar("", quoted: false): "nothing"
    case .scalar(let text, _): "'\(text)'"
    case .list: "a list"
    case .map: "a map"
    }
  }
}

/// Something wrong in a file.
package struct Problem: Error, Hashable, Comparable, Sendable {
  package let mark: Mark
  package let message: String
  /// `file:line:column`, if the problem is in a file that the setting at `mark` names.
  package let origin: String?
  package init(mark: Mark, message: String, origin: String? = nil) {
    self.mark = mark
    self.message = message
    self.origin = origin
  }
  package static func < (left: Problem, right: Problem) -> Bool {
    left.mark != right.mark ? left.mark < right.mark : left.message < right.message
  }
}

/// Collects what is wrong, so that all of it is told at once.
package final class Problems {
  package private(set) var all: [Problem] = []
  /// The bytes of the file that is being read, to locate a problem inside a multi-line value.
  package let source: [UInt8]
  package init(source: [UInt8] = []) { self.source = source }
  /// Notes what is wrong, in one line whatever a file has in its names.
  package func report(_ mark: Mark, _ message: String, origin: String? = nil) {
    all.append(Problem(mark: mark, message: Escape.terminal(message), origin: origin))
  }

  /// Withdraws the problems after the first `count` whose message starts with a prefix.
  package func withdraw(after count: Int, startingWith prefix: String) {
    all[count...].removeAll { $0.message.hasPrefix(prefix) }
  }
}

extension Unicode.Scalar {
  /// Whether it moves a terminal's cursor, or worse.
  package var isControl: Bool { properties.generalCategory == .control }
}

extension Setting {
  package var scalarText: String? { if case .scalar(let text, _) = content { text } else { nil } }

  /// Reads SQL, or `{file: PATH, sql: TEXT}`, which loading a scenario makes of a path.
  package func sqlText(named name: String, _ problems: Problems) -> String? {
    if case .scalar(let text, _) = (self["sql"] ?? self).content { return text }
    problems.report(mark, "\(name): expected SQL, found \(kind)")
    return nil
  }
}
