// What a run showed that a smaller one must show as well.

import Analysis
import Checking
import Simulation
import Support

/// A guarantee that broke, and how.
package struct Signature: Sendable, Hashable, CustomStringConvertible {
  /// The check's name.
  package let check: String
  /// The name of its first anomaly: a lost write is not the same find as a stale read.
  package let anomaly: String

  package var description: String { "\(check): \(anomaly)" }
}

/// A check that was not judged in a run.
package struct UnknownCheck: Error, CustomStringConvertible {
  package let description: String
}

extension Run {
  /// How a check broke, or the first that did; nil if none did. Throws if no such check was judged.
  func signature(of check: String?) throws(UnknownCheck) -> Signature? {
    let names = checks.filter { $0.subject == .guarantee }.map(\.name)
    if let check, !names.contains(check) {
      throw UnknownCheck(description: unknownName(check, "check in this run", among: names))
    }
    return signatures.first { check == nil || $0.check == check }
  }

  /// Whether it broke in this way, and can be believed.
  func shows(_ signature: Signature) -> Bool { isBelievable && signatures.contains(signature) }

  /// The anomaly that a signature is of.
  package func anomaly(of signature: Signature) -> Anomaly? {
    checks.first { $0.name == signature.check }?.verdict.anomalies.first
  }

  /// Whether a guarantee broke that should have held.
  package var breaksUnexpectedly: Bool {
    checks.contains {
      $0.subject == .guarantee && $0.verdict.validity == .violated && $0.outcome == .violated
    }
  }

  /// What broke: first what should not have, then what the scenario says will.
  package var signatures: [Signature] {
    let broken = checks.filter { $0.subject == .guarantee && $0.verdict.validity == .violated }
    let unexpected = broken.filter { $0.outcome != .holds }
    let expected = broken.filter { $0.outcome == .holds && $0.basis == .expected }
    let others = broken.filter { $0.outcome == .holds && $0.basis != .expected }
    return (unexpected + expected + others).compactMap { check in
      check.verdict.anomalies.first.map { Signature(check: check.name, anomaly: $0.name) }
    }
  }
}
