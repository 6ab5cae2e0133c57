// Pairs calls by the rows that they were seen to share, such as those on two doctors of one ward. A
// few values for each key can miss such a pair.

import Histories
import Relational
import Simulation

/// Pairs of calls on one state, of which one uses what the other writes.
struct SharedRows {
  /// A row, or a value in a table that a call searches or inserts into.
  private enum Item: Hashable {
    case row(Key)
    case value(table: Int, Datum)
  }

  /// A key whose values find no row so often in a row is not tried further.
  private static let mostMisses: Int = 16

  let state: SearchState
  /// The rarest kinds of pair come first.
  private(set) var pairs: [(Move, CallPlan)] = []

  init(_ pairs: [(Move, CallPlan)], on state: SearchState) {
    (self.pairs, self.state) = (pairs, state)
  }

  /// - Parameters:
  ///   - moves: Calls on the state.
  ///   - anchors: The number of first moves of which one must be in each pair.
  ///   - partners: The most partners that a call gets among those with one behavior.
  init(among moves: [Move], on state: SearchState, anchors: Int = .max, partners: Int) {
    self.state = state
    let (used, written) = (moves.map(Self.used), moves.map(Self.written))
    var (users, writers): ([Item: [Int]], [Item: [Int]]) = ([:], [:])
    for index in moves.indices {
      for item in used[index] { users[item, default: []].append(index) }
      for item in written[index] { writers[item, default: []].append(index) }
    }
    var seen: Set<[Int]> = []
    var ranked: [(rank: Int, own: Int, other: Int)] = []
    var kinds: [[UInt64]: Int] = [:]
    for own in moves.indices.prefix(anchors) {
      func nearest(_ lists: [[Int]?]) -> [Int] {
        let all: [Int] = lists.flatMap { list -> ArraySlice<Int> in
          let first: Int = list?.partition { $0 >= own - 4 * partners } ?? 0
          return (list ?? []).dropFirst(first).prefix(anchors == .max ? 8 * partners : .max)
        }
        var counts: [UInt64: Int] = [:]
        return all.distinct.sorted { (abs($0 - own), $0) < (abs($1 - own), $1) }.filter {
          counts[moves[$0].trace.behavior, default: 0] += 1
          return counts[moves[$0].trace.behavior, default: 0] <= partners
        }
      }
      let read: [Item] = used[own].filter { !written[own].contains($0) }
      let sharing: [[Int]] = [
        nearest(read.prefix(64).map { writers[$0] }),
        nearest(written[own].prefix(64).map { users[$0] }),
      ]
      for (kind, others) in sharing.enumerated() {
        for other in others where seen.insert([own, other].sorted()).inserted {
          let key: [UInt64] = [
            UInt64(kind), moves[own].trace.behavior, moves[other].trace.behavior,
          ]
          kinds[key, default: 0] += 1
          // Calls that write the same row are those that a few values already have.
          ranked.append((kinds[key, default: 0] * (kind == 0 ? 1 : 4), own, other))
        }
      }
    }
    pairs = ranked.sorted { $0.rank < $1.rank }.map { (moves[$0.own], moves[$0.other].call.plan) }
  }

  private static func written(by move: Move) -> [Item] {
    move.writes.flatMap { write -> [Item] in
      let after: RowImage = write.after.image
      let new: [Datum] = after.values.indices.filter {
        !write.before.exists || write.before.values[$0] != after.values[$0]
      }.map { after.values[$0] }
      return [.row(write.key)] + new.map { .value(table: after.table, $0) }
    }.distinct
  }

  private static func used(by move: Move) -> [Item] {
    let searched: [Item] = move.call.plan.transaction.scans.sorted().flatMap { table in
      move.call.call.arguments.map { .value(table: table, $0) }
    }
    return (move.trace.rows.map(Item.row) + searched + written(by: move)).distinct
  }
}

extension SharedRows {
  /// Gives each key its values in turn, until the runner's work reaches a limit.
  static func ofAllValues(in walk: StateWalk, until limit: Int) -> SharedRows {
    let (runner, state) = (walk.runner, walk.starts[0].state)
    let plans: [CallPlan] = walk.focus.plans(of: walk.group).distinct(by: \.transaction.index)
    var keys: [(plan: CallPlan, place: Int, misses: Int)] = plans.flatMap { plan in
      let domains: [SearchedParameter] = plan.transaction.domains
      return domains.indices.filter { domains[$0].sharesValues && domains[$0].count > 2 }.map {
        (plan, $0, 0)
      }
    }
    var moves: [Move] = []
    var value: Int = 0
    while !keys.isEmpty, runner.work < limit {
      for (index, (plan, place, misses)) in keys.enumerated() {
        let attempt: Attempt = runner.run(
          plan.with(value, at: place), by: walk.callers[0], on: state)
        let findsRow: Bool = attempt.trace.rows.contains { runner.initialRow($0).exists }
        keys[index].misses =
          findsRow && plan.transaction.domains[place].use == .key ? 0 : misses + 1
        if let move = attempt.move { moves.append(move) }
      }
      value += 1
      keys.removeAll {
        $0.misses > mostMisses || $0.plan.transaction.domains[$0.place].count <= value
      }
    }
    return SharedRows(among: moves, on: state, partners: 8)
  }

  /// Pairs a call with itself, with its nearest variations, and with other calls on its values.
  static func around(_ attempt: Attempt, in group: [SearchedTransaction], _ runner: CallRunner)
    -> SharedRows
  {
    let plan: CallPlan = attempt.plan.with(wait: .zero)
    let focus: Focus = Focus(
      group, width: 2, anchor: plan, related: runner.relatedValues(of: [attempt]))
    let plans: [CallPlan] = plan.transaction.choices.map(plan.nudged) + focus.plans(of: group)
    let others: [Move] = plans.compactMap {
      runner.run($0, by: attempt.call.caller, on: attempt.state).move
    }
    return SharedRows(
      among: (attempt.move.map { [$0] } ?? []) + others, on: attempt.state, anchors: 1,
      partners: 12 + plan.transaction.choices.count)
  }
}
