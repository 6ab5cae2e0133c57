// Every design faces every failure at each of its places, and the worst cell decides.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct FailureMatrixTests {
  private static let zones = """
    regions: [us-east-1a, us-east-1b, us-west-2]
    network: {preset: aws}
    strategy: {kind: raft}

    """

  @Test func hasEachKindAtEachPlace() throws {
    let scenario = try load(Self.zones + "failures: [gray, link, isolation, region, zone]")[0]
    #expect(
      scenario.failureModes.map { CellName(.failure($0)).description } == [
        "zone:us-east-1a", "zone:us-east-1b", "zone:us-west-2", "region:us-east-1",
        "region:us-west-2", "isolation:us-east-1", "isolation:us-west-2",
        "link:us-east-1,us-west-2", "gray:us-east-1", "gray:us-west-2",
      ])
  }

  @Test(.slow) func surviveAlsoFailsTheRegionsThatTheFileSpares() throws {
    let entry = try decide(
      threeRegions + """
        strategy: {kind: async-primary, primary: b}
        faults: [{at: 1s, outage: a}]
        requirements: {survive: region}
        """, ["duration=12s"], seeds: 2)
    #expect(entry.cells(.violated) == ["region:b"] && entry.cells(.holds) == ["file", "region:c"])
    #expect(entry["survive"]?.failure?.places == ["b"])
    // The failed cell stopped after its first seed.
    #expect(entry.cells.map(\.samples.count) == [2, 1, 2])
  }

  @Test(.slow, arguments: [("zone", Validity.holds), ("region", .violated)])
  func oneRegionSurvivesOnlyTheLossOfAZone(loss: String, verdict: Validity) throws {
    let entry = try decide(
      threeRegions + "strategy: {kind: raft}\nrequirements: {survive: \(loss)}",
      ["regions=[us-east-1a, us-east-1b, us-east-1c]", "network={preset: aws}"])
    #expect(entry.verdict == verdict)
  }

  @Test func losingEveryNodeFailsAnyRecoveryObjective() throws {
    let entry = try decide(
      threeRegions + "strategy: {kind: raft}\nfailures: [region]\nrequirements: {rto: 1h, rpo: 1h}",
      ["regions=[us-east-1a, us-east-1b, us-east-1c]", "network={preset: aws}"])
    #expect(entry.findings.map(\.verdict) == [.violated, .violated])
  }

  @Test(.slow) func aRequirementThatEveryFailureReplacesDoesNotApply() throws {
    let entry = try decide(
      threeRegions + "strategy: {kind: raft}\nfailures: {zone: {rpo: 0s}}\nrequirements: {rpo: 5s}")
    #expect(entry.findings.map(\.requirement.failure) == [.zone] && entry.verdict == .holds)
  }

  /// The closed form of the RTO is the operator's delay, and a few round trips.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 2,
      of: [
        "operator: {takes: 50s}\nfailures: [region]\nfaults: []",
        "faults: [{at: 1s, outage: c}, {at: 3s, promote: b, takes: 48s}]",
      ]))
  func theOperatorPromotesAStandby(operatorKeys: String) throws {
    let scenario = try load(
      threeRegions + "strategy: {kind: async-primary, failover: manual}\n"
        + "requirements: {survive: region}\n" + operatorKeys, ["cell=region:a@long"])[0]
    let sample = Sample(try Runner.run(scenario, seed: 1, .forDecisions).run)
    #expect((50.0...52).contains(sample[.rto] ?? 0), "\(sample[.rto] ?? 0)")
  }

  /// The limit is between the median and the p95, so most single draws would pass.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        "operator: {takes: {median: 2s, p95: 12s}}\nfailures: [region]",
        "operator: {takes: {median: 2s, p95: 12s}}\nfaults: [{at: 1s, outage: a}]",
        "faults: [{at: 1s, outage: a}, {at: 1s, promote: b, takes: {median: 2s, p95: 12s}}]",
      ]))
  func aLuckyOperatorDoesNotMeetTheRTO(keys: String) throws {
    let text =
      threeRegions + "strategy: {kind: async-primary, failover: manual}\n"
      + "requirements: {rto: 11s}\n" + keys
    for seed in 1...SampleSize.of(quick: 1, full: 6) {
      let entry = try decide(text, ["seed=\(seed)", "duration=20s"])
      #expect(entry["rto"]?.verdict == .violated && entry["rto"]?.worst ?? 0 >= 12, "\(seed)")
    }
  }

  /// The runbook has one delay, so the p95 of its total is the p95 of that delay.
  @Test(arguments: 1...SampleSize.of(quick: UInt64(1), full: 8))
  func aRunbookTakesItsP95InACell(seed: UInt64) throws {
    let text =
      threeRegions + """
        strategy: {kind: async-primary, failover: manual}
        faults: [{at: 1s, outage: a}]
        runbook:
          {level: automatic, when: {down: a}, detect: 0s, decide: {median: 5s, p95: 20s},
           steps: [{do: promote, region: b, takes: 0s, errors: 0%, then: {primary: b}}]}
        """
    let run = try Runner.run(
      load(text, ["cell=faults", "duration=40s"])[0], seed: seed, .forDecisions
    ).run
    #expect((17.0...26).contains(Sample(run)[.rto] ?? 0), "\(Sample(run)[.rto] ?? 0)")
  }

  @Test(.slow) func theOperatorLeavesAnElectedPrimaryAlone() throws {
    let text =
      threeRegions + "strategy: {kind: async-primary, failover: automatic}\n"
      + "faults: [{at: 1s, outage: a}]\n"
    let roles = try [text, text + "operator: {takes: 10s}"].map {
      try Runner.run(load($0, ["duration=15s"])[0], seed: 1, .forDecisions).run.roles.map(\.at)
    }
    #expect(roles[0] == roles[1] && roles[0].count > 1)
  }

  /// An isolated minority has no service until the partition heals.
  @Test(
    .slow,
    arguments: [("{}", Validity.violated), ("{for: 10s}", .holds)])
  func aFailureThatHealsOutlastsTheLimitUnlessItsLengthIsGiven(keys: String, verdict: Validity)
    throws
  {
    let entry = try decide(
      threeRegions + """
        strategy: {kind: raft}
        failures: {isolation: \(keys)}
        requirements: {rto: 45s}
        """, ["workload.rate=1/s"])
    #expect(entry["rto"]?.verdict == verdict)
  }

  @Test(.slow) func aKindOfFailureCanReplaceARequirement() throws {
    let entry = try decide(
      threeRegions + """
        strategy: {kind: crdt, lag: 1s}
        failures: {zone: {rpo: 0s}, region: {}}
        requirements: {rpo: 5s}
        """, ["regions=[a, b]"])
    #expect(entry.findings.map(\.requirement.text) == ["rpo <= 5s", "rpo <= 0s (zone)"])
    #expect(entry.findings.map(\.verdict) == [.holds, .violated])
    #expect(entry.cells(.violated) == ["zone:a", "zone:b"])
  }

  @Test(.slow) func everyCellCanBeReplayedAndThreadsDoNotMatter() throws {
    let text =
      threeRegions + """
        strategy: {kind: async-primary}
        failures: {region: {}, link: {for: 3s}, gray: {for: 3s}}
        requirements: {rpo: 0s}
        """
    let settings = ["regions=[a, b]", "workload.rate=1/s"]
    let runs = try [1, 8].map {
      try compare(text, settings, seeds: 2, threads: $0).candidates[0].allSamples
    }
    #expect(runs[0].map(\.digest) == runs[1].map(\.digest))
    for sample in runs[0] where sample.seed == 1 {
      let cell = sample.evidence.cell.map { ["cell=\($0)"] } ?? []
      let replay = try Runner.run(load(text, settings + cell)[0], seed: 1, .forDecisions).run
      #expect(replay.digest == sample.digest, "\(cell)")
    }
  }

  @Test(arguments: [
    ("failures: [zone, regoin]", "4:18: 'regoin' is not a kind of failure; did you mean 'region'?"),
    ("failures: [zone, zone]", "4:18: failures: 'zone' is listed twice"),
    ("failures: zone", "4:11: failures: expected a list"),
    ("failures: {zone: {rop: 0s}}", "4:19: 'rop' is not a known key here; did you mean 'rpo'?"),
    ("failures: {region: {for: 1m}}", "4:26: for: the loss of a region is permanent"),
    ("failures: {zone: {cost: 5}}", "4:25: cost is measured without failures"),
    ("operator: {}", "4:11: operator: takes is missing"),
    ("cell: zone:us-east-1c", "4:7: 'zone:us-east-1c' is not a cell of this scenario"),
  ])
  func badInputHasALineAndAColumn(line: String, message: String) {
    let error = #expect(throws: ScenarioError.self) { try load(Self.zones + line) }
    #expect(
      error?.description.hasPrefix("t.yaml:" + message) == true, "\(error?.description ?? "")")
  }
}
