// Operators and functions of `json`, which is text. Spaces and the order of keys are as PostgreSQL writes them.

import SQLSyntax

extension Builtin {
  static let plainJSON: [Builtin] = [
    Builtin("->(json, text) json") { try part(of: $0[0], $0[1]) },
    Builtin("->(json, integer) json") { try part(of: $0[0], $0[1]) },
    Builtin("->>(json, text) text") { try unquoted(part(of: $0[0], $0[1])) },
    Builtin("->>(json, integer) text") { try unquoted(part(of: $0[0], $0[1])) },
    Builtin("to_json(any) json", .stable) { .text(try json($0[0], $0.kinds[0])) },
    Builtin("row_to_json(any) json", .stable) {
      guard case .record = $0.kinds[0] else { throw SQLFailure("row_to_json needs a row") }
      return .text(try json($0[0], $0.kinds[0]))
    },
    Builtin("json_build_array(any...) json", [.takesNull, .stable]) {
      .text("[\(try zip($0.values, $0.kinds).map(json).joined(separator: ", "))]")
    },
    Builtin("json_build_object(any...) json", [.takesNull, .stable]) { all in
      guard all.values.count % 2 == 0 else {
        throw SQLFailure("argument list must have even number of elements")
      }
      let members = try stride(from: 0, to: all.values.count, by: 2).map { index in
        let key = try JSONDocument.member(all[index], .null, kinds: all.kinds[index...]).key
        return "\(JSONDocument.quoted(key)) : \(try json(all[index + 1], all.kinds[index + 1]))"
      }
      return .text("{\(members.joined(separator: ", "))}")
    },
    Builtin("json_agg(any) json", [.aggregate, .takesNull]) { all in
      let texts = try all[0].list.enumerated().map { index, value in
        let startsLine = if case .list = value { index > 0 } else { false }
        return try (startsLine ? "\n " : "") + json(value, all.kinds[0])
      }
      return texts.isEmpty ? .null : .text("[\(texts.joined(separator: ", "))]")
    },
  ]

  private static func json(_ value: SQLValue, _ kind: SQLType.Kind) throws -> String {
    switch kind {
    case _ where value.isNull: return "null"
    case .json, .real, .double: return try kind.text(of: value)
    case .array(let element):
      return "[\(try value.list.map { try json($0, element) }.joined(separator: ","))]"
    case .record(let fields):
      let members = try zip(fields, value.list).map {
        "\(JSONDocument.quoted($0.name)):\(try json($1, $0.type.kind))"
      }
      return "{\(members.joined(separator: ","))}"
    default: return try JSONDocument(value, kind).text()
    }
  }

  /// Returns the text of the last member with a key, or of the element at an index.
  private static func part(of document: SQLValue, _ step: SQLValue) throws -> SQLValue {
    var scanner = TextScanner(document.text)
    scanner.skipSpaces()
    let isKey = if case .text = step { true } else { false }
    guard scanner.accept(isKey ? "{" : "[") else { return .null }
    var found: [SQLValue] = []
    repeat {
      let key = isKey ? try JSONDocument.read(&scanner, depth: 0) : nil
      scanner.accept(":")
      let start = scanner.rest
      guard try JSONDocument.read(&scanner, depth: 0) != nil else { break }
      let text = SQLType.Kind.stripped(
        String(decoding: start.dropLast(scanner.rest.count), as: UTF8.self))
      if !isKey || SQLValue(textOf: key) == step { found.append(.text(text)) }
    } while scanner.accept(",")
    let index = isKey ? found.count - 1 : Int(step.integer) + (step.integer < 0 ? found.count : 0)
    return found.indices.contains(index) ? found[index] : .null
  }

  private static func unquoted(_ part: SQLValue) throws -> SQLValue {
    part.text == "null" || part.text.utf8.first == 34
      ? SQLValue(textOf: try JSONDocument(part.text)) : part
  }
}
