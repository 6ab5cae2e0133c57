// The snapshots of a real server's queries, and the lost updates that they reveal.

import Histories
import Relational
import Simulation

/// The text of `pg_current_snapshot()`, such as `10:20:10,14`.
struct ServerSnapshot {
  private let end: UInt64
  private let running: [UInt64]

  init?(_ text: String) {
    let parts: [Substring] = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count == 3, let end = UInt64(parts[1]) else { return nil }
    (self.end, running) = (end, parts[2].split(separator: ",").compactMap { UInt64($0) })
  }

  /// Whether it shows a committed transaction.
  func shows(_ transaction: UInt64) -> Bool { transaction < end && !running.contains(transaction) }
}

extension JournalReplay {
  /// For each of the server's own calls, the writes that undo a change which it had not seen. Nil if that is not known.
  func staleWrites(of workload: SQLWorkload, _ rows: RowDirectory) throws -> [Int64: [(
    key: Key, writer: Int64
  )]?] {
    let overwrites: ObservedOverwrites = try ObservedOverwrites(
      rows.database, workload.transactions)
    var (versions, found):
      ([Key: [(transaction: UInt64, row: RowImage)]], [Int64: [(key: Key, writer: Int64)]?]) = (
        [:], [:]
      )
    for commit in commits {
      if !commit.isRemote, workload.calls.indices.contains(Int(commit.number) - 1) {
        found[commit.number] = .some(
          overwrites.staleWrites(of: workload.calls[Int(commit.number) - 1], commit.writes) {
            statement, write in
            commit.snapshots[statement].map { snapshot in
              versions[write.key]?.last { snapshot.shows($0.transaction) }?.row
                ?? rows.initial[Int(write.key)]
            }
          })
      }
      overwrites.commit(commit.writes)
      for write in commit.writes {
        versions[write.key, default: []].append((commit.transaction, write.after))
      }
    }
    return found
  }
}
