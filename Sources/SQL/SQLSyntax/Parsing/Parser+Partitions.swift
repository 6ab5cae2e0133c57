// PostgreSQL's declarative partitioning.

extension SQLParser {
  /// Reads from `PARTITION OF` to the end of the statement.
  mutating func partition(named name: Syntax.Name) throws -> [TableAction] {
    let note: Caveat = untranslated(name.text, "a partition", so: Self.independence)
    try expect("partition", "of")
    let parent: Syntax.Name = try qualifiedName()
    let actions: [TableAction] = partitioning { parser in
      try parser.refuse("(", as: "a constraint or a default of one partition")
      let link: TableAction = .partitionOf(parent, try parser.partitionBound())
      return parser.keyword == "partition"
        ? [link, .partitionBy(try parser.partitionKey())] : [link]
    }
    return actions + [.copy(parent, defaults: true, checks: true, keys: true), .caveat(note)]
  }

  /// Reads `ATTACH PARTITION`.
  mutating func attachment(_ summary: String) -> [TableAction] {
    [.caveat(untranslated(summary, "a partition", so: Self.independence))]
      + partitioning { parser in
        try parser.expect("attach", "partition")
        return [.attachPartition(try parser.qualifiedName(), try parser.partitionBound())]
      }
  }

  /// Runs `body`, and skips the storage options after it. A failure matters only to PostgreSQL's dialect.
  mutating func partitioning(_ body: (inout SQLParser) throws -> [TableAction]) -> [TableAction] {
    defer { skipRest() }
    do { return try attempt(body).get() } catch {
      return [.caveat(Caveat("partition", "", error, .dialect))]
    }
  }

  /// Returns the caveat for partitioning, which a translation leaves out.
  func untranslated(_ name: String, _ feature: String, so consequence: String) -> Caveat {
    Caveat("partition", name, caveat("", "", feature, so: consequence).failure, .translation)
  }

  mutating func partitionKey() throws -> Syntax.PartitionKey {
    try expect("partition", "by")
    guard let method = Syntax.PartitionKey.Method(rawValue: keyword) else {
      throw unexpected(expected: "RANGE, LIST or HASH")
    }
    advance()
    return Syntax.PartitionKey(method: method, terms: try expressionList())
  }

  private mutating func partitionBound() throws -> Syntax.PartitionBound {
    if accept("default") { return .others }
    try expect("for", "values")
    if accept("in") { return .list(try expressionList()) }
    if accept("from") {
      let lower: [Expression] = try expressionList()
      try expect("to")
      return .range(from: lower, to: try expressionList())
    }
    try expect("with", "(", "modulus")
    let (start, modulus): (Int, Int64) = (offset, try integer())
    try expect(",", "remainder")
    let remainder: Int64 = try integer()
    try expect(")")
    guard remainder >= 0, remainder < modulus, modulus <= Int32.max else {
      throw SQLFailure("the remainder of a hash partition must be less than its modulus", at: start)
    }
    return .hash(modulus: modulus, remainder: remainder)
  }

  private mutating func expressionList() throws -> [Expression] {
    try parenthesized { try $0.list { try $0.expression() } }
  }
}
