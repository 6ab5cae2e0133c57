// Turns a finished run into checks: what the strategy promises, what the scenario expects, what else
// its workload can tell; and whether the run was evidence at all (DESIGN: no vacuous passes).

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

struct Judge {
  let scenario: Scenario
  let options: AnalysisOptions
  let recording: Recording
  let measures: Measures
  /// What shows that the versions that were told are no order; they are not in the history then.
  let noOrder: Anomaly?
  /// Nil unless the workload is SQL.
  let sql: SQLChecks?

  var history: History { recording.clients.history }
  private var faults: [FaultReport] { recording.faults }
  private var unfinished: [String] { recording.unfinished }
  private var isSetUp: Bool { recording.isSetUp }
  private var clockError: Duration { recording.simulation?.clockError ?? .zero }
  private var disksReplaced: Int { recording.simulation?.disksReplaced ?? 0 }
  private var commitsForgotten: Int { recording.simulation?.commitsForgotten ?? 0 }
  private var wasForced: Bool { recording.simulation?.wasForced ?? false }

  func checks(_ defects: inout [String]) throws -> [Check] {
    (try guarantees(&defects)) + (try invariants()) + figures() + runbook()
      + versions() + assumptions() + [quiescence(), evidence()]
  }

  // MARK: Guarantees

