// An audit's hazards as harm to the application's tables, the worst first.

import Auditing
import Histories
import Reports

/// A harm in which a lost update of a counter, and an overdrawn stock, are told from an overwritten row.
///
/// Only the statements and the constraints decide its wording. The names of columns change only its place in the list.
struct WeighedHarm {
  private static let stocks: Set<Substring> = [
    "stock", "allocated", "reserved", "available", "remaining", "left", "balance", "capacity",
    "inventory", "sold", "seats", "credit", "credits", "quota",
  ]
  private static let counters: Set<Substring> = [
    "count", "total", "views", "likes", "hits", "downloads", "score", "quantity",
  ]
  /// The last words of the names of numbers that count nothing.
  private static let marks: Set<Substring> = [
    "version", "id", "at", "time", "timestamp", "unix", "position", "lft", "rgt", "depth", "step",
  ]

  private(set) var race: AuditCase.Race
  let table: String
  private(set) var columns: [String] = []
  private(set) var parent: String?
  /// The role that the evidence shows for `columns`.
  private(set) var role: TableHarm.Number.Role
  /// The worst role that the evidence or a name suggests.
  private(set) var suspectedRole: TableHarm.Number.Role

  /// For a test of the schema, which changes a counter only to break its CHECK.
  init(_ race: AuditCase.Race, in table: String) {
    self.race = race
    self.table = table
    role = race == .increments ? .limit : .value
    suspectedRole = role
  }

  init(_ harm: TableHarm) {
    let worst: TableHarm.Number.Role = harm.numbers.map(\.role).max() ?? .value
    race = worst == .value ? harm.race : .increments
    table = harm.table
    columns = worst == .value ? harm.columns : harm.numbers.filter { $0.role == worst }.map(\.name)
    parent = harm.parent
    role = worst
    suspectedRole = harm.numbers.map(Self.suspectedRole(of:)).max() ?? .value
  }

  private static func suspectedRole(of number: TableHarm.Number) -> TableHarm.Number.Role {
    let words: [Substring] = number.name.lowercased().split(separator: "_")
    if marks.contains(words.last ?? "") { return .value }
    if !stocks.isDisjoint(with: words) { return .limit }
    let isCounter: Bool = !counters.isDisjoint(with: words) || number.name.hasPrefix("num")
    return max(number.role, isCounter ? .counter : .value)
  }
}

extension AuditReport {
  /// The hazards that do one kind of harm to one table. Keys from a counter, and races on one server, are each one for all tables.
  struct Damage {
    /// From the worst to the mildest.
    enum Severity: Comparable {
      case replication, limit, constraint, keys, counter, row, oneServer, disposable
    }

    let harm: WeighedHarm
    /// The first is the example.
    let entries: [Entry]
    let tables: [String]
    let writes: Int

    var outcome: AuditOutcome { entries[0].trial.outcome }

    var severity: Severity {
      let own: Severity =
        switch harm.race {
        case .product, .loneWrite, .contradiction: .replication
        case .guarded: .limit
        case .increments, .updates:
          harm.suspectedRole == .limit ? .limit : harm.suspectedRole == .counter ? .counter : .row
        case .duplicateInserts, .duplicateUpdates, .sameKey, .overlap, .columns, .orphan, .skew,
          .keyOrder:
          .constraint
        case .countedKeys, .randomKeys, .inserts, .firing, .wholeLog: .keys
        case .updateAndDelete: .row
        case .oneServer: .oneServer
        }
      let isDisposable: Bool = tables.allSatisfy { table in
        let last = table.lowercased().split { !$0.isLetter }.suffix(2)
        return last.contains { word in
          ["session", "sessions", "cache", "caches"].contains(where: word.hasSuffix)
        }
      }
      return isDisposable && own != .replication ? .disposable : own
    }
  }

  /// The harm of the hazards that count and that the baseline lacks.
  func findDamages() -> [Damage] {
    let all: [(harm: WeighedHarm, entry: Entry)] = (audit.pairs + audit.findings).flatMap {
      finding in
      finding.trials.filter { $0.status == .open && $0.outcome.isHazard }.flatMap { trial in
        (trial.harms.isEmpty
          ? [WeighedHarm(trial.race, in: finding.table)] : trial.harms.map(WeighedHarm.init)).map {
            ($0, (finding, trial))
          }
      }
    }
    let hasLog: Bool = audit.coverage != nil
    // The schema's tests repeat what two logged transactions show in the application's terms.
    let logged = Set(
      all.filter { $0.entry.finding.kind == nil }.map { [$0.harm.race.family.id, $0.harm.table] })
    let damages: [Damage] = all.filter {
      $0.entry.finding.kind == nil || !logged.contains([$0.harm.race.family.id, $0.harm.table])
    }.grouped { harm, _ in
      let spansTables: Bool = [.countedKeys, .oneServer].contains(harm.race)
      let isOfKey: Bool = hasLog && [.sameKey, .duplicateUpdates].contains(harm.race)
      return [(isOfKey ? .duplicateInserts : harm.race).id, spansTables ? "" : harm.table]
    }.map { same in
      func weight(_ own: (harm: WeighedHarm, entry: Entry))
        -> (Int, TableHarm.Number.Role, TableHarm.Number.Role, Int, AuditOutcome, Int)
      {
        let types: [Int] = own.entry.finding.types
        return (
          types.count, own.harm.role, own.harm.suspectedRole, Set(types).count == 1 ? 1 : 0,
          own.entry.trial.outcome, audit.transactions(in: [own.entry.trial])
        )
      }
      let sorted = same.map { (own: $0, weight: weight($0)) }.sorted { $0.weight > $1.weight }.map(
        \.own)
      return Damage(
        harm: sorted[0].harm, entries: sorted.map(\.entry),
        tables: sorted.map(\.harm.table).distinct,
        writes: audit.transactions(in: sorted.map(\.entry.trial)))
    }
    // Without a log, a race that any two writes have comes before one that needs the same values.
    func rank(_ damage: Damage) -> Int { hasLog ? 0 : damage.harm.race.rank }
    return damages.sorted {
      (rank($0), $0.severity, $1.outcome, $1.writes) < (
        rank($1), $1.severity, $0.outcome, $0.writes
      )
    }
  }

