// An audit as a document: the harm, where the writes may run, and then the evidence.

import Auditing
import Histories
import Reports

extension AuditReport {
  private static let width: Int = 80
  /// The lines of a report that lists harms, of any other, and the most harms in one.
  private static let room: (screen: Int, other: Int, harms: Int) = (24, 40, 6)
  /// Below this share of free writes, a second region adds little.
  private static let activePassivePercent: Int = 25

  /// The report at 80 columns, with all its details.
  package var text: String { text(TextStyle(width: Self.width, showsDetails: true)) }

  package func text(_ style: TextStyle) -> String {
    var own: TextStyle = style
    own.cutsNames = true
    let replay: String? = audit.hazards.compactMap(path).first.map {
      "Wrote \(Phrase.count(scenarios.count, "scenario")). To replay the first:\n  \(ReplayLine.text($0, []))\n"
    }
    guard !style.showsDetails else {
      return document(isPage: false, own).text(own) + (replay ?? "")
    }
    let isOfHarms: Bool = routed == nil && !damages.isEmpty
    // The command adds a line with the verdict.
    let room: Int = (isOfHarms ? Self.room.screen : Self.room.other) - (replay == nil ? 0 : 2) - 1
    let choices = (2...Self.room.harms).reversed().lazy.map { summary(harms: $0, own) }
    var chosen: Document =
      choices.first { $0.text(own).utf8.count { $0 == 10 } <= room } ?? summary(harms: 2, own)
    chosen.summaryLines = room
    return chosen.text(own) + (replay ?? "")
  }

  /// The text without `--details`. Beside harms, it has only the gaps of the input, and no advice on the schema.
  private func summary(harms most: Int, _ style: TextStyle) -> Document {
    let signals: [String] = audit.warnings.map(\.rule).filter(["advisory-lock", "notify"].contains)
    let hint: String =
      damages.isEmpty || signals.isEmpty
      ? "" : "--details has a warning on \(Phrase.list(signals))."
    let opening: [Document.Section] = [
      .init("", .main, (scope(isBrief: true) + [hint]).map(Document.Block.paragraph)), routes,
      harms(damages, most: most), gaps(style),
    ]
    var document: Document = Document(
      title: "", headline: headline, verdict: audit.validity,
      sections: opening + (damages.isEmpty ? closing(isPage: false, style) : []), scope: nextStep)
    document.summaryLines = .max
    return document
  }

  /// Returns a self-contained page.
  ///
  /// - Parameter command: The command that reproduces it.
  package func page(command: String) -> String {
    var document: Document = document(isPage: true, TextStyle(showsDetails: true))
    document.command = command
    return document.html
  }

  func document(isPage: Bool, _ style: TextStyle) -> Document {
    let causes: [Cause] = causes
    let (local, regional): ([Cause], [Cause]) = (
      self.causes { $0.race == .oneServer && $0.status != .known },
      causes.filter { $0.race != .oneServer }
    )
    let opening: [Document.Section] =
      isPage
      ? [
        .init("", .main, [.html(bar)] + limitsOfRoutes), harms(damages, most: Self.room.harms),
        changes(regional, style),
        .init("The worst hazard", .main, [.html(worstHazard)]),
      ]
      : [
        .init("", .main, scope.map(Document.Block.paragraph)), routes, harms(damages, most: .max),
        changes(regional, style),
      ]
    let rest: [Document.Section] = [
      .init("Races that one server has too", .main, local.flatMap(summary(ofLocal:))), gaps(style),
      .init(
        isPage ? "What was tested" : "", .main, isPage ? scope.map(Document.Block.paragraph) : []),
    ]
    let evidence: [Document.Section] =
      isPage ? pageSections(causes) : causes.map(hazards(of:))
    var document: Document = Document(
      title: "Audit of \(file)", headline: headline, verdict: audit.validity,
      sections: opening + rest + evidence + closing(isPage: isPage, style),
      scope: isPage ? "Each test runs two transactions in two regions" : nextStep)
    document.assets = ["audit.css", "audit.js"]
    document.reproducibility = "The same inputs give the same result on every machine."
    return document
  }

