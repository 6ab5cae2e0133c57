// Writes the schema before the names that a connection's search path decides.

import SQLSyntax

/// The tables, views, functions and sequences of a schema, by their full names. Those of `public` have no qualifier.
package struct SchemaObjects {
  private let names: Set<String>
  private let functions: Set<String>

  package init(relations: [String] = [], functions: [String] = []) {
    (names, self.functions) = (Set(relations + functions), Set(functions))
  }

  /// Returns the schema in which a search path finds a name, unless that is `public`.
  private func owner(of name: String, in path: [String]) -> String? {
    let found: String? = path.first { names.contains($0 == "public" ? name : "\($0).\(name)") }
    return found == "public" ? nil : found
  }

  /// Returns the statement with qualified names, or nil if the search path does not change its meaning.
  func qualifying(_ statement: LoggedStatement, by path: [String]) -> String? {
    guard statement.template.mentions.contains(where: { owner(of: $0, in: path) != nil }) else {
      return nil
    }
    let sql: String = statement.text
    let tokens: [Lexeme] = Lexeme.all(in: sql, dialect: .postgres)
    let tables: Set<Int> = Self.tableOffsets(in: sql)
    var bytes: [UInt8] = Array(sql.utf8)
    for (index, token) in tokens.enumerated().reversed() {
      guard let schema = owner(of: token.text, in: path), index == 0 || tokens[index - 1].key != "."
      else { continue }
      let isCall: Bool =
        tokens[(index + 1)...].first?.key == "(" && functions.contains("\(schema).\(token.text)")
      let isSequence: Bool =
        token.kind == .string && index > 1 && tokens[index - 2].key.hasSuffix("val")
      guard isCall || isSequence || tables.contains(token.offset) else { continue }
      let quoted: String = "\"" + schema.replacing("\"", with: "\"\"") + "\"."
      bytes.insert(contentsOf: quoted.utf8, at: token.offset + (isSequence ? 1 : 0))
    }
    return bytes[...].text
  }

  private static func tableOffsets(in sql: String) -> Set<Int> {
    var names: [Syntax.Name] = []
    switch SQLParser.statement(sql, dialect: .postgres)?.kind {
    case .lock(let tables, _, _): names = tables
    case .truncate(let tables, _): names = tables.map(\.name)
    case .query(let query):
      let common: [String] = query.nodes.flatMap(\.with).map(\.alias.name)
      names = query.nodes.flatMap(\.tableNames).filter { !common.contains($0.last) }
    default: break
    }
    return Set(names.filter { $0.parts.count == 1 }.map(\.offset))
  }
}
