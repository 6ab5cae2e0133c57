// What a preset does not simulate is stated by the vendor, or unknown. It never fails a design.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct VendorStatementTests {
  private static let designs = """
    regions: [a, b]
    network: {latency: 30ms}
    workload: {kind: register, keys: 5, rate: 3/s, clients-per-region: 2, timeout: 1s}
    traffic: {provider: custom, policy: latency, ttl: 1s, health-check: {interval: 1s, timeout: 500ms, checkers: 1}}
    duration: 5s

    """
  private static let stated = "stated by the vendor"

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 6,
      of: [
        ("aurora-global-database", "zone", "rpo: 0s", [String](), stated),
        ("aurora-global-database", "zone", "rto: 2m", [], stated),
        ("aurora-global-database", "zone", "rto: 30s", [], "only 60.0 s"),
        ("aurora-global-database", "region", "rpo: 1s", ["operator={takes: 5s}"], "assumed"),
        ("cloud-sql", "zone", "rto: 1m", [], stated),
        ("postgres-streaming", "zone", "rpo: 0s", [], "violated"),
        // Without a stated RTO, the loss of the whole node is an upper bound.
        ("dynamodb-global-tables-mrec", "zone", "rto: 30s", [], "observed"),
        ("dynamodb-global-tables-mrec", "zone", "rto: 1s", [], "no recovery time"),
        ("cosmos-db-strong", "region", "rto: 1m", ["operator={takes: 20s}"], "assumed"),
        ("cosmos-db-strong", "region", "survive: region", ["operator={takes: 20s}"], stated),
        ("cosmos-db-strong", "region", "rto: 10s", ["operator={takes: 20s}"], "violated"),
        ("cosmos-db-strong", "region", "rto: 1m", [], "Add operator:"),
        (
          "rds-postgres-multi-az", "region", "rto: 1m", ["operator={takes: 5s}"],
          "operator.promotion"
        ),
        (
          "rds-postgres-multi-az", "region", "rto: 1m", ["operator={takes: 5s, promotion: 9s}"],
          "observed"
        ),
        ("cosmos-db-multi-region-writes", "region", "rpo: 1m", [], "Set strategy.lag"),
        ("cosmos-db-multi-region-writes", "region", "rpo: 15m", [], stated),
        ("cosmos-db-multi-region-writes", "region", "rpo: 0s", [], "violated"),
        ("cosmos-db-multi-region-writes", "region", "rpo: 2s", ["strategy.lag=1s"], "observed"),
        // Clients of the other region take one round trip of 60 ms to forward, and two to commit.
        ("cosmos-db-strong", "", "steady-write-p99: 180ms", [], "violated"),
        ("cosmos-db-strong", "", "steady-write-p99: 220ms", [], "assumed"),
        ("dynamodb-global-tables-mrec", "", "throughput: 1/s", [], stated),
        ("aurora-global-database", "", "throughput: 1/s", [], "Set machine.cpu"),
      ]))
  func isMarked(preset: String, failure: String, limit: String, settings: [String], mark: String)
    throws
  {
    let text =
      Self.designs + "strategy: {preset: \(preset)}\nfailures: [\(failure)]\n"
      + "requirements: {\(limit)}"
    let finding = try decide(text, settings).findings[0]
    let result = finding.evidence?.level.rawValue ?? finding.obstacle ?? finding.verdict.rawValue
    #expect(result.contains(mark), "\(finding)")
    #expect(
      (finding.evidence?.statements.isEmpty == false) == [Self.stated, "assumed"].contains(mark))
  }

  @Test func everyPresetHasItsVendorsStatements() {
    for file in EmbeddedPreset.all {
      #expect(file.preset?.vendor.statements.count ?? 0 >= 4, "\(file.name)")
    }
  }

  @Test func aProductWithoutAModelOfItsCapacityHasNoHighestRate() throws {
    let text =
      Self.designs + "strategy: {preset: dynamodb-global-tables-mrec}\nrequirements: {p99: 1s}"
    let result = try MaxRate.search(load(text).map { Candidate($0) }, seeds: [1], threads: 1)[0]
    #expect(result.allRegions.perSecond == nil && result.allRegions.reason.contains("machine.cpu"))
  }

  @Test func theFirstRegionLeadsInAnyOrder() throws {
    let text =
      "regions: [us-east4, us-east1, us-central1]\nstrategy: {preset: spanner-multi-region}"
    #expect(try load(text)[0].strategy.text.contains("leaders: us-east4"))
  }
}
