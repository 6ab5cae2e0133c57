// Writes one row in PostgreSQL's order: BEFORE triggers, generated columns, NOT NULL, CHECK, UNIQUE and EXCLUDE. Foreign keys,
// deferrable constraints and AFTER triggers wait for the end of the statement or of the transaction.

import SQLSyntax
import SQLTypes

/// A write of one row that has not been made yet.
struct RowWriting {
  let table: Int
  var old: TableRow?
  var new: [SQLValue]?
  /// The columns that an update sets.
  var assigned: [Int] = []
  /// Those of them that are set to themselves.
  var copied: [Int] = []
  var movesPartition: Bool = false

  var kind: Syntax.Write.Kind { old == nil ? .insert : new == nil ? .delete : .update }
}

/// A check or a trigger that waits.
struct RowEvent {
  enum Kind {
    case findParent(ForeignKeyModel)
    case visitChildren(ForeignKeyModel, Syntax.Reference.Action)
    case checkUnique(UniqueKey)
    case checkExclusion(ExclusionModel)
    case fire(TriggerModel)
  }

  let kind: Kind
  let change: Int
  /// Nil if it cannot be deferred.
  let timing: ConstraintTiming?
}

extension SQLSession {
  /// Returns the new row, or the old one after a delete. Returns nil if a trigger skipped the row.
  @discardableResult func perform(_ proposed: RowWriting, command: Int) throws -> [SQLValue]? {
    guard let write = try prepare(proposed),
      try write.old.map({ try isCurrent($0, of: write.table, command: command) }) ?? true
    else {
      return nil
    }
    try store(write, command: command)
    return write.new ?? write.old?.values
  }

  /// Runs the BEFORE triggers, and completes and checks the new row. Returns nil if a trigger skips the row.
  func prepare(_ proposed: RowWriting) throws -> RowWriting? {
    let table = schema.tables[proposed.table]
    // An insert is routed before its triggers run, and they cannot send it elsewhere.
    let routed: Int? =
      try proposed.old == nil && table.hasTriggers
      ? proposed.new.flatMap { try partition(of: $0, in: table) } : nil
    guard var write = try runBeforeTriggers(on: proposed) else { return nil }
    guard var new = write.new else { return write }
    if table.primaryKey.isEmpty, write.old == nil { new.append(.integer(storage?.newRowID() ?? 0)) }
    for (column, value) in table.generated { new[column] = try evaluate(value, on: new) }
    if let routed, try partition(of: new, in: table) != routed {
      throw SQLFailure("a BEFORE INSERT trigger cannot move a row to another partition")
    }
    if let partitioning = table.partitioning,
      try route(new, from: write.old?.values, in: table, partitioning)
    {
      write.movesPartition = true
      if table.primaryKey.isEmpty { new[table.columns.count] = .integer(storage?.newRowID() ?? 0) }
    }
    if let column = table.columns.indices.first(where: {
      new[$0].isNull && table.columns[$0].isNotNull && concerns([$0], write)
    }) {
      throw SQLFailure(
        "null value in column \"\(table.columns[column].name)\" of \"\(table.name)\" violates not-null constraint",
        condition: .notNull, cause: .constraint, subject: table.columns[column].name
      )
    }
    for index in table.checks.indices {
      let condition: RowExpression = table.checks[index].condition
      let isMet: Bool = try evaluate(condition, on: new) != .boolean(false)
      if let log, let offset = condition.bound?.expression.offset {
        log.note(Condition(.branch, isInSchema: true, start: offset, end: offset), isMet)
      }
      guard !isMet else { continue }
      let check = table.checks[index]
      guard concerns(condition.columns, write) else { continue }
      if isLoading, table.unvalidated.contains(check.name) { continue }
      throw SQLFailure(
        "new row for \"\(table.name)\" violates check constraint \"\(check.name)\"",
        condition: .check, cause: .constraint, subject: check.name)
    }
    write.new = new
    return write
  }

  /// Returns nil if a trigger skips the row.
  @inline(__always) func runBeforeTriggers(on proposed: RowWriting) throws -> RowWriting? {
    var write = proposed
    let table = schema.tables[write.table]
    for trigger in triggers(of: table)
    where try trigger.syntax.isBefore && fires(trigger, on: write) {
      let result = try trigger.procedure.call(old: write.old?.values, new: write.new, in: self)
      if result.isNull { return nil }
      write.new?.replaceSubrange(table.columns.indices, with: result.list)
    }
    return write
  }

