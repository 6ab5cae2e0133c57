// Runs one MySQL statement of the initial data on SQLite. The meaning of a literal depends on its
// column: `0x01` is the number 1 in a BIT column, and `'1'` is the number 49.

import Histories
import SQLSchema
import SQLSyntax
import SchemaImport
import Simulation

/// A statement that changes rows.
struct MySQLStatement {
  private typealias Tokens = ArraySlice<Lexeme>

  private static let modifiers: Set<String> = [
    "low_priority", "high_priority", "delayed", "quick", "ignore", "into", "from", "table",
  ]

  private let tokens: [Lexeme]
  private let bytes: [UInt8]
  private let loader: SQLiteLoader
  /// The tokens of the name of its table, with any database.
  private let name: Tokens
  /// Nil if that is no table of the schema.
  private let target: (table: Int, declared: DeclaredTable)?
  private var start: Int { tokens[0].offset }

  init(_ tokens: [Lexeme], _ bytes: [UInt8], database: String?, _ loader: SQLiteLoader) {
    self.tokens = tokens
    self.bytes = bytes
    self.loader = loader
    let rest: Tokens = tokens.dropFirst().drop { Self.modifiers.contains($0.key) }
    name = rest.prefix(rest.dropFirst().first?.key == "." ? 3 : 1)
    let found = loader.source?.table(name.filter(\.isName).map(\.text), in: database)
    target = found.flatMap { own in loader.tables.table(named: own.name).map { ($0, own.table) } }
  }

  /// - Parameters:
  ///   - isDumped: Whether its rows already have the effects of triggers.
  ///   - storesZero: Whether AUTO_INCREMENT replaces only NULL, and not also 0.
  func load(isDumped: Bool, storesZero: Bool) throws {
    let isInSchema: Bool = loader.file == nil
    // The schema has dropped the table since then, and created it again.
    if isInSchema, let target, target.declared.offset > start { return }
    let hasTrigger: Bool =
      target?.declared.triggers.contains { $0.syntax.name.offset < start } ?? true
    let firesTriggers: Bool = !isDumped && tokens[0].key != "truncate"
    loader.begin(firingTriggers: firesTriggers && (hasTrigger || !isInSchema))
    var isFirst: Bool = true
    func run(_ sql: String, _ values: [Datum], at offset: Int) throws {
      if isFirst, firesTriggers {
        let written: Set<String> = try loader.writtenTables(of: sql, at: offset)
        loader.noteWrites(to: written, at: start)
        if isInSchema, hasTrigger, loader.source?.hasTrigger(on: written, after: start) == true {
          throw SQLFailure(
            "these rows fire some triggers, and precede others; move them to the data", at: start)
        }
      }
      isFirst = false
      try loader.run(sql, values, at: offset)
    }
    if let target, tokens[0].key == "truncate" {
      return try run("DELETE FROM \(loader.tables[target.table].name.quotedName)", [], at: start)
    }
    guard let target, let (names, rows) = insertedRows() else {
      return try run(try translation(), [], at: start)
    }
    let table: SQLTable = loader.tables[target.table]
    let columns: [Int] =
      try names?.map {
        try target.declared.existingColumn(Syntax.Name(parts: [$0.text], offset: $0.offset))
      } ?? Array(table.declaredColumns.indices)
    let ignores: Bool = tokens[..<name.startIndex].contains { $0.key == "ignore" }
    let verb: String = tokens[0].key + (ignores ? " OR IGNORE" : "")
    for row in rows {
      let cells: [Tokens] = Self.items(in: row)
      let offset: Int = tokens[row.startIndex - 1].offset
      guard cells.count == columns.count || cells.isEmpty else {
        throw SQLFailure("expected \(columns.count) values, found \(cells.count)", at: offset)
      }
      var given: [Int] = []
      var terms: [String] = []
      var values: [Datum] = []
      for (column, cell) in zip(columns, cells) {
        let layout: SQLTable.Column = table.columns[column]
        if layout.isGenerated || cell.count == 1 && cell.first?.key == "default" { continue }
        let isBits: Bool = target.declared.columns[column].type.name == "bit"
        let value: Datum? = try self.value(of: cell, target.table, column, isBits: isBits)
        if value == .null || value == .integer(0) && !storesZero,
          layout.defaultValue?.contains("nextval(") == true
        {
          continue
        }
        given.append(column)
        terms.append(value == nil ? text(of: cell) : "?")
        if let value { values.append(value) }
      }
      try run(SQLiteLoader.insert(verb, into: table, given, terms), values, at: offset)
    }
  }

  // MARK: INSERT ... VALUES

  /// Returns the names of the columns and the contents of each row. Nil for any other statement.
  private func insertedRows() -> (names: [Lexeme]?, rows: [Tokens])? {
    guard tokens[0].key == "insert" || tokens[0].key == "replace" else { return nil }
    var rest: Tokens = tokens[name.endIndex...]
    var names: [Lexeme]?
    if rest.first?.key == "(" {
      let list: Tokens = rest.dropFirst().prefix { $0.key != ")" }
      names = list.filter(\.isName)
      rest = rest.dropFirst(list.count + 2)
    }
    guard let word = rest.popFirst(), word.key == "values" || word.key == "value" else {
      return nil
    }
    let rows: [Tokens] = Self.items(in: rest)
    guard !rows.isEmpty, rows.allSatisfy(Self.isParenthesized) else { return nil }
    return (names, rows.map { $0.dropFirst().dropLast() })
  }

