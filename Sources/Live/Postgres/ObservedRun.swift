// Builds the record of a SQL run from the servers' journals and final rows, in the form that the simulator produces, so that the same
// checks and reports apply.
//
// Conflicts are inferred by comparing what a call did at its origin with what it did at each other server: a change that left no
// journal entry was skipped, and one that replaced another version than at its origin overwrote a concurrent change.

import Foundation
import Histories
import Recordings
import Relational
import Simulation

/// Replication from one region to another.
struct ReplicationLink: Hashable {
  let from: Region.ID
  let to: Region.ID
}

struct ObservedRun {
  private let workload: SQLWorkload
  private let run: SQLRun
  private let regions: [RegionContents]
  private let errors: [ReplicationLink: String]
  private let product: Product
  private let clock: RunClock
  /// The changes of each call at its origin.
  private var edits: [Int64: [RowEdit]] = [:]

  private var tables: [SQLTable] { run.rows.database.tables }

  /// - Parameters:
  ///   - workload: The workload, with all its calls.
  ///   - database: The schema and the initial rows.
  ///   - results: What clients were told. Only the journals show the calls that timed out.
  ///   - regions: The surviving regions.
  ///   - destroyed: What servers held before they were lost or rebuilt.
  ///   - errors: For each link whose apply worker fails, the error.
  ///   - product: The kind of replication.
  ///   - clock: Converts the journals' times.
  init(
    _ workload: SQLWorkload, _ database: UserDatabase, results: [Int64: CallResults.Result],
    _ regions: [RegionContents], destroyed: [RegionContents], errors: [ReplicationLink: String],
    product: Product,
    clock: RunClock
  ) {
    (self.workload, self.regions, self.errors) = (workload, regions, errors)
    (self.product, self.clock) = (product, clock)
    run = SQLRun(database, workload.transactions, SQLOptions(), seed: 0)
    let journaled = (regions + destroyed).flatMap { contents in
      contents.calls.filter { $0.origin == contents.region || !product.isMultiWriter }
    }
    let entries = Dictionary(journaled.map { ($0.number, $0.entries) }) { first, _ in first }
    let deleters = (regions + destroyed).map(deleters).reduce([:]) {
      $0.merging($1) { own, _ in own }
    }
    for call in workload.calls {
      var execution = Execution()
      switch results[call.number] ?? entries[call.number].map({ .committed($0) }) {
      case .committed(let entries):
        execution.edits = entries.compactMap { edit($0, of: call.number) }
        execution.writes = netWrites(execution.edits, deleters: deleters[call.number] ?? [:])
      case .failed(let reason): execution.failure = reason
      case nil: continue
      }
      edits[call.number] = execution.edits
      run.add(execution, of: call)
    }
  }

  var record: SQLRecord {
    let observed = regions.map(observe)
    var record = SQLRecord(run, workload)
    record.observed = observed
    return record
  }

  // MARK: Calls

  private func edit(_ entry: JournalEntry, of call: Int64) -> RowEdit? {
    let table = entry.table
    guard tables.indices.contains(table) else { return nil }
    let (before, after) = (
      entry.before.map { RowImage($0, table: table, tables[table]) },
      entry.after.map { RowImage($0, table: table, tables[table]) }
    )
    guard let first = before ?? after, let last = after ?? before else { return nil }
    return RowEdit(
      oldKey: run.key(ofRow: first.values, in: table), key: run.key(ofRow: last.values, in: table),
      before: before ?? RowImage(table: table, writer: 0, values: []),
      after: after ?? RowImage(table: table, writer: call, values: []))
  }

  /// Each row that an edit changes, with its new version. An update of the primary key changes two.
  private func versions(after edit: RowEdit) -> [(key: Key, row: RowImage)] {
    let removed = RowImage(table: edit.after.table, writer: edit.after.writer, values: [])
    return (edit.key == edit.oldKey ? [] : [(edit.oldKey, removed)]) + [(edit.key, edit.after)]
  }

  /// For each call that a server executed: the calls that had deleted the keys that it inserted.
  private func deleters(in contents: RegionContents) -> [Int64: [Key: Int64]] {
    var (found, deleted): ([Int64: [Key: Int64]], [Key: Int64]) = ([:], [:])
    for call in contents.calls {
      let isOwn = call.origin == contents.region || !product.isMultiWriter
      for (key, row) in call.entries.compactMap({ edit($0, of: call.number) }).flatMap(versions) {
        if isOwn, let deleter = deleted[key], deleter != call.number {
          found[call.number, default: [:]][key] = deleter
        }
        deleted[key] = row.exists ? nil : call.number
      }
    }
    return found
  }

  private func netWrites(_ edits: [RowEdit], deleters: [Key: Int64]) -> [RowWrite] {
    var (order, rows): ([Key], [Key: (before: RowImage, after: RowImage)]) = ([], [:])
    for edit in edits {
      for (key, row) in versions(after: edit) {
        let absent = RowImage(table: row.table, writer: deleters[key] ?? 0, values: [])
        let before = key == edit.oldKey && edit.before.exists ? edit.before : absent
        if rows[key] == nil { order.append(key) }
        rows[key] = (rows[key]?.before ?? before, row)
      }
    }
    return order.compactMap { key in rows[key].map { RowWrite(key: key, before: $0, after: $1) } }
  }

  // MARK: Regions

