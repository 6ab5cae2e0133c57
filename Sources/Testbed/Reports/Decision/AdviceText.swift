// Advice in sentences: the cause first, then a change of the design, and a looser limit last.

import Experiments
import ScenarioFile

extension Decision.Entry {
  /// Names the requirements that the design fails, and their causes.
  ///
  /// - Parameter subject: Starts the first sentence.
  func causes(subject: String) -> String {
    let misses: [String] = missed.map { finding in
      finding.requirement.text + (worstValue(finding).map { " (\($0))" } ?? "")
    }
    let causes: [String] = missed.compactMap { Diagnosis($0, of: candidate).cause }.distinct
    return (["\(subject) fails \(Phrase.list(misses))"] + causes).map { $0 + "." }
      .joined(separator: " ")
  }
}

extension DecisionReport {
  /// The reason for the headline, with the advice for the nearest design.
  var reason: String {
    guard let nearest = decision.nearest, nearest.verdict == .violated, comparison.advice != nil
    else { return decision.reason }
    let advice: String? = advice(for: nearest)
    return "\(decision.reason) \(advice ?? "No change that was tried makes it pass.")"
  }

  /// Says what another design lacks: a cheaper one, or else the next nearest.
  var otherAdvice: [String] {
    let nearest: String? = decision.nearest?.candidate.name
    let names: [String] = (comparison.advice ?? []).map(\.design.name).distinct
    return names.filter { $0 != nearest }.compactMap { name in
      let isCheaper: Bool = decision.winner != nil || name != names.first
      guard let entry = decision.entries.first(where: { $0.candidate.name == name }),
        let advice = advice(for: entry)
      else { return nil }
      return "\(entry.causes(subject: "The \(isCheaper ? "cheaper" : "design") \(name)")) \(advice)"
    }
  }

  private func advice(for entry: Decision.Entry) -> String? {
    let all: [Advice] = (comparison.advice ?? []).filter { $0.design.name == entry.candidate.name }
    let sentences: [String] = all.map { advice in
      let changes: String = ReplayLine.joined(advice.changes.flatMap { ["--set", $0] })
      if advice.loosensRequirements {
        return "It \(all.count > 1 ? "also " : "")passes if you relax the rules: \(changes)."
      }
      let price: String =
        Decision.haveEqualCost(advice.design, entry.candidate)
        ? "" : ", for \(MetricText.median(.cost, of: advice.design)) a month"
      return "It passes with \(changes)\(price)."
    }
    return all.isEmpty ? nil : sentences.joined(separator: " ")
  }

  /// The commands that repeat the tests of the advice.
  var adviceSection: Document.Section {
    let commands: [String] = (comparison.advice ?? []).compactMap(command)
    return Document.Section("To repeat the test of the advice", .detail, [.code(commands)])
  }

  /// Returns nil if the design came from no file.
  func command(testing advice: Advice) -> String? {
    guard !file.isEmpty, let first = comparison.seeds.first else { return nil }
    let count: [String] = comparison.savesSeeds ? [] : ["--seeds", "\(comparison.seeds.count)"]
    return ReplayLine.text("decide", file, advice.design.words + ["--seed", "\(first)"] + count)
  }
}
