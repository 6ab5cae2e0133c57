// Matches a new version of a row to the client's write that made it. A write matches by its key and value, and an increment by the
// difference to the previous version. The version that the strategy reported to the client, if any, breaks ties.

import Histories
import Recordings
import Simulation

/// Finds the authors of register and counter rows. Ask in the order of time.
struct RowAuthors {
  private let requests: WriteRequests
  private let writes: [KeyWrite]
  /// The next write that has not been sent yet, and when it is sent.
  private var next = 0
  private var nextSent: Instant
  /// Writes by key and value, and increments by key and amount.
  private var values = HashNumbers()
  private var amounts = HashNumbers()
  /// The writes that were sent and have no row yet, as linked lists from the newest to the oldest. A list ends with -1.
  private var newestOfValue: [Int32] = []
  private var newestOfAmount: [Int32] = []
  private var older: [Int32]
  /// By key and value: the latest write that set, or is going to set, the key to the value.
  private var lastAuthors: [Int32] = []
  /// When each key got a row with each stamp. Only for increments: amounts repeat, so they alone can match the wrong row.
  private var stamps: [KeyAndValue: [Instant]] = [:]
  private let timeout: Duration

  init(_ writes: [KeyWrite], of requests: WriteRequests, _ changes: RowChanges, timeout: Duration) {
    (self.writes, self.requests, self.timeout) = (writes, requests, timeout)
    nextSent = writes.first.map { requests[$0.request].sent } ?? .never
    older = Array(repeating: -1, count: writes.count)
    guard writes.contains(where: { $0.isIncrement && requests[$0.request].version != nil }) else {
      return
    }
    for change in changes where change.kind == .put {
      stamps[KeyAndValue(key: change.key, value: .integer(change.stamp)), default: []]
        .append(change.at)
    }
  }

  /// Whether there have been increments so far. Without them, `take` needs no difference.
  var hasIncrements: Bool { amounts.count > 0 }

  /// Notes the writes that have been sent by an instant. Call it before `take`.
  mutating func advance(to now: Instant) {
    while nextSent <= now {
      let write = writes[next]
      if write.isIncrement {
        let amount = amounts.add(Self.fingerprint(write.key, (write.value.integer ?? 0).magnitude))
        if amount == newestOfAmount.count { newestOfAmount.append(-1) }
        (older[next], newestOfAmount[amount]) = (newestOfAmount[amount], Int32(next))
      } else if !write.isOfElement {
        let value = noteAuthor(next, of: KeyAndValue(key: write.key, value: write.value))
        (older[next], newestOfValue[value]) = (newestOfValue[value], Int32(next))
      }
      next += 1
      nextSent = next < writes.count ? requests[writes[next].request].sent : .never
    }
  }

  /// The write in flight that explains a change, which then has its row.
  ///
  /// - Parameter difference: How much the change adds to the row's value or takes from it.
  mutating func take(_ change: RowChange, difference: UInt64?) -> Int? {
    let written = KeyAndValue(key: change.key, value: change.value)
    if let value = values.number(of: written.fingerprint) {
      let (author, rest) = takeBest(from: newestOfValue[value], for: change)
      newestOfValue[value] = rest
      if let author { return author }
    }
    guard let difference, let amount = amounts.number(of: Self.fingerprint(change.key, difference))
    else { return nil }
    let (author, rest) = takeBest(from: newestOfAmount[amount], for: change)
    newestOfAmount[amount] = rest
    if let author { _ = noteAuthor(author, of: written) }
    return author
  }

  /// The write that a row repeats: one that is applied after its response, or again under another version.
  func earlierAuthor(of change: RowChange) -> Int? {
    values.number(of: KeyAndValue(key: change.key, value: change.value).fingerprint)
      .map { Int(lastAuthors[$0]) }
  }

  private static func fingerprint(_ key: Key, _ amount: UInt64) -> UInt64 {
    KeyAndValue(key: key, value: .integer(Int64(truncatingIfNeeded: amount))).fingerprint
  }

  /// Returns the number of the key and value.
  private mutating func noteAuthor(_ write: Int, of written: KeyAndValue) -> Int {
    let value = values.add(written.fingerprint)
    if value == lastAuthors.count {
      lastAuthors.append(-1)
      newestOfValue.append(-1)
    }
    lastAuthors[value] = Int32(write)
    return value
  }

  /// Removes from a list the best match, and the writes that are too old for any later change. Among equal matches the best is
  /// the write that ends first, because the others can still match a later row.
  private mutating func takeBest(from newest: Int32, for change: RowChange)
    -> (author: Int?, rest: Int32)
  {
    var rest = newest
    func remove(_ write: Int, after newer: Int?) {
      if let newer { older[newer] = older[write] } else { rest = older[write] }
    }
    var best: (write: Int, newer: Int?, score: Int, deadline: Instant)?
    var (write, newer): (Int, Int?) = (Int(newest), nil)
    while write >= 0 {
      defer { write = Int(older[write]) }
      let request = requests[writes[write].request]
      // The last instant at which the write can get its row.
      let deadline = request.completion == .ok ? request.returned : request.sent + timeout
      guard deadline >= change.at else {
        remove(write, after: newer)
        continue
      }
      let score =
        (request.version?.stamp == change.stamp ? 4 : 0) + (request.region == change.region ? 2 : 0)
        + (request.completion == .ok ? 1 : 0)
      if best.map({ (score, $0.deadline) >= ($0.score, deadline) }) ?? true,
        !hasOtherRow(request, than: change, until: deadline)
      {
        best = (write, newer, score, deadline)
      }
      newer = write
    }
    if let best { remove(best.write, after: best.newer) }
    return (best?.write, rest)
  }

  /// Whether the version that a write reported is stored in another row before the write ends.
  private func hasOtherRow(_ request: WriteRequest, than change: RowChange, until deadline: Instant)
    -> Bool
  {
    guard !stamps.isEmpty, let stamp = request.version?.stamp, stamp != change.stamp else {
      return false
    }
    return stamps[KeyAndValue(key: change.key, value: .integer(stamp))]?
      .contains { change.at <= $0 && $0 <= deadline } ?? false
  }
}

extension Version {
  /// The larger of its two parts, which `RowChange.stamp` is for a row that stores the version.
  var stamp: Int64 { minor.magnitude > major.magnitude ? minor : major }
}
