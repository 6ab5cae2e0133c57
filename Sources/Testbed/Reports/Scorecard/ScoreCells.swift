// The cells of a design's row in the scorecard.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

/// How much a cell says. A table takes the longest form with which it fits.
enum CellForm {
  case full
  /// Without totals, durations, numbers of runs and worst values.
  case brief
  /// Only a mark and a number.
  case terse
}

extension DesignScore {
  /// " in 2 of 5", or nothing if it was so in every run.
  private func briefShare(_ count: Int) -> String {
    count == runs ? "" : " in \(grouped(count)) of \(grouped(runs))"
  }

  /// Nothing bad was found, which counts only if a run was conclusive.
  var cellWithoutFinding: Document.Cell {
    conclusiveRuns > 0 ? Document.Cell("✓", .holds) : Document.Cell("?", .unknown)
  }

  func cell(rule name: String, _ form: CellForm = .full) -> Document.Cell {
    guard let rule = self[rule: name] else { return Document.Cell("-") }
    let runs: String = form == .full ? rule.runs[rule.verdict].map(briefShare) ?? "" : ""
    switch rule.verdict {
    case .holds: return Document.Cell("✓", .holds)
    case .unknown:
      return Document.Cell(rule.reading?.course == .sampled ? "✓ at end" : "?\(runs)", .unknown)
    case .violated:
      guard rule.brokenRuns > 0 else { return Document.Cell("✗ by search", .violated) }
      guard form != .terse else { return Document.Cell("✗", .violated) }
      let runs: String = briefShare(rule.brokenRuns)
      let value = rule.reading?.labelledValue.map { " " + $0 } ?? ""
      guard form == .full else {
        return Document.Cell("✗\(value.isEmpty ? runs : value)", .violated)
      }
      let length = rule.reading?.seconds.map { " for \(timeText($0))" } ?? ""
      return Document.Cell("✗\(value)\(length)\(runs)", .violated)
    }
  }

  /// One cell for several rules.
  func cell(rules names: [String]) -> Document.Cell {
    let verdicts: [Validity] = names.compactMap { cell(rule: $0).verdict }
    guard let worst = verdicts.max() else { return Document.Cell("-") }
    let count: String = "\(verdicts.count { $0 == worst }) of \(verdicts.count)"
    return Document.Cell(
      worst == .holds ? "✓" : "\(worst == .violated ? "✗" : "?") \(count)", worst)
  }

  var writesCell: Document.Cell { writesCell(.full) }

  func writesCell(_ form: CellForm) -> Document.Cell {
    let all: String = acknowledged.flatMap { form == .full ? " of \(grouped($0))" : nil } ?? ""
    func cell(_ mark: String, _ count: Int, _ words: String, _ verdict: Validity) -> Document.Cell {
      Document.Cell("\(mark) \(grouped(count))\(form == .terse ? "" : words)", verdict)
    }
    if lost.count > 0 { return cell("✗", lost.count, "\(all) lost", .violated) }
    if uncountedLoss != nil { return Document.Cell("✗ lost", .violated) }
    if hasMoreLostUpdates {
      let noun: String = lostUpdates.count == 1 ? "update" : "updates"
      return cell("!", lostUpdates.count, " \(noun) lost", .unknown)
    }
    if discarded.count > 0 { return cell("!", discarded.count, "\(all) discarded", .unknown) }
    if hasUnknownWrites { return Document.Cell("?\(briefShare(unknownLosses.runs))", .unknown) }
    return acknowledged == 0 ? Document.Cell("none") : cellWithoutFinding
  }

  func cell(_ measure: Measure, _ form: CellForm = .full) -> Document.Cell {
    Document.Cell(Self.text(of: spread(measure), measure, form) ?? "-")
  }

  func availabilityCell(_ form: CellForm) -> Document.Cell {
    let text: String? = Self.text(of: spread(.availability), .availability, form)
    guard lostService != nil || tied.count > 0 else { return Document.Cell(text ?? "-") }
    if endlessLosses.runs > 0 { return Document.Cell("✗ \(text ?? "to the end")", .violated) }
    guard let text else {
      return Document.Cell(MetricText.unmeasured, Harm.Kind.lostService.severity)
    }
    return Document.Cell("! \(text)", Harm.Kind.lostService.severity)
  }

  func recoveryCell(_ form: CellForm = .full) -> Document.Cell {
    recoveryCell(spread(.rto), strandedRuns: stranded.runs, form)
  }

  /// The RTO without the clients that cannot leave a lost region.
  func otherRecoveryCell(_ form: CellForm) -> Document.Cell {
    recoveryCell(Spread(otherRecoveries), strandedRuns: runsWithOthersStranded, form)
  }

  private func recoveryCell(_ times: Spread, strandedRuns: Int, _ form: CellForm) -> Document.Cell {
    if strandedRuns > 0 {
      return Document.Cell("✗ never\(form == .terse ? "" : briefShare(strandedRuns))", .violated)
    }
    return Self.text(of: times, .rto, form).map { Document.Cell($0) }
      ?? (hasFaults ? Document.Cell("?", .unknown) : Document.Cell("-"))
  }

  /// The median. The full form also has the worst value, if that is over 1.5 times as bad.
  private static func text(of spread: Spread, _ measure: Measure, _ form: CellForm) -> String? {
    guard let median = spread.median,
      let worst = measure.isBetterHigher ? spread.values.first : spread.values.last
    else { return nil }
    func cost(_ value: Double) -> Double {
      measure.unit == .share ? 1 - value : measure.isBetterHigher ? 1 / value : value
    }
    let (usual, bad) = (measure.text(median), measure.text(worst))
    let isFarWorse: Bool = cost(worst) > 1.5 * cost(median) && usual != bad
    return form == .full && isFarWorse ? "\(usual), worst \(bad)" : usual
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
