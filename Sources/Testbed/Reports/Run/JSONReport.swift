// A run as one JSON object: the contract that tools and CI depend on.

import Analysis
import Checking
import Experiments
import Recordings
import ScenarioFile
import Simulation

/// The machine-readable report.
package enum JSONReport {
  /// Returns the JSON object for one run.
  package static func object(_ run: Run) -> JSON { jsonResult.json(of: run) }

  static var jsonResult: JSONResult<Run> {
    JSONResult("run") { json in
      json("scenario") { $0.scenario }
      json("variant") { $0.variant }
      json("strategy") { $0.strategy }
      json("preset?", PresetUse.aboutJSON) { $0.preset }
      json("workload") { $0.workload }
      json("seed") { $0.seed }
      json("digest", "A hash of the run. Identical runs have the same digest on every machine.") {
        $0.digest
      }
      json("outcome", "Whether all promised guarantees and expectations were met.", as: .outcome) {
        $0.verdict.outcome
      }
      json.list("checks", \.checks, fields: check)
      json.include(
        { (results: $0.requirementResults, areStated: !$0.requirements.isEmpty) },
        fields: requirements)
      json("promisedNotJudged", "Promised guarantees that this workload does not test.") {
        $0.unjudged.map(\.rawValue)
      }
      json.object(
        "context?", { $0.context },
        "What the scorecard shows besides the checks and metrics.",
        fields: context)
      json.optional(
        "source?", \.source, "In a report of `run --out`, the arguments that repeat the run."
      ) { json in
        json("file") { $0.file }
        json("settings") { $0.settings }
        json("blackBox") { $0.blackBox }
      }
      metrics(json)
      json.include(SQLReport.init, fields: SQLReport.declare)
      events(json)
    }
  }

  private static func requirements(
    _ json: JSONFields<(results: [RequirementResult], areStated: Bool)>
  ) {
    json(
      "requirements",
      "The scenario's requirements. A missed one fails the outcome of an only design."
    ) {
      $0.results
    }
    json(
      "requirementsVerdict?", "The worst verdict on a requirement. Null if the scenario has none."
    ) {
      $0.areStated ? $0.results.worstVerdict : nil
    }
  }

  private static func context(_ json: JSONFields<RunFindings.Context>) {
    json("setting", "The length, regions and faults, in words.") { $0.setting }
    json("faults") { $0.faults }
    json("acknowledgedWrites") { $0.acknowledgedWrites }
    json("clients") { $0.clients }
    json("clientsNeverRecovered") { $0.clientsNeverRecovered }
    json.object("service?", \.service, fields: service)
    json("assumptions") { $0.assumptions }
    json("remarks") { $0.remarks }
    json.list("gaps?", \.gaps, gapsDefinition, fields: gap)
  }

  static let gapsDefinition: String = "The parts of the input that are not modeled as written."

  static func gap(_ json: JSONFields<InputGap>) {
    json("place") { $0.place }
    json("reason") { $0.reason }
    json("tables", "The tables that it affects directly. Empty if it can affect any.") { $0.tables }
    json("rules", "The checks that it can touch. None of them can hold.") { $0.rules }
  }

  private static func metrics(_ json: JSONFields<Run>) {
    json.object("operations", \.measures.requests) { json in
      json("ok") { $0.ok }
      json("fail") { $0.fail }
      json("info") { $0.info }
      json("neverBegun") { $0.neverBegun }
    }
    json.object("throughput", \.self) { json in
      json("wallOperationsPerSecond") {
        Double($0.measures.requests.ok) / max(1e-9, $0.wallSeconds)
      }
    }
    json("latency", "Service time, by function.") {
      JSONMap($0.measures.latency.byFunction.map { ($0.name, $0.latency.service) })
    }
    json("responseTime", "Response time including queueing, by function.") {
      JSONMap($0.measures.latency.byFunction.map { ($0.name, $0.latency.response) })
    }
    json(
      "figures",
      "Every metric by its name in `expect:`, in the unit that `explain` shows. Null if there is no data."
    ) { run in
      JSONMap(run.measures.all.map { ($0.name, JSONMetric(run.value(of: $0))) })
    }
    json.list(
      "unknownFigures", unknownMetrics,
      "Why RTO, RPO, RPO exposure, lost writes or discarded writes could not be measured."
    ) { json in
      json("name") { $0.name }
      json("reason") { $0.reason }
    }
    json.list("phases", \.measures.phases, fields: phase)
    json.optional(
      "staleness", { $0.measures.data.staleness.judged > 0 ? $0.measures.data.staleness : nil },
      fields: staleness)
    json("counts", "The strategy's counters. Null for a counter that it does not have.") {
      JSONMap($0.measures.database.tallies)
    }
    json.object("recovery", \.self) { json in
      json("clients") { $0.measures.recovery.times }
      json("slowestPlace") { $0.measures.recovery.slowestPlace }
      json("rpoOperations") { $0.tellsLostWrites ? $0.measures.lostAcknowledgedWrites : nil }
    }
    json.object("network", \.measures.network) { json in
      json("messages") { $0.messages }
      json("dropped") { $0.dropped }
      json("bytes") { $0.bytes }
      json("bytesBetweenRegions") { $0.bytesBetweenRegions }
    }
  }

  private static func unknownMetrics(of run: Run) -> [(name: String, reason: String)] {
    let metrics: [Measure] =
      [.rto, .rpo, .rpoExposure, .lostAcknowledgedWrites, .discardedWrites]
      + (run.measures.data.unknownStaleness == nil
        ? [] : [.staleness, .versionStaleness, .staleReads])
    return metrics.compactMap { measure in
      run.measures.unknownReason(of: measure).map { (measure.name, $0) }
    }
  }

  private static func events(_ json: JSONFields<Run>) {
    json("places") { $0.measures.places }
    json("traffic") { $0.measures.traffic }
    json.optional("runbook", \.measures.runbook) { RunbookReport.declare($0, of: json) }
    json("capacity") { $0.measures.capacity }
    json("retries") { $0.measures.requests.retries }
    json.list("faults", \.faults) { json in
      json("kind") { $0.kind }
      json("text") { $0.text }
      json("occurrences") { $0.occurrences }
      json("at") { $0.at }
      json("until") { $0.until }
      json("effect", "The number of packets, requests or clock readings that the fault affected.") {
        $0.effect
      }
      json("isLate") { $0.isLate }
      json("isPermanent") { $0.isPermanent }
    }
    json.list("roles", \.roles, "Each time that a region became primary or stepped down.") { role in
      role("region") { json.subject.topology.name(of: $0.region) }
      role("at") { $0.at - json.subject.start }
      role("isPrimary") { $0.isPrimary }
    }
    json.list("outages", \.measures.recovery.outages) { json in
      json("region") { $0.region }
      json("at") { $0.from }
      json("until") { $0.until }
      json(
        "writesBackSeconds",
        "By client location. Null if writes did not resume before the outage ended."
      ) { JSONMap($0.writesBack.map { ($0.place, $0.after) }) }
    }
    json("cost") { $0.bill }
    json(
      "complaints",
      "Bugs in splitbrain or in the strategy's code. If there are any, the verdicts are invalid."
    ) { $0.complaints }
    json("unfinished", "Why the run did not quiesce.") { $0.unfinished }
    json("events") { $0.events }
    json("simulatedSeconds") { $0.simulated }
    json("wallSeconds") { $0.wallSeconds }
    json("checkSeconds") { $0.checkSeconds }
  }

  private static func service(_ json: JSONFields<RunFindings.Service>) {
    json.optional("loss", \.loss, "The worst loss of service. Null if there was none.") { json in
      json("requests") { $0.requests }
      json("locations", "The client locations that lost most. Empty if all did.") { $0.locations }
      json("seconds", "The longest time for a client of those locations.") { $0.seconds }
      json("leastSeconds", "The shortest time for such a client.") { $0.leastSeconds }
      json("share", "The share of the requests that failed in that time.") { $0.share }
      json("otherSeconds", "The longest outage at any other location.") { $0.otherSeconds }
      json.optional("otherPart", \.otherPart, "The worst partial loss at any other location.") {
        json in
        json("seconds") { $0.seconds }
        json("share") { $0.share }
      }
      json("ending", "Whether the service came back. It is unknown if the run ended too soon.") {
        $0.ending
      }
    }
    json("clientsInLostRegions", "The clients that cannot leave a region that stays down.") {
      $0.clientsInLostRegions
    }
    json("otherRecoverySeconds", "The RTO without those clients, if there are any.") {
      $0.otherRecoverySeconds
    }
    json("remark", "Why the RTO is unknown, or what limits an RTO of never.") { $0.remark }
  }

  private static func check(_ json: JSONFields<Check>) {
    json.define("check-of-run")
    json("name") { $0.name }
    json("verdict") { $0.verdict.validity }
    json(
      "basis", "Why it is checked: the strategy promises it, the scenario expects it, or neither.",
      as: .basis
    ) { $0.basis.rawValue }
    json("expected") { $0.expectation.isEmpty ? nil : $0.expectation }
    json("outcome", as: .outcome) { $0.outcome.outcome }
    json("judged") { $0.verdict.judged }
    json("anomalyCount") { $0.verdict.anomalyCount }
    json("anomalies") { $0.verdict.anomalies }
    json("counts") { $0.verdict.countsByName }
    json("explanation") { $0.verdict.explanation }
    json("role?", "Why a guarantee or an invariant matters. Null for other checks.") {
      $0.subject == .guarantee ? $0.role : nil
    }
    json.optional(
      "finding?", { $0.subject == .guarantee ? CheckRecord($0).reading : nil },
      "An invariant's value in its worst region, its distance from the limit, and what was found."
    ) { json in
      json("value") { $0.value }
      json("countsRows?", "Whether `value` is a number of rows.") { $0.countsRows }
      json("distance") { $0.distance }
      json("message") { $0.message }
      json(
        "course?",
        "With SQL, what the rule did before the end. With conflict, only a search of the design broke it."
      ) { $0.course }
      json("seconds?", "How long a rule that healed was broken.") { $0.seconds }
    }
  }

  private static func phase(_ json: JSONFields<PhaseFigures>) {
    json.define("phase")
    json("phase", as: .words(["before", "during", "after"])) { $0.phase.rawValue }
    json("fromSeconds") { $0.from }
    json("untilSeconds") { $0.until }
    json("operationsPerSecond") { $0.operationsPerSecond }
    json("availability") { $0.availability }
    json("latency") { $0.latency?.service }
    json("responseTime") { $0.latency?.response }
    json("writeLatency") { $0.writes?.service }
  }

  private static func staleness(_ json: JSONFields<Staleness>) {
    json.define("staleness")
    json("readsJudged") { $0.judged }
    json("staleReads") { $0.stale }
    json.object("milliseconds", \.age) { json in
      json("p50") { Double($0.p50) / 1e6 }
      json("p95") { Double($0.p95) / 1e6 }
      json("p99") { Double($0.p99) / 1e6 }
      json("max") { Double($0.worst) / 1e6 }
    }
    json.object("versions", \.lag) { json in
      json("p50") { $0.p50 }
      json("p95") { $0.p95 }
      json("p99") { $0.p99 }
      json("max") { $0.worst }
    }
    let ages: [Int64] = [0, 1, 10, 100, 1_000, 10_000]
    let lags: [Int64] = [0, 1, 2, 5, 10, 100]
    json("shareWithinMilliseconds") { reads in
      JSONMap(ages.map { ("\($0)", reads.share(ageAtMost: $0 * 1_000_000)) })
    }
    json("shareWithinVersions") { reads in
      JSONMap(lags.map { ("\($0)", reads.share(lagAtMost: $0)) })
    }
  }
}

