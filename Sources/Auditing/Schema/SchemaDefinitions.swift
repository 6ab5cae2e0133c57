// Writes a PostgreSQL schema again, object by object, in its state after all ALTERs. Expressions and functions keep the user's text.

import Relational
import SQLSchema
import SQLSyntax

/// The DDL of each object of a schema.
struct SchemaDefinitions: Sendable {
  /// A clause or an object that can be left out. Its offset is in the user's text.
  struct Part: Hashable, Sendable {
    let kind: String
    let name: String
    let offset: Int
    var table: String?
  }

  struct Definition: Sendable {
    /// The name by which other definitions need it, without its schema.
    let name: String
    /// For a foreign key, its parent. Without that table it is left out.
    var parent: String?
    private(set) var sql: String = ""
    private(set) var parts: [(range: Range<Int>, part: Part)] = []
    /// The text in which its dependencies are found, if that is not `sql`.
    var body: String = ""

    init(_ name: String) { self.name = String(name.split(separator: ".").last ?? "") }

    mutating func add(_ text: String, as part: Part? = nil) {
      if let part { parts.append((sql.utf8.count..<sql.utf8.count + text.utf8.count + 1, part)) }
      sql += text
    }
  }

  private let declared: DeclaredSchema
  private let dropped: Set<Part>
  private(set) var all: [Definition] = []

  /// - Parameter dropped: The parts to leave out.
  init(_ declared: DeclaredSchema, without dropped: Set<Part> = []) {
    (self.declared, self.dropped) = (declared, dropped)
    var (splitter, statements): (StatementSplitter, [Range<Int>]) = (
      StatementSplitter(declared.source, dialect: .postgres), []
    )
    while let statement = try? splitter.next() { statements.append(statement.range) }
    func verbatim(_ kind: String, _ name: String, at offset: Int, body: String = "") {
      let part: Part = Part(kind: kind, name: name, offset: offset)
      guard !dropped.contains(part), let range = statements.first(where: { $0.contains(offset) })
      else { return }
      add(name, String(decoding: declared.source[range], as: UTF8.self), as: part, body: body)
    }
    addTypes()
    addSequences()
    for (name, function) in declared.functions.sorted(by: { $0.key < $1.key }) {
      if let body = function.body { verbatim("function", name, at: body.offset, body: body.text) }
    }
    let tables: [DeclaredTable] = declared.tables.filter {
      $0.partitionOf == nil && !$0.columns.isEmpty
    }
    for table in tables { addTable(table) }
    for table in tables { addForeignKeys(of: table) }
    for view in declared.views where (try? view.syntax.query.get()) != nil {
      verbatim("view", view.name, at: view.offset)
    }
    for table in tables { addTriggers(of: table) }
  }

  private mutating func add(_ name: String, _ sql: String, as part: Part? = nil, body: String = "")
  {
    var definition: Definition = Definition(name)
    definition.add(sql, as: part)
    definition.add(";\n")
    definition.body = body
    all.append(definition)
  }

  // MARK: Types and sequences

  private mutating func addTypes() {
    let types = declared.types.sorted { $0.key < $1.key }
    for case (let name, .enumeration(let labels)) in types {
      add(
        name,
        "CREATE TYPE \(name.sqlPath) AS ENUM (\(labels.map(\.sqlString).joined(separator: ", ")))")
    }
    for case (let name, .domain(let column, let checks)) in types {
      let (base, rules): (Syntax.Column, [Syntax.Constraint]) = flattened(column, checks)
      var definition: Definition = Definition(name)
      definition.add("CREATE DOMAIN \(name.sqlPath) AS ")
      add(base, of: nil, to: &definition)
      for check in rules {
        let part: Part = Part(kind: "check", name: check.name ?? name, offset: check.offset)
        guard let condition = check.condition, !dropped.contains(part) else { continue }
        definition.add(" CHECK (\(declared.text(of: condition)))", as: part)
      }
      definition.add(";\n")
      all.append(definition)
    }
  }

