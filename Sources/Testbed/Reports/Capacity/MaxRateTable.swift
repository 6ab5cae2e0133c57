// The table of `curve --max-rate`, with one row for each design, and the sentences that explain its cells.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension MaxRateReport {
  var table: Document.Block {
    let head: [String] = [
      "design", "rules", "lost writes", "highest rate", "commits", "p99", "bottleneck",
      "after a loss",
    ]
    return .table(head: head, rows: results.map(\.cells))
  }

  /// The reasons for the cells that show harm, or that have no rate.
  var remarks: [String] {
    func sentences(_ clause: (MaxRate) -> String?) -> [String] {
      results.compactMap(clause).distinct.map { text in
        "\(Phrase.list(results.filter { clause($0) == text }.map(\.design.name))): \(text)."
      }
    }
    return sentences(\.ruleClause) + sentences(\.lossClause) + sentences(\.missingRateClause)
      + sentences(\.shortRunClause)
  }
}

extension MaxRate {
  var ownScore: DesignScore { DesignScore(design.name, [rules.ownRun]) }

  /// Whether every rule held, and no acknowledged write was lost.
  var isSafe: Bool { rules.verdict == .holds && ownScore.writesCell.verdict != .violated }

  fileprivate var cells: [Document.Cell] {
    let load: SteadyLoad? = allRegions.load
    let commits: String? = allRegions.commitsPerSecond.map { Self.number(roundedFrom: $0) }
    let texts: [String?] = [
      allRegions.cellText, commits, load?[.p99].map(timeText), allRegions.bottleneck?.resource,
      (afterWorstLoss ?? afterLoss.first)?.cellText,
    ]
    return [Document.Cell(design.name), rulesCell.marked, ownScore.writesCell(.terse).marked]
      + texts.map { Document.Cell($0 ?? "-") }
  }

  private var rulesCell: Document.Cell {
    guard rules.exist else { return Document.Cell("-") }
    return switch rules.verdict {
    case .holds: Document.Cell("✓", .holds)
    case .unknown: Document.Cell("?", .unknown)
    case .violated: Document.Cell("✗ \(rules.broken.count)", .violated)
    }
  }

  /// Returns a rate without its unit, in the three digits that its sampling error allows.
  fileprivate static func number(roundedFrom rate: Double) -> String {
    var unit: Double = 0.01
    while rate >= 1_000 * unit { unit *= 10 }
    return String(text((rate / unit).rounded() * unit).dropLast("/s".count))
  }

  fileprivate var ruleClause: String? {
    guard rules.verdict != .holds else { return nil }
    let names: [String] = rules.broken.isEmpty ? rules.unknown : rules.broken
    let verb: String = rules.broken.isEmpty ? "could not be checked for" : "broke"
    return "\(verb) \(Phrase.list(names.map { "\"\($0)\"" }, most: 2))"
  }

  fileprivate var lossClause: String? {
    let score: DesignScore = ownScore
    if score.lost.count > 0 {
      return
        "lost \(Phrase.count(score.lost.count, "acknowledged write")) in the scenario's own run"
    }
    guard score.hasMoreLostUpdates || score.discarded.count > 0 else { return nil }
    return "concurrent writes replaced each other (!)"
  }

  fileprivate var missingRateClause: String? {
    guard allRegions.hasRate else { return allRegions.reason }
    if let worst = afterWorstLoss, !worst.hasRate, let region = worst.lostRegion {
      return "without \(region), \(worst.isOutage ? "the service does not return" : worst.reason)"
    }
    return afterLoss.first { $0.perSecond == nil }.map { "\($0.state), \($0.reason)" }
  }

  fileprivate var shortRunClause: String? {
    allRegions.shortRuns.flatMap { runs in
      guard allRegions.hasRate else { return nil }
      return
        "\(runs.transaction) stops committing after about \(grouped(runs.requests)) requests, so the runs end there, "
        + "and each starts with fresh data"
    }
  }
}

extension MaxRate.Estimate {
  var hasRate: Bool { perSecond ?? 0 > 0 }

  /// The requests a second that succeed at the highest rate.
  var commitsPerSecond: Double? { load.flatMap { load in perSecond.map { $0 * load.committed } } }

  /// The rate without its unit, or a word for why there is none.
  fileprivate var cellText: String {
    guard let perSecond else { return "unknown" }
    guard perSecond > 0 else {
      return isOutage ? "outage" : bottleneck == .aborts ? "aborts" : "slow"
    }
    let sign: String = confirmedPerSecond != nil ? "~" : isLowerBound ? "≥" : ""
    return sign + MaxRate.number(roundedFrom: perSecond)
  }
}
