// A decision in sentences: the recommendation, its reason, and the result of each requirement.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension Decision {
  /// The recommendation in one sentence.
  var headline: String {
    if let winner { return "Recommended: \(winner.name)." }
    return open.isEmpty
      ? "No design meets every requirement."
      : "Inconclusive: no design is known to meet every requirement."
  }

  /// Explains the headline.
  var reason: String {
    guard let winner else { return nearestMiss }
    guard ranking.count > 1 else {
      let verb = open.isEmpty ? "that meets" : "known to meet"
      return entries.count == 1
        ? "It meets every requirement on every seed."
        : "It is the only one of \(entries.count) designs \(verb) every requirement on every seed."
    }
    let passing = "the \(ranking.count) designs that meet every requirement"
    let second = ranking[1].candidate
    guard let measure = decidingMetric, let value = winner.comparableMedian(measure) else {
      return "It ties for first among \(passing), and is listed before \(second.name)."
    }
    let name = MetricText.name(measure)
    guard let other = second.comparableMedian(measure) else {
      return "Of \(passing), it is the only one with a known \(name) (\(measure.text(value)))."
    }
    guard measure == .cost else {
      return "It has the lowest \(name) of \(passing): \(measure.text(value)), against "
        + "\(measure.text(other)) for \(second.name)."
    }
    let difference: Double = other - value
    let extra: String =
      difference < 100 ? moneyText(difference) : "$\(grouped(Int(difference.rounded())))"
    let isComplete = ranking.allSatisfy { $0.candidate.comparableMedian(.cost) != nil }
    return "It \(isComplete ? "is the cheapest" : "has the lowest complete cost") of \(passing), "
      + "at \(moneyText(value)) a month. The runner-up (\(second.name)) costs "
      + "\(extra) more."
  }

  /// What the recommended design risks although it meets the requirements, and how close the ranking is.
  var reservations: [String] {
    guard let winner else { return [] }
    var sentences: [String] = []
    let lost: Double? = winner.spread(.lostAcknowledgedWrites).values.last
    let scenario = winner.scenario
    if let lost, lost > 0 {
      sentences.append(
        "\(winner.name) lost up to \(Phrase.count(Int(lost), "acknowledged write")) in a run, "
          + "which the requirements allow.")
    } else if lost == 0, winner.samples.contains(where: { !$0.outages.isEmpty }),
      !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
    {
      sentences.append(
        "\(winner.name) lost no writes in these runs. If it replicates asynchronously, a higher "
          + "write rate will show an RPO above 0.")
    }
    if let measure = decidingMetric, let highest = winner.spread(measure).values.last,
      ranking[1].candidate.comparableMedian(measure) != nil,
      let lowest = ranking[1].candidate.spread(measure).values.first, lowest < highest
    {
      sentences.append(
        "Its lead in \(MetricText.name(measure)) is smaller than the spread over seeds.")
    }
    return sentences
  }

  /// The first ranking metric in which the two best designs differ.
  var decidingMetric: Measure? {
    guard ranking.count > 1 else { return nil }
    return Self.order.first {
      ranking[0].candidate.comparableMedian($0) != ranking[1].candidate.comparableMedian($0)
    }
  }

  private var nearestMiss: String {
    if let entry = open.first, let finding = entry.findings.first(where: { $0.verdict == .unknown })
    {
      return "\(entry.candidate.name) fails no requirement, but \(finding.requirement.text) could "
        + "not be checked: \(entry.explanation(of: finding))."
    }
    func unmet(_ entry: Entry) -> [Finding] { entry.findings.filter { $0.verdict != .holds } }
    let sound = ruledOut.filter { $0.broken == nil }
    guard let nearest = sound.min(by: { unmet($0).count < unmet($1).count }) else {
      return ruledOut.isEmpty
        ? "There are no designs." : "Each failed a promised or expected check."
    }
    let failed = nearest.findings.filter { $0.verdict == .violated }.map(\.requirement.text)
    let tied = sound.count { unmet($0).count == unmet(nearest).count } - 1
    return "\(nearest.candidate.name) misses the fewest"
      + (tied > 0 ? ", tied with \(Phrase.count(tied, "other design"))" : "")
      + ". It fails \(Phrase.list(failed))."
  }

  /// Explains the order of the ranking. An incomplete cost is only a lower bound, so it is not used.
  var rankingRule: String {
    let latency = "p99 latency, then write p99 (medians, before the first fault)"
    let priced = ranking.map(\.candidate).filter { $0.spread(.cost).median != nil }
    let complete = priced.count(where: \.isBillWhole)
    if priced.isEmpty { return "No costs are given, so designs are ranked by \(latency)." }
    if complete == 0 { return "Costs are incomplete, so designs are ranked by \(latency)." }
    let rest = complete < ranking.count ? " Designs without a complete cost come last." : ""
    return "Designs are ranked by monthly cost, then \(latency).\(rest)"
  }

  /// The requirements of all designs. A variant can have its own.
  var requirements: [Requirement] {
    var seen: Set<Requirement.Subject> = []
    return entries.flatMap { $0.findings.map(\.requirement) }.filter {
      seen.insert($0.subject).inserted
    }
  }
}

