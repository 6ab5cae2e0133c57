// Short descriptions of the library's large values.
//
// A failed `#expect` prints its operands. Without a description, Swift prints every stored property, which is over 10 kB for one
// scenario. Arrays and `String(reflecting:)` use these descriptions too, so a value that is often in an array gets one line.

import Histories

/// Returns a count with its noun, such as "1 run" or "1,200 runs".
private func counted(_ count: Int, _ noun: String) -> String {
  "\(grouped(count)) \(noun)\(count == 1 ? "" : "s")"
}

// MARK: Scenarios and runs

extension Scenario: CustomStringConvertible {
  /// The name, the strategy and the seed. `yaml` has the whole scenario.
  public var description: String { "\(title) (\(strategy.name), seed \(seed))" }
}

extension Setting: CustomStringConvertible {
  /// The value as one line of YAML.
  public var description: String { flow }
}

extension Catalog: CustomStringConvertible {
  public var description: String {
    "a catalog with the strategies \(strategies.map { $0.name }.joined(separator: ", "))"
  }
}

extension Run: CustomStringConvertible {
  /// The scenario, the seed, the verdict, and the harms of the `scorecard`.
  public var description: String {
    let title: String = variant.map { "\(scenario) / \($0)" } ?? scenario
    let head: String = "\(title) (\(strategy), seed \(seed)): verdict \(verdict)."
    return ([head] + scorecard.designs.flatMap(\.harms)).joined(separator: " ")
  }
}

extension RunResult: CustomStringConvertible {
  package var description: String { run.description }
}

extension SweepResults: CustomStringConvertible {
  /// The text of the `scorecard`.
  public var description: String { scorecard.description }
}

extension Scorecard.Design: CustomStringConvertible {
  public var description: String {
    (["\(name): \(counted(runs, "run"))."] + harms).joined(separator: " ")
  }
}

extension Measures: CustomStringConvertible {
  public var description: String {
    "ok \(grouped(requests.ok)), fail \(grouped(requests.fail)), unknown \(grouped(requests.info)); "
      + "\(percentText(service.availability)) available"
  }
}

extension ConflictSearch.Conflict: CustomStringConvertible {
  public var description: String {
    "\"\(check)\" is broken by \(transactions.joined(separator: " and ")): \(message)"
  }
}

// MARK: Checks

extension Check: CustomStringConvertible {
  public var description: String {
    expectation.isEmpty ? "\(verdict)" : "\(verdict) [\(basis): \(expectation)]"
  }
}

extension Verdict: CustomStringConvertible {
  public var description: String {
    "\(checker): \(validity)" + (explanation.isEmpty ? "" : " (\(explanation))")
  }
}

extension HistoryVerdict: CustomStringConvertible {
  /// A line for each model.
  public var description: String { verdicts.map(\.description).joined(separator: "\n") }
}

extension CheckReport: CustomStringConvertible {
  /// A line for each model. `text` has the counterexamples.
  public var description: String { result.description }
}

extension History: CustomStringConvertible {
  public var description: String { "a history of \(counted(count, "operation"))" }
}

extension Staleness: CustomStringConvertible {
  package var description: String { "\(grouped(stale)) of \(counted(judged, "read")) stale" }
}

// MARK: Comparisons

extension Comparison: CustomStringConvertible {
  /// The text of the `scorecard`. `text` has the whole report.
  public var description: String { scorecard.description }
}

extension Candidate: CustomStringConvertible {
  public var description: String { name }
}

extension Decision: CustomStringConvertible {
  /// The winner, and a line for each design.
  public var description: String {
    let head: String = winner.map { "Recommended: \($0)" } ?? "No design is recommended."
    return ([head] + entries.map(\.description)).joined(separator: "\n")
  }
}

extension Decision.Entry: CustomStringConvertible {
  /// The verdict, with the flaws and the requirements that are missed or unknown.
  public var description: String {
    let reasons: [String] = flaws + findings.filter { $0.verdict != .holds }.map(\.description)
    return (["\(candidate): \(verdict)"] + reasons).joined(separator: "; ")
  }
}

extension Requirement: CustomStringConvertible {
  public var description: String { text }
}

extension Finding: CustomStringConvertible {
  public var description: String {
    outcome(of: requirement.text, verdict, seed: seed, obstacle: obstacle)
  }
}

extension CellResult: CustomStringConvertible {
  public var description: String {
    outcome(of: name?.description ?? "as written", verdict, seed: seed, obstacle: obstacle)
  }
}

private func outcome(of subject: String, _ verdict: Validity, seed: UInt64?, obstacle: String?)
  -> String
{
  let seedText: String = seed.map { " with seed \($0)" } ?? ""
  let reason: String = obstacle.map { " (\($0))" } ?? ""
  return "\(subject): \(verdict)\(seedText)\(reason)"
}

extension MaxRate: CustomStringConvertible {
  /// A line for all regions, and one for the loss of each.
  public var description: String {
    ([allRegions] + afterLoss).map(\.description).joined(separator: "\n")
  }
}

extension MaxRate.Estimate: CustomStringConvertible {
  public var description: String {
    let state: String = lostRegion.map { "without \($0)" } ?? "with all regions"
    let bound: String =
      isLowerBound ? "at least " : confirmedPerSecond == nil ? "" : "an estimated "
    let rate: String = perSecond.map { "\(bound)\(fixed($0, 1))/s" } ?? "unknown"
    return "\(state): \(rate)" + (reason.isEmpty ? "" : " (\(reason))")
  }
}

// MARK: Audits

#if SQL
  extension Audit: CustomStringConvertible {
    public var description: String {
      "\(verdict.rawValue): \(counted(hazards.count, "hazard")), \(counted(gaps.count, "gap"))"
    }
  }

  extension MigrationAudit: CustomStringConvertible {
    public var description: String { verdict.rawValue + (worst.map { ": \($0.rawValue)" } ?? "") }
  }

  extension AuditFinding: CustomStringConvertible {
    public var description: String { "\(subject) in \(table) under \(preset): \(outcome.rawValue)" }
  }

  extension AuditTrial: CustomStringConvertible {
    public var description: String { "\(outcome.rawValue) (\(status.rawValue))" }
  }

  extension AuditGap: CustomStringConvertible {
    public var description: String { "\(subject): \(reason)" }
  }

  extension TransactionType: CustomStringConvertible {
    public var description: String { name }
  }
#endif
