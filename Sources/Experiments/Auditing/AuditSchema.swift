// The user's schema as an audit needs it: which columns each expression reads, and the part of the
// DDL that a test uses.

import Relational
import Simulation

/// A schema with its DDL in tokens.
struct AuditSchema {
  let database: UserDatabase
  let tables: [SQLTable]
  /// For each table, the columns that foreign keys refer to.
  private(set) var referenced: [Set<Int>]
  /// For each table, the columns of its primary key and of its unique indexes.
  private(set) var identifying: [Set<Int>] = []
  /// The tokens of each of `database.objects`.
  private let tokens: [[SQLToken]]
  /// For each table, the definitions of its columns and constraints.
  private var definitions: [[ArraySlice<SQLToken>]]
  /// The tables and views by their names in lower case, and the objects that belong to each.
  private var objectsByOwner: [String: [Int]] = [:]

  var triggers: [UserDatabase.Object] { database.objects.filter { $0.kind == "trigger" } }

  init(_ database: UserDatabase) {
    (self.database, tables) = (database, database.tables)
    tokens = database.objects.map { SQLToken.all(in: $0.sql) }
    referenced = database.tables.map { _ in [] }
    definitions = database.tables.map { _ in [] }
    for (index, object) in database.objects.enumerated() {
      objectsByOwner[object.table.lowercased(), default: []].append(index)
      guard object.kind == "table", let table = tables.table(named: object.name) else { continue }
      definitions[table] = Self.definitions(in: tokens[index])
    }
    for key in tables.flatMap(\.foreignKeys) { referenced[key.parent].formUnion(key.parentColumns) }
    for (index, table) in tables.enumerated() {
      let unique: [Int] = table.uniques.flatMap { columns(of: $0, in: index) }
      identifying.append(Set(unique + (table.hasPrimaryKey ? table.key : [])))
    }
  }

  private static func definitions(in tokens: [SQLToken]) -> [ArraySlice<SQLToken>] {
    guard let open = tokens.firstIndex(where: { $0.key == "(" }) else { return [] }
    return tokens[open + 1..<tokens.closing(open)].split { $0.key == "," && $0.depth == 1 }
  }

  /// The columns that some SQL mentions. A generated column stands for the columns that it reads.
  func columns(in sql: String, of table: Int) -> [Int] {
    let names: Set<String> = Set(
      SQLToken.all(in: sql).filter(\.isName).map { $0.text.lowercased() })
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
      guard tables[table].columns[column].isGenerated, column < definitions[table].count else {
        continue
      }
      for token in definitions[table][column] where token.isName && token.depth > 1 {
        if let read = tables[table].column(named: token.text), !all.contains(read) {
          all.append(read)
        }
      }
    }
    return all.filter { !tables[table].columns[$0].isGenerated }
  }

  /// The tables that some SQL mentions.
  func tables(in sql: String) -> [Int] {
    let names: Set<String> = Set(
      SQLToken.all(in: sql).filter(\.isName).map { $0.text.lowercased() })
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
        guard database.objects[index].kind == "table" else {
          for token in tokens[index] where token.isName {
            let other: String = token.text.lowercased()
            if other != name { add(other, withParents: true) }
          }
          continue
        }
        for definition in Self.definitions(in: tokens[index])
        where withParents || !Self.isForeignKey(definition) {
          for parent in Self.parents(in: definition) { add(parent, withParents: false) }
        }
      }
    }
    for table in wanted { add(tables[table].name.lowercased(), withParents: false) }
    let objects: [Int] = needed.flatMap { objectsByOwner[$0] ?? [] }.sorted()
    return objects.compactMap { sql(of: $0, among: needed) }.map { $0 + ";\n" }.joined()
  }

  private func sql(of index: Int, among needed: Set<String>) -> String? {
    let (object, tokens): (UserDatabase.Object, [SQLToken]) = (
      database.objects[index], tokens[index]
    )
    if object.kind == "index", tokens[1].key != "unique" { return nil }
    var bytes: [UInt8] = Array(object.sql.utf8.prefix(tokens.last?.range.upperBound ?? 0))
    guard object.kind == "table" else { return String(decoding: bytes, as: UTF8.self) }
    for definition in Self.definitions(in: tokens).reversed()
    where Self.isForeignKey(definition)
      && !Self.parents(in: definition).contains(where: needed.contains)
    {
      let comma: SQLToken = tokens[definition.startIndex - 1]
      bytes.removeSubrange(
        comma.range.lowerBound..<tokens[definition.endIndex - 1].range.upperBound)
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Whether a definition is a table-level foreign key and nothing else.
  private static func isForeignKey(_ definition: ArraySlice<SQLToken>) -> Bool {
    definition.dropFirst(definition.first?.key == "constraint" ? 2 : 0).first?.key == "foreign"
      && !definition.contains { ["check", "unique", "primary"].contains($0.key) }
  }

  private static func parents(in definition: ArraySlice<SQLToken>) -> [String] {
    zip(definition, definition.dropFirst()).filter { $0.0.key == "references" }
      .map { $0.1.text.lowercased() }
  }
}