  /// Why nothing is promised in this run: strategies take for granted that what is sent was durable before and
  /// stays so, but for one region's disk at most.
  private var waiver: String? {
    if scenario.machine.durability != .afterSync {
      return "replies are sent before writes are synced to disk"
    }
    if commitsForgotten > 0 {
      return "a disk lost synced data in a crash (commits lost: \(commitsForgotten))"
    }
    if !recording.lostRegions.isEmpty, measures.isLostByFailure,
      recording.lostRegions.count + disksReplaced > 1
        || !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
    {
      return "a region failed permanently, and acknowledged writes were lost with it"
    }
    if disksReplaced > 1 { return "\(disksReplaced) damaged disks were replaced by empty ones" }
    if disksReplaced == 1, !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology) {
      return "a damaged disk was replaced by an empty one"
    }
    if disksReplaced == 1,
      faults.contains(where: { $0.kind == MemberRemoval.name && $0.effect > 0 })
    {
      return "a damaged disk was replaced by an empty one, and an operator had removed members"
    }
    return nil
  }

  /// Whether the survivors of a permanent failure cannot serve every key. No strategy promises progress then.
  private var isStuck: Bool {
    !recording.lostRegions.isEmpty
      && (!recording.clients.unreadableKeys.isEmpty || !measures.outages.allSatisfy(\.isSurvived))
  }

  private var hasOneSurvivor: Bool {
    let others = recording.lostRegions + [scenario.strategy.strategy.witness].compactMap { $0 }
    return !recording.lostRegions.isEmpty
      && scenario.topology.ids.count { !others.contains($0) } == 1
  }

  /// What rests on clocks that were further off than the strategy was told.
  private var clockWaiver: Set<Guarantee> {
    guard let assumption = scenario.strategy.strategy.clockAssumption,
      clockError > assumption.bound
    else { return [] }
    return assumption.guarantees
  }

  /// What the strategy promises in this run.
  private var promised: Set<Guarantee> {
    guard waiver == nil else { return [] }
    let strategy = scenario.strategy.strategy
    var promises = strategy.promises(in: scenario.topology).subtracting(clockWaiver)
    if wasForced { promises.formIntersection([.converged]) }
    if isStuck { promises.remove(.converged) }
    // Somebody may write between the two.
    if recording.emulatesUpdates {
      promises.subtract(Guarantee.orders + [.linearizable, .strictSerializable, .noLostUpdates])
    }
    if scenario.clientsMove { promises = Guarantee.toMovingClients(promises) }
    return Guarantee.withConsequences(of: promises.subtracting(scenario.workload.workload.forgoes))
  }

  /// What the workload can tell of.
  private var judgeable: [Guarantee] {
    let ofWorkload = type(of: scenario.workload.workload).guarantees
    let others = scenario.catalog.ownGuarantees.filter {
      !ofWorkload.contains($0) && (promised.contains($0) || isAsked($0))
    }
    let ofSessions: [Guarantee] =
      [.readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads]
    let skipped = scenario.workload.load.hasSessions ? [] : ofSessions.filter { !isAsked($0) }
    // One region agrees with itself: there is nothing to judge.
    return ofWorkload.filter {
      ($0 != .converged || scenario.topology.count > 1) && !skipped.contains($0)
    } + others
  }

  /// What the strategy promises and this workload cannot tell of: never passed over in silence. Of models of
  /// isolation only those that do not follow from another one.
  var unjudged: [Guarantee] {
    let missing = promised.subtracting(judgeable)
    let models = Guarantee.isolation.filter(missing.contains).compactMap { guarantee in
      IsolationModel.named(guarantee.rawValue).map { (guarantee, $0) }
    }
    let following = models.filter { weak in
      models.contains { $0.0 != weak.0 && $0.1.implies(weak.1) }
    }.map(\.0)
    let known = scenario.catalog.guarantees.filter(missing.contains)
    return (known + missing.subtracting(known).sorted()).filter { !following.contains($0) }
  }

  private func guarantees(_ defects: inout [String]) throws -> [Check] {
    let judgeable = self.judgeable.filter {
      let isAsked = isAsked($0)
      return
        (!(Guarantee.orders + [.boundedStaleness]).contains($0) || promised.contains($0) || isAsked)
        // Where nobody updates there is nothing to say of updates.
        && ($0 != .noLostUpdates || isAsked || sql != nil
          || history.functions.contains(.compareAndSet))
        && (!options.judgesDemandsAlone || isAsked || isPromisedAlone($0))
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
        if let verdict = try sql?.verdict(on: guarantee, measures) {
          return check(guarantee, verdict)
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
        let verdicts = bounds(of: guarantee, facts).map { facts in
          let verdict = checker.init().judge(seen, facts, options.budget)
          // A disagreement is told as a bug of the library's: of its own checkers alone.
          if isCrossExamined, Guarantee.all.contains(guarantee) {
            crossExamine(checker.init(), verdict, facts, &defects)
          }
          return verdict
        }
        let worst = verdicts.first { $0.validity == .violated }
        var verdict = worst ?? verdicts.first { $0.validity == .unknown } ?? verdicts[0]
        if guarantee == .converged, hasOneSurvivor,
          verdict.explanation.hasPrefix("nothing was checked")
        {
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
          return check(guarantee, verdict.joined(by: measures.losses, seen, scenario.topology))
        }
        guard guarantee == .converged, let views = try views() else {
          return check(guarantee, verdict)
        }
        return check(guarantee, verdict.joined(by: views))
      })
  }

  /// Why a guarantee cannot be said to hold although nothing was found that breaks it.
  private func doubt(about guarantee: Guarantee) -> String? {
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
    guard unfinished.isEmpty, let databases = recording.simulation?.databases else { return nil }
    return try RegionViews(
      databases, of: scenario.strategy.strategy, scenario.topology, history)
  }

  /// Staleness is bounded in two ways; each is judged.
  private func bounds(of guarantee: Guarantee, _ facts: Facts) -> [Facts] {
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

  private func check(_ guarantee: Guarantee, _ verdict: Verdict) -> Check {
    let wish = scenario.wanted(guarantee) ?? (isDemandedBySchema(guarantee) ? .holds : nil)
    // Stuck survivors may answer no final read, and then a promise has nothing to be checked against.
    // Nor has it if SQL reads rows in ways that cannot be observed.
    let isExcused = isStuck || sql != nil && Guarantee.isolation.contains(guarantee)
    let isPromised = promised.contains(guarantee) && !(isExcused && verdict.validity == .unknown)
    let basis: Check.Basis = wish != nil ? .expected : isPromised ? .promised : .observed
    let wanted = wish ?? .holds
    return Check(
      name: guarantee.rawValue, subject: .guarantee, basis: basis,
      expectation: basis == .observed ? "" : wanted.rawValue, verdict: verdict,
      outcome: basis == .observed ? .holds : outcome(verdict.validity, wanted))
  }

  /// A SQL schema demands its constraints and one copy of its rows, unless the scenario says otherwise.
  private func isDemandedBySchema(_ guarantee: Guarantee) -> Bool {
    sql != nil && SQLWorkload.ofSchema.contains(guarantee)
      && !scenario.guaranteesAskedFor.contains(guarantee) && !(guarantee == .converged && isStuck)
  }

  /// One analysis answers for all models of isolation. What the scenario expects is told, and what is
  /// promised unless it follows from a stronger promise that holds; of the others only the weakest
  /// that fail and the strongest that hold.
  private func isolationChecks(
    _ guarantees: [Guarantee], _ seen: History, _ facts: Facts, _ defects: inout [String]
  ) -> [Check] {
    if sql?.evidence.options.mergesRows == true {
      let reason = "merged rows have no single order of versions"
      return guarantees.filter { isAsked($0) || $0 == .serializable }.map {
        check($0, Verdict(checker: $0.rawValue, judged: 0, anomalies: [], unknown: reason))
      }
    }
    let (unobserved, ofConstraints) = (sql?.evidence.unobservedReads, sql?.evidence.constraintReads)
    // Concurrent SQL updates leave the order of versions open, and the search for one is quadratic. It is worth its time only for a
    // model that is promised or asked for. The others are unknown in a long run, unless an anomaly shows without a search.
    let isDemanded = sql == nil || guarantees.contains { promised.contains($0) || isAsked($0) }
    let budget = isDemanded ? options.budget : Budget(steps: 20_000, bytes: 1 << 16)
    let analysis = IsolationAnalysis(seen, facts, budget)
    let blind =
      isCrossExamined ? IsolationAnalysis(seen.blackBox, facts, options.budget) : nil
    var judged: [(guarantee: Guarantee, model: IsolationModel, verdict: Verdict)] = []
    for guarantee in guarantees {
      guard let model = IsolationModel.named(guarantee.rawValue) else {
        defects.append("no isolation model for \(guarantee.rawValue)")
        continue
      }
      judged.append((guarantee, model, analysis.verdict(model, on: seen, facts, budget)))
    }
    // Of the models that scenarios know: a weaker one without a name there would hide what fails.
    let boundary = IsolationBoundary(judged.map(\.verdict), among: judged.map(\.model))
    let telling = boundary.not + boundary.strongest
    var checks: [Check] = []
    var kept: [IsolationModel] = []
    for (guarantee, model, found) in judged {
      var verdict = found
      verdict.checker = guarantee.rawValue
      if let sql { verdict.anomalies = verdict.anomalies.map(sql.evidence.restated) }
      if let blind = blind?.verdict(model) { compare(verdict, blind: blind, &defects) }
      // A design that promises a model checks its constraints in the same order as its other reads.
      let doubt = unobserved ?? (promised.contains(guarantee) ? nil : ofConstraints)
      let check = check(guarantee, doubt.map(verdict.doubted) ?? verdict)
      let follows = kept.contains { $0.implies(model) }
      if promised.contains(guarantee), verdict.validity == .holds { kept.append(model) }
      let isTold =
        switch check.basis {
        case .expected: true
        case .promised: !follows || isAsked(guarantee)
        case .observed: telling.contains(model.name) || isAsked(guarantee)
        }
      if isTold { checks.append(check) }
    }
    return checks
  }

  /// Whether the scenario expects or requires something of it.
  private func isAsked(_ guarantee: Guarantee) -> Bool {
    scenario.guaranteesAskedFor.contains(guarantee) || isRequired(guarantee)
      || isDemandedBySchema(guarantee)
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
  /// order of versions, never more: else a checker is wrong.
  private var isCrossExamined: Bool {
    options.crossExamines && !options.blackBox && !options.judgesDemandsAlone
      && history.hasVersions
  }

  private func crossExamine(
    _ checker: any Checker, _ verdict: Verdict, _ facts: Facts, _ defects: inout [String]
  ) {
    guard verdict.validity == .holds else { return }
    compare(verdict, blind: checker.check(history.blackBox, facts, options.budget), &defects)
  }

  private func compare(_ verdict: Verdict, blind: Verdict, _ defects: inout [String]) {
    guard verdict.validity == .holds, blind.validity == .violated else { return }
    defects.append(
      "\(verdict.checker): holds under the true version order, but is violated in the client "
        + "history: "
        + blind.explanation)
  }

  /// A word on versions that are no order: all was judged by what clients saw alone.
  private func versions() -> [Check] {
    guard let noOrder else { return [] }
    let verdict = Verdict(checker: RunCheck.versions.rawValue, judged: 1, anomalies: [noOrder])
    return [
      Check(
        name: RunCheck.versions.rawValue, subject: .evidence, basis: .observed, expectation: "",
        verdict: verdict.explained(
          "the version order is invalid (\(noOrder.name)), so only the client history was checked"),
        outcome: .holds)
    ]
  }

  /// What the strategy takes for granted and this run did not keep: so nobody wonders why less is promised.
  private func assumptions() -> [Check] {
    let broken =
      waiver.map { "no guarantees apply: \($0)" }
      ?? (wasForced ? "most guarantees do not apply: an operator forced a failover" : nil)
      ?? (clockWaiver.isEmpty
        ? nil : "a clock was off by \(clockError), more than the strategy assumes")
    guard let broken else { return [] }
    let verdict = Verdict(
      checker: RunCheck.assumptions.rawValue, judged: 1,
      anomalies: [Anomaly("broken-assumption", because: broken)])
    return [
      Check(
        name: RunCheck.assumptions.rawValue, subject: .evidence, basis: .observed, expectation: "",
        verdict: verdict.explained(broken), outcome: .holds)
    ]
  }

  // MARK: Figures

  private func figures() -> [Check] {
    scenario.expectations.compactMap { expectation in
      guard case .measure(let measure, let comparison, let limit) = expectation.subject else {
        return nil
      }
      let amount = measures.amount(of: measure)
      let explanation =
        amount.map { measure.text($0, besides: limit) } ?? measures.unknownReason(of: measure) ?? ""
      let isMet = amount.map { comparison.holds($0, limit) }
      // What has no price would only add to a bill.
      let unpriced =
        measure.unit == .money && comparison != .more && comparison != .atLeast
        ? measures.bill?.unpriced.map(\.name) ?? [] : []
      let verdict = Verdict(
        checker: expectation.name, judged: amount == nil ? 0 : 1,
        anomalies: isMet == false
          ? [Anomaly(expectation.name, because: explanation)] : [],
        unknown: unpriced.isEmpty ? nil : "not priced: \(unpriced.joined(separator: ", "))",
        summary: explanation)
      return Check(
        name: expectation.name, subject: .figure, basis: .expected, expectation: expectation.text,
        verdict: verdict,
        outcome: verdict.validity)
    }
  }

  // MARK: The runbook

  /// A scenario that has a runbook says that its steps work, unless it expects otherwise.
  private func runbook() -> [Check] {
    let isExpected = scenario.expectations.contains { expectation in
      if case .measure(Measure.unverifiedSteps, _, _) = expectation.subject { true } else { false }
    }
    guard let record = measures.runbook, !isExpected else { return [] }
    let verdict = record.verdict(in: scenario.topology)
    return [
      Check(
        name: verdict.checker, subject: .figure, basis: .expected,
        expectation: "every step verified",
        verdict: verdict, outcome: verdict.validity)
    ]
  }

  // MARK: Whether it was evidence

  /// Not quiescing is a finding with a reason. It decides only where convergence was promised.
  private func quiescence() -> Check {
    let verdict = Verdict(
      checker: RunCheck.quiesced.rawValue, judged: 1,
      anomalies: unfinished.isEmpty
        ? [] : [Anomaly("still-busy", stating: unfinished)],
      summary: "no pending work after healing")
    let promised = self.promised.contains(.converged)
    return Check(
      name: RunCheck.quiesced.rawValue, subject: .evidence, basis: promised ? .promised : .observed,
      expectation: promised ? "holds" : "", verdict: verdict,
      outcome: promised ? verdict.validity : .holds)
  }

  /// A run in which a fault did nothing, or no two operations overlapped, proves nothing.
  private func evidence() -> Check {
    var missing: [String] = []
    if !isSetUp { missing.append("the workload's initial state could not be set up") }
    let kinds = faults.map(\.kind).reduce(into: [String]()) { kinds, kind in
      if !kinds.contains(kind) { kinds.append(kind) }
    }
    for kind in kinds
    where faults.filter({ $0.kind == kind }).allSatisfy({ $0.effect == 0 && !$0.isLate }) {
      missing.append("fault \(kind) had no effect")
    }
    if let limit = recording.sql?.exceededLimit { missing.append(limit) }
    if measures.ok == 0 { missing.append("no client request succeeded") }
    // What should break and does is shown, however little happened.
    let isShown = scenario.expectations.contains { expectation in
      if case .guarantee(_, .violated) = expectation.subject { true } else { false }
    }
    if !isShown, !hasConcurrency { missing.append("no two operations overlapped") }
    let late = kinds.filter { kind in faults.contains { $0.kind == kind && $0.isLate } }
    let took =
      "every kind of fault took effect"
      + (late.isEmpty ? "" : "; \(late.joined(separator: ", ")) only after the clients had stopped")
    let verdict = Verdict(
      checker: RunCheck.evidence.rawValue, judged: faults.count + 1, anomalies: [],
      unknown: missing.isEmpty ? nil : missing.joined(separator: "; "),
      summary: faults.isEmpty
        ? "client requests succeeded" : "client requests succeeded, and \(took)")
    return Check(
      name: RunCheck.evidence.rawValue, subject: .evidence, basis: .promised, expectation: "holds",
      verdict: verdict,
      outcome: verdict.validity)
  }

  /// Operations are also concurrent if one ran before the other had been replicated: a conflict, a lost write or a stale read shows
  /// that, and so do operations during a fault that had an effect.
  private var hasConcurrency: Bool {
    let anomalies = [
      measures.conflicts ?? 0, measures.discardedWrites ?? 0, measures.lostAcknowledgedWrites,
      measures.staleness.stale,
    ]
    let windows = zip(scenario.faults, faults).filter { $1.effect > 0 }.flatMap(\.0.windows)
    let start = recording.load.lowerBound.nanoseconds
    let isDuringFault = windows.contains { window in
      let (from, until) = (window.lowerBound.nanoseconds, window.upperBound.nanoseconds)
      return history.calls.partition { $0 >= start + until }
        - history.calls.partition { $0 >= start + from } > 1
    }
    return isDuringFault || anomalies.contains { $0 > 0 } || hasOverlap
  }

  private var hasOverlap: Bool {
    var latest = Int64.min
    for row in 0..<history.count where history.calls[row] < recording.load.upperBound.nanoseconds {
      if history.calls[row] < latest { return true }
      latest = max(latest, history.returns[row])
    }
    return false
  }
}
