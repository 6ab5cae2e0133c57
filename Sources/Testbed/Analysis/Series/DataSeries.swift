// The data of a run over time: each invariant's value in each region, and the rows on which the regions differ.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Workloads

/// What some states of a run show.
package struct DataSeries: Sendable {
  /// An invariant, or the workload's own value.
  package struct Quantity: Sendable {
    package let name: String
    package let limit: (text: String, value: Double)?
    /// Nil for the workload's own value.
    package var invariant: Invariant?
    /// Returns the worst of the regions' values.
    package let worst: @Sendable ([Double]) -> Double?
  }

  package struct Sample: Sendable {
    /// Since the first operation.
    package let seconds: Double
    /// The regions that have data.
    package let regions: [Region.ID]
    /// For each of them, the value of each quantity.
    package let values: [[Double?]]
    package let differingRows: Int
  }

  /// One row in all regions.
  package struct Row: Sendable {
    package let table: String
    package let columns: [String]
    /// For each region, its values, or nil if it lacks the row.
    package let cells: [[String]?]

    package init(table: String, columns: [String], cells: [[String]?]) {
      (self.table, self.columns, self.cells) = (table, columns, cells)
    }
  }

  /// The number of evenly spaced samples of a SQL run.
  package static let mostSamples: Int = 40

  package private(set) var quantities: [Quantity]
  /// The last one has the final data, after the faults have healed. It stands at the end of the load.
  package private(set) var samples: [Sample] = []
  /// Nil unless rows were requested.
  package private(set) var rows: RowSeries?
  private let invariants: [Invariant]
  private let own: DataQuantity?

  /// Nil if the recording has no earlier states. With a SQL workload, the samples include `moments`.
  init?(
    _ recording: Recording, of scenario: Scenario, including moments: [Instant], keepsRows: Bool
  ) throws {
    let workload = scenario.workload.workload
    let tables = (workload as? any AnalyzedWorkload)?.dataReader(
      for: recording, scenario, including: moments)
    guard var reader = tables ?? ViewReader(recording, scenario) else { return nil }
    invariants = scenario.invariants
    own = tables == nil ? (workload as? any ValuedWorkload)?.dataQuantity ?? .count : nil
    quantities = invariants.map { invariant in
      Quantity(
        name: invariant.name,
        limit: invariant.subject == .responses
          ? nil : invariant.limit.map { (invariant.expectation, $0) },
        invariant: invariant, worst: { invariant.worst(of: $0) })
    }
    if let own {
      let limit = own.limit.map { (text: $0, value: Double($1)) }
      let comparison: Expectation.Comparison = own.isFloor ? .atLeast : .equal
      quantities.append(
        Quantity(name: own.name, limit: limit) {
          comparison.worst(of: $0, limit: limit?.value ?? 0)
        })
    }

    var all: [[RegionData]] = []
    for (index, at) in reader.times.enumerated() {
      let states = try reader.read(at: index)
      samples.append(sample(states, at: (at - recording.load.lowerBound).seconds, reader))
      if keepsRows { all.append(states) }
    }
    if keepsRows { rows = RowSeries(all, reader) }
  }

  private func sample(_ states: [RegionData], at seconds: Double, _ reader: any DataReader)
    -> Sample
  {
    let regions = states.map(\.region)
    let rows = Set(states.flatMap(\.data.keys)).sorted().map { key in
      (key: key, data: states.map { $0.data[key] })
    }
    let differing = rows.filter { row in row.data.contains { $0 != row.data[0] } }
    let values = states.enumerated().map { region, state -> [Double?] in
      let stated = zip(invariants, state.results).map { $1.flatMap($0.value) }
      guard let own else { return stated }
      let value = own.compute(rows.flatMap { $0.data[region] ?? [] })
      return stated + [value.map { Double($0) }]
    }
    return Sample(
      seconds: seconds, regions: regions, values: values, differingRows: differing.count)
  }
}