  private static func isParenthesized(_ tokens: Tokens) -> Bool {
    var depth: Int = 0
    let end: Int? = tokens.firstIndex { token in
      depth += token.key == "(" ? 1 : token.key == ")" ? -1 : 0
      return depth == 0
    }
    return tokens.count > 1 && end == tokens.endIndex - 1
  }

  /// Splits at the commas that are outside parentheses.
  private static func items(in tokens: Tokens) -> [Tokens] {
    guard !tokens.isEmpty else { return [] }
    var depth: Int = 0
    return tokens.split(omittingEmptySubsequences: false) { token in
      guard token.kind == .symbol else { return false }
      depth += token.text == "(" ? 1 : token.text == ")" ? -1 : 0
      return depth == 0 && token.text == ","
    }
  }

  /// Returns nil unless the cell is one literal.
  private func value(of cell: Tokens, _ table: Int, _ column: Int, isBits: Bool) throws -> Datum? {
    guard let first = cell.first, let token = cell.last, cell.count <= 2 else { return nil }
    let reader: ColumnReader = loader.readers[table][column]
    func failure(_ message: String) -> SQLFailure {
      SQLFailure("column \(reader.column.name): \(message)", at: first.offset)
    }
    func converted(_ text: String) throws -> Datum {
      do {
        return try loader.value(of: text, table: table, column: column, at: first.offset)
      } catch let error as SQLFailure { throw failure(error.message) }
    }
    if cell.count == 1, token.key == "null" { return .null }
    let isBinaryNumber: Bool = token.kind == .number && bytes[token.offset] | 32 == 98
    if token.kind == .number, cell.count == 1 || first.key == "-" || first.key == "+" {
      guard reader.isNumber || !isBinaryNumber else { throw failure("expected a string") }
      let digits: String = (first.key == "-" ? "-" : "") + token.text
      return reader.kind == .blob ? .blob(Array(digits.utf8)) : try converted(digits)
    }
    // A character set can precede a string, as in `_binary 'a'`.
    guard cell.count == 1 || first.key.hasPrefix("_"), let contents = contents(of: token) else {
      return nil
    }
    if reader.kind == .blob { return .blob(contents) }
    if isBits || token.kind == .blob && reader.isNumber {
      let own: ArraySlice<UInt8> = contents.drop { $0 == 0 }
      guard own.count < 8 || own.count == 8 && own[own.startIndex] < 128 else {
        throw failure("SQLite cannot store an integer of more than 63 bits")
      }
      return .integer(own.reduce(0) { $0 << 8 | Int64($1) })
    }
    if let text = String(validating: contents, as: UTF8.self) { return try converted(text) }
    // Such as a geometry, whose column is translated as text.
    return .blob(contents)
  }

  /// Returns the bytes of a string or of a hexadecimal literal.
  private func contents(of token: Lexeme) -> [UInt8]? {
    if token.kind == .string { return Array(token.text.utf8) }
    if token.kind == .blob { return [UInt8](hexadecimal: token.text) }
    // The lexer refuses a string with the escape `\0`, so the parts between those are read.
    let quote: UInt8 = UInt8(ascii: "'")
    guard token.kind == .invalid, bytes[token.offset] == quote else { return nil }
    var parts: [[UInt8]] = [[]]
    var rest: ArraySlice<UInt8> = bytes[token.range].dropFirst().dropLast()
    while let byte = rest.popFirst() {
      let escaped: UInt8? = byte == UInt8(ascii: "\\") ? rest.popFirst() : nil
      if escaped == UInt8(ascii: "0") {
        parts.append([])
      } else {
        parts[parts.count - 1] += escaped.map { [byte, $0] } ?? [byte]
      }
    }
    let texts: [[UInt8]] = parts.map { part in
      let literal: String = String(decoding: [quote] + part + [quote], as: UTF8.self)
      return Array(Lexeme.all(in: literal, dialect: .mysql)[0].text.utf8)
    }
    return Array(texts.joined(separator: [0]))
  }

  // MARK: Other SQL

  /// Returns the whole statement in SQLite's spelling.
  private func translation() throws -> String {
    if target?.declared.columns.contains(where: { $0.type.name == "bit" }) == true,
      let token = tokens.first(where: { $0.kind == .blob || $0.kind == .invalid })
    {
      throw SQLFailure(
        "this literal can be a number or bytes; write a BIT value as a number", at: token.offset)
    }
    guard let target else { return text(of: tokens[...]) }
    let head: String = text(of: tokens[..<name.startIndex]).replacing("ignore", with: "OR IGNORE")
    let table: String = loader.tables[target.table].name.quotedName
    return "\(head) \(table) \(text(of: tokens[name.endIndex...]))"
  }

  private func text(of part: Tokens) -> String {
    part.indices.map { index -> String in
      let token: Lexeme = tokens[index]
      let next: Lexeme? = tokens.dropFirst(index + 1).first
      switch token.kind {
      case .string: return token.text.sqlString
      case .quotedName: return token.text.quotedName
      case .blob: return "x'\(token.text)'"
      case .word where token.text.hasPrefix("_utf8") && next?.kind == .string: return ""
      case .word where token.key == "value" && next?.key == "(": return "VALUES"
      case .number, .word: return token.text
      // SQLite reads a backslash in a string differently, so it must refuse this token.
      case .invalid: return "\\"
      default: return String(decoding: bytes[token.range], as: UTF8.self)
      }
    }.joined(separator: " ")
  }
}
