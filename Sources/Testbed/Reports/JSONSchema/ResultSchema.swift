// The JSON Schema of what `--format json` writes, for programs that read it: every member by name, type and, where a name does
// not say it, meaning. A test holds every report to it, both ways: nothing more, nothing less.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// The schema of all reports.
package enum ResultSchema {
  /// The schema as JSON text.
  package static var text: String {
    JSON.object([
      ("$schema", .string("https://json-schema.org/draft/2020-12/schema")),
      ("title", .string("splitbrain results")),
      (
        "description",
        .string(
          "A report is one object. `run` prints one object per line: each run, then a summary. `explore` prints "
            + "one line for each variant. Unless a name says otherwise, times are simulated seconds from the first operation, and latencies are milliseconds."
        )
      ),
      ("oneOf", .array(reports.map { SchemaShape.part($0.key).json })),
      (
        "$defs",
        .object(
          reports.map { ($0.key, SchemaShape.report($0.key, $0.value).json) }
            + parts.map { ($0.key, $0.value.json) })
      ),
    ]).text + "\n"
  }

  private typealias Members = SchemaShape.Members

  /// By kind.
  private static var reports: KeyValuePairs<String, Members> {
    [
      "run": run, "summary": summary, "comparison": comparison, "decision": decision,
      "curve": curve, "presets": presets, "catalogue": catalogue, "check": check,
      "audit": audit, "sweep": sweep, "shard": shard, "runbook-test": runbookTest, "cause": cause,
      "reduction": reduction, "exploration": exploration, "validation": validation,
      "max-rate": maxRate, "migration": migration,
    ]
  }

  private static func figure(
    _ measure: Measure, _ shape: SchemaShape = .maybe(.number)
  ) -> SchemaShape {
    .told(measure.definition, shape)
  }

  static let outcome = SchemaShape.words(["as-expected", "not-as-expected", "unknown"])
  static let verdict = SchemaShape.words(["holds", "violated", "unknown"])
  static let passOrFail = SchemaShape.words(["pass", "fail", "unknown"])
  private static let evidence = SchemaShape.told(
    "For a met requirement: whether the strategy promises it, the runs had the chance to break it, or the vendor states it.",
    .maybe(.words(RequirementEvidence.Level.allCases.map(\.rawValue))))
  private static let chances = SchemaShape.told(
    "For an observed requirement, the number of chances to break it.", .maybe(.whole))
  private static let statements: SchemaShape = .told(
    "The vendor's statements that the requirement rests on.",
    .list(.object(["says": .text, "source": .text])))
  private static let settings = SchemaShape.told("The overrides of `--set`.", .list(.text))
  private static let requirementsVerdict = SchemaShape.told(
    "The worst verdict on a requirement. Null if the scenario has none.", .maybe(verdict))
  private static let presetUse = SchemaShape.told(
    "The preset that the strategy comes from, and whether it was measured. Null without a preset.",
    .maybe(
      .object([
        "name": .text, "basis": .text, "source": .text, "limits": .maybe(.text),
        "changedOptions": .list(.text),
      ])))

  // MARK: Reports

  private static let run: Members = [
    "scenario": .text, "variant": .maybe(.text), "strategy": .text, "workload": .text,
    "preset?": presetUse,
    "seed": .whole,
    "digest": .told(
      "A hash of the run. Identical runs have the same digest on every machine.", .text),
    "outcome": .told("Whether all promised guarantees and expectations were met.", outcome),
    "checks": .list(.part("check-of-run")),
    "requirements": .told(
      "The scenario's requirements. They do not change the outcome.",
      .list(
        .object([
          "requirement": .text, "verdict": verdict, "detail": .maybe(.text), "evidence": evidence,
          "chances": chances, "statements?": statements,
        ]))),
    "requirementsVerdict?": requirementsVerdict,
    "promisedNotJudged": .told(
      "Promised guarantees that this workload does not test.", .list(.text)),
    "isolation": .told(
      "With SQL, the weakest isolation level of any transaction, or serial.", .maybe(.text)),
    "stoppedLinks": .told(
      "With SQL, the replication links that are blocked at the end.",
      .list(
        .object([
          "from": .text, "to": .text, "transaction": .text, "row": .text, "conflict": .text,
          "reason": .text,
        ]))),
    "schemaDifferences?": .told(
      "With SQL, how the regions' schemas differ at the end.", .list(.text)),
    "discardedChanges": .told(
      "With SQL, every row change that a region dropped or overwrote, once for each such region.",
      .list(
        .object([
          "seconds": .number, "region": .text, "operation": .whole, "transaction": .text,
          "origin": .text,
          "table": .text, "row": .text, "conflict": .text, "rule": .text, "reason": .text,
          "discarded": .text, "kept": .text,
        ]))),
    "transactions": .told(
      "With SQL, the outcomes of each transaction.",
      .list(
        .object([
          "name": .text, "committed": .whole, "unknown": .whole,
          "failures": .list(.object(["reason": .text, "count": .whole])),
        ]))),
    "operations": .object(["ok": .whole, "fail": .whole, "info": .whole, "neverBegun": .whole]),
    "throughput": .object([
      "simulatedOperationsPerSecond": .number, "wallOperationsPerSecond": .number,
    ]),
    "latency": .told("Service time, by function.", .map(.part("latency"))),
    "responseTime": .told("Response time including queueing, by function.", .map(.part("latency"))),
    "figures": .told(
      "Every metric by its name in `expect:`, in the unit that `explain` shows. Null if there is no data.",
      .map(.part("never"))),
    "unknownFigures": .told(
      "Why RTO, RPO, RPO exposure, lost writes or discarded writes could not be measured.",
      .list(.object(["name": .text, "reason": .text]))),
    "availability": figure(.availability), "finalAvailability": figure(.finalAvailability),
    "servedRequests": figure(.servedRequests), "phases": .list(.part("phase")),
    "staleness": .maybe(.part("staleness")), "conflicts": figure(.conflicts, .maybe(.whole)),
    "refusedReads": figure(.refusedReads, .whole),
    "counts": .told(
      "The strategy's counters. Null for a counter that it does not have.", .map(.maybe(.whole))),
    "lostAcknowledgedWrites": figure(.lostAcknowledgedWrites, .maybe(.whole)),
    "recovery": .object([
      "rtoSeconds": figure(.rto), "clients": .maybe(.part("times")), "slowestPlace": .maybe(.text),
      "rpoOperations": .maybe(.whole), "rpoSeconds": figure(.rpo),
    ]),
    "network": .object([
      "messages": .whole, "dropped": .whole, "bytes": .whole, "bytesBetweenRegions": .whole,
    ]),
    "places": .list(.part("place")), "traffic": .maybe(.part("traffic")),
    "runbook": .maybe(.part("runbook")), "capacity": .maybe(.part("capacity")),
    "retries": .maybe(
      .object([
        "operations": .whole, "retries": .whole, "deniedByBudget": .whole, "givenUp": .whole,
        "amplification": .number,
      ])),
    "faults": .list(
      .object([
        "kind": .text, "text": .text, "occurrences": .whole, "at": .number, "until": .number,
        "effect": .told(
          "The number of packets, requests or clock readings that the fault affected.", .whole),
        "isLate": .flag, "isPermanent": .flag,
      ])),
    "roles": .told(
      "Each time that a region became primary or stepped down.",
      .list(.object(["region": .text, "at": .number, "isPrimary": .flag]))),
    "outages": .list(
      .object([
        "region": .text, "at": .number, "until": .number,
        "writesBackSeconds": .told(
          "By client location. Null if writes did not resume before the outage ended.",
          .map(.maybe(.number))),
      ])),
    "cost": .maybe(.part("bill")),
    "complaints": .told(
      "Bugs in splitbrain or in the strategy's code. If there are any, the verdicts are invalid.",
      .list(.text)),
    "unfinished": .told("Why the run did not quiesce.", .list(.text)), "events": .whole,
    "simulatedSeconds": .number, "wallSeconds": .number, "checkSeconds": .number,
  ]

  private static let summary: Members = [
    "runs": .whole, "planned": .whole, "asExpected": .whole, "notAsExpected": .whole,
    "unknown": .whole,
    "outcome": outcome, "firstBadSeed": .maybe(.whole), "complaints": .list(.text),
    "requirementsVerdict?": requirementsVerdict,
  ]

  private static let comparison: Members = [
    "scenario": .text, "outcome": outcome, "seeds": .list(.whole), "runs": .whole,
    "methods": .object(["shares": .text, "medians": .text, "quantiles": .text]),
    "candidates": .list(
      .object([
        "name": .text, "strategy": .text, "preset?": presetUse,
        "guarantees": .list(
          .object([
            "name": .text, "holds": .whole, "violated": .whole, "unknown": .whole,
            "interval": .part("interval"), "firstViolation": .maybe(.whole),
            "replay": .maybe(.text),
          ])),
        "figures": .list(.part("figure")), "cost": .maybe(.part("bill")),
        "cells": .list(.part("cell")),
      ])),
  ]

  private static let decision: Members = [
    "scenario": .text, "outcome": .words(["decided", "none-passes", "unknown"]),
    "seeds": .list(.whole), "winner": .maybe(.text), "order": .list(.text), "ranking": .list(.text),
    "candidates": .list(
      .object([
        "name": .text, "preset?": presetUse, "verdict": passOrFail, "cells": .list(.part("cell")),
        "cost?": .maybe(.part("bill")),
        "year?": .told(
          "The expected downtime of a year. Null without per-year.",
          .maybe(
            .object([
              "downtimeSeconds": .maybe(.number), "availability": .maybe(.number),
              "unknown": .maybe(.text),
            ]))),
        "flaws": .told(
          "Why the design is not sound. A flaw rules it out whatever the requirements are.",
          .list(
            .object([
              "kind": .words(Flaw.Kind.allCases.map(\.rawValue)), "explanation": .text,
              "replay": .maybe(.text),
            ]))),
        "broken": .maybe(.object(["checks": .list(.text), "seed": .whole, "replay": .text])),
        "requirements": .list(
          .object([
            "requirement": .text, "verdict": passOrFail, "evidence": evidence, "chances": chances,
            "statements?": statements, "cell": .maybe(.text),
            "kept": .told("The number of runs in which the requirement was met.", .whole),
            "worst": .part("never"),
            "margin": .part("never"), "runs": .whole, "seed": .maybe(.whole),
            "explanation": .maybe(.text), "replay": .maybe(.text),
          ])),
      ])),
    "reason": .text,
    "nearest": .told("If no design passes, the sound design that comes closest.", .maybe(.text)),
    "assumed": .list(.text), "notTested": .list(.text),
    "flips": .list(
      .object([
        "lever": .text, "flipsAt": .list(.text),
        "turns": .list(
          .object([
            "factor": .text, "setting": .text, "seeds": .whole, "winner": .maybe(.text),
          ])),
      ])),
  ]

  private static let curve: Members = [
    "scenario": .text, "setting": .text, "seeds": .list(.whole),
    "designs": .list(
      .object([
        "name": .text,
        "points": .list(
          .object(["value": .text, "outcome": outcome, "figures": .list(.part("figure"))])),
      ])),
  ]

  private static let maxRate: Members = [
    "scenario": .text, "seeds": .list(.whole),
    "resolution": .told("The largest relative step between the rates that are tried.", .number),
    "designs": .list(
      .object([
        "name": .text,
        "loadPerSecond": .told(
          "The real request rate. Null without a rate.", .maybe(.number)),
        "allRegions": .part("rate"), "afterWorstLoss": .maybe(.part("rate")),
        "afterLoss": .list(.part("rate")),
      ])),
    "notes": .list(.text),
  ]

  private static let presets: Members = [
    "outcome": outcome, "settings": settings,
    "presets": .list(
      .object([
        "product": .text, "claim": .text, "source": .text, "date": .text, "basis": .text,
        "limits?": .maybe(.text), "scenario": .text,
        "strategy": .text,
        "sides": .list(
          .object([
            "variant": .text, "seeds": .whole, "faults": .list(.text),
            "checks": .list(
              .object([
                "check": .text, "expectation": .text, "holds": .whole, "violated": .whole,
                "unknown": .whole,
              ])),
            "asExpected": .flag,
          ])),
      ])),
  ]

  private static let catalogue: Members = [
    "outcome": outcome, "settings": settings,
    "killed": .told(
      "The number of bugs found with no false alarm in the fixed configuration.", .whole),
    "bugs": .whole,
    "rows": .list(
      .object([
        "id": .text, "title": .text, "source": .text, "scenario": .text, "seeds": .whole,
        "found": .whole, "medianSeeds": .maybe(.whole), "checks": .list(.text),
        "twinQuiet": .whole, "twinUnknown": .whole, "twinFalseAlarms": .whole, "killed": .flag,
        "wallSeconds": .number,
      ])),
  ]

  private static let check: Members = [
    "file": .text, "workload": .text, "workloadGuessed": .flag, "model": .text, "verdict": verdict,
    "operations": .whole,
    "leftOut": .told("Events that are not checked, by function.", .map(.whole)),
    "otherFields": .told(
      "Ignored fields, with the number of events that have them.", .map(.whole)),
    "models": .list(
      .object([
        "name": .text, "definition": .maybe(.text), "verdict": verdict, "judged": .whole,
        "explanation": .text,
      ])),
    "ignored": .maybe(.text), "missing": .maybe(.text), "anomalies": .list(.part("anomaly")),
    "counts": .map(.map(.whole)),
    "strongest": .told("The strongest model that is not ruled out.", .maybe(.text)),
    "explanation": .text, "seconds": .number, "not?": .list(.text), "alsoNot?": .list(.text),
    "weaker?": .told(
      "The verdicts of the weaker models, if the default model is violated.",
      .object(["holds": .list(.text), "violated": .list(.text), "unknown": .list(.text)])),
    "metrics?": .told(
      "Each has a value, or the reason why it is unknown.",
      .object([
        "readLatency": measured(.part("latency")), "writeLatency": measured(.part("latency")),
        "availability": measured(.number), "recoveryTime": measured(.part("times")),
      ])),
  ]

  private static func measured(_ shape: SchemaShape) -> SchemaShape {
    .object(["value": .maybe(shape), "unknown": .maybe(.text)])
  }

  private static let sweep: Members = [
    "scenario": .text, "file": .text, "outcome": outcome, "firstSeed": .whole, "seeds": .whole,
    "isSwarm": .told("Whether faults were drawn at random, and `expect:` was ignored.", .flag),
    "runs": .whole, "planned": .whole, "asExpected": .whole, "notAsExpected": .whole,
    "unknown": .whole, "missingSeeds": .list(.object(["from": .whole, "through": .whole])),
    "designs": .list(
      .object([
        "variant": .maybe(.text), "strategy": .text, "runs": .whole, "notes": .list(.text),
        "checks": .list(
          .object([
            "name": .text, "basis": .words(["promised", "expected", "observed"]),
            "outcome": outcome, "holds": .whole, "violated": .whole, "unknown": .whole,
            "firstBadSeed": .maybe(.whole),
          ])),
      ])),
    "violations": .list(
      .object([
        "variant": .maybe(.text), "check": .text, "anomalyName": .text, "circumstances": .text,
        "isExpected": .told("Whether it is expected, or the guarantee is not promised.", .flag),
        "isOutsideFaultModel": .flag, "runs": .whole, "seed": .maybe(.whole),
        "replay": .maybe(.text),
        "since": .told(
          "The comparison with the file of `--since`.", .maybe(.words(["new", "known", "gone"]))),
      ])),
    "replay": .told("Replays the first run that was not as expected.", .maybe(.text)),
    "complaints": .list(.text),
  ]

  private static let shard: Members = [
    "scenario": .text, "file": .text, "shard": .whole, "shards": .whole,
    "seedsRun": .told("The number of seeds that the file did not have before.", .whole),
  ]

  private static let runbookTest: Members = [
    "scenario": .text, "variant": .maybe(.text), "outcome": outcome,
    "verified": .told("Whether every step was verified in every run.", .flag),
    "steps": .list(
      .object([
        "name": .text, "part": .words(["fail-over", "fail-back"]), "verifiedRuns": .whole,
        "fenceUntestedRuns": .told("Runs in which a fenced region was down anyway.", .whole),
        "firstBadSeed": .maybe(.whole), "seconds": .part("percentiles"),
      ])),
    "secondsSinceFault": .map(.part("percentiles")), "failBackSeconds": .part("percentiles"),
    "lostAcknowledgedWrites": .part("percentiles"),
    "failedChecks": .list(.object(["name": .text, "firstBadSeed": .whole])),
    "runs": .list(.object(["seed": .whole, "digest": .text])), "replay": .text,
  ]

  private static let cause: Members = [
    "scenario": .text, "variant": .maybe(.text), "seed": .whole, "check": .text,
    "explanation": .text, "anomaly": .maybe(.part("anomaly")), "withAllFaults": .part("reruns"),
    "withoutFault": .told(
      "The reruns without each fault. A fault is needed if it more than doubles the violations, with a p-value of at most 0.01.",
      .list(
        .object([
          "fault": .text, "isNeeded": .flag, "conclusion": .text, "pValue": .number,
          "violations": .whole, "runs": .whole,
        ]))),
    "withoutUnneededFaults": .told(
      "Null unless several faults are not needed.", .maybe(.part("reruns"))),
    "forks": .part("forks"), "forksWithFaultsEnded": .part("forks"), "replay": .text,
  ]

  private static let reduction: Members = [
    "scenario": .text, "variant": .maybe(.text), "check": .text, "anomalyName": .text,
    "original": .part("run-size"), "reduced": .part("run-size"), "runs": .whole,
    "isMinimal": .told("Whether no single further change preserves the anomaly.", .flag),
    "document": .told("The reduced scenario as YAML.", .text),
    "replay": .told("Replays the original run.", .text),
  ]

  private static let exploration: Members = [
    "scenario": .text, "variant": .maybe(.text), "seed": .whole, "outcome": outcome,
    "checks": .list(.text),
    "bounds": .object([
      "clients": .whole, "operations": .whole, "timeouts": .whole, "crashes": .whole,
      "copies": .whole, "clocksDiffer": .flag, "states": .whole, "walks": .maybe(.whole),
    ]),
    "programs": .whole,
    "unfinishedPrograms": .told(
      "Programs that reached the state limit or were interrupted.", .whole),
    "unservedPrograms": .told("Programs with an operation that is never served.", .whole),
    "states": .whole, "depth": .whole,
    "unreached": .told("The coverage marks that no schedule reached.", .list(.text)),
    "violation": .maybe(
      .object([
        "check": .told("Null if an invariant of the strategy is violated.", .maybe(.text)),
        "explanation": .text, "clients": .list(.text), "steps": .list(.text),
        "anomaly": .maybe(.part("anomaly")), "schedule": .text, "replay": .text,
      ])),
    "wallSeconds": .number,
  ]

  private static let validation: Members = [
    "file": .text, "isValid": .flag, "scenario": .maybe(.text), "variants": .list(.text),
    "errors": .list(.object(["line": .whole, "column": .whole, "message": .text])),
    "warnings": .list(.object(["variant": .maybe(.text), "message": .text])),
  ]
}
