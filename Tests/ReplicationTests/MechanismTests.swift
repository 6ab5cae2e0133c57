// The options that model PostgreSQL, etcd and TCP, each against its closed form. A round trip between regions takes 80 ms.

import Histories
import Replication
import Simulation
import Testing

private func lab<Kind: Strategy>(
  _ kind: Kind.Type, _ settings: KeyValuePairs<String, String>, regions: Int = 3
) throws -> Lab<Kind> {
  let lab = try Lab(kind, settings, regions: regions, wires: .even)
  #expect(lab.settle().isEmpty)
  return lab
}

extension Lab {
  /// Expects requests to succeed after the given milliseconds, plus at most 3 % and 5 ms for disk syncs.
  fileprivate func expectLatencies(
    of requests: [Int], _ expected: [Int64], sourceLocation: SourceLocation = #_sourceLocation
  ) {
    for (request, least) in zip(requests, expected) {
      let asked = clients.conversations[request]
      #expect(asked.outcome?.isOK == true, sourceLocation: sourceLocation)
      let took = (asked.answeredAt - asked.askedAt).nanoseconds / 1_000_000
      #expect(
        took >= least && took <= least + min(least, 500) * 3 / 100 + 5, "\(took), not \(least)",
        sourceLocation: sourceLocation)
    }
  }
}

@Suite struct RowLockTests {
  @Test(
    arguments: [("true", [80, 160, 240, 320]), ("false", [80, 80, 80, 80])] as [(String, [Int64])])
  func writersOfOneRowQueue(locks: String, expected: [Int64]) throws {
    let lab = try lab(AsyncPrimary.self, ["acknowledge": "one", "row-locks": locks])
    let queued = (0..<4).map { _ in lab.ask(.increment(1, by: 1, floor: nil)) }
    let others = [Operation.write(2, 7), .insert(3, 1), .insert(3, 2)].map { lab.ask($0) }
    lab.run(for: .seconds(1))
    lab.expectLatencies(of: queued, expected)
    lab.expectLatencies(of: others, [80, 80, 80])
    #expect(lab.read(1) == .value(4))
  }

  @Test func aQueuedWriteFailsWhenThePrimaryIsDeposed() throws {
    let lab = try lab(
      AsyncPrimary.self, ["acknowledge": "one", "row-locks": "true", "failover": "automatic"])
    lab.node(0).isolate()
    let (holder, queued) = (lab.ask(.write(1, 1)), lab.ask(.write(1, 2)))
    lab.run(for: .seconds(6))
    lab.heal()
    lab.expectConverged(["registers"])
    #expect(lab.clients.conversations[holder].outcome == nil)
    #expect(lab.clients.conversations[queued].outcome == .fail(.notServing))
  }
}

@Suite struct CommitVisibilityTests {
  private func waiting(reads: String) throws -> Lab<AsyncPrimary> {
    let lab = try lab(
      AsyncPrimary.self,
      ["acknowledge": "all", "commit-visibility": "acknowledged", "reads": reads])
    lab.write(1, 1)
    lab.node(2).isolate()
    #expect(lab.write(1, 2) == nil)
    return lab
  }

  @Test(arguments: ["local", "session", "global"])
  func aStandbyShowsACommitBeforeThePrimary(reads: String) throws {
    let lab = try waiting(reads: reads)
    #expect(lab.read(1, at: 1) == .value(2))
    #expect(lab.read(1, at: 0) == .value(1))
    #expect(!lab.strategy.promises(in: lab.topology).contains(.linearizable))
    lab.heal()
    lab.expectConverged(["registers"])
    #expect(lab.read(1, at: 0) == .value(2))
  }

  @Test func readsOnThePrimaryDoNotWaitAndStayLinearizable() throws {
    let lab = try waiting(reads: "primary")
    #expect(lab.read(1, at: 1) == .value(1))
    #expect(lab.strategy.promises(in: lab.topology).contains(.linearizable))
  }

  @Test func crashRecoveryShowsCommitsThatWereNeverAcknowledged() throws {
    let lab = try waiting(reads: "local")
    lab.node(0).crash()
    lab.node(0).restart()
    #expect(lab.read(1, at: 0) == .value(2))
  }
}

@Suite struct OldPrimaryTests {
  @Test func staysUntilASwitchOver() throws {
    let lab = try lab(
      AsyncPrimary.self, ["failover": "manual", "fencing": "false", "old-primary": "stays"])
    lab.node(0).isolate()
    lab.node(1).promote()
    lab.heal()
    #expect(lab.settle().isEmpty)
    lab.write(1, 10, at: 0)
    lab.write(1, 20, at: 2)
    #expect(lab.settle().isEmpty)
    #expect((0..<3).map { lab.read(1, at: $0) } == [.value(10), .value(20), .value(20)])
    #expect(lab.strategy.promises(in: lab.topology).isEmpty)

    lab.node(0).order(.switchOver)
    lab.expectConverged(["registers"])
    #expect(lab.primary == 0 && !lab.world.isPrimary(Region.ID(1)))
    #expect(lab.read(1) == .value(20))
  }

