// The option `dialect` of a SQL workload. It determines which options are valid, and how the schema and the data are loaded.
// After loading, the protocol `Dialect` takes over.

import SQLSyntax
import Simulation

/// The database whose SQL the transactions and invariants are written in.
package enum DialectName: String, CaseIterable, Sendable {
  case sqlite, postgresql

  /// Whether a script can change the schema during a run.
  package var supportsDDL: Bool { self == .postgresql }
  var supportsPgbench: Bool { self == .postgresql }
  /// Whether each parameter and each result column has one type, which is known before a run.
  var hasStaticTypes: Bool { self == .postgresql }
  /// Whether a failed statement makes the rest of its transaction fail.
  var errorAbortsTransaction: Bool { self == .postgresql }

  /// A message that says what the engine cannot observe if a query does not use a primary key.
  package var textOfUnobservedReads: String {
    switch self {
    case .sqlite: "such reads cannot be observed"
    case .postgresql: "the rows that it did not find cannot be observed"
    }
  }

  /// Returns the grammar of a schema or of a data file. Both dialects accept a dump of MySQL.
  /// SQLite's dialect also accepts a dump of PostgreSQL.
  package func syntax(ofDump sql: String) -> SQLDialect {
    switch self {
    case .sqlite: .detect(sql)
    case .postgresql: SQLDialect.detect(sql) == .mysql ? .mysql : .postgres
    }
  }

  /// Reports each of the named options that is set, unless the dialect is PostgreSQL's.
  func checkPostgreSQLOptions(_ names: [String], in options: Options) {
    for name in names { options.needs(name, self == .postgresql, "dialect: postgresql") }
  }

  /// Replaces psql's variables in a schema or in a data file. Only PostgreSQL's files have such variables.
  func expanding(
    _ source: SQLSource, _ psql: inout PsqlVariables, workloadVariables: inout WorkloadVariables
  ) -> SQLSource {
    guard self == .postgresql, syntax(ofDump: source.text) == .postgres else { return source }
    return psql.applied(to: source, given: &workloadVariables)
  }

  func load(schema: String, files: [DataFile], startTime: Int64?) throws(UserDatabase.Failure)
    -> UserDatabase
  {
    switch self {
    case .sqlite: try UserDatabase(schema: schema, files: files)
    case .postgresql where SQLDialect.detect(schema) == .mysql:
      try UserDatabase(mySQL: schema, files: files, startTime: startTime)
    case .postgresql: try UserDatabase(postgreSQL: schema, files: files, startTime: startTime)
    }
  }

  /// Returns the message for an error of `load`, with advice if `source` needs the other dialect.
  func message(for failure: UserDatabase.Failure, in source: SQLSource) -> String {
    let isOutputOfPgDump: Bool = failure.isInData && source.text.contains(" FROM stdin;")
    guard self == .sqlite, isOutputOfPgDump else { return failure.error.message }
    return failure.error.message + "; for the output of pg_dump, set dialect: postgresql"
  }
}
