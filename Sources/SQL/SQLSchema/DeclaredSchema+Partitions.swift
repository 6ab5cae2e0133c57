// PostgreSQL's declarative partitions. The bounds of each partition become a SQL condition on the columns of its parent.

import SQLSyntax

extension DeclaredSchema {
  /// Returns the table at the top of a partition's hierarchy. Any other table is its own root.
  package func root(of table: DeclaredTable) -> DeclaredTable {
    table.partitionOf.flatMap { positions[$0] }.map { root(of: tables[$0]) } ?? table
  }

  /// Returns the partitions that store a table's rows, each with its condition. Hash bounds are not part of a condition.
  package func leaves(of table: DeclaredTable) -> [(table: DeclaredTable, condition: String?)] {
    guard table.isPartitioned else { return [(table, nil)] }
    return partitions(of: table).flatMap { partition, bound in
      leaves(of: partition).map { ($0.table, Self.both(bound, $0.condition)) }
    }
  }

  mutating func attach(_ table: Int, to parent: Int, _ bound: Syntax.PartitionBound, at offset: Int)
    throws
  {
    guard tables[table].partition == nil, root(of: tables[parent]).name != tables[table].name else {
      throw SQLFailure(
        "\"\(tables[table].name)\" cannot become a partition of this table", at: offset)
    }
    guard let key = tables[parent].partitionKey else {
      throw SQLFailure("\"\(tables[parent].name)\" is not partitioned", at: offset)
    }
    let fits: Bool =
      switch bound {
      case .range(let lower, let upper):
        key.method == .range && lower.count == key.terms.count && upper.count == lower.count
      case .list: key.method == .list && key.terms.count == 1
      case .hash: key.method == .hash
      case .others: key.method != .hash
      }
    guard fits else { throw SQLFailure("this bound does not match the partition key", at: offset) }
    tables[table].partition = (tables[parent].name, bound, offset)
  }

  /// Sets `partitionCondition`, after all DDL.
  mutating func resolvePartitions() {
    for index in tables.indices where tables[index].isPartitioned {
      tables[index].partitionCondition = acceptedRows(of: tables[index])
      tables[index].partitionFailure = hashFailure(of: tables[index])
    }
  }

  private func acceptedRows(of table: DeclaredTable) -> String? {
    guard let key = table.partitionKey else { return nil }
    let all: [(table: DeclaredTable, bound: String?)] = partitions(of: table)
    guard !all.isEmpty else { return "false" }
    let inner: [String?] = all.map { acceptedRows(of: $0.table) }
    let hasDefault: Bool = all.contains {
      if case .others? = $0.table.partition?.bound { true } else { false }
    }
    if key.method == .hash || hasDefault && Set(inner).count == 1 { return inner[0] }
    return Self.either(zip(all, inner).map { Self.both($0.bound, $1) ?? "true" })
  }

  /// PostgreSQL's hash functions are not modeled, so a row must be accepted whatever its hash is.
  private func hashFailure(of table: DeclaredTable) -> SQLFailure? {
    let all: [DeclaredTable] = partitions(of: table).map(\.table)
    let moduli: [Int64] = all.compactMap {
      if case .hash(let modulus, _)? = $0.partition?.bound { modulus } else { nil }
    }
    // Each modulus divides the largest.
    guard let largest = moduli.max() else { return nil }
    guard moduli.reduce(0, { $0 + largest / $1 }) == largest else {
      return .unsupported(
        "hash partitioning without exactly one partition for each remainder", at: table.offset)
    }
    return Set(all.map(acceptedRows)).count == 1
      ? nil : .unsupported("hash partitioning with different subpartitions", at: table.offset)
  }

  // MARK: Bounds

  /// Returns the direct partitions of a table, each with the condition of its bound.
  private func partitions(of table: DeclaredTable) -> [(table: DeclaredTable, bound: String?)] {
    let all: [DeclaredTable] = tables.filter { $0.partitionOf == table.name }
    let key: [String] = (table.partitionKey?.terms ?? []).map { term in
      term.columnName.map {
        "\"\($0.split(separator: "\"", omittingEmptySubsequences: false).joined(separator: "\"\""))\""
      } ?? "(\(text(of: term)))"
    }
    let bounds: [String?] = all.map { $0.partition.flatMap { condition(of: $0.bound, key) } }
    return zip(all, bounds).map { partition, bound in
      guard case .others? = partition.partition?.bound, all.count > 1 else {
        return (partition, bound)
      }
      return (partition, "(\(Self.either(bounds.compactMap(\.self)))) IS NOT TRUE")
    }
  }

  private func condition(of bound: Syntax.PartitionBound, _ key: [String]) -> String? {
    switch bound {
    case .hash, .others: return nil
    case .list(let values):
      let others: [Syntax.Expression] = values.filter {
        if case .null = $0.kind { false } else { true }
      }
      let member: String = "\(key[0]) IN (\(others.map(text).joined(separator: ", ")))"
      return Self.either(
        (others.isEmpty ? [] : [member])
          + (others.count < values.count ? ["\(key[0]) IS NULL"] : []))
    case .range(let lower, let upper):
      let limits: [String] = [
        limit(key[...], lower[...], isLower: true), limit(key[...], upper[...], isLower: false),
      ].filter { $0 != "true" }
      // No range has a row with NULL in its key.
      let present: [String] = key.count > 1 || limits.isEmpty ? key.map { "\($0) IS NOT NULL" } : []
      return (present + limits).joined(separator: " AND ")
    }
  }

  /// Compares a key with one end of a range, column by column. Only the lower end belongs to the range.
  private func limit(
    _ key: ArraySlice<String>, _ values: ArraySlice<Syntax.Expression>, isLower: Bool
  ) -> String {
    guard let term = key.first, let value = values.first else { return "\(isLower)" }
    if let word = value.columnName, word == "minvalue" || word == "maxvalue" {
      return "\(isLower == (word == "minvalue"))"
    }
    let (symbol, constant): (String, String) = (isLower ? ">" : "<", text(of: value))
    switch limit(key.dropFirst(), values.dropFirst(), isLower: isLower) {
    case "true": return "\(term) \(symbol)= \(constant)"
    case "false": return "\(term) \(symbol) \(constant)"
    case let rest: return "(\(term) \(symbol) \(constant) OR \(term) = \(constant) AND \(rest))"
    }
  }

  private static func both(_ first: String?, _ second: String?) -> String? {
    guard let first, let second else { return first ?? second }
    return "(\(first)) AND (\(second))"
  }

  private static func either(_ conditions: [String]) -> String {
    conditions.count == 1 ? conditions[0] : conditions.map { "(\($0))" }.joined(separator: " OR ")
  }
}
