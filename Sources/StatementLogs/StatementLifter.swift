// Separates logged SQL into templates and values.

import SQLSyntax

/// Finds the template of each statement of a log.
package struct StatementLifter {
  /// One statement of a logged text.
  package struct Lifted {
    package let template: StatementTemplate
    package let values: [String?]
    /// Whether the log lacks the value of a bound parameter.
    let lacksValues: Bool
    /// Its first and last words, which decide transaction control.
    let words: [String]
  }

  /// A literal after these words is a part of the syntax.
  private static let beforeConstants: Set<String> = [
    "interval", "date", "time", "timestamp", "timestamptz", "zone", "uuid", "json", "jsonb",
    "escape",
    "limit",
  ]
  private static let typesWithModifiers: Set<String> = [
    "varchar", "varying", "char", "character", "numeric", "decimal", "timestamp", "timestamptz",
    "time", "current_timestamp", "nextval", "currval", "setval",
  ]

  private var templates: [[UInt8]: StatementTemplate] = [:]

  package init() {}

  package mutating func statements(in sql: String, parameters: [String?]) -> [Lifted] {
    let source: [UInt8] = Array(sql.utf8)
    return Lexeme.all(in: sql, dialect: .postgres).split { $0.kind == .terminator }.map {
      lift(Array($0), source, parameters)
    }
  }

  private mutating func lift(_ tokens: [Lexeme], _ source: [UInt8], _ parameters: [String?])
    -> Lifted
  {
    // The key is the text, with a zero and a kind in the place of each value.
    var key: [UInt8] = []
    key.reserveCapacity(source.count)
    var (values, kinds, lifted): ([String?], [StatementTemplate.Slot.Kind], [Int]) = ([], [], [])
    var (lacksValues, isInOrdering): (Bool, Bool) = (false, false)
    for (index, token) in tokens.enumerated() {
      if index > 0, tokens[index - 1].range.upperBound < token.offset { key.append(32) }
      var found: (value: String?, kind: StatementTemplate.Slot.Kind)?
      switch token.kind {
      case .word where token.text == "by": isInOrdering = true
      case .invalid where source[token.offset] == 36:
        let number: Int = Int(String(decoding: source[token.range].dropFirst(), as: UTF8.self)) ?? 0
        let isKnown: Bool = number >= 1 && number <= parameters.count
        lacksValues = lacksValues || !isKnown
        found = (isKnown ? parameters[number - 1] : nil, .text)
      case .string where !Self.isSyntax(index, tokens): found = (token.text, .text)
      case .number where !Self.isSyntax(index, tokens):
        // ORDER BY 1 names a column.
        if isInOrdering, ["by", ","].contains(tokens[index - 1].key) { break }
        var text: String = token.text
        if index > 1, key.last == 45, StatementTemplate.precedesOperand(tokens[index - 2]),
          tokens[(index + 1)...].first?.key != "::"
        {
          key.removeLast()
          text = "-" + text
        }
        found = (text, Int32(text) != nil ? .integer : Int64(text) != nil ? .bigint : .numeric)
      default: break
      }
      guard let (value, kind) = found else {
        key += source[token.range].lazy.filter { $0 != 0 }
        continue
      }
      key += [0, 48 + kind.rawValue]
      values.append(value)
      kinds.append(kind)
      lifted.append(index)
    }
    let isSavepoint: Bool = ["savepoint", "release", "rollback"].contains(tokens[0].key)
    let template: StatementTemplate =
      templates[key]
      ?? StatementTemplate(
        parts: key.split(separator: 0, omittingEmptySubsequences: false).enumerated().map {
          String(decoding: $1.dropFirst($0 == 0 ? 0 : 1), as: UTF8.self)
        }, kinds: kinds, tokens: tokens, lifted: lifted, source: source)
    // Many clients give each savepoint a new name.
    if !isSavepoint { templates[key] = template }
    let words: [String] = (tokens.prefix(3) + tokens.dropFirst(3).suffix(1)).map(\.text)
    return Lifted(template: template, values: values, lacksValues: lacksValues, words: words)
  }

  private static func isSyntax(_ index: Int, _ tokens: [Lexeme]) -> Bool {
    guard index > 0 else { return true }
    if tokens[index - 1].kind == .word { return beforeConstants.contains(tokens[index - 1].text) }
    let open: Int = index > 3 && tokens[index - 2].kind == .number ? index - 3 : index - 1
    return open > 0 && tokens[open].key == "(" && typesWithModifiers.contains(tokens[open - 1].key)
      && (open == index - 1 || tokens[index - 1].key == ",")
  }
}
