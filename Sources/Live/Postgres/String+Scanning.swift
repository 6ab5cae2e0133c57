// Looks into log lines and the SQL in them. This module is not optimized, so libc does the searching.

import Foundation
import SQLSyntax

extension String {
  /// The statements of a request. Empty if the request cannot be split.
  var sqlStatements: [StatementText] {
    var splitter = StatementSplitter(Array(utf8), dialect: .postgres)
    var statements: [StatementText] = []
    do {
      while let statement = try splitter.next() { statements.append(statement) }
    } catch { return [] }
    return statements
  }

  /// A table's name without quotes, which only some log lines have.
  var unquoted: String { filter { $0 != "\"" } }

  /// Whether a text in lower case occurs in any case.
  func mentions(_ text: String) -> Bool { strstr(lowercased(), text) != nil }

  /// The text between the first occurrence of a marker and the next occurrence of another.
  func text(after opening: String, before closing: String) -> String? {
    withCString { whole in
      guard let start = strstr(whole, opening).map({ $0 + opening.utf8.count }),
        let end = strstr(start, closing)
      else { return nil }
      return String(
        decoding: UnsafeRawBufferPointer(start: start, count: end - start), as: UTF8.self)
    }
  }
}