  private func triggers(of table: TableModel) -> [TriggerModel] {
    isReplica ? table.replicaTriggers : table.triggers
  }

  func fires(_ trigger: TriggerModel, on write: RowWriting) throws -> Bool {
    try !mutesTriggers && !isLoadingDump && trigger.syntax.events.contains(write.kind)
      && (write.kind != .update || trigger.columns.isEmpty
        || trigger.columns.contains(where: write.assigned.contains))
      && trigger.procedure.applies(old: write.old?.values, new: write.new, in: self)
      && allowsTrigger?(schema.tables[write.table].name, trigger.syntax.name.last) != false
  }

  /// Makes a prepared write.
  func store(_ write: RowWriting, command: Int) throws {
    let (table, change) = (schema.tables[write.table], changes.count)
    if let concurrency {
      try concurrency.lock(table: write.table, .rowExclusive, .wait)
      // The caller has locked the row. A trigger or a later statement may need a stronger lock.
      if let old = write.old, lockMode(for: write) == .forUpdate {
        _ = try lock(old, of: write.table, .forUpdate)
      }
    }
    try append(
      SessionChange(
        table: write.table, after: write.new, old: write.old, command: command,
        kind: write.movesPartition ? .move : .write,
        rewritten: write.copied.isEmpty
          ? write.assigned : write.assigned.filter { !write.copied.contains($0) }))
    work.changedRows += 1
    if countsWork { work.indexEntries += table.newIndexEntries(of: write) }
    func differs(in columns: [Int]) -> Bool {
      columns.contains { write.old?.values[$0] != write.new?[$0] }
    }
    func wait(for kind: RowEvent.Kind, _ timing: ConstraintTiming?) {
      if isReplica { guard case .fire = kind else { return } }
      events.append(RowEvent(kind: kind, change: change, timing: timing))
    }
    // An update of the transaction's own row takes over the checks that wait for that row.
    let isOwn = write.old?.change != nil
    let isRelational: Bool = cells == nil
    // InnoDB checks a foreign key before it writes the row. A key within one table waits, because it can change this statement's rows.
    func enforce(_ key: ForeignKeyModel, by kind: RowEvent.Kind, _ timing: ConstraintTiming?) throws
    {
      let isDue: Bool =
        entryLocks != nil && timing?.isDeferrable != true && key.child != key.parent && !isReplica
      guard isDue else { return wait(for: kind, timing) }
      uniqueCheck = (change, 0)
      try handle(RowEvent(kind: kind, change: change, timing: timing))
    }
    func noteForeignKeys() throws {
      for key in table.references
      where isRelational && write.old != nil && differs(in: key.parentColumns) {
        let action = write.new == nil ? key.onDelete : key.onUpdate
        try enforce(key, by: .visitChildren(key, action), action == .noAction ? key.timing : nil)
      }
      // `finishLoading` checks the foreign keys of the initial rows.
      for key in isLoading || write.new == nil || !isRelational ? [] : table.foreignKeys
      where isOwn || differs(in: key.columns) {
        try enforce(key, by: .findParent(key), key.timing)
      }
    }
    if let entryLocks {
      try noteForeignKeys()
      try writeEntries(of: change, entryLocks)
    }
    for (position, unique) in table.uniques.enumerated()
    where write.new != nil && (isRelational || position == 0 && !table.primaryKey.isEmpty) {
      if unique.timing.isDeferrable {
        if try mayDuplicate(unique, change) { wait(for: .checkUnique(unique), unique.timing) }
      } else if entryLocks == nil || !unique.isPlain,
        write.old == nil || differs(in: unique.lookup.columns)
      {
        uniqueCheck = (change, position)
        try check(unique, change)
      }
    }
    uniqueCheck = nil
    try concurrency?.noteEntries(of: changes[change])
    for exclusion in table.exclusions where write.new != nil && isRelational {
      if exclusion.timing.isDeferrable {
        wait(for: .checkExclusion(exclusion), exclusion.timing)
      } else if differs(in: exclusion.terms.columns) {
        try check(exclusion, change)
      }
    }
    if entryLocks == nil { try noteForeignKeys() }
    for trigger in triggers(of: table)
    where try !trigger.syntax.isBefore && fires(trigger, on: write) {
      wait(for: .fire(trigger), trigger.timing)
    }
  }

