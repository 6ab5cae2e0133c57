// What the search for conflicts, and that for a fix, ask of the user's transactions.

import Histories
import SQLSchema
import SQLSyntax
import Simulation

extension SQLWorkload {
  /// The transactions that clients draw.
  package var drawnTransactions: [(name: String, isReadOnly: Bool)] {
    zip(transactions, weights).filter { $1 > 0 }.map { ($0.0.name, $0.0.isReadOnly) }
  }

  package var writingTransactions: [String] {
    transactions.filter { !$0.isReadOnly }.map(\.name).distinct
  }

  package var changesSchema: Bool { transactions.contains { !$0.migration.isEmpty } }

  /// Returns the values of each parameter of a transaction.
  package func domains(of transaction: Int) -> [ParameterDomain] {
    let amounts: Set<String> = transactions[transaction].amounts
    return zip(transactions[transaction].parameters, parameters[transaction]).map {
      $1.domain(isAmount: amounts.contains($0))
    }
  }

  package func keyParameters(of name: String) -> [String] {
    guard let index = transactions.firstIndex(where: { $0.name == name }) else { return [] }
    return zip(transactions[index].parameters, domains(of: index)).filter {
      [.key, .together].contains($1.role) && $1.count > 1
    }.map(\.0)
  }

  package var initialRowCount: Int { database?.rows.reduce(0) { $0 + $1.count } ?? 0 }

  /// The numeric columns, as `table.column`, to which a statement or a trigger assigns a sum or a
  /// difference.
  package var addedColumns: [String] {
    let tables = database?.tables ?? []
    var names: [String] = []
    for case .query(let query) in transactions.flatMap(\.syntax).map(\.kind) {
      for case .write(let write) in query.nodes.map(\.body) {
        for (column, value) in write.assignments {
          guard case .operation(let symbol) = value.kind, symbol == "+" || symbol == "-",
            let table = tables.table(named: write.table.text).map({ tables[$0] }),
            let place = table.column(named: column.last), !table.key.contains(place),
            table.columns[place].affinity != .text
          else { continue }
          names.append("\(table.name).\(table.columns[place].name)")
        }
      }
    }
    for tokens in database?.routines ?? [] {
      let words: [String] = tokens.map { $0.isName ? $0.text.lowercased() : $0.key }
      for (index, word) in words.enumerated() {
        // `n = n + ...` or `n = posts.n + ...`
        var rest: [String] = Array(words.dropFirst(index + 1).prefix(5))
        if rest.count == 5, rest[2] == "." { rest.removeSubrange(1...2) }
        guard rest.starts(with: ["=", word, "+"]) || rest.starts(with: ["=", word, "-"]) else {
          continue
        }
        for table in tables where words.contains(table.name.lowercased()) {
          guard let place = table.column(named: word), !table.key.contains(place) else { continue }
          names.append("\(table.name).\(table.columns[place].name)")
        }
      }
    }
    return names.distinct
  }
}

extension UserDatabase {
  /// The tokens of each function's body in PostgreSQL's dialect, or else those of each trigger.
  package var routines: [[Lexeme]] {
    guard runsPostgreSQL else {
      return objects.filter { $0.kind == "trigger" }.map {
        Lexeme.all(in: $0.sql, dialect: .sqlite)
      }
    }
    return declared.functions.sorted { $0.key < $1.key }.compactMap(\.value.body).map {
      Lexeme.all(in: $0.text, dialect: .postgres)
    }
  }
}

extension SQLTransaction {
  /// The parameters that stand beside an arithmetic operator or an inequality. The others count as keys.
  fileprivate var amounts: Set<String> {
    let operators: Set<String> = ["+", "-", "*", "<", ">", "<=", ">=", "between"]
    let tokens = syntax.flatMap(\.text.tokens)
    let pairs = zip(tokens, tokens.dropFirst()).flatMap { [($0, $1), ($1, $0)] }
    return Set(pairs.filter { $0.kind == .parameter && operators.contains($1.key) }.map(\.0.text))
  }
}
