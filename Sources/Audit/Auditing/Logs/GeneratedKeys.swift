// Recovers the random keys that the server generated.
//
// A log has no results, so the UUID of `INSERT ... RETURNING id` shows only when a later statement uses it. The insert then gets
// that UUID as an explicit value.

import SQLExecution
import SQLSyntax
import SQLTypes
import StatementLogs

/// Gives explicit keys to the single-row inserts whose key has a random default.
struct GeneratedKeys {
  private typealias Place = (transaction: Int, statement: Int, slot: Int)
  private typealias Form = (template: StatementTemplate, slot: Int, key: ColumnPlace)

  private let statements: LogStatements
  private let rows: VersionedRows
  private var lifter: StatementLifter = StatementLifter()
  /// The templates with an explicit key, by the original.
  private var rewritten: [ObjectIdentifier: Form?] = [:]
  /// The inserts whose key no statement has used yet.
  private var unclaimed: [ColumnPlace: [Place]] = [:]
  private var known: Set<SQLValue> = []
  private var guesses: Int = 0

  /// Returns the number of keys for which several inserts were equally likely.
  static func restore(
    in transactions: inout [LoggedTransaction], _ statements: LogStatements, _ rows: VersionedRows
  ) -> Int {
    guard
      statements.schema.tables.contains(where: {
        $0.keySource.race == .randomKeys && !$0.keySource.generated.isEmpty
      })
    else { return 0 }
    var keys: GeneratedKeys = GeneratedKeys(statements: statements, rows: rows)
    for index in transactions.indices where transactions[index].isCommitted {
      for place in transactions[index].statements.indices {
        keys.visit(index, place, &transactions)
      }
    }
    return keys.guesses
  }

  /// The values of a transaction, each with the name of its column.
  private func values(of transaction: some Sequence<LoggedStatement>) -> Set<[String]> {
    Set(
      transaction.flatMap { statement in
        zip(statement.template.slots, statement.values).compactMap { slot, value in
          slot.column.flatMap { name in value.map { [name, $0] } }
        }
      })
  }

  /// A transaction uses its own new rows in their order. Any other key belongs to the newest of the recent inserts that share the
  /// most values with the transaction, such as its tenant.
  private mutating func owner(
    among waiting: [Place], for index: Int, _ transactions: [LoggedTransaction]
  ) -> Int {
    let own: Int = waiting.reversed().prefix { $0.transaction == index }.count
    guard own == 0, waiting.count > 1 else { return waiting.count - max(1, own) }
    let used: Set<[String]> = values(of: transactions[index].statements.prefix(50))
    let scores: [(place: Int, score: Int)] = waiting.indices.suffix(30).map { place in
      let inserting: LoggedTransaction = transactions[waiting[place].transaction]
      let shared: Int = used.intersection(
        values(of: [inserting.statements[waiting[place].statement]])
      ).count
      return (place, 2 * shared + (inserting.connection == transactions[index].connection ? 1 : 0))
    }
    let best: [(place: Int, score: Int)] = scores.filter { $0.score == scores.map(\.score).max() }
    if best.count > 1 { guesses += 1 }
    return best[best.count - 1].place
  }

  private mutating func visit(_ index: Int, _ place: Int, _ transactions: inout [LoggedTransaction])
  {
    var statement: LoggedStatement = transactions[index].statements[place]
    for (column, text) in zip(statements[statement.template].columns, statement.values) {
      guard let column, let text, case let root = statements.root(of: column),
        statements.type(of: root).kind == .uuid,
        let value = try? SQLType.Kind.uuid.value(from: text), known.insert(value).inserted,
        column != root || statement.template.verb != "insert",
        rows.rows(of: root.table, where: [root.column], are: [value], at: rows.version).isEmpty,
        let waiting = unclaimed[root], !waiting.isEmpty
      else { continue }
      let place: Int = owner(among: waiting, for: index, transactions)
      guard let insert = unclaimed[root]?.remove(at: place) else { continue }
      transactions[insert.transaction].statements[insert.statement].values[insert.slot] = text
    }
    guard !statement.isUndone, let (template, slot, key) = explicitForm(of: statement.template)
    else { return }
    let digits: String = String(UInt64(1 << 48 + index << 12 + place % 4096), radix: 16)
    statement.template = template
    statement.values.insert("00000000-0000-4000-8000-\(digits.suffix(12))", at: slot)
    transactions[index].statements[place] = statement
    unclaimed[key, default: []].append((index, place, slot))
  }

  private mutating func explicitForm(of template: StatementTemplate) -> Form? {
    if let known = rewritten[ObjectIdentifier(template)] { return known }
    var form: Form?
    defer { rewritten[ObjectIdentifier(template)] = .some(form) }
    guard template.verb == "insert",
      let index = statements[template].prepared?.usage.writes.first?.table,
      case let table = statements.schema.tables[index], table.keySource.race == .randomKeys,
      let column = table.keySource.generated.first, table.types[column].kind == .uuid
    else { return nil }
    form = lifter.insert(
      template, withColumn: table.columns[column].name, written: table.sqlName(of: column)
    ).map { ($0, $1, ColumnPlace(table: index, column: column)) }
    return form
  }
}
