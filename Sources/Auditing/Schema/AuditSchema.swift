// The user's schema as an audit needs it. PostgreSQL's runs in its own dialect, and the others in SQLite's.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import Simulation
import Support

/// A part of the schema that the model lacks.
package struct AuditOmission: Sendable {
  package let line: Int
  package let column: Int
  package let kind: String
  package let name: String
  package let reason: String
  package let affectsBehavior: Bool
  /// The table that it belongs to.
  package let table: Int?

  /// Other omissions change values, but not what the regions do with them.
  var canHideHazard: Bool {
    let rules: Set<String> = [
      "trigger", "check", "unique", "primary key", "foreign key", "exclusion", "rule", "statement",
      "table", "constraint", "column", "inheritance",
    ]
    // The tests bring their own rows.
    let addsRows: Bool =
      kind == "statement" && ["insert ", "replace ", "copy "].contains(where: name.hasPrefix)
    return affectsBehavior && rules.contains(kind) && !addsRows
  }
}

/// A trigger, with the text of its body.
struct AuditTrigger: Sendable {
  let name: String
  let table: String
  let sql: String
  let events: [Syntax.Write.Kind]
  /// Whether it also fires for replicated changes.
  var firesOnApply: Bool = false
}

/// A schema with the tree of its DDL.
package final class AuditSchema: Sendable {
  private enum Engine {
    case postgreSQL(RunnableSchema)
    case sqlite(TranslatedSlices)
  }

  package let source: SchemaSource
  package let dialect: SQLDialect
  package let omissions: [AuditOmission]
  /// The schema as the user wrote it.
  let original: DeclaredSchema
  let tables: [AuditTable]
  let triggers: [AuditTrigger]
  /// For each table, the columns that foreign keys refer to.
  let referenced: [Set<Int>]
  /// For each table, the columns of its primary key, unique indexes and EXCLUDE constraints.
  let identifying: [Set<Int>]
  private let engine: Engine
  private let positions: [String: Int]

  package var tableNames: [String] { tables.map(\.name) }
  var runnable: RunnableSchema? { if case .postgreSQL(let schema) = engine { schema } else { nil } }

  /// - Parameter prefersPostgreSQL: Decides an ambiguous dialect, for a schema that comes with a log or a migration.
  package init(_ source: SchemaSource, prefersPostgreSQL: Bool = false) throws(AuditError) {
    let detected: SQLDialect = SQLDialect.detect(source.text)
    let dialect: SQLDialect = prefersPostgreSQL && detected == .sqlite ? .postgres : detected
    (self.source, self.dialect) = (source, dialect)
    var losses: [(line: Int, column: Int, loss: RunnableSchema.Loss)] = []
    do {
      let original: DeclaredSchema = try DeclaredSchema(Array(source.text.utf8), dialect: dialect)
      self.original = original
      var lines: SourceLines = SourceLines(original.source)
      if dialect == .postgres {
        let schema: RunnableSchema = try RunnableSchema(original)
        let declared: [DeclaredTable] = schema.model.tables.compactMap { table in
          schema.model.declared.table(Syntax.Name(parts: [table.name], offset: 0)).map {
            schema.model.declared.tables[$0]
          }
        }
        tables = zip(schema.model.tables, declared).map { AuditTable($0, $1, in: schema) }
        (engine, triggers) = (
          .postgreSQL(schema), declared.flatMap { Self.triggers(of: $0, in: schema) }
        )
        for loss in schema.losses.sorted(by: { $0.part.offset < $1.part.offset }) {
          let (line, column): (Int, Int) = lines.position(of: loss.part.offset)
          losses.append((line, column, loss))
        }
      } else {
        let database: UserDatabase = try UserDatabase(schema: source.text, isLenient: true)
        let stored: DeclaredSchema = try DeclaredSchema(stored: database.objects)
        tables = database.tables.enumerated().map {
          AuditTable($1, stored, at: $0, isTranslated: dialect == .mysql)
        }
        engine = .sqlite(TranslatedSlices(database, stored))
        triggers = database.objects.filter { $0.kind == "trigger" }.map { object in
          let keys: [String] = Lexeme.all(in: object.sql, dialect: .sqlite).map(\.key)
          let events: [Syntax.Write.Kind] = Array(keys.compactMap(Syntax.Write.Kind.init).prefix(1))
          return AuditTrigger(
            name: object.name, table: object.table, sql: object.sql, events: events)
        }
        losses = Self.losses(of: database, original)
      }
    } catch {
      throw source.error(
        (error as? UserDatabase.Failure)?.error ?? SQLError(error, in: source.text))
    }
    guard !tables.isEmpty else { throw source.error(SQLError("the schema creates no table")) }
    let positions: [String: Int] = Dictionary(
      tables.enumerated().map { (dialect.fold($1.name), $0) }
    ) { first, _ in first }
    self.positions = positions
    omissions = losses.map { line, column, loss in
      AuditOmission(
        line: line, column: column, kind: loss.part.kind, name: loss.part.name, reason: loss.reason,
        affectsBehavior: loss.affectsBehavior,
        table: loss.part.table.flatMap { positions[dialect.fold($0)] })
    }
    var referenced: [Set<Int>] = tables.map { _ in [] }
    for key in tables.flatMap(\.foreignKeys) { referenced[key.parent].formUnion(key.parentColumns) }
    self.referenced = referenced
    identifying = tables.map { table in
      Set(
        table.uniques.flatMap(table.columns(of:)) + table.exclusions.flatMap(\.columns)
          + (table.hasPrimaryKey ? table.key : []))
    }
  }

  private static func triggers(of table: DeclaredTable, in schema: RunnableSchema) -> [AuditTrigger]
  {
    table.triggers.map(\.syntax).filter { $0.mode != .disabled && !$0.events.isEmpty }.map {
      trigger in
      let body: String =
        trigger.function.flatMap { schema.model.declared.functions[$0.text]?.body?.text } ?? ""
      let head: [String] =
        trigger.columns.map(\.last.sqlName) + [trigger.condition.map(schema.definitions.text) ?? ""]
      return AuditTrigger(
        name: trigger.name.last, table: table.name, sql: (head + [body]).joined(separator: "\n"),
        events: trigger.events, firesOnApply: trigger.mode != .origin)
    }
  }

  /// An omission of a translation belongs to the table that has a part on its line, or whose definition surrounds it.
  private static func losses(of database: UserDatabase, _ original: DeclaredSchema)
    -> [(line: Int, column: Int, loss: RunnableSchema.Loss)]
  {
    var lines: SourceLines = SourceLines(original.source)
    let parts: [(offset: Int, table: String)] = original.tables.flatMap { table in
      var offsets: [Int] = [table.offset]
      offsets += table.columns.map(\.name.offset)
      offsets += table.constraints.map(\.offset)
      offsets += table.triggers.map(\.syntax.name.offset)
      return offsets.map { ($0, table.name) }
    }
    let starts: [(line: Int, table: String)] = parts.sorted { $0.offset < $1.offset }.map {
      (lines.position(of: $0.offset).line, $0.table)
    }
    return database.omissions.map { omission in
      let isLoose: Bool = ["statement", "function", "view", "table"].contains(omission.kind)
      let table: String? = isLoose ? nil : starts.last { $0.line <= omission.line }?.table
      let part = SchemaDefinitions.Part(
        kind: omission.kind, name: omission.name, offset: 0, table: table)
      return (omission.line, omission.column, (part, omission.reason, omission.affectsBehavior))
    }
  }

  /// Finds a table by its name, with or without `public.`.
  package func table(named name: String) -> Int? {
    positions[dialect.fold(name)]
      ?? (name.hasPrefix("public.") ? table(named: String(name.dropFirst(7))) : nil)
  }

  func tokens(_ sql: String) -> [Lexeme] {
    Lexeme.all(in: sql, dialect: runnable == nil ? .sqlite : .postgres)
  }

  /// The tables that some SQL mentions.
  func tables(in sql: String) -> [Int] { tables(named: tokens(sql).filter(\.isName).map(\.text)) }

  func tables(named names: [String]) -> [Int] {
    (names + zip(names, names.dropFirst()).map { "\($0).\($1)" }).compactMap {
      positions[dialect.fold($0)]
    }.distinct
  }

  /// The tables that a trigger's statements write.
  func writes(of trigger: AuditTrigger) -> [(table: Int, kind: Syntax.Write.Kind)] {
    let all: [Lexeme] = Array(tokens(trigger.sql).drop { $0.key != "begin" })
    return all.indices.compactMap { index in
      guard
        let kind = Syntax.Write.Kind(
          rawValue: all[index].key == "replace" ? "insert" : all[index].key),
        all[index - 1].key != "for", all[index - 1].key != "do"
      else { return nil }
      let rest: [String] = all[(index + 1)...].prefix(5).filter(\.isName).map(\.text)
      return tables(named: rest).first.map { ($0, kind) }
    }
  }

  /// Returns the DDL of some tables, with everything that they need.
  func slice(_ wanted: some Sequence<Int>, names: [String] = []) -> String {
    switch engine {
    case .postgreSQL(let schema): schema.slice(wanted, names: names)
    case .sqlite(let slices): slices.slice(wanted)
    }
  }

  var readsSettings: Bool {
    runnable?.definitions.all.contains { $0.sql.containsBytes(of: "current_setting") }
      ?? false
  }

  /// Whether a scenario accepts the user's text as it is.
  var isAcceptedAsWritten: Bool {
    runnable?.isOriginal ?? ((try? UserDatabase(schema: source.text)) != nil)
  }

  func trialEngine() throws(SQLError) -> any TrialEngine {
    switch engine {
    case .postgreSQL(let schema): PostgreSQLTrials(schema.model)
    case .sqlite(let slices): try SQLiteTrials(slices.database)
    }
  }

  /// Loads a slice with its rows.
  func database(_ slice: String, data: String, startTime: Int64?) throws -> UserDatabase {
    guard let runnable else { return try UserDatabase(schema: slice, data: data) }
    return try UserDatabase(runnable.model(of: slice), data: data, startTime: startTime)
  }

  /// The byte of the user's text that defines a table, or one of its constraints or triggers.
  func offset(
    of table: Int, _ kind: Syntax.Constraint.Kind? = nil, columns: [Int] = [],
    trigger: String? = nil
  ) -> Int {
    guard
      let own = original.table(Syntax.Name(parts: [tables[table].name], offset: 0)).map({
        original.tables[$0]
      })
    else { return 0 }
    let wanted: Set<Int> = Set(columns.compactMap { own.column(tables[table].columns[$0].name) })
    let constraint: Syntax.Constraint? = own.constraints.first {
      $0.kind == kind
        && Set(own.columns(in: kind == .check ? $0.expressions : $0.terms.map(\.expression)))
          == wanted
    }
    return constraint?.offset ?? own.triggers.first { $0.syntax.name.last == trigger }?.syntax.name
      .offset ?? own.offset
  }
}

extension AuditTable {
  /// The columns that some SQL mentions. A generated column stands for the columns that it reads.
  func columns(in sql: String) -> [Int] {
    let tokens: [Lexeme] = Lexeme.all(in: sql, dialect: types.isEmpty ? .sqlite : .postgres)
    return stored(Set(tokens.filter(\.isName).compactMap { declared.column($0.text) }).sorted())
  }

  func columns(of unique: SQLTable.Unique) -> [Int] {
    unique.hasExpression
      ? columns(in: unique.terms.joined(separator: ", ")) : stored(unique.columns)
  }

  private func stored(_ columns: [Int]) -> [Int] {
    var (all, next): ([Int], Int) = (columns, 0)
    while next < all.count {
      let column: Int = all[next]
      next += 1
      guard column < declared.columns.count, let value = declared.columns[column].generated else {
        continue
      }
      for read in declared.columns(in: [value]) where !all.contains(read) { all.append(read) }
    }
    return all.filter { !layout.columns[$0].isGenerated }
  }
}
