// Runs an INSERT, UPDATE or DELETE.

import SQLSyntax
import SQLTypes

struct WritePlan: Sendable {
  typealias Assignments = [(column: Int, value: BoundExpression)]
  /// The row before a write, and the row that `RETURNING` sees. That one is nil if nothing was written.
  private typealias Versions = (old: [SQLValue]?, written: [SQLValue]?)

  struct Insertion: Sendable {
    /// Whole rows. With a source, there is one, which is evaluated for each row of the source.
    let rows: [[BoundExpression]]
    var source: (query: BoundQuery, slot: Int)?
  }

  struct Conflict: Sendable {
    let arbiters: [RowLookup]
    /// Whether the primary key is the only arbiter.
    let isByKey: Bool
    let excludedSlot: Int
    /// The clause, as a log names it.
    let search: Condition
    /// The exclusion constraints that are arbiters too.
    var exclusions: [ExclusionModel] = []
    /// The arbiters, as `observeSearch` receives them.
    var searches: [TableSearch] = []
    /// Empty for `DO NOTHING`.
    var assignments: Assignments = []
    var condition: BoundExpression?
  }

  let syntax: Syntax.Write
  let table: Int
  /// The slot of the table's row.
  let slot: Int
  var insertion: Insertion?
  var conflict: Conflict?
  var scan: Scan?
  /// Empty for a delete.
  var assignments: Assignments = []
  var returning: [BoundExpression] = []
  /// The slots of `old` and `new`, if `RETURNING` uses them.
  var versionSlots: [Int] = []

  @Sendable func run(_ frame: Frame) throws -> [TableRow] {
    try frame.session.requireWritable(by: syntax.kind.rawValue.uppercased())
    return try frame.session.cells.map { try run(frame, on: $0) } ?? perform(frame)
  }

  func perform(_ frame: Frame) throws -> [TableRow] {
    if insertion == nil || conflict?.assignments.isEmpty == false {
      try frame.session.requireReplicaIdentity(of: table)
    }
    try frame.session.concurrency?.lock(table: table, .rowExclusive, .wait)
    var results: [TableRow] = []
    func finish(_ versions: Versions) throws {
      let (old, written) = versions
      guard let written else { return }
      frame.session.countChangedRow()
      guard !returning.isEmpty else { return }
      let isDelete: Bool = insertion == nil && assignments.isEmpty
      for (slot, values) in zip(versionSlots, [old, isDelete ? nil : written]) {
        frame.rows[slot] = TableRow(values ?? written.map { _ in .null })
        frame.rows[slot].isPadding = values == nil
      }
      frame.rows[slot] = TableRow(written)
      results.append(TableRow(try frame.values(of: returning)))
    }
    if let (query, slot) = insertion?.source, let values = insertion?.rows[0] {
      for row in frame.observing(try query.run(frame)) {
        frame.rows[slot] = row
        try finish(insert(frame.values(of: values), frame))
      }
    } else if let insertion {
      for values in insertion.rows { try finish(insert(frame.values(of: values), frame)) }
    } else if let scan {
      let (session, states) = (frame.session, try scan.states(frame))
      // A join can match a row several times, and only the first match counts.
      var matched: Set<[SQLValue]> = []
      let key = session.schema.tables[table].key
      var pending: [(state: [TableRow], write: RowWriting)] = []
      for state in states {
        frame.restore(session.concurrency == nil ? frame.observing(state) : state, to: scan.slots)
        guard try session.isCurrent(frame.rows[slot], of: table, command: frame.command),
          scan.slots.count == 1 || matched.insert(key.map { frame.rows[slot].values[$0] }).inserted
        else { continue }
        pending.append((state, try change(frame.rows[slot], by: assignments, frame)))
      }
      if pending.count > 1 { try session.requireOrderIndependence(of: pending.map(\.write)) }
      for (state, write) in pending {
        frame.restore(state, to: scan.slots)
        try finish(
          session.concurrency == nil
            ? (write.old?.values, session.perform(write, command: frame.command))
            : lockAndPerform(write, scan, frame))
      }
    }
    return results
  }

