// The conditions that a repair must meet besides a passed search. The search alone is too weak a judge. A repair can satisfy every
// rule and still overdraw a wallet, refuse good calls, deadlock, or make all calls wait for one lock.

import Experiments
import Histories
import Relational
import SQLScenarios
import ScenarioFile
import Simulation
import Workloads

/// Compares repaired versions of an application with the original.
final class RepairJudge {
  /// A condition that a repair does not meet.
  enum Objection: Error, Equatable {
    case doesNotLoad
    case changesSerialRuns
    case locksThroughPause
    case endsLikeNoSerialOrder
    /// Retries do not excuse a deadlock, because its calls wait until the server detects it.
    case addsDeadlock
    case hasNewError
    case delaysUnrelatedCalls
  }

  /// How the racing calls of an acceptable repair end.
  enum Acceptance: Comparable {
    case likeSerialOrder
    /// A call that a serial run accepts can be refused, so the application must retry.
    case refusingMore
  }

  /// The runs of some racing calls on the original, and on a repaired version.
  private typealias Outcomes = (before: [ScriptOutcome], after: [ScriptOutcome])

  /// The times between the starts of racing calls. With a statement every 10 ms, the next call starts after each of the first ones.
  private static let offsets: [Duration] = [3, 13, 23, 33, 53, 103, 203].map { .milliseconds($0) }
  private static let statementDelay: DesignChange = .setting(
    "workload.statement-delay", value: "10ms")
  private static let lengthsOfDrawnRuns: [Int] = [12, 60]
  /// The number of serial runs that repeat the racing calls on their own keys.
  private static let runsOnSameKeys: Int = 8
  /// The serial orders of five calls.
  private static let mostOrders: Int = 120
  private static let mostUnrelatedPairs: Int = 3

  private let application: ApplicationText
  private let base: Scenario
  private let original: ScriptRunner
  private var comparison: OutcomeComparison
  /// Serial runs of the original.
  private var serialRuns: [(turns: [ClientTurn], outcome: ScriptOutcome)] = []
  private var serialOrders: [[ClientTurn]: ScriptOutcome] = [:]
  private var knownOutcomes: [(calls: RacingCalls, outcomes: [ScriptOutcome])] = []

  /// - Parameter first: The first counterexample of the original.
  init(_ application: ApplicationText, first: RacingCalls) {
    self.application = application
    let hasStatements: Bool = application.workload.isolation != nil
    base =
      (try? first.scenario.applying(hasStatements ? [Self.statementDelay] : [])) ?? first.scenario
    original = ScriptRunner(base)
    comparison = OutcomeComparison(application.database.tables)
    let onSameKeys: [[ClientTurn]] = (0..<Self.runsOnSameKeys).map { repetition($0, of: first) }
    for turns in [first.turns] + onSameKeys + Self.lengthsOfDrawnRuns.map(drawnCalls) {
      guard let outcome = original.run(oneByOne: turns) else { continue }
      serialRuns.append((turns, outcome))
      let later: ScriptOutcome? = original.run(
        oneByOne: turns.map(\.withOtherRandomness), from: .milliseconds(1_500))
      if let later { comparison.learn(from: outcome, later) }
    }
  }

  /// Returns the racing calls twice, with their keys and with other values of their other parameters.
  ///
  /// Drawn calls rarely share a key. Without these runs, a unique index could refuse a second refund that the application allows.
  private func repetition(_ number: Int, of calls: RacingCalls) -> [ClientTurn] {
    let racing: [NamedCall] = calls.turns[calls.racing].compactMap(\.call)
    return (racing + racing).enumerated().map { position, call in
      let keys: [String] = application.outline(of: call.name)?.keyVariables ?? []
      var turn = ClientTurn(calling: call.name, [:], randomSeed: 100 * (number + 1) + position)
      turn.call?.arguments = call.arguments.filter { keys.contains($0.name) }
      return turn
    }
  }

  /// Returns calls of all transactions, whose clients draw the arguments.
  private func drawnCalls(count: Int) -> [ClientTurn] {
    let names: [String] = application.workload.drawnTransactions.map(\.name)
    guard !names.isEmpty else { return [] }
    var random: Random = Random(seed: UInt64(count), stream: "repairs")
    return (1...count).map { ClientTurn(calling: random.pick(names), [:], randomSeed: $0) }
  }

  // MARK: Before the search

