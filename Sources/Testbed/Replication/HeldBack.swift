// Where writes leave their region some time after they are acknowledged, as managed databases ship them in batches: what
// is on the wire arrives whatever becomes of the sender; what has not left when its region fails is lost with it, and that
// is the recovery point of asynchronous replication.

import Simulation

/// What waits until it may leave its region, in order.
struct HeldBack<Element: Sendable & Hashable>: Sendable, Hashable {
  struct Entry: Sendable, Hashable {
    let element: Element
    let until: Instant
  }

  private var entries: [Entry] = []
  /// How many of them have left: they are dropped by the half, so that a long lag costs no more.
  private var gone = 0

  /// What may leave next, and when.
  var first: Entry? {
    gone < entries.count ? entries[gone] : nil
  }

  /// Something waits; never less long than what came before it.
  mutating func append(_ element: Element, until instant: Instant) {
    entries.append(Entry(element: element, until: max(instant, entries.last?.until ?? instant)))
  }

  /// Lets go what has waited for long enough.
  @discardableResult
  mutating func release(at now: Instant) -> [Element] {
    let free = entries[gone...].prefix { $0.until <= now }.map(\.element)
    gone += free.count
    if gone * 2 >= entries.count {
      entries.removeFirst(gone)
      gone = 0
    }
    return free
  }
}

extension Options {
  /// Reads `lag`.
  mutating func shippingLag() -> Latency? {
    latency(
      "lag", default: nil,
      "replication lag from batched log shipping: the delay between acknowledging a write and "
        + "sending it to other regions (default: none)")
  }
}
