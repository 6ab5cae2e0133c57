// Finds the lost updates of a real server. Its journal has the version that each UPDATE replaced, and the snapshot of each earlier
// SELECT. The rows that a statement used are found by running its call again here, on the rows as they were at its commit.

import Histories
import SQLSyntax
import Simulation

/// Follows the commits of one real server.
package final class ObservedOverwrites {
  private let run: SQLRun
  private let region: LoneRegion

  package init(_ database: UserDatabase, _ transactions: [SQLTransaction]) throws {
    var options: SQLOptions = SQLOptions()
    options.sequences = .interleaved
    run = SQLRun(
      database, transactions, options,
      isolation: database.runsPostgreSQL ? IsolationOptions() : nil, keepsDetails: true, seed: 0)
    // Its sequences start far from the keys that the server has issued.
    region = try LoneRegion(run, number: 1_000_000)
  }

  private func key(of write: RowWrite) -> Key? {
    [write.before, write.after].first(where: \.exists).map {
      run.key(ofRow: $0.values, in: $0.table)
    }
  }

  /// Returns the writes of a call that undo a change which it had not seen. Returns nil if that is not known.
  ///
  /// - Parameter seen: Returns the version of a written row in a statement's snapshot, or nil if it read the newest one.
  package func staleWrites(
    of call: Call, _ writes: [RowWrite], seen: (_ statement: Int, RowWrite) -> RowImage?
  ) -> [(key: Key, writer: Int64)]? {
    let transaction: SQLTransaction = run.transactions[call.transaction]
    let updates: [RowWrite] = writes.filter { write in
      write.before.exists && transaction.overwrites.contains { $0.table == write.before.table }
    }
    guard !updates.isEmpty else { return [] }
    run.exceededLimit = nil
    _ = region.attempt(call)
    var uses: [RowUse] = []
    for write in updates {
      let key: Key? = key(of: write)
      let own: [RowUse] = region.engine.lastUses.filter { $0.key == key }
      guard
        own.contains(where: { use in
          transaction.syntax.indices.contains(use.statement)
            && !transaction.isPlainRead(use.statement)
        })
      else { return nil }
      uses += own.map {
        RowUse(
          statement: $0.statement, key: write.key, row: seen($0.statement, write) ?? write.before)
      }
    }
    let stale: [(key: Key, writer: Int64)] = transaction.staleWrites(among: updates, uses)
    // The snapshot of a write is not recorded.
    return stale.isEmpty && transaction.overwrites.contains(where: \.hasSubquery) ? nil : stale
  }

  package func commit(_ writes: [RowWrite]) {
    for write in writes {
      if let key = key(of: write) { region.store(write.after, at: key) }
    }
  }
}

extension SQLTransaction {
  /// Whether a statement is a query that neither writes nor locks.
  fileprivate func isPlainRead(_ statement: Int) -> Bool {
    guard case .query(let query) = syntax[statement].kind else { return false }
    return query.nodes.allSatisfy { if case .write = $0.body { false } else { $0.locks.isEmpty } }
  }

  /// Whether a real server must record the snapshot of a statement.
  package func needsSnapshot(of statement: Int) -> Bool {
    overwrites.contains { $0.statement > statement } && isPlainRead(statement)
  }
}
