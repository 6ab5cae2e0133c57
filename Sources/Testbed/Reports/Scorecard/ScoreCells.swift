// The cells of a design's row in the scorecard.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

extension DesignScore {
  /// " in 2 of 5", or nothing if it was so in every run.
  private func briefShare(_ count: Int) -> String {
    count == runs ? "" : " in \(grouped(count)) of \(grouped(runs))"
  }

  /// Nothing bad was found, which counts only if a run was conclusive.
  var cellWithoutFinding: Document.Cell {
    conclusiveRuns > 0 ? Document.Cell("✓", .holds) : Document.Cell("?", .unknown)
  }

  func cell(rule name: String) -> Document.Cell {
    guard let rule = self[rule: name] else { return Document.Cell("-") }
    let runs = rule.runs[rule.verdict].map(briefShare) ?? ""
    switch rule.verdict {
    case .holds: return Document.Cell("✓", .holds)
    case .unknown:
      return Document.Cell(rule.reading?.course == .sampled ? "✓ at end" : "?\(runs)", .unknown)
    case .violated:
      guard rule.brokenRuns > 0 else { return Document.Cell("✗ by search", .violated) }
      let runs: String = briefShare(rule.brokenRuns)
      let value = rule.reading?.labelledValue.map { " " + $0 } ?? ""
      let length = rule.reading?.seconds.map { " for \(timeText($0))" } ?? ""
      return Document.Cell("✗\(value)\(length)\(runs)", .violated)
    }
  }

  var writesCell: Document.Cell { writesCell(hasTotal: true) }

  func writesCell(hasTotal: Bool) -> Document.Cell {
    let all = acknowledged.flatMap { hasTotal ? " of \(grouped($0))" : nil } ?? ""
    if lost.count > 0 { return Document.Cell("✗ \(grouped(lost.count))\(all) lost", .violated) }
    if uncountedLoss != nil { return Document.Cell("✗ lost", .violated) }
    if hasMoreLostUpdates {
      return Document.Cell("! \(Phrase.count(lostUpdates.count, "update")) lost", .unknown)
    }
    if discarded.count > 0 {
      return Document.Cell("! \(grouped(discarded.count))\(all) discarded", .unknown)
    }
    if hasUnknownWrites { return Document.Cell("?\(briefShare(unknownLosses.runs))", .unknown) }
    return acknowledged == 0 ? Document.Cell("none") : cellWithoutFinding
  }

  func cell(_ measure: Measure) -> Document.Cell {
    Document.Cell(Self.text(of: spread(measure), measure) ?? "-")
  }

  var availabilityCell: Document.Cell {
    let text: String? = Self.text(of: spread(.availability), .availability)
    guard lostService != nil || tied.count > 0 else { return Document.Cell(text ?? "-") }
    if endlessLosses.runs > 0 { return Document.Cell("✗ \(text ?? "not always")", .violated) }
    return Document.Cell("! \(text ?? "not always")", Harm.Kind.lostService.severity)
  }

  var recoveryCell: Document.Cell { recoveryCell(spread(.rto), strandedRuns: stranded.runs) }

  /// The RTO without the clients that cannot leave a lost region.
  var otherRecoveryCell: Document.Cell {
    recoveryCell(Spread(otherRecoveries), strandedRuns: runsWithOthersStranded)
  }

  private func recoveryCell(_ times: Spread, strandedRuns: Int) -> Document.Cell {
    if strandedRuns > 0 { return Document.Cell("✗ never\(briefShare(strandedRuns))", .violated) }
    return Self.text(of: times, .rto).map { Document.Cell($0) }
      ?? (hasFaults ? Document.Cell("?", .unknown) : Document.Cell("-"))
  }

  /// The median, and beside it the worst value if that is over 1.5 times as bad.
  private static func text(of spread: Spread, _ measure: Measure) -> String? {
    guard let median = spread.median,
      let worst = measure.isBetterHigher ? spread.values.first : spread.values.last
    else { return nil }
    func cost(_ value: Double) -> Double {
      measure.unit == .share ? 1 - value : measure.isBetterHigher ? 1 / value : value
    }
    let (usual, bad) = (measure.text(median), measure.text(worst))
    return cost(worst) > 1.5 * cost(median) && usual != bad ? "\(usual), worst \(bad)" : usual
  }
}

extension Reading {
  /// Such as "7 rows" or "value 790".
  fileprivate var labelledValue: String? {
    guard let text = value?.oneLine.cut(to: 16), let countsRows else {
      return value?.oneLine.cut(to: 16)
    }
    return countsRows ? "\(text) \(text == "1" ? "row" : "rows")" : "value \(text)"
  }
}