  /// A domain over a domain has the type and the rules of both.
  private func flattened(_ column: Syntax.Column, _ checks: [Syntax.Constraint]) -> (
    Syntax.Column, [Syntax.Constraint]
  ) {
    var (base, all): (Syntax.Column, [Syntax.Constraint]) = (column, checks)
    for _ in declared.types {
      guard !base.type.isArray, case .domain(let inner, let more)? = declared.types[base.type.name]
      else { break }
      (base.type, base.isNotNull) = (inner.type, base.isNotNull || inner.isNotNull)
      (base.defaultValue, all) = (base.defaultValue ?? inner.defaultValue, all + more)
    }
    return (base, all)
  }

  private mutating func addSequences() {
    let columns: [(table: DeclaredTable, column: Syntax.Column)] = declared.tables.flatMap {
      table in
      table.columns.map { (table, $0) }
    }
    let identities: Set<[String]> = Set(
      columns.filter { $0.column.identity != nil }.map { [$0.name, $1.name.last] })
    for sequence in declared.sequences
    where !identities.contains(sequence.owner.map { [$0.table, $0.column] } ?? []) {
      add(
        sequence.name,
        "CREATE SEQUENCE \(sequence.name.sqlPath)\(options(of: sequence, withType: true))")
    }
    // Some tools dump a default without its sequence.
    var known: Set<String> = Set(declared.sequences.map(\.name))
    for name in columns.compactMap(\.column.sequence) where known.insert(name).inserted {
      add(name, "CREATE SEQUENCE \(name.sqlPath)")
    }
  }

  private func options(of sequence: DeclaredSchema.SequenceObject, withType: Bool) -> String {
    let own: Syntax.SequenceOptions = sequence.options
    let numbers: [(String, Int64?)] = [
      ("START", own.restart ?? own.start), ("INCREMENT", own.increment), ("MINVALUE", own.minimum),
      ("MAXVALUE", own.maximum),
    ]
    return (withType ? own.type.map { " AS \($0.name)" } ?? "" : "")
      + numbers.compactMap { word, value in value.map { " \(word) \($0)" } }.joined()
  }

  // MARK: Tables

  private func name(of type: Syntax.TypeName) -> String {
    let modifiers: [String] = type.modifiers.map(String.init)
    let base: String = declared.types[type.name] == nil ? type.name : type.name.sqlPath
    return (base == "double" ? "double precision" : base)
      + (modifiers.isEmpty || !type.labels.isEmpty ? "" : "(\(modifiers.joined(separator: ",")))")
      + (type.isArray ? "[]" : "")
  }

  private func add(
    _ column: Syntax.Column, of table: DeclaredTable?, to definition: inout Definition
  ) {
    func part(_ kind: String) -> Part {
      Part(kind: kind, name: column.name.last, offset: column.name.offset, table: table?.name)
    }
    let isGenerated: Bool = column.generated != nil && !dropped.contains(part("generated column"))
    definition.add(
      dropped.contains(part("type")) ? "text" : name(of: column.type), as: part("type"))
    if column.isNotNull, isGenerated == (column.generated != nil) { definition.add(" NOT NULL") }
    if isGenerated, let value = column.generated {
      definition.add(
        " GENERATED ALWAYS AS (\(text(of: value))) STORED", as: part("generated column"))
    } else if let identity = column.identity,
      let sequence = declared.sequences.first(where: {
        $0.owner ?? ("", "") == (table?.name, column.name.last)
      })
    {
      definition.add(
        " GENERATED \(identity.isAlways ? "ALWAYS" : "BY DEFAULT") AS IDENTITY "
          + "(SEQUENCE NAME \(sequence.name.sqlPath)\(options(of: sequence, withType: false)))")
    } else if let value = column.defaultValue, !dropped.contains(part("default")) {
      let sql: String =
        column.sequence.map { "nextval(\($0.sqlPath.sqlString))" } ?? text(of: value)
      definition.add(" DEFAULT \(sql)", as: part("default"))
    }
  }

