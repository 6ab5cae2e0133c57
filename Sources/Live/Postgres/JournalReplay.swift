// Replays a server's journal, to find the call that wrote each version of a row. The user's tables do not store that.
//
// Two calls that change one row hold its lock in turn, so the order of the commits is the order of the row's versions. A row of a
// table without a primary key is found by its values, and gets the row ID that the simulator's checks need.

import Foundation
import Histories
import Relational
import Simulation

/// The values by which a row is recognized. Generated columns are left out, because a trigger does not see virtual ones.
struct RowContent: Hashable {
  let table: Int
  let values: [Datum]

  init(_ row: [Datum], in table: Int, _ database: UserDatabase) {
    self.table = table
    values = zip(row, database.tables[table].declaredColumns).filter { !$1.isGenerated }.map(\.0)
  }
}

/// The IDs of the rows without a primary key. All servers of a run share them.
final class RowIDs {
  /// The IDs of the initial rows.
  private(set) var initial: [RowContent: [Datum]] = [:]
  private var inserted: [Int64: (count: Int64, ids: [RowContent: [Datum]])] = [:]
  /// The rows that each call inserted at its origin.
  private(set) var originInserts: [Int64: Set<RowContent>] = [:]

  init(_ schema: PostgresSchema, _ journals: [Journal]) throws {
    let database: UserDatabase = schema.database
    let keyless: [Int] = database.tables.indices.filter { !database.tables[$0].hasPrimaryKey }
    for call in journals.flatMap({ journal in journal.calls.filter { $0.origin == journal.region } }
    ) {
      for entry in call.entries where entry.before == nil && keyless.contains(entry.table) {
        let row: [Datum] = schema.row(entry.after ?? [], of: entry.table)
        originInserts[call.number, default: []].insert(RowContent(row, in: entry.table, database))
      }
    }
    for (index, table) in database.tables.enumerated() where !table.hasPrimaryKey {
      for row in database.rows[index] {
        let stored: [Datum] = schema.row(try schema.fields(of: row, in: index), of: index)
        initial[RowContent(stored, in: index, database), default: []].append(row[table.key[0]])
      }
    }
  }

  /// Returns the ID of the Nth row with some values that a call inserted. It does not depend on the order of a server's journal.
  func id(ofCopy copy: Int, of content: RowContent, insertedBy call: Int64) -> Datum {
    if let ids = inserted[call]?.ids[content], copy < ids.count { return ids[copy] }
    let count: Int64 = (inserted[call]?.count ?? 0) + 1
    inserted[call, default: (0, [:])].count = count
    inserted[call]?.ids[content, default: []].append(.integer(call << 28 + count))
    return .integer(call << 28 + count)
  }
}

/// The history of one server's rows.
struct JournalReplay {
  /// What one call did on the server.
  struct Commit {
    let number: Int64
    let origin: Region.ID
    /// Whether logical replication applied it.
    let isRemote: Bool
    let date: Date
    /// The server's transaction id, and the recorded snapshots by the position of their statement.
    let transaction: UInt64
    var snapshots: [Int: ServerSnapshot] = [:]
    var edits: [RowEdit] = []
    /// The net effect of the edits on each row.
    var writes: [RowWrite] = []
  }

  /// A journal entry with the declared columns of its row.
  private struct Change {
    let table: Int
    let before: [Datum]?
    let after: [Datum]?
  }

  let region: Region.ID
  /// In the order of the commits.
  private(set) var commits: [Commit] = []
  /// The last version of each row that has changed.
  private var rows: [Key: RowImage] = [:]
  /// The IDs of the existing rows without a primary key, oldest first.
  private var keyless: [RowContent: [Datum]]
  /// How many rows with the same values and no primary key the current call has inserted.
  private var copies: [RowContent: Int] = [:]
  private let run: SQLRun
  private let rowIDs: RowIDs

  private var database: UserDatabase { run.rows.database }

  init(
    _ journal: Journal, isMultiWriter: Bool, _ schema: PostgresSchema, _ run: SQLRun,
    _ rowIDs: RowIDs
  ) {
    (region, self.run, self.rowIDs, keyless) = (journal.region, run, rowIDs, rowIDs.initial)
    for call in journal.calls {
      let changes: [Change] = call.entries.filter { database.tables.indices.contains($0.table) }.map
      { entry in
        Change(
          table: entry.table, before: entry.before.map { schema.row($0, of: entry.table) },
          after: entry.after.map { schema.row($0, of: entry.table) })
      }
      var commit = Commit(
        number: call.number, origin: call.origin, isRemote: isMultiWriter && call.origin != region,
        date: call.date, transaction: call.transaction)
      for entry in call.entries where entry.table == JournalEntry.snapshots {
        if let position = entry.before?[0].flatMap({ Int($0) }) {
          commit.snapshots[position] = entry.after?[0].flatMap(ServerSnapshot.init)
        }
      }
      replay(changes, as: commit)
    }
  }

