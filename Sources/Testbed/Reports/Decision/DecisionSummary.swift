// A decision in sentences: the recommendation, its reason, and the result of each requirement.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension Decision {
  /// Holds if a design is recommended, and is violated if all are ruled out.
  package var verdict: Validity {
    winner != nil ? .holds : open.isEmpty && ranking.isEmpty ? .violated : .unknown
  }

  /// The recommendation in one sentence.
  var headline: String {
    if let winner {
      let others: String = Phrase.list(tied.map(\.name))
      let tie: String = winner.medianBill == nil ? "tied" : "tied on cost"
      let restsOnSize: Bool = ([winner] + tied).contains {
        $0.medianBill?.items.contains(where: \.isEstimatedSize) == true
      }
      let advice: String = restsOnSize ? ", while cost.database-size is an estimate" : ""
      return "Recommended: \(winner.name)."
        + (tied.isEmpty ? "" : " It is \(tie) with \(others)\(advice).")
    }
    if !ranking.isEmpty { return "Inconclusive: a missing price decides which design is cheapest." }
    return open.isEmpty
      ? "No design meets every rule."
      : "Inconclusive: no design is known to meet every rule."
  }

  var conclusion: Conclusion {
    let count: String = "\(ranking.count) of \(Phrase.count(entries.count, "design"))"
    let reason: String =
      switch verdict {
      case .holds: "\(count) \(ranking.count == 1 ? "meets" : "meet") every rule"
      case .violated: entries.count == 1 ? "the design is ruled out" : "every design is ruled out"
      case .unknown: ranking.isEmpty ? "the evidence is incomplete" : "a price is missing"
      }
    return Conclusion(verdict, because: reason).pointing(to: "--details, --html FILE")
  }

  /// Explains the headline.
  var reason: String {
    if let rival = unpricedRival {
      return "\(Phrase.list(ranking.map(\.candidate.name))) meet every rule. \(rival.name) "
        + "costs \(MetricText.median(.cost, of: rival)), with items \(rival.medianBill?.gaps ?? "")."
    }
    guard let winner else { return nearestMiss }
    guard ranking.count > 1 else {
      let verb = open.isEmpty ? "that meets" : "known to meet"
      return entries.count == 1
        ? "It meets every rule in every run."
        : "It is the only one of \(entries.count) designs \(verb) every rule."
    }
    let passing = "the \(ranking.count) designs that meet every rule"
    let second = ranking[1].candidate
    let (cost, otherCost) = (
      MetricText.median(.cost, of: winner), MetricText.median(.cost, of: second)
    )
    guard let measure = decidingMetric, let value = winner.spread(measure).median else {
      return winner.medianBill == nil
        ? "It ties for first among \(passing), and precedes \(second.name) by name."
        : "Its bill ties with that of \(second.name) (\(cost) and \(otherCost) a month), and so "
          + "does its latency. Choose between them on other grounds."
    }
    let name = MetricText.name(measure)
    guard let other = second.spread(measure).median else {
      return "Of \(passing), it is the only one with a known \(name) (\(measure.text(value)))."
    }
    if measure == .cost {
      return "It is the cheapest of \(passing): \(cost) a month, against \(otherCost) for "
        + "\(second.name)."
    }
    let values = "\(measure.text(value)), against \(measure.text(other))"
    guard winner.medianBill != nil else {
      return "It has the lowest \(name) of \(passing): \(values) for \(second.name)."
    }
    return
      "Its bill ties with that of \(second.name) (\(cost) and \(otherCost) a month), and it has "
      + "the lower \(name): \(values)."
  }

  /// What the recommended design's neighbours in price would save or add, in money and in recovery time.
  var tradeOffs: [String] {
    func worstRTO(_ design: Candidate) -> Double? { design.spread(.rto).values.last }
    guard let winner, let cost = winner.spread(.cost).median, let rto = worstRTO(winner),
      rto.isFinite
    else { return [] }
    let others = entries.filter { $0.flaws.isEmpty }.compactMap {
      entry -> (entry: Entry, cost: Double, rto: Double)? in
      guard let cost = entry.candidate.spread(.cost).median, let rto = worstRTO(entry.candidate)
      else { return nil }
      return (entry, cost, rto)
    }
    let cheaper = others.filter {
      $0.cost < cost && $0.rto > rto * 1.05 && !Self.haveEqualCost($0.entry.candidate, winner)
    }.max { $0.cost < $1.cost }
      .map {
        "It costs \(moneyText(cost - $0.cost)) a month more than \($0.entry.candidate.name), "
          + ($0.rto.isFinite
            ? "for \(Measure.rto.text($0.rto - rto)) less RTO." : "which does not recover.")
      }
    let faster = others.filter {
      $0.entry.verdict == .holds && $0.cost > cost && $0.rto * 1.05 < rto
    }
    .min { $0.cost < $1.cost }.map {
      "For \($0.entry.candidate.isBillWhole ? "" : "at least ")\(moneyText($0.cost - cost)) more, \($0.entry.candidate.name) has \(Measure.rto.text(rto - $0.rto)) less RTO."
    }
    return [cheaper, faster].compactMap(\.self)
  }

  /// What the recommended design risks although it meets the requirements, and how close the ranking is.
  var reservations: [String] {
    guard let winner else { return [] }
    var sentences: [String] = []
    let runs = winner.allSamples.filter { $0.evidence.cell?.faults != .contention }
    let lost = runs.spread(.lostAcknowledgedWrites).values.last ?? 0
    let exposure = runs.spread(.rpoExposure).values.last ?? 0
    if lost > 0 {
      sentences.append(
        "\(winner.name) loses up to \(Phrase.count(Int(lost), "acknowledged write")) in a failure, "
          + "which the rules allow.")
    } else if exposure > 0 {
      sentences.append(
        "\(winner.name) can lose the writes of the last \(Measure.rpo.text(exposure)), which the "
          + "rules allow.")
    }
    if let share = runs.map(\.evidence.refusedShare).max(), share > 0.05 {
      sentences.append("It refuses or aborts up to \(percentText(share)) of the requests.")
    }

    if let bill = winner.medianBill, !bill.isComplete {
      sentences.append("Its bill is a lower bound, with items \(bill.gaps).")
    }
    let cheaper = open.map(\.candidate).filter {
      $0.spread(.cost).median ?? .infinity < winner.spread(.cost).median ?? 0
        && !Self.haveEqualCost($0, winner)
    }
    if !cheaper.isEmpty {
      sentences.append("Inconclusive, and may be cheaper: \(Phrase.list(cheaper.map(\.name))).")
    }
    if let measure = decidingMetric, let highest = winner.spread(measure).values.last,
      let lowest = ranking[1].candidate.spread(measure).values.first, lowest < highest
    {
      sentences.append(
        "Its lead in \(MetricText.name(measure)) is smaller than the spread over seeds.")
    }
    return sentences
  }

  /// The first ranking metric in which the two best designs differ by more than its error.
  var decidingMetric: Measure? {
    guard ranking.count > 1 else { return nil }
    let (first, second) = (ranking[0].candidate, ranking[1].candidate)
    return Self.haveEqualCost(first, second) ? Self.latency(separating: first, second) : .cost
  }

  private var nearestMiss: String {
    guard let nearest else {
      return ruledOut.isEmpty
        ? "There are no designs."
        : "No rule can be relaxed to help: "
          + ruledOut.compactMap { entry in
            entry.shortcomings.first.map { "\(entry.candidate.name) \($0.text)" }
          }.joined(separator: "; ") + "."
    }
    let name = nearest.candidate.name
    guard nearest.verdict == .violated else {
      let unknown = nearest.findings.filter { $0.verdict == .unknown }.map(\.requirement.text)
      return "\(name) breaks no rule, but "
        + (unknown.isEmpty
          ? (nearest.gaps.isEmpty
            ? "a run could not be simulated." : "it has a gap in its evidence.")
          : "its result for \(Phrase.list(unknown)) is unknown.")
    }
    let unknown = nearest.findings.filter { $0.verdict == .unknown }.map(\.requirement.text)
    return "The nearest is \(name). \(nearest.causes(subject: "It"))"
      + (unknown.isEmpty ? "" : " Its result for \(Phrase.list(unknown)) is unknown.")
  }

  /// Explains the order of the ranking.
  var rankingRule: String {
    let latency = "p99 latency, then write p99 (before the first fault), if they differ by over 5 %"
    return ranking.contains { $0.candidate.medianBill != nil }
      ? "Designs are ranked by monthly cost. The error that two bills share cancels, and a difference "
        + "within the rest is decided by \(latency)."
      : "No costs are given, so designs are ranked by \(latency)."
  }

  /// The requirements of all designs. A variant can have its own.
  var requirements: [Requirement] {
    var seen: Set<String> = []
    return entries.flatMap { $0.findings.map(\.requirement) }.filter {
      seen.insert($0.text).inserted
    }
  }

  /// The designs that pass in their order, then the undecided ones, then those that are ruled out.
  var ordered: [Entry] { ranking + open + ruledOut }
}