  private func part(_ constraint: Syntax.Constraint, of table: DeclaredTable) -> Part? {
    let part: Part = Part(
      kind: constraint.kind.rawValue, name: constraint.name ?? "", offset: constraint.offset,
      table: table.name)
    return constraint.failure != nil || dropped.contains(part) ? nil : part
  }

  private mutating func addTable(_ table: DeclaredTable) {
    var definition: Definition = Definition(table.name)
    let name: String = table.name.sqlPath
    definition.add("CREATE \(table.unlogged == nil ? "" : "UNLOGGED ")TABLE \(name) (")
    for (index, column) in table.columns.enumerated() {
      definition.add("\(index == 0 ? "" : ",")\n  \(column.name.last.sqlName) ")
      add(column, of: table, to: &definition)
    }
    var indexes: [(sql: String, part: Part)] = []
    for constraint in table.constraints
    where constraint.kind != .foreignKey && constraint.kind != .index {
      guard let part = part(constraint, of: table) else { continue }
      let (label, body): (String, String) = ((constraint.name ?? "").sqlName, body(of: constraint))
      if constraint.kind == .unique, constraint.isIndex {
        indexes.append(("CREATE UNIQUE INDEX \(label) ON \(name) \(body)", part))
      } else {
        definition.add(
          ",\n  CONSTRAINT \(label) \(Self.keywords[constraint.kind] ?? "") \(body)", as: part)
      }
    }
    let bounds: Part = Part(
      kind: "partition", name: table.name, offset: table.offset, table: table.name)
    if let condition = table.partitionCondition, !dropped.contains(bounds) {
      definition.add(
        ",\n  CONSTRAINT \(Self.boundsName) CHECK ((\(condition)) IS TRUE)", as: bounds)
    }
    definition.add("\n);\n")
    for (sql, part) in indexes { definition.add(sql + ";\n", as: part) }
    for sequence in declared.sequences where sequence.owner?.table == table.name {
      guard let column = sequence.owner.flatMap({ table.column($0.column) }),
        table.columns[column].identity == nil
      else { continue }
      definition.add(
        "ALTER SEQUENCE \(sequence.name.sqlPath) OWNED BY \(name).\(table.columns[column].name.last.sqlName);\n"
      )
    }
    if let (identity, offset) = table.replicaIdentity {
      let part: Part = Part(
        kind: "replica identity", name: table.name, offset: offset, table: table.name)
      let clause: String =
        if case .index(let index) = identity { "USING INDEX \(index.sqlName)" } else {
          "\(identity)".uppercased()
        }
      if !dropped.contains(part) {
        definition.add("ALTER TABLE \(name) REPLICA IDENTITY \(clause);\n", as: part)
      }
    }
    all.append(definition)
  }

  /// The CHECK that stands for the bounds of a table's partitions.
  static let boundsName: String = "partition_bounds"

  private static let keywords: [Syntax.Constraint.Kind: String] = [
    .primaryKey: "PRIMARY KEY", .unique: "UNIQUE", .check: "CHECK",
    .exclusion: "EXCLUDE USING gist",
  ]

  /// The text of a constraint after its keyword.
  func body(of constraint: Syntax.Constraint) -> String {
    let terms: [String] = constraint.terms.map { term in
      (term.expression.columnName?.sqlName ?? "(\(text(of: term.expression)))")
        + (term.operator.map { " WITH \($0)" } ?? "")
    }
    let condition: String? = constraint.condition.map { "(\(text(of: $0)))" }
    guard constraint.kind != .check else { return condition ?? "" }
    return "(\(terms.joined(separator: ", ")))" + (condition.map { " WHERE \($0)" } ?? "")
      + (constraint.kind == .foreignKey
        ? "" : Self.deferral(constraint.isDeferrable, constraint.isDeferred))
  }

