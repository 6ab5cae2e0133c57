// Compares an audit with the JSON of an earlier one.

import Support

/// The hazards and gaps of an earlier audit. Positions in the schema and the log do not matter.
struct Baseline {
  /// The worst outcome of each case that counted.
  private var outcomes: [[String]: AuditOutcome] = [:]
  /// Their IDs and their subjects.
  private var gaps: Set<String> = []

  init(_ path: String) throws(AuditError) {
    let read: DataValue?
    do { read = try FileBytes.with(path) { try DataValue.json(Array($0[0..<$0.count])) } } catch {
      throw AuditError(
        "\(path):\(error); a baseline is the output of `splitbrain audit --format json`")
    }
    guard let report = read else {
      throw AuditError("\(path): the file does not exist or is not readable")
    }
    guard report["kind"]?.word == "audit", let findings = report["findings"]?.elements else {
      throw AuditError("\(path):1:1: expected the output of `splitbrain audit --format json`")
    }
    for finding in findings + (report["pairs"]?.elements ?? []) {
      for trial in finding["cases"]?.elements ?? []
      where ["open", "known"].contains(trial["status"]?.word ?? "open") {
        guard let outcome = trial["outcome"]?.word.flatMap(AuditOutcome.init) else { continue }
        // In 0.3.0, each variant was a type.
        let subject: [String] =
          (trial["variantIds"] ?? finding["typeIds"])?.elements?.compactMap(\.word).sorted()
          ?? ["table", "constraint", "subject"].map { Self.plain(finding[$0]?.word ?? "") }
        let key: [String] =
          subject + [
            finding["preset"]?.word ?? "",
            finding["typeIds"] == nil ? Self.race(of: trial) : "",
          ]
        outcomes[key] = max(outcome, outcomes[key] ?? .preserved)
      }
    }
    gaps = Set(
      (report["gaps"]?.elements ?? []).flatMap {
        [$0["id"]?.word, $0["subject"]?.word.map(Self.plain)].compactMap(\.self)
      })
  }

  /// Releases differ in the parentheses that they print around a constraint's expressions.
  private static func plain(_ subject: String) -> String {
    subject.filter { $0 != "(" && $0 != ")" }
  }

  /// Baselines of 0.3.0 have only the sentence.
  private static func race(of trial: DataValue) -> String {
    trial["raceId"]?.word ?? trial["race"]?.word.flatMap(AuditCase.Race.init)?.id ?? ""
  }

  /// A hazard is known unless its outcome has become worse. The cases of a pair depend on the log's values, so a pair of variants is
  /// compared as a whole.
  func mark(_ audit: inout Audit) {
    func marked(_ finding: AuditFinding) -> AuditFinding {
      var result: AuditFinding = finding
      for (index, trial) in finding.trials.enumerated() where trial.isBlocking {
        let subject: [String] =
          finding.kind.map { [finding.table, $0.rawValue, finding.subject].map(Self.plain) }
          ?? audit.variantIDs(of: trial).sorted()
        let key: [String] =
          subject + [finding.preset, finding.kind == nil ? "" : trial.race.id]
        if trial.outcome <= outcomes[key] ?? .preserved { result.trials[index].status = .known }
      }
      return result
    }
    (audit.findings, audit.pairs) = (audit.findings.map(marked), audit.pairs.map(marked))
    for index in audit.gaps.indices {
      audit.ledger.gaps[index].isKnown =
        gaps.contains(audit.gaps[index].id)
        || !audit.gaps[index].subject.hasPrefix("\"")
          && gaps.contains(Self.plain(audit.gaps[index].subject))
    }
  }
}
