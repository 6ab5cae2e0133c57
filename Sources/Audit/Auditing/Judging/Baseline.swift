// Compares an audit with the JSON of an earlier one.

import Support

/// The hazards and gaps of an earlier audit. Positions in the schema and the log do not matter.
struct Baseline {
  private let report: DataValue

  init(_ path: String) throws(AuditError) {
    let read: DataValue?
    do { read = try FileBytes.with(path) { try DataValue.json(Array($0[0..<$0.count])) } } catch {
      throw AuditError(
        "\(path):\(error); a baseline is the output of `splitbrain audit --format json`")
    }
    guard let read else { throw AuditError("\(path): the file does not exist or is not readable") }
    guard ["audit", "migration"].contains(read.text("kind")),
      (read["findings"] ?? read["lastingHazards"])?.elements != nil
    else {
      throw AuditError("\(path):1:1: expected the output of `splitbrain audit --format json`")
    }
    report = read
  }

  /// A hazard is known unless its outcome has become worse.
  func mark(_ audit: inout Audit) {
    mark(&audit.findings, followsRenaming: true)
    markPairs(of: &audit, audit.groups)
    let known = audit.pairs.grouped(by: \.subject).filter { same in
      same.flatMap(\.trials).allSatisfy { $0.outcome != .notTested || $0.status != .open }
    }
    mark(&audit.ledger, pairs: Set(known.map(\.[0].subject)))
  }

  func mark(_ audit: inout MigrationAudit) {
    mark(&audit.lasting, followsRenaming: false)
    mark(&audit.ledger, pairs: [])
    audit.knownHazards = Set(
      audit.products.flatMap { product in
        let earlier = report.list("presets").filter { $0.text("name") == product.design.name }
          .flatMap { $0.list("rollouts") }
          .filter { $0.text("way") == product.way.rawValue }.flatMap { $0.list("hazards") }
        return (product.stated?.hazards ?? []).filter { hazard in
          earlier.contains {
            $0.text("statement") == hazard.statement.sql
              && $0.text("severity") == hazard.severity.rawValue
          }
        }.map(\.id)
      })
  }

  /// - Parameter followsRenaming: Whether a constraint stands for one that the schema has lost, if they differ only in one name.
  private func mark(_ findings: inout [AuditFinding], followsRenaming: Bool) {
    let earlier = Dictionary(grouping: report.list("findings") + report.list("lastingHazards")) {
      [$0.text("table"), $0.text("preset")]
    }
    let present = Set(findings.map { [$0.table[...]] + Self.words($0.subject) })
    for (index, finding) in findings.enumerated() {
      let own = Self.words(finding.subject)
      let cases = earlier[[finding.table, finding.preset], default: []].filter { old in
        let words = Self.words(old.text("subject"))
        return words == own
          || followsRenaming && words.count == own.count && words.first == own.first
            && Set(words).subtracting(own).count == 1
            && !present.contains([finding.table[...]] + words)
      }.flatMap { $0["cases"]?.elements ?? [$0] }
      for (place, trial) in finding.trials.enumerated() where trial.isBlocking {
        // The report of a migration has only the worst case of each finding.
        let alike = cases.filter { $0["subject"] != nil || $0.race == trial.race }
        if alike.contains(where: { $0.outcome >= trial.outcome }) {
          findings[index].trials[place].status = .known
        }
      }
    }
  }

  /// The races of a pair depend on the log's values, so only those of shared keys and of one server are told apart.
  private func markPairs(of audit: inout Audit, _ groups: TypeGroups) {
    func keys(_ type: DataValue) -> [String] {
      [type.text("id"), type.text("name")] + type.list("variants").map { $0.text("id") }
    }
    let earlier = report.list("transactionTypes").flatMap(keys)
    var types: [String: Set<Int>] = [:]
    for type in report.list("transactionTypes") {
      var found = Set(keys(type).flatMap { groups.named[$0] ?? [] })
      if found.isEmpty { found = groups.variants(named: [type.text("name")], beside: earlier) }
      types[type.text("name")] = Set(found.map { groups.typeOf[$0] })
    }
    var cases: [[Int]: [(preset: String, trial: DataValue)]] = [:]
    for pair in report.list("pairs") {
      guard case let sides = pair.list("types").compactMap({ types[$0.word ?? ""] }),
        sides.count == 2
      else { continue }
      for key in sides[0].flatMap({ one in sides[1].map { [one, $0].sorted() } }) {
        cases[key, default: []] += pair.list("cases").map { (pair.text("preset"), $0) }
      }
    }
    // Releases before 0.5.0 did not report possible conflicts. One between statements that they had is not new.
    let unchanged = Set(report["assumptions"]?["never-repeats"] == nil ? earlier : [])
    for (index, pair) in audit.pairs.enumerated() {
      let known = cases[pair.types, default: []].filter { $0.preset == pair.preset }.map(\.trial)
      for (place, trial) in pair.trials.enumerated()
      where trial.counts && trial.outcome > .preserved {
        let alike = known.filter {
          $0.race == trial.race || ![.countedKeys, .oneServer].contains($0.race)
        }
        let isOld =
          trial.outcome == .notTested && unchanged.isSuperset(of: audit.variantIDs(of: trial))
        if isOld || alike.contains(where: { $0.outcome >= trial.outcome }) {
          audit.pairs[index].trials[place].status = .known
        }
      }
    }
  }

  /// - Parameter pairs: The subjects of the pairs whose possible conflicts are all known.
  private func mark(_ ledger: inout AuditLedger, pairs: Set<String>) {
    let known = Set(
      report.list("gaps").flatMap { [$0.text("id"), $0.text("subject")] }.map(Self.words))
    for (index, gap) in ledger.gaps.enumerated() {
      ledger.gaps[index].isKnown =
        pairs.contains(gap.subject)
        || [gap.id, gap.subject].map(Self.words).contains(where: known.contains)
    }
  }

  /// Releases differ in the parentheses that they print around a constraint's expressions.
  private static func words(_ subject: String) -> [Substring] {
    subject.split(whereSeparator: " ,():".contains)
  }
}

extension DataValue {
  fileprivate func text(_ key: String) -> String { self[key]?.word ?? "" }
  fileprivate func list(_ key: String) -> [DataValue] { self[key]?.elements ?? [] }

  /// The race of a case. Baselines of 0.3.0 have only its sentence.
  fileprivate var race: AuditCase.Race? {
    AuditCase.Race(rawValue: text("race"))
      ?? AuditCase.Race.allCases.first { $0.id == text("raceId") }
  }

  /// The outcome of a case, if it counted.
  fileprivate var outcome: AuditOutcome {
    ["open", "known", ""].contains(text("status"))
      ? AuditOutcome(rawValue: text("outcome")) ?? .preserved : .preserved
  }
}
