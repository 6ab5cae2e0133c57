// The calls among which a schedule chooses. Each has run alone on the state, so the search knows its effect before it takes the step.

import Histories
import Simulation

/// One call on one state.
struct CallChoice {
  let call: TrialCall
  /// A hash of the rows that it replaces and writes, and of its response. Nil if it leaves no trace.
  let effect: UInt64?
  let footprint: Footprint
  let isOneTransaction: Bool

  /// - Parameter countsErrors: Whether an error is an effect.
  init(_ attempt: Attempt, countsErrors: Bool, _ runner: CallRunner) {
    (call, isOneTransaction) = (attempt.call, attempt.trace.transactionCount == 1)
    footprint = Footprint(of: attempt, runner)
    guard let move = attempt.move else {
      effect = countsErrors && attempt.ending == .failed ? UInt64(call.transaction) : nil
      return
    }
    var digest: Digest = Digest()
    digest.mix(Int64(call.transaction))
    digest.mix(Int64(bitPattern: move.next.fingerprint &- attempt.state.fingerprint))
    digest.mix(Int64(bitPattern: move.writes.reduce(0) { $0 &+ $1.hash }))
    if let key = call.homeKey { digest.mix(Row(key)) }
    effect = digest.short
  }
}

protocol CallMenu {
  func choices(on state: SearchState, by caller: Caller, at position: SchedulePosition)
    -> [CallChoice]
}

/// The calls of a walk's focus, with those that time, chance or the largest amount make different.
final class FocusMenu: CallMenu {
  private struct Key: Hashable {
    let content: UInt64
    let time: Int64
    /// The number of earlier calls, which selects the new keys of the next one.
    let length: Int
    let caller: Caller
  }

  private static let mostCachedChoices: Int = 100_000

  private let walk: StateWalk
  private let tables: Set<Int>
  private let countsErrors: Bool
  private let addsRenewals: Bool
  /// The behaviors of the calls that it has offered on the serial states of its walk.
  private(set) var behaviors: Set<UInt64> = []
  private var known: [Key: [CallChoice]] = [:]

  /// - Parameter addsRenewals: Whether a site can miss a commit that renews a lease.
  init(_ walk: StateWalk, countsErrors: Bool, addsRenewals: Bool) {
    (self.walk, self.countsErrors, self.addsRenewals) = (walk, countsErrors, addsRenewals)
    tables = Set(walk.group.flatMap(\.uses))
  }

  func choices(on state: SearchState, by caller: Caller, at position: SchedulePosition)
    -> [CallChoice]
  {
    let key: Key = Key(
      content: state.content(of: tables), time: state.time, length: state.length, caller: caller)
    if let choices = known[key] { return choices }
    var attempts: [Attempt] = walk.attempts(on: state, by: caller)
    if addsRenewals { attempts += walk.renewals(among: attempts) }
    // No schedule takes a call without an effect, but its conditions have had their results.
    for attempt in attempts where !position.isUndeclared {
      walk.runner.reach.note(attempt.trace.readings, from: position.base)
    }
    let choices: [CallChoice] = attempts.filter {
      !$0.plan.transaction.isReadOnly || $0.move != nil || $0.ending != .committed
    }
    .map { CallChoice($0, countsErrors: countsErrors, walk.runner) }
    if position.callCount == 0 { behaviors.formUnion(attempts.map(\.trace.behavior)) }
    if known.count * choices.count > Self.mostCachedChoices { known = [:] }
    known[key] = choices
    return choices
  }
}

/// Two given calls, each of which starts once.
struct PairMenu: CallMenu {
  let plans: [CallPlan]
  let layout: Layout
  let runner: CallRunner

  func choices(on state: SearchState, by caller: Caller, at position: SchedulePosition)
    -> [CallChoice]
  {
    let started: [Int] = position.steps.compactMap(\.call?.caller.side)
    // If clients differ, each call was chosen for the client of its own site.
    let isPlaced: Bool =
      !layout.areClientsAlike && layout.merger != nil && layout.clients.count > 1
      && position.requests.isEmpty
    return plans.indices.filter {
      !started.contains($0) && (!isPlaced || layout.clients[$0][0] == caller.client)
    }.map { side in
      // Its side gives each call the random numbers with which it was chosen.
      let own: Caller = Caller(
        side: side, client: caller.client, sequenceOffset: caller.sequenceOffset)
      let call: TrialCall = runner.call(plans[side], by: own, after: position.base)
      return CallChoice(runner.run(call, on: state), countsErrors: false, runner)
    }
  }
}
