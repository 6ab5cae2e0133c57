// Latency, availability and recovery time of a recorded history. A history has no recovery probes and does not say when faults
// began, so these metrics come from the clients' own requests. docs/formats.md describes the method.

import Histories
import Recordings
import Simulation

/// The client-side metrics of a history.
package struct HistoryMetrics: Sendable {
  /// A metric, or the reason why it could not be measured.
  package enum Measured<Value: Sendable>: Sendable {
    case value(Value)
    case unknown(String)
  }

  /// Of the operations that succeeded, or that their own condition may have refused. A transaction without a write is a read.
  package let readLatency: Measured<LatencySummary>
  package let writeLatency: Measured<LatencySummary>
  /// From 0 to 1.
  package let availability: Measured<Double>
  /// The longest outage of writes, for each affected client.
  package let recoveryTime: Measured<ClientTimes>

  package init(_ history: History) {
    guard history.ticksPerSecond > 0, history.evidence.contains(.realTime) else {
      let reason =
        history.ticksPerUnit > 0
        ? "the time unit is not known; pass --time-unit" : "the history has no timestamps"
      (readLatency, writeLatency) = (.unknown(reason), .unknown(reason))
      (availability, recoveryTime) = (.unknown(reason), .unknown(reason))
      return
    }
    let rows = (0..<history.count).filter { !history.finals[$0] }
    var (reads, writes): ([Int64], [Int64]) = ([], [])
    for row in rows
    where history.completions[row] == .ok
      || history.mayBeRejection(row) && history.returns[row] != History.never
    {
      let time = history.nanoseconds(history.returns[row] - history.calls[row])
      if history.isReadOnly(row) { reads.append(time) } else { writes.append(time) }
    }
    readLatency = LatencySummary(reads).map { .value($0) } ?? .unknown("no read succeeded")
    writeLatency = LatencySummary(writes).map { .value($0) } ?? .unknown("no write succeeded")

    let decisive = rows.filter { !history.mayBeRejection($0) }
    let hasPlainWrites = rows.contains { !history.isReadOnly($0) && !history.isConditional($0) }
    guard decisive.count == rows.count || hasPlainWrites else {
      let reason = "every write is conditional, so a failure may be a conflict or an outage"
      (availability, recoveryTime) = (.unknown(reason), .unknown(reason))
      return
    }
    let contended = history.contendedRefusals(among: rows)
    let clients = history.clients(of: rows).map { own in
      history.withoutConflicts(own.filter { !history.mayBeRejection($0) }, contended)
    }
    let start = rows.first.map { history.calls[$0] } ?? 0
    let end = rows.map(history.lastKnownTime).max() ?? 0
    availability = Self.availability(history, clients, from: start, to: end)
    recoveryTime = Self.recoveryTime(history, clients, until: end, patience: writes.max() ?? 0)
  }

  /// A client is without service from the call of a failed request until its next request.
  private static func availability(
    _ history: History, _ clients: [[Int]], from start: Int64, to end: Int64
  ) -> Measured<Double> {
    guard end > start else { return .unknown("the operations span no time") }
    var without = 0.0
    for rows in clients {
      for (place, row) in rows.enumerated() where history.completions[row] != .ok {
        let next = place + 1 < rows.count ? history.calls[rows[place + 1]] : end
        without += Double(next - history.calls[row])
      }
    }
    return .value(1 - without / Double(clients.count) / Double(end - start))
  }

  /// An outage lasts from the call of a failed write until a later write of the client succeeds.
  /// - Parameter patience: The latency of the slowest answered write, in nanoseconds.
  private static func recoveryTime(
    _ history: History, _ clients: [[Int]], until end: Int64, patience: Int64
  ) -> Measured<ClientTimes> {
    var times: [Duration?] = []
    var reason = "the history has no writes"
    var isCutShort = false
    for rows in clients {
      var since: Int64?
      var longest: Int64?
      for row in rows where !history.isReadOnly(row) {
        reason = "no write failed"
        if history.completions[row] != .ok {
          since = since ?? history.calls[row]
        } else if let start = since.take() {
          longest = max(longest ?? 0, history.nanoseconds(history.returns[row] - start))
        }
      }
      // An outage at the end counts only if it is longer than a slow write, and than the client's earlier outages.
      if let since, history.nanoseconds(end - since) > max(patience, longest ?? 0) {
        times.append(nil)
      } else if let longest {
        times.append(Duration(nanoseconds: longest))
      } else if since != nil {
        isCutShort = true
      }
    }
    guard times.isEmpty else { return .value(ClientTimes(times)) }
    return .unknown(isCutShort ? "the history ends too soon after a failed write" : reason)
  }
}

