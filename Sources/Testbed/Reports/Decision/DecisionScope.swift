// What a decision assumed, and what it did not test.

import Analysis
import Experiments
import Histories
import ScenarioFile
import Simulation

/// The limits of a decision, in sentences.
package struct DecisionScope {
  private let comparison: Comparison
  private let decision: Decision

  init(_ comparison: Comparison, _ decision: Decision) {
    (self.comparison, self.decision) = (comparison, decision)
  }

  private var designs: [Candidate] { comparison.candidates }

  /// Returns each distinct sentence once, with the names of its designs unless it is true of all.
  private func sentences(_ text: (Candidate) -> String?) -> [String] {
    let texts = designs.map(text)
    return texts.compactMap(\.self).distinct.map { sentence in
      let names = zip(designs, texts).filter { $1 == sentence }.map(\.0.name)
      return sentence + (names.count == designs.count ? "." : " (\(Phrase.list(names))).")
    }
  }

  private static func time(_ duration: Duration) -> String { Measure.rto.text(duration.seconds) }

  private static func kinds(in design: Candidate) -> [FailureMode.Kind] {
    design.cells.compactMap(\.name.failure?.kind).distinct
  }

  // MARK: Assumed

  /// The requirements, and the assumptions on which the best design's results rest.
  var premises: [String] {
    let required = "Rules: \(decision.requirements.map(\.text).joined(separator: ", "))."
    guard let entry = decision.ranking.first ?? decision.nearest else { return [required] }
    let scenario = entry.candidate.scenario
    func stated(_ measure: Measure, _ duration: Duration?, _ text: String) -> [String] {
      let isDecisive = entry.findings.contains {
        $0.requirement.name == measure.name && $0.evidence?.assumptions.isEmpty != false
          && $0.worst ?? 0 >= duration?.seconds ?? 0
      }
      return duration.flatMap { $0 > .zero && isDecisive ? ["\(text) \(Self.time($0))"] : nil }
        ?? []
    }
    let limitsReads: Bool = scenario.limitedPercentiles.contains { $0.percentile?.isRead != false }
    let sessions: [String] =
      limitsReads ? entry.candidate.allSamples.compactMap(\.evidence.sessionAssumption) : []
    let values =
      (entry.findings.flatMap { $0.evidence?.assumptions ?? [] } + sessions).distinct
      + stated(.rto, scenario.operatorOfCells?.p95, "the operator acts after")
      + stated(.rpo, scenario.lagOfCells, "replication lags by")
      + Self.defaults(of: entry)
      + (scenario.tableWorkload?.runsCallsWhole == true
        ? ["a region runs each transaction in one step"] : [])
      + (scenario.homes?.local.map {
        ["\(Quantity.text($0)) of the routed calls come from their home region"]
      } ?? [])
    let search = entry.candidate.search.flatMap { search -> String? in
      let rules = scenario.invariants.map(\.name).filter(search.checks.contains).map { "\"\($0)\"" }
      guard search.verdict == .holds, !rules.isEmpty else { return nil }
      return
        "A search of \(Phrase.count(search.trials, "trial")) found no conflict for \(Phrase.list(rules, most: 4)). That is not a proof."
    }
    return [required, search, values.isEmpty ? nil : "Assumed: \(values.joined(separator: "; "))."]
      .compactMap(\.self)
  }

  /// The values that a design's results rest on, and that neither the scenario nor a vendor states.
  private static func defaults(of entry: Decision.Entry) -> [String] {
    let scenario: Scenario = entry.candidate.scenario
    var values: [String] = []
    if scenario.network.hasDefaultLatency, !scenario.limitedPercentiles.isEmpty {
      let latency: Latency = scenario.network.scaled(.constant(NetworkPlan.defaultLatency))
      values.append("a link without a known latency takes \(time(latency.base)) one way")
    }
    if entry.cells.contains(where: { $0.name?.hasSkew == true && $0.verdict == .holds }) {
      values.append("clocks are off by at most \(time(scenario.skewOfCells))")
    }
    return values
  }

  var assumed: [String] {
    let kinds = designs.flatMap(Self.kinds).distinct
    let gray =
      "A gray failure adds \(Self.time(GrayFailure.defaultLatency)) to each packet between the "
      + "region's nodes and others, drops \(Quantity.text(GrayFailure.defaultLoss)) of them, and adds "
      + "\(Self.time(GrayFailure.defaultSync)) to each disk sync."
    return sentences(Self.load) + sentences(Self.operatorTime) + sentences(Self.runbookTime)
      + sentences(Self.lag) + sentences(Self.isolation) + sentences(Self.idleRegions)
      + sentences(Self.loadBalancer) + sentences(Self.capacity) + sentences(Self.serviceTime)
      + presetValues
      + (kinds.contains(where: \.isPermanent)
        ? ["In the runs, a lost zone or region never returns."] : [])
      + healingTimes + (kinds.contains(.gray) ? [gray] : []) + sentences(Self.period)
  }

  /// The values that presets chose where their vendors state none.
  private var presetValues: [String] {
    let values = designs.map { design in
      design.allSamples.flatMap { $0.evidence.vendor.assumptions.values.sorted() }.distinct
    }
    return values.flatMap(\.self).distinct.map { value in
      let names = zip(designs, values).filter { $1.contains(value) }.map(\.0.name)
      return "For \(Phrase.list(names)), \(value)."
    }
  }

  /// States how many seeds each design had, if some had fewer than all.
  var seeds: [String] {
    guard comparison.savesSeeds else { return [] }
    let ordered = decision.ordered.map(\.candidate)
    let groups = ordered.map(\.seedCounts).distinct.map { range in
      let names = ordered.filter { $0.seedCounts == range }.map(\.name)
      let count = range.count == 1 ? "" : "\(range.lowerBound) to "
      let isRest = names.count > 2 && names.contains(ordered[ordered.count - 1].name)
      let whom =
        names.count == ordered.count ? "" : " for \(isRest ? "the others" : Phrase.list(names))"
      return count + Phrase.count(range.upperBound, "seed") + whom
    }
    let others = decision.ranking.dropFirst().contains { $0.candidate.seedCounts.lowerBound == 1 }
    return [
      "Each cell ran \(Phrase.list(groups))."
        + (others ? " A pass with fewer seeds is less certain: --seeds 10 runs all." : "")
    ]
  }

  private static func load(of design: Candidate) -> String? {
    let scenario = design.scenario
    guard scenario.script == nil else { return nil }
    let isOpen = if case .open = scenario.workload.load.arrival { true } else { false }
    let rate = (isOpen ? "" : "about ") + Measure.throughput.text(scenario.realRate)
    guard design.allSamples.contains(where: { !$0.evidence.isAtRealLoad }) else {
      return isOpen
        ? "The simulated load of \(rate) is the real load"
        : "The simulated clients are the real load"
    }
    return
      "The real load is \(rate). Long runs simulate a sample of it, and their counts are scaled"
  }

  private static func idleRegions(of design: Candidate) -> String? {
    let idle = design.scenario.traffic?.regionsWithoutInstances ?? []
    let names = Phrase.list(idle.map(design.scenario.topology.name))
    return idle.isEmpty ? nil : "No client is routed to \(names), because there are no instances"
  }

  private static func loadBalancer(of design: Candidate) -> String? {
    let traffic: TrafficPlan? = design.scenario.traffic
    guard traffic?.statesLoadBalancer != true, traffic?.routing.hasLoadBalancers != true,
      design.allSamples.contains(where: {
        $0.failure?.kind == .zone && $0.evidence.vendor.survival != nil
      })
    else { return nil }
    return
      "The loss of a zone waits only for the database, because traffic.load-balancer is not set"
  }

  private static func serviceTime(of design: Candidate) -> String? {
    design.scenario.capacity?.tiers.first.map {
      "An app replica serves one request at a time, in \(time($0.serviceTime))"
        + ($0.service == .fixed ? "" : " on average, with an exponential distribution")
    }
  }

  private static func capacity(of design: Candidate) -> String? {
    let scenario: Scenario = design.scenario
    guard scenario.unmodelledCapacity == nil else {
      return scenario.cost?.databaseSize == nil ? "The database is sized for the load" : nil
    }
    return scenario.source["machine"]?["cores"] != nil || scenario.machine.processor.cores > 1
      ? nil
      : "Each database server has \(Phrase.count(scenario.machine.processor.cores, "core")), "
        + "whatever the bill pays for, because machine.cores is not set"
  }

  /// States the load on each instance after the loss of the largest region, if no `capacity:` checks it.
  private static func uncheckedCapacity(of design: Candidate) -> String? {
    let (scenario, topology) = (design.scenario, design.scenario.topology)
    guard scenario.capacity == nil, scenario.traffic?.clientsMove == true,
      kinds(in: design).contains(.region),
      let counts = scenario.cost?.compute?.instancesByNode(in: topology)
    else { return nil }
    let byRegion = topology.cloudRegions.map {
      topology.members(ofCloudRegion: $0).reduce(0) { $0 + counts[$1.index] }
    }
    let left = byRegion.reduce(0, +) - (byRegion.max() ?? 0)
    guard left > 0 else { return nil }
    let rate = Measure.throughput.text(scenario.realRate / Double(left))
    return "Assumed: each of its instances can serve \(rate). Set capacity.rate to check that."
  }

  private static func operatorTime(of design: Candidate) -> String? {
    guard let plan = design.scenario.operatorOfCells, design.scenario.failoverOption != nil
    else { return nil }
    let spread = plan.p95 == plan.median ? "" : ", the p95 (median: \(time(plan.median)))"
    return
      "If no node replaces a failed primary, an operator promotes one after \(time(plan.p95))\(spread)"
      + (design.scenario.promotionTime.map { ". The promotion takes \(time($0))" } ?? "")
  }

  private static func runbookTime(of design: Candidate) -> String? {
    design.scenario.runbook == nil || design.cells.isEmpty
      ? nil : "In the failure matrix, the runbook takes the p95 of its total time"
  }

  private static func lag(of design: Candidate) -> String? {
    guard design.scenario.topology.count > 1 else { return nil }
    guard let lag = design.scenario.strategy.strategy.shippingLag else { return nil }
    guard lag > .zero else {
      return "Writes are shipped as soon as they are acknowledged, because lag: is not set"
    }
    return "Replication lags by \(time(design.scenario.lagOfCells))"
      + (design.scenario.drawsLag ? " in the failure matrix, the p95 of lag:" : "")
  }

  private static func isolation(of design: Candidate) -> String? {
    design.scenario.tableWorkload.map { workload in
      if let level = workload.isolationLevels.first {
        return "Transactions run at \(level.words), with a round trip for each statement"
      }
      return workload.runsCallsWhole
        ? "Transactions run serially, each in one round trip" : "Each statement commits by itself"
    }
  }

  /// States the period that availability covers.
  private static func period(of design: Candidate) -> String? {
    let scenario = design.scenario
    let rates = scenario.failures.compactMap { plan in
      plan.perYear.map { "\(Chart.number($0)) \(plan.kind.rawValue)" }
    }
    guard rates.isEmpty else {
      return
        "Availability is for a year with \(Phrase.list(rates)) failures at each place, and no others"
    }
    guard scenario.limits(.availability) else { return nil }
    let least: Duration = scenario.source["duration"] == nil ? .zero : scenario.duration
    // An expectation covers no cell.
    let isRequired: Bool = scenario.requirements.contains { $0.measure == .availability }
    let cells = isRequired ? design.allSamples.compactMap(\.evidence.cell).distinct : []
    let lengths =
      [scenario.duration]
      + cells.filter { $0.failure != nil && !$0.isLoadTest }.map {
        max(least, scenario.duration(of: $0))
      }
    let seconds = lengths.map(\.seconds)
    return "Availability covers runs of "
      + MetricText.range(seconds.min() ?? 0, seconds.max() ?? 0, .rto)
      + ", not a year. For a year, set per-year under failures:"
  }

  /// States how long the failures that heal lasted.
  private var healingTimes: [String] {
    let kinds = FailureMode.Kind.allCases.filter { !$0.isPermanent }
    let ranges = kinds.map { kind -> String? in
      let lengths = designs.flatMap { design in
        design.allSamples.filter { $0.failure?.kind == kind && !$0.isLoadTest }.map {
          $0.evidence.cell?.isLong == true
        }
        .distinct.map { CellTiming(design.scenario, kind, isLong: $0).length.seconds }
      }
      return lengths.min().map { MetricText.range($0, lengths.max() ?? $0, .rto) }
    }
    return ranges.compactMap(\.self).distinct.map { range in
      let names = zip(kinds, ranges).filter { $1 == range }.map(\.0.rawValue)
      return "Each \(Phrase.list(names, conjunction: "or")) failure heals after \(range)."
    }
  }

  // MARK: Not tested

  /// The limits that belong beside the recommendation, because they could change it.
  var limitsOfAnswer: [String] {
    let period = designs.contains { $0.scenario.limits(.availability) && $0.yearlyDowntime == nil }
    let periods = period ? sentences(Self.period) : []
    let scaled = sentences { design in
      design.cells.first(where: \.name.isScaled).map {
        "The real load is too high to simulate, so load and capacity were both divided by "
          + "\(design.scenario.sampleFactor(of: $0.name))"
      }
    }
    guard let winner = decision.winner else { return periods + scaled }
    let missing = Self.missingKinds(of: winner).map { "Not tested for it: \($0)." }
    return [missing, Self.uncheckedCapacity(of: winner)].compactMap(\.self) + periods + scaled
  }

  package var untested: [String] {
    let sampled = sentences { design in
      if let obstacle = design.realLoadCell?.obstacle {
        return "Conflicts, aborts and saturation at the real load are untested: \(obstacle)"
      }
      return design.allSamples.contains { $0.impact.hasFaults && !$0.evidence.isAtRealLoad }
        ? "Failures ran on a sample, so queueing during a recovery is untested"
        : nil
    }
    let missing = sentences {
      Self.missingKinds(of: $0).map {
        "The matrix has no \($0), because failures: does not list them"
      }
    }
    let partial = sentences { design in
      let isDefault: Bool =
        !design.scenario.listsFailures && Self.kinds(in: design).contains(.isolation)
      return isDefault && !design.scenario.requirements.allSatisfy(\.isOfData)
        ? "An isolation tested only the requirements on data" : nil
    }
    return missing + partial + sampled
      + [
        "Failures that overlap, and a second failure during recovery, are tested only if faults: has them."
      ]
  }

  /// Returns "link and gray failures" for the kinds that the design has places for, but was not run through.
  private static func missingKinds(of design: Candidate) -> String? {
    let scenario = design.scenario
    let missing = FailureMode.Kind.allCases.filter { kind in
      !FailureMode.all(kind, in: scenario.topology).isEmpty
        && !kinds(in: design).contains(kind)
        && !scenario.requirements.contains { $0.subject == .survives(kind) }
        && (kind != .zone || scenario.topology.ids.contains(where: scenario.topology.isZone))
    }
    return missing.isEmpty ? nil : "\(Phrase.list(missing.map(\.rawValue))) failures"
  }

}
