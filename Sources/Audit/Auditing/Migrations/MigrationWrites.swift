// The writes under which a migration is rolled out: generated ones, and those of a log.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Support

/// Initial rows, and at most one transaction of the application. A second one runs in another region at the same time.
struct MigrationWrite: Sendable {
  /// A position among the affected tables.
  let table: Int
  var experiment: Experiment
  /// Whether it is written for the schema after the migration. Its rows are then inserted just before it.
  var isNew: Bool = false
  /// Whether the application must switch to it as soon as its region is migrated, because the old write fails there.
  var isRequired: Bool = false
  /// Whether the steps that restrict writers name the table that it writes.
  var isGuarded: Bool = true
  /// For a logged transaction, its first line and its statements without values.
  var logged: (line: Int, shape: String)?
}

/// Collects the writes to each affected table.
struct MigrationWrites {
  private(set) var all: [MigrationWrite] = []
  /// For each table, what could not be generated.
  private(set) var blindSpots: [(table: Int, spot: BlindSpot)] = []
  private let schema: MigratedSchema
  private let (old, new): (Fixture, Fixture)

  /// - Parameter log: The variants of the logged transactions.
  init(_ schema: MigratedSchema, log: [TypeProfile]?) throws {
    self.schema = schema
    (old, new) = try schema.fixtures()
    let accesses: Set<Access>? = log.map { Set($0.flatMap(\.accesses)) }
    for (position, table) in schema.tables.enumerated() {
      for type in log ?? [] { addLogged(type, to: position) }
      let logged = accesses.map { Set($0.filter { $0.table == table.before }.map(\.kind)) }
      do {
        let failing = try addOldWrites(to: position, logged: logged)
        if logged?.isEmpty != true || table.before == nil {
          try addNewWrites(to: position, replacing: failing)
        }
      } catch { blindSpots.append((position, BlindSpot(.always, error.reason))) }
    }
    all = all.grouped(by: \.table).flatMap {
      $0.distinct { $0.isNew ? [nil, $0.experiment] : [$0.experiment] }
    }
  }

  private mutating func add(
    _ experiments: [Experiment?], to table: Int, isNew: Bool = false, isRequired: Bool = false
  ) {
    for case let experiment? in experiments {
      all.append(
        MigrationWrite(
          table: table, experiment: experiment, isNew: isNew, isRequired: isRequired,
          isGuarded: isNew || experiment.written.allSatisfy(schema.guarded.contains)))
    }
  }

  private mutating func add(_ results: [Result<Experiment, BlindSpot>], to table: Int, isNew: Bool)
  {
    for result in results {
      do { add([try result.get()], to: table, isNew: isNew) } catch {
        blindSpots.append((table, error))
      }
    }
  }

  /// Returns the kinds of write that fail in a migrated region.
  ///
  /// - Parameter logged: The kinds of write that a log makes to the table. Nil without a log.
  private mutating func addOldWrites(to position: Int, logged: Set<Syntax.Write.Kind>?)
    throws(Untestable) -> [Syntax.Write.Kind]
  {
    let table = schema.tables[position]
    let changes = schema.statements(on: table).filter(\.changesRows)
    // A guarded insert may act only on an empty table.
    if !changes.isEmpty || schema.mustBeEmpty(table) {
      add([Experiment(tables: [], data: [], dataTables: [], transactions: [])], to: position)
    }
    guard table.before != nil else { return [] }
    let difference = TableDifference(of: table, in: schema, isNew: false, old, other: new)
    let inserts = try difference.inserts()
    let own = try difference.changes()
    add(
      logged == nil
        ? inserts + [own.update, own.delete, own.stored] + difference.parentDeletes()
        : [own.stored], to: position)
    if logged == nil { add(difference.violatingInserts(), to: position, isNew: false) }
    // A logged transaction need not meet the values that the migration converts or changes, although others of its type would.
    if logged?.isEmpty != true {
      add(difference.insertsForExpressions(), to: position, isNew: false)
    }
    for statement in changes {
      for filled in [[], statement.names] {
        let own = try? difference.changes(where: statement.conditions, filling: filled)
        if logged?.contains(.update) != false { add([own?.update], to: position) }
        if logged?.contains(.delete) != false { add([own?.delete], to: position) }
        add([own?.stored], to: position)
      }
    }
    let plainest: [(Syntax.Write.Kind, Experiment?)] = [
      (.insert, inserts[0]), (.update, own.update), (.delete, own.delete),
    ]
    return plainest.filter { kind, write in
      // An update or a delete is tried without its row, which has the old columns.
      write.map { !new.accepts($0.transactions, on: kind == .insert ? $0.data : []) } ?? false
    }.map(\.0)
  }

