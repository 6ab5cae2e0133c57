// Tells two writes of one value from a write and its copy. Their rows look alike, but only a copy
// shows that replication has happened.

import Histories
import Recordings
import Simulation

/// The requests that wrote the same value to the same key.
struct EqualWrites {
  private let requests: WriteRequests
  private let timeout: Duration
  /// When each request could take effect, in the order of sending. Most runs never need it.
  private lazy var flights: [KeyAndValue: [ClosedRange<Instant>]] = allFlights

  init(_ requests: WriteRequests, timeout: Duration) {
    (self.requests, self.timeout) = (requests, timeout)
  }

  /// Whether two changes with equal values were each made by a request of their own.
  mutating func explain(_ first: RowChange, and second: RowChange) -> Bool {
    guard first.kind == .put, second.kind == .put else { return false }
    for value in [first.value, first.detail] {
      let all = flights[KeyAndValue(key: first.key, value: value)] ?? []
      guard all.count > 1 else { continue }
      let (own, other) = (inFlight(all, at: first.at), inFlight(all, at: second.at))
      if !own.isEmpty, !other.isEmpty, own != other || own.count > 1 { return true }
    }
    return false
  }

  private func inFlight(_ all: [ClosedRange<Instant>], at instant: Instant) -> [Int] {
    let earliest = all.partition { $0.lowerBound + timeout >= instant }
    let next = all.partition { $0.lowerBound > instant }
    return (earliest..<next).filter { all[$0].contains(instant) }
  }

  private var allFlights: [KeyAndValue: [ClosedRange<Instant>]] {
    var flights: [KeyAndValue: [ClosedRange<Instant>]] = [:]
    for write in KeyWrite.all(of: requests) where !write.isRemove && !write.isIncrement {
      let request = requests[write.request]
      let end = request.completion == .ok ? request.returned : request.sent + timeout
      flights[KeyAndValue(key: write.key, value: write.value), default: []]
        .append(request.sent...end)
    }
    return flights
  }
}
