// What `splitbrain check` says about a history.

import Analysis
import Checking
import Histories

/// The verdict on a history file, as text and as JSON.
public struct CheckReport {
  package let file: String
  /// The canonical names of the models that were requested.
  public let models: [String]
  package let operations: Int
  /// The verdicts, with their counterexamples.
  public let result: HistoryVerdict
  package var seconds: Double
  /// Whether nobody told the workload.
  package let isGuessed: Bool
  package let leftOut: LeftOut
  /// Why the versions that the file tells were not believed; nil if they were, or there are none.
  package let noOrder: Anomaly?
  /// Violations that the verdict may miss, a sentence each.
  public package(set) var warnings: [String] = []
  /// Set if the default model is violated.
  package var weaker: WeakerModels?
  /// Nil if the time limit was reached first.
  package var metrics: HistoryMetrics?

  package init(
    file: String, models: [String], operations: Int, result: HistoryVerdict, seconds: Double,
    isGuessed: Bool = false, leftOut: LeftOut = LeftOut(), noOrder: Anomaly? = nil
  ) {
    self.file = file
    self.models = models
    self.operations = operations
    self.result = result
    self.seconds = seconds
    self.isGuessed = isGuessed
    self.leftOut = leftOut
    self.noOrder = noOrder
  }

  /// Returns the limits of the models that hold, as far as they concern this history.
  package static func blindSpots(of result: HistoryVerdict, _ history: History) -> [String] {
    let holds = result.verdicts.filter { $0.validity == .holds }.map(\.checker)
    let skipped = history.leftOut.functions.filter { $0.events > 0 }.map { "`\($0.name)`" }
    if result.validity == .violated, !skipped.isEmpty {
      return [
        "if \(skipped.joined(separator: " or ")) changes data, --ignore may have caused this violation. Use --map instead."
      ]
    }
    let ofKeys = lookAlikeKeys(in: history)
    guard holds.contains(Guarantee.noLostWrites.rawValue), history.replacesWrites else {
      return ofKeys
    }
    return ofKeys + [
      "no-lost-writes compares acknowledged writes with the final reads. "
        + "It cannot detect a lost write that was later overwritten or removed."
    ]
  }

  /// Warns of the first two keys that differ only in their type, in spaces around them or in their Unicode form.
  private static func lookAlikeKeys(in history: History) -> [String] {
    var names: [Substring: String] = [:]
    for name in history.keyNames {
      var bare = name.appearance.drop { $0 == "\"" || $0.isWhitespace }
      while let last = bare.last, last == "\"" || last.isWhitespace { bare.removeLast() }
      guard let other = names.updateValue(name, forKey: bare) else { continue }
      return [
        "the keys `\(other)` and `\(name)` differ only in type, spaces or Unicode form, and were checked as two objects."
      ]
    }
    return []
  }

  /// Returns warnings about violations that the run of an exported history had, and that this verdict does not show.
  ///
  /// - Parameters:
  ///   - violated: The names of the checks that the run violated.
  ///   - report: The path of the run's report.
  package static func differences(
    of result: HistoryVerdict, fromRunThatViolated violated: [String], report: String
  ) -> [String] {
    func verdict(on name: String) -> Validity? {
      let model = result.workload.model(named: name) ?? name
      return result.verdicts.first { $0.checker == model }?.validity
    }
    let missed = violated.filter { verdict(on: $0) == .holds }
    let unchecked = result.validity == .holds ? violated.filter { verdict(on: $0) == nil } : []
    return [
      (missed, "The history alone does not show that."),
      (unchecked, "This verdict does not cover that."),
    ].filter { !$0.0.isEmpty }.map { names, reason in
      "the run that wrote this history violated \(names.joined(separator: ", ")). "
        + "\(reason) See \(report)."
    }
  }

  /// The evidence that the history lacks.
  private var missing: String? {
    let all = [result.missing].compactMap { $0 } + warnings
    return all.isEmpty ? nil : all.joined(separator: "\n")
  }

  private var explanation: String {
    let worst = result.verdicts.first { $0.validity == result.validity }
    return worst?.explanation ?? ""
  }

