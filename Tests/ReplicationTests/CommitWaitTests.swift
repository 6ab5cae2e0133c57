// Commit-wait where messages are slow, come twice, or find no leader. Tablets that move are in TabletMoveTests.swift.

import Histories
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Replication

@Suite struct CommitWaitTests {
  /// A timer that was set before its clock slowed down comes early. No heartbeat must have to make up for it.
  @Test func commitsWaitNoLongerAfterAClockHasDrifted() throws {
    let text = """
      {name: d, regions: [a], strategy: {kind: commit-wait, shards: 1}, duration: 6s,
       workload: {kind: register, keys: 4, clients-per-region: 2, think: 20ms},
       faults: [{at: 1s, for: 1s, clock-drift: a, rate: -5%}]}
      """
    let scenario = try Scenario.load(text.utf8, file: "d.yaml", catalog: .standard)[0]
    let seconds = try Runner.run(scenario, seed: 1).run.measures["write-p99"]
    #expect(try #require(seconds) < 0.04)
  }

  private struct Late: PacketRule {
    var isCut: Bool { false }
    func judge(_ packet: Packet, _ random: inout Random) -> Fate { .delay(.milliseconds(500)) }
  }

  @Test func whatFoundNoLeaderIsRefused() throws {
    let lab = try Lab(CommitWait.self)
    lab.node(2).isolate()
    #expect(lab.perform(.write(0, 1), at: 2, patience: .seconds(6)) == .fail(.notServing))
  }

  @Test func aVoteThatOvertakesItsRequestIsWaitedWith() throws {
    let lab = try Lab(CommitWait.self, ["shards": "2"], wires: .even)
    #expect(lab.settle() == [])
    lab.install(Late(), on: .links([lab.world.network.link(from: 2, to: 0)]))
    #expect(
      lab.answer(.transaction([.write(0, 1), .write(1, 1)]), at: 2) == .steps([.done, .done]))
  }

  /// An entry after the successor was told to stand would leave its log too short to be elected.
  @Test(arguments: ["hybrid", "interval"])
  func readsDoNotSpoilAHandOver(clock: String) throws {
    let lab = try Lab(
      CommitWait.self, ["shards": "1", "leaders": "r0", "clock": clock], wires: .even)
    #expect(lab.settle() == [])
    lab.node(0).crash()
    lab.run(for: .seconds(5))
    let (interim, elections) = (try #require(lab.primary), lab.tally(.promotions))
    lab.node(0).restart()
    for _ in 0..<100 {
      lab.ask(.read(0, .register), at: interim)
      lab.run(for: .milliseconds(10))
    }
    #expect(lab.primary == 0 && lab.tally(.promotions) == elections + 1)
  }

  /// The same of what transactions log that began before it.
  @Test(.slow, arguments: 0..<4 as Range<Int64>)
  func transactionsDoNotSpoilAHandOver(_ phase: Int64)
    throws
  {
    let lab = try Lab(CommitWait.self, ["shards": "2", "leaders": "r0"], wires: .even)
    #expect(lab.settle() == [])
    lab.node(0).crash()
    lab.run(for: .seconds(5))
    let elections = lab.tally(.promotions)
    lab.node(0).restart()
    for number in 0..<200 {
      let key = Key(2 * number)
      lab.ask(.transaction([.write(key, 1), .write(key + 1, 1)]), at: 1 + number % 2)
      lab.run(for: .milliseconds(3 + phase))
    }
    #expect(lab.primary == 0 && lab.tally(.promotions) == elections + 2)
  }

  /// Taft et al., "CockroachDB", 2020, section 4.2: the uncertainty interval.
  @Test func aReadSeesWhatAClockAheadHasStamped() throws {
    let lab = try Lab(
      CommitWait.self,
      ["shards": "1", "leaders": "r0", "clock": "hybrid", "clock-uncertainty": "500ms"],
      wires: .even)
    #expect(lab.settle() == [])
    lab.node(2).isolate()
    lab.act(.stepClock(.region(Region.ID(0)), by: .milliseconds(450)))
    #expect(lab.write(0, 7)?.isOK == true)
    let read = lab.ask(.read(0, .register), at: 2)
    lab.run(for: .milliseconds(5))
    lab.heal()
    lab.run(for: .seconds(3))
    guard case .ok(let answer, _) = lab.clients.conversations[read].outcome else {
      throw Unexpected()
    }
    #expect(answer == .value(7))
  }
}

/// Records that a new leader logs again.
@Suite struct ShardMachineTests {
  private let machine = CommitWait.Machine(shard: 0, tablets: CommitWait.Tablets(shards: 2))
  private let store: MemoryStore

  init() {
    let tables = CommitWait.Tables.state
    let unused = (0..<12).filter { ordinal in !tables.contains { $0.ordinal == ordinal } }
      .map { Table($0, "unused\($0)", key: ["key"], columns: ["value"]) }
    store = MemoryStore(
      Schema(tables: (tables + unused).sorted { $0.ordinal < $1.ordinal }, views: []))
    store.begin()
  }

  private func log(
    _ kind: CommitWait.Kind, _ number: Int64, at timestamp: Int64, extra: Int64 = 0,
    _ operation: Operation? = nil
  ) {
    let id = Request.ID(number: number, client: 0)
    machine.carryOut(
      .init(kind: kind.rawValue, id: id, timestamp: timestamp, extra: extra, operation: operation),
      on: store)
  }

  @Test func theFirstDecisionStands() {
    for timestamp: Int64 in [10, 20] {
      log(.decide, 1, at: timestamp, .increment(0, by: 1, floor: nil))
    }
    #expect(store.get(Objects.registers, [0])?[0] == 1)
  }

  @Test func aKeyIsSafeBelowTheLeastPromise() {
    log(.prepare, 1, at: 10, .transaction([.read(0, .register)]))
    log(.prepare, 2, at: 20, .transaction([.read(0, .register)]))
    #expect(CommitWait.Machine.promises(store) == [0: 10])
  }

  @Test func aTabletThatHasComeBackIsNotClearedAgain() {
    log(.leave, 0, at: 10, extra: 1)
    log(.clear, 0, at: 10, extra: 1)
    log(.arrive, 0, at: 20)
    log(.decide, 1, at: 30, .write(0, 7))
    log(.clear, 0, at: 10, extra: 1)
    #expect(store.get(Objects.registers, [0])?[0] == 7)
  }
}
