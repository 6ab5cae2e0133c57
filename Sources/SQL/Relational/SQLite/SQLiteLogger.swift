// Fills a `CallLog` in SQLite's dialect. It defines the functions that `LoggedSQL` inserts.

import CSQLite
import Histories
import SQLExecution
import SQLSyntax
import Simulation
import Storage

/// The logging of one connection.
final class SQLiteLogger {
  private typealias Arguments = UnsafeMutablePointer<OpaquePointer?>?

  /// The rows that the searches of the present call have found.
  private(set) var reads: [RowIdentity] = []
  /// The SQL whose conditions cannot be reported, because the parser or the rewriting fails on it.
  private(set) var unlogged: [String] = []
  private let log: CallLog
  private let connection: Connection
  private let tables: [SQLTable]
  private var probes: [LoggedSQL.Probe] = []
  /// The number of rows that each search has found in the running statements.
  private var matches: [Int: Int] = [:]
  /// The numbers of each statement's probes, by its address.
  private var numbers: [OpaquePointer?: Range<Int>] = [:]

  init(_ log: CallLog, on connection: Connection, _ tables: [SQLTable]) {
    (self.log, self.connection, self.tables) = (log, connection, tables)
    for name in ["splitbrain_test", "splitbrain_row", "splitbrain_ran"] {
      sqlite3_create_function_v2(
        connection.handle, name, -1, SQLITE_UTF8 | SQLITE_INNOCUOUS,
        Unmanaged.passUnretained(self).toOpaque(),
        { context, count, arguments in
          unsafeBitCast(sqlite3_user_data(context), to: Unmanaged<SQLiteLogger>.self)
            .takeUnretainedValue().note(arguments, count: Int(count))
          if count > 1 { sqlite3_result_value(context, arguments?[1]) }
        }, nil, nil, nil)
    }
    sqlite3_create_function_v2(
      connection.handle, "splitbrain_first", 2, SQLITE_UTF8 | SQLITE_INNOCUOUS, nil,
      { context, _, arguments in sqlite3_result_value(context, arguments?[0]) }, nil, nil, nil)
  }

  // MARK: Rewriting

  /// Replaces the triggers of the database with ones that report. They retain their order.
  ///
  /// - Parameters:
  ///   - schema: The user's text, in which reports find a condition's line.
  ///   - statements: SQL that must still be valid afterwards.
  func rewriteTriggers(of schema: String, firedBy statements: [String]) throws {
    let triggers: [[String]] = try connection.rows(
      "SELECT name, sql FROM sqlite_schema WHERE type = 'trigger' ORDER BY rowid")
    func replace(with texts: [String]) throws {
      for trigger in triggers {
        try connection.execute("DROP TRIGGER IF EXISTS \(trigger[0].quotedName)")
      }
      for text in texts { try connection.execute(text) }
      for statement in statements { _ = try connection.prepare(statement) }
    }
    guard !triggers.isEmpty else { return }
    do { try replace(with: triggers.map { rewritten(trigger: $0[0], $0[1], in: schema) }) } catch {
      unlogged.append("a trigger")
      try replace(with: triggers.map { $0[1] })
    }
  }

  private func rewritten(trigger name: String, _ sql: String, in schema: String) -> String {
    guard
      case .definition(.createTrigger(_, let trigger))? =
        SQLParser.statement(sql, dialect: .sqlite)?.kind, trigger.failure == nil
    else {
      unlogged.append("the trigger \(name)")
      return sql
    }
    func offset(of part: some Collection<UInt8>) -> Int? {
      Array(schema.utf8).firstRange(of: part)?.lowerBound
    }
    // SQLite stores the text from the name on as it is. A translated trigger has only its name there.
    let start: Int? = offset(of: sql.utf8.dropFirst(trigger.name.offset)).map {
      $0 - trigger.name.offset
    }
    let place: Int = offset(of: name.utf8) ?? 0
    var logged = LoggedSQL(sql, after: probes, tables, isInSchema: true) { byte in
      start.map { $0 + byte } ?? place
    }
    logged.add(trigger)
    probes = logged.probes
    return logged.text
  }

  /// Prepares a statement of a transaction, so that it reports.
  func prepare(_ step: SQLTransaction.Step) throws -> Statement {
    if case .query(let query)? = SQLParser.statement(step.sql, dialect: .sqlite)?.kind {
      var logged = LoggedSQL(step.sql, after: probes, tables, isInSchema: false) {
        step.offset + $0
      }
      logged.add(query, abortsIf: step.abortsIf)
      if let statement = try? connection.prepare(logged.text) {
        numbers[statement.handle] = probes.count..<logged.probes.count
        probes = logged.probes
        return statement
      }
    }
    unlogged.append(step.text.cut(to: 40))
    return try connection.prepare(step.sql)
  }

  // MARK: Running

  func beginCall() { (reads, matches) = ([], [:]) }

  /// Reports a statement of the transaction, also if it has failed.
  func end(_ statement: Statement, at offset: Int) {
    log.noteStatement(at: offset, isInSchema: false)
    // A trigger that raises an error does not reach the end of its statement.
    endSearches((numbers[statement.handle] ?? 0..<0) + matches.keys.sorted())
  }

  private func endSearches(_ searches: some Sequence<Int>) {
    for number in Array(searches).distinct {
      guard case .search(let search, _) = probes[number] else { continue }
      let rows: Int = matches.removeValue(forKey: number) ?? 0
      if let search { log.note(search, rows: rows) }
    }
  }

  /// Handles a call of an inserted function. The user's own SQL could call one too.
  private func note(_ arguments: Arguments, count: Int) {
    guard count > 0, case let number = Int(sqlite3_value_int64(arguments?[0])),
      probes.indices.contains(number)
    else { return }
    let result: Bool = count > 1 && sqlite3_value_double(arguments?[1]) != 0
    var values: ArraySlice<Datum> = (0..<count).dropFirst(2).map {
      Datum(sqliteValue: arguments?[$0])
    }[...]
    switch probes[number] {
    case .condition(let condition):
      let sizes: [Double] = values.compactMap(\.size)
      guard sizes.count == 2 else { return log.note(condition, result, operands: values) }
      log.note(condition, result, difference: sizes[0] - sizes[1])
    case .search(_, let sources) where result:
      matches[number, default: 0] += 1
      for table in sources where values.count >= tables[table].key.count {
        let key: [Datum] = tables[table].key.compactMap { _ in values.popFirst() }
        if !key.contains(.null) { reads.append(RowIdentity(table, tables[table]) { key[$0] }) }
      }
    case .search: break
    case .statement(let offset, let searches):
      log.noteStatement(at: offset, isInSchema: true)
      endSearches(searches)
    }
  }
}

extension Datum {
  /// Nil unless it is a number.
  package var size: Double? {
    if case .real(let real) = self { real } else { integer.map(Double.init) }
  }
}
