// Runs a logged transaction again, on any version of the database.

import SQLExecution
import SQLTypes
import StatementLogs

/// One execution of a transaction, with the result of each statement.
struct Trace {
  struct Step {
    var statement: LoggedStatement
    let fields: [SQLType.Field]
    let rows: [[SQLValue]]
    /// The number of rows that it changed.
    let changes: Int
    /// Whether a condition on an opaque value was taken to be true.
    let hasGuessed: Bool

    var shape: String { statement.template.shape }
  }

  /// A search for rows that a unique key does not settle.
  struct Search: Hashable {
    let table: Int
    /// The columns whose values are given.
    let columns: [Int]
    /// Whether it finds the rows to update or delete.
    let isOfWrite: Bool
  }

  /// The logged transaction that it comes from.
  var entry: LogReplay.Entry
  var steps: [Step] = []
  var changes: [RowChange] = []
  /// Whether a step or a deferred trigger has guessed.
  var hasGuessed: Bool = false
  /// For a logged transaction at its own version, the stored rows that it has looked at, and how.
  var visited: [(table: Int, row: [SQLValue])] = []
  var searches: Set<Search> = []
  /// Whether a value differs from the log's.
  var isAdapted: Bool {
    zip(steps, entry.transaction.statements).contains { $0.statement.values != $1.values }
  }

  var text: String { steps.map { $0.statement.text + ";\n" }.joined() }

  /// Runs statements as one transaction, on top of the session's changes.
  ///
  /// - Parameter adapt: Changes a statement, given the steps before it.
  init(
    _ entry: LogReplay.Entry, _ all: [LoggedStatement], _ statements: LogStatements,
    in session: SQLSession,
    adapt: (inout LoggedStatement, [Step]) -> Void = { _, _ in }
  ) throws {
    self.entry = entry
    let first: Int = session.changes.count
    for var statement in all {
      adapt(&statement, steps)
      let before: Int = session.changes.count
      session.hasGuessed = false
      let rows: [[SQLValue]] = try statements.run(statement, in: session)
      steps.append(
        Step(
          statement: statement, fields: try statements.prepare(statement).fields, rows: rows,
          changes: session.changes.count - before, hasGuessed: session.hasGuessed))
    }
    try session.endTransaction()
    hasGuessed = session.hasGuessed || steps.contains(where: \.hasGuessed)
    changes = RowChange.net(session.changes[first...], statements.model)
  }
}

extension LogReplay {
  func snapshot(at version: Int) -> RowSnapshot {
    let snapshot: RowSnapshot = RowSnapshot(rows, at: version)
    snapshot.guesses = true
    return snapshot
  }

  /// Repeats a transaction as it ran in the log, this time with its reads.
  func trace(of entry: Entry, guesses: Bool = true) -> Trace? {
    let snapshot: RowSnapshot = snapshot(at: entry.version)
    (snapshot.guesses, snapshot.visited) = (guesses, [])
    var draws: [Draw] = entry.draws
    (snapshot.now, snapshot.seed) = (entry.time, UInt64(entry.transaction.line) << 24)
    snapshot.draw = { sequence in
      draws.firstIndex { $0.sequence.name == sequence.name }.map { draws.remove(at: $0).value }
    }
    var (searches, previous): (Set<Trace.Search>, LoggedStatement?) = ([], nil)
    func noteSearches(before next: LoggedStatement?) {
      let writes: [Access] = previous.map { statements.possibleWrites(of: $0.template) } ?? []
      for (table, lookup, hasFound) in snapshot.searches ?? [] {
        let columns: [Int] = lookup.terms.compactMap(\.column)
        let isUnique: Bool = statements.model.tables[table].uniques.contains {
          $0.lookup.identity == lookup.identity
            || $0.lookup.terms.allSatisfy { $0.column.map(columns.contains) ?? false }
        }
        // A unique key has tests of its own if the transaction writes it.
        guard !isUnique || !hasFound && !entry.changes.contains(where: { $0.table == table }) else {
          continue
        }
        searches.insert(
          Trace.Search(
            table: table, columns: columns,
            isOfWrite: writes.contains { $0.table == table && $0.kind != .insert }))
      }
      (snapshot.searches, previous) = ([], next)
    }
    var trace: Trace? = try? Trace(
      entry, entry.transaction.statements, statements, in: snapshot.openSession()
    ) { statement, _ in
      noteSearches(before: statement)
    }
    noteSearches(before: nil)
    trace?.visited = snapshot.visited ?? []
    trace?.searches = searches
    return trace
  }
}

extension String {
  /// Whether it looks like a value that no other client would choose: a UUID, a token, a huge number, or an exact time.
  var looksRandom: Bool {
    let bytes: [UInt8] = Array(utf8)
    func isDigit(_ byte: UInt8) -> Bool { byte &- 48 < 10 }
    if bytes.allSatisfy(isDigit) { return bytes.count >= 15 }
    if bytes.count >= 23, bytes[4] == 45, bytes[13] == 58, bytes[19] == 46 { return true }
    if (try? SQLType.Kind.uuid.value(from: self)) != nil { return true }
    let switches: Int = zip(bytes, bytes.dropFirst()).count {
      isDigit($0) != isDigit($1) && $0 > 47 && $1 > 47 || $0 > 96 && $1 &- 65 < 26
    }
    return bytes.count >= 16 && switches >= 4
      && bytes.allSatisfy { $0 > 32 && $0 != 64 && $0 < 123 }
  }

  /// Another value of the same form.
  var varied: String {
    var bytes: [UInt8] = Array(utf8)
    guard let place = bytes.lastIndex(where: { $0 &- 48 < 10 }) ?? bytes.indices.last else {
      return "1"
    }
    bytes[place] = bytes[place] == 53 ? 54 : 53
    return String(decoding: bytes, as: UTF8.self)
  }
}
