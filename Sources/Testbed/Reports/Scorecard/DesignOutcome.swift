// Sums up a design's runs in one verdict, a colour and a few words. A run whose checks went as expected can still miss a
// requirement or do harm, and must not look like a pass then.

import Analysis
import Checking
import Experiments

extension DesignScore {
  /// Whether promises and expectations held. It sets the exit status.
  var outcome: Validity {
    (Array(outcomes.keys) + checks.map(\.outcome)).reduce(enforcedNothing ? .unknown : .holds, max)
  }

  /// Whether no run of a swarm could have failed a guarantee.
  var enforcedNothing: Bool {
    isSwarm && checks.allSatisfy { $0.subject != .guarantee || $0.basis == .observed }
  }

  var requirementsVerdict: Validity { requirements.map(\.verdict).max() ?? .holds }

  /// The worst of the checks, the requirements and a decision's objection.
  var worst: Validity { max(outcome, requirementsVerdict, objection?.verdict ?? .holds) }

  /// Selects the colour. Only a design without harm is green.
  var tone: Validity { max(worst, harms.worst?.tone ?? .holds) }

  /// "passed", "lost writes", "1 requirement not met" or "failed, 2 requirements unknown".
  var outcomeText: String {
    guard requirementsVerdict != .holds else {
      return (outcome == .holds ? harms.worst?.rawValue : nil) ?? outcome.outcomeText
    }
    let count: String = Phrase.count(requirements.texts(requirementsVerdict).count, "requirement")
    let unmet: String = "\(count) \(requirementsVerdict == .violated ? "not met" : "unknown")"
    return outcome == .holds ? unmet : "\(outcome.outcomeText), \(unmet)"
  }

  var badge: Markup { .badge(outcomeText, tone) }

  /// A sentence that names the unmet requirements; nil if all are met.
  func requirementSentence(subject: String) -> String? {
    let (missed, unknown) = (requirements.texts(.violated), requirements.texts(.unknown))
    let clauses = [
      missed.isEmpty ? nil : "did not meet \(Phrase.list(missed))",
      unknown.isEmpty ? nil : "has too little evidence for the requirement \(Phrase.list(unknown))",
    ].compactMap { $0 }
    return clauses.isEmpty ? nil : "\(subject) \(clauses.joined(separator: ", and "))."
  }
}

extension Run {
  /// Whether the checks went as expected and all requirements are met.
  package var hasPassed: Bool { findings.worst == .holds }
}
