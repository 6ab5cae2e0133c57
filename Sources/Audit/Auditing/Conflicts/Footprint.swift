// What a variant can read and write, from its bound statements and the triggers and cascades that they can reach.

import SQLExecution
import SQLSyntax
import SQLTypes
import StatementLogs
import Support

/// The searches and the writes of one variant, by table. A branch counts whether or not the log takes it.
struct Footprint {
  struct Read: Hashable {
    let search: TableSearch
    /// The stored columns of the table that its statement reads.
    let columns: Set<Int>
  }

  /// An update or a delete of rows that existed before the transaction.
  struct Change: Hashable {
    var write: TableWrite
    /// The foreign key whose action makes it.
    var cascade: Reference?
    /// The columns that a trigger or a function assigns.
    var computed: Set<Int> = []

    var isTruncation: Bool { write.kind == .delete && write.search == nil && cascade == nil }
  }

  /// A search whose result depends on the order of a column.
  struct Order: Hashable {
    /// The column, or the key that it refers to.
    let key: ColumnPlace
    let search: TableSearch
    /// Whether the order decides which rows it finds, and does not only sort them.
    let isRange: Bool
    let shape: String

    /// Whether it sorts a footprint's new rows by a key from a sequence, or polls them by any column.
    func matters(for writer: Footprint, in schema: AuditSchema) -> Bool {
      let polls = shape.continuesFromPosition(in: schema.tables[key.table].columns[key.column].name)
      return writer.newRows[key.table].map { polls || $0.counted.contains(key.column) } ?? false
    }
  }

  /// What is known of all rows that the variant inserts into a table.
  struct NewRows {
    /// The columns from a sequence, those that the server draws at random, and those that stay NULL.
    var counted: Set<Int> = []
    var random: Set<Int> = []
    var null: Set<Int> = []
    /// The references to parents that the same transaction inserts.
    var newParents: [Reference] = []
    /// Whether the log has rows of each of the inserts.
    var isLogged: Bool = false
    /// For each insert, the search of its `ON CONFLICT`.
    var arbiters: [TableSearch?] = []
  }

  /// A search for rows that the transaction has just inserted is left out, because no other region has them.
  private(set) var reads: [Int: [Read]] = [:]
  private(set) var changes: [Int: [Change]] = [:]
  private(set) var newRows: [Int: NewRows] = [:]
  private(set) var accesses: Set<Access> = []
  private(set) var orders: [Order] = []
  /// The usage of each of its statements and triggers.
  private(set) var usages: [Usage] = []
  /// Whether the row count of a write can decide on a later write: one of its request, or one of its transaction with other values.
  let usesRowCount: Bool
  /// Whether it only deletes rows whose keys never come back, returns none, and ignores their count. Two such deletes of a row end
  /// as one does.
  private(set) var onlyDeletes: Bool = true

  /// - Parameter entries: The logged transactions, also with their earlier queries.
  init(_ entries: [LogReplay.Entry], _ keys: SearchKeys, _ replay: LogReplay) {
    usesRowCount = entries.contains { entry in
      let deletes = entry.transaction.statements.filter { $0.template.verb == "delete" }
      return entry.request.partners.contains(where: \.isLater)
        || deletes.contains { $0.shape != deletes[0].shape && $0.values != deletes[0].values }
    }
    var writes: [Change] = []
    var seen: Set<ObjectIdentifier> = []
    let (statements, schema) = (replay.statements, replay.schema)
    var queried: Set<Int> = []
    var orders: [Order] = []
    func add(_ usage: Usage, _ shape: String) {
      usages.append(usage)
      let findsSeveral = usage.searches.contains { schema.uniqueKey(of: $0) == nil }
      for place in usage.rangedColumns.union(usage.sortedColumns).sorted() where findsSeveral {
        let (key, isRange) = (statements.root(of: place), usage.rangedColumns.contains(place))
        let own = usage.searches.filter { $0.table == place.table && (isRange || key == place) }
        orders += own.map { Order(key: key, search: $0, isRange: isRange, shape: shape) }
      }
      writes += usage.tableWrites.map { Change(write: $0) }.filter { !writes.contains($0) }
      for search in usage.searches {
        let columns =
          schema.tables[search.table].stored(
            usage.columns.filter { $0.table == search.table }.map(\.column) + search.keyColumns)
          + schema.readsOfPolicies(on: search.table).columns
        reads[search.table, default: []].append(Read(search: search, columns: Set(columns)))
      }
      // A row-level policy is not run, so it counts as a query of all rows of the tables that it names.
      for table in usage.tables.sorted().flatMap({ schema.readsOfPolicies(on: $0).tables })
      where queried.insert(table).inserted {
        if let query = try? replay.statements.queryOfAllRows(in: table) { add(query.usage, shape) }
      }
    }
    for statement in entries.lazy.flatMap({ $0.transaction.statements + $0.undoneQueries })
    where seen.insert(ObjectIdentifier(statement.template)).inserted {
      guard let prepared = try? replay.statements.prepare(statement) else { continue }
      add(prepared.usage, replay.statements[statement.template].shape)
      onlyDeletes = onlyDeletes && prepared.fields.isEmpty
    }
    var complete: [Change] = []
    while var next = writes.dropFirst(complete.count).first {
      let table = replay.statements.model.tables[next.write.table]
      let triggers = table.triggerUsages(of: next.write)
      for usage in triggers { add(usage, "a trigger on \(table.name)") }
      next.computed = Set(triggers.flatMap(\.assignedFields)).union(
        next.write.isInRoutine ? next.write.columns : [])
      next.write.columns.formUnion(next.computed)
      writes += Self.cascades(of: next.write, in: table).filter { !writes.contains($0) }
      complete.append(next)
    }
    accesses = Set(writes.map { Access(table: $0.write.table, kind: $0.write.kind) })
    onlyDeletes =
      onlyDeletes && !usesRowCount
      && accesses.allSatisfy {
        $0.kind == .delete && !replay.tablesWithReusableKeys.contains($0.table)
      }
    // An upsert can meet an existing row, so its row does not count as new.
    let upserted = reads.keys.filter {
      reads[$0]?.contains { $0.search.purpose == .arbiter } == true
    }
    let created = Set(accesses.filter { $0.kind == .insert }.map(\.table)).subtracting(upserted)
    func isShared(_ search: TableSearch?) -> Bool {
      search.map { !keys.findsOnlyNewRows($0, of: created) } ?? true
    }
    self.orders = orders.distinct.filter { isShared($0.search) }
    reads = reads.mapValues { $0.distinct.filter { isShared($0.search) } }
    for (table, own) in Dictionary(grouping: complete, by: \.write.table) {
      let shared = own.filter { $0.write.kind != .insert && isShared($0.write.search) }
      if !shared.isEmpty { changes[table] = shared }
      guard accesses.contains(Access(table: table, kind: .insert)) else { continue }
      newRows[table] = NewRows(
        own.filter { !shared.contains($0) }, created: created, entries, replay)
    }
  }