  private mutating func addNewWrites(to position: Int, replacing failing: [Syntax.Write.Kind])
    throws(Untestable)
  {
    let table = schema.tables[position]
    guard let index = table.after else { return }
    let difference = TableDifference(of: table, in: schema, isNew: true, new, other: old)
    let own = try difference.changes()
    add(try difference.inserts(), to: position, isNew: true, isRequired: failing.contains(.insert))
    add([own.update], to: position, isNew: true, isRequired: failing.contains(.update))
    if own.update == nil || failing.contains(.delete) {
      add([own.delete], to: position, isNew: true, isRequired: failing.contains(.delete))
    }
    add(
      difference.violatingInserts() + difference.insertsForExpressions(), to: position, isNew: true)
    if schema.after.tables[index].keySource.race == .countedKeys,
      schema.statements.contains(where: { !$0.effect.restarted.isEmpty })
    {
      add([difference.rivalInserts()], to: position, isNew: true)
    }
  }

  // MARK: Logs

  /// Takes the first and the last transaction of a type, and the first one whose rows the new schema rejects.
  private mutating func addLogged(_ type: TypeProfile, to position: Int) {
    let index = schema.tables[position].before
    let entries = type.entries.filter { $0.changes.contains { $0.table == index } }
    let rejected = entries.first {
      $0.changes.contains { $0.table == index && $0.after != nil && isRejected($0.row, position) }
    }
    for case let entry? in [entries.first, entries.dropFirst().last, rejected] {
      let line = entry.transaction.line
      guard let trace = type.replay.trace(of: entry, guesses: false) else {
        let reason = "the transaction in line \(line) of the log cannot be run by itself"
        blindSpots.append((position, BlindSpot(.always, reason)))
        continue
      }
      let sequences = entry.draws.map(\.sequence.name).distinct
      let alone = Candidate([trace], at: [entry.version], trace.visited, sequences, type.replay)
      all.append(
        MigrationWrite(
          table: position, experiment: alone.experiment, logged: (line, type.shapes.sqlScript)))
    }
  }

  private func isRejected(_ row: [SQLValue], _ position: Int) -> Bool {
    let table = schema.tables[position]
    guard let (before, after) = schema.states(of: table), let target = table.after else {
      return false
    }
    var converted: SampleRow = [:]
    for column in after.types.indices {
      guard let own = before.declared.column(after.columns[column].name) else { continue }
      let value = before.text(of: row, own).map(Datum.text) ?? .null
      if value.isNull
        ? after.columns[column].isNotNull
        : before.types[own] != after.types[column] && after.types[column].accepting(value) == nil
      {
        return true
      }
      converted[column] = value
    }
    return after.checks != before.checks && !new.solver.isValid(converted, in: target)
  }
}

extension MigrationStatement {
  /// The terms of each `WHERE` in a change of rows, without the qualifiers of their columns.
  var conditions: [Clause] {
    guard case .rows(let query?) = role else { return [] }
    return query.nodes.flatMap { node -> [Syntax.Expression] in
      switch node.body {
      case .write(let write) where write.kind != .insert: write.condition?.conjuncts ?? []
      case .select(let select): select.condition?.conjuncts ?? []
      default: []
      }
    }.map { term in
      var plain = term
      plain.rewrite { if case .column(let path) = $0 { $0 = .column(path.suffix(1)) } }
      return Clause(plain)
    }
  }
}
