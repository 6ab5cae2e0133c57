// Time series of a run, against the run's totals and against values that follow from the scenario.

import Histories
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Reports

@Suite struct RunSeriesTests {
  private func series(
    strategy: String = "{kind: async-primary}", faults: String = "[]",
    workload: String = "{keys: 50, clients-per-region: 4, think: 20ms, timeout: 1s}"
  ) throws -> (run: Run, series: RunSeries) {
    let text = """
      name: series
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: \(strategy)
      workload: \(workload)
      duration: 20s
      faults: \(faults)
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "t.yaml")[0]
    let run = try Runner.run(scenario, seed: 1, .forSearching).run
    return (run, try RunFigures.series(of: [(run, scenario)])[0])
  }

  /// Returns the values of the intervals that lie within a period, in seconds.
  private func values(_ all: [Duration?], _ grid: TimeGrid, in period: ClosedRange<Double>)
    -> [Double]
  {
    all.indices.filter { grid.seconds(of: $0).clamped(to: period) == grid.seconds(of: $0) }
      .compactMap { all[$0]?.seconds }
  }

  @Test(.slow) func seriesSumToTheTotalsOfTheRun() throws {
    let (run, series) = try series(
      strategy: "{kind: async-primary, failover: automatic, fencing: false}",
      faults: "[{at: 4s, for: 8s, isolate: a}, {at: 15s, for: 2s, crash: c}]",
      workload: "{kind: set, mix: {insert: 80, read: 20}, clients-per-region: 4, think: 50ms}")
    let measures = run.measures
    #expect(
      measures.requests.fail > 0 && measures.requests.info > 0
        && measures.lostAcknowledgedWrites > 0)
    #expect(Double(series.answers.reduce(0, +)) / 20 == measures.requests.perSecond)
    #expect(series.errors.reduce(0, +) == measures.requests.fail)
    #expect(series.timeouts.reduce(0, +) == measures.requests.info)
    #expect(series.lostWrites?.reduce(0, +) == measures.lostAcknowledgedWrites)
    let mean = series.availability.reduce(0, +) / Double(series.grid.count)
    #expect(abs(mean - measures.service.availability) < 1e-9)
    #expect(series.clients.joined().allSatisfy { $0 == 4 })
  }

  @Test(.slow) func lagOfAnAsyncPrimaryIsTheLinkDelay() throws {
    let series = try series().series
    let lags = values(series.replicationLag, series.grid, in: 1...20)
    #expect(lags.count > 10)
    // The primary syncs its disk before it sends.
    #expect(lags.allSatisfy { (0.040...0.045).contains($0) }, "\(lags)")
  }

  /// The isolated region is not the leader, so the others keep writing from the start of the partition.
  @Test(.slow, arguments: ["{kind: async-primary}", "{kind: crdt}", "{kind: raft, preferred: a}"])
  func lagGrowsWithThePartitionAndRecovers(strategy: String) throws {
    let series = try series(strategy: strategy, faults: "[{at: 5s, for: 5s, isolate: c}]").series
    let peak = try #require(values(series.replicationLag, series.grid, in: 5...10).max())
    #expect((4.5...5.2).contains(peak))
    #expect(try #require(values(series.replicationLag, series.grid, in: 19...20).max()) < 1)
  }

  /// Concurrent writes leave different tombstones in each region until they are collected.
  /// On one hot key most versions lose their conflict, and are never stored by the other regions.
  @Test(.slow) func lostConflictsAreNotLag() throws {
    let workload =
      "{keys: 20, distribution: zipf, mix: {write: 1}, clients-per-region: 6, think: 20ms}"
    let series = try series(strategy: "{kind: crdt}", workload: workload).series
    #expect(try #require(values(series.replicationLag, series.grid, in: 1...20).max()) < 0.15)
  }

  @Test(.slow) func tombstonesAreNotLag() throws {
    let series = try series(strategy: "{kind: crdt, register: multi-value}").series
    #expect(try #require(values(series.replicationLag, series.grid, in: 1...20).max()) < 0.1)
  }

  @Test(.slow) func lagEndsWithAPermanentOutage() throws {
    let series = try series(faults: "[{at: 5s, outage: c}]").series
    #expect(try #require(values(series.replicationLag, series.grid, in: 1...20).max()) < 0.1)
  }

  /// The primary's own clients stay fast, and send almost all requests while the other clients wait.
  @Test(.slow) func latencyDoesNotFallDuringAPartition() throws {
    let (run, series) = try series(
      strategy: "{kind: async-primary, failover: manual, fencing: false}",
      faults: "[{at: 5s, for: 5s, isolate: a}]")
    let phases = run.measures.phases.compactMap(\.writes?.service.p99)
    #expect(phases[1] < phases[0], "the percentile of successful writes does fall")
    let before = values(series.writeP99, series.grid, in: 1...4)
    let during = values(series.writeP99, series.grid, in: 5...10)
    #expect(!before.isEmpty && before.allSatisfy { (0.080...0.1).contains($0) }, "\(before)")
    #expect(!during.isEmpty && during.allSatisfy { $0 >= 1 }, "\(during)")
  }

  /// The second fault hits the region that was elected during the first.
  @Test(.slow) func aFaultOnThePrimaryHitsThePrimaryOfThatTime() throws {
    let (run, series) = try series(
      strategy: "{kind: raft}",
      faults: "[{at: 1s, for: 8s, crash: primary}, {at: 12s, for: 4s, cut-clients: primary}]")
    let history = run.history
    let served = Set(
      (0..<history.count).filter {
        let call = (Instant(nanoseconds: history.calls[$0]) - run.start).seconds
        return history.completions[$0] == .ok && (12.0...14.5).contains(call)
      }.map { Int(history.regions[$0]) })
    let unreachable = try #require(Set(0..<3).subtracting(served).first)
    let conditions = series.faults.periods.map(\.condition)
    #expect(conditions.count == 2 && conditions.contains(.unreachable(region: unreachable)))
    #expect(!conditions.contains(.down(region: unreachable)))
    #expect(series.faults.clockOffsets.isEmpty)
  }

  @Test(.slow) func clockOffsetsFollowStepsAndDrift() throws {
    let offsets = try series(
      faults: """
        [{at: 2s, for: 3s, clock-step: a, by: -300ms}, {at: 5s, for: 10s, clock-drift: b, rate: 1%}]
        """
    ).series.faults.clockOffsets.map { $0.map { Int(($0.offset.seconds * 1_000).rounded()) } }
    #expect(offsets == [[0, 0, -300, -300, 0, 0], [0, 0, 100, 100], [0, 0]])
  }
}
