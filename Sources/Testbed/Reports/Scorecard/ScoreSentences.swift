// The sentences below a scorecard. Those that repeat a cell are details, and those that limit the answer are not.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

extension ScoreTable {
  /// What a reader must know to believe the table.
  var caveats: Document.Section {
    Document.Section("", .main, [.list(unknownRules.map(\.text) + notes)])
  }

  /// The cells in words, and how to read them.
  var findings: Document.Section {
    let harms: [String] = sentences.filter { $0.verdict != .holds }.map(\.text)
    let repeated: [String] = unknownRules.map(\.text)
    return Document.Section(
      "Findings", .detail, [.list(harms.filter { !repeated.contains($0) }), .list(footnotes)])
  }

  /// Says how to forbid the worst harm to the data that fails no rule.
  var unforbiddenHarm: Document.Section {
    let advice: [(kind: Harm.Kind, text: String)] = designs.filter { $0.fixLabel == nil }.flatMap {
      design in
      harms(of: design).compactMap { harm in design.advice(against: harm).map { (harm.kind, $0) } }
    }
    let worst: String? = Harm.Kind.allCases.lazy.compactMap { kind in
      advice.first { $0.kind == kind }?.text
    }.first
    return Document.Section("", .summary, worst.map { [.gap, .paragraph($0)] } ?? [])
  }

  func harms(of design: DesignScore) -> [Harm] { design.harms(roles: roles) }

  private var unknownRules: [Cell] {
    designs.flatMap { design in
      ruleNames.compactMap { design[rule: $0] }.filter { $0.runs.keys.max() == .unknown }.map {
        let runs: String = design.share($0.runs[.unknown] ?? 0)
        return Cell("\(design.name): \"\($0.name)\" is unknown\(runs)\($0.clause)", .unknown)
      }
    }
  }

  /// A sentence for each harm and for each rule that could not be checked, or else one that says that there was no harm.
  var sentences: [Cell] {
    let names = ruleNames
    let own: [Cell] = designs.flatMap(harms).filter { $0.shared == nil && $0.kind != .lostService }
      .map { Cell($0.sentence, $0.kind.severity) }
    let all: [Cell] = own.distinct(by: \.text) + unknownRules + sharedHarms + lostService
    let isClear: Bool = designs.allSatisfy { $0.overallVerdict == .holds && $0.conclusiveRuns > 0 }
    guard all.isEmpty, isClear, isComplete else { return all }
    let facts = [
      names.isEmpty ? nil : names.count == 1 ? "\"\(names[0])\" held" : "every rule held",
      designs.allSatisfy { $0.unknownLosses.runs == 0 } ? "no acknowledged write was lost" : nil,
    ].compactMap(\.self)
    let detail = facts.isEmpty ? "" : ": " + facts.joined(separator: ", and ")
    return designs.isEmpty ? [] : [Cell("No harm was found\(detail).", .holds)]
  }

  /// The names of some designs, or nil if they are all.
  private func subject(_ applies: (DesignScore) -> Bool) -> String? {
    designs.allSatisfy(applies) ? nil : Phrase.list(designs.filter(applies).map(\.name))
  }

  private var sharedHarms: [Cell] {
    designs.flatMap(harms).filter { $0.shared != nil }.distinct(by: \.shared).map { harm in
      let names: String? = subject { harms(of: $0).contains { $0.shared == harm.shared } }
      return Cell((names.map { "\($0): " } ?? "") + (harm.shared ?? ""), harm.kind.severity)
    }
  }

  /// A sentence for each group of designs that lost service alike.
  private var lostService: [Cell] {
    var groups: [(loss: LostService, designs: [DesignScore])] = []
    for design in designs {
      guard let loss = design.lostService else { continue }
      let index: Int? = groups.firstIndex {
        $0.designs[0].share($0.designs[0].runsWithLostService)
          == design.share(design.runsWithLostService) && $0.loss.joined(with: loss) != nil
      }
      if let index, let both = groups[index].loss.joined(with: loss) {
        groups[index] = (both, groups[index].designs + [design])
      } else {
        groups.append((loss, [design]))
      }
    }
    return groups.map { loss, members in
      let names: String? = members.count == designs.count ? nil : Phrase.list(members.map(\.name))
      return Cell(members[0].sentence(on: loss, of: names), Harm.Kind.lostService.severity)
    }
  }

