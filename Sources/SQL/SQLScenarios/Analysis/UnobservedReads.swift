// What a SQL run can say about reads, of which it sees only a part: staleness, and the reasons why a check cannot hold.

import Analysis
import Checking
import Histories
import Recordings
import Relational
import Simulation

extension SQLEvidence {
  private var usedTransactions: [SQLTransaction] {
    Set(record.calls.map(\.transaction)).sorted().map { record.transactions[$0] }
  }

  private var writtenTables: Set<Int> {
    Set(record.executions.lazy.flatMap(\.writes).map(\.after.table))
  }

  /// Why the isolation checkers cannot say that a model holds, or nil if they can.
  var unobservedReads: String? { unobservedReads(of: usedTransactions) { _ in true } }

  private func unobservedReads(of transactions: [SQLTransaction], in matters: (Int) -> Bool)
    -> String?
  {
    if record.observed != nil { return "the rows that a real server reads cannot be observed" }
    let database = record.rows.database
    for transaction in transactions {
      guard let table = transaction.unobservedTables.first(where: matters) else { continue }
      let limit = database.dialectName.textOfUnobservedReads
      return
        "\(transaction.name) reads \(database.tables[table].name) other than by its primary key, and \(limit)"
    }
    return nil
  }

  /// The same for the rows that SQLite reads to check a UNIQUE constraint or a foreign key.
  var constraintReads: String? {
    let (tables, written) = (record.rows.database.tables, writtenTables)
    let checked = tables.indices.first { table in
      written.contains(table)
        && !(tables[table].uniques.isEmpty && tables[table].foreignKeys.isEmpty)
    }
    return checked.map {
      "the constraints of \(tables[$0].name) read other rows, and such reads cannot be observed"
    }
  }

  /// Why updates may have been lost although none was found. For some calls on a real server, it is not known which rows they read.
  var unobservedLostUpdates: String? {
    if record.operations != nil { return ObservedOperations.limit }
    guard !record.unexplainedCalls.isEmpty, lostUpdates.isEmpty else { return nil }
    var lastReturns: [Key: Int64] = [:]
    for (row, call) in record.calls.enumerated() {
      let transaction = record.transactions[call.transaction]
      for write in record.writes(of: row) {
        if record.unexplainedCalls.contains(call.number),
          history.calls[row] < lastReturns[write.key] ?? .min
        {
          return
            "\(transaction.name) writes what it read while another transaction changes the row, and the version that it read on the real server is not known"
        }
        lastReturns[write.key] = max(lastReturns[write.key] ?? .min, history.returns[row])
      }
    }
    return nil
  }

  /// The staleness of the read-only transactions, or why it is unknown.
  func staleness(within span: Range<Int64>) -> (value: Staleness, unknown: String?) {
    let none = Staleness(ofTransactions: history, within: 0..<0)
    let readers = usedTransactions.filter(\.isReadOnly)
    guard !readers.isEmpty else { return (none, "no transaction is read-only") }
    if options.mergesRows { return (none, "merged rows have no single order of versions") }
    let staleness = Staleness(ofTransactions: history, within: span)
    // That no observed read was stale says nothing about the others.
    guard staleness.stale == 0, let doubt = unobservedReads(of: readers, in: writtenTables.contains)
    else { return (staleness, nil) }
    return (none, doubt)
  }
}
