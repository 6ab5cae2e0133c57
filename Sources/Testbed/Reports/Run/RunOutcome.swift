// The outcome that reports show for a run. A run whose checks went as expected can still miss a requirement, and must not look like
// a pass then.

import Analysis
import Checking

/// The verdict on the checks of one or more runs, with their unmet requirements.
struct RunOutcome {
  /// Whether promises and expectations held.
  let checks: Validity
  /// The requirements that were not met, such as "rto <= 30s".
  let missed: [String]
  /// The requirements that could not be checked.
  let unknown: [String]
  /// The worst thing that happened to the data, whether or not the scenario expected it.
  var harm: Harm.Kind?

  var requirements: Validity { !missed.isEmpty ? .violated : unknown.isEmpty ? .holds : .unknown }

  /// The worse of the checks and the requirements.
  var worst: Validity { max(checks, requirements) }

  /// Selects the colour. Only a run without harm is green.
  var tone: Validity { max(worst, harm?.tone ?? .holds) }

  /// "passed", "lost writes", "1 requirement not met" or "failed, 2 requirements unknown".
  var text: String {
    guard requirements != .holds else {
      return (checks == .holds ? harm?.rawValue : nil) ?? checks.outcomeText
    }
    let unmet =
      missed.isEmpty
      ? "\(Phrase.count(unknown.count, "requirement")) unknown"
      : "\(Phrase.count(missed.count, "requirement")) not met"
    return checks == .holds ? unmet : "\(checks.outcomeText), \(unmet)"
  }

  /// A sentence that names the unmet requirements; nil if all are met.
  func requirementSentence(subject: String) -> String? {
    let clauses = [
      missed.isEmpty ? nil : "did not meet \(Phrase.list(missed))",
      unknown.isEmpty ? nil : "has too little evidence for the requirement \(Phrase.list(unknown))",
    ].compactMap { $0 }
    return clauses.isEmpty ? nil : "\(subject) \(clauses.joined(separator: ", and "))."
  }

  var badge: Markup { .badge(text, tone) }
}

extension RunOutcome {
  init(_ checks: Validity, requirements: [(text: String, verdict: Validity)]) {
    self.init(
      checks: checks, missed: requirements.filter { $0.verdict == .violated }.map(\.text),
      unknown: requirements.filter { $0.verdict == .unknown }.map(\.text))
  }

  init(_ run: Run) {
    self.init(run.verdict, requirements: run.requirementResults.map { ($0.text, $0.verdict) })
    harm = DesignScore(run).harms.worst
  }
}

extension Run {
  /// Whether the checks went as expected and all requirements are met.
  package var hasPassed: Bool {
    verdict == .holds && requirementResults.allSatisfy { $0.verdict == .holds }
  }
}