  /// Checks the conditions that need no counterexample, and returns the repaired application.
  func admit(_ parts: RepairParts, as changes: [DesignChange]) throws(Objection) -> ScriptRunner {
    for name in parts.editedEntries {
      guard let old = application.outline(of: name),
        let new = application.outline(of: name, after: parts)
      else { throw .doesNotLoad }
      guard new.locksThroughPauses <= old.locksThroughPauses else { throw .locksThroughPause }
    }
    guard let scenario = try? base.applying(changes) else { throw .doesNotLoad }
    let repaired: ScriptRunner = ScriptRunner(scenario)
    let keepsSerialRuns: Bool = serialRuns.allSatisfy { turns, expected in
      guard let outcome = repaired.run(oneByOne: turns) else { return false }
      return comparison.haveSameRows(expected, outcome)
        && comparison.haveSameAnswers(expected, outcome)
    }
    guard keepsSerialRuns, !serialRuns.isEmpty else { throw .changesSerialRuns }
    return repaired
  }

  /// Checks that the calls of some counterexamples neither deadlock nor fail, unless they do so in the original too.
  func requireNoNewErrors(_ repaired: ScriptRunner, in counterexamples: [RacingCalls])
    throws(Objection)
  {
    try requireNoNewErrors(in: counterexamples.map { outcomes(of: $0, beforeAnd: repaired) })
  }

  private func requireNoNewErrors(in pairs: [Outcomes]) throws(Objection) {
    func isNew(_ hasError: (ScriptOutcome) -> Bool) -> Bool {
      pairs.contains { $0.after.contains(where: hasError) && !$0.before.contains(where: hasError) }
    }
    guard !isNew({ $0.deadlocks > 0 }) else { throw .addsDeadlock }
    guard !isNew(\.hasFailure) else { throw .hasNewError }
  }

  // MARK: After the search

  /// Checks how concurrent calls end under a repair whose search has passed.
  ///
  /// - Parameters:
  ///   - counterexamples: Those that the repair has removed.
  ///   - errors: The schedules in which the search saw a request fail under the repair.
  func review(_ repaired: ScriptRunner, counterexamples: [RacingCalls], errors: [RacingCalls])
    throws(Objection) -> Acceptance
  {
    var worst: Acceptance = .likeSerialOrder
    // The preparing calls often bring a value to its limit, such as an empty wallet. A dropped call then looks like a refused one,
    // so the racing calls are also tested on the initial rows.
    let harmless: [RacingCalls] = counterexamples.compactMap(\.withoutPreparation).filter { calls in
      originalOutcomes(of: calls).allSatisfy {
        (try? acceptance(of: $0, of: calls)) == .likeSerialOrder
      }
    }
    let all: [RacingCalls] = counterexamples + errors + harmless
    let pairs: [Outcomes] = all.map { outcomes(of: $0, beforeAnd: repaired) }
    try requireNoNewErrors(in: pairs)
    for (calls, (before, after)) in zip(all, pairs) {
      // A run that fails has no outcome, and the conditions would then pass untested.
      guard !after.isEmpty || before.isEmpty else { throw .doesNotLoad }
      for outcome in after { worst = max(worst, try acceptance(of: outcome, of: calls)) }
    }
    guard !delaysUnrelatedCalls(repaired, counterexamples) else { throw .delaysUnrelatedCalls }
    return worst
  }

  private func outcomes(of calls: RacingCalls, beforeAnd repaired: ScriptRunner) -> Outcomes {
    (originalOutcomes(of: calls), outcomes(of: calls, on: repaired))
  }

  /// Every candidate is compared with the same runs of the original.
  private func originalOutcomes(of calls: RacingCalls) -> [ScriptOutcome] {
    let known = knownOutcomes.first { own, _ in
      (own.turns, own.racing, own.isSelfContained) == (
        calls.turns, calls.racing, calls.isSelfContained
      )
    }
    if let known { return known.outcomes }
    let found: [ScriptOutcome] = outcomes(of: calls, on: original)
    knownOutcomes.append((calls, found))
    return found
  }

  /// Runs racing calls in the counterexample's own schedule, and in several others.
  private func outcomes(of calls: RacingCalls, on runner: ScriptRunner) -> [ScriptOutcome] {
    let own: [ScriptOutcome?] = calls.isSelfContained ? [runner.run(asTimed: calls.turns)] : []
    let offsets: [Duration] = calls.racing.count > 1 ? Self.offsets : []
    let others: [ScriptOutcome?] = offsets.map {
      runner.run(calls.turns, overlapping: calls.racing, offset: $0)
    }
    return (own + others).compactMap(\.self).filter { $0.requests.count == calls.turns.count }
  }

