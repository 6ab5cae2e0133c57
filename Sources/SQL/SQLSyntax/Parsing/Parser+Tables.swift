// CREATE TABLE and ALTER TABLE.

extension SQLParser {
  typealias TableAction = Syntax.TableAction

  static let independence: String =
    "the table is independent: it shares no rows with its parent, and has no bounds"

  mutating func createTable(isLogged: Bool, ifNotExists: Bool) throws -> Syntax.Definition {
    let name = try newName()
    var clauses: [Syntax.TableClause] = isLogged ? [] : clause { _ in [.setLogged(false)] }
    if keyword == "partition", keyword(1) == "of" {
      clauses += clause { try $0.partition(named: name) }
    } else if keyword == "like" {
      clauses += clause { try $0.element() }
    } else if !accept("(", ")"), keyword == "(" {
      clauses += try parenthesized { try $0.elements() }
    }
    if ["as", "of"].contains(keyword) || contains("select") {
      let note = caveat("table", name.text, "a table that a query or a type defines")
      skipRest()
      return .other(note, table: nil)
    }
    var options: [Syntax.TableClause] = []
    while current.kind != .end {
      options += accept(",") ? [] : clause { try $0.tableOptions(of: name) }
    }
    // The options affect the columns.
    return .createTable(name, options + clauses, ifNotExists: ifNotExists)
  }

  mutating func alterTable(ifExists: Bool) throws -> Syntax.Definition {
    if dialect == .postgres { accept("only") }
    let name = try qualifiedName(allowsReserved: true)
    accept("*")
    let clauses = try list { $0.clause(kind: "statement") { try $0.alteration(of: name) } }
    return .alterTable(name, clauses.flatMap(\.self), ifExists: ifExists)
  }

  /// Reads up to the next comma. A failure becomes a caveat.
  private mutating func clause(
    kind: String = "column", _ body: (inout SQLParser) throws -> [TableAction]
  ) -> [Syntax.TableClause] {
    let (start, summary) = (offset, tokens[index...].summary)
    var actions: [TableAction]
    do { actions = try attempt(body).get() } catch {
      actions = [.caveat(Caveat(kind, summary, error))]
      if current.kind != .end, keyword != "(" { advance() }
      skip()
    }
    return actions.map {
      Syntax.TableClause(action: $0, range: range(from: start), summary: summary)
    }
  }

  private mutating func elements() throws -> [Syntax.TableClause] {
    var clauses: [Syntax.TableClause] = []
    // SQLite needs no comma between constraints.
    repeat {
      if !isAtEndOfClause { clauses += clause { try $0.element() } }
    } while accept(",") || dialect == .sqlite && isAtConstraint
    return clauses
  }

  private mutating func element() throws -> [TableAction] {
    if isAtConstraint { return try tableConstraint() }
    if dialect != .sqlite, accept("like") { return [try likeness()] }
    if dialect == .postgres, isAtColumnFamily {
      defer { skip() }
      return [.caveat(ignored("option", "family", "column families"))]
    }
    let ifNotExists = accept("if", "not", "exists")
    let (column, constraints) = try column()
    return [.addColumn(column, constraints, ifNotExists: ifNotExists)]
  }

  /// Whether CockroachDB's `FAMILY name (columns)` comes next, and not a column such as `family varchar(20)`.
  private var isAtColumnFamily: Bool {
    guard keyword == "family", let open = [1, 2].first(where: { keyword($0) == "(" }) else {
      return false
    }
    return peek(open + 1).isName
  }

  private mutating func likeness() throws -> TableAction {
    let source = try qualifiedName()
    var included: [String: Bool] = ["all": dialect == .mysql]
    while let word = accept(anyOf: "including", "excluding") {
      included[advance().text] = word == "including"
    }
    func includes(_ part: String) -> Bool { included[part] ?? included["all"] ?? false }
    return .copy(
      source, defaults: includes("defaults"), checks: includes("constraints"),
      keys: includes("indexes"))
  }

  /// Reads the options after the columns.
  private mutating func tableOptions(of table: Syntax.Name) throws -> [TableAction] {
    var actions: [TableAction] = []
    var storage: Caveat?
    repeat {
      if let collation = try mySQLCollation() {
        actions.append(.setCollation(collation, converts: false))
      } else if accept("engine") {
        accept("=")
        actions.append(.setEngine(try identifier()))
      } else if dialect == .mysql, accept("auto_increment") {
        accept("=")
        actions.append(.setAutoIncrement(try integer()))
      } else if accept("without", "rowid") {
        actions.append(.omitRowID)
      } else if keyword == "inherits" {
        actions.append(
          .caveat(caveat("inheritance", table.text, "INHERITS", so: Self.independence)))
        advance()
        let parents = try parenthesized { try $0.list { try $0.qualifiedName() } }
        actions += parents.map { .copy($0, defaults: true, checks: true, keys: false) }
      } else if keyword == "partition", dialect == .postgres {
        actions.append(.caveat(untranslated(table.text, "partitioning", so: "it is a plain table")))
        actions += partitioning { [.partitionBy(try $0.partitionKey())] }
      } else if keyword == "partition" || keyword == "with" && keyword(1) == "system" {
        let (kind, feature) =
          keyword == "with" ? ("table", "system versioning") : ("partition", "partitioning")
        actions.append(.caveat(caveat(kind, table.text, feature, so: "it is a plain table")))
        skipRest()
      } else {
        if keyword != "default", storage == nil {
          storage = ignored("option", table.text, "storage options and comments")
        }
        // Nothing else may follow a table in PostgreSQL.
        if dialect == .postgres, !["with", "tablespace", "using", "without"].contains(keyword) {
          actions.append(.caveat(Caveat("option", table.text, unexpected(), .dialect)))
        }
        advance()
        if dialect == .postgres, keyword != "(" { advance() }
        try skipParentheses()
      }
    } while !isAtEndOfClause
    return actions + (storage.map { [.caveat($0)] } ?? [])
  }