  /// The remarks and assumptions. Each is there once, however many designs share it.
  var notes: [String] {
    func labelled(_ text: String, _ applies: (DesignScore) -> Bool) -> String {
      subject(applies).map { "\($0): \(text)" } ?? text.prefix(1).uppercased() + text.dropFirst()
    }
    let remarks = designs.flatMap { $0.remarks + $0.recoveryRemarks }.distinct.map { text in
      let applies = { (design: DesignScore) in
        (design.remarks + design.recoveryRemarks).contains(text)
      }
      let isOfSeveral = designs.contains { applies($0) && $0.runs > 1 }
      return labelled(isOfSeveral ? "in at least one run, \(text)" : text, applies)
    }
    let assumptions = designs.flatMap(\.assumptions).distinct.map { text in
      labelled(text) { $0.assumptions.contains(text) }
    }
    let broken = designs.flatMap { $0.brokenAssumptions.keys.sorted() }.distinct.map { text in
      labelled("an assumption broke, which can excuse a violation: \(text).") {
        $0.brokenAssumptions[text] != nil
      }
    }
    let isUnmeasured = { (design: DesignScore) in
      design.hasFaults && design.stranded.count == 0 && design.median(.rto) == nil
        && design.recoveryRemarks.isEmpty
    }
    let lacksRemarkOnWrites = { (design: DesignScore) in
      design.hasUnknownWrites && !design.explainsUnknownWrites && design.acknowledged != 0
    }
    let hasNoWrites = { (design: DesignScore) in design.hasUnknownWrites && design.acknowledged == 0
    }
    let unknown = [
      ("\(RunFindings.unknownWrites).", lacksRemarkOnWrites),
      ("no write was acknowledged.", hasNoWrites),
      ("recovery was not measured.", isUnmeasured),
    ].filter { designs.contains(where: $0.1) }.map(labelled)
    let promises: [String] = [heldPromises].compactMap(\.self)
    return promises + designs.flatMap(\.gaps).notes + remarks + unknown + broken + assumptions
  }

  /// How to read the cells.
  var footnotes: [String] {
    // The sentence on a fix says how it was tested.
    let hasHeld = designs.contains {
      $0.fixLabel == nil
        && $0.rules.contains { $0.verdict == .holds && $0.reading?.course == .held }
    }
    return
      (hasHeld ? ["A ✓ is only for these runs. splitbrain explore searches for conflicts."] : [])
      + (designs.contains { $0.runs > 1 } ? ["Counts are sums, and metrics are medians."] : [])
  }
}

extension DesignScore {
  /// Says which entry of `expect:` forbids a harm. Nil if the scenario has such an entry, or if the harm is only lost service.
  fileprivate func advice(against harm: Harm) -> String? {
    let (noLoss, noLostUpdate) = (Guarantee.noLostWrites.rawValue, Guarantee.noLostUpdates.rawValue)
    let subject: String
    let entry: String
    let related: [String]
    switch harm.kind {
    case .lostWrites:
      (subject, entry) = ("lost writes", "\(noLoss): holds")
      related = [noLoss] + [Measure.lostAcknowledgedWrites, .rpo].map(\.name)
    case .discardedWrites:
      (subject, entry) = ("discarded writes", "\(Measure.discardedWrites.name): 0")
      related = [Measure.discardedWrites.name]
    case .lostUpdates:
      (subject, entry) = ("lost updates", "\(noLostUpdate): holds")
      related = [noLostUpdate, Measure.lostUpdates.name]
    case .neverRecovered, .endlessLoss:
      (subject, entry) = ("an endless outage", "\(Measure.rto.name): \"< 5m\"")
      related = [Measure.rto.name, Measure.availability.name, "survive"]
    case .brokenRule, .brokenGuarantee, .lostService: return nil
    }
    let stated: [String] =
      checks.filter { $0.basis != .observed || !$0.expectation.isEmpty }.map(\.name)
      + (limits + requirements).map(\.name)
    // A swarm checks no limit on a metric.
    let isEnforceable: Bool = !hasRandomFaults || entry.hasSuffix("holds")
    guard isEnforceable, !related.contains(where: stated.contains) else { return nil }
    return "No rule forbids \(subject). Add one with expect: {\(entry)}"
  }
}
