// The parts of a test suite's log that are not the application: creating the schema, and emptying the tables between tests.

import SQLExecution
import StatementLogs

extension LogStatements {
  /// Removes the DDL before the first write and after the last. The audit has the schema already.
  ///
  /// - Returns: The number of statements of DDL that it removed.
  func removeSetup(from transactions: inout [LoggedTransaction], _ ledger: inout LineLedger) -> Int
  {
    guard transactions.contains(where: { $0.statements.contains(where: \.template.isDDL) }) else {
      return 0
    }
    // Migration tools record their progress in a table of their own.
    func isWork(_ transaction: LoggedTransaction) -> Bool {
      transaction.isCommitted
        && transaction.statements.contains { statement in
          self[statement.template].mayWrite && !statement.template.isDDL
            && !statement.template.names.contains { name in
              [
                "migration", "alembic_version", "flyway_", "databasechangelog", "sequelizemeta",
                "ar_internal",
              ].contains(where: name.lowercased().contains)
            }
        }
    }
    let (first, last): (Int, Int) = (
      transactions.firstIndex(where: isWork) ?? transactions.count,
      transactions.lastIndex(where: isWork) ?? 0
    )
    var count: Int = 0
    for index in transactions.indices {
      let isOutside: Bool = index < first || index > last
      transactions[index].statements.removeAll { statement in
        let isRepeated: Bool =
          statement.template.shape.hasPrefix("create")
          && statement.template.shape.contains(" if not exists ")
        let isSetup: Bool =
          statement.template.isDDL
          ? isOutside || isRepeated : isOutside && self[statement.template].prepared == nil
        if isSetup, statement.template.isDDL { count += 1 }
        if isSetup {
          ledger.record(
            .irrelevant("statements that create or drop the schema"), at: statement.position)
        }
        return isSetup
      }
    }
    transactions.removeAll(where: \.statements.isEmpty)
    return count
  }

  /// Whether a transaction does nothing but empty whole tables.
  func isCleanup(_ transaction: LoggedTransaction) -> Bool {
    transaction.statements.allSatisfy { statement in
      statement.template.verb == "truncate"
        || statement.template.verb == "delete" && !statement.template.names.contains("where")
    }
  }

  /// Separates `RESTART IDENTITY` from a TRUNCATE, because a scenario cannot run it.
  ///
  /// - Returns: The sequences that start again.
  func takeRestarts(from statement: inout LoggedStatement) -> [String] {
    guard statement.template.verb == "truncate",
      statement.template.shape.contains(" restart identity")
    else { return [] }
    let tables = self[statement.template].tables.reaching {
      statement.template.names.contains("cascade") ? schema.children(of: $0) : []
    }
    var lifter: StatementLifter = StatementLifter()
    let sql: String = statement.text.replacing(/(?i)\srestart identity/, with: "")
    statement.template =
      lifter.statements(in: sql, parameters: []).first?.template ?? statement.template
    return model.declared.sequences.filter {
      $0.owner.flatMap { schema.table(named: $0.table) }.map(tables.contains) == true
    }.map(\.name)
  }
}
