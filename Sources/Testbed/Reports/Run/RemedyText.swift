// Words the fix for a design's lost writes or broken rules. Its row in the scorecard has its price.

import Analysis
import Experiments
import ScenarioFile
import Simulation
import Support

extension Remedy {
  /// The arguments to add to the replay command of the harmed run, the diff of the SQL, and what the fix needs.
  ///
  /// - Parameter label: Such as "Fix 2".
  func blocks(_ label: String, after harmed: Run) -> [Document.Block] {
    let means: String =
      writingRegion != nil
      ? ", with one writing region"
      : needsHomes ? ", with homes" : replacedProduct != nil ? ", with another product" : ""
    let hasSettings: Bool = changes.contains { $0.rewrite == nil }
    var blocks: [Document.Block] =
      hasSettings ? [.paragraph(command(label + means, after: harmed))] : []
    if let repair {
      let advice: String = repair.isAdvice ? ", as tested advice" : ""
      let subject: String = (hasSettings ? "  And in the SQL" : label) + advice
      blocks += [.paragraph("\(subject): \(repair.summary)."), repair.diffBlock]
    }
    let needs: String = (demands + caveats(after: harmed)).joined(separator: " ")
    return blocks + [.paragraph(needs.isEmpty ? "" : "  " + needs), .note(ifLocal ?? "")]
  }

  /// For a fix with homes, its price if no call has to travel.
  var ifLocal: String? {
    localRun.map { run in
      let score: DesignScore = DesignScore(run)
      let recovery: String = score.hasFaults ? ", and the RTO \(score.recoveryCell().text)" : ""
      return
        "If every call came from its home, the write p99 would be \(score.cell(.writeP99).text)\(recovery)."
    }
  }

  /// What the fix needs of the application and of the product.
  var demands: [String] {
    let routing: String? =
      writingRegion.map { "The application must send those transactions to \($0)." }
      ?? (needsHomes ? "The application must send each call to the home of its key." : nil)
    return [
      routing,
      needsRetries
        ? "The application must retry a transaction after a serialization failure." : nil,
      replacedProduct.map { "This fix needs another product than \($0)." },
      givesUpFailover
        ? "This fix gives up failover, so the design no longer recovers by itself from the loss of a region."
        : nil,
    ].compactMap(\.self) + (repair?.demands ?? [])
  }

  /// A sentence for each setting that the fix removes.
  var removalNotes: [String] {
    removals.distinct.map { "The fix removes \($0.subject) (\($0.reason))." }
  }

  private func caveats(after harmed: Run) -> [String] {
    removalNotes + ExpectationsAfterFix(run, after: harmed).unmet
  }

  private func command(_ label: String, after harmed: Run) -> String {
    // Other variants may not know these options.
    let variant = harmed.variant.map { ["--variant", $0] } ?? []
    return "\(label): "
      + ReplayLine.joined(variant + overrides(after: harmed).filter { $0.rewrite == nil }.arguments)
  }

  /// The changes, and those that remove the predictions of the harm from `expect:`.
  package func overrides(after harmed: Run) -> [DesignChange] {
    let outdated: [String] = ExpectationsAfterFix(run, after: harmed).outdated
    guard !outdated.isEmpty,
      let expect = harmed.origin[0].source.changed(by: changes.texts, Problems())["expect"]
    else { return changes }
    let rest: Setting = expect.without(outdated + expect.entries.filter(\.value.isNull).map(\.name))
    // The path of `--set` cannot have a name with these characters.
    let isWhole: Bool = rest.entries.isEmpty || outdated.joined().contains { ".=".contains($0) }
    guard isWhole else { return changes + outdated.map(DesignChange.dropExpectation) }
    return changes.filter { !$0.dropsExpectation } + [.setting("expect", value: rest.flow)]
  }

  /// What the run with the fix showed.
  var effect: String { "With the fix \(result)." }

  /// The same as the end of a sentence.
  var result: String {
    guard let rules else { return "no write was lost" }
    let test: String =
      switch rules.evidence {
      case .search: ", and a search found no conflict"
      case .seeds(let count): " on \(count) seeds"
      }
    guard let rest = DesignScore(run).harms.compactMap(\.rule).first else {
      let isSampled: Bool = run.checks.contains { $0.verdict.reading?.course == .sampled }
      return "every rule held\(isSampled ? " in the states that were checked" : "")\(test)"
    }
    return "your own rules held\(test), but \"\(rest)\" is still broken"
  }
}

extension FixSearch {
  /// The most failures that a report lists.
  private static let mostFailures: Int = 3

  /// Why the broken rules have no fix, as the end of a sentence.
  package var reasonForNoFix: String? { obstacle?.text }

  /// A sentence on the changes that ran, if there were several.
  private var attempts: String {
    let names: [String] = tried.joined().map { change in
      switch change {
      case .strategy: change.value
      case .sql: "changes of the SQL"
      default: change.path
      }
    }.distinct
    return tried.count < 2 ? "" : " It tried \(tried.count) designs, with \(Phrase.list(names))."
  }

  /// The sentences on the designs without a fix, and on the changes that could not be tested.
  static func notes(for designs: [(run: Run, search: FixSearch)]) -> [String] {
    let groups = designs.filter { $0.search.obstacle != nil }.grouped { $0.search.reasonForNoFix }
    let missing: [String] = groups.map { group in
      "No fix for the broken rules of \(Phrase.list(group.map(\.run.designName))): "
        + "\(group[0].search.reasonForNoFix ?? "").\(group[0].search.attempts)"
    }
    let explained: [String] = designs.compactMap(\.search.obstacle?.reason)
    let failures: [Rejection] = designs.flatMap(\.search.failures).distinct(by: \.reason)
      .filter { !explained.contains($0.reason) }
    let advice: [String] = designs.compactMap(\.search.untestedAdvice).distinct.map {
      "Advice, which was not tested: \($0)."
    }
    return missing + advice
      + failures.prefix(mostFailures).map {
        let hasUsedUpBudget: Bool = $0.changes.isEmpty && $0.isTested
        return
          "\(hasUsedUpBudget ? "A cheaper fix may exist" : "Incomplete search for a fix"): \($0.text)."
      }
  }
}

extension FixSearch.Rejection {
  fileprivate var text: String {
    guard !changes.isEmpty else { return reason }
    let settings: [DesignChange] = changes.filter { $0.rewrite == nil }
    let parts: [String?] = [
      settings.isEmpty ? nil : ReplayLine.joined(settings.arguments),
      settings.count < changes.count ? "a change of the SQL" : nil,
    ]
    let flags: String = parts.compactMap(\.self).joined(separator: " and ")
    return isTested ? "even with \(flags), \(reason)" : "\(flags) could not be tested (\(reason))"
  }
}
