// Makes the racing calls take turns. The candidates lock, in this order:
//
//   1. the rows that were read, first alone and then with the rows that are written;
//   2. a parent row that the calls share, because a search that finds no row has none to lock;
//   3. their shared key, with an advisory lock;
//   4. a constant.
//
// Under PostgreSQL's rules a row gets `FOR NO KEY UPDATE`, because `FOR UPDATE` deadlocks with the checks of foreign keys.

import SQLSyntax
import Simulation

/// The locks that could protect some stale reads.
struct Locks {
  /// Some columns of a table, whose values the racing calls share.
  private struct SharedKey: Hashable {
    let table: Int
    let terms: [String]
  }

  /// The columns of a stale read that name a row of another table, and the key of that row.
  private struct ParentLink: Hashable {
    let child: SharedKey
    let parent: SharedKey
  }

  private let staleReads: [DependentSteps]
  private let race: Race

  init(for staleReads: [DependentSteps], in race: Race) {
    self.staleReads = staleReads
    self.race = race
  }

  var repairs: [RepairParts] {
    guard let control = race.control, !staleReads.isEmpty else { return [] }
    let onRows: [RepairParts] =
      [rowLocks(by: rowLock), rowLocks(by: lockWithWrittenRows)] + parents.map(parentLocks)
    return onRows + (control == .postgresql ? sharedKeys.map(advisoryLocks) + [constantLocks] : [])
  }

  private var clause: String { race.control == .postgresql ? "FOR NO KEY UPDATE" : "FOR UPDATE" }

  // MARK: The rows that were read

  /// - Parameter lock: Returns the lock for the reads of one table in one entry.
  private func rowLocks(by lock: ([DependentSteps]) -> RepairPart?) -> RepairParts {
    let lockable: [DependentSteps] = staleReads.filter { stale in
      let canMissNewRow: Bool =
        stale.read.rowKey == nil && !stale.read.canLockRows
        && race.writes(of: stale.read.tablePosition).contains { $0.access.write?.kind == .insert }
      return stale.read.write == nil && !canMissNewRow
    }
    return lockable.grouped { "\($0.outline.name) \($0.read.tablePosition)" }.compactMap(lock)
  }

  private func rowLock(of group: [DependentSteps]) -> RepairPart? {
    let outline: RequestOutline = group[0].outline
    let first: TableAccess = group[0].read
    let keys: [[TableAccess.Equality]?] = (group.map(\.read.rowKey) + Self.updatedRows(of: group))
      .distinct
    let rows: [[TableAccess.Equality]] = keys.compactMap(\.self)
    let knowsSeveralRows: Bool =
      rows.count > 1 && rows.count == keys.count
      && outline.areSet(rows.joined().flatMap(\.variables), before: first.step)
    let edits: [TextEdit]
    if knowsSeveralRows {
      edits = lock(first, where: Self.condition(selecting: rows), in: outline)
    } else {
      edits = group.map(\.read).flatMap { read in
        read.canLockRows
          ? addingClause(to: read, in: outline) : lock(read, where: read.rowFilter, in: outline)
      }
    }
    let noun: String = knowsSeveralRows || !first.canLockRows ? "rows" : "row"
    return part("lock the \(noun) that \(outline.name) reads", outline, edits)
  }

  /// Calls that each lock the other rows, and then write their own, deadlock. One statement must lock both.
  private func lockWithWrittenRows(of group: [DependentSteps]) -> RepairPart? {
    let (outline, first): (RequestOutline, TableAccess) = (group[0].outline, group[0].read)
    let written: [[TableAccess.Equality]] = Self.updatedRows(of: group)
    guard group.count == 1, first.rowKey == nil, !first.rowFilter.isEmpty, !written.isEmpty,
      outline.areSet(written.joined().flatMap(\.variables), before: first.step)
    else { return rowLock(of: group) }
    let condition: String = "(\(first.rowFilter)) OR \(Self.condition(selecting: written))"
    return part(
      "lock the rows that \(outline.name) reads and writes", outline,
      lock(first, where: condition, in: outline))
  }

