// The metrics of one run over time. They are computed only for reports that draw them.

import Histories
import Recordings
import ScenarioFile
import Simulation

/// Time series of a run, with one value for each interval of `grid`.
package struct RunSeries: Sendable {
  package let scenario: Scenario
  package let grid: TimeGrid
  /// The operations that throughput counts, by the time of the response.
  package let answers: [Int]
  /// Failed operations, by the time of the request. A failed condition is not an error.
  package let errors: [Int]
  /// Operations with an unknown outcome, by the time of the request.
  package let timeouts: [Int]
  /// From 0 to 1, as the `availability` metric defines it.
  package let availability: [Double]
  /// See `LatencySeries`.
  package let readP99: [Duration?]
  package let writeP99: [Duration?]
  /// See `ReplicationLag`.
  package let replicationLag: [Duration?]
  /// Lost writes, by the time of the acknowledgement. Nil if the number of lost writes is unknown.
  package let lostWrites: [Int]?
  /// For each region, the number of clients whose latest request went there, at the end of each interval.
  /// With `homes`, a client counts for the region that receives its calls.
  package let clients: [[Int]]
  package let faults: FaultEffects
  /// The periods in which a region sent the calls on one home's keys to another owner.
  package let homeMoves: [(move: HomeMove, from: Duration, until: Duration)]
  /// Nil without snapshots, or if the strategy's views cannot be read.
  package let data: DataSeries?

  /// - Parameters:
  ///   - measures: The metrics of the same run.
  ///   - step: The length of an interval.
  ///   - moments: Times at which `data` must have a sample.
  ///   - keepsRows: Whether those samples have the regions' rows.
  package init(
    _ recording: Recording, of scenario: Scenario, _ measures: Measures, step: Duration,
    moments: [Instant] = [], keepsRows: Bool = false
  ) {
    let requests: Recording = recording.byRequest
    let record: ClientRecord = requests.clients
    let history: History = record.history
    let grid = TimeGrid(recording.load, step: step)
    let end = recording.load.upperBound
    let rows = (0..<history.count).filter {
      !history.finals[$0] && grid.load.contains(history.calls[$0])
    }
    (self.scenario, self.grid) = (scenario, grid)

    let answered: [Int] = rows.filter(LoadEnd(requests, of: scenario).isAnswered)
    answers = grid.counts(answered.map { history.returns[$0] }.filter { $0 <= end.nanoseconds })
    let unserved = rows.filter { !record.isServed($0) }
    errors = grid.counts(
      unserved.filter { history.completions[$0] == .fail }.map { history.calls[$0] })
    timeouts = grid.counts(
      rows.filter { history.completions[$0] == .info }.map { history.calls[$0] })
    lostWrites =
      measures.data.unknownLosses == nil
      ? grid.counts(measures.data.losses.map { recording.clients.history.returns[$0.row] }) : nil

    let router = scenario.traffic?.clientsMove == true ? recording.router : nil
    let paths = router.map { ClientPaths($0, until: end) }
    availability = (0..<grid.count).map {
      measures.service.time.availability(within: grid.range(of: $0))
    }
    clients =
      scenario.homes != nil && paths == nil
      ? scenario.topology.ids.map { region in
        Array(repeating: scenario.clientRegions.count { $0 == region }, count: grid.count)
      } : Self.clients(record, rows: rows, paths, grid, regions: scenario.topology.count)
    homeMoves = record.homeMoves.enumerated().filter { $1.owner != $1.home }.map { index, move in
      let next: HomeMove? = record.homeMoves.dropFirst(index + 1).first {
        $0.home == move.home && $0.entry == move.entry
      }
      let start: Instant = recording.load.lowerBound
      return (move, move.at - start, (next?.at ?? end) - start)
    }

    let latency = LatencySeries(record, rows: rows, of: scenario, grid)
    (readP99, writeP99) = (latency.reads, latency.writes)
    replicationLag = ReplicationLag.series(recording, scenario, grid)
    faults = FaultEffects(recording, of: scenario)
    data = try? DataSeries(recording, of: scenario, including: moments, keepsRows: keepsRows)
  }

  /// Before its first request, a client counts for the region of that request.
  private static func clients(
    _ record: ClientRecord, rows: [Int], _ paths: ClientPaths?, _ grid: TimeGrid, regions: Int
  ) -> [[Int]] {
    let history = record.history
    var counts = Array(repeating: [Int](repeating: 0, count: grid.count), count: regions)
    for (client, own) in Dictionary(grouping: rows, by: { Int(record.askers[$0]) })
    where client < record.locations.count {
      for index in 0..<grid.count {
        let end = grid.range(of: index).upperBound
        if let paths {
          guard let region = paths.region(of: client, at: Instant(nanoseconds: end)) else {
            continue
          }
          counts[region.index][index] += 1
        } else {
          let latest = own[max(0, own.partition { history.calls[$0] >= end } - 1)]
          counts[Int(history.regions[latest])][index] += 1
        }
      }
    }
    return counts
  }
}
