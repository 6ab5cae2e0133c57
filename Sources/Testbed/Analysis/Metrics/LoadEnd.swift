// Where the load ends, clients still wait for answers, and faults that last are over. What is answered only for that was not
// served; of who had not waited long nobody can say.

import Histories
import Recordings
import Simulation

/// The end of a run's load, as figures see it.
struct LoadEnd {
  /// Answers that came later do not count: the end, if faults lasted until then.
  let latest: Int64
  /// The longest that a client waited for an answer while no fault began or ended.
  let longestWait: Int64

  private let record: ClientRecord

  /// - Parameter rows: The operations of the load.
  init(
    _ clients: ClientRecord, _ rows: some Sequence<Int>, faults: [Range<Instant>],
    until end: Instant
  ) {
    let record = clients
    let (calls, returns) = (record.history.calls, record.history.returns)
    let latest = faults.contains { $0.upperBound >= end } ? end.nanoseconds : .max
    let breaks = faults.flatMap { [$0.lowerBound.nanoseconds, $0.upperBound.nanoseconds] }.sorted()
    longestWait = rows.reduce(0) { longest, row in
      guard returns[row] - calls[row] > longest, returns[row] <= latest, record.isServed(row),
        breaks.partition({ $0 > calls[row] }) == breaks.partition({ $0 > returns[row] })
      else { return longest }
      return returns[row] - calls[row]
    }
    self.latest = latest
    self.record = record
  }

  /// Whether an operation was answered while the load lasted, or without help from its end.
  func isServed(_ row: Int) -> Bool {
    record.isServed(row) && record.history.returns[row] <= latest
  }

  /// Whether an operation was under way at the end, and no longer than others.
  func hides(_ row: Int) -> Bool {
    record.history.returns[row] > latest && latest - record.history.calls[row] <= longestWait
  }
}