  /// Refuses an update such as `SET position = position + 1` on a unique column. PostgreSQL checks each row at once, so the update
  /// succeeds only if the rows happen to be stored in the right order.
  func requireOrderIndependence(of writes: [RowWriting]) throws {
    let first = writes[0]
    for unique in schema.tables[first.table].uniques
    where !unique.timing.isDeferrable
      && unique.lookup.terms.flatMap(\.columns).contains(where: first.assigned.contains)
    {
      let keys = try writes.map { write in
        try [write.old?.values, write.new].map {
          try $0.flatMap { try key(of: $0, in: unique.lookup) }
        }
      }
      let moving = keys.filter { $0[0] != $0[1] }
      let (left, taken) = (Set(moving.compactMap { $0[0] }), moving.compactMap { $0[1] })
      // If every row needs the key of another, as in a swap, then every order fails.
      guard taken.contains(where: left.contains),
        taken.count < moving.count || !taken.allSatisfy(left.contains)
      else { continue }
      throw SQLFailure(
        "the outcome of this update depends on the order in which PostgreSQL has stored the rows; make \"\(unique.timing.name)\" DEFERRABLE",
        kind: .unsupported)
    }
  }

  // MARK: Events

  /// Handles the events that are due, including those that they cause, and defers the others.
  func fireEvents() throws {
    var next = 0
    while next < events.count {
      let event = events[next]
      next += 1
      if let timing = event.timing, timing.isDeferrable,
        modes.last(where: { $0.name == nil || $0.name == timing.name })?.isDeferred
          ?? timing.isDeferred
      {
        deferredEvents.append(event)
      } else {
        try handle(event)
      }
    }
    events = []
  }

  /// `SET CONSTRAINTS`. No names stand for all constraints.
  func setConstraints(_ names: [String], isDeferred: Bool) throws {
    modes += names.isEmpty ? [(nil, isDeferred)] : names.map { ($0, isDeferred) }
    (events, deferredEvents) = (deferredEvents, [])
    try fireEvents()
  }

  private func handle(_ event: RowEvent) throws {
    var change: SessionChange { changes[event.change] }
    work.innerStatements += 1
    work.searches += 1
    switch event.kind {
    case .fire(let trigger):
      _ = try trigger.procedure.call(old: change.before, new: change.after, in: self)
    case .checkUnique(let unique): if change.isCurrent { try check(unique, event.change) }
    case .checkExclusion(let exclusion): if change.isCurrent { try check(exclusion, event.change) }
    case .visitChildren(let key, let action): try visitChildren(key, action, after: change)
    case .findParent(let key):
      guard changes[event.change].isCurrent else { return }
      try findParent(of: changes[event.change].after, by: key)
    }
  }

  func findParent(of row: [SQLValue]?, by key: ForeignKeyModel) throws {
    let values = row.map(key.parentKey) ?? []
    guard !values.contains(where: \.isNull) else { return }
    if isLoading {
      let parents: [Int] = try written(in: key.parent, matching: key.lookups.parent, values)
      if parents.contains(where: { changes[$0].isCurrent }) { return }
    }
    guard
      try lockedRows(
        of: key.parent, matching: key.lookups.parent, values,
        at: concurrency?.commandVersion(locking: .wait) ?? 0, .forKeyShare
      ).isEmpty
    else { return }
    throw violation(of: key, by: "insert or update on", key.child)
  }

  private func violation(of key: ForeignKeyModel, by action: String, _ table: Int) -> SQLFailure {
    SQLFailure(
      "\(action) \"\(schema.tables[table].name)\" violates foreign key constraint \"\(key.timing.name)\"",
      condition: .foreignKey, cause: .constraint, subject: key.timing.name
    )
  }

