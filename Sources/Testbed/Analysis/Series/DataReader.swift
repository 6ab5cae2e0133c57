// Reads the clients' data from a snapshot of the regions' databases.

import Histories
import Recordings
import ScenarioFile
import Simulation
import Storage

/// Knows how a workload's data is stored.
package protocol DataReader {
  /// The interval between the snapshots that are read. It is above 1 if the queries are too slow to run on each.
  var stride: Int { get }
  /// Returns a region's data by key, and the rows of each invariant whose query ran.
  mutating func read(_ database: DatabaseContents, among holders: RowHolders) throws -> (
    data: [Key: [Datum]], results: [[[String]]?]
  )
  /// Returns the name of a key, and a text for each region's data. The texts show where the data differs.
  func describe(_ key: Key, _ data: [[Datum]?]) -> (name: String, texts: [String])
}

/// Reads the views that every strategy has.
struct ViewReader: DataReader {
  let stride: Int = 1
  private let scenario: Scenario
  private let schema: Schema
  private let recording: Recording
  /// Regions mostly agree.
  private var last: (tables: [FlatRows], data: [Key: [Datum]], results: [[[String]]?])?

  init(_ recording: Recording, _ scenario: Scenario) {
    self.scenario = scenario
    self.recording = recording
    schema = scenario.strategy.strategy.schema(in: scenario.topology)
  }

  mutating func read(_ database: DatabaseContents, among holders: RowHolders) throws -> (
    data: [Key: [Datum]], results: [[[String]]?]
  ) {
    if let last, last.tables == database.tables { return (last.data, last.results) }
    var store = try SQLiteStore(schema, tables: database.tables)
    var data: [Key: [Datum]] = [:]
    for view in schema.views.map(\.name) where Schema.dataViews.contains(view) {
      for row in try RegionViews.rows(of: view, in: store, of: scenario.strategy.name)
      where row.count > 1 {
        if let key = row[datum: 0].asKey { data[key, default: []].append(row[datum: 1]) }
      }
    }
    let names = recording.clients.history.keyNames
    if !scenario.invariants.isEmpty, !names.isEmpty {
      store = try SQLiteStore(schema, tables: database.tables, keys: names)
    }
    let results = scenario.invariants.map {
      try? store.query($0.sql, limit: Invariant.mostRows, seed: recording.seed)
    }
    last = (database.tables, data, results)
    return (data, results)
  }

  func describe(_ key: Key, _ data: [[Datum]?]) -> (name: String, texts: [String]) {
    let shared = data.reduce(Set(data[0] ?? [])) { $0.intersection($1 ?? []) }
    let texts = data.map { values in
      guard let values else { return "nothing" }
      let own = values.filter { values.count <= 2 || !shared.contains($0) }.prefix(2).map(
        \.description)
      let rest = values.count - own.count
      return own.isEmpty
        ? "\(rest) elements" : own.joined(separator: ", ") + (rest > 0 ? " and \(rest) more" : "")
    }
    return ("key " + recording.clients.history.name(of: key), texts)
  }
}