extension History {
  fileprivate func nanoseconds(_ ticks: Int64) -> Int64 {
    ticksPerSecond == 1_000_000_000
      ? ticks : Int64(clamping: Int128(ticks) * 1_000_000_000 / Int128(ticksPerSecond))
  }

  fileprivate func lastKnownTime(_ row: Int) -> Int64 {
    returns[row] == History.never ? calls[row] : returns[row]
  }

  /// Returns whether a healthy database may reject an operation.
  fileprivate func isConditional(_ row: Int) -> Bool {
    switch functions[row] {
    case .compareAndSet, .transfer, .acquire, .release, .dequeue: true
    case .transaction: !isReadOnly(row)
    case .increment: number(of: values[row]) ?? 0 < 0
    default: false
    }
  }

  fileprivate func mayBeRejection(_ row: Int) -> Bool {
    completions[row] == .fail && isConditional(row)
  }

  /// The writes that were refused while another write of the same key was in flight.
  fileprivate func contendedRefusals(among rows: [Int]) -> Set<Int> {
    let writes = rows.filter { !isReadOnly($0) && shapes[$0] != .steps }
    guard writes.contains(where: { completions[$0] == .fail }) else { return [] }
    var contended: Set<Int> = []
    for own in Dictionary(grouping: writes, by: { keys[$0] }).values {
      var busyUntil = Int64.min
      for (place, row) in own.enumerated() {
        let nextCall = place + 1 < own.count ? calls[own[place + 1]] : .max
        if completions[row] == .fail, busyUntil >= calls[row] || nextCall <= returns[row] {
          contended.insert(row)
        }
        // A write without a response was in flight at least until the next one began.
        busyUntil = Swift.max(busyUntil, returns[row] == History.never ? nextCall : returns[row])
      }
    }
    return contended
  }

  /// Removes a client's refused conflicts. A longer series of failed writes is an outage, even if others wrote the same keys.
  fileprivate func withoutConflicts(_ rows: [Int], _ contended: Set<Int>) -> [Int] {
    guard !contended.isEmpty else { return rows }
    let series = rows.filter { !isReadOnly($0) }.split { completions[$0] == .ok }
    let conflicts = Set(
      series.filter { $0.count <= 3 || $0.allSatisfy(contended.contains) && isWritable(during: $0) }
        .joined())
    return rows.filter { !contended.contains($0) || !conflicts.contains($0) }
  }

  /// Whether a write succeeded during some operations, in the region that they were sent to.
  private func isWritable(during rows: ArraySlice<Int>) -> Bool {
    guard regionNames.count > 1, let first = rows.first, let last = rows.last else { return false }
    return (first...last).contains {
      regions[$0] == regions[first] && completions[$0] == .ok && !isReadOnly($0)
        && returns[$0] <= lastKnownTime(last)
    }
  }

  /// Groups operations by client. A client gets a new process after an unknown outcome, so a new process continues a
  /// finished process of its region. It prefers its own earlier name, then the first process that ended without a response.
  fileprivate func clients(of rows: [Int]) -> [[Int]] {
    var last: [Int32: Int] = [:]
    for row in rows { last[processes[row]] = row }
    func name(_ row: Int) -> Substring {
      let name = self.name(ofProcess: processes[row])
      return name.hasSuffix(")") ? name[..<(name.lastIndex(of: " ") ?? name.endIndex)] : name[...]
    }
    var clients: [[Int]] = []
    var clientOf: [Int32: Int] = [:]
    var finished: [(client: Int, row: Int)] = []
    for row in rows {
      if clientOf[processes[row]] == nil {
        let free = finished.indices.filter {
          regions[finished[$0].row] == regions[row] && lastKnownTime(finished[$0].row) <= calls[row]
        }
        let crashed = free.filter { completions[finished[$0].row] == .info }
        let place =
          crashed.first { name(finished[$0].row) == name(row) } ?? crashed.first ?? free.first
        clientOf[processes[row]] = place.map { finished.remove(at: $0).client } ?? clients.count
        if place == nil { clients.append([]) }
      }
      let client = clientOf[processes[row], default: 0]
      clients[client].append(row)
      if last[processes[row]] == row { finished.append((client, row)) }
    }
    return clients
  }
}
