// The table of designs against the user's rules. It opens the report of every command that runs designs.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Support

/// The columns of a scorecard. `ScoreTableFormats.swift` prints them, and `ScoreSentences.swift` has the sentences below them.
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

  /// The position of the design whose harm a report explains. A failure comes before expected harm, and a broken rule
  /// before other harm.
  var featuredDesign: Int {
    func order(_ index: Int) -> (Int, Int, Int) {
      let design: DesignScore = designs[index]
      let kinds: [Harm.Kind] = Harm.Kind.allCases
      let harm: Int = harms(of: design).worst.flatMap(kinds.firstIndex) ?? kinds.count
      let showsBreak: Bool = design.rules.contains { $0.role <= .workload && $0.brokenRuns > 0 }
      return (design.checksVerdict == .violated ? 0 : 1, harm, showsBreak ? 0 : 1)
    }
    return designs.indices.min { order($0) < order($1) } ?? 0
  }

  // MARK: Columns

  var columns: [Column] { dataColumns(.full) + serviceColumns(.full) + [throughput] }

  private func column(_ title: String, _ cell: (DesignScore) -> Cell) -> Column {
    Column(title: title, cells: designs.map(cell))
  }

  /// What happened to the data.
  ///
  /// - Parameters:
  ///   - omitted: The rules without a column.
  ///   - joined: The rules that share one column.
  func dataColumns(_ form: CellForm, omitting omitted: [String] = [], joining joined: [String] = [])
    -> [Column]
  {
    let names: [String] = ruleNames.filter { !omitted.contains($0) && !joined.contains($0) }
    let own: [Column] = names.map { name in column(name) { $0.cell(rule: name, form) } }
    let hasStaleReads: Bool = designs.contains { $0.median(.staleReads) != nil }
    let others: [Column?] = [
      joined.isEmpty
        ? nil : column(omitted.isEmpty ? "rules" : "other rules") { $0.cell(rules: joined) },
      promises,
      column(form == .terse ? "lost writes" : Self.writesTitle) { $0.writesCell(form) },
      hasStaleReads ? column("stale reads") { $0.cell(.staleReads, form) } : nil,
    ]
    return own + others.compactMap(\.self)
  }

  static let writesTitle: String = "acknowledged writes"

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
    return Column(title: "built-in rules", cells: cells)
  }

  /// What happened to the clients.
  func serviceColumns(_ form: CellForm) -> [Column] {
    let hasRecovery: Bool = designs.contains { $0.hasFaults || $0.stranded.count > 0 }
    let hasOthers: Bool = designs.contains {
      $0.tied.count > 0 && $0.tied.count < $0.clientsBesideStranded.count
    }
    let columns: [Column?] = [
      column("available") { $0.availabilityCell(form) },
      column("write p99") { $0.cell(.writeP99, form) },
      hasRecovery ? column("RTO") { $0.recoveryCell(form) } : nil,
      hasOthers ? column("RTO of others") { $0.otherRecoveryCell(form) } : nil,
    ]
    return columns.compactMap(\.self)
  }

  var throughput: Column { column("throughput") { $0.cell(.throughput) } }
}