  /// PostgreSQL checks a deferrable key later only for a row that meets another when it is written. So the first of two
  /// concurrent writers commits without a check.
  private func mayDuplicate(_ unique: UniqueKey, _ position: Int) throws -> Bool {
    let change: SessionChange = changes[position]
    guard let concurrency else { return true }
    guard let key = try change.after.flatMap({ try key(of: $0, in: unique.lookup) }) else {
      return false
    }
    if let old = change.old, try self.key(of: old.values, in: unique.lookup) == key {
      return (events + deferredEvents).contains { $0.change == old.change }
    }
    let latest: Snapshot = Snapshot(version: concurrency.latestVersion())
    return try rows(of: change.table, matching: unique.lookup, key, snapshot: latest).count > 1
      || concurrency.hasWriter(of: change.table) {
        try $0.hasChanged(change.table, matching: unique.lookup, key) { _ in true }
      }
  }

  private func check(_ unique: UniqueKey, _ position: Int) throws {
    let table: Int = changes[position].table
    guard let key = try changes[position].after.flatMap({ try key(of: $0, in: unique.lookup) })
    else { return }
    // While rows are loaded, the transaction has written all of them.
    if isLoading, try written(in: table, matching: unique.lookup, key).count <= 1 { return }
    guard try settledRows(of: table, matching: unique.lookup, key).count > 1 else { return }
    if cells != nil { storage?.noteRead(of: table, key: key) }
    // PostgreSQL prefers a serialization failure to a duplicate key.
    try concurrency?.noteEntries(of: changes[position])
    throw unique.violation
  }

  private func check(_ exclusion: ExclusionModel, _ position: Int) throws {
    let table: Int = changes[position].table
    guard let row = changes[position].after, try mayOverlap(row, in: table, exclusion),
      try rival(of: row, in: table, exclusion) != nil
    else { return }
    throw exclusion.violation
  }

  private func visitChildren(
    _ key: ForeignKeyModel, _ action: Syntax.Reference.Action, after change: SessionChange
  ) throws {
    let old = key.parentColumns.compactMap { change.before?[$0] }
    guard let sought = change.before.map(key.childKey), !sought.contains(where: \.isNull) else {
      return
    }
    let version: Int = concurrency?.latestVersion() ?? 0
    if action == .noAction,
      try !lockedRows(of: key.parent, matching: key.lookups.parent, old, at: version, .forKeyShare)
        .isEmpty
    {
      return
    }
    let changesChildren: Bool = action != .noAction && action != .restrict
    if changesChildren { try requireReplicaIdentity(of: key.child) }
    let command = nextCommand()
    triggerDepth += 1
    defer { triggerDepth -= 1 }
    let mode: LockMode =
      !changesChildren
      ? .forKeyShare : action == .cascade && change.after == nil ? .forUpdate : .forNoKeyUpdate
    for child in try lockedRows(
      of: key.child, matching: key.lookups.children, sought, at: version, mode)
    where try isCurrent(child, of: key.child, command: command) {
      guard changesChildren else {
        var failure = violation(of: key, by: "update or delete on", key.parent)
        // PostgreSQL 18 has a name of its own for this error.
        if action == .restrict { failure.condition = nil }
        throw failure
      }
      if child.change == nil { try concurrency?.requireInSnapshot(child.values, of: key.child) }
      var new = action == .cascade && change.after == nil ? nil : child.values
      for (column, parentColumn) in zip(key.columns, key.parentColumns) {
        let model = schema.tables[key.child].columns[column]
        let value =
          action == .setDefault
          ? try defaultValue(of: model)
          : action == .cascade ? change.after?[parentColumn] ?? .null : .null
        let source =
          action == .cascade
          ? schema.tables[key.parent].columns[parentColumn].type.kind : model.type.kind
        new?[column] = try model.type.fitted(model.type.kind.converted(value, from: source))
      }
      try perform(
        RowWriting(table: key.child, old: child, new: new, assigned: key.columns), command: command)
    }
    // The default can be the key that has just gone.
    if action == .setDefault { try visitChildren(key, .noAction, after: change) }
  }

  private func defaultValue(of column: TableModel.ColumnModel) throws -> SQLValue {
    let binder = Binder(schema)
    let value = try binder.defaultValue(of: column)
    return try value.evaluate(Frame(self, slots: binder.slotCount))
  }
}
