// Relates a translation to the schema that the user wrote, for loading rows and for the gaps.

import SQLSchema
import SQLSyntax

/// A schema of PostgreSQL or MySQL, with the names of its tables in SQLite.
package struct SourceSchema: Sendable {
  package let declared: DeclaredSchema
  /// For each declared table, its name in SQLite. A table without columns has none.
  let outputNames: [String?]

  /// Returns a table and its name in SQLite.
  ///
  /// - Parameter database: The database of an unqualified name.
  package func table(_ parts: [String], in database: String?) -> (
    table: DeclaredTable, name: String
  )? {
    guard let last = parts.last else { return nil }
    // Rows can come from a database of another name.
    let index: Int? =
      declared.table(Syntax.Name(parts: parts, offset: 0), in: database)
      ?? declared.table(Syntax.Name(parts: [last], offset: 0))
    return index.flatMap { index in outputNames[index].map { (declared.tables[index], $0) } }
  }

  /// Whether a trigger on one of some tables, in lower case, is created after a byte.
  package func hasTrigger(on names: Set<String>, after offset: Int) -> Bool {
    zip(declared.tables, outputNames).contains { table, name in
      names.contains(name?.lowercased() ?? "")
        && table.triggers.contains { $0.syntax.name.offset > offset }
    }
  }

  /// Returns for each byte the tables that its statement names, also through routines, views and
  /// sequences. An entry is nil if the statement can use any table.
  package func tables(ofStatementsAt offsets: [Int]) -> [[String]?] {
    guard !offsets.isEmpty else { return [] }
    var definitions: [String: [Range<Int>]] = [:]
    for statement in declared.statements {
      for (kind, name) in statement.objects
      where ["function", "procedure", "view"].contains(where: kind.hasSuffix) {
        definitions[name.lowercased(), default: []].append(statement.range)
      }
    }
    var tables: [String: [String]] = [:]
    for case (let table, let name?) in zip(declared.tables, outputNames) {
      tables[table.unqualifiedName.lowercased(), default: []].append(name)
      for sequence in declared.sequences where sequence.owner?.table == table.name {
        let own: Substring = sequence.name.split(separator: ".").last ?? ""
        tables[own.lowercased(), default: []].append(name)
      }
    }
    var statements: ArraySlice<DeclaredSchema.Statement> = declared.statements[...]
    return offsets.map { offset in
      if statements.first?.range.lowerBound ?? .max > offset {
        statements = declared.statements[...]
      }
      statements = statements.drop { $0.range.upperBound < offset }
      guard let range = statements.first?.range, let words = words(in: range, definitions) else {
        return nil
      }
      let named: [String] = words.sorted().flatMap { tables[$0] ?? [] }
      return named.isEmpty ? nil : named
    }
  }

  /// Returns nil if the statement runs dynamic SQL, or a routine that the schema does not define.
  private func words(in range: Range<Int>, _ definitions: [String: [Range<Int>]]) -> Set<String>? {
    var all: Set<String> = []
    var pending: [Range<Int>] = [range]
    while let range = pending.popLast() {
      let text: String = String(decoding: declared.source[range], as: UTF8.self)
      var tokens: [Lexeme] = Lexeme.all(in: text, dialect: declared.dialect)
      // The values of rows name nothing. Other strings can be bodies or the names of sequences.
      if tokens.first?.key == "insert" { tokens.removeAll { $0.kind == .string } }
      let words: [String] = tokens.flatMap { token -> [String] in
        guard token.kind == .string else { return token.isName ? [token.text.lowercased()] : [] }
        return Lexeme.all(in: token.text, dialect: declared.dialect).filter {
          $0.isName || $0.kind == .string
        }.map { $0.text.lowercased() }
      }
      for index in words.indices where words[index] == "execute" || words[index] == "call" {
        guard words[(index + 1)...].prefix(3).contains(where: { definitions[$0] != nil }) else {
          return nil
        }
      }
      for word in words where all.insert(word).inserted { pending += definitions[word] ?? [] }
    }
    return all
  }
}
