// Runs given calls on one version of the application, either one after another or overlapping.

import Analysis
import Experiments
import Running
import SQLScenarios
import ScenarioFile
import Simulation
import Workloads

/// The runs of scripts on one scenario. A run that fails has no outcome.
struct ScriptRunner {
  /// The times from one serial call to the next. A longer one is used only if the calls need it.
  private static let spacings: [Duration] = [.seconds(2), .seconds(20), .seconds(200)]
  /// The time for the last calls, for a deadlock to be detected, and for replication.
  private static let margin: Duration = .seconds(5)

  private let scenario: Scenario
  /// Clients that read no standby, so that a serial run has no stale read.
  private let clients: [Int]

  init(_ scenario: Scenario) {
    self.scenario = scenario
    let regions: [Region.ID] = scenario.clientRegions
    let primary: Region.ID? = scenario.strategy.capabilities.sql?.laggingStandbys(
      in: scenario.topology)?.primary
    let besidePrimary: [Int] = regions.indices.filter { regions[$0] == primary }
    clients = besidePrimary + regions.indices.filter { regions[$0] != primary }
  }

  /// Runs each call after the one before it has ended.
  ///
  /// - Parameter start: The time of the first call.
  func run(oneByOne turns: [ClientTurn], from start: Duration = .zero) -> ScriptOutcome? {
    run(turns, overlapping: 0..<0, offset: .zero, from: start)
  }

  /// Runs the calls one after another, except that some start shortly after each other, from different clients.
  func run(
    _ turns: [ClientTurn], overlapping racing: Range<Int>, offset: Duration,
    from start: Duration = .zero
  ) -> ScriptOutcome? {
    for spacing in Self.spacings {
      var time: Duration = start
      var timed: [ClientTurn] = []
      for (index, turn) in turns.enumerated() {
        let seat: Int = racing.contains(index) ? index - racing.lowerBound : 0
        timed.append(turn.withoutTiming(at: time, client: clients[seat % clients.count]))
        let overlapsNextCall: Bool = racing.contains(index) && racing.contains(index + 1)
        time = time + (overlapsNextCall ? offset : spacing)
      }
      guard let outcome = run(timed, until: time) else { return nil }
      if outcome.requests.count == turns.count { return outcome }
    }
    return nil
  }

  /// Runs the calls with the times and pauses that they have.
  func run(asTimed turns: [ClientTurn]) -> ScriptOutcome? {
    let times: [Duration] = turns.flatMap { turn in
      [turn.at] + (turn.call.map { $0.pauses.map(\.until) + $0.transactionTimes } ?? [])
    }
    return run(turns, until: times.reduce(.zero, max))
  }

  private func run(_ turns: [ClientTurn], until end: Duration) -> ScriptOutcome? {
    let duration: Duration = end + Self.margin
    let loaded: Scenario? =
      scenario.calling(turns, for: duration)
      ?? (try? scenario.changed(
        to: scenario.scripted(turns, seed: scenario.seed), by: ["duration=\(duration)"]))
    guard var script = loaded else { return nil }
    script.keepsStatements = true
    // The outcome does not depend on the rules, whose queries can be slow.
    script.stateBudget = 1
    return (try? Runner.run(script, seed: scenario.seed, .forTrials).run).flatMap(
      ScriptOutcome.init)
  }
}

extension ClientTurn {
  /// The same call at another time, without its pauses and its lost answer.
  fileprivate func withoutTiming(at time: Duration, client: Int) -> ClientTurn {
    var turn: ClientTurn = ClientTurn(at: time, client: client)
    turn.sql = sql
    turn.call = call.map { timed in
      var plain: NamedCall = NamedCall(name: timed.name, arguments: timed.arguments)
      plain.skip = timed.skip
      plain.randomSeed = timed.randomSeed
      return plain
    }
    return turn
  }
}
