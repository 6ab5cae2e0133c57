// What the search for conflicts, and that for a fix, ask of the user's transactions.

import Histories
import SQLSyntax
import Simulation
import Workloads

extension SQLWorkload {
  /// The transactions that clients draw.
  package var drawnTransactions: [(name: String, isReadOnly: Bool)] {
    zip(transactions, weights).filter { $1 > 0 }.map { ($0.0.name, $0.0.isReadOnly) }
  }

  package var writingTransactions: [String] {
    transactions.filter { !$0.isReadOnly }.map(\.name).distinct
  }

  package var changesSchema: Bool { transactions.contains { !$0.migration.isEmpty } }

  /// Draws a call whose parameters are among those that the workload can draw for a client.
  package func call(
    of name: String, by client: Int, _ narrowing: inout Narrowing, _ random: inout Random
  ) -> NamedCall {
    guard let index = transactions.firstIndex(where: { $0.name == name }) else {
      return NamedCall(name: name, arguments: [])
    }
    let declared = Array(zip(transactions[index].parameters, parameters[index]))
    let amounts = transactions[index].amounts
    let keys = declared.filter { $1.canBeNarrowed && !amounts.contains($0) }.map(\.0)
    let narrowed =
      narrowing.focus.map { keys.dropFirst($0 % (keys.count + 1)).prefix(1) } ?? keys[...]
    // The key in focus then names one group of rows, and the other keys take its rows in turn.
    let takesTurnsInGroup = narrowing.turn != nil && narrowing.focus != nil
    var caller = caller(client, after: narrowing.serial)
    // Values that are drawn together have one position for all calls of a narrow trial.
    if narrowing.focus == nil { caller.position = UInt64(random.below(narrowing.width)) }
    let arguments = declared.map { name, parameter -> NamedCall.Argument in
      let largest = narrowing.usesLargestAmounts && amounts.contains(name) ? parameter.largest : nil
      if takesTurnsInGroup, narrowed.contains(name) {
        var first = narrowing
        first.turn = 0
        return NamedCall.Argument(
          name: name, value: parameter.drawKey(&first, for: &caller, &random))
      }
      let value: Datum =
        narrowed.contains(name) || takesTurnsInGroup && keys.contains(name)
        ? parameter.drawKey(&narrowing, for: &caller, &random)
        : largest ?? parameter.draw(for: &caller, &random)
      return NamedCall.Argument(name: name, value: value)
    }
    narrowing.serial = caller.serial
    return NamedCall(name: name, arguments: arguments)
  }

  package var initialRowCount: Int { database?.rows.reduce(0) { $0 + $1.count } ?? 0 }

  /// The numeric columns, as `table.column`, to which a statement assigns a sum or a difference.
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
    return names.distinct
  }
}

extension SQLTransaction {
  /// The parameters that stand beside an arithmetic operator or an inequality. The others count as keys.
  fileprivate var amounts: Set<String> {
    let operators: Set<String> = ["+", "-", "*", "<", ">", "<=", ">="]
    let tokens = syntax.flatMap(\.text.tokens)
    let pairs = zip(tokens, tokens.dropFirst()).flatMap { [($0, $1), ($1, $0)] }
    return Set(pairs.filter { $0.kind == .parameter && operators.contains($1.key) }.map(\.0.text))
  }
}
