// Adds up the findings of one design's runs. A single run is the case of one.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// What happened to a design over its runs.
struct DesignScore {
  /// The results of one invariant or guarantee.
  struct Rule {
    let name: String
    var role: RunFindings.Role
    /// The number of runs with each verdict. A run that proves nothing does not count as holding.
    var runs: [Validity: Int] = [:]
    /// The worst violation, or else the first reason for an unknown verdict, or else the first result.
    var reading: Reading?
    /// The first seed with the worst verdict.
    var seed: UInt64?

    var verdict: Validity { runs.keys.max() ?? .unknown }
  }

  /// A count over all runs, and the number of runs that contributed to it.
  struct Total {
    var count: Int = 0
    var runs: Int = 0
    /// The seed of the first of those runs.
    var seed: UInt64?

    mutating func add(_ value: Double?, seed: UInt64? = nil) {
      guard let value, value > 0 else { return }
      self.seed = self.seed ?? seed
      // A file can hold any number.
      count += Int(min(value.rounded(.up), 1e12))
      runs += 1
    }
  }

  let name: String
  /// If it is the run of another design with a fix, the name of that fix.
  var fixLabel: String?
  private(set) var runs: Int = 0
  private(set) var firstSeed: UInt64?
  private(set) var rules: [Rule] = []
  private(set) var lost: Total = Total()
  private(set) var discarded: Total = Total()
  private(set) var lostUpdates: Total = Total()
  /// Nil if a run did not record it.
  private(set) var acknowledged: Int? = 0
  private(set) var unknownLosses: Total = Total()
  private(set) var conclusiveRuns: Int = 0
  /// The clients that never recovered, and all clients of the runs in which some did not.
  private(set) var stranded: Total = Total()
  private(set) var clientsBesideStranded: Total = Total()
  /// The stranded clients that cannot leave a lost region, and the RTO of the others in each run.
  private(set) var tied: Total = Total()
  private(set) var otherRecoveries: [Double] = []
  /// The runs in which other clients than those never recovered.
  private(set) var runsWithOthersStranded: Int = 0
  /// The worst loss of service, and the number of runs that lost any.
  private(set) var lostService: LostService?
  private(set) var runsWithLostService: Int = 0
  private(set) var recoveryRemarks: [String] = []
  private(set) var hasFaults: Bool = false
  /// The first two distinct settings, which show whether all runs share one.
  private(set) var settings: [String] = []
  private(set) var assumptions: [String] = []
  private(set) var gaps: [InputGap] = []
  /// The remarks of the first run that has any.
  private(set) var remarks: [String] = []
  /// The number of runs that broke each assumption of the strategy.
  var brokenAssumptions: [String: Int] = [:]
  private var values: [Measure: [Double]] = [:]

  init(_ name: String, _ runs: [RunFindings] = []) {
    self.name = name
    for run in runs { add(run) }
  }

  init(_ run: Run) { self.init(run.designName, [run.findings]) }

  mutating func add(_ run: RunFindings) {
    let context = run.context
    runs += 1
    firstSeed = firstSeed ?? run.seed
    conclusiveRuns += run.isConclusive ? 1 : 0
    for rule in run.rules { add(rule, of: run) }
    lost.add(run.values[.lostAcknowledgedWrites], seed: run.seed)
    discarded.add(run.values[.discardedWrites], seed: run.seed)
    lostUpdates.add(run.values[.lostUpdates], seed: run.seed)
    acknowledged = acknowledged.flatMap { sum in
      context.acknowledgedWrites.map { sum + min(max($0, 0), 1 << 40) }
    }
    unknownLosses.add(run.values[.lostAcknowledgedWrites] == nil ? 1 : 0, seed: run.seed)
    addService(of: run)
    hasFaults = hasFaults || context.faults > 0 || run.values[.rto] ?? 0 > 0
    if settings.count < 2, !settings.contains(context.setting) { settings.append(context.setting) }
    assumptions += context.assumptions.filter { !assumptions.contains($0) }
    gaps += (context.gaps ?? []).filter { !gaps.contains($0) }
    if remarks.isEmpty { remarks = context.remarks }
    for text in run.brokenAssumptions { brokenAssumptions[text, default: 0] += 1 }
    for (measure, value) in run.values where value == .infinity || abs(value) < 1e15 {
      values[measure, default: []].append(value)
    }
  }

