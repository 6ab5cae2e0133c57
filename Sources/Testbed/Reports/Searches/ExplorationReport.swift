// What came out of exploring a scenario's strategy, for people: the shortest schedule that breaks something, or how much was
// looked at.

import Checking
import Experiments
import Histories
import Simulation

extension ExplorationSurvey {
  /// The whole report.
  ///
  /// - Parameter replay: What to type for a schedule once more, but for its name.
  package func text(seconds: Double, replay: String) -> String {
    let scenario = explorer.scenario
    let bounds = explorer.bounds
    let limits =
      [
        (bounds.limits.timeouts, "timeout", "timeouts"),
        (bounds.limits.crashes, "crash", "crashes"),
        (bounds.limits.copies, "duplicate message", "duplicate messages"),
      ].map { count, one, several in
        count == 0 ? "no \(one)" : "at most \(count) \(count == 1 ? one : several)"
      }
      .joined(separator: ", ") + (bounds.limits.clocksDiffer ? "; with clock skew" : "")
    var lines = [
      "\(scenario.title)  strategy \(type(of: scenario.strategy.strategy).name), "
        + "\(scenario.topology.count) regions",
      bounds.schedule == nil
        ? "  \(bounds.clients) clients with up to \(bounds.operations) operations in all; \(limits)"
        : "  one schedule",
      "",
    ]
    let judged = explorer.judged.map(\.rawValue).joined(separator: ", ")
    lines += find.map(counterexample) ?? ["  " + result(for: judged)]
    if find == nil, bounds.schedule == nil, !unreached.isEmpty {
      lines += ["", "  Edge cases that no schedule reached:"] + unreached.map { "    ·  \($0)" }
    }
    let rate = grouped(Int(Double(states) / max(seconds, 1e-3)))
    lines += [
      "",
      "  \(grouped(states)) \(bounds.readsAtRest ? "steps" : "states"), schedules of up to \(depth) steps, \(timeText(seconds)) (\(rate)/s)",
    ]
    if let find { lines.append("  replay: \(replay) --schedule \(find.schedule.text)") }
    return lines.joined(separator: "\n") + "\n"
  }

  /// The report as JSON. The parameters are those of `text`.
  package func json(seconds: Double, replay: String) -> JSON {
    let (scenario, bounds) = (explorer.scenario, explorer.bounds)
    let limits: JSON = .object([
      ("clients", .count(bounds.clients)), ("operations", .count(bounds.operations)),
      ("timeouts", .count(bounds.limits.timeouts)), ("crashes", .count(bounds.limits.crashes)),
      ("copies", .count(bounds.limits.copies)), ("clocksDiffer", .bool(bounds.limits.clocksDiffer)),
      ("states", .count(bounds.states)), ("walks", bounds.walks.map(JSON.count) ?? .null),
    ])
    return ToolVersion.object(
      "exploration",
      [
        ("scenario", .string(scenario.name)), ("variant", .optional(scenario.variant)),
        ("seed", .seed(scenario.seed)), ("outcome", .string(outcome.outcome)),
        ("checks", .strings(explorer.judged.map(\.rawValue))), ("bounds", limits),
        ("programs", .count(programs)), ("unfinishedPrograms", .count(unfinished)),
        ("unservedPrograms", .count(unserved)), ("states", .count(states)),
        ("depth", .count(depth)), ("unreached", .strings(unreached)),
        ("violation", find.map { json(of: $0, replay: replay) } ?? .null),
        ("wallSeconds", .number(seconds)),
      ])
  }

  private func json(of find: Find, replay: String) -> JSON {
    .object([
      ("check", .optional(find.broken?.guarantee.rawValue)),
      ("explanation", .string(headline(of: find))), ("clients", .strings(clients(of: find))),
      ("steps", .strings(find.violation.steps.map { text(of: $0) })),
      ("anomaly", find.broken?.verdict.anomalies.first.map(JSONReport.anomaly) ?? .null),
      ("schedule", .string(find.schedule.text)),
      ("replay", .string("\(replay) --schedule \(find.schedule.text)")),
    ])
  }

  private func headline(of find: Find) -> String {
    find.broken.map { "\($0.guarantee.rawValue) is violated" } ?? find.violation.what
  }

  private func counterexample(_ find: Find) -> [String] {
    let bounds = explorer.bounds
    let what = headline(of: find)
    let steps = find.violation.steps.count
    let claim =
      bounds.schedule != nil
      ? ""
      : bounds.walks == nil ? ", the fewest for this program" : ", none of which can be removed"
    var lines = ["  \(mark) \(what) after \(steps) steps\(claim):", ""]
    lines += clients(of: find).map { "      \($0)" } + [""]
    lines += steps == 0 ? [] : schedule(find.violation.steps)
    if find.violation.isAtRest {
      lines.append("      then the faults stop, and a client reads in every region")
    }
    let explanation = find.broken?.verdict.anomalies.first?.explanation ?? []
    return lines + [""] + explanation.map { "      \($0)" }
  }

