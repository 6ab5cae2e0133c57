// An audit as JSON, with the schema of that JSON.

import Auditing
import Histories

extension AuditReport {
  package var json: JSON {
    let presets: [JSON] = audit.designs.map {
      .object([("name", .string($0.name)), ("basis", .string($0.preset.basis))])
    }
    let omissions: [JSON] = audit.schema.omissions.map { omission in
      let (path, line): (String, Int) = audit.schema.source.position(ofLine: omission.line)
      return .object([
        ("file", .string(path)), ("line", .count(line)), ("column", .count(omission.column)),
        ("kind", .string(omission.kind)), ("name", .string(omission.name)),
        ("reason", .string(omission.reason)), ("affectsBehavior", .bool(omission.affectsBehavior)),
      ])
    }
    let types: [JSON] = audit.transactionTypes.map { type in
      .object([
        ("name", .string(type.name)), ("id", .string(type.id)), ("writes", .bool(type.writes)),
        ("statements", .strings(type.statements)), ("lines", .array(type.lines.map(JSON.count))),
        ("route", .optional(type.route?.rawValue)),
        (
          "variants",
          .array(
            type.variants.map {
              .object([
                ("id", .string($0.id)), ("statements", .strings($0.statements)),
                ("count", .count($0.count)),
              ])
            })
        ),
      ])
    }
    let gaps: [JSON] = audit.gaps.map { gap in
      .object([
        ("id", .string(gap.id)), ("subject", .string(gap.subject)), ("reason", .string(gap.reason)),
        ("file", .string(gap.position.path)), ("line", .count(gap.position.line)),
        ("isKnown", .bool(gap.isKnown)),
      ])
    }
    let warnings: [JSON] = audit.warnings.map { warning in
      .object([
        ("rule", .string(warning.rule)), ("presets", .strings(warning.presets)),
        ("subjects", .strings(warning.subjects)), ("advice", .string(warning.advice)),
      ])
    }
    let assumptions: [(String, JSON)] = AuditAssumptions.lists.map {
      ($0.name, .strings(audit.options.assumptions[keyPath: $0.path]))
    }
    let written: JSON? = plan.map { path, verification in
      .object([
        ("file", .string(path)), ("verdict", .string(verification.verdict.rawValue)),
        ("writableEverywhere", .strings(verification.writableEverywhere)),
        ("writingTransactions", Self.json(of: verification.writingTransactions)),
        (
          "obstacles",
          .array(
            verification.obstacles.map {
              .object([("subject", .string($0.subject)), ("transactions", .count($0.transactions))])
            })
        ),
      ])
    }
    return ToolVersion.object(
      "audit",
      [
        ("verdict", .string(audit.verdict.rawValue)), ("file", .string(file)),
        ("dialect", .string("\(audit.schema.dialect)")),
        ("tables", .count(audit.schema.tableNames.count)), ("hazards", .count(audit.hazards.count)),
        ("presets", .array(presets)),
        ("settings", .strings(audit.options.settings)), ("assumptions", .object(assumptions)),
        ("writableEverywhere", .strings(audit.writableEverywhere)), ("plan", written ?? .null),
        ("writingTransactions", Self.json(of: audit.writingTransactions)),
        ("log", audit.coverage.map(json(of:)) ?? .null), ("transactionTypes", .array(types)),
        ("pairs", .array(audit.pairs.map(json(of:)))),
        ("findings", .array(audit.findings.map(json(of:)))),
        ("gaps", .array(gaps)), ("ledger", audit.ledger.json), ("warnings", .array(warnings)),
        ("omissions", .array(omissions)),
        ("complaints", .strings(audit.complaints)),
      ])
  }

  private static func json(of counts: WritingTransactions?) -> JSON {
    guard let counts else { return .null }
    return .object(
      [("total", .count(counts.total))] + Route.allCases.map { ($0.rawValue, .count(counts[$0])) })
  }

  private func json(of log: LogCoverage) -> JSON {
    let problems: [JSON] = log.problems.map { problem in
      .object([
        ("line", .count(problem.line)), ("count", .count(problem.count)),
        ("writes", .bool(problem.writes)),
        ("statement", .string(problem.statement)), ("reason", .string(problem.reason)),
      ])
    }
    return .object([
      ("committed", .count(log.committed)), ("understood", .count(log.replayed)),
      ("writing", .count(log.writing)), ("writingUnderstood", .count(log.writingReplayed)),
      ("rolledBack", .count(log.rolledBack)),
      ("problems", .array(problems)), ("notes", .strings(log.notes)),
    ])
  }