  /// The columns of existing rows that it assigns.
  func assigned(in table: Int) -> Set<Int> {
    Set(changes[table, default: []].flatMap(\.write.columns))
  }

  /// Whether it inserts rows that refer to a parent which another transaction can have.
  func addsChildren(by key: Reference) -> Bool {
    newRows[key.table].map { $0.null.isDisjoint(with: key.columns) && !$0.newParents.contains(key) }
      == true
  }

  func deletes(from table: Int) -> Bool {
    changes[table]?.contains { $0.write.kind == .delete } == true
  }

  private static func cascades(of write: TableWrite, in table: TableModel) -> [Change] {
    table.references.compactMap { key in
      let action = write.kind == .delete ? key.onDelete : key.onUpdate
      guard
        write.kind == .delete
          || write.kind == .update && !write.columns.isDisjoint(with: key.parentColumns),
        action != .noAction, action != .restrict
      else { return nil }
      var child = TableWrite(table: key.child, kind: action == .cascade ? write.kind : .update)
      if child.kind == .update { child.columns = Set(key.columns) }
      return Change(
        write: child,
        cascade: Reference(
          table: key.child, columns: key.columns, parent: key.parent,
          parentColumns: key.parentColumns, isDeclared: true))
    }
  }
}

extension Footprint.NewRows {
  /// - Parameters:
  ///   - changes: The inserts into one table, and the updates of their rows.
  ///   - created: The tables whose inserts always add a row.
  fileprivate init(
    _ changes: [Footprint.Change], created: Set<Int>, _ entries: [LogReplay.Entry],
    _ replay: LogReplay
  ) {
    let writes = changes.map(\.write)
    let index = writes[0].table
    let table = replay.statements.schema.tables[index]
    let logged = entries.map { (entry: $0, rows: $0.insertedRows(of: index)) }.filter {
      !$0.rows.isEmpty
    }
    isLogged = !logged.isEmpty && (writes.count == 1 || !writes.contains(where: \.isInRoutine))
    arbiters = writes.filter { $0.kind == .insert }.map(\.search)
    let computed =
      changes.flatMap(\.computed) + table.types.indices.filter { table.columns[$0].isGenerated }
    for column in table.types.indices {
      let isGiven = writes.contains { $0.columns.contains(column) }
      let inserts = writes.filter { !isGiven && $0.kind == .insert }
      let origins = Set(inserts.map { $0.generated[column] ?? table.generator(of: column) })
      if origins == [.random] { random.insert(column) }
      let isDrawn =
        isLogged && !table.isReference(column)
        && logged.allSatisfy { entry, rows in
          // A number that equals the row's drawn key needs a draw of its own.
          rows.allSatisfy { row in
            entry.draws.count { $0.isQueried && table.text(of: row, column) == "\($0.value)" }
              > (table.key == [column] || table.isCounted(column) || table.key.count > 1
                || !table.hasPrimaryKey
                || table.text(of: row, table.key[0]) != table.text(of: row, column) ? 0 : 1)
          }
        }
      if origins == [.sequence] || isDrawn { counted.insert(column) }
      let isOmitted =
        origins == [.other] && table.columns[column].defaultValue == nil
        && !computed.contains(column) && table.types[column].domain == nil
      if isOmitted
        || isLogged && !computed.contains(column)
          && logged.allSatisfy({ $0.rows.allSatisfy { $0[column].isNull } })
      {
        null.insert(column)
      }
    }
    newParents = replay.statements.references.filter { key in
      isLogged && key.table == index && created.contains(key.parent)
        && logged.allSatisfy { entry, rows in
          let parents = Set(entry.insertedRows(of: key.parent).map { $0[key.parentColumns] })
          return rows.allSatisfy { parents.contains($0[key.columns]) }
        }
    }
  }
}
