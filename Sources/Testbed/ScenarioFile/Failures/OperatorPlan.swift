// The `operator` of a scenario: a person who promotes a standby when the primary has failed and no node has replaced it.

import Simulation

/// How long an operator takes, and the command that the operator gives.
package struct OperatorPlan: Sendable {
  /// The fault of the same name describes each command.
  package enum Action: String, Sendable, CaseIterable {
    case promote
    case failOver = "fail-over"
  }

  /// The time from the start of a fault until the command.
  package let takes: Latency
  package let action: Action
  /// The time from the command until the standby accepts writes; nil if the scenario does not state it.
  package let promotion: Duration?
  package let median: Duration
  package let p95: Duration

  /// Reads `operator: {takes: {median: 6m, p95: 8m}}`.
  init(_ options: inout Options) {
    let setting = options.setting(
      "takes", "duration or percentiles",
      "the time from a failure until the operator acts: a duration such as 20m, or a distribution "
        + "sampled per seed, such as {median: 20m, p95: 1h}")
    action = options.choice(
      "action", default: Action.promote,
      "the operator's command: promote needs the votes that the strategy requires, and fail-over "
        + "forces the promotion")
    promotion = options.duration(
      "promotion", in: .zero...Limits.duration,
      "the time from the command until the standby accepts writes (default: what the preset's "
        + "vendor states)")
    options.finish()
    if setting == nil { options.reject("takes", "operator: takes is missing; add takes: 10m") }
    takes =
      setting.map { OrderToRegion.time($0, "takes", options.topology, options.problems) }
      ?? .constant(.zero)
    (median, p95) = Self.percentiles(setting)
  }

  /// Returns an `operator` or a fault whose `takes` is fixed at its p95, so that no verdict rests on a lucky draw.
  static func atP95(_ setting: Setting) -> Setting {
    setting["takes"]?["p95"].map { setting.with("takes", $0) } ?? setting
  }

  /// Returns the `operator` that acts like a scenario's first `promote` or `fail-over` fault; nil if there is no such fault.
  static func setting(like faults: [Setting]) -> Setting? {
    func start(_ fault: Setting) -> Duration? { fault["at"].flatMap(duration) }
    func action(_ fault: Setting) -> Action? { Action.allCases.first { fault[$0.rawValue] != nil } }
    guard let order = faults.first(where: { action($0) != nil }), let action = action(order),
      let given = start(order)
    else { return nil }
    let failure = faults.filter { fault in !Action.allCases.contains { fault[$0.rawValue] != nil } }
      .compactMap(start).filter { $0 <= given }.min()
    let wait = given - (failure ?? given)
    let (median, p95) = percentiles(order["takes"])
    let takes: Setting =
      median == p95 ? "\(wait + median)" : ["median": "\(wait + median)", "p95": "\(wait + p95)"]
    return ["takes": takes, "action": .word(action.rawValue)]
  }

  private static func percentiles(_ takes: Setting?) -> (median: Duration, p95: Duration) {
    let median = takes.flatMap { duration($0["median"] ?? $0) } ?? .zero
    return (median, takes?["p95"].flatMap(duration) ?? median)
  }

  private static func duration(_ setting: Setting) -> Duration? {
    Quantity.duration(setting, "", Problems())
  }
}

extension Scenario {
  /// The operator in the cells of the failure matrix: that of `operator:`, or else one like the scenario's `promote` fault.
  package var operatorOfCells: OperatorPlan? {
    standbyOperator
      ?? OperatorPlan.setting(like: source["faults"]?.elements ?? []).map {
        var options = Options($0, topology: topology, problems: Problems())
        return OperatorPlan(&options)
      }
  }

  /// The time from the operator's command until the standby accepts writes; nil if neither the scenario nor the vendor states it.
  package var promotionTime: Duration? {
    let failover = presetUse?.preset.vendor.failover
    return standbyOperator?.promotion ?? (failover?.by == .operator ? failover?.takes : nil)
  }

  /// Whether each seed draws the replication lag, or how long people take to respond to the scenario's own faults.
  package var drawsDelays: Bool {
    let orders = (source["faults"]?.elements ?? []) + [source["operator"]].compactMap(\.self)
    return !faults.isEmpty
      && (runbook != nil || drawsLag || orders.contains { $0["takes"]?["p95"] != nil })
  }

  /// The strategy's option `failover`; nil if it has no such option.
  package var failoverOption: String? { StrategyOptions(self)["failover"]?.flow }

  /// Whether the strategy has a primary that serves all reads.
  package var readsAtPrimary: Bool { StrategyOptions(self)["reads"]?.flow == "primary" }

  /// The time without contact after which the strategy replaces a primary by itself; nil if it does not.
  package var failureDetectionTime: Double? {
    let options = StrategyOptions(self)
    let lease = failoverOption == "automatic" ? options["lease"] : nil
    return (options["election-timeout"] ?? lease)?.seconds
  }

  /// Returns why no node replaced a failed primary, if the scenario shows a reason.
  package func whyNoPromotion(survivors: Int) -> String? {
    let options = StrategyOptions(self)
    let failover = options["failover"]?.flow
    if failover == "none" { return "the design has failover: none" }
    // With both `acknowledge` and `lag`, only an operator promotes another region, and needs no votes.
    if statedLag != nil, options["acknowledge"]?.flow ?? "local" != "local" {
      return operatorOfCells == nil && runbook == nil ? "another region needs operator:" : nil
    }
    if survivors < topology.majority, options["fencing"]?.flow != "false",
      operatorOfCells?.action != .failOver
    {
      return "no majority is left"
    }
    return failover == "manual" && operatorOfCells == nil && runbook == nil
      ? "manual failover needs operator:" : nil
  }
}
