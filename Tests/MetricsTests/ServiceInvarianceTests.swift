// Lost service and the verdicts that rest on it, against closed forms. The pool of clients, the
// timeout, the think time, the rate, the form of a failure and the length of the run are drawn.

import Analysis
import Splitbrain
import TestSupport
import Testing

@Suite struct ServiceInvarianceTests {
  private static let seeds: Range<UInt64> = 0..<SampleSize.of(quick: UInt64(1), full: 100)

  /// A closed or an open loop in three regions, with about 30 requests a second at most.
  private func load(_ random: inout Random, timeouts: [String]) -> String {
    let loop: String = random.pick([
      "clients-per-region: 1, think: 100ms", "clients-per-region: 4, think: 700ms",
      "clients-per-region: 2, rate: 15/s", "clients-per-region: 40, rate: 30/s",
    ])
    return "\(loop), timeout: \(random.pick(timeouts))"
  }

  private func sql(_ load: String, transaction: String = "UPDATE t SET n = n + 1 WHERE id = :id")
    -> String
  {
    """
    workload: {kind: sql, dialect: postgresql, \(load),
      schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer)",
      data: "INSERT INTO t SELECT i, 0 FROM generate_series(0, 299) i",
      transactions: [{name: add, params: {id: {range: [0, 299]}}, sql: "\(transaction)"}]}
    """
  }

  // MARK: Limits on percentiles

  /// The primary is gone for 2.5 % of the run, which misses a p99 and meets a p95.
  @Test(.slow, arguments: seeds, ["crash", "outage", "pause"])
  func aLimitCountsTheLostTime(seed: UInt64, form: String) throws {
    var random: Random = Random(seed: seed, stream: "limit/\(form)")
    let text: String = """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: async-primary, heartbeat: 100ms}
      workload: {kind: register, \(load(&random, timeouts: ["200ms", "2s", "6s"]))}
      duration: 20s
      faults: [{at: 5s, for: 500ms, \(form): a}]
      expect: {p99: "< 100ms", p95: "< 100ms"}
      """
    let run: Run = try run(text, seed: seed)
    #expect(run.verdict(of: "p99") == .violated && run.verdict(of: "p95") == .holds, "\(text)")
  }

