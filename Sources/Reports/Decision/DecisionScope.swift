// What a decision assumed, and what it did not test.

import Analysis
import Experiments
import Histories
import Relational
import SQLSyntax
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

  var assumed: [String] {
    let kinds = designs.flatMap(Self.kinds).distinct
    let gray =
      "A gray failure adds \(Self.time(GrayFailure.defaultLatency)) to each packet between the "
      + "region's nodes and others, drops \(Quantity.text(GrayFailure.defaultLoss)) of them, and adds "
      + "\(Self.time(GrayFailure.defaultSync)) to each disk sync."
    return sentences(Self.load) + sentences(Self.operatorTime) + sentences(Self.runbookTime)
      + sentences(Self.lag) + sentences(Self.isolation)
      + (kinds.contains(where: \.isPermanent) ? ["A lost zone or region never returns."] : [])
      + healingTimes + (kinds.contains(.gray) ? [gray] : []) + sentences(Self.statedDuration)
  }

  private static func load(of design: Candidate) -> String? {
    let scenario = design.scenario
    guard scenario.script == nil else { return nil }
    let isOpen = if case .open = scenario.workload.load.arrival { true } else { false }
    let rate = (isOpen ? "" : "about ") + Measure.throughput.text(scenario.realRate)
    guard let scale = scenario.cost?.scale, scale > 1 else {
      return isOpen
        ? "The simulated load of \(rate) is the real load"
        : "The simulated clients are the real load"
    }
    return "The real load is \(rate). Most runs simulate 1/\(grouped(scale)) of it"
  }

  private static func operatorTime(of design: Candidate) -> String? {
    guard let plan = design.scenario.operatorOfCells else { return nil }
    let spread = plan.p95 == plan.median ? "" : ", the p95 (median: \(time(plan.median)))"
    return
      "If no node replaces a failed primary, an operator promotes one after \(time(plan.p95))\(spread)"
  }

  private static func runbookTime(of design: Candidate) -> String? {
    design.scenario.runbook == nil || design.cells.isEmpty
      ? nil : "In the failure matrix, the runbook takes the p95 of its total time"
  }

  private static func lag(of design: Candidate) -> String? {
    guard design.scenario.topology.count > 1 else { return nil }
    return design.scenario.strategy.strategy.shippingLag.map {
      $0 == .zero
        ? "Writes are shipped as soon as they are acknowledged, because lag: is not set"
        : "Replication lags as lag: states"
    }
  }

  private static func isolation(of design: Candidate) -> String? {
    design.scenario.sql.map { sql in
      sql.weakestLevel.map {
        "Transactions run at \($0.words), with a round trip for each statement"
      }
        ?? "Transactions run serially, each in one round trip"
    }
  }

  private static func statedDuration(of design: Candidate) -> String? {
    guard !kinds(in: design).isEmpty, design.scenario.averagesOverStatedDuration else { return nil }
    return
      "Availability and latency under a failure are averaged over \(time(design.scenario.duration))"
  }

  /// States how long the failures that heal lasted.
  private var healingTimes: [String] {
    let kinds = FailureMode.Kind.allCases.filter { !$0.isPermanent }
    let ranges = kinds.map { kind -> String? in
      let lengths = designs.flatMap { design in
        design.allSamples.filter { $0.failure?.kind == kind }.map {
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
    guard let winner = decision.winner else { return [] }
    let limits = [
      Self.missingKinds(of: winner), Self.sampledOnly(winner).map { "\($0) at the real load" },
    ].compactMap(\.self)
    return limits.isEmpty ? [] : ["Not tested for it: \(limits.joined(separator: "; "))."]
  }

  package var untested: [String] {
    let sampled = sentences { design in
      if let obstacle = design.cells.first(where: { $0.name.faults == .normal })?.obstacle {
        return "Conflicts, aborts and saturation at the real load are untested: \(obstacle)"
      }
      guard design.scenario.isLoadSampled else { return nil }
      guard design.cells.contains(where: { $0.name.isAtRealLoad && $0.name.faults != .normal })
      else {
        let hasFailures = design.allSamples.contains(where: \.hasFaults)
        return hasFailures
          ? "Failures ran on the sample only, because the design was ruled out" : nil
      }
      return Self.sampledOnly(design).map {
        "The \($0) ran on the sample only, because the real load takes too long"
      }
    }
    let tier = sentences {
      $0.scenario.isLoadSampled && $0.scenario.capacity != nil
        ? "Runs at the real load have no app tier, because capacity: is stated for the sample" : nil
    }
    let missing = sentences {
      Self.missingKinds(of: $0).map { "The matrix has no \($0), because failures: omits them" }
    }
    return missing + sampled + tier
      + [
        "Failures that overlap, and a second failure during recovery, are tested only if faults: has them."
      ]
  }

  /// Returns "link and gray failures" for the kinds that the design has places for, but was not run through.
  private static func missingKinds(of design: Candidate) -> String? {
    let scenario = design.scenario
    let missing = FailureMode.Kind.allCases.filter { kind in
      !FailureMode.all(kind, in: scenario.topology).isEmpty
        && !scenario.failures.contains { $0.kind == kind }
        && !scenario.requirements.contains { $0.subject == .survives(kind) }
        && (kind != .zone || scenario.topology.ids.contains(where: scenario.topology.isZone))
    }
    return missing.isEmpty ? nil : "\(Phrase.list(missing.map(\.rawValue))) failures"
  }

  /// Returns the failures that were too large to simulate at the real load.
  private static func sampledOnly(_ design: Candidate) -> String? {
    let skipped = design.cells.filter { $0.name.isAtRealLoad && $0.obstacle != nil }.map(\.name)
    let kinds = skipped.compactMap(\.failure?.kind.rawValue).distinct
    let parts =
      (skipped.contains { $0.faults == .own } ? ["scenario's faults"] : [])
      + (kinds.isEmpty ? [] : ["\(Phrase.list(kinds)) failures"])
    return parts.isEmpty ? nil : parts.joined(separator: ", and the ")
  }
}
