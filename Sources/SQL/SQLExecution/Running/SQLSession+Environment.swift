// The clock, the random numbers and the sequences that functions use.

import SQLSyntax
import SQLTypes
import Support

extension SQLSession: SQLEnvironment {
  /// The ID of the transaction that loads the initial rows. PostgreSQL reserves the lower IDs.
  package static let idOfInitialRows: Int64 = 3

  package var now: Int64 { storage?.now ?? 0 }
  package var elapsed: Int64 { clock.elapsed }

  package func random() -> UInt64 { storage?.random() ?? 0 }

  package func transactionID() throws -> Int64 {
    try requirePrimary(by: "pg_current_xact_id()")
    return storage?.transactionID() ?? Self.idOfInitialRows
  }

  package func transactionSnapshot() throws -> TransactionSnapshot {
    guard !readsReplicatedRows else {
      throw SQLFailure.unsupported("pg_current_snapshot() on a standby")
    }
    return storage?.transactionSnapshot()
      ?? TransactionSnapshot(xmax: Self.idOfInitialRows, active: [])
  }

  package func nextValue(ofSequence name: String) throws -> Int64 {
    try requireWritable(by: "nextval()")
    let sequence = try schema.sequence(named: name)
    guard let value = storage?.advance(sequence), sequence.range.contains(value) else {
      throw SQLFailure("the sequence \"\(name)\" has reached its limit")
    }
    remember(value, of: name)
    return value
  }

  private func remember(_ value: Int64, of sequence: String) {
    if let place = drawn.lastIndex(where: { $0.sequence.hasSameBytes(as: sequence) }) {
      drawn.remove(at: place)
    }
    drawn.append((sequence, value))
  }

  package func currentValue(ofSequence name: String?) throws -> Int64 {
    guard let found = drawn.last(where: { name == nil || $0.sequence == name }) else {
      // The value depends on what the connection did before.
      throw SQLFailure.unsupported("currval or lastval before nextval in the same transaction")
    }
    return found.value
  }

  package func setValue(ofSequence name: String, to value: Int64, isUsed: Bool) throws {
    try requireWritable(by: "setval()")
    let sequence = try schema.sequence(named: name)
    guard sequence.range.contains(value) else {
      throw SQLFailure("\(value) is out of bounds for the sequence \"\(name)\"")
    }
    storage?.setLastValue(isUsed ? value : value &- sequence.increment, of: sequence)
    if isUsed { remember(value, of: name) }
  }

  package func sequence(ofTable table: String, column: String) throws -> String? {
    guard
      let found = schema.tables.first(where: { $0.name == table })?.columns.first(where: {
        $0.name == column
      })
    else {
      throw SQLFailure("column \"\(column)\" of relation \"\(table)\" does not exist")
    }
    return found.sequence
  }
}
