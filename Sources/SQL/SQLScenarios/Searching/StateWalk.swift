// Walks breadth first through the states that calls reach one after another.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The reachable states of a group of transactions, for one choice of values.
final class StateWalk {
  /// A state from which sides can start.
  struct Start {
    let state: SearchState
    /// The number of calls before it. A state before a guard counts as initial.
    let depth: Int
    /// Set if the state is extrapolated, because a replay would need too many calls.
    var remoteGuard: SearchCoverage.Gap?
  }

  private static let mostDepth: Int = 6

  let group: [SearchedTransaction]
  let focus: Focus
  let runner: CallRunner
  /// Those who make the calls before and after the sides.
  let callers: [Caller]
  /// In the order of their depth.
  private(set) var starts: [Start]
  /// The depth up to which `starts` has all states.
  private(set) var depth: Int = 0
  private var seen: Set<UInt64> = [0]

  init(_ group: [SearchedTransaction], _ focus: Focus, _ runner: CallRunner, clients: [Int]) {
    (self.group, self.focus, self.runner) = (group, focus, runner)
    callers = clients.prefix(group.contains(where: \.needsClient) ? 3 : 1).map {
      Caller(side: 0, client: $0, sequenceOffset: 0)
    }
    starts = [Start(state: runner.initialState, depth: 0)]
  }

  /// Adds states until the runner's work reaches a limit. The initial state is always expanded.
  ///
  /// - Parameter visit: Is called for each move, with whether it leads to a new state.
  func walk(until limit: Int, visit: (Move, _ isNew: Bool) -> Void) {
    var next: Int = 0
    while next < starts.count {
      let start: Start = starts[next]
      depth = start.depth
      guard next == 0 || runner.work < limit, depth < Self.mostDepth else { return }
      for move in serialMoves(from: start.state) {
        let isNew: Bool = seen.insert(move.next.fingerprint).inserted
        if isNew { starts.append(Start(state: move.next, depth: start.depth + 1)) }
        visit(move, isNew)
      }
      next += 1
    }
    depth = SearchCoverage.anyDepth
  }

  func add(beforeGuards added: [Start]) {
    let near: Set<UInt64> = Set(starts.filter { $0.depth == 0 }.map(\.state.fingerprint))
    let new: [Start] = added.distinct(by: \.state.fingerprint).filter {
      !near.contains($0.state.fingerprint)
    }
    let moved: Set<UInt64> = Set(new.map(\.state.fingerprint))
    // The walk knows the shortest way to a state.
    let known: [Start] = new.map { start in
      let same: Start? = starts.first { $0.state.fingerprint == start.state.fingerprint }
      return same.map { Start(state: $0.state, depth: 0) } ?? start
    }
    starts =
      starts.prefix(1) + known + starts.dropFirst().filter { !moved.contains($0.state.fingerprint) }
  }

  func hasReached(_ state: SearchState) -> Bool { seen.contains(state.fingerprint) }

  func serialMoves(from state: SearchState) -> [Move] {
    callers.flatMap { moves(from: state, by: $0) }
  }

  /// Returns the calls of a caller that commit with an effect.
  func moves(from state: SearchState, by caller: Caller) -> [Move] {
    if let known = state.moves[caller] { return known }
    var moves: [Move] = []
    for (transaction, calls) in zip(group, focus.calls) {
      for positions in calls {
        if let move = run(transaction, positions, by: caller, on: state).move
          ?? largestAccepted(transaction, positions, by: caller, on: state)
        {
          moves.append(move)
        }
      }
    }
    state.moves[caller] = moves
    return moves
  }

  func run(
    _ transaction: SearchedTransaction, _ positions: [Int], by caller: Caller, on state: SearchState
  ) -> CallRunner.Result {
    let call: TrialCall = runner.call(of: transaction, positions, by: caller, after: state)
    return runner.run(call, on: state, sequenceOffset: caller.sequenceOffset)
  }

  /// If a call's only amount is at its maximum and too large, finds the largest one that is not,
  /// such as the whole balance of an account.
  private func largestAccepted(
    _ transaction: SearchedTransaction, _ positions: [Int], by caller: Caller, on state: SearchState
  ) -> Move? {
    let amounts: [Int] = positions.indices.filter { transaction.domains[$0].role == .amount }
    guard amounts.count == 1, let place = amounts.first,
      positions[place] == transaction.domains[place].count - 1, positions[place] > 1
    else { return nil }
    var (accepted, refused): (Int, Int) = (0, positions[place])
    var (tried, best): ([Int], Move?) = (positions, nil)
    tried[place] = 1
    while refused - accepted > 1 {
      if let move = run(transaction, tried, by: caller, on: state).move {
        (accepted, best) = (tried[place], move)
      } else {
        refused = tried[place]
      }
      tried[place] = accepted + (refused - accepted) / 2
    }
    return best
  }

  /// Returns values from the initial rows that some calls use: those of key columns, and all others.
  func relatedValues(of calls: [Focus.Anchor]) -> (keys: [Datum], amounts: [Datum]) {
    var (keys, amounts): ([Datum], [Datum]) = ([], [])
    for (transaction, positions) in calls {
      _ = run(group[transaction], positions, by: callers[0], on: starts[0].state)
      for row in runner.lastReads.prefix(4).map(runner.initialRow) where row.exists {
        let table: SQLTable = runner.tables[row.table]
        let columns: [Int] = table.foreignKeys.flatMap(\.columns) + table.key
        let others: [Datum] = row.values.indices.filter { !columns.contains($0) }.map {
          row.values[$0]
        }
        keys += columns.map { row.values[$0] } + others
        amounts += others.reversed()
      }
    }
    return (keys.distinct, amounts.distinct)
  }
}
