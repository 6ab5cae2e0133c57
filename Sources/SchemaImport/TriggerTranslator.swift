/// Translates a row trigger for one event.
///
/// SQLite's triggers have no IF. A branch on TG_OP is chosen during translation, and any other
/// condition is added to the WHERE clause of each statement in its branch.
final class TriggerTranslator {
  private let trigger: Trigger
  private let table: Table
  private let event: String
  private let translator: Translator
  private var statements: [SQL] = []
  /// The condition that no RETURN has been executed.
  private var isRunning: SQL = SQL(truth: true)
  /// The number of writes and returns so far.
  private var effects: Int = 0

  init(_ trigger: Trigger, on table: Table, event: String, schema: Schema) {
    self.trigger = trigger
    self.table = table
    self.event = event
    translator = Translator(schema, .query)
    translator.missingRow = ["insert": "old", "delete": "new"][event]
    translator.scopes = [
      ["new", "old"].filter { $0 != translator.missingRow }.map {
        Translator.Source(alias: $0, qualifier: $0.uppercased(), table: table)
      }
    ]
  }

  /// Returns the statement's text after the name, or nil if the trigger does nothing.
  func definition() throws -> String? {
    var header = "\(trigger.isBefore ? "BEFORE" : "AFTER") \(event.uppercased())"
    if event == "update", !trigger.columns.isEmpty {
      header += " OF " + trigger.columns.map { SQL.name($0.outputName) }.joined(separator: ", ")
    }
    header += " ON \(SQL.name(table.outputName)) FOR EACH ROW"
    if let condition = trigger.condition {
      header += " WHEN \(try translator.expression(condition).text)"
    }
    var cursor = Cursor(try body())
    if cursor.key == "declare", cursor.key(at: 1) == "begin" { cursor.skip() }
    try statement(&cursor, when: SQL(truth: true))
    try cursor.expectEnd()
    guard !statements.isEmpty else { return nil }
    return "\(header) BEGIN\n\(statements.map { "  \($0.text);\n" }.joined())END"
  }

  private func body() throws -> Tokens {
    guard let function = trigger.function else { return trigger.body }
    guard function.language == "plpgsql" else {
      throw Unsupported("The trigger's function is not written in PL/pgSQL.")
    }
    translator.variables["tg_op"] = try SQL(string: event.uppercased())
    translator.variables["tg_table_name"] = try SQL(
      string: String(table.name.dropFirst(table.qualifier.count)))
    var splitter = StatementSplitter(function.source, dialect: .postgres)
    var tokens: [Token] = []
    do {
      while let part = try splitter.next() {
        tokens += part
        tokens.append(Token(kind: .symbol, text: ";", key: ";", position: Position(), range: 0..<0))
      }
    } catch {
      throw Unsupported("The function's body cannot be read: \(error.message).")
    }
    return tokens[...]
  }

  private func block(_ cursor: inout Cursor, when condition: SQL) throws {
    while !["end", "else", "elsif", "elseif"].contains(cursor.key) {
      guard !cursor.isAtEnd else { throw cursor.unexpected }
      try statement(&cursor, when: condition)
    }
  }

  private func statement(_ cursor: inout Cursor, when branch: SQL) throws {
    guard statements.count < 200 else { throw Unsupported.tooComplex }
    try translator.nested {
      if cursor.accept("begin") {
        try block(&cursor, when: branch)
        try cursor.expect("end")
      } else if cursor.accept("if") {
        try conditional(&cursor, when: branch)
      } else if cursor.key == "declare" {
        throw Unsupported("SQLite's triggers have no variables.")
      } else if ["case", "loop", "for", "foreach", "while", "exception"].contains(cursor.key) {
        throw Unsupported("SQLite's triggers have no \(cursor.key.uppercased()) statement.")
      } else {
        let tokens = cursor.take { $0.key == ";" }
        let condition = try branch.and(isRunning).checked()
        if condition.truth != false { try simple(tokens, branch: branch, when: condition) }
      }
      cursor.accept(";")
    }
  }

  private func conditional(_ cursor: inout Cursor, when branch: SQL) throws {
    var remaining = branch
    var isStable = true
    let effectsBefore = effects
    repeat {
      let tokens = cursor.take { $0.key == "then" }
      try cursor.expect("then")
      let reads = translator.unstableReads
      let isDead = remaining.truth == false || isRunning.truth == false
      let test = isDead ? SQL(truth: false) : try translator.expression(tokens)
      if translator.unstableReads > reads { isStable = false }
      try block(&cursor, when: remaining.and(test))
      remaining = try remaining.and(test.isNotTrue).checked()
    } while cursor.accept(anyOf: "elsif", "elseif") != nil
    if cursor.accept("else") { try block(&cursor, when: remaining) }
    guard cursor.accept("end", "if") else { throw cursor.unexpected }
    // Each statement evaluates the condition again, so a write must not be able to change it.
    guard isStable || effects == effectsBefore else {
      throw Unsupported("A write depends on an IF whose condition runs a query or reads the clock.")
    }
  }

  private func simple(_ tokens: Tokens, branch: SQL, when condition: SQL) throws {
    var cursor = Cursor(tokens)
    if cursor.key == "null" { return }
    if cursor.accept("return") {
      let row = cursor.rest.count == 1 ? cursor.key : ""
      let keepsRow = row == (event == "delete" ? "old" : "new")
      let isEitherRow = cursor.rest.map(\.key) == ["coalesce", "(", "new", ",", "old", ")"]
      guard !trigger.isBefore || keepsRow || isEitherRow else {
        throw Unsupported("A BEFORE trigger that skips or replaces its row is not translated.")
      }
      isRunning = isRunning.and(branch.isNotTrue)
      effects += 1
    } else if let verb = cursor.accept(anyOf: "raise", "signal") {
      // Messages to the log have no effect on data.
      if ["notice", "info", "log", "debug", "warning"].contains(cursor.key) { return }
      let strings = cursor.rest.filter { $0.kind == .string }.map(\.text)
      if verb == "signal", strings.first?.hasPrefix("01") == true { return }
      let message = (verb == "raise" ? strings.first : strings.last) ?? trigger.name
      var sql: SQL = "SELECT RAISE(ABORT, \(try SQL(string: message)))"
      if condition.truth != true { sql.append(" WHERE ", condition) }
      statements.append(sql)
    } else if cursor.key == "new" || cursor.key == "set" && cursor.key(at: 1) == "new" {
      throw Unsupported("The trigger assigns to NEW, which SQLite's triggers cannot do.")
    } else {
      statements.append(try translator.write(tokens, when: condition))
      effects += 1
    }
  }
}
