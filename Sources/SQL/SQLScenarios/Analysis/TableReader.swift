// Reads the user's tables from the snapshots of a run.

import Analysis
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation
import Support

/// Moves one SQLite database from state to state, so that it loads only the rows that differ.
struct TableReader: DataReader {
  let stride: Int
  private let record: SQLRecord
  private let recording: Recording
  private let invariants: [Invariant]
  private var loaded: (tables: FinalTables, registers: [Key: Datum], results: [[[String]]?])?

  init(_ record: SQLRecord, _ recording: Recording, _ invariants: [Invariant]) {
    self.record = record
    self.recording = recording
    self.invariants = invariants
    // The snapshots lack the initial rows, which each query may scan. The run has loaded them once for each region.
    let rows = record.rows.database.rows.reduce(0) { $0 + $1.count }
    let queries =
      invariants.count
      * (recording.simulation?.snapshots.reduce(0) { $0 + $1.databases.count } ?? 0)
    stride = 1 + rows * queries / (20_000 + 12 * rows + (recording.simulation?.events ?? 0))
  }

  mutating func read(_ database: DatabaseContents, among holders: RowHolders) throws -> (
    data: [Key: [Datum]], results: [[[String]]?]
  ) {
    let registers = holders.registers(of: database.region, record)
    // The data of a row is its values and then its layout. A row with its initial values has none.
    var data: [Key: [Datum]] = [:]
    for (key, value) in registers {
      guard let row = RowImage(packed: value), row.values != record.rows.initial[Int(key)].values
      else { continue }
      data[key] = row.values + [.integer(row.tableAndLayout)]
    }
    return (data, invariants.isEmpty ? [] : try results(on: registers))
  }

  private mutating func results(on registers: [Key: Datum]) throws -> [[[String]]?] {
    let tables: FinalTables
    if let loaded, record.rows.schema(in: loaded.registers) === record.rows.schema(in: registers) {
      let changed = Set(registers.keys).union(loaded.registers.keys).filter {
        registers[$0] != loaded.registers[$0]
      }
      guard !changed.isEmpty else { return loaded.results }
      tables = loaded.tables
      try tables.update(changed.sorted(), from: registers)
    } else {
      tables = try FinalTables(
        record.rows, registers: registers, now: recording.load.upperBound.nanoseconds)
    }
    let results = invariants.map {
      try? tables.query($0.sql, limit: Invariant.mostRows, seed: recording.seed).rows
    }
    loaded = (tables, registers, results)
    return results
  }

  func describe(_ key: Key, _ data: [[Datum]?]) -> (name: String, texts: [String]) {
    let rows = data.map { data in
      data.map { RowImage(tableAndLayout: $0.last?.integer ?? 0, writer: 0, values: $0.dropLast()) }
        ?? record.rows.initial[Int(key)]
    }
    return (
      record.rows.name(of: key),
      rows.map { row in
        record.rows.describe(row, unlike: rows.first { $0.exists && $0.values != row.values })
      }
    )
  }
}
