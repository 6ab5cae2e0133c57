// Rewrites SQL in SQLite's dialect, so that it reports its conditions. SQLite has no hook for them.
//
// The rewriting only inserts text. Each inserted function returns its condition's value, and has the
// number of that condition as its first argument:
//
//     WHERE id = :id AND n > 0
//     WHERE splitbrain_row(0, (splitbrain_test(1, (id = :id), id, :id) AND ...), t.id) AND (id = :id) ...
//
// The plain terms follow once more, so that SQLite chooses the same indexes.

import Histories
import SQLExecution
import SQLSyntax
import Simulation

/// One statement or trigger with its insertions.
struct LoggedSQL {
  /// What the number in an inserted call stands for.
  enum Probe {
    case condition(Condition)
    /// A `WHERE`, with the tables whose keys follow its value. An `ON` has no condition.
    case search(Condition?, tables: [Int])
    /// The end of a trigger's statement, with the numbers of its searches.
    case statement(offset: Int, searches: Range<Int>)
  }

  private static let volatileFunctions: Set<String> = [
    "random", "randomblob", "uuid", "gen_random_uuid", "nextval", "raise",
  ]

  /// Those of earlier SQL, and then its own.
  private(set) var probes: [Probe]
  private let bytes: [UInt8]
  private let tables: [SQLTable]
  private let isInSchema: Bool
  /// Returns the byte of the user's text that stands for one of `bytes`.
  private let origin: (Int) -> Int
  private var wrappers: [(range: Range<Int>, before: String, after: String)] = []

  init(
    _ sql: String, after probes: [Probe], _ tables: [SQLTable], isInSchema: Bool,
    origin: @escaping (Int) -> Int
  ) {
    (bytes, self.probes, self.tables) = (Array(sql.utf8), probes, tables)
    (self.isInSchema, self.origin) = (isInSchema, origin)
  }

  var text: String {
    // Wrappers were added from the outside in.
    let order: [Int] = wrappers.indices.sorted {
      (wrappers[$1].range.count, $0) < (wrappers[$0].range.count, $1)
    }
    var insertions: [Int: String] = [:]
    for index in order.reversed() {
      insertions[wrappers[index].range.upperBound, default: ""] += wrappers[index].after
    }
    for index in order {
      insertions[wrappers[index].range.lowerBound, default: ""] += wrappers[index].before
    }
    var result: [UInt8] = bytes
    for (offset, text) in insertions.sorted(by: { $0.key > $1.key }) {
      result.insert(contentsOf: text.utf8, at: offset)
    }
    return String(decoding: result, as: UTF8.self)
  }

  // MARK: Statements

  /// Adds a statement of a transaction. `ABORT IF` has become a `SELECT` of its condition.
  ///
  /// - Parameter abortsIf: For `ABORT`, the value of the condition that aborts.
  mutating func add(_ query: Syntax.Query, abortsIf: Bool? = nil) {
    if let abortsIf, case .select(let select) = query.body, let item = select.items.first {
      addBranch(item.expression, writes: abortsIf ? ([], .any) : (.any, []))
    }
    var writers: [Int: Condition.Tables] = [:]
    for node in query.nodes {
      var (condition, sources): (Syntax.Expression?, [Syntax.Source]) = (nil, [])
      var targets: [(table: Int, name: String)] = []
      if case .select(let select) = node.body {
        (condition, sources) = (select.condition, select.from?.nodes ?? [])
      } else if case .write(let write) = node.body {
        (condition, sources) = (write.condition, write.from?.nodes ?? [])
        if let table = tables.table(named: write.table.last) {
          if let search = write.search { writers[search.offset] = .init(positions: [table]) }
          if write.kind != .insert { targets = [(table, write.alias ?? write.table.last)] }
        }
      }
      if let condition {
        addSearch(
          condition, writes: writers[condition.offset] ?? [],
          reading: sources.compactMap(table) + targets)
      }
      for case .join(let join) in sources {
        if let condition = join.condition { addSearch(condition, writes: nil) }
      }
      for expression in node.children.expressions { addParts(of: expression) }
    }
  }

  mutating func add(_ trigger: Syntax.Trigger) {
    guard case .block(_, let instructions)? = trigger.body else { return }
    let ends: [Int] = Lexeme.all(in: String(decoding: bytes, as: UTF8.self), dialect: .sqlite)
      .filter { $0.key == ";" }.map(\.range.upperBound)
    var written: [Int] = []
    for case .query(let query, _, _, _) in instructions {
      let first: Int = probes.count
      add(query)
      if case .write(let write) = query.body, let table = tables.table(named: write.table.last) {
        written.append(table)
      }
      guard let end = ends.first(where: { $0 > query.offset }) else { continue }
      let number: Int = add(
        .statement(offset: origin(query.offset), searches: first..<probes.count))
      wrappers.append((end..<end, "", " SELECT splitbrain_ran(\(number));"))
    }
    guard let condition = trigger.condition else { return }
    addBranch(condition, writes: (Condition.Tables(positions: written), []))
    addParts(of: condition)
    for query in condition.subqueries { add(query) }
  }

  private func table(of source: Syntax.Source) -> (table: Int, name: String)? {
    guard case .table(let name, let alias) = source else { return nil }
    return tables.table(named: name.last).map { ($0, alias?.name ?? name.last) }
  }

  // MARK: Conditions

  private mutating func add(_ probe: Probe) -> Int {
    probes.append(probe)
    return probes.count - 1
  }

  private func condition(_ kind: Condition.Kind, _ range: Range<Int>) -> Condition {
    Condition(
      kind, isInSchema: isInSchema, start: origin(range.lowerBound),
      end: origin(range.lowerBound) + range.count)
  }

