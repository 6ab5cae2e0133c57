// Detects which database a schema was written for.

/// The database that some SQL was written for.
package enum SQLDialect: String, Sendable, CaseIterable {
  case sqlite, postgres, mysql

  /// Returns `sqlite` unless the text has syntax that SQLite would refuse or silently misread.
  package static func detect(_ text: String) -> SQLDialect {
    var lexer = Lexer(Array(text.utf8), dialect: .sqlite)
    var detector = DialectDetector()
    // The first decisive token ends the search, because later text may use other quoting rules.
    while let token = try? lexer.next(), token.kind != .end, !lexer.sawVersionComment {
      if token.kind == .quotedName {
        let quote = lexer.bytes[token.range.lowerBound]
        if quote == UInt8(ascii: "["), token.text.isEmpty { return .postgres }
        if quote == UInt8(ascii: "`") { detector.sawBacktick = true }
      }
      // In MySQL's `SET @name`, the name looks like a parameter.
      if lexer.bytes[token.offset] == UInt8(ascii: "@"), detector.isAfterSet { return .mysql }
      if let dialect = detector.observe(token) { return dialect }
    }
    if lexer.sawVersionComment { return .mysql }
    guard detector.isForeign else { return .sqlite }
    return detector.sawBacktick || detector.sawMySQLType ? .mysql : .postgres
  }
}

/// Looks for the syntax of PostgreSQL or MySQL in a stream of tokens.
private struct DialectDetector {
  /// Whether there was syntax that both servers accept and SQLite does not.
  var isForeign: Bool = false
  var sawBacktick: Bool = false
  var sawMySQLType: Bool = false
  /// The tokens of the current statement.
  private var tokens: [Lexeme] = []

  var isAfterSet: Bool { tokens.count == 1 && tokens[0].key == "set" }

  mutating func observe(_ token: Lexeme) -> SQLDialect? {
    if token.kind == .terminator {
      tokens.removeAll(keepingCapacity: true)
      return nil
    }
    tokens.append(token)
    // `$$` looks like two parameters without names.
    let isDollarQuote =
      token.kind == .invalid && token.range.count == 1 && tokens.count > 1
      && tokens[tokens.count - 2].kind == .invalid
    if token.key == "::" || isDollarQuote { return .postgres }
    if token.key == ".", tokens.dropLast().last?.text == "public" { return .postgres }
    if tokens.count <= 3, let dialect = statementOpening() { return dialect }
    switch (key(1), token.key) {
    case ("execute", "function"), ("execute", "procedure"), ("nulls", "not"), ("using", "gin"),
      ("using", "gist"), ("index", "concurrently"), ("index", "on"), (")", "include"):
      return .postgres
    case ("~", _) where token.kind == .string, ("ilike", _) where token.kind == .string,
      ("array", _) where token.kind == .quotedName:
      return .postgres
    case ("row", "insert"), ("row", "update"), ("row", "delete"), ("row", "set"): return .mysql
    case ("using", "btree"), ("char_length", "("), ("btrim", "("): isForeign = true
    case (_, "cascade") where tokens[0].key == "drop" && tokens.count > 3 && key(1) != "exists":
      isForeign = true
    default: break
    }
    guard tokens.prefix(3).contains(where: { $0.key == "table" }) else { return nil }
    if tokens[0].key == "alter", tokens.count > 3, let dialect = alteration() { return dialect }
    return columnType() ?? tableSyntax()
  }

  /// The key of the token at a distance before the current token.
  private func key(_ distance: Int) -> String {
    distance < tokens.count ? tokens[tokens.count - 1 - distance].key : ""
  }

  private func startsElement(_ distance: Int) -> Bool {
    ["(", ",", "add", "column"].contains(key(distance + 1))
  }

  private mutating func statementOpening() -> SQLDialect? {
    switch tokens.map(\.key).joined(separator: " ") {
    case "\\", "comment on", "create type", "create sequence", "create extension", "create domain",
      "create unlogged", "create materialized", "create policy", "create rule", "alter table only",
      "set search_path", "alter type", "alter sequence", "alter index", "do", "copy":
      return .postgres
    case "#", "delimiter", "use", "set foreign_key_checks", "create definer",
      "create algorithm", "create fulltext", "rename table", "lock tables":
      return .mysql
    // `.dump` and `.schema` print these. SQLite accepts any type name, such as `serial` or `bytea`.
    case "pragma foreign_keys", "create table sqlite_sequence": return .sqlite
    case "set", "grant", "create or", "create function", "create procedure", "create schema",
      "create database":
      isForeign = true
    default: break
    }
    return nil
  }

  private mutating func alteration() -> SQLDialect? {
    if tokens.count == 4, key(0) == "modify" || key(0) == "change" { return .mysql }
    if tokens.count == 4, key(0) == "alter" { isForeign = true }
    if key(1) == ",", ["add", "drop", "alter"].contains(key(0)) { isForeign = true }
    if key(2) == "column", key(1) == "if" { isForeign = true }
    if key(1) == "add" || key(1) == "drop" {
      if key(0) == "index" { return .mysql }
      if ["constraint", "primary", "foreign", "unique", "check"].contains(key(0)) {
        isForeign = true
      }
    }
    return nil
  }

  private mutating func columnType() -> SQLDialect? {
    guard startsElement(1), tokens[tokens.count - 2].isName else { return nil }
    if ["constraint", "column", "not", "select"].contains(key(1)) { return nil }
    switch key(0) {
    case "bigserial", "smallserial", "serial2", "serial4", "serial8", "citext": return .postgres
    case "serial", "timestamptz", "bytea": isForeign = true
    case "datetime", "tinyint", "mediumint", "longtext", "mediumtext": sawMySQLType = true
    default: break
    }
    return nil
  }

  private mutating func tableSyntax() -> SQLDialect? {
    let token = tokens[tokens.count - 1]
    switch (key(1), key(0)) {
    case ("as", "identity"), ("exclude", "using"), (")", "inherits"), ("partition", "of"):
      return .postgres
    case ("unique", "key"), ("unique", "index"), (")", "unsigned"), (")", "engine"),
      ("default", "charset"), ("character", "set"), ("update", "current_timestamp"):
      return .mysql
    case (_, "auto_increment") where !startsElement(0): return .mysql
    case ("enum", "("): return .mysql
    case ("key", "(") where key(2) == ",", ("index", "(") where key(2) == ",": return .mysql
    case ("check", "("): break
    case ("comment", _) where token.kind == .string && !startsElement(1): return .mysql
    case (")", "partition"): isForeign = true
    // SQLite requires parentheses around a function call in a default.
    case (_, "(") where key(2) == "default" && tokens[tokens.count - 2].kind == .word:
      if key(1) == "nextval" { return .postgres }
      isForeign = true
    // `KEY name (column)` is an index, but `key varchar(10)` is a column.
    case ("(", _) where token.isName && key(4) == "," && ["key", "index"].contains(key(3)):
      if !["check", "as", "default"].contains(key(2)) { return .mysql }
    default: break
    }
    return nil
  }
}

extension SQLDialect {
  /// Gives the names in a statement of SQLite the quotes of this dialect.
  package func requoted(_ sql: String) -> String {
    guard self == .mysql else { return sql }
    var bytes: [UInt8] = Array(sql.utf8)
    for token in Lexeme.all(in: sql, dialect: .sqlite).reversed() where token.kind == .quotedName {
      bytes.replaceSubrange(token.range, with: "`\(token.text.replacing("`", with: "``"))`".utf8)
    }
    return String(decoding: bytes, as: UTF8.self)
  }
}