  private func closing(isPage: Bool, _ style: TextStyle) -> [Document.Section] {
    let setApart: [Document.Section] = Self.setApartTitles.map { status, title in
      let items: [String] = self.setApart(status)
      return .init(
        "\(title): \(grouped(items.count))", status == .unreachable ? .detail : .summary,
        [.lines(Self.shortened(items.map(\.oneLine), most: style.showsDetails ? .max - 1 : 6))])
    }
    let requests: [String] =
      audit.coverage == nil
      ? []
      : [
        "Requests are as comments state them, or as connections suggest. A check in another request is not seen."
      ]
    let stated: [String] = conditions.map {
      "\($0.option): \(Phrase.list($0.values, most: style.showsDetails ? .max - 1 : 12))"
    }
    return [
      .init(
        "Also check", .summary,
        [
          .list(
            audit.warnings.map {
              "\($0.advice) See \(Phrase.list($0.subjects.map { $0.cut(to: 160) }, most: isPage ? 30 : 3))."
            })
        ])
    ] + setApart + [
      .init(
        "Assumed", .summary,
        [.list(stated + requests + audit.designs.map { "\($0.name): \($0.preset.basis)" })]),
      .init(
        "The ledger", .summary,
        [.list(account), .note("--format json gives the reason for each irrelevant part.")]),
    ]
  }

  private var nextStep: String {
    audit.validity != .holds && plan == nil
      ? "Next: --write-plan plan.yaml proposes remedies"
      : "--html FILE writes a page"
  }

  // MARK: Routes

  static let places: KeyValuePairs<Route, String> = [
    .anywhere: "anywhere", .atHome: "at the home of their rows",
    .singleWriter: "in the single writer", .untested: "not tested",
  ]

  private var routes: Document.Section {
    guard let routed, let counts = routed.writingTransactions else { return .init("", .main, []) }
    let rows: [[String]] = Self.places.filter { counts[$0.key] > 0 }.map { route, words in
      let names: [String] = routed.transactionTypes.filter { $0.route == route }.map(\.name)
      return [
        words, grouped(counts[route]), Self.share(counts[route], of: counts.total),
        (names.first ?? "").cut(to: 28) + (names.count > 1 ? ", +\(names.count - 1)" : ""),
      ]
    }
    return .init(
      "Where the logged writes may run" + (plan == nil ? "" : " with the plan"), .main,
      [.lines(TextTable.lines(rows))] + limitsOfRoutes)
  }

  private var limitsOfRoutes: [Document.Block] {
    guard let routed, let counts = routed.writingTransactions else { return [] }
    let isSmall: Bool = 100 * counts.free < Self.activePassivePercent * counts.total
    let check: String? = routed.findings.first { $0.kind == .wholeLog && $0.outcome == .preserved }
      .map {
        "The whole log converges without a lost write: \($0.worst.evidence[0])."
      }
    let costs: [Document.Block] = routed.obstacles.enumerated().map {
      .group(
        "\($0 == 0 ? "" : "then ")\($1.subject.oneLine.cut(to: 140)): \(Self.share($1.transactions, of: counts.total))",
        [
          .paragraph(
            "\"\($1.cause.type)\" sends: \(Self.brief($1.cause.statement[...]))".cut(to: 140))
        ])
    }
    return [
      .paragraph(isSmall ? "So the application is in effect active-passive." : ""),
      .paragraph(check ?? ""),
      .group("What costs the most, with the share that it could free:", costs),
    ]
  }

  // MARK: Changes

  /// Such as `41 % of the writes, in runs, tags and 3 more`. The tables with the most writes come first.
  private func extent(of entries: [Entry], within width: Int?) -> String {
    let tables: [String] = entries.grouped(by: \.finding.table).sorted {
      audit.transactions(in: $0.map(\.trial)) > audit.transactions(in: $1.map(\.trial))
    }.map(\.[0].finding.table)
    let count: Int = audit.transactions(in: entries.map(\.trial))
    let start: String =
      audit.writingTransactions.flatMap {
        count > 0 ? "\(Self.share(count, of: $0.total)) of the writes, in " : nil
      } ?? "In "
    let texts: [String] = (1...8).reversed().map { start + Phrase.list(tables, most: $0) }
    return texts.first { $0.count <= width ?? .max } ?? texts[texts.count - 1]
  }

