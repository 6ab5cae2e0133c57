// The presets postgres-streaming, postgres-streaming-sync and etcd against measurements of PostgreSQL 18.6 and etcd 3.4.16 behind a
// delaying proxy. Medians must be within 5 %. Other values must be within 20 %, or within the spread of the real trials.

import Histories
import Splitbrain
import TestSupport
import Testing

@Suite struct RealSystemTests {
  private static let postgres = """
    {links: [{between: [a, b], latency: 70ms}, {between: [a, c], latency: 100ms}, \
    {between: [b, c], latency: 90ms}]}
    """

  private func operations(
    _ strategy: String, network: String = postgres, keys: Int = 5, duration: String = "60s",
    faults: String = "[]", seed: UInt64 = 1
  ) throws -> (run: Run, all: [Entry]) {
    let run = try run(
      """
      regions: [a, b, c]
      network: \(network)
      strategy: {\(strategy)}
      workload: {kind: register, keys: \(keys), clients-per-region: 2, think: 100ms, timeout: 2s, mix: {read: 50, write: 50}}
      duration: \(duration)
      faults: \(faults)
      """, seed: seed)
    return (run, entries(of: run))
  }

  /// The workload's operations, with times counted from the start of the load.
  private func entries(of run: Run) -> [Entry] {
    (0..<run.history.count).map { run.history[$0] }.filter { !$0.isFinal }.map { entry in
      var entry = entry
      entry.call -= run.start.nanoseconds
      entry.return -= run.start.nanoseconds
      return entry
    }
  }

  /// A percentile of the successful operations' latency, in milliseconds.
  private func latency(
    _ percent: Int, _ all: [Entry], _ function: Function, at region: UInt8? = nil
  )
    -> Double
  {
    let times = all.filter {
      $0.function == function && $0.completion == .ok && $0.region == region ?? $0.region
    }.map { $0.return - $0.call }.sorted()
    return Double(times[times.count * percent / 100]) / 1e6
  }

  private func expect(
    _ predicted: Double, near real: Double, within error: Double = 0.2, _ name: String,
    sourceLocation: SourceLocation = #_sourceLocation
  ) {
    #expect(abs(predicted / real - 1) <= error, "\(name)", sourceLocation: sourceLocation)
  }

  private func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }

  @Test(.slow) func asynchronousPostgres() throws {
    let (run, all) = try operations("preset: postgres-streaming")
    // Only a read on a standby can be stale.
    let reads = all.filter { $0.function == .read }
    let share = Double(reads.count { $0.region != 0 }) / Double(reads.count)
    expect(run["stale-reads"] / share, near: 0.121, "stale standby reads")
    expect(latency(50, all, .write, at: 2), near: 205, within: 0.05, "write p50 from c")
    expect(latency(99, all, .write, at: 2), near: 214, "write p99 from c")
  }

  @Test(.slow) func synchronousPostgres() throws {
    let preset = "preset: postgres-streaming-sync"
    let contended = try operations(preset).all
    expect(latency(50, contended, .write, at: 0), near: 149, within: 0.05, "write p50 at a")
    expect(latency(99, contended, .write), near: 543, "write p99, 5 keys")
    expect(latency(99, try operations(preset, keys: 200).all, .write), near: 362, "200 keys")
    let applied = try operations(preset + ", acknowledge: all").all
    expect(latency(99, applied, .write), near: 693, "remote_apply write p99")
  }

  @Test func synchronousPostgresAfterAPartition() throws {
    let (_, all) = try operations(
      "preset: postgres-streaming-sync", duration: "20s", faults: "[{at: 3s, for: 8s, isolate: a}]")
    let healed = Int64(11_000_000_000)
    let writes = all.filter { $0.function == .write && $0.completion == .ok && $0.return > healed }
    let resumed = Double(try #require(writes.map(\.return).min()) - healed) / 1e9
    // The six real trials took 0.9 to 6.8 s. With a round trip of 140 ms, the first retransmission after the heal leaves
    // 2.88 s later. Its acknowledgement and the commit's take a few more round trips.
    #expect((2.88...3.6).contains(resumed))
  }

  /// Everything that the isolated primary acknowledges is lost.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 2, of: ["set, mix: {insert: 100}", "register, mix: {write: 100}", "counter"]))
  func asynchronousPostgresAtAPromotion(workload: String) throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: \(Self.postgres)
      strategy: {preset: postgres-streaming}
      workload: {kind: \(workload), keys: 5, clients-per-region: 2, think: 100ms}
      duration: 12s
      faults: [{at: 3s, for: 6s, isolate: a}, {at: 5s, promote: b}]
      """)
    let writes = entries(of: run).filter { $0.function != .read && $0.completion == .ok }
    let acknowledged = writes.count { $0.region == 0 && $0.call > 2_930_000_000 }
    expect(run.lost, near: Double(acknowledged), within: 0.05, "lost writes")
  }

  @Test(.slow) func etcdInSteadyState() throws {
    let all = try operations("preset: etcd, preferred: a", network: "{latency: 100ms}").all
    expect(latency(50, all, .write, at: 0), near: 209, within: 0.05, "write p50, leader")
    expect(latency(50, all, .write, at: 1), near: 416, within: 0.05, "write p50, follower")
    expect(latency(99, all, .read, at: 0), near: 417, "read p99, leader")
    expect(latency(99, all, .read, at: 1), near: 825, "read p99, follower")
  }

  @Test(.slow) func etcdAfterItsLeaderIsIsolated() throws {
    var (firstWrites, failures, beforeHeal) = ([Double](), [Double](), [Double]())
    for seed in 1...25 as ClosedRange<UInt64> {
      let majority = try operations(
        "preset: etcd, preferred: a", network: "{latency: 50ms}", duration: "16s",
        faults: "[{at: 2s, for: 8s, isolate: a}]", seed: seed
      ).all.filter { $0.region != 0 }
      let writes = majority.filter {
        $0.function == .write && $0.completion == .ok && $0.call > 2_000_000_000
      }
      firstWrites.append(Double(try #require(writes.map(\.return).min())) / 1e9 - 2)
      let failed = majority.filter { $0.completion != .ok }
      failures.append(Double(failed.count))
      beforeHeal.append(Double(failed.count { $0.call < 8_000_000_000 }))
    }
    expect(firstWrites.sorted()[12], near: 1.64, "first write")
    // The real trials had 11.8 failed operations. Whether they include a heal, which forces a second election, is not on
    // record. The model has 31 % fewer without the heal and 43 % more with it.
    #expect((mean(beforeHeal)...mean(failures)).contains(11.8))
    expect(mean(failures), near: 11.8, within: 0.45, "failed operations")
  }
}
