// Adds up the findings of one design's runs. A single run is the case of one.

import Analysis
import Checking
import Histories
import ScenarioFile

/// What happened to a design over its runs.
package struct DesignScore {
  /// The results of one invariant or guarantee.
  package struct Rule {
    package let name: String
    package var role: RunFindings.Role
    /// The number of runs with each verdict. A run that proves nothing does not count as holding.
    package var runs: [Validity: Int] = [:]
    /// The worst violation, or else the first reason for an unknown verdict, or else the first result.
    package var reading: Reading?
    /// The first seed with the worst verdict.
    package var seed: UInt64?
    /// The same counts for the runs in which the strategy promised it.
    package var promised: [Validity: Int] = [:]
    /// The first seed that broke the promise.
    package var promiseSeed: UInt64?
    /// The violated runs in which only a search broke it.
    package var conflictRuns: Int = 0

    /// The runs that broke it themselves.
    package var brokenRuns: Int { (runs[.violated] ?? 0) - conflictRuns }

    /// Whether a violation is harm only because the strategy promised otherwise, and it did so.
    package var isBrokenPromise: Bool { role == .promised && promised[.violated] != nil }

    package var verdict: Validity { runs.keys.max() ?? .unknown }

    /// Whether it held in all states that were checked, even if some states were not.
    var heldWhenChecked: Bool {
      verdict == .holds || verdict == .unknown && reading?.course == .sampled
    }
  }

  /// A count over all runs, and the number of runs that contributed to it.
  package struct Total {
    package var count: Int = 0
    package var runs: Int = 0
    /// The seed of the first of those runs.
    package var seed: UInt64?

    package mutating func add(_ value: Double?, seed: UInt64? = nil) {
      guard let value, value > 0 else { return }
      self.seed = self.seed ?? seed
      // A file can hold any number.
      count += Int(min(value.rounded(.up), 1e12))
      runs += 1
    }
  }

  package let name: String
  /// If it is the run of another design with a fix, the name of that fix.
  package var fixLabel: String?
  package private(set) var runs: Int = 0
  package private(set) var firstSeed: UInt64?
  package private(set) var rules: [Rule] = []
  package private(set) var checks: [CheckTally] = []
  /// The limits of `expect:`.
  package private(set) var limits: [LimitTally] = []
  package private(set) var requirements: [LimitTally] = []
  /// The number of runs with each outcome, and with each worst verdict on their requirements.
  package private(set) var outcomes: [Validity: Int] = [:]
  package private(set) var requirementOutcomes: [Validity: Int] = [:]
  /// Why a decision rules the design out or leaves it open, as a sentence.
  package private(set) var objection: Objection?
  /// Whether a swarm drew the faults.
  package private(set) var hasRandomFaults: Bool = false
  package private(set) var lost: Total = Total()
  package private(set) var discarded: Total = Total()
  package private(set) var lostUpdates: Total = Total()
  /// Nil if a run did not record it.
  package private(set) var acknowledged: Int? = 0
  package private(set) var unknownLosses: Total = Total()
  package private(set) var conclusiveRuns: Int = 0
  /// The clients that never recovered, and all clients of the runs in which some did not.
  package private(set) var stranded: Total = Total()
  package private(set) var clientsBesideStranded: Total = Total()
  /// The stranded clients that cannot leave a lost region, and the RTO of the others in each run.
  package private(set) var tied: Total = Total()
  package private(set) var otherRecoveries: [Double] = []
  /// The runs in which other clients than those never recovered.
  package private(set) var runsWithOthersStranded: Int = 0
  /// The worst loss of service, and the number of runs that lost any.
  package private(set) var lostService: LostService?
  package private(set) var runsWithLostService: Int = 0
  /// The runs in which requests failed to the end, apart from those with stranded clients.
  package private(set) var endlessLosses: Total = Total()
  /// The runs that ended too soon to show whether the service returns.
  package private(set) var openLosses: Total = Total()
  package private(set) var recoveryRemarks: [String] = []
  package private(set) var hasFaults: Bool = false
  /// The first two distinct settings, which show whether all runs share one.
  package private(set) var settings: [String] = []
  package private(set) var assumptions: [String] = []
  package private(set) var gaps: [InputGap] = []
  /// The remarks of the first run that has any.
  package private(set) var remarks: [String] = []
  /// Whether one of the remarks says why the lost writes cannot be counted.
  package private(set) var explainsUnknownWrites: Bool = false
  /// The number of runs that broke each assumption of the strategy.
  package var brokenAssumptions: [String: Int] = [:]
  /// The values of each metric by name, for the runs that measured it.
  package private(set) var values: [String: [Double]] = [:]

  package init(_ name: String, _ runs: [RunFindings] = []) {
    self.name = name
    for run in runs { add(run) }
  }

  package init(_ run: Run) { self.init(run.designName, [run.findings]) }

  package mutating func add(_ run: RunFindings) {
    let context = run.context
    runs += 1
    firstSeed = firstSeed ?? run.seed
    conclusiveRuns += run.isConclusive ? 1 : 0
    addVerdicts(of: run)
    lost.add(run[.lostAcknowledgedWrites], seed: run.seed)
    discarded.add(run[.discardedWrites], seed: run.seed)
    lostUpdates.add(run[.lostUpdates], seed: run.seed)
    acknowledged = acknowledged.flatMap { sum in
      context.acknowledgedWrites.map { sum + min(max($0, 0), 1 << 40) }
    }
    unknownLosses.add(run[.lostAcknowledgedWrites] == nil ? 1 : 0, seed: run.seed)
    addService(of: run)
    hasFaults = hasFaults || context.faults > 0 || run[.rto] ?? 0 > 0
    if settings.count < 2, !settings.contains(context.setting) { settings.append(context.setting) }
    assumptions += context.assumptions.filter { !assumptions.contains($0) }
    gaps += context.gaps.filter { !gaps.contains($0) }
    if remarks.isEmpty {
      remarks = context.remarks
      explainsUnknownWrites = context.explainsUnknownWrites
    }
    for text in run.brokenAssumptions { brokenAssumptions[text, default: 0] += 1 }
    for (name, value) in run.values where value == .infinity || abs(value) < 1e15 {
      values[name, default: []].append(value)
    }
  }

  private mutating func addVerdicts(of run: RunFindings) {
    let (outcome, isConclusive) = (run.outcome, run.isConclusive)
    outcomes[outcome, default: 0] += 1
    hasRandomFaults = run.isDrawn
    for check in run.checks {
      let index: Int = checks.firstIndex { $0.name == check.name } ?? checks.count
      if index == checks.count { checks.append(CheckTally(check)) }
      checks[index].add(check, of: run)
      if check.subject == .guarantee { add(check, seed: run.seed, isConclusive: isConclusive) }
    }
    for limit in run.expectedLimits { limits.add(limit, seed: run.seed) }
    for limit in run.requirements { requirements.add(limit, seed: run.seed) }
    if !run.requirements.isEmpty { requirementOutcomes[run.requirementsVerdict, default: 0] += 1 }
  }

  private mutating func addService(of run: RunFindings) {
    let context: RunFindings.Context = run.context
    let inLostRegions: Int = context.service.clientsInLostRegions
    if run.neverRecovered {
      let count: Int = max(1, context.clientsNeverRecovered)
      stranded.add(Double(count), seed: run.seed)
      clientsBesideStranded.add(Double(context.clients))
      tied.add(Double(min(count, inLostRegions)))
      runsWithOthersStranded += count > inLostRegions ? 1 : 0
    } else {
      endlessLosses.add(run.serviceReturned == .violated ? 1 : 0, seed: run.seed)
      openLosses.add(run.serviceReturned == .unknown ? 1 : 0, seed: run.seed)
    }
    let others = inLostRegions > 0 ? context.service.otherRecoverySeconds : run[.rto]
    if let others, (0..<1e15).contains(others) { otherRecoveries.append(others) }
    if let remark = context.service.remark, !recoveryRemarks.contains(remark) {
      recoveryRemarks.append(remark)
    }
    guard let loss = context.service.loss, loss.isValid else { return }
    runsWithLostService += 1
    // Availability also weighs how many clients a loss affects.
    let isWorst: Bool =
      run[.availability].map { $0 < values[Measure.availability.name]?.min() ?? 1 }
      ?? (loss.size > lostService?.size ?? 0)
    if lostService == nil || isWorst { lostService = loss }
  }

  private mutating func add(_ check: CheckRecord, seed: UInt64?, isConclusive: Bool) {
    let index = rules.firstIndex { $0.name == check.name } ?? rules.count
    if index == rules.count { rules.append(Rule(name: check.name, role: check.role)) }
    rules[index].role = min(rules[index].role, check.role)
    let verdict: Validity = check.overall
    guard isConclusive || verdict != .holds else { return }
    var reading: Reading = check.reading
    // JSON has six decimals. A run that is read from it must show the same digits.
    reading.seconds = reading.seconds.map { ($0 * 1e6).rounded() / 1e6 }
    let rule = rules[index]
    // A violation that lasts is worse than one that heals, and both are worse than a search's.
    func rank(_ reading: Reading) -> (Int, Double, Double) {
      let severity: Int = reading.course == .conflict ? 0 : reading.course == .healed ? 1 : 2
      return (severity, reading.distance, reading.seconds ?? 0)
    }
    let isWorse: Bool = rule.runs.isEmpty || verdict > rule.verdict
    let isFurther = verdict == .violated && rule.reading.map { rank(reading) > rank($0) } == true
    if isWorse || isFurther { rules[index].reading = reading }
    let isFirstBreak: Bool = verdict == .violated && !check.isConflict && rule.brokenRuns == 0
    if isWorse || isFirstBreak { rules[index].seed = seed }
    if check.isConflict { rules[index].conflictRuns += 1 }
    rules[index].runs[verdict, default: 0] += 1
    guard check.basis == .promised else { return }
    rules[index].promised[verdict, default: 0] += 1
    if verdict == .violated { rules[index].promiseSeed = rule.promiseSeed ?? seed }
  }

  package subscript(rule name: String) -> Rule? { rules.first { $0.name == name } }

  /// Whether some run could not count its lost writes, and no check found a loss.
  package var hasUnknownWrites: Bool { unknownLosses.runs > 0 && uncountedLoss == nil }

  /// A metric over the runs that measured it.
  package func spread(_ measure: Measure) -> Spread { Spread(values[measure.name] ?? []) }
  package func median(_ measure: Measure) -> Double? { spread(measure).median }

  /// " in 2 of 5 runs", or nothing if there is only one run.
  package func share(_ count: Int) -> String {
    runs == 1 ? "" : " in \(grouped(count)) of \(grouped(runs)) runs"
  }
}

