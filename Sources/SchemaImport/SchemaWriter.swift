/// Writes a schema as SQLite statements: tables with their indexes, then views, then triggers.
final class SchemaWriter {
  let schema: Schema
  private var statements: [TranslatedSchema.Statement] = []
  private var omissions: [TranslatedSchema.Omission] = []
  /// Tables, views and indexes share one namespace.
  private var names: OutputNames = OutputNames()
  private var triggerNames: OutputNames = OutputNames()

  init(_ schema: Schema) { self.schema = schema }

  func write() -> ([TranslatedSchema.Statement], [TranslatedSchema.Omission]) {
    omissions = schema.notes.map { $0.omission() }
    for table in schema.tables.all where table.columns.isEmpty {
      table.outputName = table.name
      omit(Note(table.position, "table", table.name, "SQLite requires a column."), of: table)
      for note in table.notes { omit(note, of: table) }
      schema.tables.remove(table)
    }
    let tables = schema.tables.all
    // Tables of the default schema have the first claim to a name.
    for table in tables where table.qualifier.isEmpty { assignNames(in: table) }
    for table in tables where !table.qualifier.isEmpty { assignNames(in: table) }
    let viewNames = schema.views.all.map { names.claimObject($0.name) }
    schema.currentSchema = nil
    for table in tables {
      emit(definition(of: table), at: table.position)
      writeIndexes(of: table)
    }
    writeViews(Array(zip(schema.views.all, viewNames)))
    for table in tables { writeTriggers(of: table) }
    return (statements, omissions.sorted { ($0.line, $0.column) < ($1.line, $1.column) })
  }

  func omit(_ note: Note, of table: Table?) {
    omissions.append(note.omission(table: table?.outputName))
  }

  func omit(_ constraint: Constraint, of table: Table, because reason: String) {
    let kind = constraint.kind == .uniqueIndex ? "index" : constraint.kind.rawValue
    let matters = constraint.kind != .index
    omit(
      Note(constraint.position, kind, constraint.name, reason, affectsBehavior: matters), of: table)
  }

  /// Lists the clauses that a translated constraint loses.
  func omitNotes(of constraint: Constraint, in table: Table) {
    for note in constraint.notes {
      let kind = note.kind == Constraint.Kind.uniqueIndex.rawValue ? "index" : note.kind
      let matters = note.affectsBehavior
      omit(
        Note(note.position, kind, constraint.name, note.reason, affectsBehavior: matters), of: table
      )
    }
  }

  private func emit(_ sql: String, at position: Position) {
    statements.append(.init(sql: sql, line: position.line, column: position.column))
  }

  private func assignNames(in table: Table) {
    func noteRename(_ name: String, to new: String, at position: Position) {
      let reason = "SQLite cannot use this name here, so it becomes \(new)."
      omit(Note(position, "name", name, reason), of: table)
    }
    table.outputName = names.claimObject(table.name)
    if table.outputName != OutputNames.flattened(table.name) {
      noteRename(table.name, to: table.outputName, at: table.position)
    }
    var columnNames = OutputNames()
    for column in table.columns {
      column.outputName = columnNames.claim(column.name)
      if column.outputName != column.name {
        noteRename(column.name, to: column.outputName, at: column.position)
      }
    }
  }

  private func writeIndexes(of table: Table) {
    for index in table.constraints where index.kind == .index || index.kind == .uniqueIndex {
      do {
        if let failure = index.failure { throw Unsupported(failure) }
        let translator = Translator(schema, .row, table: table)
        let parts = try index.parts.map { part in
          var text = part.column.map { SQL.name($0.outputName) } ?? ""
          if part.column == nil {
            let value = try translator.expression(part.expression)
            // SQLite reads a string in this position as the name of a column.
            text = value.string == nil ? value.text : "CAST(\(value.text) AS TEXT)"
          }
          return text + (part.isDescending ? " DESC" : "")
        }
        let filter = try index.condition.map { " WHERE \(try translator.expression($0).text)" }
        // MySQL's index names are unique in their table only.
        let wanted = names.isTaken(index.name) ? "\(table.outputName)_\(index.name)" : index.name
        emit(
          "CREATE \(index.isUnique ? "UNIQUE " : "")INDEX \(SQL.name(names.claimObject(wanted))) "
            + "ON \(SQL.name(table.outputName)) (\(parts.joined(separator: ", ")))\(filter ?? "")",
          at: index.position)
        omitNotes(of: index, in: table)
      } catch {
        omit(index, of: table, because: "\(error)")
      }
    }
  }

  /// mysqldump lists views by name, so a view that fails is retried after the others.
  private func writeViews(_ views: [(View, String)]) {
    var pending = views
    var failures: [Note] = []
    for _ in 0..<(schema.dialect == .mysql ? 8 : 2) {
      failures = []
      let count = pending.count
      pending = pending.filter { view, name in
        do {
          try write(view, as: name)
          return false
        } catch {
          failures.append(Note(view.position, "view", view.name, "\(error)"))
          return true
        }
      }
      if pending.count == count { break }
    }
    for note in failures { omit(note, of: nil) }
  }

  private func write(_ view: View, as name: String) throws {
    if let modifier = view.modifier { throw Unsupported("SQLite has no \(modifier) views.") }
    schema.currentSchema = view.home
    let query = try Translator(schema, .query).query(view.query)
    let result = Table(name: view.name, position: view.position, dialect: schema.dialect)
    var columnNames = OutputNames()
    for (index, source) in query.columns.enumerated() {
      let given = index < view.columnNames.count ? view.columnNames[index] : source.name
      let column = Column(name: given, position: view.position)
      (column.definition, column.outputName) = (source.definition, columnNames.claim(given))
      try result.add(column)
    }
    (result.outputName, view.result) = (name, result)
    let list = view.columnNames.isEmpty ? "" : " (\(Self.list(result.columns)))"
    emit("CREATE VIEW \(SQL.name(name))\(list) AS \(query.sql.text)", at: view.position)
  }

  private func writeTriggers(of table: Table) {
    var triggers = table.triggers.filter { $0.function?.isDropped != true }
    if schema.dialect == .postgres { triggers.sort { $0.name < $1.name } }
    // PostgreSQL fires triggers by name and MySQL by age. SQLite fires the newest first.
    for trigger in triggers.reversed() {
      guard trigger.isEnabled else {
        let reason = "The trigger is disabled for local writes."
        omit(
          Note(trigger.position, "trigger", trigger.name, reason, affectsBehavior: false), of: table
        )
        continue
      }
      do {
        if let failure = trigger.failure { throw Unsupported(failure) }
        schema.currentSchema = trigger.home
        let definitions = try trigger.events.map {
          try TriggerTranslator(trigger, on: table, event: $0, schema: schema).definition()
        }
        for case (let event, let definition?) in zip(trigger.events, definitions) {
          let wanted = trigger.events.count > 1 ? "\(trigger.name)_\(event)" : trigger.name
          let name = SQL.name(triggerNames.claimObject(wanted))
          emit("CREATE TRIGGER \(name) \(definition)", at: trigger.position)
        }
        guard definitions.allSatisfy({ $0 == nil }) else { continue }
        let reason = "The trigger changes no data."
        omit(
          Note(trigger.position, "trigger", trigger.name, reason, affectsBehavior: false), of: table
        )
      } catch {
        omit(Note(trigger.position, "trigger", trigger.name, "\(error)"), of: table)
      }
    }
  }

  static func list(_ columns: [Column]) -> String {
    columns.map { SQL.name($0.outputName) }.joined(separator: ", ")
  }
}