  private func acceptance(of outcome: ScriptOutcome, of calls: RacingCalls) throws(Objection)
    -> Acceptance
  {
    func survivors(without isDropped: (ScriptOutcome.Ending) -> Bool) -> [Int] {
      calls.racing.filter { !isDropped(outcome.requests[$0].ending) }
    }
    // A call that fails, as it can in the original too, has no place in a serial order.
    if endsLikeSerialOrder(outcome, of: survivors { $0 == .failed }, calls) {
      return .likeSerialOrder
    }
    let committed: [Int] = survivors { $0 != .committed }
    // No serial order has the earlier writes of a request that is refused later, as after its lease has expired.
    let leavesEarlierWrites: Bool = calls.racing.contains { position in
      !committed.contains(position)
        && application.outline(of: outcome.requests[position].name)?.commitsWritesEarly == true
    }
    guard leavesEarlierWrites || endsLikeSerialOrder(outcome, of: committed, calls) else {
      throw .endsLikeNoSerialOrder
    }
    return outcome.hasFailure ? .likeSerialOrder : .refusingMore
  }

  /// Whether the original has the same rows and the same commits, if it runs some of the racing calls in some order.
  private func endsLikeSerialOrder(_ outcome: ScriptOutcome, of racing: [Int], _ calls: RacingCalls)
    -> Bool
  {
    let before: Range<Int> = 0..<calls.racing.lowerBound
    let after: Range<Int> = calls.racing.upperBound..<calls.turns.count
    return Self.orders(of: racing).contains { order in
      let positions: [Int] = Array(before) + order + after
      let turns: [ClientTurn] = positions.map { calls.turns[$0] }
      guard let serial = serialOrders[turns] ?? original.run(oneByOne: turns) else { return false }
      serialOrders[turns] = serial
      let hasSameCommits: Bool = zip(positions, serial.requests).allSatisfy {
        (outcome.requests[$0].ending == .committed) == ($1.ending == .committed)
      }
      return hasSameCommits && comparison.haveSameRows(serial, outcome)
    }
  }

  private static func orders(of positions: [Int]) -> [[Int]] {
    positions.reduce([[]]) { orders, position in
      let longer: [[Int]] = orders.flatMap { order in
        (0...order.count).reversed().map { order[..<$0] + [position] + order[$0...] }
      }
      return Array(longer.prefix(mostOrders))
    }
  }

  /// Whether calls without a shared key now wait for each other. That is allowed if such calls have raced in a counterexample.
  private func delaysUnrelatedCalls(_ repaired: ScriptRunner, _ counterexamples: [RacingCalls])
    -> Bool
  {
    let names: [String] = counterexamples.flatMap(\.names).distinct
    let keyVariables: [String: [String]] = Dictionary(
      uniqueKeysWithValues: names.compactMap { application.outline(of: $0) }.map {
        ($0.name, $0.keyVariables)
      })
    func areUnrelated(_ one: ScriptOutcome.Request, _ other: ScriptOutcome.Request) -> Bool {
      let keys: [Set<Datum>] = [one, other].map { request in
        let variables: [String] = keyVariables[request.name, default: []]
        return Set(variables.compactMap { request.arguments[$0] ?? request.results[$0] })
      }
      return !keys.contains(where: \.isEmpty) && keys[0].isDisjoint(with: keys[1])
    }
    let haveRaced: Bool = counterexamples.contains { calls in
      let requests: [ScriptOutcome.Request] = original.run(oneByOne: calls.turns)?.requests ?? []
      let racing: [ScriptOutcome.Request] = requests.indices.filter(calls.racing.contains).map {
        requests[$0]
      }
      return Self.pairs(of: racing).contains(where: areUnrelated)
    }
    guard !haveRaced, let drawn = serialRuns.last?.outcome.requests else { return false }
    let unrelated = Self.pairs(of: drawn).filter(areUnrelated).distinct { [$0.name, $1.name] }
    return unrelated.prefix(Self.mostUnrelatedPairs).contains { one, other in
      let turns: [ClientTurn] = [one, other].map { ClientTurn(calling: $0.name, $0.arguments) }
      func lockWaits(on runner: ScriptRunner) -> Int? {
        runner.run(turns, overlapping: turns.indices, offset: Self.offsets[0])?.lockWaits
      }
      guard let before = lockWaits(on: original), let after = lockWaits(on: repaired) else {
        return false
      }
      return after > before
    }
  }

  private static func pairs<Element>(of all: [Element]) -> [(Element, Element)] {
    all.indices.flatMap { index in all[(index + 1)...].map { (all[index], $0) } }
  }
}

extension ScriptOutcome {
  fileprivate var hasFailure: Bool { requests.contains { $0.ending == .failed } }
}

extension ClientTurn {
  fileprivate init(calling name: String, _ arguments: [String: Datum], randomSeed: Int? = nil) {
    self.init(at: .zero, client: 0)
    call = NamedCall(
      name: name, arguments: arguments.sorted { $0.key < $1.key }.map(NamedCall.Argument.init))
    call?.randomSeed = randomSeed
  }

  fileprivate var withOtherRandomness: ClientTurn {
    var turn: ClientTurn = self
    turn.call?.randomSeed = call?.randomSeed.map { $0 + 1_000 }
    return turn
  }
}
