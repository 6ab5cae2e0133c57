// Decides which of a user's statements may run, and finds the tables that each one uses.

import CSQLite
import SQLSyntax
import Storage

/// A statement that was prepared under the guard.
struct GuardedStatement {
  let statement: Statement
  /// The tables that it reads, in lower case, and those that its triggers and views read.
  private(set) var reads: Set<String> = []
  private(set) var indirectReads: Set<String> = []
  /// The tables that it updates or deletes from.
  private(set) var updates: Set<String> = []
  private(set) var inserts: Set<String> = []

  static let dataKeywords = ["select", "with", "values", "insert", "replace", "update", "delete"]
  private static let refusedFunctions = ["load_extension", "fts3_tokenizer", "total_changes"]
  private static let refusedTables = ["pragma_", "dbstat", "sqlite_stmt", "sqlite_dbpage"]

  private final class Observer {
    var reads: Set<String> = []
    var indirectReads: Set<String> = []
    var updates: Set<String> = []
    var inserts: Set<String> = []
    var refusal: String?
  }

  /// Prepares one statement.
  ///
  /// - Parameters:
  ///   - sql: The statement.
  ///   - keywords: The words that it may begin with.
  ///   - connection: Where it will run.
  /// - Throws: `SQLiteError`, with an offset if one is known.
  init(_ sql: String, beginningWith keywords: [String], on connection: Connection) throws {
    let tokens = Lexeme.all(in: sql, dialect: .sqlite)
    if let (token, reason) = Self.refusal(of: tokens, keywords) {
      throw SQLiteError(refusing: reason, at: token.range.lowerBound)
    }
    let observer = Observer()
    sqlite3_set_authorizer(
      connection.handle,
      { context, action, first, second, _, via in
        let observer = unsafeBitCast(context, to: Unmanaged<Observer>.self).takeUnretainedValue()
        let name = (action == SQLITE_FUNCTION ? second : first).map { String(cString: $0) } ?? ""
        return GuardedStatement.observe(action, name.lowercased(), isIndirect: via != nil, observer)
      }, Unmanaged.passUnretained(observer).toOpaque())
    defer {
      withExtendedLifetime(observer) { _ = sqlite3_set_authorizer(connection.handle, nil, nil) }
    }
    do { statement = try connection.prepare(sql) } catch let error as SQLiteError {
      // SQLite gives no offset for an unknown table or an unknown column of an INSERT.
      let subject = error.message.split { " .".contains($0) }.last?.lowercased()
      let offset =
        error.offset ?? tokens.first { $0.text.lowercased() == subject }?.range.lowerBound
      throw SQLiteError(refusing: observer.refusal ?? error.message, at: offset, code: error.code)
    }
    (reads, indirectReads, updates) = (observer.reads, observer.indirectReads, observer.updates)
    inserts = observer.inserts
  }

  private static func refusal(of tokens: [Lexeme], _ keywords: [String]) -> (Lexeme, String)? {
    guard let first = tokens.first else { return nil }
    let reasons = [
      "attach": "SQL cannot open files", "detach": "SQL cannot open files",
      "vacuum": "SQL cannot write files", "pragma": "SQL cannot change SQLite's settings",
    ]
    guard keywords.contains(first.key) else {
      let allowed = keywords.map { $0.uppercased() }.joined(separator: ", ")
      let hint: String =
        ["create", "alter", "drop"].contains(first.key) && !keywords.contains("create")
        ? "; DDL in a script needs dialect: postgresql" : ""
      let reason = reasons[first.key] ?? "a statement here must begin with one of \(allowed)\(hint)"
      return (first, "\(first.text.uppercased()) is not allowed: \(reason)")
    }
    if first.key == "create", tokens.count > 1,
      ["temp", "temporary", "virtual"].contains(tokens[1].key)
    {
      return (
        tokens[1], "temporary and virtual tables are not supported, because they do not replicate"
      )
    }
    return nil
  }

  private static func observe(
    _ action: Int32, _ name: String, isIndirect: Bool, _ observer: Observer
  )
    -> Int32
  {
    switch action {
    case SQLITE_FUNCTION where refusedFunctions.contains(name):
      observer.refusal = "\(name)() is not allowed: SQL cannot load code or inspect the connection"
    case SQLITE_READ where refusedTables.contains(where: name.hasPrefix):
      observer.refusal = "\(name) is not allowed: SQL cannot inspect or change SQLite's settings"
    case SQLITE_READ:
      observer.reads.insert(name)
      if isIndirect { observer.indirectReads.insert(name) }
    case SQLITE_UPDATE, SQLITE_DELETE: observer.updates.insert(name)
    case SQLITE_INSERT: observer.inserts.insert(name)
    default: break
    }
    return observer.refusal == nil ? SQLITE_OK : SQLITE_DENY
  }
}
