// The JSON report of one run, as `run --out` writes it. A report from another version can lack any field.

import Analysis
import Checking
import Experiments
import Foundation
import ScenarioFile

/// The fields of a saved report that `serve` reads.
package struct SavedRun: Decodable, Sendable {
  struct Check: Decodable {
    let name: String
    let verdict: String
    let basis: String?
    let expected: String?
    let outcome: String?
    let explanation: String?
    let role: String?
    let finding: StoredFindings.StoredReading?
  }

  struct Requirement: Decodable {
    let requirement: String
    let verdict: String
    let detail: String?
  }

  /// A number, or infinity for the text "never".
  struct Metric: Decodable {
    let value: Double

    init(from decoder: any Decoder) throws {
      value = (try? decoder.singleValueContainer().decode(Double.self)) ?? .infinity
    }
  }

  let kind: String
  let scenario: String?
  package let variant: String?
  let strategy: String?
  package let seed: UInt64?
  let digest: String?
  package let source: RunSource?
  package let wallSeconds: Double?
  let outcome: String?
  let checks: [Check]?
  let requirements: [Requirement]?
  let context: StoredFindings.StoredContext?
  let figures: [String: Metric?]?
  let complaints: [String]?
  /// Version 2 has it also if `figures` does not.
  private let lostAcknowledgedWrites: Double?

  /// Returns nil if the file is not the report of a run.
  package static func read(_ file: URL) -> SavedRun? {
    let run = try? JSONDecoder().decode(SavedRun.self, from: Data(contentsOf: file))
    return run?.kind == "run" ? run : nil
  }

  /// The names of the checks that the run violated.
  package var violatedNames: [String] { violatedChecks.map(\.name) }

  var designName: String { variant ?? strategy ?? "design" }

  var findings: RunFindings {
    var stored: StoredFindings = StoredFindings()
    stored.checks = (checks ?? []).map { check in
      var own: StoredFindings.StoredCheck = .init(
        name: check.name, verdict: check.verdict,
        outcome: Self.validity(of: check.outcome ?? outcome))
      own.role = check.role
      own.basis = check.basis
      own.expectation = check.expected ?? own.expectation
      own.explanation = check.explanation ?? own.explanation
      own.reading = check.finding
      return own
    }
    stored.isBugFree = complaints?.isEmpty != false
    stored.context = context
    stored.metricNames = Set((figures ?? [:]).keys)
    stored.values = (figures ?? [:]).compactMapValues { $0?.value }
    let lost: String = Measure.lostAcknowledgedWrites.name
    stored.values[lost] = stored.values[lost] ?? lostAcknowledgedWrites
    stored.requirements = (requirements ?? []).map {
      RunFindings.Limit(
        name: String($0.requirement.prefix { $0 != " " }), text: $0.requirement,
        verdict: Validity(rawValue: $0.verdict) ?? .unknown, detail: $0.detail)
    }
    return stored.findings
  }

  var score: DesignScore { DesignScore(designName, [findings]) }

  private static func validity(of outcome: String?) -> Validity {
    Validity.allCases.first { $0.outcome == outcome } ?? .unknown
  }

  /// Whether a run repeats this one. The digest does not cover the invariants and expectations, which may have been edited.
  package func matches(_ run: Run) -> Bool {
    let saved = (checks ?? []).map { [$0.name, $0.verdict, $0.finding?.message] }
    let repeated = run.checks.map {
      [
        $0.name, $0.verdict.validity.rawValue,
        $0.subject == .guarantee ? CheckRecord($0).reading.message : nil,
      ]
    }
    // A missed requirement was part of the outcome only if no other design ran.
    let outcomes: [String?] = [run.verdict.outcome, run.asOnlyDesign.verdict.outcome]
    return digest == run.digest && outcomes.contains(outcome) && saved == repeated
  }

  var violatedChecks: [Check] { (checks ?? []).filter { $0.verdict == "violated" } }

  /// The page of a run that cannot be repeated: its scorecard, and the text report that was saved with it.
  func page(named name: String, report: String, more: [Document.Section]) -> String {
    let score: DesignScore = score
    let problems = [
      score.checksVerdict == .holds
        ? nil : "The run's outcome is: \(score.checksVerdict.outcomeText).",
      score.requirementSentence(subject: designName),
    ]
    let note =
      "This page has no charts, because this build could not repeat the run quickly from its scenario file. For the charts, add --html FILE to its replay command."
    let scorecard: ScoreTable = ScoreTable(scenario ?? name, [score])
    var findings: Document.Section = scorecard.findings
    findings.prominence = .main
    var document = Document(
      title: [scenario ?? name, seed.map { "seed \($0)" }].compactMap(\.self).joined(
        separator: ", "),
      headline: problems.compactMap(\.self).joined(separator: " "), verdict: score.overallVerdict,
      sections: [
        scorecard.caveats, findings,
        Document.Section("Saved report", .main, [.note(note), .code([report])]),
      ] + more,
      scope: name)
    document.scorecard = scorecard
    return document.html
  }
}
