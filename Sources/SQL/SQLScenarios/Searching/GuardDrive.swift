// Repeats a call until a guard refuses it, as at the last unit of a stock. Conflicts often need the
// states just before that, which a breadth-first walk does not reach.
//
// A call that changes numbers by constant steps is extrapolated, which shows whether there is a
// guard, and how far away. A call that counts rows is repeated, also with one key after another.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The way of one transaction to its guards.
struct GuardDrive {
  /// A number that each call changes by the same step.
  private struct Slope {
    let key: Key
    let column: Int
    let step: Double
  }

  /// The most calls before a guard. A longer script would not fit into a command line.
  private static let mostCalls: Int = 1_200
  private static let firstCalls: Int = 4
  /// The work of repeating a call whose guard has not refused yet. Other calls get a tenth.
  private static let mostWork: Int = 150_000

  /// The states just before the guards.
  private(set) var starts: [StateWalk.Start] = []
  /// Set while a guard has not been reached, and no state before it is known.
  var gap: SearchCoverage.Gap? { isEndless && hasUntestedGuard ? remoteGuard(calls: nil) : nil }
  private var isEndless: Bool = false
  /// False if extrapolated states lack the rows or responses that further calls would add.
  private(set) var isExact: Bool = true

  private let walk: StateWalk
  private let checker: RuleChecker
  private let rules: [SearchedRule]
  private let transaction: SearchedTransaction
  private let caller: Caller
  private let positions: [Int]

  /// Returns nil if the walk has no state in which the transaction changes a row.
  init?(_ index: Int, in walk: StateWalk, _ checker: RuleChecker, rules: [SearchedRule]) {
    let transaction: SearchedTransaction = walk.group[index]
    let found = walk.starts.lazy.compactMap { start -> (SearchState, Move)? in
      let own: [Move] = walk.callers.flatMap { start.state.moves[$0] ?? [] }.filter {
        $0.call.transaction == transaction.index && $0.changesRows
      }
      return own.first.map { (start.state, $0) }
    }.first
    guard let (start, move) = found else { return nil }
    (self.walk, self.checker, self.rules, self.transaction) = (walk, checker, rules, transaction)
    caller = Caller(side: 0, client: move.call.client, sequenceOffset: 0)
    positions = move.call.positions
    var states: [SearchState] = [start]
    if repeats(&states, until: Self.firstCalls) {
      extrapolate(&states)
    } else {
      add(states)
    }
    guard transaction.hasQuery else { return }
    let keys: [Int] = positions.indices.filter {
      transaction.domains[$0].role == .key && transaction.domains[$0].count > 2
    }
    isEndless = states.count > Self.firstCalls && useUpRows(from: start, varying: nil)
    for place in keys { isEndless = useUpRows(from: start, varying: (place, index)) || isEndless }
  }

  /// Whether it counts rows for a guard that has never refused a call.
  private var hasUntestedGuard: Bool {
    let refusals: Set<Int> = walk.runner.refusals[transaction.index] ?? []
    guard transaction.aggregates else { return false }
    return transaction.aborts.isEmpty
      ? refusals.isEmpty && transaction.comparesSizes : !transaction.aborts.isSubset(of: refusals)
  }

  private func remoteGuard(calls: Int?) -> SearchCoverage.Gap {
    let distance: String =
      calls.map { "needs about \(grouped($0)) calls to reach a guard" }
      ?? "has a guard that never refused a call"
    return SearchCoverage.Gap(
      .guardNotReached, transaction: transaction.name, rules: [],
      "\(transaction.name) \(distance). Start with data that is nearer to the limit")
  }

  /// Adds the last states of a drive. Three sides need the one that is three calls before the guard.
  private mutating func add(_ states: some Collection<SearchState>) {
    let last: [SearchState] = Array(states.suffix(4))
    let ordered: [SearchState] = last.dropLast().reversed() + last.suffix(1)
    starts += ordered.map { StateWalk.Start(state: $0, depth: 0) }
  }

  /// Repeats the call until there have been some calls. Returns false if one had no effect.
  private func repeats(_ states: inout [SearchState], until calls: Int) -> Bool {
    while states.count <= calls, let state = states.last {
      guard let move = walk.run(transaction, positions, by: caller, on: state).move,
        move.changesRows
      else { return false }
      states.append(move.next)
    }
    return true
  }

  // MARK: Rows

  /// Repeats the call, perhaps with the values of one key in turn. Returns true if the calls still
  /// succeeded when the search had to stop.
  private mutating func useUpRows(from start: SearchState, varying key: (place: Int, of: Int)?)
    -> Bool
  {
    let isNeeded: Bool = hasUntestedGuard
    let most: Int = isNeeded ? Self.mostCalls : transaction.aggregates ? 120 : 16
    let limit: Int = walk.runner.work + Self.mostWork / (isNeeded ? 1 : 10)
    // The sides use the values of the focus, so those come last.
    let kept: [Int] = key.map { walk.focus.values[$0.of][$0.place] } ?? []
    let count: Int = key.map { transaction.domains[$0.place].count } ?? .max
    let values: [Int] = (0..<min(count, 2 * most)).filter { !kept.contains($0) } + kept.reversed()
    var (states, refusals): ([SearchState], Int) = ([start], 0)
    for value in values {
      guard states.count <= most, walk.runner.work < limit, let state = states.last else {
        return true
      }
      var own: [Int] = positions
      if let key { own[key.place] = value }
      let move: Move? = walk.run(transaction, own, by: caller, on: state).move
      if let move, move.changesRows { states.append(move.next) }
      refusals = states.last === state ? refusals + 1 : 0
      if refusals > (key == nil ? 0 : 8) { break }
    }
    add(states)
    return false
  }