  /// Such as `two "checkout" requests both take the last of items.stock`.
  func sentence(on damage: Damage) -> String {
    let (harm, (finding, trial)): (WeighedHarm, Entry) = (damage.harm, damage.entries[0])
    let tables: String = Phrase.list(damage.tables, most: 2)
    let names: [String] = finding.types.map {
      "\"\(Self.shortened(audit.transactionTypes[$0].name))\""
    }
    guard names.count == 2, harm.race != .countedKeys else {
      let isOfKey: Bool =
        [.primaryKey, .wholeLog, nil].contains(finding.kind) || damage.tables.count > 1
      let subject: String = isOfKey ? "" : " (\(finding.subject.oneLine.cut(to: 100)))"
      let result: String =
        harm.race == .contradiction ? trial.evidence[0].cut(to: 200) : trial.outcome.rawValue
      return "\(harm.race.rawValue), in \(tables)\(subject): \(result)"
    }
    let both: String =
      finding.types[0] == finding.types[1]
      ? "two \(names[0]) requests" : "\(names[0]) and \(names[1])"
    let columns: String = harm.columns.joined(separator: ", ")
    let key: String = harm.table + (columns.isEmpty ? "" : " (\(columns.cut(to: 60)))")
    return switch harm.race {
    case .increments where harm.role == .limit: "\(both) can both take the last item of \(key)"
    case .increments: "\(both) lose an update of the counter in \(key)"
    case .updates: "\(both) overwrite each other's update of a row of \(harm.table)"
    case .updateAndDelete: "\(both) both change a row of \(harm.table), and one deletes it"
    case .duplicateInserts, .duplicateUpdates, .sameKey:
      "\(both) both take one unique value of \(key)"
    case .overlap: "\(both) insert rows of \(harm.table) that exclude each other"
    case .orphan: "\(both) leave a row of \(harm.table) without its row of \(harm.parent ?? "")"
    case .skew: "\(both) both pass a check of \(harm.table), and miss each other's write"
    case .keyOrder: Self.brief(trial.evidence[0][...]).cut(to: 220)
    case .oneServer: "\(both) already race on one server, in \(tables)"
    default: "\(both): \(harm.race.rawValue), in \(harm.table)"
    }
  }

  /// Long routes share their start, so a name loses its middle.
  private static func shortened(_ name: String) -> String {
    name.count > 48 ? "\(name.prefix(15))\u{2026}\(name.suffix(32))" : name
  }

  /// The worst of each severity, and then the next worst, each with its remedy.
  func harms(_ all: [Damage], most: Int) -> Document.Section {
    let leading: [Int] = Array(all.indices).distinct { all[$0].severity }
    let shown: [Int] = (leading + all.indices).distinct.prefix(most).sorted()
    let items: [(text: String, code: [String])] = shown.map { index in
      let damage: Damage = all[index]
      let text: String = sentence(on: damage)
      let cure: String =
        damage.harm.race == .oneServer ? cures(for: damage.entries) : damage.harm.race.change
      return ("\(text.prefix(1).uppercased())\(text.dropFirst()). \(cure).", [])
    }
    let rest: [Damage] = all.indices.filter { !shown.contains($0) }.map { all[$0] }
    let more: String =
      "And \(rest.count) more, in \(Phrase.list(rest.flatMap(\.tables).distinct, most: 2))."
    return .init(
      "The harm, worst first", .main, [.steps(items), .paragraph(rest.isEmpty ? "" : more)])
  }

  /// Such as `Use --serializable for 5 pairs`.
  func cures(for races: [Entry]) -> String {
    let pairs: [Entry] = races.distinct(by: \.finding.subject)
    let cures: [String] = pairs.grouped(by: \.trial.protection).map {
      "\($0[0].trial.protection.map { "--" + $0.rawValue } ?? "no level") for \(Phrase.count($0.count, "pair"))"
    }
    return "A single writer does not help. Use \(Phrase.list(cures))"
  }
}