  /// A request that is due during a pause waits for the rest of it. The slowest 1 % of 20 s are
  /// therefore due in its first 200 ms. A pause of over 2 s would count as an outage.
  @Test(arguments: seeds) func aPauseWithinTheTimeoutHasAClosedForm(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "pause")
    let milliseconds: Int = random.pick([600, 1_000, 1_800])
    let text: String = """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: async-primary}
      workload: {kind: register, \(load(&random, timeouts: ["4s", "30s"]))}
      duration: 20s
      faults: [{at: 5s, for: \(milliseconds)ms, pause: a}]
      expect: {p99: "< 100ms"}
      """
    let due: DuePercentile = try #require(
      run(text, seed: seed).measures.latency.duePercentiles[.p99])
    #expect(abs(Double(due.amount) / 1e6 - Double(milliseconds - 200)) < 60, "\(due)\n\(text)")
  }

  /// A frozen primary serves nobody for 4 s of 20, whether or not the clients give up meanwhile.
  @Test(.slow, arguments: seeds, ["1s", "3s", "60s"])
  func aLongTimeoutHidesNoOutage(seed: UInt64, timeout: String) throws {
    var random: Random = Random(seed: seed, stream: "patience")
    let text: String = """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: async-primary}
      workload: {kind: register, \(load(&random, timeouts: [timeout]))}
      duration: 20s
      faults: [{at: 5s, for: 4s, pause: a}]
      expect: {rto: "< 3.9s", availability: "> 81%"}
      """
    let run: Run = try run(text, seed: seed)
    #expect(
      [run.verdict(of: "rto"), run.verdict(of: "availability")] == [.violated, .violated], "\(text)"
    )
    #expect(abs((run.findings.context.service.loss?.seconds ?? 0) - 4) < 0.3, "\(text)")
  }

  /// The shorter run ends while clients still wait for the timeouts of requests that the partition swallowed.
  @Test(arguments: seeds.map { $0 + 3 }, ["3s", "10s"])
  func aShortRunStatesTheSameOutage(seed: UInt64, duration: String) throws {
    let run: Run = try run(
      """
      regions: [a, b, c]
      network: {latency: 30ms}
      strategy: {kind: async-primary}
      workload: {kind: register, rate: 30/s}
      duration: \(duration)
      faults: [{at: 500ms, for: 1s, isolate: a}]
      """, seed: seed)
    let lost: LostService = try #require(run.findings.context.service.loss)
    #expect(abs(lost.size - 1.06) < 0.15 && lost.ending == .ended, "\(lost)")
  }

  /// The clients of b and c are slow for a fifth of the run, and send far fewer requests then.
  @Test(arguments: SampleSize.cases(oneIn: 3, of: ["think: 100ms", "think: 500ms", "rate: 10/s"]))
  func aSlowPhaseCountsByItsLength(loop: String) throws {
    let run: Run = try run(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: async-primary}
      workload: {kind: register, clients-per-region: 2, \(loop)}
      duration: 10s
      faults: [{at: 4s, for: 2s, delay: 200ms}]
      expect: {p95: "< 300ms", p50: "< 100ms"}
      """)
    #expect(run.verdict(of: "p95") == .violated && run.verdict(of: "p50") == .holds)
  }

  // MARK: What a request needs

  private static let twoDataCenters: String = """
    regions: [a1, a2, b1, b2]
    network: {latency: 5ms}
    strategy: {kind: quorum, datacenters: [[a1, a2], [b1, b2]], r: local-quorum, w: local-quorum,
      compare-and-set: paxos}
    duration: 10s
    faults: [{at: 3s, for: 4s, partition: [[a1, a2], [b1, b2]]}]
    """

  private static let readQuorum: String = """
    regions: [a, b, c]
    network: {latency: 5ms}
    strategy: {kind: quorum, r: quorum, w: one}
    duration: 10s
    faults: [{at: 3s, for: 4s, isolate: c}]
    """

  /// A plain write succeeds throughout. A transaction needs consensus, or a read quorum.
  @Test(
    .slow,
    .enabled(if: canRun("kind: sql")), arguments: [twoDataCenters, readQuorum],
    SampleSize.cases(oneIn: 2, of: [2, 20]))
  func aTransactionNeedsMoreThanAPlainWrite(design: String, rate: Int) throws {
    let run: Run = try run(design + "\n" + sql("clients-per-region: 2, rate: \(rate)/s"))
    #expect((3.9...4.6).contains(run["rto"]), "\(run["rto"])")
  }

  /// An update is a read and a compare-and-set, of which only the second fails. An increment fails
  /// with its read.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 2,
      of: [
        (twoDataCenters, "register, mix: {write: 3, update: 1}", 0.08),
        (twoDataCenters, "register, mix: {write: 1}", 0.0),
        (readQuorum, "counter, mix: {add: 1}", 0.133),
        (readQuorum, "register, mix: {write: 1}", 0.0),
      ]))
  func eachKindOfWriteCountsByItsShare(design: String, workload: String, lost: Double) throws {
    let run: Run = try run(
      design + "\nworkload: {kind: \(workload), keys: 200, clients-per-region: 8, rate: 30/s}")
    #expect(abs(run["rto"] - (lost > 0 ? 4.25 : 0)) < 0.35, "\(run["rto"])")
    #expect(abs(1 - run["availability"] - lost) <= lost / 3, "\(run["availability"])")
  }

  /// Two of the five ranges of keys have both failed nodes among their three replicas.
  @Test(.slow) func theOthersShareOfARingIsStated() throws {
    let run: Run = try run(
      """
      regions: [a, b, c, d, e]
      network: {latency: 5ms}
      strategy: {kind: quorum, n: 3}
      workload: {kind: register, keys: 100, clients-per-region: 8, rate: 60/s, timeout: 300ms}
      duration: 6s
      faults: [{at: 1s, for: 3s, crash: [a, b]}]
      """)
    let loss: LostService = try #require(run.findings.context.service.loss)
    let others: LostService.Part = try #require(loss.otherPart)
    #expect(loss.locations == ["a", "b"] && loss.ending == .ended)
    #expect(abs(others.share - 0.4) < 0.1 && abs(others.seconds - 3) < 0.5, "\(others)")
    #expect(RunReport.details(of: run, replay: "x").contains(/others\slost\s\d\d\s%/))
  }

  // MARK: The length of the run

  /// A run that ends before the timer shows nothing, and one that outlasts it shows the recovery.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        "async-primary, failover: automatic, lease: 12s",
        "async-primary, acknowledge: one, failover: automatic, lease: 12s",
        "raft, preferred: a, election-timeout: 12s, election-jitter: 1s, heartbeat: 500ms",
        "chain, failover: automatic, failover-after: 12s",
        "viewstamped, timeout: 12s",
      ]), [9, 30])
  func aPendingTimerLeavesTheRecoveryUnknown(strategy: String, seconds: Int) throws {
    let run: Run = try run(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: \(strategy)}
      workload: {kind: register, clients-per-region: 1, think: 1s, timeout: 500ms}
      duration: \(seconds)s
      faults: [{at: 1s, outage: a}]
      expect: {rto-p50: "< 25s", rto: "< 25s"}
      """)
    let isShort: Bool = seconds < 12
    #expect(run.verdict(of: "rto-p50") == (isShort ? .unknown : .holds))
    #expect(run.findings.context.service.loss?.ending == (isShort ? .unknown : .ended))
    #expect(run.measures.recovery.outages.map { $0.unknownReason != nil } == [isShort])
    // The clients of a cannot leave it, however long the run is.
    #expect(run.verdict(of: "rto") == .violated)
  }

  @Test(arguments: [9, 30]) func anOutageWithoutAPendingTimerNeverEnds(seconds: Int) throws {
    let run: Run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, lease: 1m}
      workload: {kind: register, clients-per-region: 1, think: 1s, timeout: 500ms}
      duration: \(seconds)s
      faults: [{at: 1s, outage: a}]
      """)
    #expect(run["rto-p50"] == .infinity && run.findings.context.service.loss?.ending == .never)
  }

  // MARK: Homes

  private func homes(failover: String, fault: String) -> String {
    """
    regions: [a, b, c]
    network: {latency: 5ms}
    strategy: {kind: crdt, delta-columns: [t.n]}
    \(sql("clients-per-region: 1, think: 300ms, timeout: 300ms"))
    homes: {by: {add: id}, failover: \(failover)}
    duration: 9s
    faults: [{at: 1s, \(fault)}]
    """
  }

  @Test(
    .enabled(if: canRun("kind: sql")),
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        "lose: 100%, between: [a, b]", "partition: [[a], [b]]", "delay: 1m, between: [a, b]",
        "stall-disk: a",
      ]))
  func aHomeMovesAfterAnySilence(form: String) throws {
    let run: Run = try run(homes(failover: "2s", fault: "for: 6s, \(form)"))
    #expect((1.9...2.6).contains(run["rto"]), "\(run["rto"])")
  }

  @Test(
    .slow, .enabled(if: canRun("kind: sql")),
    arguments: [("1m", Validity.unknown), ("null", .violated)])
  func aPendingMoveOfAHomeLeavesTheRecoveryUnknown(failover: String, verdict: Validity) throws {
    let text: String = homes(failover: failover, fault: "isolate: a")
    #expect(try run(text + "\nexpect: {rto: \"< 2m\"}").verdict(of: "rto") == verdict)
  }

  // MARK: Outages without a fault

  /// No request succeeds in the first 3 of 10 s, and refusals return sooner than answers.
  @Test(arguments: SampleSize.cases(oneIn: 3, of: [30, 5, 150]), [1, 3])
  func aLateStartCountsByItsTime(think: Int, clients: Int) throws {
    let text: String = """
      regions: [a]
      strategy: {kind: late-starter}
      workload: {kind: register, clients-per-region: \(clients), think: \(think)ms}
      duration: 10s
      """
    let scenario: Scenario = try Scenario.load(
      text.utf8, file: "test.yaml", catalog: catalog.adding(strategies: [LateStarter.self]))[0]
    let run: Run = try Runner.run(scenario, seed: 1, .forSearching).run
    let lost: Double = (LateStarter.start - run.start).seconds
    let loss: LostService = try #require(run.findings.context.service.loss)
    #expect(abs(run["availability"] - (1 - lost / 10)) < 0.04, "\(run["availability"])")
    #expect(loss.share == 1 && abs(loss.seconds - lost) < 0.6 && loss.ending == .ended, "\(loss)")
  }
}

/// Refuses every request at once until `start`, and then answers each after 40 ms.
private struct LateStarter: Strategy {
  static let name: String = "late-starter"
  static let summary: String = "A single server that has no leader at first"
  static let start: Instant = .zero + .milliseconds(3_600)

  struct Message: Payload {
    var label: String { "none" }
    var bytes: Int { 0 }
  }

  struct Member: Replica {
    private var waiting: [Request] = []

    mutating func start(_ node: inout Node<Message>) {}
    mutating func receive(_ message: Message, from sender: Region.ID, _ node: inout Node<Message>) {
    }

    mutating func handle(_ request: Request, _ node: inout Node<Message>) {
      guard node.now >= LateStarter.start else {
        return node.reply(to: request.id, .fail(.notServing))
      }
      waiting.append(request)
      node.wake(TimerID(0), after: .milliseconds(40))
    }

    mutating func wake(_ timer: TimerID, _ node: inout Node<Message>) {
      let request: Request = waiting.removeFirst()
      node.reply(to: request.id, .ok(request.operation.isReadOnly ? .value(nil) : .done, nil))
    }
  }

  init(_ options: inout Options) {}

  func schema(in topology: Topology) -> Schema { Schema(tables: [], views: []) }
  func promises(in topology: Topology) -> Set<Guarantee> { [] }
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member { Member() }

  func supports(_ operation: Operation) -> Bool {
    switch operation {
    case .read(_, .register), .write: true
    default: false
    }
  }
}
