// The database as of a timestamp, for reads that take no locks (Corbett et al., "Spanner", sections
// 4.1.4 and 4.2.2). It shows the tables of objects of all shards as a store would have had them then,
// so that `Attempt` reads the past as it reads the present.

import Histories
import Simulation

extension CommitWait {
  final class SnapshotView: Store {
    private let shelves: [Key: ShardStore]
    private let timestamp: Int64

    /// - Parameters:
    ///   - shelves: That of the shard which has the key, for each key that is read.
    ///   - timestamp: Every shard that is read must be safe up to it.
    init(_ shelves: [Key: ShardStore], at timestamp: Int64) {
      self.shelves = shelves
      self.timestamp = timestamp
    }

    private func shardStore(_ key: Int64) -> ShardStore {
      guard let shardStore = shelves[Key(key)] else {
        preconditionFailure("nobody asked for \(key)")
      }
      return shardStore
    }

    func get(_ table: Table, _ key: Row) -> Row? {
      let shardStore = shardStore(key[0])
      // Version columns come last, timestamp and then 0, in all of these tables.
      guard let row = shardStore.get(table, key) else { return nil }
      if row[row.count - 2] <= timestamp { return row }
      let isRegister = table.ordinal == Objects.registers.ordinal
      guard let past = newest(key[0], in: shardStore, where: { ($0 == .put) == isRegister }) else {
        return nil
      }
      return isRegister ? past[4...4] + [-past[1], 0] : [-past[1], 0]
    }

    func rows(
      _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool
    ) -> [Row] {
      // The limit is of the rows that there were then.
      let then = rows(table, of: prefix[0]).filter {
        $0.starts(with: prefix)
          && (prefix.count == table.key.count || $0[datum: prefix.count] >= from)
      }
      return Array((backwards ? then.reversed() : then).prefix(limit))
    }

    private func rows(_ table: Table, of key: Int64) -> [Row] {
      let shardStore = shardStore(key)
      let now = shardStore.rows(table, prefix: [key])
      guard table.ordinal == Objects.members.ordinal else {
        // Lists only grow.
        return now.filter { $0[3] <= timestamp }
      }
      if let changed = shardStore.get(Objects.sets, [key]), changed[0] <= timestamp { return now }
      return elements(of: key, in: shardStore)
    }

    /// The elements that a set had, from all its versions.
    private func elements(of key: Int64, in shardStore: ShardStore) -> [Row] {
      var elements: [Datum: Int64] = [:]
      for row in shardStore.rows(Tables.versions, prefix: [key], from: -timestamp).reversed() {
        switch Change.Kind(rawValue: row[3]) {
        case .insert: elements[row[datum: 4]] = -row[1]
        case .remove: elements[row[datum: 4]] = nil
        case .put, .append, .nothing, nil: break
        }
      }
      return elements.map { [key] + Row($0.key) + [$0.value, 0] }.sorted()
    }

    /// The newest version of a key then, of those kinds.
    private func newest(
      _ key: Int64, in shardStore: ShardStore, where matches: (Change.Kind) -> Bool
    ) -> Row? {
      func fits(_ row: Row) -> Bool { Change.Kind(rawValue: row[3]).map(matches) ?? false }
      let first = shardStore.rows(Tables.versions, prefix: [key], from: -timestamp, limit: 1).first
      guard let first, !fits(first) else { return first }
      return shardStore.rows(Tables.versions, prefix: [key], from: -timestamp).first(where: fits)
    }

    func put(_ table: Table, _ key: Row, _ columns: Row) {
      preconditionFailure("nobody changes the past")
    }
    func delete(_ table: Table, _ key: Row) { preconditionFailure("nobody changes the past") }
  }
}
