// The shapes that several JSON reports share.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension ResultSchema {
  static let parts: KeyValuePairs<String, SchemaShape> = [
    "never": .told(
      "\"never\" if the event did not happen.", .any([.number, .words(["never"]), .null])),
    "interval": .told(
      "A 95 % confidence interval. Null if there are too few runs.",
      .maybe(.list(.any([.number, .words(["never"])])))),
    "cell": .told(
      "One failure at one place, with the worst values of its runs. The name is null for the scenario as it is written.",
      .object([
        "name": .maybe(.text), "failure": .maybe(.words(FailureMode.Kind.allCases.map(\.rawValue))),
        "places": .list(.text), "realLoad": .flag, "verdict": passOrFail, "runs": .whole,
        "rto": .part("never"), "rpo": .part("never"), "rpoExposure": .part("never"),
        "seed": .maybe(.whole), "explanation": .maybe(.text), "replay": .maybe(.text),
      ])),
    "percentiles": .object(["p50": .part("never"), "p95": .part("never")]),
    "reruns": .object(["violations": .whole, "runs": .whole]),
    "forks": .told(
      "For each time at which the run was forked, the forks with the same violation.",
      .list(.object(["at": .number, "violations": .whole, "runs": .whole]))),
    "run-size": .object(["seed": .whole, "faults": .whole, "operations": .whole, "regions": .whole]
    ),
    "latency": .object([
      "count": .whole, "p50": .number, "p95": .number, "p99": .number, "max": .number,
    ]),
    "times": .told(
      "When clients were served again. Null if they never were.",
      .object([
        "clients": .whole, "never": .whole, "firstSeconds": .maybe(.number),
        "p50Seconds": .maybe(.number), "p95Seconds": .maybe(.number),
        "p100Seconds": .maybe(.number),
      ])),
    "figure": .object([
      "name": .text, "place": .maybe(.text), "unit": .text, "n": .whole, "missing": .whole,
      "p50": .part("never"), "p95": .part("never"), "max": .part("never"),
      "interval": .part("interval"),
    ]),
    "rate": .object([
      "lostRegion": .maybe(.text),
      "perSecond": .told(
        "The highest request rate. 0 if the design sustains no load, and null if it is unknown.",
        .maybe(.number)),
      "isLowerBound": .flag,
      "failsAt": .told("The next higher rate, if a run failed at it.", .maybe(.number)),
      "reason": .text,
      "lostClients": .told("The share of the clients that are lost with the region.", .number),
    ]),
    "check-of-run": .object([
      "name": .text, "verdict": verdict,
      "basis": .told(
        "Why it is checked: the strategy promises it, the scenario expects it, or neither.",
        .words(["promised", "expected", "observed"])),
      "expected": .maybe(.text), "outcome": outcome, "judged": .whole, "anomalyCount": .whole,
      "anomalies": .list(.part("anomaly")), "counts": .map(.whole), "explanation": .text,
    ]),
    "anomaly": .object([
      "name": .text, "rows": .list(.whole),
      "operations": .told(
        "The operations in history file format, which `splitbrain check` accepts.",
        .list(.map(.anything))),
      "reasons": .list(.text),
      "argument": .told(
        "The reasons as data: each has a `kind`, and the operations, keys and values that it refers to.",
        .list(.map(.anything))),
      "partial": .told(
        "Whether the violation also depends on operations that are not listed.", .flag),
      "explanation": .list(.text),
      "interleaving": .told(
        "For SQL transactions that overlapped, the rows of a table of their statements, with its headings.",
        .list(.list(.text))),
      "links": .list(.object(["before": .whole, "after": .whole, "reason": .text])),
    ]),
    "phase": .object([
      "phase": .words(["before", "during", "after"]), "fromSeconds": .number,
      "untilSeconds": .number, "operationsPerSecond": .number, "availability": .number,
      "latency": .maybe(.part("latency")), "responseTime": .maybe(.part("latency")),
      "writeLatency": .maybe(.part("latency")),
    ]),
    "staleness": .object([
      "readsJudged": .whole, "staleReads": .whole,
      "milliseconds": .object(["p50": .number, "p95": .number, "p99": .number, "max": .number]),
      "versions": .object(["p50": .whole, "p95": .whole, "p99": .whole, "max": .whole]),
      "shareWithinMilliseconds": .map(.number), "shareWithinVersions": .map(.number),
    ]),
    "place": .object([
      "name": .text, "clients": .whole, "operations": .whole, "availability": .number,
      "errorSeconds": .number, "worstErrorSeconds": .number, "latency": .maybe(.part("latency")),
      "responseTime": .maybe(.part("latency")), "recovery": .maybe(.part("times")),
    ]),
    "traffic": .object([
      "kinds": .list(.object(["kind": .text, "clients": .whole])),
      "failovers": .list(
        .object([
          "region": .text, "fault": .maybe(.text), "faultAt": .maybe(.number),
          "detectedAt": .maybe(.number), "switchedAt": .maybe(.number),
          "honouring": .told("Clients that honour the DNS TTL.", .maybe(.part("times"))),
          "byKind": .map(.part("times")),
          "closedForm": .maybe(
            .object([
              "detectionSeconds": .number, "propagationSeconds": .number,
              "timeToLiveSeconds": .number, "sumSeconds": .number,
            ])),
        ])),
      "recordRegressions": .whole,
      "putBack": .list(.object(["region": .text, "atSeconds": .number])),
      "recordEmptiedAt": .maybe(.number), "requestsWithoutRegion": .whole, "stepSeconds": .number,
      "shareByRegion": .told(
        "Each region's share of the traffic, one number per time step.", .map(.list(.number))),
    ]),
    "runbook": .object([
      "triggered": .flag, "faultAt": .maybe(.number), "secondsSinceFault": .map(.maybe(.number)),
      "failBackSeconds": .maybe(.number),
      "parts": .list(
        .object([
          "part": .words(["fail-over", "fail-back"]), "level": .text,
          "triggeredAt": .maybe(.number), "detectedAt": .maybe(.number),
          "decidedAt": .maybe(.number), "endedAt": .maybe(.number), "verified": .flag,
          "steps": .list(
            .object([
              "name": .text, "action": .text, "region": .maybe(.text), "level": .text,
              "startedAt": .maybe(.number), "endedAt": .maybe(.number), "outcome": .text,
              "tries": .list(.part("try")), "rollback": .maybe(.part("try")),
            ])),
        ])),
    ]),
    "try": .object([
      "startedAt": .maybe(.number), "actedAt": .maybe(.number), "doneWrongly": .flag,
      "endedAt": .maybe(.number), "outcome": .text, "fencedOnlyAsDown": .list(.text),
      "notSeen": .list(.text),
    ]),
    "capacity": .object([
      "regions": .list(
        .object([
          "region": .text, "replicas": .list(.object(["at": .number, "count": .whole])),
          "beforeFaults": .maybe(.part("load")), "lastQuarter": .maybe(.part("load")),
          "served": .whole, "wasted": .whole, "shed": .whole, "expired": .whole, "lost": .whole,
          "longestQueue": .whole, "wait": .maybe(.part("latency")), "stockOuts": .whole,
          "reverted": .whole, "loads": .list(.maybe(.number)), "queues": .list(.whole),
        ])),
      "headroom": .maybe(.map(.maybe(.number))),
      "commits": .list(
        .object([
          "at": .number, "reachedAfterSeconds": .map(.maybe(.number)),
          "driftSeconds": .maybe(.number),
        ])),
      "stepSeconds": .number,
    ]),
    "load": .object([
      "arrivalsPerSecond": .number, "capacityPerSecond": .number, "load": .number,
      "utilisation": .number,
    ]),
    "bill": .object([
      "provider": .text, "scale": .whole, "currency": .text, "basis": .text, "perMonth": .number,
      "perMillionOperations": .maybe(.number),
      "operationsPerSecond": .maybe(.number),
      "error?": .told("The dollars by which perMonth may be off.", .number),
      "isWhole": .told("Whether everything that is billed has a price.", .flag),
      "items": .list(.part("bill-item")),
      "notPriced": .list(.object(["name": .text, "quantity": .number, "unit": .text])),
      "incident": .maybe(
        .object(["seconds": .number, "extra": .number, "items": .list(.part("bill-item"))])),
    ]),
    "bill-item": .object([
      "name": .text, "quantity": .number, "unit": .text, "price": .maybe(.number),
      "perMonth?": .maybe(.number), "extra?": .maybe(.number), "source": .maybe(.text),
      "date": .maybe(.text),
      "borrowedFrom?": .told("The region whose price is used, if it is another.", .maybe(.text)),
      "isEstimate?": .told("Whether the quantity rests on an assumption.", .flag),
    ]),
  ]
}
