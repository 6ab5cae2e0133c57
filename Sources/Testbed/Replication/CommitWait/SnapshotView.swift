// The database as of a timestamp, for reads that take no locks (Corbett et al., "Spanner", sections
// 4.1.4 and 4.2.2). It shows the tables of objects of all shards as a store would have had them then,
// so that `Attempt` reads the past as it reads the present.

import Histories
import Simulation

extension CommitWait {
  final class SnapshotView: ElementView {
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
      past(table, of: prefix[0])
        .rows(table, prefix: prefix, from: from, limit: limit, backwards: backwards)
    }

    func cachedElements(of key: Int64, in table: Table, _ type: (some ElementCache).Type) -> [Datum]
    {
      past(table, of: key).cachedElements(of: key, in: table, type)
    }

    /// The shard's store, with the later changes to a set or list taken back.
    private func past(_ table: Table, of key: Int64) -> Overlay {
      let shardStore = shardStore(key)
      let past = Overlay(shardStore)
      guard table.ordinal == Objects.members.ordinal else {
        // Lists only grow.
        var place = shardStore.last(table, prefix: [key])?[1] ?? 0
        while let row = shardStore.get(table, [key, place]), row[1] > timestamp {
          past.delete(table, [key, place])
          place -= 1
        }
        return past
      }
      let versions = shardStore.cache(ElementVersions.self, ofShardTable: Tables.versions)
      for element in elementsChangedLater(in: key, shardStore) {
        let member = [key] + Row(element)
        if let inserted = versions.insertion(of: element, in: key, at: timestamp, shardStore) {
          past.put(table, member, [inserted, 0])
        } else {
          past.delete(table, member)
        }
      }
      return past
    }

    private func elementsChangedLater(in key: Int64, _ shardStore: ShardStore) -> [Datum] {
      var limit = 1
      while true {
        let newest = shardStore.rows(Tables.versions, prefix: [key], from: .min, limit: limit)
        let later = newest.prefix { -$0[1] > timestamp }
        if later.count < limit {
          return later.filter { [.insert, .remove].contains(Change.Kind(rawValue: $0[3])) }
            .map { $0[datum: 4] }
        }
        limit *= 4
      }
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
