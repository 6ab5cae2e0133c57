// Turns a finished run into checks: what the strategy promises, what the scenario expects, what else
// its workload can tell; and whether the run was evidence at all (DESIGN: no vacuous passes).

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

struct Judge {
  let scenario: Scenario
  let options: AnalysisOptions
  let recording: Recording
  var measures: Measures
  let databaseLoad: DatabaseLoad
  /// The verdicts that are known already.
  let registers: RegisterChecks
  /// What shows that the versions that were told are no order; they are not in the history then.
  let noOrder: Anomaly?
  let workload: any WorkloadAnalysis
  let brokenAssumptions: [BrokenAssumption]
  /// What the strategy promises in this run.
  let promised: Set<Guarantee>

  var history: History { recording.clients.history }
  var faults: [FaultReport] { recording.faults }
  var unfinished: [String] { recording.unfinished }
  var isSetUp: Bool { recording.isSetUp }
  var unaskedBudget: Budget { options.budget.unasked(operations: history.count) }

  func checks(_ defects: inout [String]) throws -> [Check] {
    let found = try (guarantees(&defects) + invariants() + figures() + runbook()).map(withinModel)
    let checks = enforcingBeforeFaults(allowingForGaps(found).map(excusing)).map(withRole)
    return checks + versions() + determinism() + excusedStop() + assumptions(beside: checks) + [
      withinModel(quiescence()), evidence(beside: checks),
    ]
  }

  private func withRole(_ check: Check) -> Check {
    guard check.subject == .guarantee else { return check }
    let guarantee = Guarantee(rawValue: check.name)
    var check = check
    check.role =
      scenario.invariants.contains { $0.name == check.name }
      ? .invariant
      : guarantee.role(
        isNamed: scenario.guaranteesAskedFor.contains(guarantee) || isRequired(guarantee),
        isPromised: promised.contains(guarantee) || check.basis == .promised)
    return check
  }

  func guarantees(_ defects: inout [String]) throws -> [Check] {
    let judgeable = self.judgeable.filter {
      let isAsked = isAsked($0)
      return
        (!(Guarantee.orders + [.boundedStaleness]).contains($0) || promised.contains($0) || isAsked)
        // Where nobody updates there is nothing to say of updates.
        && ($0 != .noLostUpdates || isAsked || workload.checksTables
          || history.functions.contains(.compareAndSet))
        && (!options.checksOnlyRequired || isAsked || isPromisedAlone($0) || Flaw.concerns($0)
          || $0.isRuleOfWorkload)
    }
    guard isSetUp else {
      let asked = judgeable.filter { isAsked($0) || promised.contains($0) }
      return asked.map { guarantee in
        check(
          guarantee,
          Verdict(
            checker: guarantee.rawValue, judged: 0, anomalies: [],
            unknown: "the workload's initial state could not be set up"))
      }
    }
    let facts = scenario.workload.workload.facts
    let seen = options.blackBox ? history.blackBox : history
    let isolation = judgeable.filter(Guarantee.isolation.contains)
    let transactional =
      isolation.isEmpty ? [] : isolationChecks(isolation, seen, facts, &defects)
    var orders: [Verdict] = []
    return transactional
      + (try judgeable.filter { !isolation.contains($0) }.compactMap { guarantee in
        if let verdict = try workload.verdict(on: guarantee, measures) {
          return check(guarantee, verdict)
        }
        if guarantee == .noLostWrites, checksLossesByMetric {
          let traced = Verdict(
            checker: guarantee.rawValue, judged: measures.requests.acknowledgedWrites,
            anomalies: [],
            summary: "a surviving region has each acknowledged write")
          return check(guarantee, lostWrites(given: traced))
        }
        if Guarantee.orders.contains(guarantee),
          let verdict = RegisterModel.consequence(guarantee.rawValue, of: orders)
        {
          return check(guarantee, verdict)
        }
        guard let checker = scenario.catalog.checker(of: guarantee) else {
          defects.append("no checker for \(guarantee.rawValue)")
          return nil
        }
        let budget =
          isAsked(guarantee) || promised.contains(guarantee) ? options.budget : unaskedBudget
        let verdicts = bounds(of: guarantee, facts).map { facts in
          let verdict =
            registers.verdicts[checker.name] ?? checker.init().judge(seen, facts, budget)
          // A disagreement is told as a bug of the library's: of its own checkers alone.
          if isCrossExamined, Guarantee.all.contains(guarantee) {
            crossExamine(checker.init(), verdict, facts, &defects)
          }
          return verdict
        }
        let worst = verdicts.first { $0.validity == .violated }
        var verdict = worst ?? verdicts.first { $0.validity == .unknown } ?? verdicts[0]
        if guarantee == .converged, hasOneSurvivor, verdict.isVacuous {
          verdict = Verdict(
            checker: verdict.checker, judged: recording.clients.finalValues.count, anomalies: [],
            summary:
              "only one region survives, and its final reads return values that clients wrote")
          return check(guarantee, verdict)
        }
        if let doubt = doubt(about: guarantee), verdict.validity == .holds {
          verdict = verdict.doubted(because: doubt)
        }
        if Guarantee.orders.contains(guarantee) { orders.append(verdict) }
        if guarantee == .noLostWrites, !options.blackBox {
          return check(guarantee, lostWrites(given: verdict))
        }
        guard guarantee == .converged, let views = try views() else {
          return check(guarantee, verdict)
        }
        return check(guarantee, verdict.joined(by: views))
      })
  }