extension RunFindings.Role: JSONValue {}
extension Reading.Course: JSONValue {}
extension LostService.Requests: JSONValue {}
extension LostService.Ending: JSONValue {}

extension LatencySummary: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("latency")
    json("count") { $0.count }
    json("p50") { $0.p50 }
    json("p95") { $0.p95 }
    json("p99") { $0.p99 }
    json("max") { $0.max }
  }
}

extension Anomaly: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("anomaly")
    json("name") { $0.name }
    json("rows") { $0.rows }
    json(
      "operations", "The operations in history file format, which `splitbrain check` accepts.",
      as: .list(.map(.anything))
    ) { anomaly in anomaly.told.map { JSON.encoded(anomaly.operations.jsonLine($0)) } }
    json("reasons") { $0.sentences }
    json(
      "argument",
      "The reasons as data: each has a `kind`, and the operations, keys and values that it refers to.",
      as: .list(.map(.anything))
    ) { $0.argument }
    json("partial", "Whether the violation also depends on operations that are not listed.") {
      $0.isPartial
    }
    json("explanation") { $0.explanation }
    json(
      "interleaving",
      "For SQL transactions that overlapped, the rows of a table of their statements, with its headings."
    ) { InterleavingTable($0.interleaving).rows }
    json.list("links", \.links) { json in
      json("before") { $0.before }
      json("after") { $0.after }
      json("reason") { $0.reason }
    }
  }
}

extension Verdict {
  var countsByName: JSONMap<Int64> { JSONMap(counts.map { ($0.name, $0.value) }) }
}

extension Validity {
  /// What came of something that was promised or expected, for people.
  var outcomeText: String {
    switch self {
    case .holds: "passed"
    case .violated: "failed"
    case .unknown: "inconclusive"
    }
  }

  /// What came of something that was promised or expected, as JSON says it: a verdict is on what was judged.
  var outcome: String {
    switch self {
    case .holds: "as-expected"
    case .violated: "not-as-expected"
    case .unknown: "unknown"
    }
  }
}