  private func changes(_ causes: [Cause], _ style: TextStyle) -> Document.Section {
    let groups: [Document.Block] = causes.grouped(by: \.race.change).enumerated().map {
      index, same in
      let outcome: AuditOutcome = same.map(\.outcome).max() ?? .preserved
      return .group(
        "\(index + 1). \(same[0].race.change) (\(outcome.rawValue))",
        [.paragraph(extent(of: same.flatMap(\.entries), within: style.width.map { $0 - 4 }))])
    }
    return .init("What to change, in this order", .main, groups)
  }

  private func summary(ofLocal cause: Cause) -> [Document.Block] {
    [
      .paragraph(extent(of: cause.entries, within: Self.width - 2)),
      .paragraph(cures(for: cause.entries) + "."),
    ]
  }

  private func gaps(_ style: TextStyle) -> Document.Section {
    let isBesideHarms: Bool = !damages.isEmpty && !style.showsDetails
    let pairs: Set<String> = isBesideHarms ? Set(audit.pairs.map(\.subject)) : []
    let all: [[AuditGap]] = audit.gaps.filter {
      !$0.isKnown && !pairs.contains($0.subject) || style.showsDetails
    }.grouped(
      by: \.explanation)
    let most: (reasons: Int, places: Int) =
      style.showsDetails
      ? (.max, 20)
      : isBesideHarms
        ? (damages.count > 3 ? 1 : 3, 1) : (all.count > 4 ? 3 : 4, all.count > 2 ? 1 : 3)
    let groups: [Document.Block] = all.prefix(most.reasons).map { gaps in
      let places: [String] = gaps.map {
        "\($0.position.path.split(separator: "/").last ?? ""):\($0.position.line): \($0.subject)"
          .oneLine.cut(to: 300)
      }
      return .group(
        gaps[0].reason.oneLine.cut(to: 400) + (gaps[0].remedy.map { "; " + $0 } ?? ""),
        [.lines(Self.shortened(places.distinct, most: most.places))])
    }
    let rest: Int = all.count - groups.count
    return .init(
      !isBesideHarms && audit.pairs.contains { $0.outcome == .notTested }
        ? "Possible conflicts, and what was not tested" : "Not tested", .main,
      groups + [.paragraph(rest > 0 && !isBesideHarms ? "There are \(rest) more reasons." : "")])
  }

  // MARK: Evidence

  private func hazards(of cause: Cause) -> Document.Section {
    let pairs: [[Entry]] = cause.subjects.filter { $0[0].finding.kind == nil }
    let logged: [Document.Block] = pairs.enumerated().map { index, entries in
      let trial: AuditTrial = entries[0].trial
      let title: String =
        "\(entries[0].finding.subject): \(outcomes(of: entries))\(Self.prevention(of: trial))"
      // One example of overlapping statements is enough here. The page has all.
      let lines: [String] =
        trial.race == .oneServer && index > 0 ? [] : example(trial, of: entries[0].finding)
      return lines.isEmpty
        ? .list([title + (trial.race == .keyOrder ? ": " + trial.evidence[0].cut(to: 400) : "")])
        : .group(title, [.lines(lines), .paragraph(trial.isAdapted ? Self.adaptation : "")])
    }
    let ofSchema: [Document.Block] = cause.subjects.filter { $0[0].finding.kind != nil }.grouped(
      by: outcomes
    ).map { group in
      let isOfSchema: Bool = ![.contradiction, .wholeLog].contains(cause.race)
      let names: [String] = group.map {
        (Self.name(of: $0[0].finding)
          + (isOfSchema ? "" : ": " + $0[0].trial.evidence.joined(separator: "; "))).oneLine.cut(
            to: 220)
      }
      let list: Document.Block = .list(Self.shortened(names, most: 12))
      return isOfSchema ? .group("In the schema, \(outcomes(of: group[0])):", [list]) : list
    }
    return .init(
      cause.title, .summary,
      remedies(for: cause).map(Document.Block.paragraph) + logged + ofSchema)
  }

