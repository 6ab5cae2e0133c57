// Once the search has tried a statement first, it need not try it again after steps that do not affect it. Those orders have the same
// result. The statement sleeps until a step that does affect it (Godefroid, "Partial-Order Methods for the Verification of Concurrent
// Systems", 1996).

import Histories
import Relational
import Simulation

/// The steps that need not be taken at a position.
struct SleepSet {
  /// A step that has ended no transaction, with what it did.
  fileprivate struct Sleeper {
    let step: ScheduleStep
    let move: ScheduleMove
    let isWaiting: Bool
  }

  fileprivate var sleepers: [Sleeper] = []

  static var empty: SleepSet { SleepSet() }

  func contains(_ step: ScheduleStep) -> Bool {
    step.received.isEmpty && !step.isWhole && step.stall == .zero
      && sleepers.contains { $0.step.isSame(as: step) }
  }

  /// Wakes the steps that start a call.
  mutating func wakeStarts() { sleepers.removeAll { $0.step.call != nil } }

  /// Adds the step that has led to a position, if it can sleep.
  mutating func add(stepTo position: SchedulePosition) {
    if let own = Self.sleeper(at: position), own.move.ended == nil { sleepers.append(own) }
  }

  /// Returns the steps that still sleep after the step to a position.
  func after(stepTo position: SchedulePosition, _ runner: CallRunner) -> SleepSet {
    guard !sleepers.isEmpty, let own = Self.sleeper(at: position) else { return .empty }
    let others: [Sleeper] = sleepers.filter {
      $0.move.site == own.move.site && ($0.step.call != nil || $0.move.number != own.move.number)
    }
    runner.work += others.count / 8
    guard let ended = own.move.ended else {
      return SleepSet(sleepers: others.filter { !Self.compete($0, own, runner) })
    }
    let footprint: Footprint = Footprint(of: ended, runner)
    return SleepSet(
      sleepers: others.filter { !$0.isWaiting && !footprint.depends(on: $0.move, runner) })
  }

  /// Returns nil unless the step has only sent statements of one request on a session.
  private static func sleeper(at position: SchedulePosition) -> Sleeper? {
    guard let (earlier, step) = position.origin, let move = position.move, step.received.isEmpty,
      position.sessions !== earlier.sessions, position.waitCount == earlier.waitCount,
      move.length.pause == .zero
    else { return nil }
    let hasWoken: Bool = move.ended != nil && earlier.requests.contains(where: \.isWaiting)
    let isWaiting: Bool = position.requests.contains { $0.number == move.number && $0.isWaiting }
    return hasWoken ? nil : Sleeper(step: step, move: move, isWaiting: isWaiting)
  }

  /// Whether it matters which of two statements gets its locks or its sequence values first.
  private static func compete(_ one: Sleeper, _ other: Sleeper, _ runner: CallRunner) -> Bool {
    let (left, right): (StatementAccess, StatementAccess) = (one.move.access, other.move.access)
    let isSpecial: Bool = [one, other].contains {
      $0.move.call.plan.transaction.observesSessions || $0.move.access.hasAdvisoryLock
    }
    if isSpecial || one.isWaiting && other.isWaiting
      || one.move.sequences.contains(where: other.move.sequences.contains)
    {
      return true
    }
    if runner.region.locksGaps {
      return (left.searchedTables | left.changedTables)
        & (right.searchedTables | right.changedTables) != 0
    }
    func blocks(_ holder: StatementAccess, _ user: StatementAccess) -> Bool {
      user.holdsMore
        && holder.heldRows.contains { user.heldRows.contains($0) || user.readRows.contains($0) }
    }
    // The check of a unique key waits for a new row that it finds.
    let mayCollide: Bool =
      left.changedTables & right.changedTables != 0
      && (RowSearch.any(of: left.searches, finds: right.heldVersions)
        || RowSearch.any(of: right.searches, finds: left.heldVersions))
    return blocks(left, right) || blocks(right, left) || mayCollide
  }
}

extension ScheduleStep {
  /// Whether two steps advance one request, or start calls with the same choices.
  fileprivate func isSame(as other: ScheduleStep) -> Bool {
    guard case .start(let own, let site) = action else {
      if case .advance = other.action { return number == other.number } else { return false }
    }
    guard case .start(let call, let otherSite) = other.action else { return false }
    let isSameClient: Bool =
      !own.plan.transaction.needsClient || own.caller.client == call.caller.client
    return own.plan.transaction === call.plan.transaction && site == otherSite && isSameClient
      && own.caller.side == call.caller.side
      && (own.plan.positions, own.plan.wait, own.plan.luck) == (
        call.plan.positions, call.plan.wait, call.plan.luck
      )
  }
}