  private func json(of finding: AuditFinding) -> JSON {
    let cases: [JSON] = finding.trials.map { trial in
      let original: JSON? = trial.original.map {
        .object([("rows", .strings($0.rows)), ("transactions", .strings($0.transactions))])
      }
      let own: [(String, JSON)] =
        finding.kind == nil
        ? [
          ("lines", .array(trial.lines.map(JSON.count))), ("isAdapted", .bool(trial.isAdapted)),
          ("variantIds", .strings(audit.variantIDs(of: trial))),
          ("earlierQueries", .array(trial.earlierQueries.map(JSON.count))),
        ]
        : [("original", original ?? .null)]
      return .object(
        [
          ("race", .string(trial.race.rawValue)), ("raceId", .string(trial.race.id)),
          ("mechanism", .string(trial.mechanism.rawValue)),
          ("outcome", .string(trial.outcome.rawValue)),
          ("status", .string(trial.status.rawValue)),
          ("transactions", .strings(trial.transactions)), ("evidence", .strings(trial.evidence)),
        ] + own)
    }
    let types: [TransactionType] = finding.types.map { audit.transactionTypes[$0] }
    let subject: [(String, JSON)] =
      finding.kind.map {
        [("constraint", .string($0.rawValue)), ("subject", .string(finding.subject))]
      }
      ?? [
        ("types", .strings(types.map(\.name))), ("typeIds", .strings(types.map(\.id))),
        ("occursOnOneServer", .bool(finding.occursOnOneServer)),
        ("preventedBy", .optional(finding.trials.lazy.compactMap(\.protection).first?.rawValue)),
      ]
    let worst: AuditTrial = finding.worst
    return .object(
      [("id", .string(finding.id)), ("table", .string(finding.table))] + subject + [
        ("preset", .string(finding.preset)), ("outcome", .string(worst.outcome.rawValue)),
        ("status", .string(worst.status.rawValue)),
        ("file", .string(finding.position.path)), ("line", .count(finding.position.line)),
        ("cases", .array(cases)),
        ("remedy", .optional(finding.remedy)),
        ("scenario", .optional(worst.outcome.isHazard ? worst.scenario : nil)),
        ("scenarioFile", .optional(path(of: finding))),
      ])
  }
}

extension AuditLedger {
  var json: JSON {
    .array(
      entries.map {
        .object([
          ("input", .string($0.input.rawValue)), ("fate", .string($0.fate.rawValue)),
          ("reason", .string($0.reason)), ("count", .count($0.count)),
        ])
      })
  }
}

extension ResultSchema {
  static let auditLedger: SchemaShape = .list(
    .object([
      "input": .words(AuditLedger.Input.allCases.map(\.rawValue)),
      "fate": .words(AuditLedger.Fate.allCases.map(\.rawValue)), "reason": .text, "count": .whole,
    ]))
  static let auditOutcome: SchemaShape = .words(AuditOutcome.allCases.map(\.rawValue))
  private static let auditVerdict: SchemaShape = .words(Audit.Verdict.allCases.map(\.rawValue))
  private static let auditStatus: SchemaShape = .told(
    "Only open and known results count towards the verdict, and only open ones towards the exit status.",
    .words(AuditTrial.Status.allCases.map(\.rawValue)))
  private static let auditRace: SchemaShape = .told(
    "The race, by a name that never changes.", .words(AuditCase.Race.allCases.map(\.id)))
  private static let auditMechanism: SchemaShape = .told(
    "How the result was found: by a run, a schedule on one server, a vendor's rule, or without any of them.",
    .words(AuditTrial.Mechanism.allCases.map(\.rawValue)))
  static let auditEvidence: SchemaShape = .told(
    "The counterexample, or the reason for the outcome.", .list(.text))
  static let auditScenario: SchemaShape = .told(
    "For a hazard, the YAML that replays it.", .maybe(.text))

  private static let auditWrites: SchemaShape = .told(
    "With a log, its transactions that write, by where they may run. Those with a hazard count for the single writer.",
    .maybe(
      .object([
        "total": .whole, "anywhere": .whole, "atHome": .whole, "untested": .whole,
        "singleWriter": .whole,
      ])))

