// The parts of a schema or a log that an audit could not test, and that could change its verdict.

import Support

extension Auditor {
  func gaps(of audit: Audit, _ rules: WriteRules, _ homes: Homes?) -> [AuditGap] {
    var all: [AuditGap] = []
    func add(
      _ subject: String, _ reason: String, at position: (String, Int), tables: [Int],
      identity: String? = nil
    ) {
      let id: String = Array((identity ?? subject).utf8).checksum
      if !all.contains(where: { $0.id == id }) {
        all.append(
          AuditGap(id: id, subject: subject, reason: reason, position: position, tables: tables))
      }
    }
    let log: String = options.log ?? ""
    for problem in audit.coverage?.problems ?? [] where problem.writes {
      add(problem.statement, problem.reason, at: (log, problem.line), tables: [])
    }
    if replay != nil, all.isEmpty, !types.contains(where: \.writes) {
      add(
        "the log", "it has no committed write; record the application while it writes",
        at: (log, 1), tables: [])
    }
    if let homes, homes.logged.count == 1 {
      add(
        "races between homes", "the log writes rows of only one home; record a second one",
        at: (log, 1), tables: homes.columns.keys.sorted())
    }
    for type in types where type.writtenTables.isDisjoint(with: rules.singleWriter) {
      for (table, places) in Dictionary(grouping: type.columnsCheckedBefore, by: \.table).sorted(
        by: { $0.key < $1.key })
      {
        let columns: [Int] = places.map(\.column).sorted()
        // A unique index or a home column decides such a race, and has tests of its own.
        guard
          !schema.tables[table].distinctColumns.contains(where: { Set($0).isSubset(of: columns) }),
          !columns.contains(where: { rules.homes[table] == $0 })
        else { continue }
        add(
          "\(type.name): the query of \(schema.tables[table].names(columns)) before it",
          "the application looks for a row outside the transaction that inserts it, and no unique index prevents a duplicate",
          at: (log, type.entries[0].transaction.lines.lowerBound), tables: [table])
      }
    }
    for finding in audit.pairs + audit.findings {
      for trial in finding.trials where trial.counts && trial.outcome == .notTested {
        let subject: String =
          finding.kind == nil ? finding.subject : "\(finding.table): \(finding.subject)"
        add(
          subject, trial.evidence.joined(separator: " "), at: finding.position, tables: trial.tables
        )
      }
    }
    let written: Set<Int> = Set(types.flatMap(\.writtenTables))
    for omission in schema.omissions where omission.canHideHazard {
      let tables: [Int] = (omission.table.map { [$0] } ?? Array(schema.tables.indices)).filter {
        replay == nil || written.contains($0)
      }
      guard !rules.singleWriter.isSuperset(of: tables) else { continue }
      let subject: String =
        (omission.table.map { schema.tables[$0].name + ": " } ?? "")
        + "\(omission.kind) \(omission.name)"
      add(
        subject, omission.reason, at: schema.source.position(ofLine: omission.line), tables: tables)
    }
    return all
  }
}
