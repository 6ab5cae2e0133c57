// Sums up the verdict on a design's runs in a few words.

import Analysis
import Checking
import Experiments

extension DesignScore {
  /// "passed", "lost writes", "1 requirement not met" or "failed, 2 requirements unknown".
  var outcomeText: String {
    guard requirementsVerdict != .holds else {
      return (checksVerdict == .holds ? harms.worst?.rawValue : nil) ?? checksVerdict.outcomeText
    }
    let count: String = Phrase.count(requirements.texts(requirementsVerdict).count, "requirement")
    let unmet: String = "\(count) \(requirementsVerdict == .violated ? "not met" : "unknown")"
    return checksVerdict == .holds ? unmet : "\(checksVerdict.outcomeText), \(unmet)"
  }

  var badge: Markup { .badge(outcomeText, severity) }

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
