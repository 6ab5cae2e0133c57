// Observes the states of a drive. Only the rows differ between two observations, so a margin that
// shrinks is the work of the calls in between, and not that of the clock.

import Simulation

/// The same calls at the same time, on several states.
struct Watch {
  private let calls: [TrialCall]
  private let latest: SearchState
  private let runner: CallRunner

  init(_ observers: [Pump.Call], after state: SearchState, _ runner: CallRunner) {
    calls = observers.map { runner.call($0.plan, by: $0.caller, after: state) }
    (latest, self.runner) = (state, runner)
  }

  func observe(_ state: SearchState) -> [Attempt] {
    guard state !== latest else { return calls.map { runner.run($0, on: state) } }
    let copy: SearchState = SearchState(like: state)
    copy.length = latest.length
    copy.wait(until: latest.waited)
    return calls.map { runner.run($0, on: copy) }
  }

  /// Returns a hash for each call: of its results at some sites, and perhaps of all its conditions.
  func behavior(in state: SearchState, sites: [Int], isCoarse: Bool) -> [UInt64] {
    guard isCoarse || !sites.isEmpty else { return [] }
    return observe(state).map { Self.behavior(of: $0, sites: sites, isCoarse: isCoarse) }
  }

  static func behavior(of attempt: Attempt, sites: [Int], isCoarse: Bool) -> UInt64 {
    sites.reduce(isCoarse ? attempt.trace.behavior : 0) {
      $0 &* 5 &+ UInt64(attempt.trace.reading(at: $1)?.results ?? 0)
    }
  }
}
