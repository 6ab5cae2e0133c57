// The rows of whole tables, and the writes that wait for the end of a copy or of a transaction with DDL.

import Histories
import Simulation

extension RegionEngine {
  var changesSchema: Bool { run.rows.schemaKey != nil }
  var schemaRegister: Key? { run.rows.schemaKey }

  func journaled(_ columns: Row, at key: Int64) -> Row {
    guard run.originals != nil, let row = RowImage(packed: columns[datum: 0]) else {
      return columns
    }
    if let original = run.originals?[[key, row.writer]] { return original }
    run.originals?[[key, row.writer]] = columns
    return columns
  }

  func rows(of table: Int) -> [(key: Key, row: RowImage)] {
    run.rows.numberInitialRows()
    return (0..<Key(run.rows.count)).filter { run.rows.initial[Int($0)].table == table }.map {
      ($0, cache.row($0))
    }
    .filter { $1.exists || $1.writer != 0 }
  }

  func register(ofTable table: Int) -> Key { run.rows.key(ofTable: table) }

  // MARK: Staging

  func stage(_ value: Datum, at key: Key) {
    staged[key] = value
    cache.invalidate(key)
  }

  func stage(_ writes: [RowWrite]) { for write in writes { stage(write.value, at: write.key) } }

  func takeStaged() -> [(key: Key, value: Datum)] {
    defer { staged = [:] }
    for key in staged.keys.sorted() { cache.invalidate(key) }
    return staged.sorted { $0.key < $1.key }
  }
}
