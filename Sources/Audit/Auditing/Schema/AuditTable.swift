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
    let equalColumns: [Int]
    let predicate: Clause?
    /// The conditions under which terms such as `tsrange(starts, ends)` are not empty.
    let orderedBounds: [Clause]
  }

  private(set) var layout: SQLTable
  let declared: DeclaredTable
  let sqlName: String
  /// All its CHECK constraints, also those of types and partitions, and those of them that the user wrote.
  private(set) var checks: [Clause] = []
  private(set) var ownChecks: [(clause: Clause, subject: String)] = []
  /// The terms and the conditions of its unique indexes, by their text in `layout`.
  private var clauses: [String: Clause] = [:]
  private(set) var exclusions: [Exclusion] = []
  /// The type of each column. It is empty in SQLite's dialect.
  private(set) var types: [SQLType] = []

  /// Where the default of each column comes from.
  private(set) var origins: [TableModel.ColumnModel.Origin] = []
  var columns: [SQLTable.Column] { layout.columns }

  subscript<Value>(dynamicMember path: KeyPath<SQLTable, Value>) -> Value { layout[keyPath: path] }

  /// A table in SQLite's dialect. A translation writes the checks of types into the columns.
  init(_ layout: SQLTable, _ stored: DeclaredSchema, at index: Int, isTranslated: Bool) {
    (self.layout, declared, sqlName) = (layout, stored.tables[index], layout.name.quotedName)
    for constraint in declared.constraints {
      add(constraint, isOwn: !(isTranslated && constraint.isInline), text: stored.text)
    }
    origins = declared.columns.map(\.callsOfDefault).map { calls in
      calls.contains("nextval")
        ? .sequence
        : calls.contains { $0.hasPrefix("random") || $0.contains("uuid") } ? .random : .other
    }
  }

  /// A table in PostgreSQL's dialect.
  init(_ model: TableModel, _ declared: DeclaredTable, in schema: RunnableSchema) {
    (layout, self.declared, sqlName) = (SQLTable(model), declared, model.name.sqlPath)
    (types, origins) = (model.columns.map(\.type), model.columns.map(\.origin))
    let printer: DeclaredSchema.Printer = schema.model.declared.printer
    let text: (Syntax.Expression) -> String = printer.text
    checks = schema.model.declared.boundsCheck(of: declared).map { [Clause(text($0), $0)] } ?? []
    for (index, column) in declared.columns.enumerated() {
      var own: SQLTable.Column = SQLTable.Column(
        name: column.name.last, type: types[index].sampleType)
      (own.isNotNull, own.isGenerated) = (model.columns[index].isNotNull, column.generated != nil)
      own.defaultValue =
        column.sequence.map { "nextval(\($0.sqlPath.sqlString))" } ?? column.defaultValue.map(text)
      if case .domain(let base, let checks)? = schema.model.declared.types[column.type.name] {
        own.isNotNull = own.isNotNull || base.isNotNull
        self.checks += checks.compactMap(\.condition).map { condition in
          var renamed: Syntax.Expression = condition
          renamed.rewrite { if case .column = $0 { $0 = .column([column.name.last]) } }
          return Clause(text(renamed), renamed)
        }
      }
      layout.columns[index] = own
    }
    layout.uniques = []
    for constraint in declared.constraints {
      let condition: String? = constraint.condition.map(text)
      add(constraint, isOwn: constraint.name != SchemaDefinitions.boundsName, text: text)
      if constraint.kind == .exclusion {
        exclusions.append(
          Exclusion(
            subject: "EXCLUDE \(printer.body(of: constraint))",
            columns: declared.columns(in: constraint.terms.map(\.expression)),
            equalColumns: constraint.terms.filter { $0.operator == "=" }.compactMap {
              $0.expression.columnName.flatMap(declared.column)
            },
            predicate: condition.map(clause),
            orderedBounds: constraint.terms.map(\.expression).compactMap { term in
              guard case .call(let call) = term.kind, call.name.hasSuffix("range"),
                term.operands.count > 1
              else { return nil }
              let less = Syntax.Expression(.operation("<"), Array(term.operands.prefix(2)))
              return Clause(text(less), less)
            })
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

  private mutating func add(
    _ constraint: Syntax.Constraint, isOwn: Bool, text: (Syntax.Expression) -> String
  ) {
    for expression in constraint.terms.map(\.expression) + [constraint.condition].compactMap(\.self)
    {
      clauses[text(expression)] = Clause(text(expression), expression)
    }
    for term in constraint.terms where term.expression.range.isEmpty {
      // SQLite's layout writes a column like this if it stands beside an expression.
      let written: String =
        text(term.expression).quotedName + (term.collation.map { " COLLATE \($0)" } ?? "")
      clauses[written] = Clause(written, term.expression)
    }
    guard constraint.kind == .check, let condition = constraint.condition else { return }
    checks.append(Clause(text(condition), condition))
    guard isOwn else { return }
    // pg_dump puts a second pair around a condition, and the name of a test must not depend on that.
    var subject: Substring = text(condition)[...]
    for _ in 0..<condition.parentheses where subject.first == "(" && subject.last == ")" {
      subject = subject.dropFirst().dropLast().drop(while: \.isWhitespace)
      while subject.last?.isWhitespace == true { subject.removeLast() }
    }
    ownChecks.append((checks[checks.count - 1], "CHECK (\(subject))"))
  }

  /// Returns the clause of a term or a condition of `layout`.
  func clause(_ text: String) -> Clause {
    clauses[text] ?? Clause(text, Syntax.Expression(.column([text]), at: 0))
  }

  /// The CHECK constraints that mention a column.
  func checks(of column: Int) -> [Clause] {
    checks.filter { $0.outline.columns.contains { declared.column($0) == column } }
  }

  var distinctColumns: [[Int]] { DistinctKey.all(of: self).map(\.columns) }

  func isReference(_ column: Int) -> Bool {
    layout.foreignKeys.contains { $0.columns.contains(column) }
  }

  /// The text that PostgreSQL prints for one column of a row.
  func text(of row: [SQLValue], _ column: Int) -> String? {
    row[column].isNull ? nil : try? types[column].kind.text(of: row[column])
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
    let (random, counted): ([Int], [Int]) = (own.filter(isLongAndRandom), own.filter(isCounted))
    // Without a default, a UUID in a composite key can come from another table or service.
    if !random.isEmpty
      || layout.key.count == 1 && own.contains(where: { layout.columns[$0].type.contains("UUID") })
    {
      return (.randomKeys, random)
    }
    if types.isEmpty, layout.keyIsRowID, !own.isEmpty { return (.countedKeys, own) }
    return counted.isEmpty ? (.sameKey, []) : (.countedKeys, counted)
  }

  private func origin(of column: Int) -> TableModel.ColumnModel.Origin? {
    column < origins.count ? origins[column] : nil
  }

  /// The origin of a default that gives a new value each time. A random code or `nextval(...) / 2` can repeat.
  func generator(of column: Int) -> TableModel.ColumnModel.Origin {
    let keepsValuesApart = (declared.columns[column].defaultValue?.nodes ?? []).allSatisfy {
      switch $0.kind {
      case .string, .cast, .operation("||"): true
      case .call(let call): call.name == "nextval" || call.name.contains("uuid")
      default: false
      }
    }
    return keepsValuesApart || types[column].kind == .uuid ? origins[column] : .other
  }

  /// Whether a default draws at random, and no number narrows its values, as in `floor(random() * 10000)` or `randomblob(2)`.
  func isLongAndRandom(_ column: Int) -> Bool {
    isRandom(column)
      && (columns[column].type.contains("UUID")
        || (declared.columns[column].defaultValue?.nodes ?? []).allSatisfy { node in
          node.operands.allSatisfy {
            guard case .number(let text) = $0.kind else { return true }
            guard case .call = node.kind else { return false }
            return node.operands.count == 1 && Int(text) ?? 0 >= 12
          }
        })
  }

  func isRandom(_ column: Int) -> Bool { origin(of: column) == .random }
  func isCounted(_ column: Int) -> Bool { origin(of: column) == .sequence }

  /// Throws if the default of one of some columns is opaque. Whether two regions give them the same values is then unknown.
  func requireKnownDefaults(of columns: [Int]) throws(Untestable) {
    guard let column = columns.first(where: { origin(of: $0) == .opaque }) else { return }
    throw Untestable(
      "the default of \(layout.columns[column].name) cannot be computed, so two regions may or may not get the same value"
    )
  }

  // MARK: Statements

  /// - Parameter generated: The columns that are left to their defaults.
  func insertion(of row: SampleRow, without generated: [Int] = []) -> String {
    insertion(ofSQL: row.filter { !generated.contains($0.key) }.mapValues(\.literal))
  }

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

extension Syntax.Column {
  /// The functions that its default calls.
  var callsOfDefault: [String] {
    (defaultValue?.nodes ?? []).compactMap {
      if case .call(let call) = $0.kind { call.name } else { nil }
    }
  }
}

extension SampleRow {
  func setting(_ column: Int, to value: Datum) -> SampleRow { merging([column: value]) { $1 } }

  func only(_ columns: some Collection<Int>) -> SampleRow { filter { columns.contains($0.key) } }
}
