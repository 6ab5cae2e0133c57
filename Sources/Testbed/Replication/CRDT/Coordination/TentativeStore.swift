// Shows the leader of `coordinated` its rows as they will be once the calls that it has logged are committed.

import Histories
import Simulation

extension CRDT {
  /// A store whose writes stay in memory.
  final class TentativeStore: RegisterView {
    let sql: (any SQLEngine)?
    private let base: any Store
    private var written: [RowID: Row] = [:]

    init(over base: any Store) {
      self.base = base
      sql = base.engine
    }

    var overriddenRegisters: [Key] {
      written.keys.filter { $0.table == 0 }.map { Key($0.key[0]) }.sorted()
    }

    func get(_ table: Table, _ key: Row) -> Row? {
      written[RowID(table: table.ordinal, key: key)] ?? base.get(table, key)
    }

    func put(_ table: Table, _ key: Row, _ columns: Row) {
      written[RowID(table: table.ordinal, key: key)] = columns
    }
  }
}
