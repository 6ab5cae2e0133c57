// Draws SQL scenarios with refusals and faults, and computes their metrics again from the history that `--out` writes.

import Foundation
import Splitbrain
import TestSupport
import Testing

/// A scenario in which most bookings are refused. Every committed transaction inserts one row with a unique id.
private struct DrawnShop {
  static let seconds: Double = 6

  let strategy: String
  let fault: String
  let rate: Int
  let seats: Int
  let latency: Int
  let clients: Int

  init(_ number: Int) {
    var random = Random(seed: UInt64(number), stream: "shop")
    let strategies: [String] = [
      "{kind: async-primary, lag: 500ms, failover: automatic}", "{kind: crdt, coordinated: [book]}",
      "{kind: raft}", "{kind: multi-writer}",
    ]
    let start: String = "at: \(1_500 + random.below(1_000))ms"
    let faults: [String] = [
      "{\(start), outage: a}", "{\(start), for: 2s, isolate: a}", "{\(start), for: 2s, pause: b}",
      "{\(start), for: 1s, crash: a}", "{\(start), for: 2s, isolate: c}",
    ]
    // The two counts are coprime, so 20 consecutive numbers cover every pair.
    (strategy, fault) = (strategies[number % strategies.count], faults[number % faults.count])
    (rate, seats) = (20 + random.below(30), 1 + random.below(8))
    (latency, clients) = (20 + random.below(80), 1 + random.below(3))
  }

  func text(clientsTimes factor: Int) -> String {
    """
    regions: [a, b, c]
    network: {latency: \(latency)ms}
    strategy: \(strategy)
    duration: \(Int(Self.seconds))s
    faults: [\(fault)]
    workload:
      kind: sql
      dialect: postgresql
      clients-per-region: \(clients * factor)
      rate: \(rate)/s
      timeout: 1s
      schema: CREATE TABLE sales (id bigint PRIMARY KEY, seat integer)
      transactions:
        - name: book
          weight: 2
          params: {id: serial, seat: {range: [1, \(seats)]}}
          sql: |
            SELECT count(*) AS taken FROM sales WHERE seat = :seat;
            ABORT IF :taken > 0;
            INSERT INTO sales VALUES (:id, :seat);
        - {name: snack, params: {id: serial}, sql: "INSERT INTO sales VALUES (:id, 0)"}
    """
  }
}

/// One line of a written history.
private struct WrittenOperation {
  let call: Double
  let response: Double?
  let isCommitted: Bool
  let isFinalRead: Bool
  let writtenKeys: [String]

  init(_ line: ArraySlice<UInt8>) throws {
    let fields = try #require(try JSONSerialization.jsonObject(with: Data(line)) as? [String: Any])
    call = try #require(fields["call"] as? NSNumber).doubleValue / 1e9
    response = (fields["return"] as? NSNumber).map { $0.doubleValue / 1e9 }
    isCommitted = fields["ok"] as? Bool == true
    isFinalRead = fields["final"] != nil
    let steps: [[Any]] = fields["value"] as? [[Any]] ?? []
    writtenKeys = steps.filter { $0[0] as? String == "w" }.map { "\($0[1])" }
  }
}