  /// Why a guarantee cannot be said to hold although nothing was found that breaks it.
  func doubt(about guarantee: Guarantee) -> String? {
    let isChanged = (0..<history.count).contains {
      !history.isReadOnly($0) && history.completions[$0] != .fail
    }
    if !isChanged { return "no write took effect, and reads alone prove nothing" }
    guard guarantee == .converged, let reason = unfinished.first else { return nil }
    return "the regions had not quiesced: \(reason)"
  }

  /// Whether the strategy promises it, and nothing from which it follows. Figures rest on the writes that were lost.
  private func isPromisedAlone(_ guarantee: Guarantee) -> Bool {
    if guarantee == .noLostWrites || guarantee == .set { return true }
    return promised.contains(guarantee)
      && !promised.contains { stronger in
        judgeable.contains(stronger)
          && RegisterModel.all.contains {
            $0.name == stronger.rawValue && $0.implies(guarantee.rawValue)
          }
      }
  }

  /// What the regions hold; nil if they have not come to rest, or show nothing.
  private func views() throws -> RegionViews? {
    guard unfinished.isEmpty, !recording.hidesData, let databases = recording.simulation?.databases
    else { return nil }
    return try RegionViews(
      databases, of: scenario.strategy.strategy, scenario.topology, history,
      departed: recording.departedRegions)
  }

  /// Staleness is bounded in two ways; each is judged.
  func bounds(of guarantee: Guarantee, _ facts: Facts) -> [Facts] {
    guard guarantee == .boundedStaleness,
      let limit = scenario.strategy.strategy.mostStale(in: scenario.topology)
    else { return [facts] }
    let bounds: [StalenessBound] = [
      .ticks(limit.age.nanoseconds), .versions(Int64(limit.versions)),
    ]
    return bounds.map { bound in
      var bounded = facts
      bounded.maxStaleness = bound
      return bounded
    }
  }

  func check(_ guarantee: Guarantee, _ verdict: Verdict) -> Check {
    let wish = scenario.wanted(guarantee) ?? (isDemandedByWorkload(guarantee) ? .holds : nil)
    // Stuck survivors may answer no final read, and then a promise has nothing to be checked against.
    // Nor has it if SQL reads rows in ways that cannot be observed.
    // A script that spells out its steps does not try to exercise every promise.
    let isExcused =
      isStuck || workload.checksTables && Guarantee.isolation.contains(guarantee)
      || verdict.judged == 0 && !scenario.scriptKeyNames.isEmpty
    let isPromised = promised.contains(guarantee) && !(isExcused && verdict.validity == .unknown)
    let basis: Check.Basis = wish != nil ? .expected : isPromised ? .promised : .observed
    let wanted = wish ?? .holds
    return Check(
      name: guarantee.rawValue, subject: .guarantee, basis: basis,
      expectation: basis == .observed ? "" : wanted.rawValue, verdict: verdict,
      outcome: basis == .observed ? .holds : outcome(verdict.validity, wanted))
  }

  private func isDemandedByWorkload(_ guarantee: Guarantee) -> Bool {
    workload.demands.contains(guarantee)
      && !scenario.guaranteesAskedFor.contains(guarantee) && !(guarantee == .converged && isStuck)
  }

  /// Whether the scenario expects or requires something of it.
  func isAsked(_ guarantee: Guarantee) -> Bool {
    scenario.guaranteesAskedFor.contains(guarantee) || isRequired(guarantee)
      || isDemandedByWorkload(guarantee)
  }

  /// Whether a design must keep it to be chosen.
  private func isRequired(_ guarantee: Guarantee) -> Bool {
    scenario.requirements.contains { $0.subject == .guarantee(guarantee) }
  }

  func outcome(_ found: Validity, _ wanted: Validity) -> Validity {
    if found == wanted { return .holds }
    return found == .unknown ? .unknown : .violated
  }

  /// Whether all that holds is judged again by what clients saw alone, which can show fewer violations than the true
  /// order of versions, never more: else a checker is wrong. Short runs test the checkers well enough.
  var isCrossExamined: Bool {
    options.crossExamines && !options.blackBox && !options.checksOnlyRequired
      && history.hasVersions && history.count <= 100_000
  }

  private func crossExamine(
    _ checker: any Checker, _ verdict: Verdict, _ facts: Facts, _ defects: inout [String]
  ) {
    guard verdict.validity == .holds else { return }
    compare(verdict, blind: checker.check(history.blackBox, facts, unaskedBudget), &defects)
  }

  func compare(_ verdict: Verdict, blind: Verdict, _ defects: inout [String]) {
    guard verdict.validity == .holds, blind.validity == .violated else { return }
    defects.append(
      "\(verdict.checker): holds under the true version order, but is violated in the client "
        + "history: "
        + blind.explanation)
  }

}
