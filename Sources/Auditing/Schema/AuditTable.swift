// A table as the audit writes to it: its layout, and SQL for its rows.

import Histories
import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation

/// Values by column. A column without a value gets its default.
typealias SampleRow = [Int: Datum]

/// A table whose expressions are in the dialect of the audit's scenarios.
@dynamicMemberLookup struct AuditTable: Sendable {
  /// An EXCLUDE constraint.
  struct Exclusion: Sendable {
    let subject: String
    let columns: [Int]
    let predicate: String?
  }

  private(set) var layout: SQLTable
  let declared: DeclaredTable
  let sqlName: String
  /// The CHECK constraints that the user wrote. `layout.checks` also has those of types and partitions.
  private(set) var ownChecks: [String] = []
  private(set) var exclusions: [Exclusion] = []
  /// The type of each column. It is empty in SQLite's dialect.
  private(set) var types: [SQLType] = []

  var columns: [SQLTable.Column] { layout.columns }

  subscript<Value>(dynamicMember path: KeyPath<SQLTable, Value>) -> Value { layout[keyPath: path] }

  /// A table in SQLite's dialect. A translation writes the checks of types into the columns.
  init(_ layout: SQLTable, _ stored: DeclaredSchema, at index: Int, isTranslated: Bool) {
    (self.layout, declared, sqlName) = (layout, stored.tables[index], layout.name.quotedName)
    ownChecks = declared.constraints.filter { $0.kind == .check && !(isTranslated && $0.isInline) }
      .compactMap(\.condition).map(stored.text)
  }

  /// A table in PostgreSQL's dialect.
  init(_ model: TableModel, _ declared: DeclaredTable, in schema: RunnableSchema) {
    (layout, self.declared, sqlName) = (SQLTable(model), declared, model.name.sqlPath)
    types = model.columns.map(\.type)
    let text: (Syntax.Expression) -> String = schema.definitions.text
    layout.checks = declared.partitionCondition.map { ["(\($0)) IS TRUE"] } ?? []
    for (index, column) in declared.columns.enumerated() {
      var own: SQLTable.Column = SQLTable.Column(
        name: column.name.last, type: types[index].sampleType)
      (own.isNotNull, own.isGenerated) = (model.columns[index].isNotNull, column.generated != nil)
      own.defaultValue =
        column.sequence.map { "nextval(\($0.sqlPath.sqlString))" } ?? column.defaultValue.map(text)
      if case .domain(let base, let checks)? = schema.model.declared.types[column.type.name] {
        own.isNotNull = own.isNotNull || base.isNotNull
        layout.checks += checks.compactMap(\.condition).map { condition in
          var renamed: Syntax.Expression = condition
          renamed.rewrite { if case .column = $0 { $0 = .column([column.name.last]) } }
          return text(renamed)
        }
      }
      layout.columns[index] = own
    }
    layout.uniques = []
    for constraint in declared.constraints {
      let condition: String? = constraint.condition.map(text)
      if constraint.kind == .check, let condition {
        layout.checks.append(condition)
        if constraint.name != SchemaDefinitions.boundsName { ownChecks.append(condition) }
      } else if constraint.kind == .exclusion {
        exclusions.append(
          Exclusion(
            subject: "EXCLUDE \(schema.definitions.body(of: constraint))",
            columns: declared.columns(in: constraint.terms.map(\.expression)), predicate: condition)
        )
      } else if constraint.kind == .unique
        || constraint.kind == .primaryKey && !layout.hasPrimaryKey
      {
        var unique: SQLTable.Unique = SQLTable.Unique()
        unique.columns = constraint.columnNames.compactMap(declared.column)
        unique.terms =
          unique.columns.count == constraint.terms.count
          ? constraint.columnNames : constraint.terms.map { text($0.expression) }
        (unique.predicate, unique.isDeferrable) = (condition, constraint.isDeferrable)
        layout.uniques.append(unique)
      }
    }
  }

  func isReference(_ column: Int) -> Bool {
    layout.foreignKeys.contains { $0.columns.contains(column) }
  }

  func names(_ positions: [Int]) -> String {
    positions.map { layout.columns[$0].name }.joined(separator: ", ")
  }

  func sqlName(of column: Int) -> String {
    types.isEmpty ? layout.columns[column].name.quotedName : layout.columns[column].name.sqlName
  }

  /// How two inserts get their keys, and the key columns that the database fills.
  var keySource: (race: AuditCase.Race, generated: [Int]) {
    guard layout.hasPrimaryKey else { return (.inserts, []) }
    let own: [Int] = layout.key.filter { !isReference($0) }
    let (random, counted): ([Int], [Int]) = (own.filter(isRandom), own.filter(isCounted))
    // Without a default, a UUID in a composite key can come from another table or service.
    if !random.isEmpty
      || layout.key.count == 1 && own.contains(where: { layout.columns[$0].type.contains("UUID") })
    {
      return (.randomKeys, random)
    }
    if types.isEmpty, layout.keyIsRowID, !own.isEmpty { return (.countedKeys, own) }
    return counted.isEmpty ? (.sameKey, []) : (.countedKeys, counted)
  }

  func isRandom(_ column: Int) -> Bool {
    let text: String = layout.columns[column].defaultValue?.lowercased() ?? ""
    return text.contains("(") && !isCounted(column)
      && ["uuid", "random"].contains(where: text.contains)
      && !text.hasPrefix("'")
  }

  func isCounted(_ column: Int) -> Bool {
    layout.columns[column].defaultValue?.lowercased().contains("nextval(") ?? false
  }

  // MARK: Statements

  func insertion(of row: SampleRow) -> String { insertion(ofSQL: row.mapValues(\.literal)) }

  func insertion(ofSQL row: [Int: String]) -> String {
    guard !row.isEmpty else { return "INSERT INTO \(sqlName) DEFAULT VALUES" }
    let sorted: [(key: Int, value: String)] = row.sorted { $0.key < $1.key }
    let overrides: Bool =
      !types.isEmpty && row.keys.contains { declared.columns[$0].identity?.isAlways == true }
    return "INSERT INTO \(sqlName) (\(sorted.map { sqlName(of: $0.key) }.joined(separator: ", "))) "
      + "\(overrides ? "OVERRIDING SYSTEM VALUE " : "")VALUES (\(sorted.map(\.value).joined(separator: ", ")))"
  }

  /// The condition that selects a row: by its key, or else by all its known values.
  func selection(of row: SampleRow) -> String {
    let known: [Int] = row.keys.sorted().filter { types.isEmpty || types[$0].kind.isComparable }
    let terms: [String] = (layout.hasPrimaryKey ? layout.key : known).map {
      condition($0, is: row[$0] ?? .null)
    }
    return terms.isEmpty ? "true" : terms.joined(separator: " AND ")
  }

  func condition(_ column: Int, is value: Datum) -> String {
    "\(sqlName(of: column)) \(value.isNull ? "IS" : "=") \(value.literal)"
  }

  func update(of row: SampleRow, _ column: Int, to sql: String) -> String {
    "UPDATE \(sqlName) SET \(sqlName(of: column)) = \(sql) WHERE \(selection(of: row))"
  }

  func deletion(of row: SampleRow) -> String {
    "DELETE FROM \(sqlName) WHERE \(selection(of: row))"
  }
}

extension SampleRow {
  func setting(_ column: Int, to value: Datum) -> SampleRow { merging([column: value]) { $1 } }

  func only(_ columns: some Collection<Int>) -> SampleRow { filter { columns.contains($0.key) } }
}
