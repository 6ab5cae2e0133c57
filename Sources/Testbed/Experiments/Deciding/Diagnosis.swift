// Finds the cause of a missed requirement, and the changes of the design that address it. The
// changes are only proposals: `AdviceSearch` tests them before a report names them.

import Analysis
import Histories
import ScenarioFile
import Simulation
import Support
import Traffic

/// Why a design misses one requirement.
package struct Diagnosis: Sendable {
  /// A part that the design lacks, or a setting that alone explains the miss.
  package private(set) var defect: String?
  /// What the missed metric consists of.
  private var breakdown: String?
  /// Alternatives, the most promising first.
  private(set) var proposals: [[DesignChange]] = []

  private let scenario: Scenario

  /// The cause as a sentence without its full stop; nil if the runs show none.
  package var cause: String? { defect ?? breakdown }

  /// The options of a managed product are not the user's to change.
  private var ownsStrategy: Bool { scenario.presetUse?.preset.isManaged != true }

  package init(_ finding: Finding, of design: Candidate) {
    scenario = design.scenario
    let requirement: Requirement = finding.requirement
    let missed: [Sample] = design.allSamples.filter {
      requirement.concerns($0) && requirement.judge($0) == .violated
    }
    // A run without a value misses the requirement least.
    func severity(_ run: Sample) -> Double { requirement.value(in: run) ?? -.infinity }
    guard finding.verdict == .violated, let run = missed.max(by: { severity($0) < severity($1) })
    else { return }
    switch requirement.subject {
    case _ where run.impact.lostEveryNode: breakdown = "No node is left"
    case _ where missed.allSatisfy { $0.evidence.cell?.hasSkew == true }:
      defect =
        "It depends on wall clocks, which were off by up to \(Measure.rto.text(scenario.skewOfCells.seconds)). Set clocks.skew to the largest error of your clocks"
    case .survives: addLastingOutage(in: run, limit: nil)
    case .figure(let measure, let limit) where measure.isRecoveryTime:
      if finding.worst == .infinity || run.failure?.kind == .isolation {
        addLastingOutage(in: run, limit: limit)
      }
      addSlowRecovery(in: run, excess: (finding.worst ?? limit) - limit)
    case .figure(.rpo, let limit), .figure(.rpoExposure, let limit): addLoss(in: run, limit: limit)
    case .figure(.lostAcknowledgedWrites, _), .guarantee(.noLostWrites): addLoss(in: run, limit: 0)
    case .figure(let measure, _) where measure.unit == .money: addLargestItem(of: run)
    case .figure(let measure, let limit) where measure.percentile != nil:
      addLatency(measure, in: run, excess: (finding.worst ?? limit) - limit)
    case .figure, .guarantee: break
    }
  }

  // MARK: Recovery

  /// Clients recover only if they leave the failed region, and if their keys are served elsewhere.
  /// A proposal has to provide all that is missing.
  private mutating func addLastingOutage(in run: Sample, limit: Double?) {
    let delay: Double = min(300, (limit ?? .infinity) / 4)
    var changes: [DesignChange] = addRouting(in: run)
    if let homes = scenario.homes, homes.failover == nil {
      defect = defect ?? "The keys of a lost home do not move"
      changes.append(Proposals.wait("homes.failover", seconds: delay))
    }
    guard let survivors = run.impact.survivorsWithoutPrimary else {
      if !changes.isEmpty { proposals.append(changes) }
      return
    }
    breakdown = ["No node replaces the primary", scenario.whyNoPromotion(survivors: survivors)]
      .compactMap(\.self).joined(separator: ", because ")
    let person: [DesignChange] =
      scenario.operatorOfCells == nil ? [Proposals.wait("operator.takes", seconds: delay)] : []
    var promotions: [[DesignChange]] = [person]
    if ownsStrategy { promotions.append([Proposals.automaticFailover]) }
    if ownsStrategy, scenario.failoverOption == "none" {
      promotions.append([Proposals.manualFailover] + person)
    }
    promotions.append(person + [Proposals.forcedFailover])
    proposals += promotions.filter { !$0.isEmpty }.map { changes + $0 }
  }

  /// Returns the change with which clients leave the failed region, if they stay with it.
  private mutating func addRouting(in run: Sample) -> [DesignChange] {
    guard let kind = run.failure?.kind, kind != .zone, scenario.topology.cloudRegions.count > 1
    else { return [] }
    let routing: Routing? = scenario.traffic?.routing
    // An isolated region passes a shallow health check.
    let depth: [DesignChange] =
      kind == .isolation && routing?.health.depth != .database
      ? [Proposals.deepHealthCheck] : []
    if routing?.needsHealth != true {
      guard !scenario.clientsFailOver else { return [] }
      defect = "No traffic policy with health checks moves the clients to another region"
      return [Proposals.routingByLatency] + depth
    }
    if !depth.isEmpty { defect = "The health check does not test the database" }
    return depth
  }

  /// Proposes to shorten the waits of the recovery, if together they are long enough to matter.
  private mutating func addSlowRecovery(in run: Sample, excess: Double) {
    guard let phases = run.evidence.recovery, excess.isFinite else { return }
    let person: Double? = scenario.standbyOperator.map(\.p95.seconds).flatMap {
      // Slower health checks hide the operator, and a design without a primary needs none.
      scenario.failoverOption != nil && (0.99 * $0...1.1 * $0 + 5).contains(phases.detection)
        ? $0 : nil
    }
    let parts: [(seconds: Double, name: String)] = [
      (phases.detection, person == nil ? "detection" : "the operator"),
      (phases.promotion, "the promotion"), (phases.routing, "routing and scaling"),
    ]
    let texts: [String] = parts.filter { $0.seconds >= 0.02 * phases.total }
      .sorted { $0.seconds > $1.seconds }
      .map { "\(Measure.rto.text($0.seconds)) for \($0.name)" }
    breakdown =
      "Its recovery takes "
      + [texts.dropLast().joined(separator: ", "), texts.last ?? ""].filter { !$0.isEmpty }
      .joined(separator: " and ")

    let waits: [Wait] = self.waits(in: run, person: person).filter { $0.slack > 0 }
    if waits.map(\.slack).reduce(0, +) >= excess {
      proposals += waits.sorted { $0.slack > $1.slack }.map { [$0.shortened(by: excess)] }
    }
    if person != nil, ownsStrategy, scenario.failoverOption == "manual" {
      proposals.append([Proposals.automaticFailover])
    }
  }

  /// A setting for which a recovery waits.
  private struct Wait {
    let key: String
    let seconds: Double
    /// The shortest value that is realistic.
    let least: Double
    /// How many times the recovery waits for it.
    var count: Double = 1

    var slack: Double { (seconds - least) * count }

    /// Returns the change that saves that much time, with a margin for other seeds.
    func shortened(by excess: Double) -> DesignChange {
      Proposals.wait(key, seconds: max(least, 0.9 * (seconds - excess / count)))
    }
  }

  private func waits(in run: Sample, person: Double?) -> [Wait] {
    var waits: [Wait] = person.map { [Wait(key: "operator.takes", seconds: $0, least: 60)] } ?? []
    let routing: Routing? = scenario.traffic?.routing
    if let health = routing?.zoneHealth, run.failure?.kind == .zone, !run.impact.lostWholeRegion {
      waits.append(
        Wait(
          key: "traffic.load-balancer.interval", seconds: health.interval.seconds, least: 5,
          count: Double(health.failuresNeeded)))
    } else if let routing, routing.needsHealth {
      let health: HealthPolicy = routing.health
      let ttl: Double = routing.policy.usesNames ? routing.ttl.seconds : 0
      waits += [
        Wait(key: "traffic.ttl", seconds: ttl, least: 10),
        Wait(
          key: "traffic.health-check.interval", seconds: health.interval.seconds, least: 10,
          count: Double(health.failuresNeeded)),
      ]
    }
    if ownsStrategy, person == nil, let seconds = scenario.failureDetectionTime {
      let option: String = scenario.failoverOption == "automatic" ? "lease" : "election-timeout"
      waits.append(Wait(key: "strategy.\(option)", seconds: seconds, least: 5))
    }
    if let seconds = scenario.homes?.failover?.seconds {
      waits.append(Wait(key: "homes.failover", seconds: seconds, least: 10))
    }
    return waits
  }

  // MARK: Other metrics

  private mutating func addLoss(in run: Sample, limit: Double) {
    if !run.impact.hasFaults, scenario.ordersWritesByClock, scenario.clocks.skew > .zero {
      breakdown = "Wall clocks order its writes, so an older write can replace a newer one"
      return
    }
    let lag: Double = scenario.lagOfCells.seconds
    breakdown =
      "A write is acknowledged before another node has it"
      + (lag > 0 ? ", and replication lags by \(Measure.rpo.text(lag))" : "")
    guard ownsStrategy else { return }
    let distance: Double = (run[.rpoExposure] ?? lag) - lag
    if lag > 0, limit > distance {
      proposals.append([Proposals.lag(0.9 * (limit - distance))])
    }
    proposals += Proposals(for: scenario).durability.map { lag > 0 ? $0 + [Proposals.noLag] : $0 }
  }

  private mutating func addLargestItem(of run: Sample) {
    let items: [Bill.Item] = run.bill?.items ?? []
    let sums: [(kind: Bill.Item.Kind, dollars: Double)] = items.map(\.kind).distinct.map { kind in
      (kind, items.filter { $0.kind == kind }.compactMap(\.dollars).reduce(0, +))
    }
    breakdown = sums.max { $0.dollars < $1.dollars }.map {
      "The largest part of its bill is \($0.kind.shortTitle), with \(Measure.cost.text($0.dollars))"
    }
  }

  /// The tail of the app tier's service time is the cause if it alone is longer than the excess. The application chooses where
  /// it reads, also from a managed product.
  private mutating func addLatency(_ measure: Measure, in run: Sample, excess: Double) {
    let (options, count): (Setting, Int) = (
      scenario.strategy.setting, scenario.topology.cloudRegions.count
    )
    let canPrefer: Bool = type(of: scenario.strategy.strategy).fields(in: scenario.topology)
      .contains { $0.name == "preferred" }
    if options["home"]?.scalarText == "per-key", scenario.homes == nil, count > 1 {
      defect =
        "Clients draw their keys at random, so \(count - 1) of \(count) calls are for another region's keys. homes.local sets that share"
      proposals.append([Proposals.localCalls])
    } else if canPrefer, scenario.strategy.capabilities.sqlOptions?.mergesRows != true,
      options["preferred"] == nil, count > 1,
      let busiest = scenario.clientRegions.distinct.max(by: { one, other in
        scenario.clientRegions.count { $0 == one } < scenario.clientRegions.count { $0 == other }
      })
    {
      defect =
        "The seed elects the leader, and so decides the latency. strategy.preferred places it"
      proposals.append([Proposals.leader(in: scenario.topology.name(of: busiest))])
    } else if measure.percentile?.isRead == true, scenario.readsAtPrimary, count > 1 {
      defect = "Every read goes to the primary. A local read is faster, but can be stale"
      proposals.append([Proposals.localReads])
    }
    let sendsEachStatement: Bool = scenario.tableWorkload?.runsCallsWhole == false
    if sendsEachStatement, scenario.source["workload"]?["runs"] == nil, count > 1 {
      proposals.append([Proposals.besideData])
    }
    if let tier = scenario.capacity?.tiers.first, tier.service != .fixed,
      excess < 3.6 * tier.serviceTime.seconds
    {
      defect =
        "capacity.rate gives a request \(Measure.p99.text(tier.serviceTime.seconds)) in the app on "
        + "average, and 4.6 times that at the p99"
      proposals.append([Proposals.fixedServiceTime])
    }
    let locations: [(name: String, seconds: Double)] = run.places.compactMap { name in
      run[MetricKey(.p99, at: name)].map { (name, $0) }
    }.sorted { $0.seconds < $1.seconds }
    guard measure.place == nil, let fastest = locations.first, let slowest = locations.last,
      slowest.seconds > 1.5 * fastest.seconds
    else { return }
    breakdown =
      "The clients of \(slowest.name) wait longest: their p99 is "
      + "\(Measure.p99.text(slowest.seconds)), against \(Measure.p99.text(fastest.seconds)) in "
      + fastest.name
  }
}
