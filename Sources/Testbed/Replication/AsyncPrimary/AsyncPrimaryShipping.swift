// When the log leaves the primary's region: with `lag` some time after a write was acknowledged.

import Histories
import Simulation

extension AsyncPrimary.Group {
  /// Fires when entries of this home may leave.
  var shipping: TimerID { TimerID(Int64(-1 - home)) }

  /// Up to where the log may leave this region.
  var shippable: Int64 { leaderState.held.first.map { $0.element - 1 } ?? log.last }

  /// Keeps the newest entry here for as long as the log lags.
  mutating func holdBack(at now: Instant, _ node: inout Host) {
    guard let lag = plan.lag, topology.count > 1 else { return }
    let isFirst = leaderState.held.first == nil
    leaderState.held.append(log.last, until: now + lag.draw(&node.random))
    if isFirst { awaitShipping(now, &node) }
  }

  /// Sends all that is held back.
  mutating func shipAll(_ node: inout Host) {
    guard leaderState.held.first != nil else { return }
    leaderState.held = HeldBack()
    for peer in followers { push(to: peer, &node) }
  }

  /// Sends what has waited for long enough.
  mutating func ship(_ node: inout Host) {
    let now = node.now
    guard role == .primary, let first = leaderState.held.first else { return }
    if first.until <= now {
      leaderState.held.release(at: now)
      for peer in followers { push(to: peer, &node) }
    }
    // A clock that was set back since has the rest wait longer.
    awaitShipping(now, &node)
  }

  private func awaitShipping(_ now: Instant, _ node: inout Host) {
    guard let next = leaderState.held.first else { return }
    node.wake(shipping, after: max(.nanoseconds(1), next.until - now))
  }
}