  /// Returns the keys of the rows that a call updates or deletes because of its reads of the same table.
  private static func updatedRows(of group: [DependentSteps]) -> [[TableAccess.Equality]] {
    group.flatMap(\.writes).filter {
      $0.tablePosition == group[0].read.tablePosition && $0.write?.kind != .insert
    }.compactMap(\.rowKey).distinct
  }

  /// Returns the edit that locks some rows before a read. The order of their keys prevents a deadlock.
  private func lock(_ read: TableAccess, where condition: String, in outline: RequestOutline)
    -> [TextEdit]
  {
    guard !condition.isEmpty, !read.keyTerms.isEmpty else { return [] }
    let order: String = read.keyTerms.joined(separator: ", ")
    return outline.inserting(
      "SELECT 1 FROM \(read.tableName) WHERE \(condition) ORDER BY \(order) \(clause)",
      before: read.step)
  }

  /// Returns the edit that makes a query lock its rows. There is none if it already does.
  private func addingClause(to read: TableAccess, in outline: RequestOutline) -> [TextEdit] {
    let step: RequestOutline.Step = outline.steps[read.step]
    let isJoin: Bool = read.query.tableNames.count > 1
    let own: String = clause + (isJoin ? " OF \(read.qualifier.sqlName)" : "")
    let isExclusive: Bool = read.query.locks.contains { $0.mode.conflicts(with: .forShare) }
    guard !isExclusive else { return [] }
    guard !read.query.locks.isEmpty, let shared = step.tokens.last(where: { $0.key == "for" })
    else { return [TextEdit(inserting: " " + own, at: step.range.upperBound)] }
    return [TextEdit(replacing: shared.offset..<step.range.upperBound, with: own)]
  }

  private static func condition(selecting rows: [[TableAccess.Equality]]) -> String {
    let hasOneTerm: Bool = rows.joined().map(\.term).distinct.count == 1
    guard hasOneTerm, rows.count > 1 else {
      return rows.map { "(\($0.sql))" }.joined(separator: " OR ")
    }
    return "\(rows[0][0].term) IN (\(rows.map { $0[0].value }.joined(separator: ", ")))"
  }

  // MARK: Parent rows

  private var parents: [ParentLink] {
    staleReads.flatMap { stale in
      (declaredParents(of: stale.read) + queriedParents(before: stale)).filter {
        stale.read.equalities(of: $0.child.terms) != nil
      }
    }.distinct
  }

  private func declaredParents(of read: TableAccess) -> [ParentLink] {
    read.table.foreignKeys.map {
      ParentLink(
        child: key($0.columns, of: read.tablePosition), parent: key($0.parentColumns, of: $0.parent)
      )
    }
  }

  /// Without a foreign key, a parent is a row that an earlier query has selected by the same value.
  private func queriedParents(before stale: DependentSteps) -> [ParentLink] {
    let read: TableAccess = stale.read
    let earlier: [TableAccess] = stale.outline.reads.filter {
      $0.step < read.step && $0.tablePosition != read.tablePosition
    }
    return earlier.compactMap { other in
      guard let row = other.rowKey, row.count == 1,
        let own = read.searchKeys.first(where: { $0.value == row[0].value })
      else { return nil }
      return ParentLink(
        child: SharedKey(table: read.tablePosition, terms: [own.term]),
        parent: SharedKey(table: other.tablePosition, terms: [row[0].term]))
    }
  }

  private func key(_ columns: [Int], of table: Int) -> SharedKey {
    SharedKey(table: table, terms: columns.map { race.tables[table].columns[$0].name.sqlName })
  }

