// CREATE, ALTER and DROP of everything but tables, indexes and triggers.

extension SQLParser {
  /// The kinds of object that change no result unless another object uses them.
  private static let inertObjects: Set<String> = [
    "schema", "database", "extension", "role", "user", "group", "tablespace", "statistics", "text",
    "collation", "aggregate", "server", "language", "default", "procedure", "data", "access",
    "conversion", "transform", "large", "trusted", "procedural",
  ]
  /// The objects that concern DDL or other consumers of changes, and no write of an application.
  private static let serverObjects: [String: String] = [
    "publication": "publication option", "subscription": "subscription", "event": "event trigger",
  ]

  /// Returns nil for a definition that cannot change a result.
  mutating func definition() throws -> Syntax.Definition? {
    let (start, verb) = (offset, advance().text)
    accept("or", "replace")
    if dialect == .mysql, ["algorithm", "definer", "sql"].contains(keyword) {
      skip { ["view", "trigger", "function", "procedure", "event"].contains($0.keyword) }
    }
    accept(anyOf: "global", "local")
    let modifier = accept(
      anyOf: "temporary", "temp", "unlogged", "unique", "fulltext", "spatial", "materialized",
      "constraint", "recursive", "foreign")
    let object = advance().text
    accept("concurrently")
    let isOptional = accept("if", "not", "exists") || accept("if", "exists")
    if object == "event" { accept("trigger") }
    if verb == "create" {
      let kind: String = modifier.map { "\($0 == "temp" ? "temporary" : $0) \(object)" } ?? object
      created = (kind, peek(keyword(1) == "." ? 2 : 0).text)
    }
    let refusal = SQLFailure.unsupported("\(verb) \(object)".uppercased(), at: start)
    let isInert = Self.inertObjects.contains(object)
    switch (verb, object) {
    case ("alter", _) where onlyChangesOwner: break
    case ("create", "table") where modifier == nil || modifier == "unlogged":
      return try createTable(isLogged: modifier == nil, ifNotExists: isOptional)
    case ("create", "table"): return try other("table", "a temporary or foreign table")
    case ("alter", "table"): return try alterTable(ifExists: isOptional)
    case ("rename", "table"): return .renameTables(try list { try $0.renamedTable() })
    case ("create", "index"): return try createIndex(modifier: modifier, ifNotExists: isOptional)
    case ("alter", "index"):
      let name = try qualifiedName()
      guard accept("rename", "to") else { break }
      return .renameIndex(name, to: try identifier(), ifExists: isOptional)
    case ("create", "sequence"):
      return .createSequence(try qualifiedName(), try sequenceOptions(), ifNotExists: isOptional)
    case ("alter", "sequence") where contains("rename"): return try alterTable(ifExists: isOptional)
    case ("alter", "sequence"): return .alterSequence(try qualifiedName(), try sequenceOptions())
    case ("create", "type") where contains("as", "enum"):
      let name = try qualifiedName()
      try expect("as", "enum")
      return .createEnum(
        name, labels: accept("(", ")") ? [] : try parenthesized { try $0.list { try $0.string() } })
    case ("create", "type"): return try other("type", "a type other than an enum or domain", .none)
    case ("create", "domain"):
      let (column, constraints) = try column()
      return .createDomain(column.name, column, constraints)
    case ("alter", "type"), ("alter", "domain"):
      return .alterType(try qualifiedName(), try typeAction())
    case ("create", "function"): return .createFunction(try qualifiedName(), function())
    case ("create", "trigger"): return try createTrigger()
    case ("create", "view"): return try createView(modifier: modifier)
    case ("create", "rule"), ("create", "policy"): return try other(object, "a \(object)")
    case ("create", _) where dialect == .postgres && Self.serverObjects[object] != nil,
      ("alter", _) where dialect == .postgres && Self.serverObjects[object] != nil:
      let name: String = current.text
      if object == "publication", let own = try? publication(isNew: verb == "create") { return own }
      skipRest()
      return .other(Caveat(Self.serverObjects[object] ?? "", name, refusal, .dialect), table: nil)
    case ("create", "operator"), ("alter", "operator"), ("create", "cast"):
      skipRest()
      return .other(Caveat("statement", object, refusal, .dialect), table: nil)
    case ("drop", _) where !isInert: return try drop(object, ifExists: isOptional, refusal)
    // CASCADE can drop tables.
    case ("drop", _) where contains("cascade"):
      skipRest()
      return .drop(object, [], from: nil, ifExists: true, cascades: true)
    default: guard isInert else { throw refusal }
    }
    skipRest()
    return nil
  }

