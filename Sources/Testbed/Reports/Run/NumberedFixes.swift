// Lists the fixes of a report's designs. A fix that several designs share gets one number, one row and one paragraph.

import Analysis
import Experiments
import ScenarioFile
import Support

struct NumberedFixes {
  /// A fix of one design.
  private struct Entry {
    /// The design's position in the report.
    let design: Int
    let harmed: Run
    let remedy: Remedy

    /// Two fixes are the same if they lead to the same design of the file, or to the same run.
    var identity: String { remedy.rules?.design ?? remedy.run.digest }
  }

  private let designs: [(run: Run, search: FixSearch?)]
  /// The fixes that are no design of the file, each with the designs that it fixes.
  private let numbered: [[Entry]]
  /// The fixes that the file already has as a design.
  private let named: [Entry]

  init(_ designs: [(run: Run, search: FixSearch?)]) {
    self.designs = designs
    let all: [Entry] = designs.enumerated().flatMap { index, design -> [Entry] in
      guard let remedy = design.search?.remedy else { return [] }
      return ([remedy] + remedy.alternatives).map {
        Entry(design: index, harmed: design.run, remedy: $0)
      }
    }
    numbered = all.filter { $0.remedy.rules?.design == nil }.grouped(by: \.identity)
    named = all.filter { $0.remedy.rules?.design != nil }
  }

  private func number(_ index: Int) -> String { numbered.count == 1 ? "" : " \(index + 1)" }

  /// For each design, the runs that get a row below it.
  var rows: [[(label: String, run: Run)]] {
    designs.indices.map { design in
      numbered.indices.filter { numbered[$0][0].design == design }.map {
        ("fix" + number($0), numbered[$0][0].remedy.run)
      }
    }
  }

  var section: Document.Section {
    let missing: [String] = FixSearch.notes(
      for: designs.compactMap { run, search in search.map { (run: run, search: $0) } })
    let blocks: [Document.Block] =
      [.list(sentencesOnNamed)] + numbered.indices.flatMap(blocks) + [.list(results + missing)]
    return Document.Section("", .main, blocks.allSatisfy(\.isEmpty) ? [] : [.gap] + blocks)
  }

  /// A sentence for each group of designs that the same designs of the file fix.
  private var sentencesOnNamed: [String] {
    named.grouped(by: \.design).grouped { $0.map(\.identity) }.map { alike in
      let fixes: [String] = alike[0].map { "\"\($0.identity)\"" }.distinct
      let names: String = Phrase.list(alike.map { $0[0].harmed.designName })
      return "Fix for \(names): the design \(Phrase.list(fixes, conjunction: "or"))."
    }
  }

  private func blocks(ofFix index: Int) -> [Document.Block] {
    let entries: [Entry] = numbered[index]
    // The command of a fix names its design with `--variant`. A change of the SQL alone has no command.
    let hasCommand: Bool = entries[0].remedy.changes.contains { $0.rewrite == nil }
    let names: String = Phrase.list(entries.map(\.harmed.designName).distinct)
    let namesDesigns: Bool = entries.count > 1 || !hasCommand && designs.count > 1
    let label: String = "Fix\(number(index))" + (namesDesigns ? " for \(names)" : "")
    return entries[0].remedy.blocks(label, after: entries[0].harmed)
  }

  /// How the fixes were tested.
  private var results: [String] {
    let groups: [[Int]] = Array(numbered.indices).grouped { numbered[$0][0].remedy.result }
    return groups.map { group in
      let numbers: String = "fix \(Phrase.list(group.map { "\($0 + 1)" }, conjunction: "or"))"
      let subject: String = groups.count > 1 ? numbers : group.count > 1 ? "each fix" : "the fix"
      return "With \(subject) \(numbered[group[0]][0].remedy.result)."
    }
  }
}