extension DesignScore {
  /// With a failure matrix or a sampled load, the runs of all cells count, with their values for the real system.
  ///
  /// - Parameter isDecided: Whether the design has the evidence for all its requirements. A promise
  ///   that one short run could not check then leaves no doubt.
  package init(_ design: Candidate, isDecided: Bool = false) {
    func findings(of sample: Sample) -> RunFindings? {
      guard !sample.isLoadTest else { return nil }
      var findings: RunFindings = sample.findings
      findings.waive { isDecided && $0.basis == .promised && $0.outcome == .unknown }
      return findings
    }
    guard !design.cells.isEmpty else {
      self.init(design.name, design.samples.compactMap(findings))
      return
    }
    self.init(design.name)
    for sample in design.allSamples where sample.evidence.cell?.faults != .contention {
      guard var findings = findings(of: sample) else { continue }
      for measure in sample.measures { findings[measure] = sample[measure] }
      findings.context.acknowledgedWrites = nil
      if sample[.rto] != .infinity { findings.context.clientsNeverRecovered = 0 }
      if sample.evidence.vendor.bounds[.availability] != nil {
        findings.context.service = RunFindings.Service(availability: sample[.availability])
      }
      add(findings)
    }
    for measure in design.samples.measures { values[measure.name] = design.spread(measure).values }
  }

  /// A design with its requirements, and with what else a decision holds against it.
  package init(_ entry: Decision.Entry) {
    self.init(entry.candidate, isDecided: entry.verdict == .holds && !entry.findings.isEmpty)
    for finding in entry.findings {
      requirements.add(RequirementResult(finding).limit, seed: finding.seed)
    }
    guard entry.verdict > overallVerdict else { return }
    let reason: String =
      entry.flaws.first.map { "it \($0)" } ?? entry.gaps.first
      ?? "a run of its failure matrix \(entry.verdict == .violated ? "failed" : "was inconclusive")"
    objection = Objection(
      sentence: "\(name) does not pass: \(reason).", verdict: entry.verdict,
      seed: (entry.flawed ?? entry.broken)?.seed)
  }
}
