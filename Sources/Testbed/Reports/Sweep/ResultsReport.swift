// What a file of results says: the table that `run` prints of many seeds, the ways in which guarantees broke, and what is
// missing.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension SweepReport {
  /// The runs of a file of results, added up there.
  package init(_ file: ResultsFile, hasAllMetrics: Bool = false) throws {
    let complaints = try file.rows(
      "SELECT complaints FROM runs WHERE complaints <> '' ORDER BY seed")
    self.init(
      try file.plan.designs.map { try Group($0, file, hasAllMetrics: hasAllMetrics) },
      firstBadSeed: try file.firstBad()?.seed,
      complaints: complaints.flatMap { $0[0].split(separator: "\n").map(String.init) })
  }
}

extension SweepReport.Group {
  fileprivate init(_ design: SweepPlan.Design, _ file: ResultsFile, hasAllMetrics: Bool) throws {
    var score = DesignScore(design.variant.isEmpty ? design.strategy : design.variant)
    try file.findings(of: design.variant, hasAllMetrics: hasAllMetrics) { score.add($0) }
    self.init(
      score: score, scenario: file.plan.scenario,
      variant: design.variant.isEmpty ? nil : design.variant, strategy: design.strategy,
      workload: design.workload)
    let total = try file.rows(
      "SELECT total(operations), total(overloaded) FROM runs WHERE variant = ?",
      [.text(design.variant)])[0]
    func number(_ text: String) -> Int { Int(Double(text) ?? 0) }
    operations = number(total[0])
    overloaded = number(total[1])
    // Drawn runs have several workloads, and what one cannot judge another may.
    let lists = try file.rows(
      "SELECT DISTINCT unjudged FROM runs WHERE variant = ? ORDER BY length(unjudged) DESC, 1",
      [.text(design.variant)])
    let judged = try file.rows(
      "SELECT DISTINCT name FROM checks WHERE variant = ?", [.text(design.variant)])
    let names = lists.flatMap { $0[0].split(separator: ", ").map(String.init) }.distinct
    unjudged = Run.sentence(
      onUntested: names.filter { !judged.contains([$0]) }, by: design.workload)
  }
}

