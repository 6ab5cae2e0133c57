// The result of each requirement in words, and the reasons why a design does not pass.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// One reason why a design does not pass, with the run that shows it.
struct Shortcoming {
  let text: String
  let seed: UInt64?
  let cell: CellName?
  /// If a metric exceeds its limit, the parts of `text` around its value.
  var parts: (head: String, value: String, tail: String)?

  /// Equal for shortcomings that differ at most in the metric's value.
  var kind: String { parts.map { $0.head + $0.tail } ?? text }

  /// Returns one text for shortcomings of the same kind.
  static func text(of all: [Shortcoming]) -> String {
    let values = all.compactMap(\.parts?.value)
    guard let parts = all[0].parts, values.distinct.count > 1 else { return all[0].text }
    return parts.head + Phrase.list(values) + parts.tail
  }
}

extension Decision.Entry {
  func finding(for requirement: Requirement) -> Finding? {
    findings.first { $0.requirement.text == requirement.text }
  }

  /// The reasons for the design's verdict, the most serious first.
  var shortcomings: [Shortcoming] {
    let verdict = verdict
    guard verdict != .holds else { return [] }
    var all: [Shortcoming] = []
    if let run = flawed {
      let text = "\(Phrase.list(flaws)) \(run.occasion)"
      all.append(Shortcoming(text: text, seed: run.seed, cell: run.evidence.cell))
    }
    if flawed == nil, !flaws.isEmpty {
      let text = "\(Phrase.list(flaws, most: 2)). splitbrain explore shows how"
      all.append(Shortcoming(text: text, seed: nil, cell: nil))
    }
    all += (verdict == .unknown ? gaps : []).map {
      Shortcoming(text: $0, seed: nil, cell: nil)
    }
    if let run = broken {
      all.append(
        Shortcoming(text: Comparison.failure(of: run), seed: run.seed, cell: run.evidence.cell))
    }
    for cell in cells where verdict == .unknown {
      guard let obstacle = cell.obstacle else { continue }
      let text = "\(cell.title) could not be simulated: \(obstacle)"
      all.append(Shortcoming(text: text, seed: nil, cell: nil))
    }
    return all
      + findings.filter { $0.verdict == verdict }.map { finding in
        let (head, parts) = ("\(finding.requirement.text): ", explanationParts(of: finding))
        return Shortcoming(
          text: head + parts.value + parts.tail, seed: finding.seed, cell: finding.cell,
          parts: finding.obstacle == nil ? (head, parts.value, parts.tail) : nil)
      }
      + [verdict == .violated ? candidate.scenario.productGap : nil].compactMap { gap in
        gap.map { Shortcoming(text: $0, seed: nil, cell: nil) }
      }
  }

  /// Returns the runs that show the shortcomings, each once.
  func replays(file: String) -> [Replay] {
    shortcomings.compactMap { candidate.replay(file: file, cell: $0.cell, seed: $0.seed) }.distinct
  }

  /// Returns the run, or else the trial of the search, that shows the first flaw.
  func replayOfFlaw(file: String) -> Replay? {
    if let flawed { return candidate.replay(file: file, flawed) }
    guard let search = candidate.search, let conflict = search.conflicts.first, !file.isEmpty else {
      return nil
    }
    let overrides = conflict.overrides.flatMap { ["--set", $0] }
    return Replay(
      file: file, words: candidate.words + overrides + ["--seed", "\(search.scenario.seed)"])
  }

  /// Returns the worst value of all runs, or nil if the requirement has no metric.
  func worstValue(_ finding: Finding) -> String? {
    guard case .figure(let measure, let limit) = finding.requirement.subject else { return nil }
    if let unanswered = finding.unanswered { return "never (\(unanswered))" }
    // A share that misses its limit must not be rounded up to it.
    if measure.unit == .share, finding.verdict == .violated, let worst = finding.worst,
      measure.text(worst) == measure.text(limit)
    {
      return
        "\(fixed(worst * 100, (3...9).first { fixed(worst * 100, $0) != fixed(limit * 100, $0) } ?? 9)) %"
    }
    return MetricText.value(finding.worst, measure, isBillComplete: candidate.isBillWhole)
  }

  /// Explains why a requirement is violated or unknown.
  func explanation(of finding: Finding) -> String {
    let parts = explanationParts(of: finding)
    return parts.value + parts.tail
  }