  /// The result of a search that found no violation.
  private func result(for guarantees: String) -> String {
    let bounds = explorer.bounds
    if unfinished > 0, bounds.schedule != nil {
      return "? \(guarantees): inconclusive. The schedule stops after \(depth) steps, because its "
        + "next step is not possible in this scenario"
    }
    if unfinished > 0 {
      return "? \(guarantees): inconclusive. No violation so far, but \(unfinished) of \(programs) "
        + "programs \(bounds.walks == nil ? "have unexplored states" : "were interrupted")"
    }
    if unserved > 0 {
      return "? \(guarantees): inconclusive. No violation, but in \(unserved) of \(programs) "
        + "programs an operation is never served"
        + (bounds.readsAtRest ? ", or the regions never quiesce" : "")
    }
    let scope =
      bounds.walks.map {
        "\(grouped(programs * $0)) random schedules of \(Phrase.count(programs, "program")) "
          + "(\(grouped(read)) ended with a read in every region)"
      }
      ?? (bounds.schedule == nil
        ? "\(Phrase.count(programs, "program")), with any order or loss of messages"
        : "this schedule")
    return outcome == .unknown
      ? "? \(guarantees): no violation in \(scope). The scenario expects one, so raise the bounds"
      : "✓ \(guarantees): no violation in \(scope)"
  }

  private var mark: String { outcome == .holds ? "!" : "✗" }

  /// What each client does: "client 0 in us: write 1 to key 0, read key 0".
  private func clients(of find: Find) -> [String] {
    // It knows what numbers stand for.
    let names = explorer.history(of: find.violation.conversation, find.program)
    return find.program.operations.enumerated().filter { !$1.isEmpty }.map { client, operations in
      let region = explorer.scenario.topology.name(of: explorer.region(of: client))
      return "client \(client) in \(region): "
        + operations.map { Self.words(for: $0, names) }.joined(separator: ", ")
    }
  }

  // MARK: The schedule

  private func schedule(_ steps: [Exploration.Step]) -> [String] {
    let width = String(steps.count).count
    return steps.enumerated().map { number, step in
      "      \(aligned(String(number + 1), width))  \(text(of: step))"
    }
  }

  private func text(of step: Exploration.Step) -> String {
    let topology = explorer.scenario.topology
    let region = topology.name(of: step.region)
    let what =
      switch step.input {
      case .question(let client): "client \(client) sends its request to \(region)"
      case .message(let label, let sender, let sentIn):
        "\(region) receives from \(topology.name(of: sender))"
          + (sentIn.map { ", sent in step \($0 + 1)" } ?? "") + ": \(label)"
      case .timers: "timers fire in \(region)"
      case .restart: "\(region) crashes and restarts"
      }
    let answers = step.answers.map {
      "; client \($0.client) receives \(Self.words(for: $0.outcome))"
    }
    return what + answers.joined()
  }

  static func words(for operation: Operation, _ names: History) -> String {
    func key(_ key: Key) -> String { "key \(names.name(of: key))" }
    return switch operation {
    case .read(let place, _): "read \(key(place))"
    case .write(let place, let value): "write \(value) to \(key(place))"
    case .compareAndSet(let place, let expected, let new):
      "set \(key(place)) from \(expected) to \(new)"
    case .increment(let place, let amount, _): "add \(amount) to \(key(place))"
    case .insert(let place, let value): "insert \(value) into \(key(place))"
    case .remove(let place, let value): "remove \(value) from \(key(place))"
    case .append(let place, let value): "append \(value) to \(key(place))"
    case .transaction(let steps):
      "[\(steps.map { words(for: $0, names) }.joined(separator: "; "))]"
    }
  }

  static func words(for outcome: Outcome) -> String {
    switch outcome {
    case .ok(let answer, _): words(for: answer)
    case .fail(let refusal): "an error (\(refusal.rawValue))"
    case .info: "an unknown outcome"
    }
  }

  private static func words(for answer: Answer) -> String {
    switch answer {
    case .done: "ok"
    case .value(let value): value.map { "\($0)" } ?? "no value"
    case .values(let values): "\(values)"
    case .steps(let answers): "[\(answers.map { words(for: $0) }.joined(separator: "; "))]"
    }
  }
}