  /// If another transaction has changed the row meanwhile, the condition and the new values are computed again on that version.
  private func lockAndPerform(_ proposed: RowWriting, _ scan: Scan, _ frame: Frame) throws
    -> Versions
  {
    let session: SQLSession = frame.session
    // PostgreSQL checks the new row before it waits, unless it has to lock the old one for a BEFORE trigger.
    let model: TableModel = session.schema.tables[table]
    let hasTrigger: Bool = model.triggers.contains {
      $0.syntax.isBefore && $0.syntax.events.contains(proposed.kind)
    }
    let prepared: RowWriting? = hasTrigger ? nil : try session.prepare(proposed)
    let mode: LockMode =
      hasTrigger && proposed.kind == .update
      ? model.lockMode(assigning: proposed.assigned) : session.lockMode(for: prepared ?? proposed)
    guard let (row, isChanged) = try session.lock(frame.rows[slot], of: table, mode) else {
      return (nil, nil)
    }
    if isChanged {
      let found: [TableRow] = frame.save(scan.slots)
      frame.rows[slot] = row
      guard try scan.stillMatches(frame, after: found) else { return (nil, nil) }
    }
    frame.observing(frame.save(scan.slots))
    guard let prepared, !isChanged else {
      return (
        row.values,
        try session.perform(
          isChanged ? change(row, by: assignments, frame) : proposed, command: frame.command)
      )
    }
    guard try session.isCurrent(row, of: table, command: frame.command) else { return (nil, nil) }
    try session.store(prepared, command: frame.command)
    return (row.values, prepared.new ?? row.values)
  }

  private func change(_ old: TableRow, by assignments: Assignments, _ frame: Frame) throws
    -> RowWriting
  {
    var (new, copied): ([SQLValue], [Int]) = (old.values, [])
    for index in assignments.indices {
      let column: Int = assignments[index].column
      new[column] = try assignments[index].value.evaluate(frame)
      if let source = assignments[index].value.column, source == (slot, column) {
        copied.append(column)
      }
    }
    return RowWriting(
      table: table, old: old, new: assignments.isEmpty ? nil : new,
      assigned: assignments.map(\.column), copied: copied)
  }

  private func insert(_ values: [SQLValue], _ frame: Frame) throws -> Versions {
    let session = frame.session
    guard let write = try session.prepare(RowWriting(table: table, new: values)),
      let new = write.new
    else { return (nil, nil) }
    let existing: TableRow? = try conflict.flatMap { try rival(of: new, $0, frame) }
    if let log = session.log, let conflict { log.note(conflict.search, existing != nil) }
    guard let conflict, let existing else {
      let replacesRow: Bool = session.cells?.replacesRows == true
      try session.store(replacesRow ? session.replacing(write) : write, command: frame.command)
      return (nil, new)
    }
    frame.observing([existing])
    guard !conflict.assignments.isEmpty else { return (nil, nil) }
    if let change = existing.change, session.changes[change].command == frame.command {
      throw SQLFailure("ON CONFLICT DO UPDATE command cannot affect row a second time")
    }
    (frame.rows[slot], frame.rows[conflict.excludedSlot]) = (existing, TableRow(new))
    guard try frame.satisfies(conflict.condition) else { return (nil, nil) }
    let update = try change(existing, by: conflict.assignments, frame)
    return (existing.values, try session.perform(update, command: frame.command))
  }

  /// Returns the row that an insert conflicts with. For `DO UPDATE` it is locked.
  private func rival(of new: [SQLValue], _ conflict: Conflict, _ frame: Frame) throws -> TableRow? {
    let session: SQLSession = frame.session
    while let (existing, arbiter) = try search(for: new, conflict, frame) {
      guard let concurrency = session.concurrency, existing.change == nil else { return existing }
      let mode: LockMode = session.schema.tables[table].lockMode(
        assigning: conflict.assignments.map(\.column))
      // InnoDB also locks a row that it leaves alone.
      let isIgnored: Bool = conflict.assignments.isEmpty
      if try isIgnored && session.entryLocks == nil
        || session.lock(existing, of: table, isIgnored ? .forShare : mode)?.isChanged == false
      {
        if let (lookup, key) = arbiter {
          try concurrency.noteSearch(of: table, matching: lookup, key, at: frame.snapshot.version)
        }
        try concurrency.requireInSnapshot(existing.values, of: table)
        return existing
      }
    }
    return nil
  }

  /// Returns a row that is in the way, with the unique key that has found it.
  private func search(for new: [SQLValue], _ conflict: Conflict, _ frame: Frame) throws -> (
    row: TableRow, arbiter: (lookup: RowLookup, key: [SQLValue])?
  )? {
    let session: SQLSession = frame.session
    if let observe = session.observeSearch {
      for search in conflict.searches { try observe(search, search.keyColumns.map { [new[$0]] }) }
    }
    for lookup in conflict.arbiters {
      guard let key = try session.key(of: new, in: lookup) else { continue }
      if conflict.isByKey, session.concurrency == nil {
        session.noteRead(of: table, key: key, at: 0)
      }
      if let existing = try session.settledRows(of: table, matching: lookup, key).first {
        return (existing, (lookup, key))
      }
    }
    for exclusion in conflict.exclusions {
      if let existing = try frame.session.rival(of: new, in: table, exclusion, isStored: false) {
        return (existing, nil)
      }
    }
    return nil
  }
}
