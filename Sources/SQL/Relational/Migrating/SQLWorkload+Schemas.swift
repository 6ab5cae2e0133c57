// Checks transactions against the schemas that a script's DDL can make. Which of them a region has is known only during the run, so a
// transaction must fit at least one.

import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation

extension SchemaVersions {
  /// Adds the versions that a transaction with DDL makes of the latest version that it fits.
  mutating func add(_ parts: [MigrationPart]) throws {
    var first: (any Error)?
    for start in (0..<count).reversed() {
      do {
        var (trial, version): (SchemaVersions, Int) = (self, start)
        for part in parts {
          try part.locating {
            if part.kind != .statements {
              version = try trial.step(part.sql, from: version).version
            } else if let model = trial[version].model {
              _ = try PreparedTransaction(Array(part.sql.utf8), parameters: [], model)
            }
          }
        }
        self = trial
        return
      } catch { first = first ?? error }
    }
    if let first { throw first }
  }

  /// Reads a step of a script against one version, and moves on to the version after its DDL.
  package mutating func read(_ sql: String, at version: inout Int) throws -> SQLTransaction {
    let source = SQLSource(sql, mark: Mark(line: 1, column: 1))
    let parts = try MigrationPart.all(in: sql)
    for part in parts where part.kind != .statements {
      version = try part.locating { try step(part.sql, from: version).version }
    }
    guard parts.isEmpty, let model = self[version].model else {
      return SQLTransaction(name: SQLWorkload.scriptName, source, migration: parts)
    }
    var transaction = try SQLTransaction(
      name: SQLWorkload.scriptName, source, parameters: [], self[version].tables, model)
    transaction.fitsInitialSchema = version == 0
    return transaction
  }

  /// Reads a transaction without DDL against the first version that it fits.
  func transaction(
    name: String, _ source: SQLSource, parameters: [SQLType.Field], level: IsolationLevel?
  )
    throws(SQLError) -> SQLTransaction
  {
    var last: SQLError = SQLError("the schema is not in PostgreSQL's dialect")
    for version in 0..<count {
      guard let model = self[version].model else { break }
      do {
        var transaction: SQLTransaction = try SQLTransaction(
          name: name, source, parameters: parameters, level: level, self[version].tables, model)
        transaction.fitsInitialSchema = version == 0
        return transaction
      } catch { last = error }
    }
    throw last
  }
}

extension SQLSource {
  /// Whether it has DDL in PostgreSQL's dialect.
  package var changesSchema: Bool { (try? MigrationPart.all(in: text).isEmpty) == false }
}
