// A met requirement is guaranteed or observed. One that had no chance to fail is unknown, and an unsound design never passes.

import Splitbrain
import TestSupport
import Testing

@Suite struct RequirementEvidenceTests {
  private static let updates = """
    regions: [a, b, c]
    network: {latency: 40ms}
    workload: {kind: register, keys: 3, rate: 60/s, clients-per-region: 20, mix: {update: 1}, sessions: false}
    duration: 4s

    """
  private static let lostUpdates = "{consistency: [no-lost-updates]}"
  private static let standby = "{kind: async-primary, failover: automatic}"

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        ("{kind: raft}", lostUpdates, [String](), "guaranteed"),
        (
          standby, lostUpdates,
          ["workload={keys: 3, think: 20ms, clients-per-region: 3, mix: {update: 1}}"], "observed"
        ),
        // The cell `contention` tests what the real keys do not.
        (standby, lostUpdates, ["workload.keys=100000"], "observed"),
        (
          "{kind: crdt, conditional-writes: local}", lostUpdates, ["workload.keys=1000000000"],
          "violated"
        ),
        ("{kind: raft}", lostUpdates, ["workload.keys=1000000"], "guaranteed"),
        (standby, "{lost-updates: 0}", ["workload.keys=100000"], "observed"),
        (standby, "{lost-updates: 5}", ["workload.keys=100000"], "unknown"),
        (standby, "{write-p99: 1s}", [], "observed"),
        // Only a standby fails, so nothing could have been lost.
        (standby, "{rpo: 0s}", ["faults=[{at: 2s, outage: c}]"], "unknown"),
        (standby, "{rpo: 0s}", ["faults=[{at: 2s, outage: a}]"], "violated"),
        (standby, "{rpo: 1s}", ["faults=[{at: 2s, outage: a}]"], "observed"),
        (standby, "{consistency: [no-lost-writes]}", ["faults=[{at: 2s, outage: a}]"], "unknown"),
        ("{kind: raft}", "{rpo: 0s}", ["faults=[{at: 2s, outage: a}]"], "guaranteed"),
      ]))
  func isMarked(strategy: String, requirement: String, settings: [String], mark: String) throws {
    let text = Self.updates + "strategy: \(strategy)\nrequirements: \(requirement)\nfailures: []"
    let finding = try decide(text, settings).findings[0]
    #expect(finding.evidence?.level.rawValue ?? finding.verdict.rawValue == mark, "\(finding)")
    #expect((finding.evidence?.chances != nil) == (mark == "observed"))
  }

  /// Local conditional writes can always lose an update, however rarely two of them meet.
  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(1), full: 60))
  func lastWriterWinsNeverPassesNoLostUpdates(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "workload")
    let text =
      Self.updates + "strategy: {kind: crdt, conditional-writes: local}\n"
      + "requirements: \(Self.lostUpdates)"
    let settings = [
      "seed=\(seed)", "workload.keys=\(1 << random.below(14))",
      "workload.rate=\(1 + random.below(60))/s", "network.latency=\(1 + random.below(80))ms",
      "workload.mix={update: 1, read: \(random.below(4)), write: \(random.below(4))}",
    ]
    #expect(try decide(text, settings).verdict != .holds, "\(settings)")
  }

  @Test(
    .slow,
    arguments: [
      (
        "diverges",
        [
          "strategy={kind: crdt, resync: false, conditional-writes: local}",
          "faults=[{at: 1s, for: 2s, isolate: a}]",
        ]
      ),
      (
        "breaks the rule 'bank'",
        ["workload={kind: bank, rate: 60/s}", "expect={bank: violated}"]
      ),
      ("refuses or aborts", ["strategy={kind: async-primary, forwarding: false}"]),
      (
        "saturates",
        ["machine.cpu=12ms", "regions=[a]", "workload={rate: 120/s, clients-per-region: 900}"]
      ),
    ])
  func anUnsoundDesignIsNotRecommended(flaw: String, settings: [String]) throws {
    let text = Self.updates + "strategy: {kind: crdt}\nrequirements: {steady-p50: 1m}"
    let decision = try compare(text, settings).decision
    #expect(decision.winner == nil)
    #expect(
      decision.entries[0].flaws.contains { $0.hasPrefix(flaw) }, "\(decision.entries[0].flaws)")
  }
}
