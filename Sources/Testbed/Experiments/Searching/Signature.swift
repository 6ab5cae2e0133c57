// What a run showed that a smaller one must show as well.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation
import Support

/// A violation, as another run can have it too.
package struct Signature: Sendable, Hashable, CustomStringConvertible {
  /// The name of the check, the limit or the metric.
  package let check: String
  /// The name of its first anomaly: a lost write is not the same find as a stale read.
  package let anomaly: String
  var kind: RunFindings.Violation.Kind = .check

  package var description: String { "\(check): \(anomaly)" }

  /// Whether a run shows it only with recovery probes.
  var needsProbes: Bool { kind == .neverRecovered || kind == .lostService }
}

/// A check that was not judged in a run.
package struct UnknownCheck: Error, CustomStringConvertible {
  package let description: String
}

extension Runner {
  /// Runs a scenario, and returns a violation in it; nil if it has none.
  ///
  /// - Parameters:
  ///   - check: The violation's name. By default, it is the most important one.
  ///   - options: Those of the search. They gain the recovery probes if the violation needs them.
  /// - Throws: `UnknownCheck` if the run has no check, limit or metric with that name.
  static func findViolation(
    named check: String?, in scenario: Scenario, seed: UInt64, _ options: inout RunOptions
  ) throws -> (signature: Signature, result: RunResult)? {
    var result: RunResult = try run(scenario, seed: seed, options)
    var found: Signature? = try result.run.signature(of: check)
    if !options.probesRecovery, !scenario.faults.isEmpty, found.map(result.run.isSevere) != true {
      var probing: RunOptions = options
      (probing.probesRecovery, probing.trustsExposure) = (true, true)
      let probed: RunResult = try run(scenario, seed: seed, probing)
      if let signature = try probed.run.signature(of: check), signature.needsProbes {
        (found, result, options) = (signature, probed, probing)
      }
    }
    return found.map { ($0, result) }
  }
}

extension Run {
  /// The run's violations, in the order of `RunFindings.violations`.
  package var signatures: [Signature] {
    findings.violations.compactMap { violation in
      let anomaly: String? =
        switch violation.kind {
        case .check: checks.first { $0.name == violation.name }?.verdict.anomalies.first?.name
        case .limit: "missed-limit"
        case .count: "above-zero"
        case .neverRecovered: "never-recovered"
        case .lostService: "lost-service"
        }
      return anomaly.map { Signature(check: violation.name, anomaly: $0, kind: violation.kind) }
    }
  }

  /// The violation with a name, or else the first one. Throws if nothing with that name was checked.
  func signature(of check: String?) throws(UnknownCheck) -> Signature? {
    let findings: RunFindings = findings
    let harms: [Measure] = [
      .lostAcknowledgedWrites, .discardedWrites, .lostUpdates, .rto, .availability,
    ]
    let names: [String] =
      findings.checks.filter { $0.subject == .guarantee || $0.outcome == .violated }.map(\.name)
      + findings.limits.map(\.name) + harms.map(\.name)
    if let check, !names.contains(check) {
      throw UnknownCheck(
        description: unknownName(check, "check in this run", among: names.distinct))
    }
    return signatures.first { check == nil || $0.check == check }
  }

  /// Whether a violation ranks above any loss of service.
  fileprivate func isSevere(_ signature: Signature) -> Bool {
    switch signature.kind {
    case .check:
      signature.check == Guarantee.noLostWrites.rawValue
        || checks.contains {
          $0.name == signature.check && ($0.role != .other || $0.basis != .observed)
        }
    case .limit: true
    case .count: signature.check == Measure.lostAcknowledgedWrites.name
    case .neverRecovered, .lostService: false
    }
  }

  /// Whether it broke in this way, and can be believed.
  func shows(_ signature: Signature) -> Bool { isBugFree && signatures.contains(signature) }

  /// The counterexample of a signature. That of a metric or a limit only states the value.
  package func anomaly(of signature: Signature) -> Anomaly? {
    let name: String = signature.check
    let statement: String?
    switch signature.kind {
    case .check: return checks.first { $0.name == name }?.verdict.anomalies.first
    case .limit(let text):
      statement = findings.limits.first { $0.text == text }.map {
        "\(text) was missed" + ($0.detail.map { ": \($0)" } ?? "")
      }
    case .neverRecovered: statement = "some clients never recovered"
    case .count, .lostService:
      statement = measures.all.first { $0.name == name }.flatMap { measure in
        value(of: measure).map { "\(name) is \(measure.text($0))" }
      }
    }
    return statement.map { Anomaly(signature.anomaly, because: $0) }
  }

  /// Whether the run itself broke a guarantee that should have held.
  package var breaksUnexpectedly: Bool {
    findings.violations.contains { violation in
      violation.kind == .check && violation.isForbidden
        && !conflicts.contains { $0.rule == violation.name }
    }
  }
}
