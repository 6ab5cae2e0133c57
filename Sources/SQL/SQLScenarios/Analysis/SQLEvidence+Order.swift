// The sentences of a counterexample on the order and the times of its calls.

import Histories
import Relational
import SQLTypes
import Simulation

extension SQLEvidence {
  static let mostShownCalls: Int = 3
  /// The most transactions of requests that a counterexample lists.
  private static let mostListed: Int = 12
  private static let mostOtherWriters: Int = 3

  /// Returns the first row of a call's request.
  func request(of call: Int64) -> Int {
    sequence(first: Int(call) - 1) { earlierRows[$0] }.reduce(0) { $1 }
  }

  /// Lists the transactions of some calls' requests in the order of time. It is empty if each request had one.
  func order(ofRequestsOf calls: [Int64]) -> [String] {
    guard !earlierRows.isEmpty else { return [] }
    let laterRows: [Int: Int] = Dictionary(earlierRows.map { ($1, $0) }) { first, _ in first }
    let requests: [[Int]] = calls.map { Array(sequence(first: request(of: $0)) { laterRows[$0] }) }
    guard requests.contains(where: { $0.count > 1 }) else { return [] }
    let steps: [(row: Int, side: Int, number: Int)] = requests.enumerated().flatMap { side, rows in
      rows.enumerated().map { ($1, side, $0 + 1) }
    }.sorted { $0.row < $1.row }
    var lines: [String] = steps.prefix(Self.mostListed).map { row, side, number in
      "At \(fixed(seconds(history.calls[row]), 3)) s, transaction \(number) of T\(side + 1) \(effect(of: row))"
    }
    for (side, rows) in requests.enumerated() {
      let inside: [String] = requests.indices.filter { other in
        other != side && !areMerged(rows[0], requests[other][0])
          && requests[other].contains {
            history.returns[$0] > history.calls[rows[0]] && $0 < rows[rows.count - 1]
          }
      }.map { "T\($0 + 1)" }
      guard rows.count > 1, !inside.isEmpty else { continue }
      let cause: String =
        record.commitsEachStatement
        ? "This design commits each statement by itself"
        : "An isolation level protects each transaction, and not the request"
      lines.append(
        "\(inside.joined(separator: " and ")) ran between the transactions of T\(side + 1). \(cause)"
      )
      break
    }
    return lines
  }

  /// Whether two transactions commit apart, and meet only in a merge. Joining a request's transactions would not order them.
  private func areMerged(_ row: Int, _ other: Int) -> Bool {
    options.mergesRows && !record.commitsEachStatement
      && history.regions[row] != history.regions[other]
      && (record.isLocal(row) != false || record.isLocal(other) != false)
  }

  private func effect(of row: Int) -> String {
    guard history.completions[row] == .ok else {
      let reason: String? = record.execution(of: row)?.failure
      return history.completions[row] == .info
        ? "got no answer" : "failed" + (reason.map { ": \($0)" } ?? "")
    }
    let writes: [RowWrite] = record.writes(of: row)
    guard writes.isEmpty else {
      return "committed: " + writes.prefix(2).map(describe).joined(separator: "; ")
        + (writes.count > 2 ? "; ..." : "")
    }
    let read: [String] = (record.execution(of: row)?.reads ?? []).prefix(2).map {
      record.rows.name(of: $0.key)
    }
    return read.isEmpty ? "only read" : "read " + read.joined(separator: " and ")
  }

  /// Says why nothing has kept some calls from committing.
  func reasonForNoConflict(between calls: [Int64]) -> String {
    if let (lost, later) = lostCommit(among: calls) {
      return
        "A failover lost the commit of T\(lost + 1), so T\(later + 1) started from the row as it was before"
    }
    let (first, second): (Int, Int) = racingPair(among: calls)
    let rows: [Int] = [first, second].map { Int(calls[$0]) - 1 }
    let written: [Set<Key>] = rows.map { Set(record.writes(of: $0).map(\.key)) }
    let shareRow: Bool = written.reduce(0) { $0 + $1.count } > Set(written.joined()).count
    let overlap: Bool = history.calls[rows[1]] < history.returns[rows[0]]
    let reason: String =
      if Set(rows.map { history.regions[$0] }).count == 1, !overlap {
        "they ran one after another, so their own checks had to stop them"
      } else if !shareRow {
        "they wrote different rows, and nothing compares what they had read"
      } else if record.levels.first != .serializable, !interleaving(of: calls).isEmpty {
        "at this isolation level, a write waits for the row and then goes on, whatever its transaction has read"
      } else {
        "each write found the row as the one before it had left it"
      }
    return "The database saw no conflict between T\(first + 1) and T\(second + 1): \(reason)"
  }

  /// Returns the positions of the last two calls that overlap, or else of the last two in different regions. Earlier calls may
  /// only prepare the rows.
  private func racingPair(among calls: [Int64]) -> (Int, Int) {
    precondition(calls.count > 1, "a race has two calls")
    let rows: [Int] = calls.map { Int($0) - 1 }
    let pairs: [(Int, Int)] = rows.indices.flatMap { second in (0..<second).map { ($0, second) } }
    return pairs.last { history.calls[rows[$1]] < history.returns[rows[$0]] }
      ?? pairs.last { history.regions[rows[$0]] != history.regions[rows[$1]] } ?? pairs[0]
  }

  /// Returns the positions of an acknowledged call, and of a later one that has replaced the same version of a row.
  private func lostCommit(among calls: [Int64]) -> (lost: Int, later: Int)? {
    let rows: [Int] = calls.map { Int($0) - 1 }
    for (lost, row) in rows.enumerated()
    where history.completions[row] == .ok && !options.mergesRows {
      let replaced: [(Key, Int64)] = record.writes(of: row).map { ($0.key, $0.before.writer) }
      let later: Int? = rows.firstIndex { other in
        history.calls[other] > history.returns[row] && history.completions[other] == .ok
          && record.writes(of: other).contains { write in
            replaced.contains { $0 == (write.key, write.before.writer) }
          }
      }
      if let later { return (lost, later) }
    }
    return nil
  }

  /// Returns the other calls that had changed some rows by a time. It is empty if they are too many to list.
  func otherWriters(of keys: [Key], besides calls: [Int64], until time: Instant) -> [Int64] {
    let rows = record.calls.indices.lazy.filter { [self] row in
      history.completions[row] == .ok && history.calls[row] < time.nanoseconds
        && !calls.contains(Int64(row + 1))
        && record.writes(of: row).contains { keys.contains($0.key) }
    }
    let first: [Int64] = rows.prefix(Self.mostOtherWriters + 1).map { Int64($0 + 1) }
    return first.count > Self.mostOtherWriters ? [] : first
  }

  /// Relates the times of a report to those of SQL, if some calls have stored one.
  func clockOffset(in calls: [Int64]) -> String? {
    let start: Int64 = record.rows.database.startTime + history.startsAt / 1_000
    guard let text = try? SQLType.Kind.timestamp.text(of: .integer(start)) else { return nil }
    let storesTime: Bool = calls.flatMap { record.writes(of: Int($0) - 1) }.contains { write in
      write.after.values.contains { value in
        guard case .text(let own) = value, !write.before.values.contains(value) else {
          return false
        }
        return own.hasPrefix(text.prefix(5)) && own.contains(":")
      }
    }
    guard storesTime else { return nil }
    let skipped: Int64 = calls.map { record.calls[Int($0) - 1].skipped }.max() ?? 0
    return "At 0 s, now() was \(text)"
      + (skipped > 0 ? ", and the script has skipped \(Duration.nanoseconds(skipped)) since" : "")
  }
}
