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

  /// Returns the findings and the number of failed requirements.
  func summarySentence(subject: String) -> String {
    let failed = requirementResults.count { $0.verdict == .violated }
    return findingSentence(subject: subject)
      + (failed == 0 ? "" : " It failed \(Phrase.count(failed, "requirement")).")
  }

  /// Returns a sentence such as "CRDT discarded 51 conflicting writes and violated linearizable."
  func findingSentence(subject: String) -> String {
    let late = faults.first(where: \.isLate)
    let rest = Phrase.list(findings)
    let opening = brokenRule.map {
      "violated \($0.name): \($0.finding)"
        + (rest.isEmpty
          ? (serviceClause.isEmpty ? "" : ". It had no other violation") : ". It also \(rest)")
    }
    return "\(subject) \(opening ?? rest)\(serviceClause)"
      + (late.map { ", but the load ended before \($0.kind) took effect" } ?? "") + "."
      + lostDiskSentence + resumedLinkSentence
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
    return "NOT as expected: " + reasons.compactMap { $0 }.joined(separator: ", and ")
  }

  private var findings: [String] {
    let lost = knownLostWrites
    let (updates, discarded) = (measures.lostUpdates ?? 0, measures.discardedWrites ?? 0)
    var findings: [String] = []
    if lost > 0 { findings.append("lost \(Phrase.count(lost, "acknowledged write"))") }
    if updates > 0 { findings.append("lost \(Phrase.count(updates, "update"))") }
    if discarded > 0 {
      findings.append("discarded \(Phrase.count(discarded, "conflicting write"))")
    }
    // Lost writes violate many guarantees at once, so their number says more than the list.
    guard lost == 0 || sql != nil else { return findings }
    let rule = brokenRule?.name
    let violated = violatedGuarantees.map(\.name).filter { $0 != rule }
    if !violated.isEmpty { return findings + ["violated \(Phrase.list(violated, most: 3))"] }
    guard rule == nil else { return findings }
    guard checks.contains(where: { $0.subject == .guarantee && $0.verdict.validity == .holds })
    else { return findings + ["was not checked"] }
    if findings.isEmpty, tellsLostWrites { findings = ["lost no writes"] }
    return findings + ["had no violations"]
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