  private func explanationParts(of finding: Finding) -> (value: String, tail: String) {
    let run = candidate.allSamples.first {
      $0.seed == finding.seed && $0.evidence.cell == finding.cell
    }
    if let obstacle = finding.obstacle {
      return (obstacle, finding.cell.map { " (\($0.title))" } ?? "")
    }
    guard let run else {
      return (worstValue(finding) ?? "violated in the search for conflicts", "")
    }
    let (miss, worst) = (miss(of: finding.requirement, in: run), worstValue(finding))
    let worse = worst == nil || worst == miss ? "" : " (worst: \(worst ?? ""))"
    let defect = Diagnosis(finding, of: candidate).defect
    return (miss, " \(run.occasion)\(worse)" + (defect.map { ". \($0)" } ?? ""))
  }

  /// Returns why a cell does not pass; nil if it passes.
  func problem(in cell: CellResult) -> String? {
    guard cell.verdict != .holds else { return nil }
    guard let run = cell.decidingRun else { return "not simulated: \(cell.obstacle ?? "no runs")" }
    let flaws = run.evidence.flaws.map(\.text)
    let checks =
      flaws.isEmpty ? run.failedChecks.map { "\($0) failed" } : flaws
    let unmet = candidate.scenario.requirements.filter {
      $0.counts(run, among: candidate.allSamples) && $0.judge(run) == cell.verdict
    }.map { "\($0.text): \(cell.verdict == .violated ? miss(of: $0, in: run) : $0.obstacle(run))" }
    return (checks + unmet).joined(separator: "; ")
  }

  /// Describes how one run missed a requirement.
  private func miss(of requirement: Requirement, in run: Sample) -> String {
    switch requirement.subject {
    case .guarantee(let guarantee):
      guard run.verdict(on: guarantee.rawValue) != .violated,
        let lost = run[.lostAcknowledgedWrites]
      else { return "violated" }
      return "about \(Phrase.count(Int(lost), "lost write")) at the real load"
    case .survives:
      if run.evidence.flaws.contains(where: { $0.kind == .saturates }) {
        return "too little capacity was left"
      }
      let places = run.impact.outages.flatMap(\.writesBack).filter { $0.after == nil }.map(\.place)
        .distinct
      return places.isEmpty
        ? "no node was left" : "some keys were unavailable in \(Phrase.list(places))"
    case .figure(let measure, _):
      let value = requirement.value(in: run)
      return run.metrics[measure].unanswered.map { "never (\($0))" }
        ?? MetricText.value(value, measure, isBillComplete: candidate.isBillWhole)
    }
  }
}

extension CellName {
  /// "the loss of us-east-1 at the real load".
  var title: String {
    let subject =
      failure.map { "the \($0)" } ?? (faults == .own ? "the scenario's faults" : "normal operation")
    let load = isScaled ? " at the real load, scaled" : " at the real load"
    if isLoadTest, failure != nil { return "the state after " + subject + load }
    if isAtRealLoad { return subject + load }
    let clocks: String = hasSkew ? " with clock skew" : ""
    if faults == .contention { return subject + " on a few keys" + clocks }
    if hasSkew { return "the scenario" + clocks }
    return subject + (faults == .own ? " with delays at their p95" : "")
  }
}

extension CellResult {
  var title: String { name?.title ?? "the scenario as it is written" }
}

extension Sample {
  /// "on seed 1", or "in the loss of us-east-1, seed 1".
  var occasion: String { evidence.cell.map { "in \($0.title), seed \(seed)" } ?? "on seed \(seed)" }
}

extension Validity {
  /// The verdict on a design, a cell or a requirement.
  var decisionWord: String { self == .holds ? "pass" : self == .violated ? "fail" : "unknown" }
}

extension Document.Cell {
  /// The verdict on a design, a cell or a requirement.
  init(decision verdict: Validity, notes: [String?] = []) {
    self.init(verdict.decisionWord, verdict, notes: notes)
    isStressed = verdict == .violated
  }
}

extension RequirementEvidence {
  /// "guaranteed", or "observed in 30 failures".
  var text: String {
    guard level == .observed, let chances else { return level.rawValue }
    return "\(level.rawValue) in \(Phrase.count(chances, unit))"
  }
}

extension Finding {
  /// The distance between the worst seed and the limit, such as "45.0 s to spare" or "2.10 min over".
  var marginText: String? {
    guard case .figure(let measure, let limit) = requirement.subject, let worst, worst.isFinite,
      verdict != .unknown
    else { return nil }
    if worst == limit { return "at the limit" }
    let distance = abs(worst - limit)
    let amount =
      measure.unit == .share
      ? "\(fixed(distance * 100, distance < 1e-4 ? 4 : 2)) points" : measure.text(distance)
    return amount + (verdict == .holds ? " to spare" : measure.isBetterHigher ? " short" : " over")
  }
}