  private func parentLocks(_ link: ParentLink) -> RepairParts {
    let parent: SharedKey = link.parent
    let name: String = race.tables[parent.table].name
    return race.outlines.compactMap { outline in
      guard let (values, step) = firstUse(of: [link.child, parent], in: outline) else { return nil }
      let row: [TableAccess.Equality] = zip(parent.terms, values).map {
        TableAccess.Equality(term: $0, value: $1.value, variables: $1.variables)
      }
      let earlierQuery: TableAccess? = outline.reads.last {
        let readsParent: Bool = $0.tablePosition == parent.table && $0.rowKey == row
        let isInSameTransaction: Bool =
          outline.steps[$0.step].transaction == outline.steps[step].transaction
        return readsParent && isInSameTransaction && $0.step <= step && $0.canLockRows
      }
      let edits: [TextEdit] =
        earlierQuery.map { addingClause(to: $0, in: outline) }
        ?? outline.inserting(
          "SELECT 1 FROM \(name.sqlPath) WHERE \(row.sql) \(clause)", before: step)
      return part("lock the row of \(name) in \(outline.name)", outline, edits)
    }
  }

  // MARK: Advisory locks

  /// All equalities of each stale read together, and then each by itself.
  private var sharedKeys: [SharedKey] {
    staleReads.map(\.read).flatMap { read -> [SharedKey] in
      let terms: [String] = read.searchKeys.map(\.term).distinct
      return ([terms] + terms.map { [$0] }).map { SharedKey(table: read.tablePosition, terms: $0) }
    }.filter { !$0.terms.isEmpty }.distinct
  }

  private func advisoryLocks(on key: SharedKey) -> RepairParts {
    let table: SQLTable = race.tables[key.table]
    let column: SQLTable.Column? =
      key.terms.count == 1 ? table.columns.first { $0.name.sqlName == key.terms[0] } : nil
    return race.outlines.compactMap { outline in
      guard let (equalities, step) = firstUse(of: [key], in: outline) else { return nil }
      let values: String = equalities.map(\.value).joined(separator: ", ")
      let number: String = column?.type == "INT" ? values : "hashtext(concat(\(values)))"
      return part(
        "lock the \(key.terms.joined(separator: " and ")) in \(outline.name)", outline,
        outline.inserting("SELECT pg_advisory_xact_lock(\(number))", before: step))
    }
  }

  private var constantLocks: RepairParts {
    let tables: [Int] = staleReads.map(\.read.tablePosition)
    return race.outlines.compactMap { outline in
      guard let first = outline.accesses.first(where: { tables.contains($0.tablePosition) })
      else { return nil }
      return part(
        "let all calls of \(outline.name) take turns", outline,
        outline.inserting("SELECT pg_advisory_xact_lock(1)", before: first.step))
    }
  }

  // MARK: Places

  /// Returns the values that an entry gives to one of some keys, and the step before which it must lock them.
  private func firstUse(of keys: [SharedKey], in outline: RequestOutline)
    -> (values: [TableAccess.Equality], step: Int)?
  {
    let firstStaleStep: Int? = staleReads.first { $0.outline.name == outline.name }?.read.step
    for key in keys {
      for access in outline.accesses where access.tablePosition == key.table {
        guard let values = access.equalities(of: key.terms) else { continue }
        // The lock must precede the stale read, if its values are known by then.
        if let firstStaleStep, outline.areSet(values.flatMap(\.variables), before: firstStaleStep) {
          return (values, firstStaleStep)
        }
        return (values, access.step)
      }
    }
    return nil
  }

  private func part(_ summary: String, _ outline: RequestOutline, _ edits: [TextEdit])
    -> RepairPart?
  {
    edits.isEmpty ? nil : RepairPart(summary: summary, entry: outline.name, edits: edits)
  }
}

extension RequestOutline {
  /// Returns the edit that adds a statement before a step. There is none before `ELSIF`.
  func inserting(_ sql: String, before step: Int) -> [TextEdit] {
    var start: Int? = steps[step].range.lowerBound
    if case .branch = steps[step].role { start = start.flatMap(text.startOfBranch) }
    return start.map { [text.inserting(sql, before: $0)] } ?? []
  }
}

extension TableAccess {
  /// A condition that selects at least the rows of this access. Search keys come first, because a concurrent write could change other terms.
  fileprivate var rowFilter: String {
    searchKeys.isEmpty ? conditions.map(unqualified).joined(separator: " AND ") : searchKeys.sql
  }
}

extension [TableAccess.Equality] {
  fileprivate var sql: String { map { "\($0.term) = \($0.value)" }.joined(separator: " AND ") }
}
