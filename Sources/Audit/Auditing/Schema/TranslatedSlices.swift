// Cuts out the part of a schema in SQLite's dialect that one test needs.

import Relational
import SQLSchema
import SQLSyntax
import Simulation

/// A schema of SQLite, or the translation of one of MySQL.
struct TranslatedSlices: Sendable {
  let database: UserDatabase
  private var tables: [SQLTable] { database.tables }
  /// The tables and views by their names in lower case, and the objects that belong to each.
  private let objectsByOwner: [String: [Int]]

  init(_ database: UserDatabase) {
    self.database = database
    objectsByOwner = Dictionary(grouping: database.objects.indices) {
      database.objects[$0].table.lowercased()
    }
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
          let names: [String] = database.objects[index].syntax?.names ?? []
          for other in names.map({ $0.lowercased() }) where other != name {
            add(other, withParents: true)
          }
          continue
        }
        for key in database.declared.tables[table].constraints where withParents || key.isInline {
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
    guard let statement = database.objects[index].syntax else { return sql }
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
