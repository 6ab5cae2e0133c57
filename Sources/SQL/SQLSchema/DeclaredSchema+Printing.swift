// The printer's hooks for the objects of a PostgreSQL schema. Expressions keep the user's text, by which baselines identify a CHECK.

import SQLSyntax

extension DeclaredSchema {
  package struct Printer: SQLPrinter, Sendable {
    package let dialect: SQLDialect = .postgres
    fileprivate let source: [UInt8]

    /// In the model, one part of a name has its schema too.
    package func path(_ name: Syntax.Name) -> String { name.last.sqlPath }
    /// The simulator compares text by its bytes.
    package func collation(_ name: String) -> String { "" }

    package func replacement(for expression: Syntax.Expression) -> String? {
      asWritten(expression) ?? dialect.text(expression)
    }

    /// The user's text with the present names of its columns. Nil if the expression or a renamed column has no bytes of its own.
    private func asWritten(_ expression: Syntax.Expression) -> String? {
      var bytes: [UInt8] = Array(source[expression.range])
      guard !bytes.isEmpty else { return nil }
      let original = try? SQLParser.expression(in: String(decoding: bytes, as: UTF8.self))
      let columns: [[Syntax.Expression]] = [original, expression].map {
        $0?.nodes.filter { $0.columnName != nil } ?? []
      }
      var end: Int = bytes.count
      for (old, new) in zip(columns[0], columns[1]).sorted(by: { $0.0.offset > $1.0.offset })
      where old.columnName != new.columnName && old.range.upperBound <= end {
        guard !old.range.isEmpty else { return nil }
        bytes.replaceSubrange(old.range, with: dialect.text(new).utf8)
        end = old.range.lowerBound
      }
      return String(decoding: bytes, as: UTF8.self)
    }
  }

  package var printer: Printer { Printer(source: source) }
}
