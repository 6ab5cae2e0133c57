// Many runs in one table: for each check, in how many runs it came out how, and a seed to see it.

import Analysis
import Checking
import Experiments
import Histories
import Recordings
import ScenarioFile

/// Adds up runs of one scenario and variant.
package struct SweepReport {
  /// The runs of one variant.
  struct Group {
    /// What happened in its runs.
    var score: DesignScore
    let scenario: String
    let variant: String?
    let strategy: String
    let workload: String
    var preset: PresetUse?
    /// The runs one by one, if they are kept.
    var samples: [Sample] = []
    var faults: [FaultRow] = []
    /// On promises that are not judged.
    var unjudged: String?
    /// In how many runs so much of the load was not asked, or not answered, that figures are not of it.
    var overloaded = 0
    var operations = 0
    var runbook = RunbookSurvey()
    /// By seed, the events of the first of those runs that failed or did harm.
    var timelines: [UInt64: [RunRecord.Event]] = [:]

    var title: String { variant ?? scenario }
    var runs: Int { score.runs }
    var rows: [CheckTally] { score.checks }
    var requirements: [LimitTally] { score.requirements }

    /// The caveats, and a line for each requirement.
    var notes: [String] { caveats + [unjudged].compactMap(\.self) + requirementNotes }
    var requirementNotes: [String] { requirements.map { "requirement \($0.text): \($0.summary)" } }

    /// What one must know to believe figures and verdicts, a sentence each.
    var caveats: [String] { overloadNote + assumptionNotes }

    var overloadNote: [String] {
      let overload =
        "in \(share(overloaded)), the metrics exclude many requests that had no free client or no response"
      return overloaded > 0 ? [overload] : []
    }

    var assumptionNotes: [String] {
      let counts = score.brokenAssumptions.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
      return counts.prefix(BrokenAssumption.allCases.count).map { text, count in
        if !score.hasRandomFaults {
          return "a broken assumption waived the built-in rules in \(share(count)): \(text)"
        }
        return BrokenAssumption(rawValue: text)?.isFromFault == false
          ? "an assumption was broken in \(share(count)), which excuses no rule: \(text)"
          : "\(share(count)) \(count == 1 ? "does" : "do") not count, because \(text)"
      }
    }
  }

  /// What a fault did, over all runs.
  struct FaultRow {
    let text: String
    /// In how many runs it did something: dropped a packet, caught a request, made a clock wrong.
    var effective = 0
  }

  private(set) var groups: [Group] = []
  /// Whether each run is kept, for reports that say more than how many came out how.
  private let keepsSamples: Bool
  /// The worst outcome so far. It is unknown without any run.
  package var verdict: Validity {
    runs == 0 ? .unknown : groups.map(\.score.checksVerdict).reduce(.holds, max)
  }
  /// Internal errors and strategy bugs in any run, with the seed.
  package private(set) var complaints: [String] = []
  /// The seed of the first run that did not come out as it should.
  package private(set) var firstBadSeed: UInt64?
  /// Whether only a search failed that run. A later run that broke a rule itself shows more.
  private var isBadSeedSearched: Bool = false
  package var runs: Int { groups.reduce(0) { $0 + $1.runs } }
  /// Whether an unmet requirement is an error, as with `run --enforce-requirements`.
  package var enforcesRequirements = false

  /// The worst verdict on a requirement in any run.
  package var requirementsVerdict: Validity {
    groups.map(\.score.requirementsVerdict).reduce(.holds, max)
  }
  /// The same, but nil if the scenario has no requirements.
  var statedRequirementsVerdict: Validity? { groups.flatMap(\.requirements).map(\.verdict).max() }
  /// The verdict that sets the exit status.
  package var status: Validity {
    requirementRule.status(checks: verdict, requirements: requirementsVerdict)
  }
  package var requirementRule: RequirementRule {
    RequirementRule(groups.map(\.score), isEnforced: enforcesRequirements)
  }
  /// The seed of a run that shows a failed check, or else an unmet requirement.
  package var seedToReplay: UInt64? {
    firstBadSeed
      ?? groups.flatMap(\.requirements).first { $0.verdict == requirementsVerdict }?.example?.seed
  }

  package init(keepsSamples: Bool = false) { self.keepsSamples = keepsSamples }

  /// Runs that were added up elsewhere.
  init(_ groups: [Group], firstBadSeed: UInt64?, complaints: [String]) {
    keepsSamples = false
    (self.groups, self.firstBadSeed, self.complaints) = (groups, firstBadSeed, complaints)
  }

  /// Adds a run.
  package mutating func add(_ run: Run) {
    let findings: RunFindings = run.findings
    complaints += run.complaints
    let isSearched: Bool = !run.conflicts.isEmpty
    if findings.outcome != .holds, firstBadSeed == nil || isBadSeedSearched && !isSearched {
      (firstBadSeed, isBadSeedSearched) = (run.seed, isSearched)
    }
    if !groups.contains(where: { $0.variant == run.variant && $0.scenario == run.scenario }) {
      groups.append(
        Group(
          score: DesignScore(run.designName), scenario: run.scenario, variant: run.variant,
          strategy: run.strategy, workload: run.workload, preset: run.preset))
    }
    guard
      let place = groups.firstIndex(where: {
        $0.variant == run.variant && $0.scenario == run.scenario
      })
    else { return }
    groups[place].score.add(findings)
    groups[place].unjudged = run.untestedPromises
    groups[place].operations +=
      run.measures.requests.ok + run.measures.requests.fail + run.measures.requests.info
    if Measures.isOverloaded(run.measures.requests.unservedShare) { groups[place].overloaded += 1 }
    groups[place].runbook.add(run)
    if keepsSamples {
      var sample = Sample(measured: run)
      sample.findings = findings
      groups[place].samples.append(sample)
      let outcome = DesignScore(run.designName, [findings])
      // Violations that nothing rules out must leave room for the failures.
      let isSevere = outcome.overallVerdict != .holds || outcome.severity == .violated
      if outcome.severity != .holds,
        groups[place].timelines.count < SeedGrid.mostTimelines / (isSevere ? 1 : 4)
      {
        groups[place].timelines[run.seed] = RunRecord.events(of: run)
      }
    }
    groups[place].add(run.faults)
  }

  /// How many runs failed a check or missed a requirement.
  var lead: String {
    failures ?? "No promise or expectation failed in \(Phrase.count(runs, "run"))."
  }

  /// The same, but nil if all runs passed.
  var failures: String? {
    guard runs > 0 else { return "No run finished, so nothing was checked." }
    let wrong = [
      (count(.violated), "failed"),
      (count(.unknown), count(.unknown) == 1 ? "was inconclusive" : "were inconclusive"),
    ]
    .filter { $0.0 > 0 }.map { "\(grouped($0)) of \(Phrase.count(runs, "run")) \($1)." }
    let unmet = [
      (Validity.violated, "missed a requirement"), (.unknown, "had an unknown requirement"),
    ]
    .compactMap { verdict, text -> String? in
      let count: Int = groups.reduce(0) { $0 + ($1.score.requirementOutcomes[verdict] ?? 0) }
      return count == 0 ? nil : "\(grouped(count)) of \(Phrase.count(runs, "run")) \(text)."
    }
    guard wrong.isEmpty, unmet.isEmpty else {
      return (wrong + unmet + [requirementRule.sentence].compactMap(\.self)).joined(separator: " ")
    }
    return verdict == .holds ? nil : "Inconclusive: some guarantees were not enforced in any run."
  }

  /// The last object of JSON Lines: all runs together.
  /// - Parameter planned: How many there were to be; after an interrupt more than there are.
  package func json(planned: Int) -> JSON { Self.jsonResult.json(of: (self, planned)) }

  static var jsonResult: JSONResult<(report: Self, planned: Int)> {
    JSONResult("summary") { json in
      json("runs") { $0.report.runs }
      json("planned") { $0.planned }
      json("asExpected") { $0.report.count(.holds) }
      json("notAsExpected") { $0.report.count(.violated) }
      json("unknown") { $0.report.count(.unknown) }
      json("outcome", "The verdict that sets the exit status.", as: .outcome) {
        max($0.report.status, $0.report.runs < $0.planned ? .unknown : .holds).outcome
      }
      json(
        "requirementsVerdict?", "The worst verdict on a requirement. Null if the scenario has none."
      ) { $0.report.statedRequirementsVerdict }
      json("firstBadSeed") { $0.report.firstBadSeed }
      json("complaints") { $0.report.complaints }
      json.object(
        "scorecard?", { Scorecard($0.report, isComplete: $0.report.runs == $0.planned) },
        "What happened to the data and to the clients of each design.", fields: Scorecard.declare)
    }
  }

  /// How many runs came out so.
  func count(_ outcome: Validity) -> Int {
    groups.reduce(0) { $0 + ($1.score.outcomes[outcome] ?? 0) }
  }
}

extension SweepReport.Group {
  /// Every run of a scenario has the same faults.
  fileprivate mutating func add(_ reports: [FaultReport]) {
    if faults.isEmpty { faults = reports.map { SweepReport.FaultRow(text: $0.text) } }
    for (place, report) in reports.enumerated() where report.effect > 0 {
      faults[place].effective += 1
    }
  }
}

extension Sample {
  var score: DesignScore { DesignScore("It", [findings].compactMap(\.self)) }

  /// The worse of its outcome and its requirements.
  var worst: Validity { findings.worst }

  /// The texts of its requirements with a verdict.
  func requirements(_ verdict: Validity) -> [String] {
    findings.requirements.filter { $0.verdict == verdict }.map(\.text)
  }
}