@Suite(.enabled(if: canRun("kind: sql"))) struct WrittenHistoryTests {
  private func simulate(_ text: String, seed: UInt64) throws -> (SimulatedRun, Run) {
    var options: RunOptions = RunOptions()
    options.store = .memory
    let simulated = try SimulatedRun(scenarios(text)[0], seed: seed, options)
    return (simulated, try Run(analyzing: simulated.recording, of: simulated.scenario))
  }

  /// The nearest rank.
  private func percentile(_ percent: Int, of operations: [WrittenOperation]) -> Double {
    let times: [Double] = operations.map { ($0.response ?? .infinity) - $0.call }.sorted()
    return times.isEmpty ? .nan : times[(times.count * percent + 99) / 100 - 1]
  }

  /// Returns the written keys of the acknowledged transactions whose row no survivor has, by operation.
  private func lostKeys(_ operations: [WrittenOperation], _ simulated: SimulatedRun) throws
    -> [Int: String]
  {
    let surviving: [Int64] = try (simulated.recording.simulation?.databases ?? []).flatMap {
      try simulated.query("SELECT id FROM sales", $0, of: simulated.scenario).compactMap {
        $0[0].integer
      }
    }
    var lost: [Int: String] = [:]
    for (index, operation) in operations.enumerated() where operation.isCommitted {
      let key: String = try #require(operation.writtenKeys.first)
      let id: Int64 = try #require(Int64(key.filter(\.isNumber)))
      if !surviving.contains(id) { lost[index] = key }
    }
    return lost
  }

  @Test(.slow, arguments: 0..<(SampleSize.isFull ? 200 : SampleSize.includesSlowTests ? 20 : 2))
  func metricsFollowFromTheHistoryWithAnyPool(number: Int) throws {
    let (shop, seed) = (DrawnShop(number), UInt64(number + 1))
    let (simulated, run) = try simulate(shop.text(clientsTimes: 1), seed: seed)
    let operations = try run.history.jsonLines().split(separator: 10).map(WrittenOperation.init)
      .filter { !$0.isFinalRead }
    // A history writes a refusal and an error of the system alike, so the clients' record tells them apart.
    let isRefused: [Bool] = simulated.recording.clients.refusedByCondition
    let answered: [WrittenOperation] = zip(operations, isRefused).filter { $0.isCommitted || $1 }
      .map(\.0)
    #expect(isRefused.count { $0 } > 10)

    for (name, percent) in [("p50", 50), ("p95", 95), ("p99", 99), ("write-p99", 99), ("max", 100)]
    {
      #expect(abs(run[name] - percentile(percent, of: answered)) < 1e-6, "\(name) of \(shop)")
    }
    let inTime: Int = answered.count { $0.response ?? .infinity <= DrawnShop.seconds }
    #expect(abs(run["throughput"] - Double(inTime) / DrawnShop.seconds) < 1e-3, "\(shop)")
    for phase in run.measures.phases {
      let period: Range<Double> = phase.from.seconds..<phase.until.seconds
      let count: Int = answered.count { period.contains($0.call) }
      let seconds: Double = period.upperBound - period.lowerBound
      #expect(abs(phase.operationsPerSecond * seconds - Double(count)) < 1e-6, "\(shop)")
    }
    let share: Double = Double(answered.count) / Double(operations.count)
    #expect(abs(run["served-requests"] - share) < 0.1, "\(shop)")

    let lost: [Int: String] = try lostKeys(operations, simulated)
    let ledger: [[Substring]] = LossLedger.text(run).split(whereSeparator: \.isNewline).dropFirst()
      .map { $0.split(separator: ",", omittingEmptySubsequences: false) }
    #expect(ledger.map { Int($0[0]) } == lost.keys.sorted(), "\(shop)")
    #expect(ledger.map { String($0[4]) } == lost.keys.sorted().map { lost[$0] }, "\(shop)")
    if number == 0 { #expect(lost.count > 1) }

    let (_, larger) = try simulate(shop.text(clientsTimes: 100), seed: seed)
    #expect(larger.verdict == run.verdict, "\(shop)")
    #expect(
      larger.measures.data.losses.map(\.row) == run.measures.data.losses.map(\.row), "\(shop)")
    for name in ["p50", "p99", "response-p99", "throughput", "served-requests", "rpo"] {
      #expect(larger.measures[name] == run.measures[name], "\(name) of \(shop)")
    }
    #expect(abs(larger["availability"] - run["availability"]) < 0.01, "\(shop)")
  }

  /// `check` knows only the history, and its latency agrees with that of the run.
  @Test(.slow) func checkCountsRefusalsToo() throws {
    let text: String = DrawnShop(1).text(clientsTimes: 1).replacing(/faults: .*/, with: "")
    let (_, run) = try simulate(text, seed: 1)
    guard case .value(let writes) = HistoryMetrics(run.history).writeLatency else {
      Issue.record("the latency of writes is unknown")
      return
    }
    #expect(run.measures.requests.fail > 10 && abs(writes.p99 / 1e3 - run["write-p99"]) < 1e-6)
  }
}
