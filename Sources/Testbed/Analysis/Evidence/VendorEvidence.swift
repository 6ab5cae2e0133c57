// Where a preset does not simulate its product, the vendor's statement takes the place of the run. Without a statement, the run is
// only a bound, and a requirement that the bound does not settle is unknown.

import Recordings
import ScenarioFile
import Simulation
import Traffic

/// The results of one run that the simulation alone does not give.
package struct VendorEvidence: Sendable {
  /// The range in which a metric of the real product lies.
  package struct Bounds: Sendable {
    /// Nil for no bound on that side.
    package var best: Double?
    package var worst: Double?
    /// The statement that `worst` rests on.
    package var statement: VendorStatement?
    /// Names what is not modelled and what to change, for a limit between the bounds.
    package var reason: String = ""
  }

  package internal(set) var bounds: [Measure: Bounds] = [:]
  /// For each metric that rests on a value that the vendor does not state, that value in words.
  package internal(set) var assumptions: [Measure: String] = [:]
  /// The statement by which the product survives the run's failure.
  package internal(set) var survival: VendorStatement?
  /// Set if the run is worse than the product. Any other requirement that it misses is then unknown, for this reason.
  package internal(set) var pessimism: String?
  /// Whether the run loses data that the product retains, so that it says nothing about guarantees.
  package internal(set) var voidsGuarantees: Bool = false
  private var hasUnknownCapacity: Bool = false

  static let recoveryTimes: [Measure] = [.rto, .rtoFirst, .rtoP50, .rtoLast]
  private static let writeLatencies: [Measure] = [
    .writeP99, .steadyWriteP99, .p95, .p99, .steadyP99, .responseP99, .max,
  ]

  package init() {}

  /// Whether a flaw may come from the model and not from the product.
  func excuses(_ flaw: Flaw) -> Bool {
    voidsGuarantees || flaw.kind == .saturates && hasUnknownCapacity
  }

  init(_ judge: Judge, saturates: Bool) {
    assumeLoadBalancer(judge)
    guard let use = judge.scenario.presetUse else { return }
    if let reason = judge.unmodelledClocks {
      for measure in judge.measures.all where measure.unit != .money {
        bounds[measure] = Bounds(reason: reason)
      }
      pessimism = reason
      return
    }
    if let latency = use.preset.vendor.writeLatency { addWriteLatency(latency, judge) }
    addKnownError(of: use.preset, judge)
    addOwnTime(of: use.preset, judge)
    if let reason = judge.scenario.unmodelledCapacity {
      addCapacity(use.preset.vendor.throughput, reason, saturates: saturates, judge)
    }
    if let zone = judge.statedZoneLoss {
      addZoneLoss(zone, of: use.preset.product, judge)
      return
    }
    guard use.preset.isManaged else { return }
    if let lag = use.preset.vendor.lag { addLag(lag, use, judge) }
    if let failover = use.preset.vendor.failover, failover.by == .operator {
      addFailover(failover, of: use.preset.product, judge)
    } else if let failover = use.preset.vendor.failover, failover.atLeast != nil,
      !use.changedOptions.contains("election-timeout")
    {
      addAutomaticFailover(failover, of: use.preset.product, judge)
    } else if use.preset.vendor.failover?.takes == nil,
      let seconds = judge.scenario.failureDetectionTime,
      Set(use.changedOptions).isDisjoint(with: ["lease", "election-timeout"]),
      judge.value(.rto) ?? 0 > 0
    {
      assumeRecovery("the database detects a failure in \(Measure.rto.text(seconds))")
    }
  }

  /// A recovery that the simulation makes quicker than the vendor's longest time can take any time in the vendor's range.
  private mutating func addAutomaticFailover(
    _ failover: Vendor.Failover, of product: String, _ judge: Judge
  ) {
    guard let least = failover.atLeast?.seconds, let most = failover.takes?.seconds else { return }
    for measure in Self.recoveryTimes {
      guard let time = judge.realValues[measure] ?? judge.value(measure), time > 0, time < most
      else { continue }
      bounds[measure] = Bounds(
        best: min(time, least), worst: most, statement: failover.statement,
        reason: "a failover of \(product) takes \(Self.range(least, most)). Measure it, and set "
          + "strategy.election-timeout")
    }
  }

  private static func range(_ least: Double, _ most: Double) -> String {
    "\(Measure.rto.text(least)) to \(Measure.rto.text(most))"
  }

  mutating func assumeRecovery(_ text: String) {
    for measure in Self.recoveryTimes + [.errorTime, .availability] { assumptions[measure] = text }
  }

  /// A latency that the model overstates is only an upper bound.
  private mutating func addKnownError(of preset: Preset, _ judge: Judge) {
    let overstated: Preset.KnownError = preset.overstates
    guard overstated != .nothing else { return }
    // A stale read does not wait for a quorum in the model either.
    guard overstated != .readLatency || judge.readsLatest else { return }
    let ofWrites: [Measure] = [.writeP99, .steadyWriteP99]
    let exact: [Measure] =
      switch overstated {
      case .readLatency: ofWrites
      case .writeLatency: SteadyLoad.metrics.filter { $0.percentile?.isRead == true }
      case .latency, .nothing: []
      }
    // A synchronous commit takes at least the round trip between the two nearest regions.
    let stated: Double = judge.scenario.strategy.ownTime.write?.seconds ?? 0
    let commit: Double? =
      preset.vendor.lag?.atMost == .zero ? judge.oneWayLatencies.min().map { 2 * $0 + stated } : nil
    // A read without a lease waits for the quorum round in progress, and then for its own.
    var excess: Double? =
      overstated == .readLatency ? judge.longestQuorumRoundTrip.map { 2 * $0 } : nil
    // Under read leases, a write waits for the farthest voter. A published own time can be too long as well.
    if overstated == .writeLatency, judge.scenario.strategy.setting["reads"]?.flow == "leased" {
      let published: Double = (judge.scenario.ownTime?.write?.seconds ?? 0) - stated
      excess = judge.longestQuorumRoundTrip.map { $0 + published }
    }
    let advice: String = exact.first.map { ", and limit \($0.name) here" } ?? ""
    for measure in SteadyLoad.metrics where !exact.contains(measure) {
      guard let value = judge.value(measure) else { continue }
      let best: Double? = [
        ofWrites.contains(measure) ? commit.map { min($0, value) } : nil,
        excess.flatMap { value > $0 ? value - $0 : nil },
      ].compactMap(\.self).max()
      bounds[measure] = Bounds(
        best: best, worst: value,
        reason: "the model of \(preset.product) overstates \(overstated.rawValue), at "
          + "\(measure.text(value)). Measure it on the product\(advice)")
    }
  }

  /// A closed product's latency rests on its own time. A published one can be too high for the user's requests.
  private mutating func addOwnTime(of preset: Preset, _ judge: Judge) {
    let (stated, used): (OwnTime, OwnTime) = (
      judge.scenario.strategy.ownTime, judge.scenario.ownTime ?? OwnTime()
    )
    guard preset.vendor.ownTime != nil || stated != OwnTime() else { return }
    let forwards: Bool = judge.scenario.clientRegions.contains {
      judge.scenario.replicaRoles?[$0.index] != .readWrite
    }
    let reads: [(key: String, time: KeyPath<OwnTime, Duration?>)] = [("read", \.read)]
    let writes: [(key: String, time: KeyPath<OwnTime, Duration?>)] =
      [("write", \.write)]
      + (forwards && used.forwardedWrite != nil ? [("forwarded-write", \.forwardedWrite)] : [])
    for measure in SteadyLoad.metrics {
      guard let value = judge.value(measure) else { continue }
      let parts =
        switch measure.percentile?.isRead {
        case true?: reads
        case false?: writes
        case nil: reads + writes
        }
      let settings: [String] = parts.map {
        "strategy.own-time.\($0.key)=\(used[keyPath: $0.time] ?? .zero)"
      }
      assumptions[measure] =
        assumptions[measure] ?? "the product's own time is \(settings.joined(separator: " and "))"
      let published = parts.filter {
        stated[keyPath: $0.time] == nil && used[keyPath: $0.time] != nil
      }
      guard !published.isEmpty else { continue }
      let seconds: Double = published.compactMap { used[keyPath: $0.time]?.seconds }.reduce(0, +)
      let keys: String = published.map { "strategy.own-time.\($0.key)" }.joined(separator: " and ")
      if let known = bounds[measure] {
        bounds[measure]?.reason += ". The value includes a default for \(keys)"
        bounds[measure]?.best = known.best.map { min($0, max(0, (known.worst ?? value) - seconds)) }
        continue
      }
      bounds[measure] = Bounds(
        best: max(0, value - seconds), worst: value,
        reason:
          "\(measure.text(value)) includes up to \(measure.text(seconds)) that \(preset.product) has taken in "
          + "published figures. Measure it, and set \(keys)")
    }
  }

  mutating func addAvailability(
    down seconds: Double, _ statement: VendorStatement, _ product: String, _ judge: Judge
  ) {
    bounds[.availability] = Bounds(
      worst: max(0, 1 - seconds / judge.scenario.duration.seconds), statement: statement,
      reason: "the vendor of \(product) only bounds the downtime. Set per-year under failures:")
  }

  private mutating func addFailover(_ failover: Vendor.Failover, of product: String, _ judge: Judge)
  {
    let scenario = judge.scenario
    guard let simulated = judge.realValues[.rto] ?? judge.value(.rto), simulated > 0,
      scenario.runbook == nil
    else { return }
    let isPermanent = !judge.recording.lostRegions.isEmpty
    let isPromoted = judge.recording.roles.contains {
      $0.isPrimary && $0.at > judge.recording.load.lowerBound
    }
    func unknown(_ reason: String, atLeast best: Double?) {
      for measure in Self.recoveryTimes + [.errorTime] {
        bounds[measure] = Bounds(best: measure == .rto ? best : nil, reason: reason)
      }
      bounds[.availability] = Bounds(reason: reason)
    }
    let needsFailover = judge.canReachSurvivors && (simulated.isInfinite || !isPermanent)
    guard let person = scenario.operatorOfCells else {
      guard needsFailover, isPermanent else { return }
      let reason = "\(product) fails over on command. Add operator: {takes: 5m}"
      pessimism = reason
      return unknown(reason, atLeast: nil)
    }
    guard isPromoted || judge.lacksFailover && needsFailover else { return }
    guard let promotion = scenario.promotionTime else {
      if !isPromoted { pessimism = "the failover of \(product) is not simulated" }
      return unknown(
        "the vendor of \(product) states no time for a promotion. Set operator.promotion",
        atLeast: isPromoted ? simulated : min(simulated, person.p95.seconds))
    }
    let statement = scenario.standbyOperator?.promotion == nil ? failover.statement : nil
    if statement != nil || !isPromoted {
      assumeRecovery(
        "the operator acts after \(Measure.rto.text(person.p95.seconds)), and the promotion takes "
          + Measure.rto.text(promotion.seconds)
          + (statement == nil || failover.isTimeAssumed ? "" : ", as the vendor states"))
    }
    if isPromoted {
      // A `promote` fault has no promotion time of its own.
      let extra = scenario.standbyOperator == nil ? promotion.seconds : 0
      let least = statement == nil ? promotion.seconds : (failover.atLeast ?? promotion).seconds
      let rerouting = scenario.traffic?.routing.failoverDelay.seconds ?? 0
      let reason =
        "the promotion of \(product) takes \(Self.range(least, promotion.seconds)). Measure it, "
        + "and set operator.promotion"
      for measure in Self.recoveryTimes {
        let time = (judge.realValues[measure] ?? judge.value(measure)).map { $0 + extra }
        bounds[measure] = time.map {
          Bounds(
            best: max($0 - promotion.seconds + least, min($0, rerouting)), worst: $0,
            statement: statement, reason: reason)
        }
      }
      return
    }
    // The operator's command is not simulated. Checks of the database notice the new primary only after the promotion.
    let routing = scenario.traffic?.routing
    let (ready, rerouting) = ((person.p95 + promotion).seconds, routing?.failoverDelay.seconds ?? 0)
    let scaling = RecoveryEstimate.scaleUpSeconds(scenario, without: judge.recording.lostRegions)
    let time =
      routing?.health.depth == .database
      ? ready + rerouting + scaling : max(ready, rerouting + scaling)
    guard time < simulated else { return }
    let reason =
      "the failover of \(product) is not simulated, and may take \(Measure.rto.text(time)). "
      + "It adds up the operator, the promotion and the routing"
    let least: Double = min(time, max(person.p95.seconds, judge.waitsForDNS[.rto] ?? 0))
    for measure in Self.recoveryTimes + [.errorTime] {
      bounds[measure] = Bounds(
        best: measure == .rto ? least : nil, worst: time,
        statement: failover.statement, reason: reason)
    }
    addAvailability(down: time, failover.statement, product, judge)
    (survival, pessimism) = (failover.statement, reason)
  }

  private mutating func addLag(_ lag: Vendor.Lag, _ use: PresetUse, _ judge: Judge) {
    guard let simulatedLag = judge.scenario.strategy.strategy.shippingLag,
      judge.scenario.topology.cloudRegions.count > 1, !use.changedOptions.contains("lag")
    else { return }
    // A bound on staleness that the scenario sets replaces a lower one of the vendor's.
    let atMost: Duration? = lag.atMost.map { max($0, judge.scenario.stalenessBound ?? $0) }
    let reason =
      "the replication lag of \(use.preset.product) is not modelled, and the vendor states "
      + (atMost.map { "only \(Measure.rpo.text($0.seconds))" } ?? "no bound")
      + ". Set strategy.lag to the lag that you measure"
    let canLose = judge.value(.rpoExposure) ?? 0 > 0
    let ofLoss: [Measure] = canLose ? [.rpo, .rpoExposure, .lostAcknowledgedWrites] : []
    let ofReads: [Measure] = [.staleness, .versionStaleness, .staleReads]
    // The stated bound is about the failure of a region, and not about a disk that loses data.
    let hasRegionFailed =
      !judge.recording.lostRegions.isEmpty || judge.scenario.cell?.failure != nil
      || judge.recording.roles.contains { $0.isPrimary && $0.at > judge.recording.load.lowerBound }
    for measure in ofLoss + [.replicationLag] + (judge.readsLatest ? [] : ofReads) {
      guard let value = judge.realValues[measure] ?? judge.value(measure) else { continue }
      if simulatedLag > .zero {
        let seconds = judge.scenario.lagOfCells.seconds
        assumptions[measure] = "replication lags by \(Measure.rpo.text(seconds))"
      }
      let isStated = measure.unit == .time && (hasRegionFailed || !ofLoss.contains(measure))
      let stated = isStated ? atMost.map { max($0.seconds, value) } : nil
      bounds[measure] = Bounds(
        best: value, worst: simulatedLag > .zero ? value : stated, statement: lag.statement,
        reason: reason)
    }
  }

  private mutating func addWriteLatency(_ latency: Vendor.WriteLatency, _ judge: Judge) {
    guard let farthest = judge.oneWayLatencies.max(), judge.measures.requests.acknowledgedWrites > 0
    else { return }
    let extra = Double(latency.roundTrips - 1) * 2 * farthest + latency.plus.seconds
    for measure in Self.writeLatencies {
      guard let value = judge.value(measure) else { continue }
      assumptions[measure] =
        "a write takes the \(latency.roundTrips) round trips that the vendor states"
      let isOfWrites = measure == .writeP99 || measure == .steadyWriteP99
      bounds[measure] = Bounds(
        best: isOfWrites ? value + extra : value, worst: value + extra,
        statement: latency.statement,
        reason: "the vendor's write latency is not simulated. Limit write-p99 and read-p99 instead")
    }
  }

  private mutating func addCapacity(
    _ throughput: Vendor.Throughput?, _ reason: String, saturates: Bool, _ judge: Judge
  ) {
    hasUnknownCapacity = true
    guard !saturates else {
      pessimism = reason
      for measure in SteadyLoad.metrics + [.throughput] { bounds[measure] = Bounds(reason: reason) }
      return
    }
    let values =
      judge.scenario.loadDelay > .zero
      ? judge.valuesAfterFailure(saturates: false) : judge.realValues
    guard let rate = values[.throughput] ?? judge.value(.throughput) else { return }
    var isStated = throughput?.scales == .nodes
    if let throughput, throughput.scales == .service {
      let units: RequestUnits = judge.scenario.requestUnits ?? RequestUnits()
      let mean = judge.recording.meanUnits(units, of: judge.scenario)
      isStated =
        throughput.quota(in: units)?.allows(read: rate * mean.read, write: rate * mean.write)
        ?? true
    }
    bounds[.throughput] = Bounds(
      best: rate, worst: isStated ? rate : nil, statement: throughput?.statement, reason: reason)
  }
}