  private mutating func addService(of run: RunFindings) {
    let context: RunFindings.Context = run.context
    let inLostRegions: Int = context.service?.clientsInLostRegions ?? 0
    if context.clientsNeverRecovered > 0 || run.values[.rto] == .infinity {
      let count: Int = max(1, context.clientsNeverRecovered)
      stranded.add(Double(count), seed: run.seed)
      clientsBesideStranded.add(Double(context.clients))
      tied.add(Double(min(count, inLostRegions)))
      runsWithOthersStranded += count > inLostRegions ? 1 : 0
    }
    let others = inLostRegions > 0 ? context.service?.otherRecoverySeconds : run.values[.rto]
    if let others, (0..<1e15).contains(others) { otherRecoveries.append(others) }
    if let remark = context.service?.remark, !recoveryRemarks.contains(remark) {
      recoveryRemarks.append(remark)
    }
    // An earlier release stored only the availability, and so does a vendor's statement.
    let missing: Double = context.service == nil ? 1 - (run.values[.availability] ?? 1) : 0
    guard let loss = context.service?.loss ?? LostService(unavailability: missing), loss.isValid
    else { return }
    runsWithLostService += 1
    // Availability also weighs how many clients a loss affects.
    let isWorst: Bool =
      run.values[.availability].map { $0 < values[.availability]?.min() ?? 1 }
      ?? (loss.size > lostService?.size ?? 0)
    if lostService == nil || isWorst { lostService = loss }
  }

  private mutating func add(_ result: RunFindings.Rule, of run: RunFindings) {
    let index = rules.firstIndex { $0.name == result.name } ?? rules.count
    if index == rules.count { rules.append(Rule(name: result.name, role: result.role)) }
    rules[index].role = min(rules[index].role, result.role)
    guard run.isConclusive || result.verdict != .holds else { return }
    let rule = rules[index]
    // A violation that lasts is worse than one that heals.
    func rank(_ reading: Reading) -> (Int, Double, Double) {
      (reading.course == .healed ? 0 : 1, reading.distance, reading.seconds ?? 0)
    }
    let isFurther =
      result.verdict == .violated && rule.reading.map { rank(result.reading) > rank($0) } == true
    if rule.runs.isEmpty || result.verdict > rule.verdict || isFurther {
      rules[index].reading = result.reading
    }
    if rule.runs.isEmpty || result.verdict > rule.verdict { rules[index].seed = run.seed }
    rules[index].runs[result.verdict, default: 0] += 1
  }

  subscript(rule name: String) -> Rule? { rules.first { $0.name == name } }

  /// A metric over the runs that measured it.
  func spread(_ measure: Measure) -> Spread { Spread(values[measure] ?? []) }
  func median(_ measure: Measure) -> Double? { spread(measure).median }

  /// " in 2 of 5 runs", or nothing if there is only one run.
  func share(_ count: Int) -> String {
    runs == 1 ? "" : " in \(grouped(count)) of \(grouped(runs)) runs"
  }
}

extension DesignScore {
  /// With a failure matrix or a sampled load, the runs of all cells count, with their values for the real system.
  init(_ design: Candidate) {
    guard !design.cells.isEmpty else {
      self.init(design.name, design.samples.compactMap(\.findings))
      return
    }
    self.init(design.name)
    for sample in design.allSamples where sample.evidence.cell?.faults != .contention {
      guard var findings = sample.findings else { continue }
      for measure in RunFindings.metrics { findings.values[measure] = sample[measure] }
      findings.context.acknowledgedWrites = nil
      if sample[.rto] != .infinity { findings.context.clientsNeverRecovered = 0 }
      if sample.evidence.vendor.bounds[.availability] != nil { findings.context.service = nil }
      add(findings)
    }
    for measure in RunFindings.metrics { values[measure] = design.spread(measure).values }
  }
}
