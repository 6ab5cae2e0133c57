// The bounds of each partition as a condition on the columns of its parent. Hash bounds are not part of a condition.

import SQLSyntax

extension DeclaredSchema {
  private typealias Expression = Syntax.Expression
  package typealias Partition = (table: DeclaredTable, condition: Syntax.Expression?)

  /// Returns the partitions that store a table's rows, each with its condition.
  package func leafPartitions(of table: DeclaredTable) -> [Partition] {
    guard table.isPartitioned else { return [(table, nil)] }
    return children(of: table).flatMap { partition, bound in
      leafPartitions(of: partition).map { ($0.table, joined(.and, [bound, $0.condition])) }
    }
  }

  /// Returns the condition of a CHECK that accepts the rows that some partition accepts. Nil if all rows are accepted.
  package func boundsCheck(of table: DeclaredTable) -> Syntax.Expression? {
    coverage(of: table).map { Expression(.isTruth(true), [$0]) }
  }

  /// Whether the subpartitions of some partitions accept the same rows.
  func haveSameSubpartitions(_ all: [DeclaredTable]) -> Bool {
    Set(all.map { coverage(of: $0).map(dialect.text) }).count == 1
  }

  private func coverage(of table: DeclaredTable) -> Expression? {
    guard let key = table.partitionKey else { return nil }
    let all: [Partition] = children(of: table)
    guard !all.isEmpty else { return Expression(.boolean(false)) }
    let hasDefault: Bool = all.contains {
      if case .others? = $0.table.partition?.bound { true } else { false }
    }
    if key.method == .hash { return coverage(of: all[0].table) }
    if hasDefault, haveSameSubpartitions(all.map(\.table)) { return coverage(of: all[0].table) }
    return joined(
      .or, all.map { joined(.and, [$1, coverage(of: $0)]) ?? Expression(.boolean(true)) })
  }

  private func children(of table: DeclaredTable) -> [Partition] {
    let all: [DeclaredTable] = tables.filter { $0.partitionOf == table.name }
    let bounds: [Expression?] = all.map {
      rows(in: $0.partition?.bound, table.partitionKey?.terms ?? [])
    }
    return zip(all, bounds).map { partition, bound in
      guard case .others? = partition.partition?.bound, let taken = joined(.or, bounds) else {
        return (partition, bound)
      }
      return (partition, Expression(.not, [Expression(.isTruth(true), [taken])]))
    }
  }

  private func rows(in bound: Syntax.PartitionBound?, _ key: [Expression]) -> Expression? {
    switch bound {
    case .hash, .others, nil: return nil
    case .list(let values):
      let others: [Expression] = values.filter { !$0.isNull }
      let member = others.isEmpty ? nil : Expression(.member, key + others)
      return joined(
        .or, [member, others.count < values.count ? Expression(.isNull(true), key) : nil])
    case .range(let lower, let upper):
      let limits: [Expression] = [
        comparison(key[...], lower[...], isLower: true),
        comparison(key[...], upper[...], isLower: false),
      ].filter { if case .boolean(true) = $0.kind { false } else { true } }
      // No range has a row with NULL in its key.
      let present: [Expression] = key.count > 1 || limits.isEmpty ? key : []
      return joined(.and, present.map { Expression(.isNull(false), [$0]) } + limits)
    }
  }

  /// Compares a key with one end of a range, column by column. Only the lower end belongs to the range.
  private func comparison(
    _ key: ArraySlice<Expression>, _ values: ArraySlice<Expression>, isLower: Bool
  ) -> Expression {
    guard let term = key.first, let value = values.first else {
      return Expression(.boolean(isLower))
    }
    if let word = value.columnName, word == "minvalue" || word == "maxvalue" {
      return Expression(.boolean(isLower == (word == "minvalue")))
    }
    func test(_ symbol: String) -> Expression { Expression(.operation(symbol), [term, value]) }
    let symbol = isLower ? ">" : "<"
    let rest = comparison(key.dropFirst(), values.dropFirst(), isLower: isLower)
    if case .boolean(let isInclusive) = rest.kind { return test(symbol + (isInclusive ? "=" : "")) }
    return Expression(.or, [test(symbol), Expression(.and, [test("="), rest])])
  }

  private func joined(_ kind: Expression.Kind, _ conditions: [Expression?]) -> Expression? {
    let all: [Expression] = conditions.compactMap(\.self)
    return all.count > 1 ? Expression(kind, all) : all.first
  }
}
