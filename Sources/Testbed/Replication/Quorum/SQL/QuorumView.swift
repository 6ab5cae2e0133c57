// The rows on which a coordinator runs a SQL transaction: those that it has read from quorums, and otherwise its own.

import Histories
import Simulation

/// A read-only view of the registers.
final class QuorumView: RegisterView {
  let sql: (any SQLEngine)?
  private let store: any Store
  private let cells: CellTable
  private let rows: [Key: Datum]

  init(_ store: any Store, _ cells: CellTable, showing rows: [Key: Datum]) {
    sql = store.engine
    self.store = store
    self.cells = cells
    self.rows = rows
  }

  var overriddenRegisters: [Key] { rows.keys.sorted() }

  /// Null stands for the initial row.
  func register(_ key: Key) -> Datum {
    rows[key] ?? cells.cells(.register, key, 0, in: store).first?.value ?? .null
  }

  func get(_ table: Table, _ key: Row) -> Row? { Row(register(Key(key[0]))) }
}
