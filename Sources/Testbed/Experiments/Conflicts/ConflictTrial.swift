// One experiment of the search for conflicts: calls that set up a state, one after another, and then two clients at once.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation

/// A script, with the part that each call plays in it.
struct ConflictTrial: Sendable, Hashable {
  enum Phase: Sendable {
    case before, left, right, after
    /// A read of the right side before the merge. It shows a conflict, and is no part of it.
    case observing
  }

  struct Step: Sendable, Hashable {
    let phase: Phase
    /// The name of its transaction.
    let name: String
    let turn: ClientTurn
  }

  /// The left side is cut off, and the right side starts after a delay, which can outlast a failover.
  struct Partition: Sendable, Hashable {
    let region: Region.ID
    let delay: Duration
  }

  /// What a run of the trial showed.
  struct Outcome: Sendable {
    /// The rules that were broken, each with what was found.
    var broken: [String: String] = [:]
    var held: Set<String> = []
    /// The rules that the initial data does not meet.
    var goals: Set<String> = []
    /// The transactions that changed a row.
    var active: Set<String> = []
    /// For each call, whether it committed.
    var commits: [Bool] = []
    var complaints: [String] = []
  }

  var steps: [Step]
  /// Without one, both sides start at the same time.
  var partition: Partition?

  var isConcurrent: Bool {
    [.left, .right].allSatisfy { phase in steps.contains { $0.phase == phase } }
  }

  /// The transactions that run at the same time, or else the last one.
  var transactions: [String] {
    let sides = steps.filter { $0.phase == .left || $0.phase == .right }
    return (isConcurrent ? sides : steps.suffix(1)).map(\.name).distinct.sorted()
  }

  func keeping(_ isKept: (Step) -> Bool) -> ConflictTrial {
    ConflictTrial(steps: steps.filter(isKept), partition: partition)
  }

  /// The rows that a trial may process to check one rule before the end. The merge of both sides is mostly the final state.
  private static let stateBudget: Int = 4_000

  /// Returns a scenario's settings with the trial's `duration`, `faults` and `script`.
  func settings(in base: Scenario) -> Setting {
    let (turns, faults, duration) = timetable(in: base)
    let tree = base.scripted(turns, seed: base.seed).with("duration", .word("\(duration)"))
    return faults.isEmpty ? tree : tree.with("faults", Setting(.list(faults)))
  }

  private func scenario(in base: Scenario) throws -> Scenario {
    let (turns, faults, duration) = timetable(in: base)
    var scenario = base
    if let workload = base.tableWorkload, turns.allSatisfy({ $0.call != nil }) {
      scenario = base.running(faults: faults, for: duration)
      scenario.script = turns
      scenario.workload.workload = workload.following(turns)
    } else {
      scenario = try base.changed(to: settings(in: base))
    }
    scenario.stateBudget = Self.stateBudget
    // A trial has only some transactions, but the search makes its claim for all of them.
    scenario.gaps = base.gaps
    return scenario
  }

  private func timetable(in base: Scenario) -> (
    turns: [ClientTurn], faults: [Setting], duration: Duration
  ) {
    let ids = base.topology.ids
    let latency =
      ids.flatMap { from in
        ids.filter { $0 != from }.map { base.network.link(from: from, to: $0).latency.base }
      }.max() ?? .zero
    func rounded(_ time: Duration) -> Duration { .seconds(Int64(time.seconds.rounded(.up))) }
    // After this time a transaction has reached every region.
    let gap = rounded(.seconds(2) + latency * 6 + (base.strategy.strategy.shippingLag ?? .zero) * 2)
    var turns: [ClientTurn] = []
    /// Adds the calls of a phase, and returns when the last one has reached its last statement.
    func add(_ phase: Phase, at start: Duration, every pause: Duration?) -> Duration {
      steps.filter { ($0.phase == .observing ? .right : $0.phase) == phase }.reduce(start) {
        time, step in
        let turn = step.turn.moved(by: (pause == nil ? start : time) - step.turn.at)
        turns.append(turn)
        return max(time, (turn.laterSteps.last ?? turn).at + (pause ?? .zero))
      }
    }
    let start = add(.before, at: .zero, every: gap)
    let lead: Duration = partition == nil ? .zero : .milliseconds(100)
    let begun = max(
      add(.left, at: start + lead, every: nil),
      add(.right, at: start + lead + (partition?.delay ?? .zero), every: nil))
    let rounds = [Phase.left, .right].map { phase in steps.count { $0.phase == phase } }.max() ?? 0
    let healed = rounded(begun + min((latency * 4 + .milliseconds(20)) * rounds, .seconds(4)))
    let hasAfter = steps.contains { $0.phase == .after }
    let end = add(
      .after, at: healed + gap + (hasAfter ? rounded(base.workload.load.timeout) : .zero),
      every: gap)
    turns.sort { $0.at < $1.at }
    guard let partition, rounds > 0 else { return (turns, [], end) }
    let fault = Setting(.map([])).with("at", .word("\(start)")).with(
      "for", .word("\(healed - start)")
    )
    .with("isolate", .word(base.topology.name(of: partition.region)))
    return (turns, [fault], end)
  }

  func run(in base: Scenario) -> Outcome {
    var options = RunOptions.forSearching
    options.judgesDemandsAlone = true
    var outcome = Outcome()
    do {
      let run = try Runner.run(scenario(in: base), seed: base.seed, options).run
      for check in run.checks where check.isRule {
        if check.verdict.reading?.course == .unmetAtStart {
          outcome.goals.insert(check.name)
        } else if check.verdict.wasBroken {
          outcome.broken[check.name] = CheckRecord(check).reading.message
        } else if check.verdict.validity == .holds {
          outcome.held.insert(check.name)
        }
      }
      outcome.active = Set((run.sql?.transactions ?? []).filter { $0.changing > 0 }.map(\.name))
      outcome.commits = (0..<min(steps.count, run.history.count)).map {
        run.history.completions[$0] == .ok
      }
      outcome.complaints = run.complaints
    } catch { outcome.complaints = [Job(scenario: base, seed: base.seed).complaint(error)] }
    return outcome
  }
}

extension Check {
  /// Whether it is one of the scenario's invariants, a constraint of its schema, or that its regions agree in the end.
  var isRule: Bool {
    subject == .guarantee
      && (role == .invariant || Guarantee.ofSchema.contains(Guarantee(rawValue: name)))
  }
}

extension ClientTurn {
  fileprivate func moved(by offset: Duration) -> ClientTurn {
    var turn = self
    turn.at = at + offset
    turn.laterSteps = laterSteps.map { $0.moved(by: offset) }
    return turn
  }
}