  private func text(of expression: Syntax.Expression) -> String {
    "(\(String(decoding: bytes[expression.range], as: UTF8.self)))"
  }

  /// Whether it has a text, is one value, and gives the same value if it is evaluated again.
  private func canRepeat(_ expression: Syntax.Expression) -> Bool {
    if case .row = expression.kind { return false }
    let inner = expression.subqueries.flatMap(\.nodes).flatMap(\.children.expressions)
    return !expression.range.isEmpty
      && !([expression] + inner).flatMap(\.nodes).contains {
        Self.volatileFunctions.contains($0.functionName ?? "")
      }
  }

  /// - Parameter writes: The tables that it leads to. Nil for the `ON` of a join.
  private mutating func addSearch(
    _ syntax: Syntax.Expression, writes: Condition.Tables?,
    reading sources: [(table: Int, name: String)] = []
  ) {
    var search: Condition? = writes == nil ? nil : condition(.search, syntax.range)
    search?.writes.ifTrue = writes ?? []
    let keyed = sources.filter { tables[$0.table].hasPrimaryKey }
    let number: Int = add(.search(search, tables: keyed.map(\.table)))
    let keys: [String] = keyed.flatMap { table, name in
      tables[table].key.map { ", \(name.quotedName).\(tables[table].columns[$0].name.quotedName)" }
    }
    // The halves of BETWEEN have no text of their own.
    func terms(_ term: Syntax.Expression) -> [Syntax.Expression] {
      guard case .and = term.kind, !term.operands[0].range.isEmpty else { return [term] }
      return term.operands.flatMap(terms)
    }
    let plain: [String] = terms(syntax).filter { term in
      canRepeat(term) && term.nodes.contains(where: \.isColumnOfSource)
    }.map { " AND " + text(of: $0) }
    wrappers.append(
      (syntax.range, " splitbrain_row(\(number), (", ")\(keys.joined()))\(plain.joined()) "))
  }

  private mutating func addBranch(
    _ syntax: Syntax.Expression, writes: (ifTrue: Condition.Tables, ifFalse: Condition.Tables)
  ) {
    var branch: Condition = condition(.branch, syntax.range)
    branch.writes = writes
    wrappers.append((syntax.range, " splitbrain_test(\(add(.condition(branch))), (", ")) "))
  }

  /// Adds the tests and choices inside an expression, but not those of its subqueries.
  private mutating func addParts(of expression: Syntax.Expression) {
    for node in expression.nodes where !node.range.isEmpty {
      let operands: [Syntax.Expression] = node.operands
      switch node.kind {
      case .operation(let symbol) where operands.count == 2 && Self.tests.contains(symbol):
        let number: Int = add(.condition(test(symbol, operands)))
        let values: String =
          operands.allSatisfy(canRepeat) ? operands.map { ", " + text(of: $0) }.joined() : ""
        wrappers.append((node.range, " splitbrain_test(\(number), (", ")\(values)) "))
      case .isNull:
        let number: Int = add(.condition(condition(.equality, node.range)))
        wrappers.append((node.range, " splitbrain_test(\(number), (", ")) "))
      case .member:
        for option in operands.dropFirst() { addBeside(node, "=", [operands[0], option]) }
      case .and, .not:
        for part in (operands + operands.flatMap(\.operands)) where part.range.isEmpty {
          guard case .operation(let symbol) = part.kind, symbol == ">=" || symbol == "<=" else {
            continue
          }
          addBeside(node, symbol, part.operands)
        }
      case .choice(let hasSubject):
        for index in stride(from: hasSubject ? 1 : 0, to: operands.count - 1, by: 2) {
          guard hasSubject else {
            addBranch(operands[index], writes: (.any, .any))
            continue
          }
          addBeside(node, "=", [operands[0], operands[index]], choosing: .any)
        }
      case .call(let call) where call.name == "iif" && operands.count == 3:
        addBranch(operands[0], writes: (.any, .any))
      case .call(let call) where ["min", "max"].contains(call.name) && operands.count > 1:
        addBeside(node, "<", Array(operands.prefix(2)), choosing: [])
      default: break
      }
    }
  }

  private static let tests: Set<String> = ["=", "<>", "<", "<=", ">", ">=", "~~", "!~~", "glob"]

  private func test(_ symbol: String, _ operands: [Syntax.Expression]) -> Condition {
    let start: Int = origin(operands[1].offset)
    return Condition(
      ["<", "<=", ">", ">="].contains(symbol) ? .order : .equality, isInSchema: isInSchema,
      start: start, end: start - operands[1].offset + operands[0].offset)
  }

  /// Adds a comparison that a node makes, but whose text it does not have.
  ///
  /// - Parameter writes: Set if the comparison chooses the node's value.
  private mutating func addBeside(
    _ node: Syntax.Expression, _ symbol: String, _ operands: [Syntax.Expression],
    choosing writes: Condition.Tables? = nil
  ) {
    guard operands.allSatisfy(canRepeat) else { return }
    let (left, right): (String, String) = (text(of: operands[0]), text(of: operands[1]))
    let number: Int = add(.condition(test(symbol, operands)))
    var call: String = "splitbrain_test(\(number), \(left) \(symbol) \(right), \(left), \(right))"
    if let writes {
      var branch: Condition = condition(.branch, operands[1].range)
      branch.writes = (writes, writes)
      call = "splitbrain_test(\(add(.condition(branch))), \(call))"
    }
    wrappers.append((node.range, " splitbrain_first((", "), \(call)) "))
  }
}

extension Syntax.Expression {
  /// Whether it is a column other than one of a trigger's row.
  fileprivate var isColumnOfSource: Bool {
    guard case .column(let parts) = kind else { return false }
    return parts.count == 1 || !["new", "old"].contains(parts[0].lowercased())
  }
}
