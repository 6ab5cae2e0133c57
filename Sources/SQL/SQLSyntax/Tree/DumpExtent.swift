// Finds the statements that pg_dump wrote. Their rows already have the effects of triggers.

/// The part of a text that the last dump covers. A text can join several files.
package struct DumpExtent: Sendable {
  /// The last comment of a dump, and the comment that precedes the next file of a list.
  private static let endings: [[UInt8]] = [
    "-- PostgreSQL database dump complete", " -- splitbrain-line 1 ",
  ].map { (text: String) in Array(text.utf8) }

  private var end: Int = 0

  package var isEmpty: Bool { end == 0 }

  package init() {}

  /// Returns whether a statement belongs to a dump. Call it for each statement in order.
  package mutating func contains(_ statement: Syntax.Statement, in source: [UInt8]) -> Bool {
    let start: Int = statement.range.lowerBound
    if start >= end, statement.opensDump {
      end =
        (start..<source.count - 1).first { index in
          source[index + 1] == 45 && Self.endings.contains { source[index...].starts(with: $0) }
        } ?? source.count
    }
    return start < end
  }
}

extension Syntax.Statement {
  /// Whether it sets the search path as pg_dump does before any other work.
  package var opensDump: Bool {
    guard case .use(schema: nil) = kind else { return false }
    return text.tokens.contains { $0.key == "pg_catalog" }
  }
}