extension Judge {
  /// The one-way latencies between nodes of different regions, in seconds.
  fileprivate var oneWayLatencies: [Double] {
    let topology: Topology = scenario.topology
    return topology.ids.flatMap { from in
      topology.ids.filter { topology.cloudRegion(of: $0) != topology.cloudRegion(of: from) }.map {
        scenario.network.link(from: from, to: $0).latency.base.seconds
      }
    }
  }

  /// The longest round trip between two voters, in seconds; nil if the preset has no quorum.
  fileprivate var longestQuorumRoundTrip: Double? {
    guard let roles = scenario.replicaRoles else { return nil }
    let voters = scenario.topology.ids.filter { [.voter, .witness].contains(roles[$0.index]) }
    return voters.flatMap { from in
      voters.filter { $0 != from }.map {
        2 * scenario.network.link(from: from, to: $0).latency.base.seconds
      }
    }.max()
  }

  /// Whether the strategy promises that a read returns the latest write.
  fileprivate var readsLatest: Bool {
    scenario.strategy.promises(in: scenario.topology).contains(.linearizable)
  }

  /// Whether the product can fail over on command, and the strategy need not model that command.
  var lacksFailover: Bool {
    guard let use = scenario.presetUse, use.preset.vendor.failover?.by == .operator else {
      return false
    }
    return scenario.failoverOption == "none" || use.changedOptions.contains("failover")
  }

  /// Whether clients would find a region that a failover has promoted.
  fileprivate var canReachSurvivors: Bool {
    guard let routing = scenario.traffic?.routing, routing.needsHealth else {
      return !recording.lostRegions.isEmpty && scenario.traffic == nil
        && recording.lostRegions.count < scenario.topology.count
    }
    if recording.lostRegions.isEmpty { return routing.health.depth == .database }
    return routing.order.contains { !recording.lostRegions.contains($0) }
  }
}
