// PostgreSQL's apply worker has an empty `search_path`. A function that it calls cannot find a name without its schema.

import SQLSyntax

extension DeclaredSchema {
  /// Describes such names in the functions behind a table's constraints, indexes, generated columns and triggers that fire on apply.
  package func unqualifiedNamesOnApply(to table: DeclaredTable) -> [String] {
    var expressions: [Syntax.Expression?] =
      table.constraints.flatMap(\.expressions) + table.columns.map(\.generated)
    for case .domain(_, let checks)? in table.columns.map({ types[$0.type.name] }) {
      expressions += checks.map(\.condition)
    }
    let triggers = table.triggers.map(\.syntax).filter { $0.mode == .always || $0.mode == .replica }
    var pending =
      Outline(expressions + triggers.map(\.condition)).objects
      + triggers.compactMap(\.function?.text)
    var seen: Set<String> = []
    var found: [String] = []
    while let name = pending.popLast() {
      guard seen.insert(name).inserted, let function = functions[name],
        !function.setsSearchPath
      else { continue }
      pending +=
        function.names + zip(function.names, function.names.dropFirst()).map { "\($0).\($1)" }
      // The names of a body without quotes are resolved when it is created.
      guard let body = function.body, body.kind == .string else { continue }
      let words = Lexeme.all(in: body.text, dialect: .postgres)
      let relations = tables.map(\.name) + views.map(\.name) + sequences.map(\.name)
      let missing = words.indices.dropFirst().first { index in
        let before = words[index - 1].key
        let after = words.dropFirst(index + 1).first?.key
        let isRelation =
          ["from", "join", "into", "update"].contains(before) || after == "%"
          || index > 1 && words[index - 2].key == "nextval"
        return before != "." && after != "."
          && (isRelation && relations.contains(words[index].text)
            || after == "(" && functions[words[index].text] != nil
            || before == "::" && types[words[index].text] != nil)
      }
      if let missing { found.append("\(name) uses \(words[missing].text) without its schema") }
    }
    return found
  }
}
