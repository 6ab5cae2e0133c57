// What one statement of a migration does to the whole schema, as far as slices and procedures need to know it.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import Support

struct StatementEffect: Sendable {
  /// The names of the objects that it changes, without their schemas. For a change of rows, also the tables that it reads.
  private(set) var subjects: [String] = []
  /// The offsets of the tables that it alters or writes. An offset identifies a table across a renaming.
  private(set) var tables: [Int] = []
  /// The tables that it drops without `CASCADE`.
  private(set) var dropped: [DeclaredTable] = []
  /// The offsets of the sequences that it creates or restarts.
  private(set) var restarted: [Int] = []
  /// The views that may use a column which it drops or gives another type.
  private(set) var dependentViews: [String] = []
  /// Its bytes in the text of the schema after the migration.
  private(set) var bytes: Range<Int> = 0..<0

  init() {}

  init(of definition: Syntax.Definition, from old: DeclaredSchema, to new: DeclaredSchema) {
    bytes = old.source.count..<new.source.count
    let names = Self.objects(of: definition)
    let owners: [DeclaredTable] =
      switch definition {
      case .renameIndex, .drop("index", _, _, _, _):
        old.tables.filter { table in names.contains { table.constraint($0.last) != nil } }
      default: names.compactMap { old.table($0) }.map { old.tables[$0] }
      }
    let sequences = old.sequences.filter { sequence in names.contains { $0.text == sequence.name } }
    tables = owners.map(\.offset)
    subjects =
      (names.map(\.last) + definition.newTables + owners.map(\.name)
      + sequences.compactMap(\.owner?.table)).map(SchemaDefinitions.plain)
    if case .alterType(_, .rename(let name)) = definition { subjects.append(name) }
    if case .drop("table", _, _, _, cascades: false) = definition { dropped = owners }
    restarted = new.sequences.filter {
      bytes.contains($0.offset) || definition.options(of: $0)?.restart != nil
    }.map(\.offset)
    for action in definition.actions {
      switch action {
      case .alterColumn(let column, .setType), .dropColumn(let column, _):
        dependentViews += old.views.filter { view in
          owners.contains { view.syntax.mayUse(column.last, of: $0) }
        }.map(\.name)
      default: break
      }
    }
  }

  /// - Throws: `SQLFailure` if the statement does not fit the schema, or writes no table.
  init(ofRows sql: String, in model: DatabaseSchema) throws {
    let usage = try PreparedTransaction(Array(sql.utf8), parameters: [], model).usage
    guard !usage.writes.isEmpty else {
      throw SQLFailure("only DDL, INSERT, UPDATE, DELETE and TRUNCATE are modeled")
    }
    // A write to a child can meet the deletion of its parent.
    let emptied = usage.writes.filter { $0.kind == .delete }.map(\.table)
    let children = model.tables.filter { $0.foreignKeys.contains { emptied.contains($0.parent) } }
    let triggered = usage.writes.flatMap { model.tables[$0.table].triggerUsages }.flatMap(\.writes)
    let used = (usage.tables + triggered.map(\.table)).map { model.tables[$0] }
    tables = usage.writes.map { model.tables[$0.table].offset }.distinct
    subjects = (used + children).map { SchemaDefinitions.plain($0.name) }
    bytes = model.declared.source.count..<model.declared.source.count
  }

  private static func objects(of definition: Syntax.Definition) -> [Syntax.Name] {
    switch definition {
    case .createTable(let name, _, _), .alterTable(let name, _, _), .createIndex(let name, _, _),
      .renameIndex(let name, _, _), .createSequence(let name, _, _), .alterSequence(let name, _),
      .createEnum(let name, _), .createDomain(let name, _, _), .alterType(let name, _),
      .createFunction(let name, _), .createTrigger(let name, _), .createView(let name, _),
      .replicationSet(_, let name, _):
      [name]
    case .renameTables(let pairs): pairs.flatMap { [$0, $1] }
    case .publication(let name, let change):
      change.tables + (change.verb == .create ? [Syntax.Name(name)] : [])
    case .unlessDuplicate(let inner): objects(of: inner)
    case .other(let caveat, let table): [table ?? Syntax.Name(caveat.name)]
    case .drop(_, let names, let table, _, _): table.map { [$0] } ?? names
    }
  }
}

extension Syntax.View {
  fileprivate func mayUse(_ column: String, of table: DeclaredTable) -> Bool {
    names.contains(SchemaDefinitions.plain(table.name).lowercased())
      && (names.contains(column.lowercased())
        || (try? query.get().nodes.contains(where: \.selectsStar)) != false)
  }
}
