// A line before some replicas, first come first served: each replica takes the next one when it is done.
// The number of replicas may change; one that is no longer wanted finishes what it has.

import Simulation

/// Who waits, and who is being served.
struct ServiceQueue: Sendable {
  /// Somebody in the line.
  struct Place: Sendable {
    let arrival: Arrival
    let since: Instant
    let isProbe: Bool
  }

  /// The line; those before `first` have left it.
  private var line: [Place] = []
  private var first = 0
  /// Under numbers of their own, since an alarm may come for somebody who is gone.
  private var inService: [(number: Int64, place: Place)] = []
  private var services: Int64 = 0

  /// How many are in the line, not counting recovery probes.
  private(set) var waiting = 0
  var busy: Int { inService.count }
  var isEmpty: Bool { first == line.count && inService.isEmpty }

  mutating func queue(_ arrival: Arrival, isProbe: Bool, at now: Instant) {
    line.append(Place(arrival: arrival, since: now, isProbe: isProbe))
    if !isProbe { waiting += 1 }
  }

  /// The next in the line leaves it.
  mutating func next() -> Place? {
    guard first < line.count else { return nil }
    if !line[first].isProbe { waiting -= 1 }
    defer {
      first += 1
      if first > 1_000, first * 2 > line.count {
        line.removeFirst(first)
        first = 0
      }
    }
    return line[first]
  }

  /// A replica begins to serve somebody: the service's number.
  mutating func begin(_ place: Place) -> Int64 {
    services += 1
    inService.append((services, place))
    return services
  }

  /// A service ends; nil if it was cut short.
  mutating func end(_ number: Int64) -> Arrival? {
    guard let index = inService.firstIndex(where: { $0.number == number }) else { return nil }
    return inService.remove(at: index).place.arrival
  }

  /// So many of those who are being served are gone, the first of them.
  mutating func lose(_ count: Int) -> [Arrival] {
    let gone = inService.prefix(count).map(\.place.arrival)
    inService.removeFirst(gone.count)
    return gone
  }

  /// Everybody is gone; in the order in which they came.
  mutating func clear() -> [Arrival] {
    let gone = inService.map(\.place.arrival) + line[first...].map(\.arrival)
    inService = []
    line = []
    (first, waiting) = (0, 0)
    return gone
  }
}