extension Decision.Entry {
  func finding(for requirement: Requirement) -> Finding? {
    findings.first { $0.requirement.subject == requirement.subject }
  }

  /// The reasons why the design does not pass, each with a seed that shows it.
  var shortcomings: [(text: String, seed: UInt64?)] {
    let check: [(text: String, seed: UInt64?)] =
      broken.map { [(Comparison.failure(of: $0), $0.seed)] } ?? []
    return check
      + findings.filter { $0.verdict == verdict && verdict != .holds }.map {
        ("\($0.requirement.text): \(explanation(of: $0))", $0.seed)
      }
  }

  /// Returns the commands that reproduce the shortcomings, one for each seed.
  func replayCommands(file: String) -> [String] {
    shortcomings.compactMap(\.seed).distinct.compactMap {
      candidate.replayCommand(file: file, seed: $0)
    }
  }

  /// Returns "2 of 3 seeds": the runs that violated a requirement.
  func violatingSeeds(_ finding: Finding) -> String {
    let count = candidate.samples.count { finding.requirement.judge($0) == .violated }
    return "\(count) of \(Phrase.count(candidate.samples.count, "seed"))"
  }

  /// The regions that failed. Surviving the loss of one region says nothing about another.
  var failedRegions: [String] { Set(candidate.samples.flatMap(\.outages).map(\.region)).sorted() }

  /// Returns the value on the worst seed, or nil if the requirement has no metric.
  func worstValue(_ finding: Finding) -> String? {
    guard case .figure(let measure, _) = finding.requirement.subject else { return nil }
    return MetricText.value(finding.worst, measure, isBillComplete: candidate.isBillWhole)
  }

  /// Explains why a requirement is violated or unknown.
  func explanation(of finding: Finding) -> String {
    if let obstacle = finding.obstacle { return obstacle }
    guard let seed = finding.seed,
      let sample = candidate.samples.first(where: { $0.seed == seed })
    else { return "" }
    switch finding.requirement.subject {
    case .guarantee: return "violated on seed \(seed)"
    case .survivesRegion:
      let stuck = sample.outages.compactMap { outage -> String? in
        let places = outage.writesBack.filter { $0.after == nil }.map(\.place)
        return places.isEmpty ? nil : "\(Phrase.list(places)) while \(outage.region) was down"
      }
      return
        "on seed \(seed), some keys were unavailable in \(stuck.joined(separator: ", and in "))"
    case .figure(let measure, _):
      let value = MetricText.value(sample[measure], measure, isBillComplete: candidate.isBillWhole)
      let worst = worstValue(finding) ?? value
      return "\(value) on seed \(seed)" + (worst == value ? "" : " (worst seed: \(worst))")
    }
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
