// The hazards that stay after a migration, and the parts of its inputs that could hide one.

extension MigrationAuditor {
  /// Audits the affected tables before and after. Names can change, so a hazard is new if its table has more of its kind than before,
  /// or had none on its columns.
  func addLastingHazards(to audit: inout MigrationAudit) throws(AuditError) {
    let before: [AuditFinding] = try findings(of: old)
    let after: [AuditFinding] = try findings(of: new)
    let written: Set<Int>? = old.replay.map { _ in Set(old.types.flatMap(\.writtenTables)) }
    for table in schema.tables where table.before.flatMap({ written?.contains($0) }) != false {
      let earlier: [AuditFinding] = before.filter {
        $0.table == table.before.map { schema.before.tables[$0].name }
      }
      let later: [AuditFinding] = after.filter { $0.table == table.name && table.after != nil }
      for var finding in later {
        finding.trials = finding.trials.filter { trial in
          func alike(_ all: [AuditFinding]) -> [String] {
            all.filter { other in
              other.preset == finding.preset && other.kind == finding.kind
                && other.trials.contains {
                  $0.counts && $0.race == trial.race && $0.outcome >= trial.outcome
                }
            }.map(\.subject)
          }
          // Two writes of the same row conflict in every table. The audit of the schema reports that.
          let isCommon: Bool =
            trial.race.rank == 2 && (finding.kind == .primaryKey || finding.kind == .noPrimaryKey)
            || [.increments, .columns].contains(trial.race)
              && [.writeDiscarded, .diverges].contains(trial.outcome)
          let known: [String] = alike(earlier)
          let isAdded: Bool =
            alike(later).count > known.count
            || !known.contains { keepsColumns(of: $0, in: finding.subject, table) }
          let isNew: Bool =
            trial.counts && trial.outcome > .preserved && isAdded
            && (isCommon || !known.contains(finding.subject))
          if isNew, trial.race == .sameKey { audit.tablesWithChosenKeys.append(table.name) }
          return isNew && !isCommon
        }
        guard !finding.trials.isEmpty else { continue }
        finding.position = position(of: table)
        if finding.outcome.isHazard {
          audit.lasting.append(finding)
        } else {
          audit.ledger.add(
            AuditGap(
              "\(table.name): \(finding.subject)", finding.worst.evidence.joined(separator: " "),
              at: finding.position), to: .tests)
        }
      }
    }
  }

  /// Whether a constraint of the new schema has every column of one in the old schema, and the same parent if it is a foreign key.
  private func keepsColumns(of earlier: String, in later: String, _ table: MigratedSchema.Table)
    -> Bool
  {
    guard let (before, after) = schema.states(of: table),
      let first = old.tests.first(where: { $0.table == table.before && $0.subject == earlier }),
      let second = new.tests.first(where: { $0.table == table.after && $0.subject == later })
    else { return earlier == later }
    func involved(_ test: AuditTest, _ state: AuditSchema) -> Set<Int> {
      Set(test.cases.flatMap(\.accesses).map { state.tables[$0.table].declared.offset })
    }
    if first.kind == .foreignKey, involved(first, schema.before) != involved(second, schema.after) {
      return false
    }
    return first.columns.allSatisfy { column in
      let twin =
        before.origin(of: column, in: after) ?? after.declared.column(before.columns[column].name)
      return twin.map(second.columns.contains) ?? false
    }
  }

  /// An assumption may name a table that only one state has.
  private func findings(of auditor: Auditor) throws(AuditError) -> [AuditFinding] {
    var fitting: AuditAssumptions = AuditAssumptions()
    for (key, _) in AuditAssumptions.lists {
      for value in options.assumptions[key] {
        var one: AuditAssumptions = AuditAssumptions()
        one[key] = [value]
        if (try? WriteRules(one, auditor.schema)) != nil {
          fitting[key].append(value)
        } else {
          _ = try WriteRules(one, auditor === old ? schema.after : schema.before)
        }
      }
    }
    return auditor.findings(
      try auditor.bench(for: options.settings), try WriteRules(fitting, auditor.schema), nil)
  }

  /// Logged writes that could not be run.
  var gapsOfLog: [AuditGap] {
    var all: [AuditGap] = (old.replay?.lines ?? []).filter {
      $0.fate.kind == .gap && $0.fate.readTables.isEmpty
    }.map {
      AuditGap($0.fate.subject, $0.fate.reason, at: (options.log ?? "", $0.line))
    }
    if old.replay != nil, all.isEmpty, !old.types.contains(where: \.writes) {
      all.append(
        AuditGap(
          "the log", "it has no committed write; record the application while it writes",
          at: (options.log ?? "", 1)))
    }
    return all
  }

  /// The rules that the model lacks: those of the affected tables, and the triggers that use something which the migration changes.
  var gapsOfSchema: [ScopedGap] {
    let affected = schema.tables.compactMap(\.before)
    let changesRows = schema.statements.contains(where: \.changesRows)
    return schema.before.omissions.compactMap { omission in
      let trigger = schema.before.omittedTrigger(omission)
      let usesChange = trigger?.names.contains { schema.changes[$0] != nil } == true
      let isReplaced = trigger?.functions.contains { schema.changes[$0] != nil } == true
      guard omission.canHideHazard || omission.kind == "generated column",
        usesChange || isReplaced || omission.table.map(affected.contains) ?? !affected.isEmpty
      else { return nil }
      // DDL fires no trigger, and the writes before and after a pause meet the same schema in every region.
      let isIdle = trigger?.mode == .origin && !changesRows && !isReplaced
      let gap = AuditGap(
        "\(omission.kind) \(omission.name)", omission.reason,
        at: schema.before.source.position(ofLine: omission.line))
      return (isIdle ? .triggers : .always, gap)
    }
  }
}
