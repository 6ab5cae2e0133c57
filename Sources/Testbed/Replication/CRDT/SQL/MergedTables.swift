// The user's SQL tables as a replicated data type. One operation has all rows of a transaction, so every region applies them together.
//
// Regions exchange only the `MergedRow`s. Each region derives from them the registers that its SQL engine reads.

import Histories
import Simulation

extension CRDT {
  /// The rows of all tables.
  struct MergedTables: ReplicatedType {
    let table: Table
    private let registers: Table
    private let regions: Int
    private let deltaColumns: DeltaColumns
    private let policy: SetPolicy?
    private let writesWholeRows: Bool
    private let isCausal: Bool

    var tables: [Table] { [table] }

    init(_ ordinal: Int, registers: Table, _ options: CRDT, regions: Int) {
      table = Table(ordinal, "merged_rows", key: ["key"], columns: [Column("state", .blob)])
      self.registers = registers
      self.regions = regions
      deltaColumns = options.deltaColumns
      policy = options.rowPolicy
      writesWholeRows = options.fieldsPerRow > 1 || options.rowRule != .merge
      isCausal = options.clock == .causal
    }

    /// Adds a transaction's row operations to an entry, and records them for the analysis.
    func prepare(_ entry: inout Entry, with writes: [RowWrite], in store: any Store) {
      guard let sql = store.engine else { return }
      let changes = writes.map { write in
        let row = state(of: write.key, sql, in: store)
        return (
          row,
          RowOperation(
            write, on: row, deltas: deltas(of: write.after.table, sql, in: store),
            writesWholeRow: writesWholeRows, stampsDelete: policy == nil)
        )
      }
      entry.value = Datum(packing: writes[0].after.writer, 0, changes.map(\.1.packed))
      if isCausal,
        let replaced = changes.flatMap({ row, operation in
          operation.assigned.keys.map { row.fields[$0].version }
        }).max()
      {
        entry.timestamp = max(
          entry.timestamp,
          .init(wall: replaced.major, logical: replaced.minor / Int64(Topology.most) + 1))
      }
      for (write, (row, operation)) in zip(writes, changes) {
        let columns: [SQLTable.Column] = sql.tables[write.after.table].columns
        var assigned: [Int: Datum] = write.after.exists ? operation.assigned : [:]
        for column in columns.indices where columns[column].isGenerated { assigned[column] = nil }
        sql.record(
          MergedWrite(
            write, origin: entry.origin, version: entry.version, assigned: assigned,
            seen: row.authorship(policy)))
      }
    }

    func effect(_ entry: Entry, on rows: inout Rows) -> Bool {
      guard let sql = rows.store.engine, let (call, _, operations) = entry.value.unpacked else {
        return false
      }
      var isConflict = false
      for packed in operations {
        let operation = RowOperation(packed: packed)
        var row = state(of: operation.key, sql, in: rows.store)
        operation.apply(to: &row, of: call, in: entry)
        rows.put(table, [Int64(operation.key)], Row(row.packed))
        derive(operation.key, from: row, writer: call, sql, in: rows.store)
        isConflict = isConflict || row.hasConflict
      }
      return isConflict
    }

    func join(_ table: Table, _ mine: Row, _ theirs: Row) -> Row {
      guard mine != theirs else { return mine }
      var row = MergedRow(packed: mine[datum: 0])
      row.join(MergedRow(packed: theirs[datum: 0]))
      return Row(row.packed)
    }

    /// Updates the registers after a join, and returns the number of rows with concurrent updates.
    ///
    /// - Parameters:
    ///   - rows: Knows the rows that the join changed.
    ///   - included: The updates that the region had before.
    func deriveJoined(_ rows: Rows, after included: VersionVector) -> Int {
      var conflicts = 0
      for touched in rows.touched where touched.table == table.ordinal {
        guard let sql = rows.store.engine else { break }
        let key = Key(touched.key[0])
        let row = state(of: key, sql, in: rows.store)
        let arrived = row.updates.enumerated().filter { $1.sequence > included[Region.ID($0)] }
        let calls: [Int64] = arrived.map(\.element.call).sorted()
        derive(key, from: row, writer: calls.last ?? 0, sql, in: rows.store)
        // A register names one writer, but the replication lag of the others ends too.
        for call in calls.dropLast() {
          let image = RowImage(table: sql.initialRow(key).table, writer: call, values: [])
          rows.store.decline(registers, [Int64(key)], Row(image.packed))
        }
        if row.hasConflict { conflicts += 1 }
      }
      return conflicts
    }

    /// Whether a whole row of a table is a derived register. It has no sequence number.
    func isDerived(_ row: Row, in table: Table) -> Bool {
      table.ordinal == registers.ordinal && row[row.count - 1] == Self.noSequence
    }

    /// Clients read these rows only through SQL.
    func read(_ key: Key, in store: any Store) -> (Answer, Version?) { (.value(nil), nil) }

    private static let noSequence: Int64 = -1

    private func derive(
      _ key: Key, from row: MergedRow, writer: Int64, _ sql: any SQLEngine, in store: any Store
    ) {
      let table = sql.initialRow(key).table
      let values = row.values(
        in: sql.tables[table], deltas: deltas(of: table, sql, in: store), policy)
      store.put(
        registers, [Int64(key)],
        Row(RowImage(table: table, writer: writer, values: values).packed) + [
          0, 0, 0, Self.noSequence,
        ])
    }

    private func state(of key: Key, _ sql: any SQLEngine, in store: any Store) -> MergedRow {
      if let stored = store.value(in: table, at: [Int64(key)]) { return MergedRow(packed: stored) }
      let initial = sql.initialRow(key)
      let values =
        initial.exists ? initial.values : sql.tables[initial.table].columns.map { _ in .null }
      return MergedRow(
        updates: Array(repeating: MergedRow.Update(), count: regions),
        fields: values.map { MergedRow.Field(value: $0) },
        shares: deltas(of: initial.table, sql, in: store).map { _ in
          Array(repeating: MergedRow.Share(), count: regions)
        })
    }

    private func deltas(of table: Int, _ sql: any SQLEngine, in store: any Store) -> [Int] {
      let cache = store.cache(DeltaPositions.self, of: self.table)
      if cache.positions.isEmpty { cache.positions = deltaColumns.positions(in: sql.tables) }
      return cache.positions[table]
    }
  }

  /// Caches the positions of the delta columns.
  private final class DeltaPositions: TableCache {
    var positions: [[Int]] = []

    func update(_ table: Table, _ key: Row, _ columns: Row?, in store: any Store) {}
  }
}