  /// The strongest model that is left, or why none can be named: only what is ruled out is none of them.
  private var strongest: String {
    if let strongest = result.strongest { return strongest }
    guard result.isJudged else { return "none was checked" }
    let isAllOut =
      result.boundary?.strongest.isEmpty ?? result.verdicts.allSatisfy { $0.validity == .violated }
    return isAllOut ? "none of the checked models" : "unknown"
  }

  /// The first witness against a model that fails, drawn; nil if none does.
  package var drawing: WitnessDrawing? {
    let failed = result.verdicts.first { $0.validity == .violated && !$0.anomalies.isEmpty }
    return failed.map { WitnessDrawing($0.anomalies[0], model: $0.checker) }
  }

  /// The output of `check --format json`.
  public var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("check") { json in
      json("file") { $0.file }
      json("workload") { $0.result.workload.rawValue }
      json("workloadGuessed") { $0.isGuessed }
      json("model") { $0.models.joined(separator: ",") }
      json("verdict") { $0.result.validity }
      json("operations") { $0.operations }
      json("leftOut", "Events that are not checked, by function.") {
        JSONMap(([$0.leftOut.nemesis] + $0.leftOut.functions).map { ($0.name, $0.events) })
      }
      json("otherFields", "Ignored fields, with the number of events that have them.") {
        JSONMap($0.leftOut.fields.map { ($0.name, $0.events) })
      }
      json.list("models", \.result.verdicts) { json in
        json("name") { $0.checker }
        json("definition") { ModelGuide.named($0.checker)?.source }
        json("verdict") { $0.validity }
        json("judged") { $0.judged }
        json("explanation") { $0.explanation }
      }
      json("ignored") { $0.result.ignored }
      json("missing") { $0.missing }
      json("anomalies") { $0.result.verdicts.flatMap(\.anomalies) }
      json("counts") {
        JSONMap(
          $0.result.verdicts.filter { !$0.counts.isEmpty }.map { ($0.checker, $0.countsByName) })
      }
      json("strongest", "The strongest model that is not ruled out.") { $0.result.strongest }
      json("explanation") { $0.explanation }
      json("seconds") { $0.seconds }
      json.include(\.result.boundary) { json in
        json("not?") { $0.not }
        json("alsoNot?") { $0.alsoNot }
      }
      json.include(\.weaker) { json in
        json.object(
          "weaker?", \.self, "The verdicts of the weaker models, if the default model is violated."
        ) { json in
          for validity in Validity.allCases { json(validity.rawValue) { $0.names(validity) } }
        }
      }
      json.include(\.metrics) { json in
        json.object("metrics?", \.self, "Each has a value, or the reason why it is unknown.") {
          json in
          json("readLatency") { $0.readLatency }
          json("writeLatency") { $0.writeLatency }
          json("availability") { $0.availability }
          json("recoveryTime") { $0.recoveryTime }
        }
      }
    }
  }

  /// The first line: what was judged.
  var subject: String {
    "\(grouped(operations)) \(operations == 1 ? "operation" : "operations"), "
      + "\(result.workload.rawValue) workload\(isGuessed ? " (inferred)" : "")"
  }

  /// The verdicts worth telling: a model that follows from one that holds, or fails with a weaker one, says nothing new.
  var telling: [Verdict] {
    result.verdicts.filter { verdict in
      guard models.count > 5, let boundary = result.boundary else { return true }
      return boundary.strongest.contains(verdict.checker) || boundary.not.contains(verdict.checker)
        || verdict.validity == .unknown && !result.workload.isTransactional
        || !result.workload.models.contains(verdict.checker)
        || verdict.validity == .violated && !boundary.alsoNot.contains(verdict.checker)
    }
  }

  /// Whose definition a model is, where names alone are not enough.
  func definition(of verdict: Verdict) -> String? {
    result.workload.isTransactional ? ModelGuide.named(verdict.checker)?.source : nil
  }

  /// What else there is to know, a line each.
  var notes: [String] {
    var notes: [String] = []
    if let boundary = result.boundary, !boundary.not.isEmpty {
      notes.append("this rules out \(boundary.not.joined(separator: ", "))")
      if !boundary.alsoNot.isEmpty {
        notes.append("and therefore \(boundary.alsoNot.joined(separator: ", "))")
      }
    }
    if isGuessed, result.workload == .fifoQueue, result.validity == .violated {
      notes.append(
        "checked as a FIFO queue. For an unordered queue, use --workload queue")
    }
    let fields = leftOut.fields.map(\.name)
    let omissions =
      (leftOut.nemesis.events > 0 ? [("the nemesis", leftOut.nemesis.events)] : [])
      + leftOut.functions.filter { !fields.contains($0.name) }.map { ("`\($0.name)`", $0.events) }
    if !omissions.isEmpty {
      let told = omissions.map { "\($0.1) \($0.1 == 1 ? "event" : "events") of \($0.0)" }
      notes.append("not checked: \(told.joined(separator: ", "))")
    }
    if !leftOut.fields.isEmpty {
      let told = leftOut.fields.prefix(8).map { "`\($0.name)`" }
      let more = leftOut.fields.count > 8 ? " and others" : ""
      notes.append("ignored fields: \(told.joined(separator: ", "))\(more)")
    }
    if let noOrder {
      notes.append("the versions in the file do not form an order and were ignored: \(noOrder)")
    }
    if let ignored = result.ignored { notes.append("workload \(ignored)") }
    if let missing = result.missing { notes.append(missing) }
    if let weaker {
      let holding = weaker.strongest.isEmpty ? "none" : weaker.strongest.joined(separator: ", ")
      let implied = weaker.names(.holds).count - weaker.strongest.count
      let unknown = weaker.names(.unknown)
      notes.append(
        "weaker models that hold: \(holding)\(implied > 0 ? ", and \(implied) implied" : "")"
          + (unknown.isEmpty ? "" : " (unknown: \(Phrase.list(unknown, most: 3)))"))
    } else if models.count > 1 || (result.boundary != nil && result.validity == .violated) {
      notes.append("strongest model not ruled out: \(strongest)")
    }
    return notes + (metrics?.lines ?? []) + warnings.map { "warning: \($0)" }
  }

  /// The result in one sentence.
  private var answer: String {
    let names = Phrase.list(
      telling.filter { $0.validity == result.validity }.map(\.checker), most: 3)
    let models = names.isEmpty ? "the models" : names
    return switch result.validity {
    case .holds: "The history satisfies \(models)."
    case .violated: "The history violates \(models)."
    case .unknown: "Inconclusive: \(models) could not be checked."
    }
  }

  /// The output of `check` with its verdict in the last line.
  package var plain: PlainReport {
    let reason: String =
      switch result.validity {
      case .holds: "the history satisfies every model that was asked for"
      case .violated: "the history has an anomaly"
      case .unknown: "the history could not be checked completely"
      }
    return PlainReport(text, Conclusion(result.validity, because: reason))
  }

  /// The output of `check`.
  public var text: String {
    var lines = ["\(file): \(subject), checked in \(fixed(seconds, 3)) s"]
    lines.append("  " + answer)
    for verdict in telling {
      let sign =
        switch verdict.validity {
        case .holds: "✓"
        case .unknown: "?"
        case .violated: "✗"
        }
      let detail = verdict.explanation.isEmpty ? "" : "  \(verdict.explanation)"
      let definition = definition(of: verdict).map { " (\($0))" } ?? ""
      lines.append(
        "  \(sign) \(verdict.checker)\(definition)  \(verdict.validity.rawValue)\(detail)")
      if let anomaly = verdict.anomalies.first {
        // A cycle may be long; its ends tell most, and JSON has it all.
        let shown = TextTable.ends(of: anomaly.explanation, first: 20, last: 20) {
          "... \($0) more lines ..."
        }
        lines += shown.map { "      \($0)" }
      }
    }
    return (lines + notes.map { "  \($0)" }).map { Escape.terminal($0) + "\n" }.joined()
  }
}

extension History {
  /// Whether an operation may have replaced or removed an earlier write, so that no final read could show that write.
  fileprivate var replacesWrites: Bool {
    var written: Set<Key> = []
    func replaces(_ function: Function, _ key: Key) -> Bool {
      function == .remove
        || (function == .write || function == .compareAndSet) && !written.insert(key).inserted
    }
    return (0..<count).contains { completions[$0] != .fail && replaces(functions[$0], keys[$0]) }
      || steps.contains { replaces($0.function, $0.key) }
  }
}