  // MARK: Numbers

  private mutating func extrapolate(_ states: inout [SearchState]) {
    let (before, last): (SearchState, SearchState) = (
      states[states.count - 2], states[states.count - 1]
    )
    let slopes: [Slope] = Self.slopes(from: before, to: last)
    guard !slopes.isEmpty else { return }
    isExact = before.rows.count == last.rows.count && last.responses.isEmpty
    let limit: String? = walk.runner.limit
    let distances: [Int] = guards(beyond: last, slopes)
    walk.runner.limit = limit
    for distance in distances {
      let calls: Int = Self.firstCalls + distance
      guard calls > Self.mostCalls else {
        _ = repeats(&states, until: calls)
        add(states)
        continue
      }
      starts += [1, 2, 0].map {
        StateWalk.Start(
          state: state(distance - $0, beyond: last, slopes), depth: 0,
          remoteGuard: remoteGuard(calls: calls))
      }
    }
  }

  private static func slopes(from before: SearchState, to last: SearchState) -> [Slope] {
    last.rows.sorted { $0.key < $1.key }.flatMap { key, version -> [Slope] in
      zip(before.rows[key]?.image.values ?? [], version.image.values).enumerated().compactMap {
        guard let old = number($1.0), let new = number($1.1), old != new else { return nil }
        return Slope(key: key, column: $0, step: new - old)
      }
    }
  }

  private static func number(_ value: Datum) -> Double? {
    if case .real(let real) = value { real } else { value.integer.map(Double.init) }
  }

  /// Returns the state after more calls.
  private func state(_ calls: Int, beyond last: SearchState, _ slopes: [Slope]) -> SearchState {
    let state: SearchState = SearchState(like: last)
    for slope in slopes {
      guard var image = state.rows[slope.key]?.image else { continue }
      let change: Datum = Datum.real(slope.step * Double(calls)).canonical
      let value: Datum = image.values[slope.column]
      image.values[slope.column] = walk.runner.tables[image.table].columns[slope.column].rounded(
        value.adding(change, minus: 0) ?? value)
      state.set(slope.key, to: walk.runner.version(image, at: slope.key))
    }
    return state
  }

  /// Returns the numbers of further calls after which some call or rule behaves differently.
  private func guards(beyond last: SearchState, _ slopes: [Slope]) -> [Int] {
    let others = zip(walk.group, walk.focus.calls).flatMap { transaction, calls in
      calls.prefix(2).map { (transaction, $0) }
    }
    /// Whether each call commits, and whether each rule holds. Nil stands for an error.
    func behavior(after calls: Int) -> [Bool?] {
      let state: SearchState = state(calls, beyond: last, slopes)
      let commits: [Bool?] = ([(transaction, positions)] + others).map {
        switch walk.run($0, $1, by: caller, on: state) {
        case .committed(let move): !move.writes.isEmpty
        case .refused: false
        case .failed: nil
        }
      }
      return commits + (isExact ? rules : []).map { !checker.isBroken($0, inExtrapolated: state) }
    }
    var (found, from, known): ([Int], Int, [Bool?]) = ([], 0, behavior(after: 0))
    for probe in probes(beyond: last, slopes) where probe > from {
      guard found.count < 3, known[0] == true else { break }
      var (same, different, changed): (Int, Int, [Bool?]) = (from, probe, behavior(after: probe))
      while changed != known, different - same > 1 {
        let middle: Int = same + (different - same) / 2
        let own: [Bool?] = behavior(after: middle)
        if own == known { same = middle } else { (different, changed) = (middle, own) }
      }
      // An overflow is no guard.
      if zip(known, changed).contains(where: { $0 != nil && $1 == nil }) { break }
      if changed != known { found.append(different) }
      (from, known) = (different, changed)
    }
    return found
  }

  /// The numbers of calls to try. A guard that tests for equality shows only at its own value, so
  /// they include those after which a number equals zero, a literal, or another column of its row.
  private func probes(beyond last: SearchState, _ slopes: [Slope]) -> [Int] {
    let literals: [Double] = [0] + walk.group.flatMap(\.numbers)
    let exact: [Double] = slopes.prefix(4).flatMap { slope -> [Double] in
      let values: [Datum] = last.rows[slope.key]?.image.values ?? []
      let own: Double = Self.number(values[slope.column]) ?? 0
      return (literals + values.compactMap(Self.number)).map { ($0 - own) / slope.step }
    }
    let steepest: Double = slopes.map { abs($0.step) }.max() ?? 1
    let growing: [Double] = (1...8).map { Double(1 << (5 * $0)) }
    let all: [Double] = exact.distinct.filter { $0 >= 1 }.prefix(12) + growing
    return all.filter { $0 < 1e15 && $0 * steepest < 1e15 }.map { Int($0) }.distinct.sorted()
  }
}