  private func observe(_ contents: RegionContents) -> ObservedRegion {
    var observed = ObservedRegion(contents.region)
    var rows: [Key: RowImage] = [:]
    for call in contents.calls {
      observed.calls.insert(call.number)
      let applied = call.entries.compactMap { edit($0, of: call.number) }
      let isRemote = product.isMultiWriter && call.origin != contents.region
      if isRemote {
        observed.conflicts += conflicts(of: call.number, from: call.origin, applied, rows).map {
          var conflict = $0
          conflict.at = clock.instant(at: call.date)
          return conflict
        }
      }
      for (key, row) in applied.flatMap(versions) {
        if let old = rows.updateValue(row, forKey: key), isRemote {
          observed.replacements.append((key, old.writer, row.writer))
        }
      }
    }
    // The tables have the last word. The journal only adds which call deleted a row.
    for key in rows.keys { rows[key]?.values = [] }
    for (table, real) in contents.tables.enumerated() {
      let final = real.map { RowImage($0, table: table, tables[table]) }
      for row in final where row.writer != 0 { rows[run.key(ofRow: row.values, in: table)] = row }
    }
    observed.registers = rows.mapValues(\.packed)
    for origin in regions {
      guard let error = errors[ReplicationLink(from: origin.region, to: contents.region)],
        let call = origin.calls.first(where: {
          $0.origin == origin.region && !observed.calls.contains($0.number)
        }), var conflict = stop(at: call.number, from: origin.region, error, rows)
      else { continue }
      conflict.at = clock.now
      observed.conflicts.append(conflict)
    }
    return observed
  }

  /// - Parameters:
  ///   - applied: What the call changed in the region.
  ///   - rows: The region's changed rows before the call.
  private func conflicts(
    of call: Int64, from origin: Region.ID, _ applied: [RowEdit], _ rows: [Key: RowImage]
  ) -> [Conflict] {
    var applied = applied
    return (edits[call] ?? []).compactMap { edit in
      func conflict(
        _ kind: Conflict.Kind, _ outcome: Conflict.Outcome, _ local: (key: Key, row: RowImage)
      )
        -> Conflict
      {
        let isByTime =
          product == .pglogical && [.insertExists, .updateOriginDiffers].contains(kind)
        return Conflict(
          kind, isByTime ? .latest : outcome == .overwritten ? .apply : .skip, outcome,
          from: origin,
          local: local, remote: (edit.key, edit.after),
          result: outcome == .overwritten ? edit.after : local.row)
      }
      let kind: Conflict.Kind =
        !edit.before.exists
        ? .insertExists : edit.after.exists ? .updateOriginDiffers : .deleteOriginDiffers
      if let place = applied.firstIndex(where: { $0.key == edit.key && $0.after == edit.after }) {
        let own = applied.remove(at: place)
        let isConcurrent = kind == .insertExists || own.before.writer != edit.before.writer
        return own.before.exists && isConcurrent
          ? conflict(kind, .overwritten, (own.oldKey, own.before)) : nil
      }
      let local = (key: edit.oldKey, row: row(edit.oldKey, rows))
      guard edit.before.exists else {
        return conflict(kind, .skipped, rival(of: edit, rows) ?? local)
      }
      guard tables[edit.after.table].hasPrimaryKey else {
        return conflict(.noPrimaryKey, .notSent, local)
      }
      guard edit.after.exists else { return nil }
      return conflict(local.row.exists ? kind : .updateMissing, .skipped, local)
    }
  }

  /// The conflict at which a link stopped. The server's log gives the kind, and the row is the first that collides with another.
  private func stop(
    at call: Int64, from origin: Region.ID, _ error: String, _ rows: [Key: RowImage]
  )
    -> Conflict?
  {
    let own = edits[call] ?? []
    guard let edit = own.first(where: { rival(of: $0, rows) != nil }) ?? own.first else {
      return nil
    }
    let local = rival(of: edit, rows) ?? (edit.oldKey, row(edit.oldKey, rows))
    let named = Conflict.Kind.allCases.first { error.contains("conflict=\($0.rawValue)") }
    let kind: Conflict.Kind =
      if error.contains("multiple unique") {
        .multipleUniqueConflicts
      } else if error.contains("duplicate key") {
        edit.before.exists ? .updateExists : .insertExists
      } else { .constraintViolation }
    return Conflict(
      named ?? kind, .error, .stopped, from: origin, local: local, remote: (edit.key, edit.after),
      result: local.row, message: error)
  }

  private func row(_ key: Key, _ rows: [Key: RowImage]) -> RowImage {
    rows[key] ?? run.rows.initial[Int(key)]
  }

  /// Another row with the same primary key or the same values in a unique index. The initial rows cannot collide, since the origin has them.
  private func rival(of edit: RowEdit, _ rows: [Key: RowImage]) -> (key: Key, row: RowImage)? {
    let (new, table) = (edit.after, tables[edit.after.table])
    guard new.exists else { return nil }
    let indexes = [table.key] + table.uniques.filter { !$0.hasExpression }.map(\.columns)
    return rows.filter { key, row in
      row.exists && row.table == new.table && (key != edit.oldKey || !edit.before.exists)
        && indexes.contains {
          $0.allSatisfy { new.values[$0] != .null && new.values[$0] == row.values[$0] }
        }
    }.min { $0.key < $1.key }.map { ($0.key, $0.value) }
  }
}
