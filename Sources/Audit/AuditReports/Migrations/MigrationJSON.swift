// The audit of a migration as JSON, with the schema of that JSON.

import Auditing
import Histories
import ScenarioFile

extension MigrationReport {
  package var json: JSON {
    let presets: [JSON] = audit.products.map { product in
      let procedure: JSON? = product.procedure.map { rollout in
        let steps: [JSON] = rollout.plan.steps.map { step in
          let tools = step.text == RolloutPlan.marking ? Self.markingCommands.map { $0 + "." } : []
          let place = step.region.map { ["In region \($0):"] } ?? []
          return .object([
            ("text", .string((place + [step.text] + tools).joined(separator: " "))),
            ("region", .optional(step.region)),
            ("commands", .strings(step.lines)), ("sql", .strings(step.sql)),
            ("condition", .optional(step.condition)),
          ])
        }
        return .object([
          ("way", .string(rollout.plan.way.rawValue)), ("wayId", .string(rollout.plan.way.id)),
          ("steps", .array(steps)), ("assumptions", .strings(rollout.plan.assumptions)),
          ("scenarioFile", .optional(path(ofScenario: Self.procedureID(product)))),
        ])
      }
      let rollouts: [JSON] = product.rollouts.map {
        .object([
          ("way", .string($0.plan.way.rawValue)), ("wayId", .string($0.plan.way.id)),
          ("isSafe", .bool($0.isSafe)),
          ("runs", .count($0.runs)), ("hazards", .array($0.hazards.map(json(of:)))),
          ("gaps", json(of: $0.gaps)),
        ])
      }
      return .object([
        ("name", .string(product.design.name)), ("basis", .string(product.design.preset.basis)),
        ("rollouts", .array(rollouts)),
        ("procedure", procedure ?? .null),
      ])
    }
    let lasting: [JSON] = audit.lasting.map {
      .object([
        ("table", .string($0.table)), ("subject", .string($0.subject)),
        ("preset", .string($0.preset)), ("race", .string($0.worst.race.rawValue)),
        ("outcome", .string($0.outcome.rawValue)),
        ("transactions", .strings($0.worst.transactions)), ("remedy", .string(remedy(for: $0))),
        ("scenario", .optional($0.worst.scenario)),
      ])
    }
    return ToolVersion.object(
      "migration",
      [
        ("verdict", .string(audit.verdict.rawValue)), ("rollout", .string(audit.rollout.rawValue)),
        ("worst", .optional(audit.worst?.rawValue)), ("file", .string(file)),
        ("tables", .strings(audit.tables)), ("presets", .array(presets)),
        ("lastingHazards", .array(lasting)), ("gaps", json(of: audit.gaps)),
        ("ledger", audit.ledger.json),
        ("notes", .strings(audit.notes)), ("complaints", .strings(audit.complaints)),
      ])
  }

  private func json(of gaps: [AuditGap]) -> JSON {
    .array(
      gaps.map {
        .object([
          ("subject", .string($0.subject)), ("reason", .string($0.reason)),
          ("file", .string($0.position.path)), ("line", .count($0.position.line)),
        ])
      })
  }

  private func json(of hazard: MigrationAudit.Hazard) -> JSON {
    .object([
      ("table", .string(hazard.table)), ("statement", .string(hazard.statement.sql)),
      ("file", .string(hazard.statement.position.path)),
      ("line", .count(hazard.statement.position.line)), ("write", .optional(hazard.write)),
      ("logLine", hazard.line.map(JSON.count) ?? .null),
      ("timing", .string(hazard.timing)), ("outcome", .string(hazard.outcome.rawValue)),
      ("resumes", .bool(hazard.severity == .stall)),
      ("severity", .string(hazard.severity.rawValue)),
      ("evidence", .strings(hazard.evidence)), ("scenario", .optional(hazard.scenario)),
      ("scenarioFile", .optional(hazard.scenario.flatMap { _ in path(ofScenario: hazard.id) })),
    ])
  }
}

extension ResultSchema {
  private static let way: SchemaShape = .words(RolloutPlan.Way.allCases.map(\.rawValue))
  private static let severity: SchemaShape = .words(
    MigrationAudit.Severity.allCases.map(\.rawValue))
  private static let migrationGaps: SchemaShape = .list(
    .object(["subject": .text, "reason": .text, "file": .text, "line": .whole]))
  private static let procedureStep: SchemaShape = .object([
    "text": .text, "region": .told("Null for a step that concerns the application.", .maybe(.text)),
    "commands": .told("The lines of sql and condition.", .list(.text)),
    "sql": .told("Statements to send one by one, in one session.", .list(.text)),
    "condition": .told("A statement that returns when the next step may begin.", .maybe(.text)),
  ])
  private static let migrationHazard: SchemaShape = .object([
    "table": .text, "statement": .text, "file": .text, "line": .whole,
    "write": .told("Null if stored rows are enough.", .maybe(.text)),
    "logLine": .maybe(.whole), "timing": .text, "outcome": auditOutcome,
    "resumes": .told("Whether the link resumes by itself when both regions are migrated.", .flag),
    "severity": severity, "evidence": auditEvidence,
    "scenario": auditScenario, "scenarioFile": .maybe(.text),
  ])

  static let migration: SchemaShape.Members = [
    "verdict": .words(MigrationAudit.Verdict.allCases.map(\.rawValue)),
    "rollout": .told(
      "The way that the verdict is about.", .words(MigrationRollout.allCases.map(\.rawValue))),
    "worst": .told("The worst hazard of that way.", .maybe(severity)), "file": .text,
    "tables": .told("The tables that the migration affects.", .list(.text)),
    "presets": .list(
      .object([
        "name": .text, "basis": .text,
        "rollouts": .told(
          "The ways that were run, from the least to the most disruptive.",
          .list(
            .object([
              "way": way, "wayId": .words(RolloutPlan.Way.allCases.map(\.id)), "isSafe": .flag,
              "runs": .whole, "hazards": .list(migrationHazard), "gaps": migrationGaps,
            ]))),
        "procedure": .told(
          "The stated way if it is safe, or else the least disruptive one that is.",
          .maybe(
            .object([
              "way": way, "wayId": .words(RolloutPlan.Way.allCases.map(\.id)),
              "steps": .list(procedureStep), "assumptions": .list(.text),
              "scenarioFile": .maybe(.text),
            ]))),
      ])),
    "lastingHazards": .told(
      "The hazards that the schema has after the migration, and did not have before.",
      .list(
        .object([
          "table": .text, "subject": .text, "preset": .text, "race": .text, "outcome": auditOutcome,
          "transactions": .list(.text), "remedy": .text,
          "scenario": auditScenario,
        ]))),
    "gaps": .told("What could not be tested in the stated way.", migrationGaps),
    "ledger": .told(
      "What has become of each statement of the migration, option and case.", auditLedger),
    "notes": .list(.text), "complaints": .list(.text),
  ]
}