  private func example(_ trial: AuditTrial, of finding: AuditFinding) -> [String] {
    guard trial.interleaving.isEmpty else {
      let rows: [[String]] = trial.interleaving.map {
        [""]
          + $0.dropFirst().map { $0.split(separator: "\n").map(Self.brief).joined(separator: "\n") }
      }
      return InterleavingTable(rows).lines(width: Self.width - 4, indent: 0)
    }
    // The transactions of a pair are shown once, where they explain the most.
    let others: [AuditTrial] = finding.trials.filter { $0.isBlocking && $0.race != .countedKeys }
    guard others.max(by: { $0.outcome < $1.outcome })?.race ?? trial.race == trial.race else {
      return []
    }
    return trial.transactions.indices.flatMap { region in
      ["\(Self.origin(of: trial, region: region)):"]
        + Self.shortened(Self.statements(of: trial, region: region), most: 8).map { "  " + $0 }
    }
  }

  /// The statements of one transaction, each on one line.
  static func statements(of trial: AuditTrial, region: Int) -> [String] {
    let earlier: Int = trial.earlierQueries.dropFirst(region).first ?? 0
    return trial.transactions[region].split(separator: ";\n").enumerated().map {
      ($0 < earlier ? "(before) " : "") + brief($1)
    }
  }

  /// A statement on one line, without a long select list.
  static func brief(_ statement: Substring) -> String {
    let line: String = withoutNeedlessQuotes(String(statement).oneLine)
    guard line.prefix(7).uppercased() == "SELECT ",
      let from = line.firstRange(of: line.hasPrefix("s") ? " from " : " FROM "),
      line[..<from.lowerBound].count > 30
    else { return line }
    return "SELECT ..." + line[from.lowerBound...]
  }

  /// Frameworks quote every name. Strings stay as they are.
  private static func withoutNeedlessQuotes(_ sql: String) -> String {
    sql.split(separator: "'", omittingEmptySubsequences: false).enumerated().map { index, code in
      let parts = code.split(separator: "\"", omittingEmptySubsequences: false).map(String.init)
      guard index.isMultiple(of: 2), !parts.count.isMultiple(of: 2), !code.contains("\"\"") else {
        return String(code)
      }
      return parts.enumerated().map { $0.isMultiple(of: 2) ? $1 : $1.sqlName }.joined()
    }.joined(separator: "'")
  }

  static func shortened(_ items: [String], most: Int) -> [String] {
    items.count > most + 1
      ? items.prefix(most) + ["and \(grouped(items.count - most)) more"] : items
  }
}

extension AuditCase.Race {
  /// The remedy in a few words.
  var change: String {
    switch self {
    case .product: "Replace what the product does not accept"
    case .loneWrite: "Make the tables replicate"
    case .contradiction: "Follow the assumption, or drop it"
    case .countedKeys: "Interleave the sequences, or use UUID keys"
    case .randomKeys, .inserts, .firing: "Keep the triggers' writes apart, or in one region"
    case .updates, .columns: "Update each row in one region"
    case .increments: "Change each counter in one region"
    case .updateAndDelete: "Delete a row where it is updated"
    case .duplicateInserts, .duplicateUpdates, .overlap: "Let one region decide each unique value"
    case .sameKey: "Let one region choose each key"
    case .orphan: "Delete a parent where its children are written"
    case .guarded: "Send the writes that a trigger guards to one region"
    case .skew: "Run a check where the rows that it reads are written"
    case .keyOrder: "Insert those rows in one region"
    case .wholeLog: "Correct the routes"
    case .oneServer: "Lock the reads, or raise the isolation level"
    }
  }
}