  @Test func needsAnUnfencedFailover() {
    #expect(throws: OptionsRefused.self) {
      try Lab(AsyncPrimary.self, ["failover": "manual", "old-primary": "stays"])
    }
  }
}

@Suite struct TCPTests {
  /// Without heartbeats, the only messages are one append and its response.
  private static let quiet: KeyValuePairs<String, String> = [
    "acknowledge": "one", "transport": "tcp", "heartbeat": "600s", "lease": "1200s",
  ]

  /// The timeout is 80 + 200 ms, so retransmissions leave at 280 × 2^k ms, until the wait reaches 120 s at 143.36 s.
  @Test(
    arguments: [(100, 280), (2_200, 2_240), (2_300, 4_480), (8_000, 8_960), (300_000, 383_360)]
      as [(Int64, Int64)])
  func resumesAtTheFirstRetransmissionAfterAPartition(partition: Int64, resumes: Int64) throws {
    let lab = try lab(AsyncPrimary.self, Self.quiet, regions: 2)
    lab.cutOneWay(0, 1)
    let write = lab.ask(.write(1, 1))
    lab.run(for: .milliseconds(partition))
    lab.act(.remove(tag: 1))
    lab.run(for: .seconds(100))
    lab.expectLatencies(of: [write], [resumes + 80])
  }

  @Test func lostAcknowledgementsStallTheSender() throws {
    let lab = try lab(AsyncPrimary.self, Self.quiet, regions: 2)
    lab.cutOneWay(1, 0)
    lab.write(1, 1)
    lab.write(2, 2)
    #expect(lab.rows("registers", at: 1).count == 1)
    lab.heal()
    lab.expectConverged(["registers"], within: .seconds(1))
  }

  @Test func aLaterSegmentTriggersAFastRetransmission() throws {
    let lab = try lab(AsyncPrimary.self, Self.quiet, regions: 2)
    lab.cutOneWay(0, 1)
    let lost = lab.ask(.write(1, 1))
    lab.run(for: .milliseconds(10))
    lab.act(.remove(tag: 1))
    let later = lab.ask(.write(2, 2))
    lab.run(for: .seconds(1))
    lab.expectLatencies(of: [lost, later], [170, 160])
  }

  /// After 5 s the connection is closed, and a SYN leaves every second. The back-off alone would wait until 35.84 s.
  @Test func aConnectionTimeoutBoundsTheBackOff() throws {
    let lab = try lab(
      AsyncPrimary.self,
      [
        "acknowledge": "one", "transport": "tcp", "heartbeat": "50ms", "tcp-timeout": "5s",
        "tcp-connect-timeout": "2s",
      ], regions: 2)
    lab.cutOneWay(0, 1)
    let write = lab.ask(.write(1, 1))
    lab.run(for: .milliseconds(20_500))
    lab.act(.remove(tag: 1))
    lab.run(for: .milliseconds(450))
    #expect(lab.clients.conversations[write].outcome == nil)
    lab.run(for: .milliseconds(550))
    #expect(lab.clients.conversations[write].outcome?.isOK == true)
  }

  /// Replication is still backing off after the heal. The client whose request was lost pays for a new connection, and no other does.
  @Test(arguments: [1, 3] as [Int64])
  func aClientReconnectsAfterALostRequest(roundTrips: Int64) throws {
    let lab = try lab(
      AsyncPrimary.self,
      [
        "transport": "tcp", "failover": "manual", "fencing": "false",
        "tcp-connect-round-trips": "\(roundTrips)",
      ],
      regions: 2)
    lab.cutOneWay(1, 0)
    let lost = lab.ask(.write(1, 1), at: 1, as: 7)
    lab.run(for: .seconds(10))
    lab.act(.remove(tag: 1))
    let again = lab.ask(.write(1, 2), at: 1, as: 7)
    let other = lab.ask(.write(2, 2), at: 1, as: 8)
    lab.run(for: .seconds(1))
    let later = lab.ask(.write(1, 3), at: 1, as: 7)
    lab.run(for: .seconds(30))
    lab.expectLatencies(of: [again, other, later], [80 * (roundTrips + 1), 80, 80])
    #expect(lab.clients.conversations[lost].outcome == nil)
  }

