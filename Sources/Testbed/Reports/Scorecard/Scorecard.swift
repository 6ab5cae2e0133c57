// The scorecard as data, for programs. `ScoreTable` is the table that reports print.

import Analysis
import Checking
import Experiments
import Foundation
import ScenarioFile
import Support

/// What happened to the data and to the clients of each design, whether or not the scenario expected it.
///
/// A rule that was broken for a time is violated, even if it held in the end.
///
///     let scorecard = try await shop.sweep(seeds: 1...50).scorecard
///     print(scorecard, scorecard.designs[0][.rto].median)
///     try scorecard.require("not oversold")
public struct Scorecard: Sendable, Equatable, Codable, CustomStringConvertible {
  /// One row of a scorecard.
  ///
  ///     let design = run.scorecard.designs[0]
  ///     print(design.name, design.harms, design[.availability].median)
  public struct Design: Sendable, Equatable, Codable {
    /// The name of the variant, or else that of the preset or strategy.
    public let name: String
    /// The number of runs.
    public let runs: Int
    /// A sentence for each harm to the data, and for clients that never recovered. An outage that ended is only a metric.
    public let harms: [String]
    /// The worst harm, or else the first thing that is unknown. Its name is the sentence that says so.
    let outcome: Entry
    let rules: [Entry]
    let metrics: [String: [Amount]]

    /// A metric over the runs. A scorecard has `rto`, `availability`, `writeP99`, `throughput`,
    /// `lostAcknowledgedWrites`, `discardedWrites` and `lostUpdates`. Other metrics have no values.
    public subscript(measure: Measure) -> Spread {
      let known: [Double?] = (metrics[measure.name] ?? []).map(\.value)
      return Spread(known + repeatElement(nil, count: max(0, runs - known.count)))
    }

    /// The worst verdict on an invariant or a guarantee. It is unknown if no run checked it.
    public func verdict(on rule: String) -> Validity {
      rules.first { $0.name == rule }?.verdict ?? .unknown
    }
  }

  /// The error of `require`.
  ///
  ///     do { try scorecard.require() } catch let failure as Scorecard.Failure { print(failure.seed) }
  public struct Failure: LocalizedError, Equatable, CustomStringConvertible {
    /// `violated`, or `unknown` if nothing was violated.
    public let verdict: Validity
    /// The seed of a run that shows it. It is nil if there was no run.
    public let seed: UInt64?
    public let description: String
    /// The same as `description`.
    public var errorDescription: String? { description }
  }

  /// A verdict, with the first seed that has it.
  struct Entry: Sendable, Equatable, Codable {
    let name: String
    let verdict: Validity
    let seed: UInt64?
  }

  /// The rows, in the order of the table.
  public let designs: [Design]
  /// The table and its sentences, as the command line prints them.
  public let description: String

  /// The worst verdict on an invariant or a guarantee over all designs. It is unknown for a name that no run checked.
  public func verdict(on rule: String) -> Validity {
    designs.map { $0.verdict(on: rule) }.max() ?? .unknown
  }

  /// Throws a `Failure` unless each of the rules held in every design. An unknown result fails too.
  ///
  /// Without names, it fails on any of the `harms`, and on anything about the data that is unknown.
  public func require(_ rules: String...) throws {
    let problems: [Entry] = designs.flatMap { design in
      rules.isEmpty ? [design.outcome] : rules.map(design.entry)
    }.filter { $0.verdict != .holds }
    guard !designs.isEmpty else {
      throw Failure(verdict: .unknown, seed: nil, description: "No run finished.")
    }
    guard let worst = problems.first(where: { $0.verdict == .violated }) ?? problems.first
    else { return }
    let lines: [String] = problems.map { problem in
      problem.name.oneLine + (problem.seed.map { " See seed \($0)." } ?? "")
    }
    throw Failure(
      verdict: worst.verdict, seed: worst.seed,
      description: lines.joined(separator: "\n") + "\n\n" + description)
  }
}