  // MARK: ALTER TABLE

  private mutating func alteration(of table: Syntax.Name) throws -> [TableAction] {
    let actions = try action(of: table)
    guard isAtEndOfClause else { throw unexpected() }
    return actions
  }

  private mutating func action(of table: Syntax.Name) throws -> [TableAction] {
    let summary = tokens[index...].summary
    if accept("add") {
      accept("column")
      return keyword == "(" ? try parenthesized { try $0.elements() }.map(\.action) : try element()
    }
    if accept("drop") { return [try removal()] }
    if accept("rename") { return [try renaming()] }
    if accept("alter", "constraint") {
      let (name, (isDeferrable, isDeferred)) = (try name(), deferral())
      return [.setDeferral(name, isDeferrable: isDeferrable, isDeferred: isDeferred)]
    }
    if accept("alter") { return try columnAlteration() }
    if dialect == .mysql, let verb = accept(anyOf: "modify", "change") {
      accept("column")
      let old: Syntax.Name? = verb == "change" ? try name() : nil
      let (column, constraints) = try column()
      return [.replaceColumn(old ?? column.name, column, constraints)]
    }
    if accept("set", "schema") { return [.setSchema(try identifier())] }
    if accept("set", "logged") { return [.setLogged(true)] }
    if accept("set", "unlogged") { return [.setLogged(false)] }
    if accept("convert", "to") {
      var last: String?
      while let collation = try mySQLCollation() { last = collation }
      return last.map { [.setCollation($0, converts: true)] } ?? []
    }
    if accept("replica", "identity") { return [.setReplicaIdentity(try replicaIdentity())] }
    if ["enable", "disable"].contains(keyword), [keyword(1), keyword(2)].contains("trigger") {
      let isOff = advance().text == "disable"
      let mode = accept(anyOf: "always", "replica").flatMap(Syntax.Trigger.Mode.init)
      try expect("trigger")
      let group = accept(anyOf: "all", "user")
      let name = group == nil ? try identifier() : nil
      return [.setTriggerMode(name, isOff ? .disabled : mode ?? .origin)]
        + (group == "all" ? [.setForeignKeyChecks(!isOff)] : [])
    }
    if keyword == "attach" { return attachment(summary) }
    if accept("validate", "constraint") { return [.validateConstraint(try name())] }
    let note: Caveat
    if ["enable", "force"].contains(keyword), keyword(1) == "row" {
      note = caveat("policy", summary, "row-level security")
    } else if dialect == .mysql, Self.mySQLOptions.contains(keyword) {
      return try tableOptions(of: table)
    } else if ["owner", "set", "reset", "cluster", "disable", "no"].contains(keyword),
      keyword(1) != "inherit"
    {
      note = ignored("option", table.text, "owners and storage options")
    } else {
      throw SQLFailure.unsupported("ALTER TABLE \(keyword) \(keyword(1))".uppercased(), at: offset)
    }
    skip()
    return [.caveat(note)]
  }

  private static let mySQLOptions: Set<String> = [
    "enable", "disable", "engine", "default", "character", "charset", "collate", "comment",
    "auto_increment", "algorithm", "lock", "row_format", "force", "partition",
  ]

  private mutating func replicaIdentity() throws -> Syntax.ReplicaIdentity {
    if accept("default") { return .primaryKey }
    if accept("full") { return .full }
    if accept("nothing") { return .nothing }
    try expect("using", "index")
    return .index(try identifier())
  }

  private mutating func removal() throws -> TableAction {
    if accept("primary", "key") { return .dropPrimaryKey }
    let isForeignKey: Bool? =
      accept("foreign", "key")
      ? true : dialect == .mysql && accept(anyOf: "index", "key") != nil ? false : nil
    let isConstraint = isForeignKey != nil || accept(anyOf: "constraint", "check") != nil
    accept("column")
    let (ifExists, name) = (accept("if", "exists"), try qualifiedName(allowsReserved: true))
    accept(anyOf: "cascade", "restrict")
    return isConstraint
      ? .dropConstraint(name, isForeignKey: isForeignKey, ifExists: ifExists)
      : .dropColumn(name, ifExists: ifExists)
  }

  private mutating func renaming() throws -> TableAction {
    if accept(anyOf: "to", "as") != nil || peek(1).kind == .end {
      return .rename(to: try newName())
    }
    let isConstraint =
      accept("constraint") || dialect == .mysql && accept(anyOf: "index", "key") != nil
    accept("column")
    let old = try qualifiedName(allowsReserved: true)
    try expect("to")
    let new = try newName()
    return isConstraint ? .renameConstraint(old, to: new.last) : .renameColumn(old, to: new)
  }
}
