// The cells and sentences of the scorecard, at each value of a curve.

import Analysis
import Checking
import Experiments
import Histories
import Support

/// What happened to each design along an axis.
struct CurveHarm {
  private let axis: Axis
  private let names: [String]
  /// For each design, its score at each value.
  let scores: [[DesignScore]]
  /// All of them in one scorecard, which selects the rules.
  private let scorecard: ScoreTable

  init(_ curve: Curve) {
    axis = curve.axis
    names = curve.lines.map(\.name)
    scores = curve.lines.map { $0.points.map { DesignScore($0) } }
    scorecard = ScoreTable(curve.comparison.name, scores.flatMap(\.self))
  }

  /// Whether any data was harmed.
  var isFound: Bool {
    scores.joined().contains { scorecard.harms(of: $0).contains { $0.kind != .lostService } }
  }

  /// The names of the invariants that a design broke.
  var brokenInvariants: [String] {
    scores.joined().flatMap(\.rules).filter { $0.role == .invariant && $0.verdict == .violated }
      .map(\.name).distinct
  }

  /// The severity of the worst harm to a design's data at one value. Nil if there was none.
  func severity(of design: Int, at value: Int) -> Validity? {
    scorecard.harms(of: scores[design][value]).filter { $0.kind != .lostService }.worst?.severity
  }

  /// A sentence for each harm to a design, at the first value that has it. The worst kind comes first.
  func sentences(of design: Int) -> [String] {
    let all = zip(axis.values, scores[design]).flatMap { value, score in
      scorecard.harms(of: score).map { (value: value, harm: $0, id: [$0.kind.rawValue, $0.rule]) }
    }
    let ordered = Harm.Kind.allCases.flatMap { kind in all.filter { $0.harm.kind == kind } }
    return ordered.map(\.id).distinct.map { id in
      let same = all.filter { $0.id == id }
      let others = same.dropFirst().map(\.value)
      let again = others.isEmpty ? "" : " That also happened at \(Phrase.list(others, most: 6))."
      return "At \(axis.path)=\(same[0].value), \(same[0].harm.sentence)\(again)"
    }
  }

  /// A table for each rule, and one for the writes if any did harm. Each has a row for each value.
  func sections(charts: Markup) -> [Document.Section] {
    func section(_ title: String, _ cell: (DesignScore) -> Document.Cell) -> Document.Section {
      let rows = axis.values.indices.map { row in
        [Document.Cell(axis.values[row])] + scores.map { cell($0[row]).marked }
      }
      return Document.Section(title, .detail, [.table(head: [axis.path] + names, rows: rows)])
    }
    let rules = scorecard.ruleNames.map { name in
      section("Rule \"\(name.oneLine)\"") { $0.cell(rule: name) }
    }
    return Document.Section.figures(["Broken rules": charts]) + rules
      + (isFound ? [section("Acknowledged writes", \.writesCell)] : [])
  }
}
