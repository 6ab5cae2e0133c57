// Quorums whose members change and whose tombstones expire.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct RingTests {
  private static let names = ["a", "b", "c", "d", "e", "f"]

  /// Random joins, removals and rebuilds among random faults.
  private func randomChanges(_ seed: UInt64, options: String = "") -> String {
    var random = Random(seed: seed, stream: "ring")
    var members = Set(Self.names.prefix(3))
    let layout = random.pick(["n: 3", "n: 2", "n: 6", "n: 3, datacenters: [[a, b, c], [d, e, f]]"])
    let changes = (0...random.below(5)).map { _ in 500 + random.below(6_000) }.sorted().map { at in
      let region = random.pick(Self.names)
      if members.insert(region).inserted { return "{at: \(at)ms, add-member: \(region)}" }
      if members.count <= 2 { return "{at: \(at)ms, rebuild: \(region)}" }
      members.remove(region)
      return "{at: \(at)ms, remove-member: \(region)}"
    }
    let faults = (0..<random.below(4)).map { _ in
      let kind = random.pick(["isolate: any", "crash: any", "partition: random", "lose: 20%"])
      return "{at: \(random.below(6_000))ms, for: \(100 + random.below(2_000))ms, \(kind)}"
    }
    return """
      regions: [a, b, c, d, e, f]
      network: {latency: 10ms}
      strategy: {kind: quorum, linearizable: true, members: [a, b, c], \(layout)\(options)}
      workload: {kind: register, keys: 30, clients-per-region: 1, think: 200ms}
      duration: 11s
      faults: [\((changes + faults).joined(separator: ", "))]
      """
  }

  @Test(arguments: 1...SampleSize.of(quick: 3, full: 100 as UInt64))
  func registersStayLinearizable(seed: UInt64) throws {
    let run = try run(randomChanges(seed), seed: seed)
    #expect(run.failures == [] && run.unfinished == [])
    #expect(run["linearizable"] == .holds && run["converged"] == .holds)
  }

  /// The control of the test above: the same changes lose writes without streaming.
  @Test(.slow) func aJoinWithoutBootstrapIsUnsafe() throws {
    let runs = try (1...20).map {
      try run(randomChanges($0, options: ", bootstrap: false"), seed: $0)
    }
    #expect(runs.contains { $0["linearizable"] == .violated })
    #expect(runs.flatMap(\.failures) == [])
  }

  private static let migration = """
    regions: [a, b, c, d, e, f]
    network: {latency: 10ms}
    strategy: {kind: quorum, datacenters: [[a, b, c], [d, e, f]], members: [a, b, c], read-repair: false}
    workload: {kind: register, clients-per-region: 1}
    duration: 12s
    script:
      - {at: 500ms, client: a/0, op: write, key: x, value: 1}
      - {at: 11s, client: d/0, op: read, key: x}
    expect: {no-lost-writes: judged}
    """

  /// Only a copy can bring the write to the new data center, because the old one is destroyed.
  @Test(
    .slow,
    arguments: [
      ("true", "", Validity.holds), ("false", "{at: 2s, rebuild: [d, e, f]},", .holds),
      ("false", "", .violated),
    ])
  func aDataCenterIsReplaced(bootstrap: String, rebuild: String, verdict: Validity) throws {
    let outages = ["a", "b", "c"].map { "{at: 5s, outage: \($0)}" }.joined(separator: ", ")
    let faults =
      "[{at: 1s, add-member: [d, e, f]}, \(rebuild) \(outages), {at: 6s, remove-member: [a, b, c]}]"
    let run = try run(Self.migration, ["strategy.bootstrap=\(bootstrap)", "faults=\(faults)"])
    #expect(run["no-lost-writes"] == verdict && run["linearizable"] == verdict)
  }

  @Test(arguments: [
    ("{kind: raft}", "rebuild: a", "rebuild: needs the strategy quorum"),
    ("{kind: raft}", "remove-member: [a, b]", "raft changes one member at a time"),
    (
      "{kind: quorum, conflicts: siblings}", "rebuild: a", "needs conflicts: last-writer-wins"
    ),
    ("{kind: quorum, tombstones: repair}", "crash: a", "tombstones: needs anti-entropy"),
  ])
  func whatCannotWorkIsRefused(strategy: String, fault: String, message: String) {
    let text =
      "regions: [a, b, c]\nstrategy: \(strategy)\nworkload: {}\nfaults: [{at: 1s, \(fault)}]"
    #expect(errors(text).contains(message), "\(errors(text))")
  }

  @Test func aChangeThatDoesNothingIsNamed() throws {
    let faults =
      "[{at: 3s, remove-member: [a, b]}, {at: 1s, add-member: a}, {at: 2s, remove-member: c}]"
    let scenario = try load(
      "regions: [a, b, c]\nstrategy: {kind: quorum, members: [a, b]}\nfaults: \(faults)")[0]
    #expect(
      scenario.warnings.map { $0.prefix(24) } == [
        "add-member: a is a membe", "remove-member: c is not ", "remove-member: b is the ",
      ])
  }

  private static let deletes = """
    regions: [a, b, c]
    network: {latency: 5ms}
    strategy: {kind: quorum, hint-ttl: 1s, anti-entropy: 1s}
    workload: {kind: set, keys: 1, clients-per-region: 1, think: 40ms, mix: {insert: 50, remove: 40, read: 10}}
    duration: 14s
    faults: [{at: 3s, for: 7s, crash: c}]
    """

  /// A removed element returns only if its tombstone expires before the replica that missed it is repaired.
  @Test(
    .slow, arguments: [("keep", false), ("30s", false), ("repair", false), ("2s", true)], 1...3)
  func tombstones(_ expiry: (String, returns: Bool), seed: Int) throws {
    let run = try run(Self.deletes, ["strategy.tombstones=\(expiry.0)"], seed: UInt64(seed))
    #expect(run["set"] == (expiry.returns ? .violated : .holds))
    #expect(run["converged"] == .holds && run.failures == [])
    #expect(
      run.marks.keys.contains { $0.contains("tombstone") } == ["repair", "2s"].contains(expiry.0))
  }
}
