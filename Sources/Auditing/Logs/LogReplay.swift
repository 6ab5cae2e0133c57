// Runs the committed transactions of a log on one database, in the order of their commits.

import EmbeddedFiles
import Relational
import SQLExecution
import SQLSyntax
import SQLTypes
import ScenarioFile
import StatementLogs
import Support

/// The net change of one row. Both versions are present in an update.
struct RowChange {
  let table: Int
  let before: [SQLValue]?
  let after: [SQLValue]?

  var access: Access {
    Access(table: table, kind: before == nil ? .insert : after == nil ? .delete : .update)
  }

  func changes(_ columns: [Int]) -> Bool { columns.contains { before?[$0] != after?[$0] } }

  /// Combines the changes that a transaction made to each row.
  static func net(_ changes: some Sequence<SessionChange>, _ schema: DatabaseSchema) -> [RowChange]
  {
    var (all, places): ([RowChange], [[SQLValue]: Int]) = ([], [:])
    func key(_ row: [SQLValue], _ table: Int) -> [SQLValue] {
      [.integer(Int64(table))] + schema.tables[table].key.map { row[$0] }
    }
    for change in changes {
      let place: Int =
        change.before.flatMap { places.removeValue(forKey: key($0, change.table)) } ?? all.count
      if place == all.count {
        all.append(RowChange(table: change.table, before: change.before, after: nil))
      }
      all[place] = RowChange(table: change.table, before: all[place].before, after: change.after)
      if let after = change.after { places[key(after, change.table)] = place }
    }
    return all.filter { $0.before != nil || $0.after != nil }
  }
}

/// How much of a log an audit understood.
public struct LogCoverage: Sendable {
  /// Transactions that could not be run for one reason.
  public struct Problem: Sendable {
    /// The line of the first of them.
    public let line: Int
    /// Why the statement could not be run.
    public let reason: String
    /// The statement, without its values.
    public let statement: String
    /// Whether the transactions write.
    public let writes: Bool
    /// How many there are.
    public internal(set) var count: Int = 1
  }

  /// The number of committed transactions that use the schema.
  public internal(set) var committed: Int = 0
  /// The number of those that were run.
  public internal(set) var replayed: Int = 0
  /// The number of transactions that rolled back.
  public internal(set) var rolledBack: Int = 0
  /// The reasons why transactions were not run.
  public internal(set) var problems: [Problem] = []
  /// Sentences on the parts of the log that were skipped.
  public internal(set) var notes: [String] = []
}

/// A log after its replay.
final class LogReplay {
  /// A value that a statement took from a sequence.
  typealias Draw = (statement: Int, sequence: SequenceModel, value: Int64)

  /// A committed transaction that was run. It has only the statements that took effect.
  struct Entry {
    let transaction: LoggedTransaction
    /// The version of the database that it ran on.
    let version: Int
    let draws: [Draw]
    let changes: [RowChange]
    /// False if it began before the log, or is the clean-up of a test suite.
    let isTested: Bool
    /// The position of its connection's previous entry.
    let previous: Int?

    var time: Int64 { transaction.start }
  }

  let statements: LogStatements
  let rows: VersionedRows
  private(set) var entries: [Entry] = []
  private(set) var coverage: LogCoverage = LogCoverage()
  /// The last value of each sequence that the data has used.
  let initialSequences: [String: Int64]
  private let snapshot: RowSnapshot
  private let redacts: Bool
  private let startsEmpty: Bool
  private var problems: [[String]: Int] = [:]
  /// The last entry of each connection.
  private var lastEntries: [Int: Int] = [:]

  /// The furthest value that each has reached in the log.
  private(set) var finalSequences: [String: Int64] = [:]

  /// - Parameter data: The path of the rows before the log. Without it, the tables are empty.
  init(
    _ schema: AuditSchema, log path: String, data: String?, redacts: Bool,
    progress: (String, Double) -> Void
  ) throws(AuditError) {
    guard let model = schema.runnable?.model else {
      throw AuditError("a log needs a schema of PostgreSQL")
    }
    (statements, rows, self.redacts) = (LogStatements(schema, model), VersionedRows(model), redacts)
    (snapshot, startsEmpty) = (RowSnapshot(rows, at: 0), data == nil)
    if let data { try Self.load(data, into: rows, snapshot, redacts: redacts) }
    initialSequences = snapshot.sequences
    var transactions: [LoggedTransaction] = try relevantTransactions(path, progress)
    let guessed: Int = GeneratedKeys.restore(in: &transactions, statements, rows)
    if guessed > 0 {
      coverage.notes.append(
        "A log has no results, so the rows of generated UUIDs were guessed. Guesses: \(guessed).")
    }
    replay(&transactions, progress)
  }

