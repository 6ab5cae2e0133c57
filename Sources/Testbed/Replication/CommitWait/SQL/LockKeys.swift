// Maps the accesses of a SQL transaction to the keys that it locks (Gray et al., "Granularity of Locks and Degrees of Consistency in
// a Shared Data Base", 1976).
//
// A row is locked by its register's key. A span, which is a table or the entries of an index that start with some values, has a
// reserved key in every tablet. A search takes a shared lock on that key in the tablets that can have its rows. A write takes an
// intention lock on it in its own row's tablet. Intention locks conflict with shared locks, but not with each other.
// The extent of a lock narrows it to a range of the span, or to some columns.

import Histories
import Simulation

extension Key {
  /// Whether the key is in the range that spans use.
  var isPredicate: Bool { self < -(1 << 30) }
}

extension Operation {
  /// Removals commute, so sharing this lock is safe for any workload that uses such a key.
  var isIntentionLock: Bool {
    if case .remove(let key, _) = self { key.isPredicate } else { false }
  }
}

extension CommitWait.Lock {
  /// The step that stands for the lock in a commit. A new leader that finds it in the log locks the whole key.
  ///
  /// A removal changes no register. At commit it adds a version of its key, which a hybrid clock's uncertainty check finds.
  var step: Operation { mode == .read ? .read(key, .register) : .remove(key, 0) }
}

extension CommitWait.Tablets {
  typealias Lock = CommitWait.Lock

  func locks(for accesses: [DataAccess]) -> [Lock] { accesses.flatMap(locks).distinct }

  private func locks(for access: DataAccess) -> [Lock] {
    func lock(_ key: Key, _ mode: Lock.Mode) -> Lock {
      Lock(key: key, mode: mode, extent: access.extent)
    }
    return switch access.kind {
    case .read(let row): [lock(row, .read)]
    case .write(let row):
      [lock(row, .write), lock(key(ofSpan: access.table, beside: row), .intention)]
    case .scan: keys(ofSpan: access.table, in: access.homes).map { lock($0, .read) }
    case .searchIndex(let hash):
      keys(ofSpan: Self.span(hash), in: access.homes).map { lock($0, .read) }
    case .changeIndex(let hash, let row):
      [lock(key(ofSpan: Self.span(hash), beside: row), .intention)]
    }
  }

  /// The number of an index's span. A table's is its position. Spans that share a number only cause a needless wait.
  private static func span(_ hash: UInt64) -> Int {
    var random: Random = Random(seed: hash)
    return 1 << 20 + random.below(1 << 22)
  }

  private func keys(ofSpan span: Int, in shards: UInt64) -> [Key] {
    (0..<count).filter { shards >> firstShard(of: $0) & 1 == 1 }.map {
      key(ofSpan: span, inTablet: $0)
    }
  }

  private func key(ofSpan span: Int, beside row: Key) -> Key {
    key(ofSpan: span, inTablet: tablet(of: Int64(row)))
  }

  private func key(ofSpan span: Int, inTablet tablet: Int) -> Key {
    let first: Int = -(1 << 30) / count - 2
    return Key((first - span) * count + tablet)
  }
}
