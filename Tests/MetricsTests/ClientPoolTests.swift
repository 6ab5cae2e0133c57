// With a rate, the numbers of clients are only each location's share of the load.

import Splitbrain
import TestSupport
import Testing

@Suite struct ClientPoolTests {
  /// Each region has one client, and by Little's law needs more than ten connections.
  @Test func aSmallPoolLosesNoService() throws {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 250ms}
      strategy: {kind: quorum, w: 2, r: 2}
      workload: {kind: register, keys: 50, clients-per-region: 1, rate: 50/s}
      duration: 6s
      """)
    #expect(run["availability"] == 1 && run["served-requests"] == 1)
    #expect(run["response-p99"] == run["p99"] && run.measures.requests.neverBegun == 0)
  }

  /// The clients of two of three regions get no answer for a third of the run.
  @Test(.slow, arguments: [1, 100]) func throughputShowsAPartition(clients: Int) throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: manual}
      workload: {kind: register, keys: 50, clients-per-region: \(clients), rate: 60/s, timeout: 500ms}
      duration: 12s
      faults: [{at: 4s, for: 4s, isolate: a}]
      """)
    #expect(abs(run["served-requests"] - 7.0 / 9) < 0.08)
    #expect(abs(run["throughput"] / 60 - run["served-requests"]) < 0.06)
  }

  @Test(.slow) func routedClientsFailOverAlikeInAnyNumber() throws {
    let runs: [Run] = try [2, 200].map { clients in
      try run(
        """
        regions: [a, b]
        strategy: {kind: crdt}
        traffic: {policy: latency, ttl: 2s, health-check: {interval: 1s, timeout: 500ms}}
        workload: {kind: register, keys: 200, clients-per-region: \(clients), rate: 30/s}
        duration: 20s
        faults: [{at: 2s, outage: a}]
        """)
    }
    #expect(runs[0].verdict == runs[1].verdict && runs[0]["served-requests"] < 0.95)
    #expect(abs(runs[0]["throughput"] - runs[1]["throughput"]) < 1.5)
    #expect(abs(runs[0]["failover-time"] - runs[1]["failover-time"]) < 2)
  }

  private func sessionReads(factor: Int, workload: String = "") throws -> Run {
    try run(
      """
      regions: [a, b]
      places: [{name: p, near: a, clients: \(3 * factor)}, {name: q, near: b, clients: \(2 * factor)}]
      traffic: {policy: latency}
      strategy: {kind: async-primary, reads: session, lag: 500ms}
      workload: {kind: register, mix: {read: 80, write: 20}, keys: 20, rate: 100/s\(workload)}
      duration: 4s
      """)
  }

  @Test func sessionReadsDependOnTheSessionRateAlone() throws {
    let (few, many) = (try sessionReads(factor: 1), try sessionReads(factor: 100))
    #expect(few["read-p99"] > 0.2 && abs(many["read-p99"] - few["read-p99"]) < 0.01)
    #expect(few.evidence.sessionAssumption?.contains("workload.session-rate") == true)
    // A session's write has arrived long before its next request.
    let slow = try sessionReads(factor: 1, workload: ", session-rate: 30/min")
    #expect(slow["read-p99"] < 0.1 && slow.evidence.sessionAssumption == nil)
  }

  @Test func furtherConnectionsUseTheMixOfTheirLocation() throws {
    let run = try run(
      """
      regions: [a, b]
      places:
        - {name: p, near: a, clients: 1, mix: {read: 1}}
        - {name: q, near: b, clients: 1, mix: {write: 1}}
      strategy: {kind: crdt}
      workload: {kind: register, rate: 200/s}
      duration: 1s
      """)
    let rows: [Int] = (0..<run.history.count).filter { !run.history.finals[$0] }
    #expect(Set(rows.map { run.history.processes[$0] }).count >= 20)
    #expect(rows.allSatisfy { run.history.isReadOnly($0) == (run.history.regions[$0] == 0) })
  }

  /// Real servers get no further connections. A request that waited a whole timeout is then unanswered in every metric.
  @Test func aRequestThatWaitedTooLongCountsNowhere() throws {
    let scenario = try scenarios(
      """
      regions: [a, b]
      network: {latency: 500ms}
      strategy: {kind: quorum, w: 2, r: 2}
      workload: {kind: register, keys: 5, clients-per-region: 2, rate: 10/s}
      duration: 20s
      """)[0]
    var options: RunOptions = RunOptions()
    options.predictsLiveRun = true
    let run = try Runner.run(scenario, seed: 1, options).run
    #expect(run.measures.requests.ok > 60 && run["served-requests"] < 0.2)
    #expect(abs(run["throughput"] / 10 - run["served-requests"]) < 0.03)
    #expect(run.measures.latency.overall?.service.count == run.measures.requests.answered)
  }
}
