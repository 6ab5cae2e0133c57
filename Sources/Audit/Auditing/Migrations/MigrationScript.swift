// Reads the SQL of a migration, as Django's sqlmigrate, Alembic's --sql, Prisma and Flyway write it.

import Relational
import SQLSyntax
import Support

/// A statement of a migration.
package struct MigrationStatement: Sendable {
  enum Role: Sendable {
    case definition(Syntax.Definition)
    /// It changes rows. A `TRUNCATE` has no query.
    case rows(Syntax.Query?)
    /// It changes no table, and every region needs it, like `CREATE EXTENSION` and `GRANT`.
    case inert
    /// It belongs with its neighbours, like `LOCK`.
    case control
    /// It holds for the later statements of its session, or only of its transaction.
    case setting(String, isLocal: Bool)
  }

  package let sql: String
  package let position: (path: String, line: Int)
  /// Its first byte in the migration.
  let offset: Int
  let role: Role
  /// Statements with the same number are one transaction of the migration.
  let transaction: Int
  /// Whether it cannot run inside a transaction.
  let isConcurrent: Bool
  /// The names in it, also those in its strings.
  var names: [String]
  /// Statements with the same number are in one transaction, and are all DDL or all changes of rows.
  var batch: Int = 0
  var effect: StatementEffect = StatementEffect()

  var definition: Syntax.Definition? { if case .definition(let own) = role { own } else { nil } }
  var changesRows: Bool { if case .rows = role { true } else { false } }
  var isSetting: Bool { if case .setting = role { true } else { false } }
}

/// The statements of a migration. Those of a file outside `BEGIN` and `COMMIT` are one transaction, as Flyway and Prisma run them.
struct MigrationScript {
  let source: SchemaSource
  var statements: [MigrationStatement] = []
  /// The statements that cannot be modeled. No run has them.
  private(set) var gaps: [AuditGap] = []
  /// The statements that no step needs, by the reason.
  private(set) var skipped: [String] = []

  init(_ source: SchemaSource) throws(AuditError) {
    let bytes: [UInt8] = Array(source.text.utf8)
    self.source = source
    guard bytes.contains(where: { $0 > 32 }) else {
      throw source.error(SQLError("the migration is empty"))
    }
    for line in bytes.split(separator: 10) where line.contains("CANNOT BE WRITTEN AS SQL".utf8) {
      refuse("an operation in Python", "its SQL is not in the file", at: line.startIndex)
    }
    var parser = SQLParser(bytes)
    var transaction = 0
    do {
      while let statement = try parser.next() { add(statement, transaction: &transaction) }
    } catch { throw source.error(SQLError(error, in: source.text)) }
    numberBatches()
  }

  private mutating func add(_ statement: Syntax.Statement, transaction: inout Int) {
    let start = statement.range.lowerBound
    let sql = source.text[bytes: statement.range]
    switch statement.kind {
    case .begin, .commit:
      transaction += 1
      return skipped.append("the bounds of transactions, which each step sets itself")
    case .ignored where statement.isCommand: return skipped.append("commands for psql")
    case _ where Self.objects(in: statement) == ["alembic_version"]:
      return skipped.append("Alembic's own table, which alembic stamp updates")
    default: break
    }
    let place = source.position(of: start)
    if let last = statements.last,
      last.isConcurrent || statement.isConcurrent || last.position.path != place.path
    {
      transaction += 1
    }
    do {
      statements.append(
        MigrationStatement(
          sql: sql, position: place, offset: start, role: try Self.role(of: statement),
          transaction: transaction, isConcurrent: statement.isConcurrent,
          names: statement.names.distinct))
    } catch { refuse(sql, error.message, at: error.offset ?? start) }
  }

  /// The tables that a statement uses, and the functions that a query calls.
  private static func objects(in statement: Syntax.Statement) -> Set<String> {
    switch statement.kind {
    case .definition(let definition): Set(definition.tableNames.map(\.last))
    case .query(let query):
      Set(
        query.nodes.flatMap { $0.tableNames.map(\.last) + Outline($0.children.expressions).objects }
      )
    default: []
    }
  }

  private static func role(of statement: Syntax.Statement) throws(SQLFailure)
    -> MigrationStatement.Role
  {
    switch statement.kind {
    case .lock: return .control
    case .setConstraints(let names, let isDeferred) where !names.isEmpty || !isDeferred:
      return .control
    // A schema's reader ignores more than a migration can: a change of an owner or a revoked right can stop a link.
    case .setTimeout, .setConstraints, .setTransaction, .use(nil),
      .ignored where !statement.canWithdraw:
      return statement.setting.map { .setting($0, isLocal: $1) } ?? .inert
    case .unparsed(let failure): throw failure
    case .definition(let definition):
      guard !definition.changesPartitions else {
        throw SQLFailure("changes of partitions are not modeled")
      }
      return .definition(definition)
    case .truncate: return .rows(nil)
    case .query(let query): return .rows(query)
    default: throw SQLFailure("the statement is not modeled")
    }
  }

  /// A setting or a lock joins the next statement of its transaction, or else the previous one.
  private mutating func numberBatches() {
    var batch = 0
    var changesRows: Bool?
    for index in statements.indices.reversed() {
      let statement = statements[index]
      let own: Bool? =
        switch statement.role {
        case .control, .setting: nil
        case .definition, .inert, .rows: statement.changesRows
        }
      let isLast =
        index + 1 == statements.count || statements[index + 1].transaction != statement.transaction
      let differs = own != nil && changesRows != nil && own != changesRows
      if isLast || differs { batch += 1 }
      changesRows = own ?? (isLast ? nil : changesRows)
      statements[index].batch = batch
    }
  }

  mutating func refuse(_ subject: String, _ reason: String, at offset: Int) {
    gaps.append(AuditGap(subject, reason, at: source.position(of: offset)))
  }
}

extension AuditGap {
  init(_ subject: String, _ reason: String, at position: (path: String, line: Int)) {
    self.init(
      id: Array((subject + reason).utf8).checksum, subject: subject.oneLine, reason: reason,
      position: position, remedy: reason.contains("; ") ? nil : Self.lastResort, tables: [])
  }
}

extension Syntax.Definition {
  /// The clauses of `CREATE TABLE` and `ALTER TABLE`.
  var actions: [Syntax.TableAction] {
    switch self {
    case .createTable(_, let clauses, _), .alterTable(_, let clauses, _): clauses.map(\.action)
    case .unlessDuplicate(let inner): inner.actions
    default: []
    }
  }

  /// The model treats all partitions as their root, but replication does not.
  fileprivate var changesPartitions: Bool {
    actions.contains {
      switch $0 {
      case .partitionOf, .attachPartition: true
      default: false
      }
    }
  }
}