  private static func load(
    _ path: String, into rows: VersionedRows, _ snapshot: RowSnapshot, redacts: Bool
  ) throws(AuditError) {
    var text: String = ""
    do {
      text = try SQLFile.read(path)
      snapshot.now = UserDatabase.defaultStartTime
      var (parser, session): (SQLParser, SQLSession) = (
        SQLParser(Array(text.utf8)), snapshot.openSession()
      )
      while let statement = try parser.next() { try session.load(statement) }
      try session.finishLoading()
      rows.commit(session.changes)
    } catch {
      let own: SQLError = error as? SQLError ?? SQLError(error, in: text)
      let message: String =
        redacts && !text.isEmpty
        ? "the rows cannot be loaded; omit --redact to see why" : own.message
      throw AuditError(SQLError(line: own.line, column: own.column, message), in: path)
    }
  }

  // MARK: Reading

  private func relevantTransactions(_ path: String, _ progress: (String, Double) -> Void)
    throws(AuditError) -> [LoggedTransaction]
  {
    let read: StatementLog?
    do {
      func parse(_ bytes: ByteView) throws -> StatementLog {
        try StatementLog(bytes) { progress("reading the log", $0) }
      }
      // A log of the `scenarios` folder needs no checkout.
      read =
        try FileBytes.with(path, parse)
        ?? EmbeddedFiles.text(of: path).map { try Array($0.utf8).withView(parse) }
    } catch { throw AuditError("\(path):\(error)") }
    guard let log = read else {
      throw AuditError("\(path): the file does not exist or is not readable")
    }
    var uses: [String: Int] = [:]
    for transaction in log.transactions {
      guard let database = transaction.database else { continue }
      uses[database, default: 0] += transaction.statements.count {
        !statements[$0.template].tables.isEmpty
      }
    }
    let chosen: String? = uses.max { ($0.value, $1.key) < ($1.value, $0.key) }?.key
    var (kept, foreign): ([LoggedTransaction], Int) = ([], 0)
    for var transaction in log.transactions {
      if transaction.statements.contains(where: { !statements[$0.template].isRelevant }) {
        transaction.statements.removeAll { !statements[$0.template].isRelevant }
      }
      guard !transaction.statements.isEmpty else { continue }
      if transaction.database ?? chosen == chosen { kept.append(transaction) } else { foreign += 1 }
    }
    let setup: Int = statements.removeSetup(from: &kept)
    let reads: Bool = kept.contains {
      $0.statements.contains { ["select", "with"].contains($0.template.verb) }
    }
    let notes: [(count: Int, text: String)] = [
      (foreign, "transactions in other databases than \(chosen ?? "") were skipped"),
      (
        kept.count(where: \.isPartial),
        "transactions began before the log; their logged part was run, but not tested"
      ),
      (setup, "statements that create or drop the schema were skipped"),
      (
        startsEmpty ? kept.count(where: statements.isCleanup) : 0,
        "transactions that empty whole tables were taken for a test suite's clean-up, and not tested"
      ),
      (log.unfinished, "transactions were open at the end of the log, and were skipped"),
      (log.foreignLines, "lines are not messages of PostgreSQL, and were skipped"),
    ]
    coverage.notes =
      notes.filter { $0.count > 0 }.map {
        $0.count == 1 ? Self.singular($0.text) : "\($0.count) \($0.text)."
      }
      + (log.isCut ? ["The log ends inside a message, and was read up to there."] : [])
      + (reads || log.hasTransactionControl
        ? [] : ["The log has no SELECT and no BEGIN. If log_statement is 'mod', set it to 'all'."])
    return kept
  }

  private static func singular(_ text: String) -> String {
    let forms: KeyValuePairs<String, String> = [
      "statements that create or drop": "statement that creates or drops",
      "that empty": "that empties", "transactions": "transaction",
      "lines are not messages": "line is not a message",
      "were": "was", "their": "its",
    ]
    return "1 " + forms.reduce(text) { $0.replacing($1.key, with: $1.value) } + "."
  }

  // MARK: Running

  /// A sequence gives out its values when statements run, also to those that roll back. So each statement that can take one is
  /// first tried at its own place in the log, and takes the same values again at its commit.
  private func replay(
    _ transactions: inout [LoggedTransaction], _ progress: (String, Double) -> Void
  ) {
    var drawing: [(line: Int, transaction: Int, statement: Int)] = []
    for (index, transaction) in transactions.enumerated() {
      for (place, statement) in transaction.statements.enumerated()
      where statements[statement.template].mayDraw {
        drawing.append((statement.line, index, place))
      }
    }
    var waiting: ArraySlice<(line: Int, transaction: Int, statement: Int)> = drawing.sorted(by: <)[
      ...]
    var draws: [Int: [Draw]] = [:]
    for (index, var transaction) in transactions.enumerated() {
      if index % 512 == 0 {
        progress("replaying the log", Double(index) / Double(transactions.count))
      }
      (snapshot.version, snapshot.now) = (rows.version, transaction.start)
      while let next = waiting.first, next.line <= transaction.lines.upperBound {
        waiting.removeFirst()
        let session: SQLSession = snapshot.openSession()
        session.deferForeignKeys()
        snapshot.draw = { [unowned self] sequence in
          draws[next.transaction, default: []].append((next.statement, sequence, advance(sequence)))
          return snapshot.sequences[sequence.name]
        }
        _ = try? statements.run(
          transactions[next.transaction].statements[next.statement], in: session)
      }
      let own: [Draw] = draws.removeValue(forKey: index) ?? []
      guard transaction.isCommitted else {
        coverage.rolledBack += 1
        continue
      }
      for place in transaction.statements.indices {
        for name in statements.takeRestarts(from: &transaction.statements[place]) {
          snapshot.sequences[name] = nil
        }
      }
      commit(transaction, own)
    }
    snapshot.draw = nil
    finalSequences = snapshot.sequences
    for (_, sequence, value) in entries.lazy.flatMap(\.draws) {
      let last: Int64 = finalSequences[sequence.name] ?? value
      finalSequences[sequence.name] = sequence.increment > 0 ? max(last, value) : min(last, value)
    }
  }

