// When an operation leaves its region: at once, or with `lag` some time after it was acknowledged. Anti-entropy does not
// send it earlier either. A crash forgets what was to leave; then anti-entropy sends it.

import Simulation

extension CRDT.Member {
  /// Fires when operations may leave.
  static var shipping: TimerID { TimerID(2) }

  /// Sends an operation of the region's own to all others.
  mutating func publish(_ entry: CRDT.Entry, _ node: inout Node<CRDT.Message>) {
    guard let lag = options.lag, topology.count > 1 else {
      return node.broadcast(message(.update(entry)))
    }
    let isFirst = held.first == nil
    held.append(entry, until: node.now + lag.draw(&node.random))
    if isFirst { awaitShipping(&node) }
  }

  /// Sends what has waited for long enough.
  mutating func ship(_ node: inout Node<CRDT.Message>) {
    for entry in held.release(at: node.now) {
      node.broadcast(message(.update(entry)))
    }
    awaitShipping(&node)
  }

  /// What the region has, but for what may not leave yet.
  func shippable(_ vector: VersionVector) -> VersionVector {
    guard let first = held.first else { return vector }
    var vector = vector
    vector[region] = min(vector[region], first.element.sequence - 1)
    return vector
  }

  private func awaitShipping(_ node: inout Node<CRDT.Message>) {
    guard let next = held.first else { return }
    node.wake(Self.shipping, after: max(.nanoseconds(1), next.until - node.now))
  }
}
