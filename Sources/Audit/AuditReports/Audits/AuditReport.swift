// What all presentations of an audit share: the verdict in words, and the hazards grouped by their cause.

import Checking
import Auditing
import Histories
import Reports

/// The output formats of `splitbrain audit`.
package protocol AuditPresentation {
  func text(_ style: TextStyle) -> String
  var json: JSON { get }
  var markdown: String { get }
  var annotations: [Annotation] { get }
  var scenarios: [(name: String, text: String)] { get }
  func page(command: String) -> String
}

/// Presents an audit.
package struct AuditReport: AuditPresentation {
  /// One hazardous case.
  typealias Entry = (finding: AuditFinding, trial: AuditTrial)

  /// The hazards that one race causes.
  struct Cause {
    let race: AuditCase.Race
    let entries: [Entry]

    var title: String { race.rawValue.prefix(1).uppercased() + race.rawValue.dropFirst() }
    var tables: [String] { entries.map(\.finding.table).distinct }
    var outcome: AuditOutcome { entries.map(\.trial.outcome).max() ?? .preserved }
    /// The entries that differ only in their preset, together.
    var subjects: [[Entry]] { entries.grouped { [$0.finding.table, $0.finding.subject] } }
  }

  let audit: Audit
  /// The schema's path, as the user gave it.
  let file: String
  /// The folder that has the hazards' scenarios, if they were written.
  let folder: String?
  /// The file of the plan that was written, and its audit.
  package var plan: (path: String, verification: Audit)?
  /// The harm of its hazards, the worst first.
  private(set) var damages: [Damage] = []

  package init(_ audit: Audit, file: String, folder: String? = nil) {
    (self.audit, self.file, self.folder) = (audit, file, folder)
    damages = findDamages()
  }

  /// The scenario of each hazard and of the whole log, with the name of its file in `folder`.
  package var scenarios: [(name: String, text: String)] {
    let checks: [AuditFinding] = (plan?.verification ?? audit).findings.filter {
      $0.kind == .wholeLog && !$0.worst.isBlocking
    }
    return (audit.hazards + checks).compactMap { finding in
      finding.worst.scenario.map { (finding.id + ".yaml", $0) }
    }
  }

  func path(of finding: AuditFinding) -> String? {
    guard let folder, finding.worst.isBlocking, finding.worst.writeScenario != nil else {
      return nil
    }
    return folder + (folder.hasSuffix("/") ? "" : "/") + finding.id + ".yaml"
  }

  // MARK: The verdict

  /// The answer. With a log and routes that pass, it has the share of the writes that they free.
  var headline: String {
    guard let counts = routed?.writingTransactions else {
      return damages.first.map { "Not ready: \(sentence(on: $0))." } ?? lead
    }
    let share: String =
      "\(Self.share(counts.free, of: counts.total)) of the writes can use a second region."
    guard plan == nil || audit.validity == .holds else {
      return "\(audit.verdict == .notReady ? "Not ready" : "Incomplete"). With the plan, \(share)"
    }
    return
      "\(audit.verdict.rawValue.prefix(1).uppercased())\(audit.verdict.rawValue.dropFirst()): \(share)"
  }

  /// The audit of the plan, or else of the stated assumptions if it has passed.
  var routed: Audit? {
    plan?.verification ?? (audit.verdict == .readyUnderAssumptions ? audit : nil)
  }

  /// Only none is 0 %, and only all is 100 %.
  static func share(_ count: Int, of total: Int) -> String {
    let percent: Int = (200 * count + total) / max(1, 2 * total)
    return count > 0 && percent == 0
      ? "under 1 %" : "\(count < total ? min(99, percent) : percent) %"
  }

  /// The presets that the verdict is about.
  private var presets: String {
    Phrase.list(
      audit.hazards.isEmpty ? audit.designs.map(\.name) : audit.hazards.map(\.preset).distinct,
      conjunction: "or")
  }

  /// The verdict and its reason.
  var lead: String {
    switch audit.verdict {
    case .ready: return "Ready: no hazard under \(presets)."
    case .readyUnderAssumptions:
      return "Ready under the stated assumptions: no hazard under \(presets)."
    case .incomplete:
      let known: String = audit.validity == .holds ? " The baseline has the same." : ""
      return
        "Incomplete: no hazard under \(presets), but \(Phrase.count(audit.gaps.count, "part")) could not be tested.\(known)"
    case .notReady: return "Not ready: " + hazardCount
    }
  }

  private var hazardCount: String {
    let all: [Cause] = causes(where: \.isBlocking)
    func count(_ causes: [Cause]) -> Int {
      causes.flatMap(\.entries).map { Self.name(of: $0.finding) }.distinct.count
    }
    let new: Int = count(causes)
    let change: String =
      audit.options.baseline == nil
      ? "" : new == 0 ? " None is new." : " \(grouped(new)) \(new == 1 ? "is" : "are") new."
    return "\(Phrase.count(count(all), "hazard")) in "
      + "\(all.flatMap(\.tables).distinct.count) of \(Phrase.count(audit.schema.tableNames.count, "table")) under \(presets).\(change)"
  }

  /// What the verdict rests on, a sentence each.
  var scope: [String] { scope(isBrief: false) }

  func scope(isBrief: Bool) -> [String] {
    let reason: String =
      audit.hazards.isEmpty && audit.gaps.isEmpty
      ? "No hazard under \(Phrase.list(audit.designs.map(\.name), conjunction: "or"))." : lead
    let withoutPlan: String =
      audit.verdict == .notReady ? (plan == nil ? "" : "Without it: ") + hazardCount : reason
    var lines: [String] = headline == lead ? [] : [withoutPlan]
    if let log = audit.coverage {
      let share: Int = log.committed == 0 ? 0 : 100 * log.replayed / log.committed
      let hazardous: Int = audit.pairs.filter(\.worst.isBlocking).map(\.types).distinct.count
      lines.append(
        "The log: \(grouped(log.replayed)) of \(Phrase.count(log.committed, "committed transaction")) understood (\(share) %), in "
          + "\(Phrase.count(audit.transactionTypes.count, "type")). "
          + (isBrief
            ? ""
            : "Hazardous pairs of types: \(hazardous) of \(audit.pairs.count / audit.designs.count). ")
          + "The verdict covers only these types.")
      if log.writingReplayed < log.writing {
        lines.append(
          "Of the transactions that write, \(grouped(log.writingReplayed)) of \(grouped(log.writing)) were understood."
        )
      }
      let local: Int = audit.pairs.filter { $0.occursOnOneServer && $0.worst.isBlocking }.map(
        \.types
      ).distinct.count
      if hazardous > 0, !isBrief {
        lines.append(
          "Active-active introduces \(hazardous - local) of those pairs. The application already has \(local) on one server."
        )
      }
      lines += log.notes
    }
    if audit.verdict == .notReady, !audit.gaps.isEmpty {
      let new =
        audit.options.baseline == nil
        ? "" : " The baseline lacks \(audit.gaps.count { !$0.isKnown }) of them."
      lines.append("Also, \(Phrase.count(audit.gaps.count, "part")) could not be tested.\(new)")
    }
    if !audit.options.assumptions.isEmpty, audit.coverage == nil {
      lines.append(Self.writableTables(in: audit))
    }
    if let (path, verification) = plan {
      lines.append(
        "Wrote the plan \(path). With it, the verdict is: \(verification.verdict.rawValue)."
          + (audit.coverage == nil ? " \(Self.writableTables(in: verification))" : ""))
    }
    return lines
  }

  /// For each input, how much of it has each fate.
  var account: [String] {
    let names: KeyValuePairs<AuditLedger.Input, String> = [
      .log: "Lines of the log", .schema: "Statements of the schema",
      .design: "Options of the presets",
      .tests: "Cases of the tests",
    ]
    return names.compactMap { input, name in
      let entries: [AuditLedger.Entry] = audit.ledger.entries.filter { $0.input == input }
      let counts: [String] = zip(AuditLedger.Fate.allCases, ["tested", "irrelevant", "not tested"])
        .map { fate, word in
          "\(grouped(entries.filter { $0.fate == fate }.map(\.count).reduce(0, +))) \(word)"
        }
      return entries.isEmpty ? nil : "\(name): \(counts.joined(separator: ", "))."
    }
  }

  private static func writableTables(in audit: Audit) -> String {
    audit.writableEverywhere.isEmpty
      ? "No table stays writable everywhere, so this plan is active-passive."
      : "Tables that stay writable everywhere: \(audit.writableEverywhere.count) of \(audit.schema.tableNames.count)."
  }

  /// The settings and assumptions, as an option with its values.
  var conditions: [(option: String, values: [String])] {
    ([("set", audit.options.settings)]
      + AuditAssumptions.lists.map { ($0.name, audit.options.assumptions[keyPath: $0.path]) })
      .filter { !$0.1.isEmpty }
  }

  // MARK: Causes

  /// The hazards that count and that the baseline lacks, in the order in which to remove them.
  var causes: [Cause] { causes { $0.status == .open && $0.outcome.isHazard } }

  func causes(where isChosen: (AuditTrial) -> Bool) -> [Cause] {
    let entries: [Entry] = (audit.pairs + audit.findings).flatMap { finding in
      finding.trials.filter(isChosen).grouped(by: \.race).compactMap {
        $0.max { $0.outcome < $1.outcome }
      }.map { (finding, $0) }
    }
    let byRace: [AuditCase.Race: [Entry]] = Dictionary(grouping: entries, by: \.trial.race)
    return AuditCase.Race.allCases.compactMap { race in
      byRace[race].map { Cause(race: race, entries: $0) }
    }
    .sorted { ($0.race.rank, $1.outcome) < ($1.race.rank, $0.outcome) }
  }

  /// The remedies of a cause. If they differ between the products, each names its own.
  func remedies(for cause: Cause) -> [String] {
    let all: [(preset: String, text: String)] = audit.designs.flatMap { design in
      cause.entries.filter { $0.finding.preset == design.name }.map { design.remedy(for: $0.trial) }
        .distinct.map { (design.name, $0) }
    }
    let isShared: Bool = all.map(\.text).distinct.count == 1 || audit.designs.count == 1
    return all.grouped(by: \.text).map {
      (isShared ? "" : "Under \(Phrase.list($0.map(\.preset))): ") + $0[0].text
    }
  }

  /// The hazards that do not count for one reason, as `table: subject`.
  func setApart(_ status: AuditTrial.Status) -> [String] {
    causes { $0.status == status && $0.outcome.isHazard }.flatMap { cause in
      cause.subjects.map { "\(Self.name(of: $0[0].finding)): \(cause.race.rawValue)" }
    }
  }

  static let setApartTitles: [(status: AuditTrial.Status, title: String)] = [
    (.accepted, "Discarded writes and races that you accept"),
    (.known, "Hazards that the baseline has too"),
    (.unreachable, "Hazards of the schema that no logged transaction reaches"),
  ]

  static func name(of finding: AuditFinding) -> String {
    finding.kind == nil ? finding.subject : "\(finding.table): \(finding.subject)"
  }

  /// Such as "diverges under postgres-logical; write discarded under pglogical".
  func outcomes(of entries: [Entry]) -> String {
    entries.grouped(by: \.trial.outcome).map { same in
      same[0].trial.outcome.rawValue
        + (audit.designs.count == 1
          ? "" : " under \(Phrase.list(same.map(\.finding.preset).distinct))")
    }.joined(separator: "; ")
  }

  /// Where the transaction of a region comes from.
  static func origin(of trial: AuditTrial, region: Int) -> String {
    (trial.race == .oneServer ? "T\(region + 1)" : "Region \(region == 0 ? "a" : "b")")
      + (region < trial.lines.count ? ", from line \(trial.lines[region]) of the log" : "")
  }

  /// For a race on one server, the option that prevents it.
  static func prevention(of trial: AuditTrial) -> String {
    trial.protection.map { ", prevented by \($0.rawValue)" } ?? ""
  }

  static let adaptation: String =
    "Some values differ from the log, so that the two transactions meet."
}

extension Conclusion {
  /// The last line of an audit. Its first line has the particulars.
  package init(ofAudit verdict: Validity) {
    let reason: String =
      switch verdict {
      case .holds: "the audit found no new hazard"
      case .violated: "the audit found a hazard"
      case .unknown: "the audit could not test everything"
      }
    self.init(verdict, because: reason)
  }
}