  private func advance(_ sequence: SequenceModel) -> Int64 {
    snapshot.sequences[sequence.name, default: sequence.initial] &+= sequence.increment
    return snapshot.sequences[sequence.name, default: 0]
  }

  private func commit(_ logged: LoggedTransaction, _ earlier: [Draw]) {
    var (transaction, unused, draws): (LoggedTransaction, [Draw], [Draw]) = (logged, earlier, [])
    if logged.statements.contains(where: \.isUndone) {
      transaction.statements.removeAll(where: \.isUndone)
    }
    guard var current = transaction.statements.first else { return }
    let writes: Bool = transaction.statements.contains { statements[$0.template].mayWrite }
    let session: SQLSession = snapshot.openSession()
    var (position, count, isUnderstood): (Int, Int, Bool) = (0, 0, true)
    snapshot.seed = UInt64(logged.lines.lowerBound) << 24
    snapshot.draw = { [unowned self] sequence in
      let place: Int? = unused.firstIndex {
        $0.statement == position && $0.sequence.name == sequence.name
      }
      draws.append(
        (count, sequence, place.map { unused.remove(at: $0).value } ?? advance(sequence)))
      return draws.last?.value
    }
    if !logged.isPartial { coverage.committed += 1 }
    do {
      for (place, statement) in logged.statements.enumerated() where !statement.isUndone {
        (current, position) = (statement, place)
        defer { count += 1 }
        let isWrite: Bool = statements[statement.template].mayWrite
        do {
          if statement.lacksValues { throw Self.missingValues }
          // Nothing depends on the result of a read here, because the log has the values that the application derived from it.
          if isWrite {
            try statements.run(statement, in: session)
          } else {
            _ = try statements.prepare(statement)
          }
        } catch  where !isWrite {
          if isUnderstood, !logged.isPartial { note(error, statement, writes: writes) }
          isUnderstood = false
        }
      }
      try session.endTransaction()
    } catch {
      if isUnderstood, !logged.isPartial { note(error, current, writes: true) }
      return
    }
    if !isUnderstood {
      transaction.statements.removeAll { $0.lacksValues || (try? statements.prepare($0)) == nil }
    }
    if !transaction.statements.isEmpty {
      let changes: [RowChange] = RowChange.net(session.changes, statements.model)
      let previous: Int? = lastEntries.updateValue(entries.count, forKey: logged.connection)
      entries.append(
        Entry(
          transaction: transaction, version: rows.version, draws: draws, changes: changes,
          isTested: !logged.isPartial && !(startsEmpty && statements.isCleanup(transaction)),
          previous: previous))
    }
    if isUnderstood, !logged.isPartial { coverage.replayed += 1 }
    if !session.changes.isEmpty { rows.commit(session.changes) }
  }

  private static let missingValues: SQLFailure = SQLFailure(
    "the log lacks the bound parameters; set log_parameter_max_length = -1, and log_error_verbosity = default",
    kind: .unsupported)

  private func note(_ error: any Error, _ statement: LoggedStatement, writes: Bool) {
    let failure: SQLFailure = error as? SQLFailure ?? SQLFailure("\(error)")
    // The messages of constraints and of unknown names have no values.
    let isSafe: Bool =
      failure.message == Self.missingValues.message || failure.unknown != nil
      || failure.condition.map { $0 != .raised } == true
    let hint: String =
      [.foreignKey, .unique].contains(failure.condition)
      ? "; --data must have the rows from before the log" : ""
    let reason: String =
      redacts && !isSafe ? "the statement fails; omit --redact to see why" : failure.message + hint
    let key: [String] = [statement.template.shape, "\(writes)"]
    if let known = problems[key] { return coverage.problems[known].count += 1 }
    problems[key] = coverage.problems.count
    coverage.problems.append(
      .init(
        line: statement.line, reason: reason, statement: statement.template.shape, writes: writes))
  }
}

extension LoggedTransaction {
  /// Its time in microseconds since 1970. A zone that is logged by its name counts as UTC.
  var start: Int64 {
    let texts: [String] = time.map { [$0, String($0.prefix(19))] } ?? []
    return texts.lazy.compactMap { try? SQLType.Kind.timestamptz.value(from: $0).integer }.first
      ?? UserDatabase.defaultStartTime
  }
}
