// Too few requests, too few races and too short a run are the harness's business.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct EnoughEvidenceTests {
  /// The last mile takes 0 to 50 ms each way, so the sum is triangular, with a p99 of 92.9 ms.
  private static func rareWrites(oneIn share: Int) -> String {
    """
    regions: [a]
    places: [{name: users, near: a, clients: 30, access: {min: 0ms, max: 50ms}}]
    machine: {cpu: 0s, sync: 0s}
    workload: {kind: register, keys: 100000, mix: {read: \(share - 1), write: 1}, rate: 50/s, sessions: false}
    duration: 2s
    strategy: {kind: crdt}

    """
  }

  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(1), full: 30))
  func aPercentileOfRareWritesIsThatOfMany(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "share")
    let text: String = Self.rareWrites(oneIn: 4 + random.below(SampleSize.of(quick: 4, full: 200)))
    let finding: Finding = try decide(text, ["seed=\(seed)", "requirements.write-p99=1s"]).findings[
      0]
    #expect(finding.evidence?.unit == "write" && finding.evidence?.chances ?? 0 >= 300)
    #expect((0.085...0.101).contains(try #require(finding.worst)))
  }

  @Test(.slow) func writesThatAreTooRareLeaveItUnknown() throws {
    let finding: Finding = try decide(
      Self.rareWrites(oneIn: 1_000_000), ["requirements.steady-write-p99=1s"]
    ).findings[0]
    #expect(finding.verdict == .unknown && finding.passingLimit == nil)
    #expect(finding.obstacle?.hasPrefix("no write succeeded") == true, "\(finding)")
  }

  @Test func oneRunIsUnknownUnlessItsFewRequestsAreClearlyTooSlow() throws {
    let verdicts: [Validity] = try ["1s", "1ms"].map { limit in
      let scenario: Scenario = try load(
        Self.rareWrites(oneIn: 4), ["requirements.write-p99=\(limit)"])[0]
      let run: Run = try Runner.run(scenario, seed: 1, .forDecisions).run
      return Finding(scenario.requirements[0], [Sample(run)]).verdict
    }
    #expect(verdicts == [.unknown, .violated])
  }

  /// The critical values of a binomial test at the level of 1 %, as tables have them.
  @Test(arguments: [(1, 99, 1), (15, 99, 2), (16, 99, 3), (100, 99, 5), (20, 95, 5), (5, 50, 6)])
  func fewSlowRequestsAreChance(count: Int, percent: Int, slow: Int) {
    #expect(PercentileSample.convincingCount(among: count, beyond: percent) == slow)
  }

  @Test func aLongerLoadTestCanBeReplayed() throws {
    let cell: Scenario = try load(Self.rareWrites(oneIn: 4), ["cell=normal@load-test@90s"])[0]
    #expect(cell.duration == .seconds(90) && cell.cell == .loadTest(.normal, lasting: .seconds(90)))
  }

  @Test(.slow) func theScenariosOwnFaultsAreRepeatedWithFurtherSeeds() throws {
    let entry: Decision.Entry = try decide(
      Self.rareWrites(oneIn: 2),
      ["requirements.write-p99=1s", "faults=[{at: 1s, for: 300ms, pause: a}]"])
    #expect(entry.verdict == .holds && entry.findings[0].evidence?.chances ?? 0 >= 300)
  }

  @Test(
    .slow,
    arguments: [
      ("uniqueness, names: 20000, mix: {claim: 5, read: 95}", "uniqueness"),
      ("bank, accounts: 1000, mix: {transfer: 1}", "bank"), ("unique-ids", "unique-ids"),
      ("stock, stock: 100000", "stock"),
      ("register, keys: 100000, mix: {update: 1}", "no-lost-updates"),
    ])
  func onePrimaryPassesHoweverRareTheRaces(workload: String, rule: String) throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [a, b]
      places: [{name: users, near: a, clients: 1, access: 10us}]
      workload: {kind: \(workload), rate: 2/s}
      duration: 5s
      requirements: {consistency: [\(rule)]}
      failures: []
      strategy: {kind: async-primary}
      """)
    #expect(entry.verdict == .holds, "\(entry.findings)")
  }

  @Test(.slow, .enabled(if: canRun("kind: sql"))) func sqlWithoutOverlapGetsContention() throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [a]
      workload:
        kind: sql
        rate: 2/s
        schema: CREATE TABLE counts (id integer PRIMARY KEY, n integer)
        data: INSERT INTO counts VALUES (1, 0), (2, 0)
        transactions: [{name: add, params: {id: {range: [1, 2]}}, sql: "UPDATE counts SET n = n + 1 WHERE id = :id"}]
      duration: 3s
      requirements: {consistency: [no-lost-updates]}
      strategy: {kind: async-primary}
      """)
    #expect(entry.verdict == .holds && entry.cells(.holds).contains("contention"))
  }

  /// Homes prevent the races between regions, which is what the requirement asks for.
  @Test(.slow, .enabled(if: canRun("kind: sql")), arguments: [true, false])
  func homesHaveRacesLikeAnyOtherDesign(hasHomes: Bool) throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [us-east-1, us-west-2]
      network: {preset: aws}
      workload:
        kind: sql
        rate: 100/s
        schema: CREATE TABLE counts (id integer PRIMARY KEY, n integer)
        data: INSERT INTO counts VALUES (1, 0), (2, 0), (3, 0), (4, 0)
        transactions: [{name: add, params: {id: {range: [1, 4]}}, sql: "UPDATE counts SET n = n + 1 WHERE id = :id"}]
      duration: 3s
      requirements: {consistency: [no-lost-updates]}
      failures: []
      strategy: {preset: dynamodb-global-tables-mrec}
      """, hasHomes ? ["homes={by: {add: id}}"] : [])
    #expect(entry.findings[0].verdict == (hasHomes ? .holds : .violated), "\(entry.findings)")
  }

  @Test(.slow) func theLossOfEveryNodeHasOneRPO() throws {
    let entry: Decision.Entry = try decide(
      threeRegions + "strategy: {kind: async-primary}\nfailures: [region]",
      ["regions=[a]", "requirements={rpo: 1h, lost-acknowledged-writes: 1000000}"])
    #expect(entry.findings.map(\.verdict) == [.violated, .violated])
    #expect(entry.candidate[.rpo].median == .infinity)
    #expect(entry.candidate[.lostAcknowledgedWrites].median == nil)
  }

  /// An outage ends before the operator acts, because it heals or because the run ends.
  @Test(.slow, arguments: ["for: 5s, outage: a", "outage: a"], [true, false])
  func onlyALastingOutageDecidesSurvival(fault: String, hasFailover: Bool) throws {
    let entry: Decision.Entry = try decide(
      threeRegions + """
        strategy: {kind: async-primary, failover: \(hasFailover ? "manual" : "none"), fencing: false}
        operator: {takes: 40s}
        faults: [{at: 2s, \(fault)}]
        requirements: {survive: region}
        """, ["duration=15s", "regions=[a, b]"])
    #expect(entry["survive"]?.verdict == (hasFailover ? .holds : .violated), "\(entry.findings)")
  }

  @Test(.slow, .enabled(if: canRun("kind: sql")))
  func aLostWriteBreaksARuleOverResponsesWithOneLocation() throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [a, b]
      places: [{name: users, near: a, clients: 4}]
      traffic: {provider: custom, policy: failover, ttl: 1s, health-check: {interval: 1s, timeout: 500ms, checkers: 1}}
      workload:
        kind: sql
        rate: 5/s
        schema: CREATE TABLE names (name integer PRIMARY KEY)
        transactions: [{name: claim, params: {n: {range: [1, 10000000]}}, sql: "INSERT INTO names VALUES (:n)"}]
      duration: 2s
      invariants: [{name: once, over: responses, sql: "SELECT n FROM claim GROUP BY n HAVING count(*) > 1"}]
      requirements: {consistency: [once]}
      operator: {takes: 5s}
      strategy: {kind: async-primary, failover: manual, fencing: false, lag: 1s}
      """)
    #expect(entry["once"]?.verdict == .violated)
  }

  @Test(arguments: ["[zone, region]", "{zone: {rpo: 0s}, region: null}"])
  func anOverrideRemovesAKindOfFailure(failures: String) throws {
    let text: String = threeRegions + "strategy: {kind: raft}\nfailures: \(failures)"
    #expect(try load(text, ["failures.zone=null"])[0].failures.map(\.kind) == [.region])
    let changed: Scenario = try load(text, ["failures.zone.rpo=null", "failures.region.rto=1m"])[0]
    #expect(
      changed.failures.count == 2 && changed.requirements.map(\.key) == ["failures.region.rto"])
  }
}