  /// Whether the rest of an `ALTER` is a name, perhaps with arguments, and `OWNER TO`.
  private var onlyChangesOwner: Bool {
    var rest: SQLParser = self
    rest.skip { $0.keyword == "rename" || $0.keyword == "owner" && $0.keyword(1) == "to" }
    return rest.accept("owner", "to") && rest.peek(1).kind == .end
  }

  /// Reads the name of an object that is not modeled, and its table if it has one.
  private mutating func other(
    _ kind: String, _ feature: String, _ effect: Caveat.Effect = .behavior
  )
    throws -> Syntax.Definition
  {
    let name = try qualifiedName()
    var caveat = Caveat(kind, name.text, .unsupported(feature, at: tokens[0].offset), effect)
    if kind == "type", accept("as") {
      var rest = self
      caveat.attributes =
        (try? rest.parenthesized { try $0.list { (try $0.identifier(), try $0.typeName()) } }) ?? []
    }
    skip { $0.keyword == (kind == "rule" ? "to" : "on") }
    let table = accept(anyOf: "to", "on") == nil ? nil : try? qualifiedName()
    if kind == "policy" {
      let rest = tokens.drop { $0.key != "(" }
      caveat.names = zip(rest, rest.dropFirst()).filter { $0.isName && $1.key != "." }.map(\.0.text)
    }
    skipRest()
    return .other(caveat, table: table)
  }

  private mutating func renamedTable() throws -> (old: Syntax.Name, new: Syntax.Name) {
    let old = try qualifiedName()
    try expect("to")
    return (old, try qualifiedName())
  }

  private mutating func drop(_ object: String, ifExists: Bool, _ refusal: SQLFailure) throws
    -> Syntax.Definition
  {
    let known = ["table", "view", "index", "trigger", "type", "domain", "function", "sequence"]
    guard known.contains(object) else { throw refusal }
    let names = try list { parser in
      let name = try parser.qualifiedName(allowsReserved: true)
      try parser.skipParentheses()
      return name
    }
    let table = accept("on") ? try qualifiedName(allowsReserved: true) : nil
    let cascades = accept(anyOf: "cascade", "restrict") == "cascade"
    if dialect == .mysql { skipRest() }
    return .drop(object, names, from: table, ifExists: ifExists, cascades: cascades)
  }

  mutating func sequenceOptions() throws -> Syntax.SequenceOptions {
    var options = Syntax.SequenceOptions()
    while true {
      if keyword == "cycle" { caveats.append(caveat("sequence", "", "CYCLE")) }
      guard
        let word = accept(
          anyOf: "as", "start", "restart", "increment", "minvalue", "maxvalue", "cache", "no",
          "owned", "sequence", "cycle")
      else { return options }
      accept(anyOf: "with", "by", "name", "=")
      switch word {
      case "as": options.type = try typeName()
      case "start": options.start = try integer()
      case "restart": options.restart = try integer()
      case "increment": options.increment = try integer()
      case "minvalue": options.minimum = try integer()
      case "maxvalue": options.maximum = try integer()
      case "owned": options.owner = try qualifiedName(allowsReserved: true)
      case "sequence": options.name = try qualifiedName()
      case "cycle": break
      default: advance()
      }
    }
  }

  private mutating func typeAction() throws -> Syntax.TypeAction {
    if accept("rename", "to") { return .rename(to: try identifier()) }
    if accept("rename", "value") {
      let old = try string()
      try expect("to")
      return .renameLabel(old, to: try string())
    }
    if accept("add", "value") {
      accept("if", "not", "exists")
      let label = try string()
      let side = accept(anyOf: "before", "after")
      return .addLabel(label, beside: side == nil ? nil : (try string(), side == "before"))
    }
    if accept("drop", "constraint") {
      accept("if", "exists")
      return .dropCheck(try identifier())
    }
    if accept("set", "default") { return .setDefault(clauseExpression()) }
    if accept("drop", "default") { return .setDefault(nil) }
    if accept("set", "not", "null") { return .setNotNull(true) }
    if accept("drop", "not", "null") { return .setNotNull(false) }
    try expect("add")
    let name = accept("constraint") ? try identifier() : nil
    guard keyword == "check", let check = try constraint(named: name, of: nil) else {
      throw unexpected()
    }
    return .addCheck(check)
  }

  private mutating func createView(modifier: String?) throws -> Syntax.Definition {
    let name = try newName()
    let columns = keyword == "(" ? try names().map(\.last) : []
    skip { $0.keyword == "as" }
    try expect("as")
    let names = Set(tokens[index...].filter(\.isName).map { $0.text.lowercased() })
    let query = attempt { parser in
      if let modifier { throw SQLFailure.unsupported("a \(modifier) view", at: name.offset) }
      let query = try parser.query()
      guard parser.current.kind == .end else { throw parser.unexpected() }
      return query
    }
    skipRest()
    return .createView(name, Syntax.View(columns: columns, query: query, names: names))
  }
}