  static let audit: SchemaShape.Members = [
    "verdict": auditVerdict, "file": .text, "dialect": .text, "tables": .whole,
    "settings": .told("The overrides of `--set` and of a plan.", .list(.text)),
    "hazards": .told("The number of findings and pairs with a hazard that counts.", .whole),
    "presets": .list(.object(["name": .text, "basis": .text])),
    "assumptions": .told("The values of each option, such as single-writer.", .map(.list(.text))),
    "writableEverywhere": .told(
      "The tables that several regions may write. With a log, only tables whose writes were tested.",
      .list(.text)),
    "writingTransactions": auditWrites,
    "plan": .told(
      "The result of `--write-plan`.",
      .maybe(
        .object([
          "file": .text, "verdict": auditVerdict, "writableEverywhere": .list(.text),
          "writingTransactions": auditWrites,
          "obstacles": .told(
            "What keeps transactions in the single writer, each with the most that would be free without it and those before it.",
            .list(.object(["subject": .text, "transactions": .whole]))),
        ]))),
    "log": .told(
      "How much of the log was understood, in transactions.",
      .maybe(
        .object([
          "committed": .whole, "understood": .whole, "writing": .whole, "writingUnderstood": .whole,
          "rolledBack": .whole, "notes": .list(.text),
          "problems": .list(
            .object([
              "line": .whole, "count": .whole, "writes": .flag, "statement": .text, "reason": .text,
            ])),
        ]))),
    "transactionTypes": .list(
      .object([
        "name": .text, "id": .text, "writes": .flag, "statements": .list(.text),
        "lines": .told("The first line of each transaction in the log.", .list(.whole)),
        "route": .maybe(.words(Route.allCases.map(\.rawValue))),
        "variants": .told(
          "The type's own id and statements are those of the first.",
          .list(.object(["id": .text, "statements": .list(.text), "count": .whole]))),
      ])),
    "pairs": .told(
      "One for each preset and each pair of types that write.",
      .list(
        .object([
          "id": .text, "table": .text, "types": .list(.text), "typeIds": .list(.text),
          "occursOnOneServer": .told(
            "Whether the two types already have a race on one server.", .flag),
          "preventedBy": .told(
            "For such a race, the assumption that prevents it.",
            .maybe(.words(Protection.allCases.map(\.rawValue)))),
          "preset": .text,
          "outcome": auditOutcome, "status": auditStatus, "file": .text, "line": .whole,
          "cases": .list(
            .object([
              "race": .text, "raceId": auditRace, "mechanism": auditMechanism,
              "outcome": auditOutcome, "status": auditStatus,
              "transactions": .list(.text),
              "evidence": auditEvidence, "lines": .list(.whole),
              "isAdapted": .told("Whether values differ from the log's.", .flag),
              "variantIds": .list(.text),
              "earlierQueries": .told(
                "For each transaction, how many of its first statements were sent before it began.",
                .list(.whole)),
            ])),
          "remedy": .maybe(.text), "scenario": auditScenario, "scenarioFile": .maybe(.text),
        ]))),
    "findings": .told(
      "One for each test and preset, with the worst outcome of its cases.",
      .list(
        .object([
          "id": .text, "table": .text,
          "constraint": .words(AuditTest.Kind.allCases.map(\.rawValue)), "subject": .text,
          "preset": .text, "outcome": auditOutcome, "status": auditStatus, "file": .text,
          "line": .whole,
          "cases": .list(
            .object([
              "race": .text, "raceId": auditRace, "mechanism": auditMechanism,
              "outcome": auditOutcome, "status": auditStatus,
              "transactions": .list(.text),
              "evidence": auditEvidence,
              "original": .told(
                "For a hazard, its SQL in the schema's own dialect.",
                .maybe(.object(["rows": .list(.text), "transactions": .list(.text)]))),
            ])),
          "remedy": .maybe(.text), "scenario": auditScenario, "scenarioFile": .maybe(.text),
        ]))),
    "gaps": .told(
      "What could not be tested.",
      .list(
        .object([
          "id": .text, "subject": .text, "reason": .text, "file": .text, "line": .whole,
          "isKnown": .flag,
        ]))),
    "ledger": .told(
      "What has become of each line of the log, statement of the schema, option of the presets and case of the tests.",
      auditLedger),
    "warnings": .list(
      .object(["rule": .text, "presets": .list(.text), "subjects": .list(.text), "advice": .text])),
    "omissions": .told(
      "The parts of the schema that are not modeled.",
      .list(
        .object([
          "file": .text, "line": .whole, "column": .whole, "kind": .text, "name": .text,
          "reason": .text, "affectsBehavior": .flag,
        ]))),
    "complaints": .list(.text),
  ]
}
