// What came out of exploring a scenario's strategy, for people: the shortest schedule that breaks something, or how much was
// looked at.

import Checking
import Experiments
import Histories
import Simulation

extension ExplorationSurvey {
  /// Its part of the report of `explore`.
  ///
  /// - Parameter replay: The command that repeats a schedule, without the schedule's name.
  package func design(seconds: Double, replay: String) -> SearchedDesign {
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
    let scope: String =
      bounds.schedule == nil
      ? "\(bounds.clients) clients with up to \(bounds.operations) operations in all; \(limits)"
      : "one schedule"
    let judged: String = explorer.judged.map(\.rawValue).joined(separator: ", ")
    let clear: Document.Cell = Document.Cell(
      outcome == .holds ? "✓ no violation" : "? unknown", outcome)
    var design = SearchedDesign(
      name: scenario.variant ?? scenario.name, verdict: outcome, scope: scope,
      result: find.map { Document.Cell("✗ \(headline(of: $0))".oneLine.cut(to: 52), .violated) }
        ?? clear,
      counterexamples: find.map { [counterexample($0)] } ?? [],
      replay: find.map { "\(replay) --schedule \($0.schedule.text)" },
      coverage: find == nil ? [result(for: judged) + "."] : [])
    let rate: String = grouped(Int(Double(states) / max(seconds, 1e-3)))
    let effort: String =
      "\(grouped(states)) \(bounds.readsAtRest ? "steps" : "states"), schedules of up to \(depth) steps, \(timeText(seconds)) (\(rate)/s)"
    let isOpen: Bool = find == nil && bounds.schedule == nil
    design.details = [
      .group("Edge cases that no schedule reached:", [.list(isOpen ? unreached : [])]),
      .paragraph(effort),
    ]
    return design
  }

  /// The report as JSON. The parameters are those of `design`.
  package func json(seconds: Double, replay: String) -> JSON {
    Self.jsonResult.json(of: (self, seconds, replay))
  }

  static var jsonResult: JSONResult<(survey: Self, seconds: Double, replay: String)> {
    JSONResult("exploration") { json in
      json("scenario") { $0.survey.explorer.scenario.name }
      json("variant") { $0.survey.explorer.scenario.variant }
      json("seed") { $0.survey.explorer.scenario.seed }
      json("outcome", as: .outcome) { $0.survey.outcome.outcome }
      json("checks") { $0.survey.explorer.judged.map(\.rawValue) }
      json.object("bounds", \.survey.explorer.bounds) { json in
        json("clients") { $0.clients }
        json("operations") { $0.operations }
        json("timeouts") { $0.limits.timeouts }
        json("crashes") { $0.limits.crashes }
        json("copies") { $0.limits.copies }
        json("clocksDiffer") { $0.limits.clocksDiffer }
        json("states") { $0.states }
        json("walks") { $0.walks }
      }
      json("programs") { $0.survey.programs }
      json("unfinishedPrograms", "Programs that reached the state limit or were interrupted.") {
        $0.survey.unfinished
      }
      json("unservedPrograms", "Programs with an operation that is never served.") {
        $0.survey.unserved
      }
      json("states") { $0.survey.states }
      json("depth") { $0.survey.depth }
      json("unreached", "The coverage marks that no schedule reached.") { $0.survey.unreached }
      json.optional("violation", \.survey.find) { find in
        find("check", "Null if an invariant of the strategy is violated.") {
          $0.broken?.guarantee.rawValue
        }
        find("explanation") { json.subject.survey.headline(of: $0) }
        find("clients") { json.subject.survey.clients(of: $0) }
        find("steps") { $0.violation.steps.map { json.subject.survey.text(of: $0) } }
        find("anomaly") { $0.broken?.verdict.anomalies.first }
        find("schedule") { $0.schedule.text }
        find("replay") { "\(json.subject.replay) --schedule \($0.schedule.text)" }
      }
      json("wallSeconds") { $0.seconds }
    }
  }

  private func headline(of find: Find) -> String {
    find.broken.map { "\($0.guarantee.rawValue) is violated" } ?? find.violation.what
  }

  private func counterexample(_ find: Find) -> Document.Block {
    let bounds = explorer.bounds
    let what = headline(of: find)
    let steps = find.violation.steps.count
    let claim =
      bounds.schedule != nil
      ? ""
      : bounds.walks == nil ? ", the fewest for this program" : ", none of which can be removed"
    let rest: [String] =
      find.violation.isAtRest ? ["then the faults stop, and a client reads in every region"] : []
    let explanation: [String] = find.broken?.verdict.anomalies.first?.explanation ?? []
    let name: String = explorer.scenario.variant.map { "\($0): " } ?? ""
    return .group(
      "\(name)\(what) after \(steps) steps\(claim):",
      [.statements(clients(of: find) + schedule(find.violation.steps) + rest + explanation)])
  }

  /// The result of a search that found no violation.
  private func result(for guarantees: String) -> String {
    let bounds = explorer.bounds
    if unfinished > 0, bounds.schedule != nil {
      return "\(guarantees): inconclusive. The schedule stops after \(depth) steps, because its "
        + "next step is not possible in this scenario"
    }
    if unfinished > 0 {
      return "\(guarantees): inconclusive. No violation so far, but \(unfinished) of \(programs) "
        + "programs \(bounds.walks == nil ? "have unexplored states" : "were interrupted")"
    }
    if unserved > 0 {
      return "\(guarantees): inconclusive. No violation, but in \(unserved) of \(programs) "
        + "programs an operation is never served"
        + (bounds.readsAtRest ? ", or the regions never quiesce" : "")
    }
    if missesReplication {
      return
        "\(guarantees): inconclusive. No violation, but the strategy replicates from a timer "
        + "that no schedule fired. Raise --timeouts, or use --walks"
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
      ? "\(guarantees): no violation in \(scope). The scenario expects one, so raise the bounds"
      : "\(guarantees): no violation in \(scope)"
  }

  /// What each client does: "client 0 in us: write 1 to key 0, read key 0".
  private func clients(of find: Find) -> [String] {
    // It knows what numbers stand for.
    let names = explorer.history(of: find.violation.conversation, find.program)
    return find.program.operations.enumerated().filter { !$1.isEmpty }.map { client, operations in
      let region = explorer.scenario.topology.name(of: explorer.region(of: client))
      return "client \(client) in \(region): "
        + operations.map { $0.words { names.name(of: $0) } }.joined(separator: ", ")
    }
  }

  // MARK: The schedule

  private func schedule(_ steps: [Exploration.Step]) -> [String] {
    let width = String(steps.count).count
    return steps.enumerated().map { number, step in
      "\(aligned(String(number + 1), width))  \(text(of: step))"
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