  private static func deferral(_ isDeferrable: Bool, _ isDeferred: Bool) -> String {
    isDeferred ? " DEFERRABLE INITIALLY DEFERRED" : isDeferrable ? " DEFERRABLE" : ""
  }

  private mutating func addForeignKeys(of table: DeclaredTable) {
    for key in table.constraints {
      guard let reference = key.reference, let part = part(key, of: table) else { continue }
      let targets: String = reference.columns.map(\.last.sqlName).joined(separator: ", ")
      let actions: [String] = [("DELETE", reference.onDelete), ("UPDATE", reference.onUpdate)]
        .filter { $0.1 != .noAction }.map { " ON \($0) \($1.rawValue.uppercased())" }
      add(
        table.name,
        "ALTER TABLE \(table.name.sqlPath) ADD CONSTRAINT \((key.name ?? "").sqlName) FOREIGN KEY \(body(of: key)) "
          + "REFERENCES \(reference.table.last.sqlPath)\(targets.isEmpty ? "" : " (\(targets))")"
          + actions.joined() + Self.deferral(key.isDeferrable, key.isDeferred), as: part)
      all[all.count - 1].parent = Definition(reference.table.last).name
    }
  }

  private mutating func addTriggers(of table: DeclaredTable) {
    for (trigger, _) in table.triggers where trigger.failure == nil && trigger.mode != .disabled {
      let name: String = trigger.name.last
      let part: Part = Part(
        kind: "trigger", name: name, offset: trigger.name.offset, table: table.name)
      guard !dropped.contains(part), let function = trigger.function else { continue }
      let columns: String = trigger.columns.map(\.last.sqlName).joined(separator: ", ")
      let events: [String] = trigger.events.map {
        $0.rawValue.uppercased() + ($0 == .update && !columns.isEmpty ? " OF \(columns)" : "")
      }
      guard !events.isEmpty else { continue }
      let mode: String =
        trigger.mode == .origin
        ? ""
        : ";\nALTER TABLE \(table.name.sqlPath) ENABLE \(trigger.mode.rawValue.uppercased()) TRIGGER \(name.sqlName)"
      add(
        table.name,
        "CREATE \(trigger.isDeferrable ? "CONSTRAINT " : "")TRIGGER \(name.sqlName) \(trigger.timing.rawValue.uppercased()) "
          + "\(events.joined(separator: " OR ")) ON \(table.name.sqlPath)"
          + "\(Self.deferral(trigger.isDeferrable, trigger.isDeferred)) FOR EACH ROW"
          + (trigger.condition.map { " WHEN (\(text(of: $0)))" } ?? "")
          + " EXECUTE FUNCTION \(function.last.sqlPath)(\(trigger.arguments.map(\.sqlString).joined(separator: ", ")))"
          + mode, as: part)
    }
  }

  /// The user's text of an expression, with the present names of its columns.
  func text(of expression: Syntax.Expression) -> String {
    guard !expression.range.isEmpty else { return expression.columnName?.sqlName ?? "NULL" }
    var bytes: [UInt8] = Array(declared.source[expression.range])
    var last: Int = expression.range.upperBound
    for node in expression.nodes.sorted(by: { $0.offset > $1.offset }) {
      guard case .column(let path) = node.kind, !node.range.isEmpty, node.range.upperBound <= last,
        node.range.lowerBound >= expression.range.lowerBound,
        !Lexeme.all(in: declared.text(of: node), dialect: .postgres).contains(where: {
          $0.text == path.last
        })
      else { continue }
      last = node.range.lowerBound
      let start: Int = last - expression.range.lowerBound
      bytes.replaceSubrange(
        start..<start + node.range.count, with: path.map(\.sqlName).joined(separator: ".").utf8)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}

extension Syntax.Column {
  /// The sequence, if its default is nothing but a call of `nextval`.
  var sequence: String? {
    guard let value = defaultValue, case .call(let call) = value.kind, call.name == "nextval",
      case .string(let text)? = value.nodes.last?.kind
    else { return nil }
    return try? SQLParser.name(in: text)
  }
}
