// The report of `explore`: one table for all designs, one counterexample, and what the searches covered.

import Checking
import Support

/// What the search of one design found, whether it ran SQL or a strategy's messages.
package struct SearchedDesign {
  let name: String
  let verdict: Validity
  /// What was searched, such as "2 transactions".
  let scope: String
  /// The design's row in the table of all designs.
  let result: Document.Cell
  /// A table that says more than that row. It replaces the table of all designs if there is only this one.
  var table: Document.Block?
  /// For each violation, its sentence and the steps that show it.
  let counterexamples: [Document.Block]
  let replay: String?
  /// The sentences on which the verdict rests.
  let coverage: [String]
  var advice: [String] = []
  var details: [Document.Block] = []
}

package struct SearchReport {
  private let scenario: String
  private let designs: [SearchedDesign]

  package init(_ scenario: String, _ designs: [SearchedDesign]) {
    precondition(!designs.isEmpty, "a report needs a design")
    (self.scenario, self.designs) = (scenario, designs)
  }

  package var verdict: Validity { designs.map(\.verdict).reduce(.holds, max) }

  package var document: Document {
    let featured: Int? =
      designs.firstIndex { $0.verdict == .violated }
      ?? designs.firstIndex { !$0.counterexamples.isEmpty }
    let example: [Document.Block] =
      featured.map { Array(designs[$0].counterexamples.prefix(1)) } ?? []
    let unsettled: [SearchedDesign] = designs.filter { $0.counterexamples.isEmpty }
    let sections: [Document.Section] = [
      .init("", .main, [table]), .init("", .main, [.gap] + example).ranked(2),
      .init("", .main, [.gap, .list(sentences(\.coverage, of: unsettled))]),
      .init("", .main, [.list(sentences(\.advice, of: designs))]).ranked(1),
    ]
    let name: String =
      designs.count == 1 && designs[0].name != scenario ? " / \(designs[0].name)" : ""
    var document = Document(
      title: "\(scenario): search", headline: "", verdict: verdict,
      sections: sections + designs.indices.map { details(of: $0, isFeatured: $0 == featured) },
      scope: "\(scenario)\(name): \(Phrase.list(designs.map(\.scope).distinct))")
    document.replay = featured.flatMap { designs[$0].replay }
    document.conclusion = conclusion.pointing(to: "--details")
    document.limitLines(to: 24, designs: designs.count)
    return document
  }

  private var table: Document.Block {
    if designs.count == 1, let own = designs[0].table { return .group("", [own]) }
    let rows: [[Document.Cell]] = designs.map { [Document.Cell($0.name), $0.result.marked] }
    return .group("", [.table(head: ["design", "result"], rows: rows)])
  }

  /// Each sentence once, with the names of its designs unless all have it.
  private func sentences(_ own: (SearchedDesign) -> [String], of chosen: [SearchedDesign])
    -> [String]
  {
    chosen.flatMap(own).distinct.map { sentence in
      let names: [String] = chosen.filter { own($0).contains(sentence) }.map(\.name)
      return names.count == designs.count ? sentence : "\(Phrase.list(names)): \(sentence)"
    }
  }

  private func details(of index: Int, isFeatured: Bool) -> Document.Section {
    let design: SearchedDesign = designs[index]
    let parts: [[Document.Block]] = [
      designs.count > 1 ? [design.table].compactMap(\.self) : [],
      Array(design.counterexamples.dropFirst(isFeatured ? 1 : 0)),
      [.list(design.counterexamples.isEmpty ? [] : design.coverage)], design.details,
      [.code(isFeatured ? [] : [design.replay].compactMap(\.self).map { "replay: " + $0 })],
    ]
    return Document.Section(design.name, .detail, parts.flatMap(\.self))
  }

  private var conclusion: Conclusion {
    let count: Int = designs.count { $0.verdict == verdict }
    let subject: String = designs.count == 1 ? "the design" : "\(count) of \(designs.count) designs"
    let isExpected: Bool = designs.contains { !$0.counterexamples.isEmpty }
    let reason: String =
      switch verdict {
      case .violated: "\(subject) can break a rule"
      case .unknown: "the search of \(subject) is incomplete"
      case .holds: isExpected ? "the scenario expects the violations" : "the search broke no rule"
      }
    var conclusion: Conclusion = Conclusion(verdict, because: reason)
    conclusion.showsHarm = isExpected
    return conclusion
  }
}