extension Scorecard.Design {
  /// The verdict on a rule, with a sentence as its name.
  fileprivate func entry(for rule: String) -> Scorecard.Entry {
    guard let found = rules.first(where: { $0.name == rule }) else {
      let reason: String = unknownName(rule, "rule that was checked", among: rules.map(\.name))
      let end: String = reason.hasSuffix("?") ? "" : "."
      return Scorecard.Entry(
        name: "\(name): \(reason)\(end)", verdict: .unknown, seed: outcome.seed)
    }
    let sentence: String =
      found.verdict == .violated ? "\(name) broke \"\(rule)\"." : "\(name): \"\(rule)\" is unknown."
    return Scorecard.Entry(name: sentence, verdict: found.verdict, seed: found.seed)
  }

  fileprivate init(_ score: DesignScore, in table: ScoreTable, doubt: String?) {
    let found: [Harm] = table.harms(of: score).filter { $0.kind != .lostService }
    (name, runs, harms) = (score.name, score.runs, found.map(\.sentence))
    rules = score.rules.map { rule in
      Scorecard.Entry(
        name: rule.name, verdict: doubt == nil ? rule.verdict : max(rule.verdict, .unknown),
        seed: rule.seed ?? score.firstSeed)
    }
    metrics = Dictionary(
      uniqueKeysWithValues: RunFindings.metrics.map {
        ($0.name, score.spread($0).values.map(Scorecard.Amount.init(value:)))
      })
    let unknown: (text: String, seed: UInt64?)? =
      doubt.map { ($0, score.firstSeed) } ?? score.firstUnknown(among: table.ruleNames)
    outcome =
      found.first.map {
        Scorecard.Entry(
          name: $0.sentence, verdict: .violated, seed: score.seed(of: $0) ?? score.firstSeed)
      }
      ?? Scorecard.Entry(
        name: unknown.map { "\(score.name): \($0.text)." } ?? "No harm was found.",
        verdict: unknown == nil ? .holds : .unknown, seed: unknown?.seed ?? score.firstSeed)
  }
}

extension DesignScore {
  /// Says why the absence of harm proves nothing. Returns nil if it does.
  fileprivate func firstUnknown(among shown: [String]) -> (text: String, seed: UInt64?)? {
    if conclusiveRuns == 0 { return ("no run was conclusive", firstSeed) }
    let open: Rule? = rules.first {
      $0.runs.keys.max() == .unknown && (shown.contains($0.name) || $0.role <= .schema)
    }
    if let open { return ("\"\(open.name)\" is unknown", open.seed) }
    return hasUnknownWrites ? ("the fate of some writes is unknown", unknownLosses.seed) : nil
  }
}

extension Scorecard {
  /// - Parameter doubt: Why no rule can count as held, if that is so.
  init(_ table: ScoreTable, doubt: String? = nil) {
    var table: ScoreTable = table
    table.isClear = table.isClear && doubt == nil
    designs = table.designs.map { Design($0, in: table, doubt: doubt) }
    let warning: [String] = doubt.map { ["Nothing is certain to hold, because \($0)."] } ?? []
    description = (table.lines(TextStyle(width: 80)) + warning).joined(separator: "\n")
  }

  /// The scorecard of runs that were added up.
  package init(_ report: SweepReport, isComplete: Bool) {
    var table: ScoreTable = report.scoreTable
    table.isClear = report.failures == nil
    self.init(table, doubt: isComplete ? Self.doubt(report.complaints) : "runs are missing")
  }

  fileprivate static func doubt(_ complaints: [String]) -> String? {
    complaints.first.map { "a run is unreliable (\($0))" }
  }
}

extension Run {
  /// What happened to the data and to the clients in this run.
  public var scorecard: Scorecard {
    Scorecard(ScoreTable([self]), doubt: Scorecard.doubt(complaints))
  }
}

extension Comparison {
  /// What happened to the data and to the clients of each design, over all seeds and failures.
  public var scorecard: Scorecard { Scorecard(scoreTable, doubt: Scorecard.doubt(complaints)) }
}
