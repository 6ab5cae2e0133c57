// Translates the tables, indexes, views and triggers of a SQLite schema for PostgreSQL.

import Relational
import Simulation

/// The PostgreSQL statements for one object of the schema.
struct PostgresDDL {
  typealias Tokens = PostgresDialect.Tokens

  /// To run first.
  private(set) var before: [String] = []
  /// To run afterwards: foreign keys, which may refer to later tables, and triggers.
  private(set) var after: [String] = []
  /// Why the object cannot be translated; nil if it can.
  private(set) var refusal: String?
  private let dialect: PostgresDialect

  /// The words that end the type in a column's definition.
  private static let constraintWords = [
    "constraint", "primary", "not", "null", "unique", "check", "default", "collate", "references",
    "generated", "as",
  ]

  /// - Parameter number: The object's position in the schema.
  init(_ object: UserDatabase.Object, number: Int, _ dialect: PostgresDialect) {
    self.dialect = dialect
    let tokens = SQLToken.all(in: object.sql)[...]
    switch object.kind {
    case "table":
      if let index = dialect.tables.table(named: object.name) { table(index, tokens) }
    case "index": index(tokens)
    case "trigger": trigger(number: number, tokens)
    default: before = [dialect.text(tokens)]
    }
  }

  /// The comma-separated parts between the first parenthesis and its closing one, and the tokens around them.
  private static func list(in tokens: Tokens) -> (head: Tokens, parts: [Tokens], tail: Tokens) {
    let head = tokens.prefix { $0.key != "(" }
    let inside = tokens.dropFirst(head.count + 1).prefix { $0.depth > 0 }
    let parts = inside.split { $0.key == "," && $0.depth == 1 }
    return (head, parts, tokens.dropFirst(head.count + inside.count + 2))
  }

  // MARK: Tables

  private mutating func table(_ index: Int, _ tokens: Tokens) {
    let table = dialect.tables[index]
    let name = PostgresDialect.name(table.name)
    let parts = Self.list(in: tokens).parts.enumerated().map { place, part in
      guard place < table.declaredColumns.count else { return constraints(part, of: name) }
      let column = table.columns[place]
      guard let type = PostgresDialect.type(column.type) else {
        refusal = "column \(column.name) has no type"
        return ""
      }
      let rest = part.dropFirst().drop { $0.depth > 1 || !Self.constraintWords.contains($0.key) }
      let own = PostgresDialect.name(column.name)
      return "\(own) \(type) \(constraints(rest, of: name, column: own))"
    }.filter { !$0.isEmpty }
    before = ["CREATE TABLE \(name) (\(parts.joined(separator: ", ")))"]
    guard table.hasPrimaryKey, table.key.count == 1, table.keyCollations.isEmpty else { return }
    // The key is SQLite's rowid.
    let key = PostgresDialect.name(table.columns[table.key[0]].name)
    guard table.columns[table.key[0]].defaultValue == nil else { return }
    before.append(
      "ALTER TABLE \(name) ALTER \(key) SET DEFAULT splitbrain.next_key(\(name.quotedLiteral), \(key.quotedLiteral))"
    )
  }

  /// The constraints of a column or a table, without foreign keys, which go to `after`.
  private mutating func constraints(_ tokens: Tokens, of table: String, column: String? = nil)
    -> String
  {
    var (output, rest): ([String], Tokens) = ([], tokens)
    /// Takes some tokens, and then those up to the next constraint.
    func take(_ count: Int) -> Tokens {
      var end = min(rest.startIndex + count, rest.endIndex)
      while end < rest.endIndex,
        rest[end].depth > 1 || !(Self.constraintWords + ["foreign"]).contains(rest[end].key)
          || rest[end - 1].key == "set" || rest[end].key == "references" && column == nil
          || rest[end].key == "not"
            && rest.dropFirst(end - rest.startIndex + 1).first?.key == "deferrable"
      { end += 1 }
      defer { rest = rest[end...] }
      return rest[..<end]
    }
    while let first = rest.first {
      switch first.key {
      // The names of indexes must be unique in the whole schema, and nothing refers to them.
      case "constraint", "generated": rest = rest.dropFirst(2)
      case "foreign": after.append("ALTER TABLE \(table) ADD \(dialect.text(take(1)))")
      case "references":
        after.append(
          "ALTER TABLE \(table) ADD FOREIGN KEY (\(column ?? "")) \(dialect.text(take(1)))")
      case "as":
        let expression = take(1).dropFirst().filter { $0.depth > 1 || !$0.isName }
        output.append("GENERATED ALWAYS AS \(dialect.text(expression[...])) STORED")
      case "primary", "unique":
        let key = take(1).filter { !["asc", "desc", "autoincrement"].contains($0.key) }
        output.append(dialect.text(key[...]))
      default: output.append(dialect.text(take(["not", "default"].contains(first.key) ? 2 : 1)))
      }
    }
    return output.joined(separator: " ")
  }

  // MARK: Indexes and triggers

  private mutating func index(_ tokens: Tokens) {
    let (head, parts, tail) = Self.list(in: tokens)
    let terms = parts.map { part in
      let order = part.suffix(["asc", "desc"].contains(part.last?.key) ? 1 : 0)
      let term = dialect.text(part.dropLast(order.count))
      // An expression needs parentheses.
      return (part.count - order.count == 1 ? term : "(\(term))") + " " + dialect.text(order)
    }
    before = ["\(dialect.text(head)) (\(terms.joined(separator: ", "))) \(dialect.text(tail))"]
  }

  /// SQLite fires the newest trigger first and PostgreSQL the first by name. SQLite does not fire a trigger inside itself.
  private mutating func trigger(number: Int, _ tokens: Tokens) {
    let head = tokens.prefix { $0.key != "begin" }
    let events = ["insert", "update", "delete"]
    guard let event = head.firstIndex(where: { events.contains($0.key) }),
      let on = head[event...].firstIndex(where: { $0.key == "on" }), on + 1 < head.endIndex
    else { return refusal = "its event cannot be read" }
    let timing = ["after": "AFTER", "of": "INSTEAD OF"][head[event - 1].key] ?? "BEFORE"
    let condition = head[on...].drop { $0.key != "when" }.dropFirst()
    let statements = tokens.dropFirst(head.count + 1).dropLast().split { $0.key == ";" }.map {
      $0.first?.key == "select" ? "PERFORM \(dialect.text($0.dropFirst()))" : dialect.statement($0)
    }
    let (function, flag) = (
      "splitbrain_triggers.trigger_\(number)", "'splitbrain.in_trigger_\(number)'"
    )
    after = [
      """
      CREATE FUNCTION \(function)() RETURNS trigger LANGUAGE plpgsql AS \(PostgresDialect.quote)
      #variable_conflict use_column
      BEGIN
        IF current_setting(\(flag), true) IS DISTINCT FROM 'yes' AND (\(condition.isEmpty ? "true" : dialect.text(condition))) THEN
          PERFORM set_config(\(flag), 'yes', true);
          \(statements.map { $0 + ";" }.joined(separator: "\n"))
          PERFORM set_config(\(flag), 'no', true);
        END IF;
        RETURN \(head[event].key == "delete" ? "OLD" : "NEW");
      END \(PostgresDialect.quote)
      """,
      """
      CREATE TRIGGER user_\(9_999_999 - number) \(timing) \(dialect.text(head[event...on + 1])) \
      FOR EACH ROW EXECUTE FUNCTION \(function)()
      """,
    ]
  }
}
