// CREATE TABLE, with its constraints inline.

extension SchemaWriter {
  func definition(of table: Table) -> String {
    func members(_ isIncluded: (Constraint) -> Bool) -> Set<ObjectIdentifier> {
      let keys = table.constraints.filter { $0.failure == nil && isIncluded($0) }
      return Set(keys.flatMap(\.columns).map(ObjectIdentifier.init))
    }
    let primary = members { $0.kind == .primaryKey }
    let keyed = members { $0.isUnique || $0.kind == .foreignKey }
    for note in table.notes { omit(note, of: table) }
    var lines = table.columns.map { column in
      let identity = ObjectIdentifier(column)
      return definition(
        of: column, in: table, isPrimary: primary.contains(identity),
        isKey: keyed.contains(identity))
    }
    for constraint in table.constraints where constraint.reference?.isDropped != true {
      if constraint.kind == .index || constraint.kind == .uniqueIndex { continue }
      do {
        let name = constraint.isNamed ? "CONSTRAINT \(SQL.name(constraint.name)) " : ""
        lines.append(name + (try definition(of: constraint, in: table)))
        omitNotes(of: constraint, in: table)
      } catch {
        omit(constraint, of: table, because: "\(error)")
      }
    }
    return "CREATE TABLE \(SQL.name(table.outputName)) (\n  \(lines.joined(separator: ",\n  "))\n)"
  }

  private func definition(
    of column: Column, in table: Table, isPrimary: Bool, isKey: Bool
  ) -> String {
    func note(_ kind: String, _ reason: String) {
      omit(Note(column.position, kind, column.name, reason), of: table)
    }
    let (definition, type) = (column.definition, column.definition.type)
    for note in definition.notes { omit(note, of: table) }
    if let loss = type.loss { note("type", loss) }
    var typeName = type.name
    var isNotNull = isPrimary || definition.isNotNull || type.domains.contains(where: \.isNotNull)
    var value = ""
    do {
      if let generator = definition.generator {
        guard !isPrimary else { throw Unsupported("SQLite cannot generate a primary key.") }
        value = " GENERATED ALWAYS AS (\(try generated(generator, for: column, in: table))) STORED"
      } else if let sql = try defaultValue(of: column) {
        if sql.sequence != nil, type.category == .integer {
          (typeName, isNotNull) = ("BIGINT", true)
        }
        let isClock = ["CURRENT_TIMESTAMP", "CURRENT_DATE", "CURRENT_TIME"].contains(sql.text)
        let isLiteral = isClock || sql.string != nil || Double(sql.text) != nil
        value = isLiteral ? " DEFAULT \(sql.text)" : " DEFAULT (\(sql.text))"
      }
    } catch {
      note(definition.generator == nil ? "default" : "generated column", "\(error)")
      // Writers never supply a generated value, so the column must accept NULL.
      if definition.generator != nil { isNotNull = isPrimary }
    }
    var text = "\(SQL.name(column.outputName)) \(typeName)"
    if type.ignoresCase == true, type.category == .text, type.enumeration == nil {
      if isPrimary {
        note("collation", "The primary key is case-sensitive, unlike in the source database.")
      } else {
        text += " COLLATE NOCASE"
      }
    }
    text += (isNotNull ? " NOT NULL" : "") + value
    if type.isUnsigned, !isKey, definition.sequence == nil {
      text += " CHECK (\(SQL.name(column.outputName)) >= 0)"
    }
    return text + typeChecks(of: column, in: table)
  }

  private func defaultValue(of column: Column) throws -> SQL? {
    let type = column.definition.type
    if let sequence = column.definition.sequence {
      var call: SQL = "nextval(\(try SQL(string: sequence)))"
      call.sequence = sequence
      return call
    }
    let inherited = type.domains.compactMap(\.defaultValue).last
    guard let tokens = column.definition.defaultValue ?? inherited else { return nil }
    let translator = Translator(schema, .defaultValue)
    let value = try translator.expression(tokens)
    if value.text == "NULL" { return nil }
    if let string = value.string {
      if let labels = type.enumeration, !labels.labels.contains(string) {
        return try SQL(string: labels.renamedLabels[string] ?? string)
      }
      // MySQL's BOOLEAN is a small integer, so its default can be any number.
      let isNumber = type.category == .boolean && schema.dialect == .mysql
      return try translator.cast(value, to: isNumber ? ColumnType("INT", .integer) : type)
    }
    let isTruncated = value.category == .timestamp && type.category == .date
    return isTruncated ? try translator.cast(value, to: type) : value
  }

  private func generated(_ tokens: Tokens, for column: Column, in table: Table) throws -> String {
    let translator = Translator(schema, .row, table: table)
    let value = try translator.expression(tokens)
    // Reading only earlier generated columns rules out cycles.
    let earlier = table.columns.prefix { $0 !== column }
    let isAcyclic = translator.columnsRead.allSatisfy { read in
      read.definition.generator == nil || earlier.contains { $0 === read }
    }
    guard isAcyclic else { throw Unsupported("The expression reads a later generated column.") }
    guard table.columns.contains(where: { $0.definition.generator == nil }) else {
      throw Unsupported("SQLite requires a column that is not generated.")
    }
    return value.text
  }

  /// Returns the checks that a column's enum and domains impose.
  private func typeChecks(of column: Column, in table: Table) -> String {
    let type = column.definition.type
    guard type.enumeration != nil || !type.domains.isEmpty else { return "" }
    let translator = Translator(schema, .row)
    let value = translator.reference(to: column, in: nil)
    translator.variables["value"] = value
    var text = ""
    func check(_ name: String, _ condition: () throws -> SQL) {
      do {
        text += " CHECK (\(try condition().text))"
      } catch {
        omit(Note(column.position, "check", name, "\(error)"), of: table)
      }
    }
    if let labels = type.enumeration?.labels {
      check(column.name) { try translator.membership(value, in: labels.map(SQL.init(string:))) }
    }
    for (name, condition) in type.domains.flatMap(\.checks) {
      check(name) { try translator.expression(condition) }
    }
    return text
  }

  private func definition(of constraint: Constraint, in table: Table) throws -> String {
    if let failure = constraint.failure { throw Unsupported(failure) }
    let columns = Self.list(constraint.columns)
    if let condition = constraint.condition {
      return "CHECK (\(try Translator(schema, .row, table: table).expression(condition).text))"
    }
    guard let reference = constraint.reference else {
      return "\(constraint.kind == .primaryKey ? "PRIMARY KEY" : "UNIQUE") (\(columns))"
    }
    guard let parent = reference.parent, !parent.columns.isEmpty else {
      throw Unsupported("The parent table \(reference.parentName) does not exist.")
    }
    let isImplicit = reference.columnNames.isEmpty
    let targets = isImplicit ? parent.primaryKey?.columns ?? [] : reference.columns
    guard targets.count == constraint.parts.count, parent.hasUniqueKey(on: targets),
      isImplicit || targets.count == reference.columnNames.count
    else { throw Unsupported("The parent table \(parent.name) has no matching unique key.") }
    var text = "FOREIGN KEY (\(columns)) REFERENCES \(SQL.name(parent.outputName))"
    text += " (\(Self.list(targets)))\(reference.actions)"
    if reference.isDeferred { return text + " DEFERRABLE INITIALLY DEFERRED" }
    return reference.isDeferrable ? text + " DEFERRABLE" : text
  }
}
