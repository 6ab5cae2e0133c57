// The reason in the last line of a report on the runs of some designs.

import Analysis
import Checking
import Experiments
import Histories
import Support

extension ScoreTable {
  /// - Parameter status: The verdict that sets the command's exit status.
  func conclusion(_ status: Validity) -> Conclusion {
    let own: [DesignScore] = designs.filter { $0.fixLabel == nil }
    var conclusion: Conclusion =
      own.isEmpty
      ? Conclusion(.unknown, because: "no run finished")
      : status == .holds ? passed(own) : notPassed(status, own)
    conclusion.showsHarm = own.contains { !harms(of: $0).isEmpty }
    return conclusion.pointing(to: "--details, --html FILE")
  }

  private static func subject(_ some: [DesignScore], of all: [DesignScore]) -> String {
    all.count == 1 ? "the design" : "\(some.count) of \(all.count) designs"
  }

  private func passed(_ all: [DesignScore]) -> Conclusion {
    let meeting: [DesignScore] = all.filter { $0.requirementsVerdict == .holds }
    guard meeting.count == all.count else {
      let reason: String =
        meeting.isEmpty
        ? "no rule broke, but no design is known to meet all of them"
        : "\(Self.subject(meeting, of: all)) met every rule"
      return Conclusion(.holds, because: reason)
    }
    let harmed: [DesignScore] = all.filter { harms(of: $0).worst?.severity == .violated }
    guard !harmed.isEmpty else { return Conclusion(.holds, because: "no rule broke") }
    let isPredicted: Bool = harmed.contains { design in
      design.checks.contains { $0.violated > 0 && $0.expectation == Validity.violated.rawValue }
    }
    if isPredicted { return Conclusion(.holds, because: "the scenario expects the violations") }
    return Conclusion(
      .holds,
      because: harmed.contains(where: isExcused)
        ? "rules broke only under faults that excuse them"
        : "no rule forbids the harm that is marked ✗")
  }

  /// Whether a design passed although it broke a rule, because the drawn faults left its fault model.
  private func isExcused(_ design: DesignScore) -> Bool {
    let hasBrokenRule: Bool = design.checks.contains {
      let hadToHold: Bool = !["", Validity.violated.rawValue].contains($0.expectation)
      return $0.subject == .guarantee && $0.violated > 0 && hadToHold
    }
    return hasBrokenRule && design.checksVerdict == .holds && !design.brokenAssumptions.isEmpty
  }

  private func notPassed(_ status: Validity, _ all: [DesignScore]) -> Conclusion {
    let failed: [DesignScore] = all.filter { $0.checksVerdict == status }
    let unmet: [DesignScore] = all.filter { $0.requirementsVerdict == status }
    let culprits: [DesignScore] = failed.isEmpty ? unmet : failed
    guard !culprits.isEmpty else { return Conclusion(status, because: "some runs are missing") }
    let clauses: [(own: String, general: String)] = culprits.map { design in
      failed.isEmpty ? design.unmetClause(status) : design.failedClause(status)
    }
    let generals: [String] = clauses.map(\.general).distinct
    let general: String = generals.count == 1 ? generals[0] : "did not pass"
    let shared: String = clauses.map(\.own).distinct.count == 1 ? clauses[0].own : general
    let counted: String = Self.subject(culprits, of: all)
    let named: String = culprits.count == 1 ? culprits[0].name : counted
    let excused: [String] = all.filter(isExcused).map(\.name)
    let excuse: String = excused.isEmpty ? "" : ", and the faults excuse \(Phrase.list(excused))"
    return Conclusion(
      status, because: "\(named) \(shared)\(excuse)", "\(named) \(shared)", "\(counted) \(shared)",
      "\(counted) \(general)")
  }
}

extension DesignScore {
  /// Such as "broke "sold once"", and the same without the name.
  fileprivate func failedClause(_ status: Validity) -> (own: String, general: String) {
    let wrong: [CheckTally] = checks.filter { $0.outcome == status }
    func quoted(_ checks: [CheckTally]) -> String {
      Phrase.list(checks.map { "\"\($0.name)\"" }, most: 2)
    }
    guard status == .violated else {
      let rules: [CheckTally] = wrong.filter { $0.subject != .evidence }
      if isSwarmWithoutGuarantee { return ("had no rule to break", "had no rule to break") }
      if rules.isEmpty { return ("had too little evidence", "had too little evidence") }
      return ("could not be checked for \(quoted(rules))", "could not be checked for a rule")
    }
    let broken: [CheckTally] = wrong.filter {
      $0.subject == .guarantee && $0.expectation != Validity.violated.rawValue
    }
    if !broken.isEmpty { return ("broke \(quoted(broken))", "broke a rule") }
    let missed: [String] = limits.texts(.violated)
    if !missed.isEmpty { return ("missed \(Phrase.list(missed, most: 2))", "broke a rule") }
    guard !wrong.isEmpty else { return unmetClause(status) }
    return ("had an unexpected result for \(quoted(wrong))", "had an unexpected result")
  }

  fileprivate func unmetClause(_ status: Validity) -> (own: String, general: String) {
    let verb: String = status == .violated ? "missed" : "had too little evidence for"
    return ("\(verb) \(Phrase.list(requirements.texts(status), most: 2))", "\(verb) a rule")
  }
}
