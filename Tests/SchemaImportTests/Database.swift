import CSQLite
import SQLSyntax
import SchemaImport
import Testing

/// An in-memory SQLite database that holds a translated schema.
final class Database {
  let schema: TranslatedSchema
  /// The line and the column of each statement's source.
  let positions: [[Int]]
  private var handle: OpaquePointer?
  private let counter: UnsafeMutablePointer<Int64> = .allocate(capacity: 1)

  /// Translates `text`, and records a test failure for each statement that SQLite refuses.
  init(
    _ text: String, _ dialect: SQLDialect? = nil, sourceLocation: SourceLocation = #_sourceLocation
  ) throws {
    schema = try TranslatedSchema(text, dialect: dialect)
    var lines = SourceLines(Array(text.utf8))
    positions = schema.statements.map { lines.position(of: $0.offset) }.map {
      [$0.line, $0.column]
    }
    counter.initialize(to: 0)
    sqlite3_open(":memory:", &handle)
    for name in ["nextval", "uuid", "gen_random_uuid"] {
      sqlite3_create_function(
        handle, name, -1, SQLITE_UTF8, counter,
        { context, _, _ in
          let counter = sqlite3_user_data(context).assumingMemoryBound(to: Int64.self)
          counter.pointee += 1
          sqlite3_result_int64(context, counter.pointee)
        }, nil, nil)
    }
    for sql in ["PRAGMA foreign_keys = ON"] + schema.statements.map(\.sql) {
      run(sql, sourceLocation: sourceLocation)
    }
  }

  deinit {
    sqlite3_close(handle)
    counter.deallocate()
  }

  /// The omissions that affect behavior, each as its kind and name.
  var losses: [String] {
    schema.omissions.filter(\.affectsBehavior).map { "\($0.kind) \($0.name)" }
  }

  var sql: String { schema.statements.map(\.sql).joined(separator: ";\n") }

  func run(_ sql: String, sourceLocation: SourceLocation = #_sourceLocation) {
    #expect(error(sql) == nil, "\(sql)", sourceLocation: sourceLocation)
  }

  /// Whether the statement fails with a message that contains `word`.
  func refuses(_ sql: String, _ word: String) -> Bool { error(sql)?.contains(word) == true }

  /// Returns the rows of a query, with "|" between values.
  func rows(_ sql: String) -> [String] {
    var statement: OpaquePointer?
    guard sqlite3_prepare_v2(handle, sql, -1, &statement, nil) == SQLITE_OK else {
      return [String(cString: sqlite3_errmsg(handle))]
    }
    defer { sqlite3_finalize(statement) }
    var rows: [String] = []
    while sqlite3_step(statement) == SQLITE_ROW {
      let values = (0..<sqlite3_column_count(statement)).map { index in
        sqlite3_column_text(statement, index).map { String(cString: $0) } ?? "NULL"
      }
      rows.append(values.joined(separator: "|"))
    }
    return rows
  }

  private func error(_ sql: String) -> String? {
    sqlite3_exec(handle, sql, nil, nil, nil) == SQLITE_OK
      ? nil : String(cString: sqlite3_errmsg(handle))
  }
}
