// The table of designs against the user's rules, with a sentence for each harm. It opens the report of every command that runs designs.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

/// The content of a scorecard. `ScoreTableFormats.swift` prints it.
struct ScoreTable {
  typealias Cell = Document.Cell

  /// A heading, and the cell of each design.
  struct Column {
    let title: String
    let cells: [Cell]
  }

  let scenario: String
  let designs: [DesignScore]
  /// False while runs are missing or unreliable.
  var isComplete: Bool = true
  /// The most important role of each guarantee in any design.
  let roles: [String: RunFindings.Role]

  init(_ scenario: String, _ designs: [DesignScore]) {
    self.scenario = scenario
    self.designs = designs.filter { $0.runs > 0 }
    roles = designs.reduce(into: [:]) { $0.merge($1.roles, uniquingKeysWith: min) }
  }

  /// - Parameter fixes: For each run, the runs with its fixes, which get rows below it.
  init(_ runs: [Run], fixes: [[(label: String, run: Run)]] = []) {
    let designs: [DesignScore] = runs.enumerated().flatMap { index, run -> [DesignScore] in
      let rows: [DesignScore] = (fixes.dropFirst(index).first ?? []).map { label, fixed in
        var fix = DesignScore("\(run.designName) + \(label)", [fixed.findings])
        fix.fixLabel = label
        return fix
      }
      return [DesignScore(run)] + rows
    }
    self.init(runs.first?.scenario ?? "", designs)
  }

  /// Such as "15 s in 3 regions, with us-east-1 isolated for 7 s". It has what all runs share.
  var setting: String {
    let settings = designs.flatMap(\.settings).distinct
    let counts = designs.map(\.runs).distinct
    let each = designs.count > 1 ? " of each design" : ""
    let runs =
      counts == [1]
      ? ""
      : counts.count == 1
        ? Phrase.count(counts[0], "run") + each
        : Phrase.count(designs.map(\.runs).reduce(0, +), "run")
    return [settings.count == 1 ? settings[0] : "", runs].filter { !$0.isEmpty }.joined(
      separator: "; ")
  }

  // MARK: Columns

  var columns: [Column] { dataColumns + serviceColumns }

  /// What happened to the data.
  var dataColumns: [Column] { ruleColumns + [promises, writes].compactMap(\.self) }

  /// The names of the rules that have a column. A guarantee that held has one only if the scenario has no invariants.
  var ruleNames: [String] {
    let rules = designs.flatMap(\.rules).filter { !$0.isAboutLostWrites }
    let hasInvariants = rules.contains { $0.role == .invariant }
    let shown = rules.filter { rule in
      let role = roles[rule.name] ?? rule.role
      return role <= .workload || role == .named && !hasInvariants
        || role <= .schema && rule.verdict == .violated
    }.map(\.name).distinct
    return RunFindings.Role.allCases.flatMap { role in shown.filter { roles[$0] == role } }
  }

  var ruleColumns: [Column] {
    ruleNames.map { name in Column(title: name, cells: designs.map { $0.cell(rule: name) }) }
  }

  /// One column for all other promises, if a design broke one.
  private var promises: Column? {
    let shown = ruleNames
    let counts = designs.map { design in
      design.rules.count {
        $0.isBrokenPromise && !$0.isAboutLostWrites && !shown.contains($0.name)
      }
    }
    guard counts.contains(where: { $0 > 0 }) else { return nil }
    let cells = zip(designs, counts).map { design, count in
      count > 0 ? Cell("✗ \(count) broken", .violated) : design.cellWithoutFinding
    }
    return Column(title: "own promises", cells: cells)
  }

  var writes: Column { Column(title: "acknowledged writes", cells: designs.map(\.writesCell)) }

  /// What happened to the clients.
  var serviceColumns: [Column] {
    func column(_ title: String, _ cell: (DesignScore) -> Cell) -> Column {
      Column(title: title, cells: designs.map(cell))
    }
    let hasRecovery: Bool = designs.contains { $0.hasFaults || $0.stranded.count > 0 }
    let hasOthers: Bool = designs.contains {
      $0.tied.count > 0 && $0.tied.count < $0.clientsBesideStranded.count
    }
    return [column("available", \.availabilityCell), column("write p99") { $0.cell(.writeP99) }]
      + (hasRecovery ? [column("RTO", \.recoveryCell)] : [])
      + (hasOthers ? [column("RTO of others", \.otherRecoveryCell)] : [])
      + [column("throughput") { $0.cell(.throughput) }]
  }

  // MARK: Sentences

  func harms(of design: DesignScore) -> [Harm] { design.harms(roles: roles) }

  /// A sentence for each harm and for each rule that could not be checked, or else one that says that there was no harm.
  var sentences: [Cell] {
    let names = ruleNames
    let all =
      designs.flatMap { design -> [Cell] in
        let unknown = names.compactMap { design[rule: $0] }.filter {
          $0.runs.keys.max() == .unknown
        }
        return harms(of: design).filter { $0.shared == nil && $0.kind != .lostService }
          .map { Cell($0.sentence, $0.kind.severity) }
          + unknown.map {
            let runs = design.share($0.runs[.unknown] ?? 0)
            return Cell("\(design.name): \"\($0.name)\" is unknown\(runs)\($0.clause)", .unknown)
          }
      }.distinct(by: \.text) + sharedHarms + lostService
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

  /// The assumptions that only the rows of fixes have.
  var fixNotes: [String] {
    let known: [String] = designs.filter { $0.fixLabel == nil }.flatMap(\.assumptions)
    return designs.flatMap { design in
      design.assumptions.filter { !known.contains($0) }.map { "\(design.name): \($0)" }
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
      let names = subject { $0.brokenAssumptions[text] != nil }.map { " of \($0)" } ?? ""
      return "A broken assumption waives promises\(names): \(text)."
    }
    let isUnmeasured = { (design: DesignScore) in
      design.hasFaults && design.stranded.count == 0 && design.median(.rto) == nil
        && design.recoveryRemarks.isEmpty
    }
    let lacksRemarkOnWrites = { (design: DesignScore) in
      design.hasUnknownWrites && !design.explainsUnknownWrites
    }
    let unknown = [
      ("\(RunFindings.unknownWrites).", lacksRemarkOnWrites),
      ("recovery was not measured.", isUnmeasured),
    ].filter { designs.contains(where: $0.1) }.map(labelled)
    // The sentence on a fix says how it was tested.
    let hasHeld = designs.contains {
      $0.fixLabel == nil
        && $0.rules.contains { $0.verdict == .holds && $0.reading?.course == .held }
    }
    let promises: [String] = [heldPromises].compactMap(\.self)
    return promises + designs.flatMap(\.gaps).notes + remarks + unknown + broken + assumptions
      + (hasHeld ? ["A ✓ is only for these runs. splitbrain explore searches for conflicts."] : [])
      + (designs.contains { $0.runs > 1 } ? ["Counts are sums, and metrics are medians."] : [])
  }
}
