// Servers that reply before they sync lose writes only in a crash.

import Splitbrain
import TestSupport
import Testing

@Suite struct UnsyncedWritesTests {
  private static let workloads: [String] = [
    "{kind: register, keys: 1000, clients-per-region: 2, think: 200ms, mix: {write: 1}}",
    """
    {kind: sql, dialect: postgresql, clients-per-region: 2, think: 200ms, \
    schema: "CREATE TABLE t (id uuid PRIMARY KEY)", \
    transactions: [{name: add, params: {id: uuid}, sql: "INSERT INTO t VALUES (:id)"}]}
    """,
  ]

  /// Three of four nodes lose power. The fourth coordinates some of the lost writes, and goes on.
  private func blackout(at times: [Int], seconds: Int, workload: String, seed: UInt64 = 1) throws
    -> Run
  {
    let faults: [String] = times.flatMap { time in
      ["a", "b", "c"].map { "{at: \(time)s, for: 1s, crash: \($0)}" }
    }
    return try run(
      """
      regions: [a, b, c, d]
      strategy: {preset: cassandra-quorum, n: 3}
      workload: \(workload)
      duration: \(seconds)s
      faults: [\(faults.joined(separator: ", "))]
      """, seed: seed)
  }

  @Test(.slow, arguments: workloads.filter(canRun)) func rpoEndsAtTheFailure(workload: String)
    throws
  {
    for seed in 1...UInt64(SampleSize.of(quick: 1, full: 10)) {
      let run = try blackout(at: [3], seconds: 10, workload: workload, seed: seed)
      let acknowledged: [Int64] = run.measures.data.losses.map { run.history.returns[$0.row] }
      guard let oldest = acknowledged.min() else {
        #expect(seed > 1, "the first seed loses writes")
        continue
      }
      let age: Double = 3 - Double(oldest - run.start.nanoseconds) / 1e9
      #expect(abs(run["rpo"] - age) < 0.3)
      #expect(run["rpo-exposure"] >= run["rpo"] - 0.1)
    }
  }

  @Test(.slow, arguments: workloads.filter(canRun))
  func twoBlackoutsAreTwoIncidents(workload: String) throws {
    let run = try blackout(at: [3, 12], seconds: 20, workload: workload)
    #expect(run.lost > 0 && run["rpo"] <= 8.1)
  }

  @Test(.slow) func onlyACrashBreaksTheAssumption() throws {
    let workload: String = Self.workloads[0]
    #expect(try blackout(at: [], seconds: 2, workload: workload).brokenAssumptions.isEmpty)
    let crashed = try blackout(at: [1], seconds: 3, workload: workload)
    #expect(crashed.brokenAssumptions == [.unsyncedReplies])
  }
}
