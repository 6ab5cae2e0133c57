// Reads the schema and data files of a scenario in the form that the workload's dialect can load.

import Relational
import SQLSyntax
import ScenarioFile
import Simulation

extension DialectName {
  /// Returns the SQL of a text file or of a SQLite database.
  func sql(inFile path: String, part: SQLFile.Part) throws(SQLError) -> String {
    let text: String = try SQLFile.read(path, part: part, isForSQLite: self == .sqlite)
    return try includingRowFiles(in: text, from: SQLFile.folder(of: path))
  }

  /// Returns SQL with the rows of each file that a `COPY` names. Only PostgreSQL has `COPY`.
  func includingRowFiles(in sql: String, from folder: String) throws(SQLError) -> String {
    guard self == .postgresql, syntax(ofDump: sql) == .postgres else { return sql }
    return try RowFiles.including(in: sql, from: folder)
  }

  /// Sets the option `data` so that the rows of a SQLite database are loaded exactly once.
  ///
  /// - Precondition: The option `schema` names the database, and `data` is absent or names the same file.
  func setDataOption(forDatabaseAt path: String, in workload: inout Setting) {
    switch self {
    case .sqlite: workload = workload.without(["data"])  // `schema` loads the rows.
    case .postgresql: workload = workload.with("data", .word(path))
    }
  }

  /// Returns how much of its file the option `schema` loads. Only SQLite's dialect loads the rows too, unless `data` is set.
  func schemaFilePart(in workload: Setting) -> SQLFile.Part {
    guard self == .sqlite else { return .schema }
    if let data = workload["data"], !data.isNull { return .schema }
    return .all
  }
}
