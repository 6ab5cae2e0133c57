// Predicts races from serial runs. If an earlier call is the reason why a later one is refused or takes
// another branch, then both go ahead in the state without the earlier one. The run has already prepared
// their rows, however many calls that takes.

import Histories
import Simulation

/// The pairs of calls that one group's serial runs suggest.
struct Reorderings {
  /// The most earlier calls that are tested for one later call.
  private static let mostCauses: Int = 5
  /// The most pairs with the same behaviors and the same pattern of equal arguments.
  private static let mostPairsOfKind: Int = 2

  private let runner: CallRunner
  private var counts: [[UInt64]: Int] = [:]

  init(_ runner: CallRunner) { self.runner = runner }

  /// - Parameters:
  ///   - later: A call at the end of a run.
  ///   - moves: The calls of that run since `start`.
  mutating func pairs(before later: Attempt, after moves: [Move], from start: SearchState)
    -> [SharedRows]
  {
    causes(of: later, among: moves).compactMap { index, writes in
      let earlier: Move = moves[index]
      let undone: SearchState = SearchState(like: later.state)
      for write in writes { undone.set(write.key, to: runner.version(write.before, at: write.key)) }
      let alone: Attempt = runner.run(later.call, on: undone)
      let equal: [Bool] =
        zip(earlier.call.call.arguments, later.call.call.arguments).map(==) + [
          earlier.call.homeKey == later.call.homeKey
        ]
      let kind: [UInt64] =
        [earlier.trace.behavior, later.trace.detail, alone.trace.detail] + equal.map { $0 ? 1 : 0 }
      guard alone.move != nil, alone.trace.behavior != later.trace.behavior,
        counts[kind, default: 0] < Self.mostPairsOfKind
      else { return nil }
      let base: SearchState = runner.run(
        moves[(index + 1)...].map(\.call), from: index == 0 ? start : moves[index - 1].next)
      guard let first = runner.run(earlier.call.plan, by: earlier.call.caller, on: base).move else {
        return nil
      }
      counts[kind, default: 0] += 1
      return SharedRows([(first, later.plan)], on: base)
    }
  }

  /// Returns the last writers of the rows that a call has used, and of the tables that it has searched, one of each behavior.
  /// Each comes with those of its writes that no later call has replaced.
  private func causes(of later: Attempt, among moves: [Move]) -> [(
    index: Int, writes: [Move.Write]
  )] {
    var causes: [(index: Int, writes: [Move.Write])] = []
    var (replaced, behaviors): (Set<Key>, Set<UInt64>) = ([], [])
    let used: Set<Key> = Set(later.trace.rows)
    for index in moves.indices.reversed() where causes.count < Self.mostCauses {
      let own: [Move.Write] = moves[index].writes.filter { replaced.insert($0.key).inserted }
      let isCause: Bool = own.contains {
        used.contains($0.key)
          || $0.before.exists && later.plan.transaction.scans.contains($0.before.table)
      }
      // A writer of a row that was read must not give way to one of a row that was only searched.
      let kind: UInt64 =
        moves[index].trace.behavior &+ (own.contains { used.contains($0.key) } ? 1 : 0)
      if isCause, behaviors.insert(kind).inserted { causes.append((index, own)) }
    }
    runner.work += moves.count / 8
    return causes
  }
}
