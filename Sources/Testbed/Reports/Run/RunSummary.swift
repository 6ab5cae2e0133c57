// The sentence with which a report introduces a design: what it lost, what it violated, and whether it recovered.

import Analysis
import Checking
import Histories

extension Run {
  /// The name of the design in reports.
  var designName: String { variant ?? strategy }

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

  /// Such as "crdt violated total: the accounts hold 796 of 800; it discarded 12 of 90 acknowledged writes in conflicts."
  var dataSentence: String {
    let writes = Phrase.list(findings) + serviceClause
    let late = faults.first(where: \.isLate).map {
      ", but the load ended before \($0.kind) took effect"
    }
    return
      "\(designName) \(ruleClause.map { $0 + "; it " } ?? "")\(writes)\(late ?? "")\(constraintClause)."
      + lostDiskSentence + resumedLinkSentence
  }

  private var ruleClause: String? {
    if let rule = brokenRule {
      return "violated \(rule.name): \(rule.finding)"
    }
    let rules = checks.filter {
      $0.subject == .guarantee && $0.verdict.validity == .holds && BrokenRule.isRule($0.name)
    }
    guard let first = rules.first else { return nil }
    let value = first.verdict.explanation.split(separator: " databases, ", maxSplits: 1).dropFirst()
      .first
    return "satisfied \(Phrase.list(rules.map(\.name), most: 3)) in the end"
      + (value.map { ": " + String($0).oneLine.cut(to: 160) } ?? "")
  }

  /// A transaction that mostly fails has tested little, and the design can be the cause.
  private var constraintClause: String {
    for count in sql?.transactions ?? [] {
      let failed = count.failures.filter { $0.reason.contains("constraint") }.reduce(0) {
        $0 + $1.count
      }
      let all = count.failures.reduce(count.committed + count.unknown) { $0 + $1.count }
      if failed > 2, 3 * failed > all {
        return
          "; \(grouped(failed)) of \(grouped(all)) calls of \(count.name) failed on a constraint"
      }
    }
    return ""
  }

  /// The entries of `expect:` that were met. Nil if there are none.
  var expectedSummary: String? {
    let met = checks.filter { statedChecks.contains($0.name) && $0.outcome == .holds }.sorted {
      $0.verdict.validity > $1.verdict.validity
    }.map {
      "\($0.name) \($0.subject == .guarantee ? $0.verdict.validity.rawValue : $0.expectation)"
    }
    return met.isEmpty ? nil : "As expected: " + Phrase.list(met, most: 2)
  }

  /// A link that is still stopped is a violation, but one that has resumed would go unmentioned.
  private var resumedLinkSentence: String {
    let stops: Int = measures.linkLog?.events.count { $0.kind == .stopped } ?? 0
    return stops == 0 || sql?.stoppedLinks.isEmpty == false
      ? "" : " Replication stopped \(stops == 1 ? "once" : "\(grouped(stops)) times"), and resumed."
  }

  private var lostDiskSentence: String {
    guard !measures.regionsWithoutData.isEmpty,
      violatedGuarantees.contains(where: { $0.name == Guarantee.converged.rawValue })
    else { return "" }
    return
      " The regions diverge because \(Phrase.list(measures.regionsWithoutData.map(topology.name))) lost a disk, and no copy has restored the data."
  }

  /// The reason why the run failed or is inconclusive; nil if it passed.
  var failureSummary: String? {
    guard isBelievable else { return "Inconclusive: a bug invalidated this run" }
    guard verdict != .holds else { return nil }
    let wrong = checks.filter { $0.outcome == verdict }
    guard verdict == .violated else {
      if let evidence = wrong.first(where: { $0.subject == .evidence }) {
        return "Inconclusive: \(evidence.verdict.explanation)"
      }
      let names = Phrase.list(wrong.map(\.name))
      return "Inconclusive: \(wrong.isEmpty ? "nothing was" : "\(names) could not be") checked"
    }
    let held = wrong.filter { $0.verdict.validity == .holds && $0.expectation == "violated" }
      .map(\.name)
    let failed = wrong.map(\.name).filter { !held.contains($0) }
    let reasons = [
      failed.isEmpty ? nil : "\(Phrase.list(failed)) failed",
      held.isEmpty ? nil : "\(Phrase.list(held)) held, but the scenario expects a violation",
    ]
    let isStated = wrong.contains { statedChecks.contains($0.name) }
    return (isStated ? "NOT as expected: " : "")
      + reasons.compactMap { $0 }.joined(separator: ", and ")
  }

  private var findings: [String] {
    let lost = knownLostWrites
    let discarded = measures.discardedWrites ?? 0
    let all = Phrase.count(measures.acknowledgedWrites, "acknowledged write")
    var findings: [String] = []
    if lost > 0 { findings.append("lost \(grouped(lost)) of \(all)") }
    if discarded > 0 {
      findings.append("discarded \(grouped(discarded))\(lost > 0 ? "" : " of " + all) in conflicts")
    }
    // Lost updates are mostly among those writes.
    if let updates = measures.lostUpdates, updates > 0, findings.isEmpty {
      findings.append("lost \(Phrase.count(updates, "update"))")
    }
    // Lost data violates many guarantees at once, so its amount says more than their list.
    let violated = findings.isEmpty && brokenRule == nil ? violatedGuarantees.map(\.name) : []
    if findings.isEmpty {
      findings = [
        tellsLostWrites
          ? "lost none of \(all)"
          : "has \(all)\(measures.acknowledgedWrites > 0 ? " whose fate is unknown" : "")"
      ]
    }
    if let others = brokenRule?.others, !others.isEmpty {
      findings.append("also violated \(Phrase.list(others, most: 2))")
    }
    if sql?.stoppedLinks.isEmpty == false { findings.append("stopped replicating") }
    if !checks.contains(where: { $0.subject == .guarantee && $0.verdict.validity != .unknown }) {
      findings.append("was not checked")
    }
    return violated.isEmpty
      ? findings : ["\(Phrase.list(findings)), but violated \(Phrase.list(violated, most: 3))"]
  }

  /// A design that refuses requests loses nothing, so its downtime belongs beside that result.
  private var serviceClause: String {
    if let never = measures.recovery.times?.never, never > 0 {
      let clients = measures.places.reduce(0) { $0 + $1.clients }
      let word = knownLostWrites == 0 && violatedGuarantees.isEmpty ? "but" : "and"
      return never == clients
        ? ", \(word) never recovered"
        : ", \(word) \(grouped(never)) of \(grouped(clients)) clients never recovered"
    }
    guard knownLostWrites == 0, measures.amount(of: .availability) != nil,
      measures.availability < 0.9
    else { return "" }
    return ", with \(percentText(measures.availability)) availability"
  }
}

extension Run {
  /// False for a run on real servers, which has no digest and cannot be replayed.
  package var isSimulated: Bool { !digest.isEmpty }
}
