// Sentences on one run that its row in the scorecard does not have.

import Analysis
import Checking
import Histories
import Support

extension Run {
  /// The guarantees that were violated, whether or not the scenario expected it.
  package var violatedGuarantees: [Check] {
    let violated = checks.filter { $0.subject == .guarantee && $0.verdict.validity == .violated }
    guard sql != nil else { return violated }
    // The user's own invariants and constraints matter more than isolation models.
    func rank(_ check: Check) -> Int {
      let name = Guarantee(rawValue: check.name)
      return Guarantee.isolation.contains(name)
        ? 2 : [.noLostUpdates, .noLostWrites].contains(name) ? 1 : 0
    }
    return violated.sorted { rank($0) < rank($1) }
  }

  /// Names the promises on which the workload says nothing. Nil if there are none.
  var untestedPromises: String? {
    Self.sentence(onUntested: unjudged.map(\.rawValue), by: workload)
  }

  static func sentence(onUntested names: [String], by workload: String) -> String? {
    names.isEmpty ? nil : "not tested by the \(workload) workload: \(names.joined(separator: ", "))"
  }

  /// A sentence for each fact that limits the run's results, and that no cell of the scorecard shows.
  var obstacles: [String] {
    let differences: [String] = checks.filter(isUnexplainedByScorecard)
      .grouped { Self.sentence(on: $0, named: "") }
      .map { alike in
        Self.sentence(
          on: alike[0], named: Phrase.list(alike.map { "\"\($0.name)\"" }, most: 3),
          isPlural: alike.count > 1)
      }
    let restless: String? =
      unfinished.isEmpty ? nil : "Did not quiesce: \(unfinished.joined(separator: "; "))."
    let bugs: [String] = complaints.map { String($0.prefix { $0 != "\n" }) }
    return differences + [overload, restless].compactMap(\.self) + bugs
  }

  private static func sentence(on check: Check, named names: String, isPlural: Bool = false)
    -> String
  {
    let explanation: String = check.verdict.explanation.oneLine.cut(to: 300)
    if check.subject == .evidence { return "Inconclusive: \(explanation)." }
    let wanted: String = check.basis == .expected ? ", but expect: says \(check.expectation)" : ""
    let validity: Validity = check.verdict.validity
    let result: String =
      validity == .holds ? "held" : "\(isPlural ? "are" : "is") \(validity.rawValue)"
    return "\(names) \(result)\(wanted)\(explanation.isEmpty ? "" : ": \(explanation)")."
  }

  /// Whether a check fails or leaves open the run, although it is no broken rule, unknown rule or missed limit.
  private func isUnexplainedByScorecard(_ check: Check) -> Bool {
    guard check.basis != .observed, check.outcome != .holds, check.subject != .figure else {
      return false
    }
    guard check.subject == .guarantee else { return true }
    let validity: Validity = check.verdict.validity
    return validity == .holds || validity == .unknown && check.role > .workload
  }

  /// The cause of lost service that no fault explains. The scorecard has its amount.
  private var overload: String? {
    guard Measures.isOverloaded(measures.requests.unservedShare) else { return nil }
    let cause: String =
      measures.requests.isStrained
      ? "Overloaded: requests found no free client or got no response."
      : "Requests got no response without a fault, while the servers were idle."
    let advice =
      if measures["lock-waits"] ?? 0 > 0 {
        "Statements waited for locks, which can be the cause."
      } else if measures.requests.isStrained { "Add capacity, or lower the rate." } else {
        "Check the options under strategy:, and workload.timeout."
      }
    return "\(cause) Latency excludes them. \(advice)"
  }
}