  @Test(arguments: 1...5 as ClosedRange<UInt64>)
  func deliversEveryMessageOnceAndInOrder(seed: UInt64) throws {
    let wires = Wires(
      loss: .percent(20), duplication: .percent(20), reordering: .percent(20),
      reorderBy: .milliseconds(300), areForClientsToo: false)
    let lab = try Lab(AsyncPrimary.self, Self.quiet, regions: 2, seed: seed, wires: wires)
    #expect(lab.settle().isEmpty)
    let labels = lab.deliveries {
      for key in 0..<Key(50) {
        lab.ask(.write(key, 1))
        lab.run(for: .milliseconds(20))
      }
      lab.expectConverged(["registers"], within: .seconds(200))
    }.map(\.label)
    // An append that came early would get a mismatch, or one response for two.
    #expect(labels.count { $0 == "append" } == 50 && labels.count { $0 == "appended" } == 50)
    #expect(labels.count == 100 && lab.tally(.retransmissions) == 0)
  }
}

@Suite struct EtcdRequestTests {
  /// A ReadIndex request takes one round trip on the leader, and two on a follower.
  @Test(arguments: [(0, 80), (1, 160)] as [(Int, Int64)])
  func aReadThatMissesABatchWaitsForTwo(region: Int, round: Int64) throws {
    let lab = try lab(Raft.self, ["batch-reads": "true", "preferred": "r0"])
    let reads = (0..<3).map { _ in
      defer { lab.run(for: .milliseconds(10)) }
      return lab.ask(.read(1, .register), at: region)
    }
    lab.run(for: .seconds(1))
    lab.expectLatencies(of: reads, [round, 2 * round - 10, 2 * round - 20])
  }

  /// The read waits for the new leader's first commit or for `request-timeout`.
  @Test(arguments: [true, false]) func aNewLeaderDropsEarlyReads(drops: Bool) throws {
    let lab = try lab(
      Raft.self,
      [
        "batch-reads": "true", "resend-requests": "false", "drop-early-reads": "\(drops)",
        "preferred": "r0",
      ])
    lab.node(0).crash()
    while lab.primary == nil { lab.run(for: .milliseconds(10)) }
    let read = lab.perform(
      .read(1, .register), at: try #require(lab.primary), patience: .seconds(6))
    #expect(read?.isOK == !drops)
  }

  /// The old leader has 20 entries that conflict with those of its successor.
  @Test(arguments: [("true", 20), ("false", 1)])
  func anOldLeaderRejoinsEntryByEntry(byEntry: String, mismatches: Int) throws {
    let lab = try lab(Raft.self, ["backtrack-by-entry": byEntry, "resend-requests": "false"])
    let old = try #require(lab.primary)
    lab.node(old).isolate()
    for key in 0..<Key(20) { lab.ask(.write(key, 1), at: old) }
    lab.run(for: .seconds(5))
    let new = try #require(lab.primary)
    for key in 0..<Key(30) { lab.write(key, 2, at: new) }
    // A leader starts its search at the end of the log that it was elected with.
    lab.node(new).crash()
    lab.node(new).restart()
    lab.run(for: .seconds(5))
    lab.heal()
    let labels = lab.deliveries { lab.expectConverged(["registers"], within: .seconds(10)) }.map(
      \.label)
    let distinct = Set(labels.filter { $0.hasPrefix("mismatch") }).count
    #expect((mismatches...mismatches + 1).contains(distinct), "\(distinct)")
  }

  /// Isolations at ten phases of the leader's check, which comes once a second.
  @Test(arguments: [("true", 1_500), ("false", 1_000)] as [(String, Int64)])
  func aLeaderStepsDownAtItsNextQuorumCheck(periodic: String, mean: Int64) throws {
    let times = try (0..<10).map { phase in
      let lab = try lab(Raft.self, ["etcd-timers": periodic])
      lab.run(for: .milliseconds(100) * phase)
      let (leader, start) = (try #require(lab.primary), lab.world.now)
      lab.node(leader).isolate()
      while lab.primary == leader { lab.run(for: .milliseconds(10)) }
      return (lab.world.now - start).nanoseconds / 1_000_000
    }
    #expect(abs(times.reduce(0, +) / 10 - mean) <= 200, "\(times)")
  }

  @Test(arguments: [true, false], ["true", "false"])
  func requestsInFlightDoNotReachTheNextLeader(resends: Bool, batches: String) throws {
    let lab = try lab(
      Raft.self, ["resend-requests": "\(resends)", "batch-reads": batches, "preferred": "r0"])
    lab.node(0).isolate()
    let (write, read) = (lab.ask(.write(1, 1), at: 1), lab.ask(.read(2, .register), at: 1))
    lab.run(for: .seconds(4))
    #expect(lab.clients.conversations[write].outcome?.isOK == (resends ? true : nil))
    #expect(lab.clients.conversations[read].outcome?.isOK == resends)
    #expect(lab.read(1, at: 2) == .value(resends ? 1 : nil))
  }
}