/// A file of results for people.
package struct ResultsReport {
  let file: ResultsFile
  let report: SweepReport
  let missing: [ClosedRange<UInt64>]
  let count: Int
  /// The ways in which guarantees broke before; nil if nothing is compared.
  private let before: Set<Break>?
  private let olderFile: ResultsFile?

  /// - Parameter before: An older file of the same scenario, to compare with.
  package init(_ file: ResultsFile, since before: ResultsFile? = nil) throws {
    if let before, before.plan.scenario != file.plan.scenario {
      throw ResultsFile.Unfit(
        description: "--since needs results of the same scenario, but that file has results of "
          + before.plan.scenario)
    }
    self.file = file
    report = try SweepReport(file)
    missing = try file.missing()
    count = try file.count()
    olderFile = before
    self.before = try before.map { Set(try $0.breaks().map(\.way)) }
  }

  /// Whether all came out as it should; unknown while runs are missing.
  package var verdict: Validity {
    missing.isEmpty ? report.status : max(report.verdict, .unknown)
  }

  package var complaints: [String] { report.complaints }

  /// What to type for a run of the sweep; nil if the file cannot tell.
  ///
  /// - Parameter selectsVariant: Whether the command runs only this variant, even if all variants share the seed's settings.
  /// - Parameter spellsOut: Whether the command lists the settings that a swarm drew, instead of referring to the file.
  package static func replay(
    _ file: ResultsFile, _ variant: String, _ seed: UInt64, selectsVariant: Bool = false,
    spellsOut: Bool = false
  ) throws -> String? {
    let isAlone =
      !variant.isEmpty && (selectsVariant || file.plan.isSwarm || file.plan.designs.count == 1)
    return try file.replay(of: variant, seed).map { settings, runSeed in
      let refersToFile: Bool = file.plan.isSwarm && !spellsOut && file.path != SweepRequest.memory
      let settings = refersToFile ? ["@\(file.path):\(seed)"] : settings
      return ReplayLine.text(
        file.replayPath ?? file.plan.file,
        ReplayLine.placeholders(for: file.plan.programs.keys.sorted())
          + settings.flatMap { ["--set", $0] } + (isAlone ? ["--variant", variant] : []),
        seed: runSeed)
    }
  }

  /// States how many runs are missing. Empty if the sweep is complete.
  var incompleteness: [String] {
    let absent = Phrase.count(file.plan.runs - count, "run")
    return missing.isEmpty
      ? [] : ["The sweep is incomplete, with \(absent) missing: seeds \(Self.text(missing))."]
  }

  /// The command that replays the first failure, or else the worst harm.
  private func firstReplay() throws -> String? {
    if let bad = try file.firstBad() { return try Self.replay(file, bad.variant, bad.seed) }
    guard let worst = report.worstHarm, let seed = worst.seed else { return nil }
    return try Self.replay(file, worst.variant ?? "", seed)
  }

  private func story(of failure: ShrunkFailure) -> [Document.Section] {
    let chapter = DesignChapter(failure.run, in: ScoreTable([failure.run]), width: 80)
    let seed: String =
      failure.run.seed == failure.sweptSeed ? "" : ", with seed \(failure.run.seed)"
    let sentence: String =
      "The failure of seed \(failure.sweptSeed) shrinks to \(failure.size)\(seed):"
    return [Document.Section("", .main, [.gap, .paragraph(sentence)]).ranked(1)]
      + chapter.story(.main, isOnlyDesign: true).dropLast().map { $0.withoutGap.ranked(1) }
  }

  private func replay(of failure: ShrunkFailure) -> String {
    let settings: [String] =
      file.plan.settings.split(separator: "\n").map(String.init) + failure.overrides
    return ReplayLine.text(
      file.replayPath ?? file.plan.file, ReplayLine.flags(settings, variant: failure.run.variant),
      seed: failure.run.seed)
  }

  /// - Parameters:
  ///   - metrics: With them, the report also has the single runs and the distribution of each metric.
  ///   - shrunk: The small form of the first failure.
  package func document(metrics: [Measure]? = nil, shrunk: ShrunkFailure? = nil) throws -> Document
  {
    let plan = file.plan
    let replay: String? = try shrunk.map(replay(of:)) ?? firstReplay()
    let seeds = try metrics.map(seedSections)
    let hasCosts = seeds?.designs.contains { $0.spreads[.cost]?.median != nil } == true
    var notes: [Document.Block] = [
      .list(Array(complaints.prefix(20))),
      .note(
        hasCosts
          ? "A results file does not record items without a price, so costs are lower bounds." : ""),
    ]
    if plan.isSwarm {
      notes.append(.paragraph("Limits on metrics are not checked under random faults."))
    }
    if plan.isSwarm, file.path != SweepRequest.memory {
      notes += [
        .paragraph("This prints a replay command that lists the faults of a seed:"),
        .code([ReplayLine.text("results", file.path, ["--replay", "SEED"])]),
      ]
    }
    var document = report.document(
      scope: plan.firstSeed == plan.last
        ? "seed \(plan.last)" : "seeds \(plan.firstSeed) to \(plan.last)",
      warnings: incompleteness, seeds: seeds, failure: shrunk.map(story),
      more: try violations(besides: replay) + [
        neverReached(), Document.Section("Scope", .detail, notes),
      ])
    // The comparison with an older file is what the user asked for.
    if before != nil { document.summaryLines = .max }
    let settings = plan.settings.split(separator: "\n").joined(separator: ", ")
    document.about = "Sweep of \(plan.file)" + (settings.isEmpty ? "." : ", with \(settings).")
    if file.path != SweepRequest.memory {
      document.command = ReplayLine.text("results", file.path, ["--html", "results.html"])
    }
    document.replay = replay
    return document
  }

  /// "3, 7 to 12 and 40 more".
  private static func text(_ ranges: [ClosedRange<UInt64>]) -> String {
    let shown = ranges.prefix(12).map { range in
      range.count == 1 ? "\(range.lowerBound)" : "\(range.lowerBound) to \(range.upperBound)"
    }
    let more = ranges.dropFirst(12).reduce(0) { $0 + $1.count }
    return shown.joined(separator: ", ") + (more > 0 ? " and \(grouped(more)) more" : "")
  }

  /// The coverage marks that no run has reached, by strategy.
  private func neverReached() throws -> Document.Section {
    let rows = try file.plan.designs.flatMap { design in
      let reached = try file.rows(
        "SELECT DISTINCT name FROM events WHERE variant = ? AND kind = 'mark'",
        [.text(design.variant)])
      return design.marks.filter { !reached.contains([$0]) }.map {
        design.variant.isEmpty ? $0 : "\(design.variant): \($0)"
      }
    }
    return Document.Section(
      "Coverage marks that no run reached", .detail,
      [.list(count == 0 ? [] : rows)])
  }

  /// Lists the findings. A sweep with drawn faults has two lists: inside and outside the strategy's fault model.
  ///
  /// - Parameter shownReplay: The replay command that the report already has.
  private func violations(besides shownReplay: String?) throws -> [Document.Section] {
    let prominence: Document.Prominence = before == nil ? .detail : .main
    let every = try file.breaks()
    let roles = report.scoreTable.roles
    // A comparison with an older file lists everything that is new or gone.
    let all = every.filter { way, _, _ in
      let own = report.groups.first { $0.variant ?? "" == way.variant }?.score[rule: way.check]
      return before != nil || !way.isExpected || way.check == Guarantee.noLostWrites.rawValue
        || roles[way.check] ?? .other <= .schema || own?.role == .promised
    }
    let rest = every.filter { finding in !all.contains { $0.way == finding.way } }
    let others = Document.Section(
      "Violations of guarantees that are not promised or named", .detail,
      try rest.isEmpty ? [] : [false, true].flatMap { try blocks(of: rest, outsideFaultModel: $0) })
    var inside = try blocks(of: all, outsideFaultModel: false)
    guard file.plan.isSwarm else {
      return [Document.Section("Violations", prominence, inside), others]
    }
    let outside = try blocks(of: all, outsideFaultModel: true)
    if inside.isEmpty, !outside.isEmpty {
      inside = [.paragraph("No violations inside the strategy's fault model.")]
    }
    if let first = all.first, !first.way.isOutsideFaultModel,
      let replay = try Self.replay(file, first.way.variant, first.seed), replay != shownReplay
    {
      inside.append(.code(["replay: \(replay)"]))
    }
    return [
      Document.Section("Violations inside the fault model", prominence, inside),
      Document.Section(
        "Violations outside the fault model (a fault broke the strategy's assumptions)", prominence,
        outside), others,
    ]
  }

  /// Whether the older file has a finding too. Nil without an older file.
  func state(of finding: Break) -> String? { before.map { $0.contains(finding) ? "known" : "new" } }

  /// When the anomalies of a finding happened. Only the older file knows that of a finding that is gone.
  func circumstances(of finding: Break) throws -> String {
    try file.circumstances(of: finding) ?? olderFile?.circumstances(of: finding)
      ?? "without a fault"
  }

  /// The findings that only the older file has, in variants that were run again.
  func gone(from findings: [Break]) -> Set<Break> {
    let variants = report.groups.filter { $0.runs > 0 }.map { $0.variant ?? "" }
    return (before ?? []).subtracting(findings).filter { variants.contains($0.variant) }
  }

  /// Returns a line for each finding on one side of the fault model, and for each that is gone since the older file.
  private func blocks(of findings: [(way: Break, runs: Int, seed: UInt64)], outsideFaultModel: Bool)
    throws -> [Document.Block]
  {
    func name(_ way: Break) throws -> String {
      try "\(way.check): \(way.anomaly)" + (way.cause.isEmpty ? "" : " " + circumstances(of: way))
    }
    let gone = gone(from: findings.map(\.way))
    return try report.groups.map { group in
      func belongs(_ way: Break) -> Bool {
        way.isOutsideFaultModel == outsideFaultModel && way.variant == group.variant ?? ""
      }
      let all = findings.filter { belongs($0.way) }
      let shown = all.prefix(20)
      var lines = try shown.map { way, runs, seed in
        "\(state(of: way).map { $0 + " " } ?? "")\(try name(way)), \(grouped(runs)) of \(grouped(group.runs)) runs, seed \(seed)"
          + (way.isExpected ? "" : " (fails the sweep)")
      }
      if all.count > shown.count { lines.append("and \(all.count - shown.count) more") }
      lines += try gone.filter(belongs).map { "gone \(try name($0))" }.sorted()
      let replays = try shown.compactMap {
        try Self.replay(file, $0.way.variant, $0.seed, selectsVariant: true)
      }
      return Document.Block.group(group.title, [.list(lines), .html(.replay(replays.distinct))])
    }.filter { !$0.isEmpty }
  }
}