  /// Returns the last version of each row that has changed, with the values that the server's tables hold.
  ///
  /// - Returns: Nil if the journal does not lead to these tables.
  func finalRows(in tables: [[[Datum]]]) -> [Key: RowImage]? {
    var (stored, final): ([RowContent: [Datum]], [Key: RowImage]) = ([:], rows)
    var counts: [Int] = database.rows.map(\.count)
    for (table, rows) in tables.enumerated() {
      for row in rows { stored[content(row, table)] = row }
    }
    for (key, row) in rows {
      counts[row.table] += (row.exists ? 1 : 0) - (run.rows.initial[Int(key)].exists ? 1 : 0)
      guard row.exists else { continue }
      guard let values = stored[content(row.values, row.table)] else { return nil }
      final[key]?.values.replaceSubrange(values.indices, with: values)
    }
    return counts == tables.map(\.count) ? final : nil
  }

  // MARK: One call

  private mutating func replay(_ changes: [Change], as empty: Commit) {
    var (commit, pending): (Commit, [Change]) = (empty, changes.reversed())
    var (order, replaced): ([Key], [Key: RowImage]) = ([], [:])
    copies = [:]
    while !pending.isEmpty {
      // Row triggers fire at the end of their statement. A user's trigger that changes one of its rows again can be journaled first.
      let next: Int = pending.lastIndex(where: isNext) ?? pending.count - 1
      guard let edit = edit(pending.remove(at: next), commit) else { continue }
      for (key, row) in edit.versions {
        // Under a deferred primary key, another row may already have taken the old key.
        let current: RowImage = version(key)
        if key != edit.key, current.writer == commit.number, current.values != edit.before.values {
          continue
        }
        if replaced[key] == nil {
          order.append(key)
          replaced[key] = current
        }
        rows[key] = row
      }
      commit.edits.append(edit)
    }
    commit.writes = order.compactMap { key in
      replaced[key].map { RowWrite(key: key, before: $0, after: version(key)) }
    }
    commits.append(commit)
  }

  /// Whether a change follows from the current rows.
  private func isNext(_ change: Change) -> Bool {
    let table: Int = change.table
    guard database.tables[table].hasPrimaryKey else {
      return change.before.map { keyless[content($0, table)]?.isEmpty == false } ?? true
    }
    let (oldKey, key): (Key?, Key?) = (
      change.before.map { run.key(ofRow: $0, in: table) },
      change.after.map { run.key(ofRow: $0, in: table) }
    )
    if let key, key != oldKey, version(key).exists { return false }
    guard let oldKey, let before = change.before else { return true }
    return content(version(oldKey).values, table) == content(before, table)
  }

  private mutating func edit(_ change: Change, _ commit: Commit) -> RowEdit? {
    let table: Int = change.table
    var (before, after): ([Datum]?, [Datum]?) = (change.before, change.after)
    if !database.tables[table].hasPrimaryKey {
      let oldID: Datum? = before.map { takeID(of: content($0, table)) }
      if let oldID { before?.append(oldID) }
      if let new = after.map({ content($0, table) }) {
        // pglogical applies an insert that violates a unique index as an update.
        let isInsert: Bool =
          commit.isRemote && rowIDs.originInserts[commit.number]?.contains(new) == true
        let id: Datum = (isInsert ? nil : oldID) ?? newID(of: new, commit.number)
        keyless[new, default: []].append(id)
        after?.append(id)
      }
    }
    guard let first = before ?? after, let last = after ?? before else { return nil }
    let oldKey: Key = run.key(ofRow: first, in: table)
    return RowEdit(
      oldKey: oldKey, key: run.key(ofRow: last, in: table),
      before: RowImage(table: table, writer: version(oldKey).writer, values: before ?? []),
      after: RowImage(table: table, writer: commit.number, values: after ?? []))
  }

  /// An unknown row gets NULL, and `finalRows` then finds that the journal does not fit.
  private mutating func takeID(of content: RowContent) -> Datum {
    keyless[content]?.isEmpty == false ? keyless[content, default: []].removeFirst() : .null
  }

  private mutating func newID(of content: RowContent, _ call: Int64) -> Datum {
    defer { copies[content, default: 0] += 1 }
    return rowIDs.id(ofCopy: copies[content] ?? 0, of: content, insertedBy: call)
  }

  private func version(_ key: Key) -> RowImage { rows[key] ?? run.rows.initial[Int(key)] }

  private func content(_ row: [Datum], _ table: Int) -> RowContent {
    RowContent(row, in: table, database)
  }
}

extension RowEdit {
  /// Each row that the edit changes, with its new version. An update of the primary key changes two.
  var versions: [(key: Key, row: RowImage)] {
    let removed = RowImage(table: after.table, writer: after.writer, values: [])
    return (key == oldKey ? [] : [(oldKey, removed)]) + [(key, after)]
  }
}
