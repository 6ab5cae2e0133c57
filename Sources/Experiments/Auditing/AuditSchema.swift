// The user's schema as an audit needs it: which columns each expression reads, and the part of the
// DDL that a test uses.

import Relational
import SQLSchema
import SQLSyntax
import Simulation

/// A schema with the tree of its DDL.
struct AuditSchema {
  let database: UserDatabase
  let tables: [SQLTable]
  /// For each table, the columns that foreign keys refer to.
  private(set) var referenced: [Set<Int>]
  /// For each table, the columns of its primary key and of its unique indexes.
  private(set) var identifying: [Set<Int>] = []
  /// The definitions of `tables`.
  private let declared: [DeclaredTable]
  /// The tables and views by their names in lower case, and the objects that belong to each.
  private var objectsByOwner: [String: [Int]] = [:]

  var triggers: [UserDatabase.Object] { database.objects.filter { $0.kind == "trigger" } }

  init(_ database: UserDatabase) {
    (self.database, tables) = (database, database.tables)
    declared = (try? DeclaredSchema(stored: database.objects).tables) ?? []
    referenced = database.tables.map { _ in [] }
    for (index, object) in database.objects.enumerated() {
      objectsByOwner[object.table.lowercased(), default: []].append(index)
    }
    for key in tables.flatMap(\.foreignKeys) { referenced[key.parent].formUnion(key.parentColumns) }
    for (index, table) in tables.enumerated() {
      let unique: [Int] = table.uniques.flatMap { columns(of: $0, in: index) }
      identifying.append(Set(unique + (table.hasPrimaryKey ? table.key : [])))
    }
  }

  /// The columns that some SQL mentions. A generated column stands for the columns that it reads.
  func columns(in sql: String, of table: Int) -> [Int] {
    let names: Set<String> = Set(
      Lexeme.all(in: sql, dialect: .sqlite).filter(\.isName).map { $0.text.lowercased() })
    let columns: ArraySlice<SQLTable.Column> = tables[table].declaredColumns
    return stored(columns.indices.filter { names.contains(columns[$0].name.lowercased()) }, table)
  }

  func columns(of unique: SQLTable.Unique, in table: Int) -> [Int] {
    guard unique.hasExpression else { return stored(unique.columns, table) }
    return columns(in: unique.terms.joined(separator: ", "), of: table)
  }

  private func stored(_ columns: [Int], _ table: Int) -> [Int] {
    var (all, next): ([Int], Int) = (columns, 0)
    while next < all.count {
      let column: Int = all[next]
      next += 1
      guard column < declared[table].columns.count,
        let value = declared[table].columns[column].generated
      else { continue }
      for read in declared[table].columns(in: [value]) where !all.contains(read) {
        all.append(read)
      }
    }
    return all.filter { !tables[table].columns[$0].isGenerated }
  }

  /// The tables that some SQL mentions.
  func tables(in sql: String) -> [Int] {
    let names: Set<String> = Set(
      Lexeme.all(in: sql, dialect: .sqlite).filter(\.isName).map { $0.text.lowercased() })
    return tables.indices.filter { names.contains(tables[$0].name.lowercased()) }
  }

  /// Returns the DDL of some tables, with their unique indexes, their triggers, and everything that
  /// those use. A table-level foreign key is left out if its parent is not needed, because its
  /// columns are NULL in every row.
  func slice(_ wanted: some Sequence<Int>) -> String {
    var needed: Set<String> = []
    var visited: Set<String> = []
    func add(_ name: String, withParents: Bool) {
      guard let objects = objectsByOwner[name], visited.insert("\(withParents) \(name)").inserted
      else { return }
      needed.insert(name)
      for index in objects where database.objects[index].kind != "index" {
        guard let table = tables.table(named: name), database.objects[index].kind == "table" else {
          for token in Lexeme.all(in: database.objects[index].sql, dialect: .sqlite)
          where token.isName && token.text.lowercased() != name {
            add(token.text.lowercased(), withParents: true)
          }
          continue
        }
        for key in declared[table].constraints where withParents || key.isInline {
          if let parent = key.reference?.table { add(parent.last.lowercased(), withParents: false) }
        }
      }
    }
    for table in wanted { add(tables[table].name.lowercased(), withParents: false) }
    let objects: [Int] = needed.flatMap { objectsByOwner[$0] ?? [] }.sorted()
    return objects.compactMap { sql(of: $0, among: needed) }.map { $0 + ";\n" }.joined()
  }

  private func sql(of index: Int, among needed: Set<String>) -> String? {
    let sql: String = database.objects[index].sql
    guard let statement = SQLParser.statement(sql, dialect: .sqlite) else { return sql }
    var bytes: [UInt8] = Array(sql.utf8.prefix(statement.range.upperBound))
    switch statement.kind {
    case .definition(.createIndex(_, let key, _)) where !key.isUnique: return nil
    case .definition(.createTable(_, let all, _)):
      let clauses: [Syntax.TableClause] = all.sorted { $0.range.lowerBound < $1.range.lowerBound }
      for (previous, clause) in zip(clauses, clauses.dropFirst()).reversed() {
        guard case .addConstraint(let key) = clause.action, let parent = key.reference?.table,
          !needed.contains(parent.last.lowercased())
        else { continue }
        bytes.removeSubrange(previous.range.upperBound..<clause.range.upperBound)
      }
    default: break
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
