// What of a log came before what it follows on. A leader that has failed sends nothing again: what had left it in time
// arrives only if its followers keep packets that have overtaken others, as TCP does.

import Simulation

/// Appends that wait for those before them, in the order of the log.
struct EarlyAppends<Append: Sendable & Hashable>: Sendable, Hashable {
  /// By how much packets overtake each other: what is missing for longer counts as lost (the reordering window of
  /// RACK-TLP, RFC 8985, section 6.2).
  private static var window: Duration { .milliseconds(100) }

  private struct Kept: Sendable, Hashable {
    let previous: Int64
    let sentAt: Instant
    let append: Append
  }

  private var kept: [Kept] = []

  /// Keeps what follows on a position that the log has yet to reach; false if what is missing has to be sent again.
  mutating func keep(_ append: Append, after previous: Int64, sentAt: Instant) -> Bool {
    let place = kept.lastIndex { $0.previous <= previous }.map { $0 + 1 } ?? 0
    kept.insert(Kept(previous: previous, sentAt: sentAt, append: append), at: place)
    return sentAt - kept[0].sentAt < Self.window
  }

  /// What follows on nothing that is still missing.
  mutating func next(after position: Int64) -> Append? {
    guard let first = kept.first, first.previous <= position else { return nil }
    return kept.removeFirst().append
  }
}
