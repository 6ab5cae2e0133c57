// The scenario that `splitbrain init --from-schema` proposes: generated rows, and transactions that
// insert, update and delete in the main tables.

import Histories
import Relational
import SQLSyntax
import Simulation

/// A first scenario for a user's schema.
package struct ProposedScenario {
  private static let mostTables: Int = 3
  private static let rowsPerTable: Int = 8

  private var fixture: Fixture
  private var transactions: [String] = []
  /// The schema in the scenario's dialect. Rows are found in its translation to SQLite, which has the same tables and columns.
  private let target: UserDatabase
  /// The DDL, if the scenario is in PostgreSQL's dialect.
  private let postgreSQL: String?
  /// Why a PostgreSQL schema does not get that dialect.
  package private(set) var obstacle: String?

  package var runsPostgreSQL: Bool { postgreSQL != nil }

  /// - Parameters:
  ///   - database: The schema in SQLite's dialect.
  ///   - ddl: The text that it was read from.
  package init(_ database: UserDatabase, ddl: String) throws(SQLError) {
    var obstacle: String?
    if database.dialect == .postgres {
      do {
        self = try ProposedScenario(database, as: UserDatabase(postgreSQL: ddl, data: ""), ddl)
        return
      } catch {
        obstacle =
          (error as? UserDatabase.Failure).map { "line \($0.error.line): \($0.error.message)" }
          ?? (error as? SQLError)?.message
      }
    }
    self = try ProposedScenario(database, as: database, nil)
    self.obstacle = obstacle
  }

  private init(_ database: UserDatabase, as target: UserDatabase, _ postgreSQL: String?)
    throws(SQLError)
  {
    (self.target, self.postgreSQL) = (target, postgreSQL)
    guard database.tables.map(\.columns.count) == target.tables.map(\.columns.count) else {
      throw SQLError("SQLite cannot hold every table")
    }
    let schema: AuditSchema = AuditSchema(database)
    fixture = try Fixture(schema)
    let parents: [Int] = schema.tables.flatMap(\.foreignKeys).map(\.parent)
    let links: [Int] = schema.tables.indices.map { index in
      parents.count { $0 == index } + schema.tables[index].foreignKeys.count
    }
    var (chosen, reason): (Int, String) = (0, "")
    for index in schema.tables.indices.sorted(by: { (links[$1], $0) < (links[$0], $1) })
    where chosen < Self.mostTables {
      do {
        try add(index)
        chosen += 1
      } catch { reason = error.reason }
    }
    guard chosen > 0 else { throw SQLError("cannot propose transactions: \(reason)") }
  }

  /// Adds the rows and transactions of a table, or changes nothing.
  private mutating func add(_ index: Int) throws(Untestable) {
    var extended: Fixture = fixture
    let row: SampleRow = try extended.store(RowRequest(table: index, number: 1))
    try extended.attempt([])
    for number in 2...Self.rowsPerTable {
      var larger: Fixture = extended
      guard (try? larger.store(RowRequest(table: index, number: number))) != nil,
        (try? larger.attempt([])) != nil
      else { continue }
      extended = larger
    }
    if let postgreSQL {
      do { _ = try UserDatabase(postgreSQL: postgreSQL, data: data(of: extended)) } catch {
        throw Untestable("the generated rows are refused: \(error.error.message)")
      }
    }
    fixture = extended
    let (table, sqlName): (SQLTable, String) = (
      target.tables[index], target.sqlName(ofTable: index)
    )
    addInsert(row, index)
    guard table.hasPrimaryKey else { return }
    let keys: [String] = table.key.map { "\(Self.parameter($0, table)): \(Self.source($0, table))" }
    let selection: String = table.key.map {
      "\(table.columns[$0].name.quotedName) = :\(Self.parameter($0, table))"
    }.joined(separator: " AND ")
    if let (column, values) = fixture.change(of: row, in: index) {
      let choices: [String] = values.map { value in
        if let text = target.text(like: value, inColumn: column, of: index) {
          Escape.json(text)
        } else if case .text(let text) = value {
          Escape.json(text)
        } else {
          value.literal
        }
      }
      let name: String = Self.parameter(column, table)
      add(
        "update \(table.name)", weight: 5,
        keys + ["\(name): {choice: [\(choices.joined(separator: ", "))]}"],
        "UPDATE \(sqlName) SET \(table.columns[column].name.quotedName) = :\(name) WHERE \(selection)"
      )
    }
    add(
      "delete from \(table.name)", weight: 1, keys,
      "DELETE FROM \(sqlName) WHERE \(selection)")
  }

  private mutating func addInsert(_ row: SampleRow, _ index: Int) {
    let schema: AuditSchema = fixture.schema
    let table: SQLTable = schema.tables[index]
    let checked: [Int] = schema.columns(in: table.checks.joined(separator: "\n"), of: index)
    var (values, parameters): ([Int: String], [String]) = ([:], [])
    for (column, value) in row.sorted(by: { $0.key < $1.key })
    where !table.keySource.generated.contains(column) {
      let own: SQLTable.Column = table.columns[column]
      var source: String?
      if let key = table.foreignKeys.first(where: { $0.columns == [column] }), !value.isNull {
        source = Self.source(key.parentColumns[0], target.tables[key.parent])
      } else if schema.identifying[index].contains(column), !table.isReference(column),
        !checked.contains(column), !own.isBoolean, !own.isTemporal
      {
        let isShort: Bool = target.longestText(inColumn: column, of: index) ?? 36 < 36
        source = own.isNumber ? "serial" : isShort ? "{format: \"{}\"}" : "uuid"
      }
      values[column] =
        source == nil ? literal(value, column, index) : ":" + Self.parameter(column, table)
      if let source { parameters.append("\(Self.parameter(column, table)): \(source)") }
    }
    add("insert into \(target.tables[index].name)", weight: 5, parameters, insertion(values, index))
  }

  private func literal(_ value: Datum, _ column: Int, _ table: Int) -> String {
    guard let text = target.text(like: value, inColumn: column, of: table) else {
      return value.literal
    }
    let isNumber: Bool = text == value.literal
    return isNumber ? text : Datum.text(text).literal
  }

  private func insertion(_ values: [Int: String], _ table: Int) -> String {
    let overrides: Bool = values.keys.contains { target.isAlwaysGenerated(column: $0, of: table) }
    return target.tables[table].insertion(
      ofSQL: values, into: target.sqlName(ofTable: table),
      clause: overrides ? "OVERRIDING SYSTEM VALUE " : "")
  }

  private func data(of fixture: Fixture) -> String {
    fixture.stored.map { table, row in
      let values: [(Int, String)] = row.map { ($0, literal($1, $0, table)) }
      return insertion(Dictionary(uniqueKeysWithValues: values), table) + ";\n"
    }.joined()
  }

  private mutating func add(_ name: String, weight: Int, _ parameters: [String], _ sql: String) {
    transactions += ["    - name: \(Escape.json(name))", "      weight: \(weight)"]
    if !parameters.isEmpty {
      transactions += ["      params:"] + parameters.map { "        " + $0 }
    }
    transactions.append("      sql: \(YAMLText.block(sql, indent: 8))")
  }

  private static func parameter(_ column: Int, _ table: SQLTable) -> String {
    let name: String = table.columns[column].name
    let isPlain: Bool = name.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") }
    return isPlain && name.first?.isLetter == true ? name : "_\(column + 1)"
  }

  private static func source(_ column: Int, _ table: SQLTable) -> String {
    "{from: \(Escape.json("\(table.name).\(table.columns[column].name)"))}"
  }

  /// Returns the text of the file.
  ///
  /// - Parameters:
  ///   - name: The scenario's name.
  ///   - schemaPath: Relative to the scenario. If nil, the scenario contains the DDL.
  package func text(name: String, schemaPath: String?) -> String {
    let schema: String =
      schemaPath.map(Escape.json)
      ?? YAMLText.block(
        postgreSQL ?? fixture.schema.slice(fixture.schema.tables.indices), indent: 4)
    let note: String =
      schemaPath != nil
      ? "The path is relative to this file."
      : postgreSQL != nil
        ? "This can also be the path of a file."
        : "Translated to SQLite. `splitbrain audit` lists the parts that were left out."
    return """
      # A Splitbrain scenario for your schema. Run it with `splitbrain compare FILE`.
      # The rows and transactions are generated. Replace them with your application's.
      name: \(Escape.json(name))
      about: One region is partitioned from the other two for 5 seconds.
      seed: 1

      regions: [us-east-1, eu-west-1, ap-southeast-1]
      network: {preset: aws}

      workload:
        kind: sql\(postgreSQL == nil ? "" : "\n  dialect: postgresql")
        clients-per-region: 2
        rate: 10/s               # total over all clients
        # \(note)
        schema: \(schema)
        # The initial rows of every region. This can also be the path of a file.
        data: \(YAMLText.block(data(of: fixture), indent: 4))
        # Clients draw a transaction by weight, and then a value for each :parameter.
        transactions:
      \(transactions.joined(separator: "\n"))

      duration: 15s
      faults:
        - {at: 2s, for: 5s, partition: [[us-east-1], [eu-west-1, ap-southeast-1]]}

      # Convergence and the schema's constraints are always checked. Add your own rules
      # as queries that must return no row.
      # invariants:
      #   - {name: no negative balance, sql: "SELECT * FROM accounts WHERE balance < 0"}

      # Active-active with last-writer-wins, and consensus.
      variants:
        - {name: pglogical, strategy: {preset: pglogical}}
        - {name: raft, strategy: {kind: raft}}

      """
  }
}
