// Shows the leader of `coordinated` its rows as they will be once the calls that it has logged are committed.

import Histories
import Simulation

extension CRDT {
  /// A store with some rows replaced. Its own writes stay in memory.
  final class TentativeStore: RegisterView {
    let sql: (any SQLEngine)?
    private let base: any Store
    private let replaced: [RowID: Row]
    private var written: [RowID: Row] = [:]

    init(over base: any Store, replacing rows: [RowID: Row]) {
      self.base = base
      replaced = rows
      sql = base.engine
    }

    var overriddenRegisters: [Key] {
      [replaced.keys, written.keys].joined().filter { $0.table == 0 }.map { Key($0.key[0]) }
        .sorted()
    }

    /// The rows that were written through it.
    var writes: [(id: RowID, row: Row)] {
      written.sorted { $0.key < $1.key }.map { (id: $0.key, row: $0.value) }
    }

    func get(_ table: Table, _ key: Row) -> Row? {
      let id = RowID(table: table.ordinal, key: key)
      return written[id] ?? replaced[id] ?? base.get(table, key)
    }

    func put(_ table: Table, _ key: Row, _ columns: Row) {
      written[RowID(table: table.ordinal, key: key)] = columns
    }
  }
}

extension CRDT.Types {
  /// Returns the rows that an operation would write into a store in which some rows are replaced.
  func rows(
    writtenBy entry: CRDT.Entry, over base: any Store, replacing replaced: [CRDT.RowID: Row]
  ) -> [(id: CRDT.RowID, row: Row)] {
    let view = CRDT.TentativeStore(over: base, replacing: replaced)
    var rows = CRDT.Rows(view)
    _ = effect(entry, on: &rows)
    return view.writes
  }
}
