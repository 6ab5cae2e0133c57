// Operators and functions of `jsonb`.

import SQLSyntax

extension Builtin {
  static let jsonOperators: [Builtin] = [
    Builtin("->(jsonb, text) jsonb") { SQLValue($0[0].document[$0[1].text]) },
    Builtin("->(jsonb, integer) jsonb") { SQLValue(element($0)) },
    Builtin("->>(jsonb, text) text") { SQLValue(textOf: $0[0].document[$0[1].text]) },
    Builtin("->>(jsonb, integer) text") { SQLValue(textOf: element($0)) },
    Builtin("#>(jsonb, text[]) jsonb") { SQLValue($0[0].document[path: $0[1].list[...]]) },
    Builtin("#>>(jsonb, text[]) text") { SQLValue(textOf: $0[0].document[path: $0[1].list[...]]) },
    Builtin("@>(jsonb, jsonb) boolean") { .boolean($0[0].document.contains($0[1].document)) },
    Builtin("<@(jsonb, jsonb) boolean") { .boolean($0[1].document.contains($0[0].document)) },
    Builtin("?(jsonb, text) boolean") { .boolean($0[0].document.has($0[1])) },
    Builtin("?|(jsonb, text[]) boolean") {
      .boolean($0[1].list.contains(where: $0[0].document.has))
    },
    Builtin("?&(jsonb, text[]) boolean") { all in
      .boolean(all[1].list.allSatisfy { $0.isNull || all[0].document.has($0) })
    },
    Builtin("||(jsonb, jsonb) jsonb") {
      let (left, right) = ($0[0].document, $0[1].document)
      if let first = left.members, let second = right.members {
        return .document(JSONDocument(members: first + second))
      }
      return .document(.array((left.elements ?? [left]) + (right.elements ?? [right])))
    },
    Builtin(refusing: "#>(json, text[]) json"),
    Builtin(refusing: "#>>(json, text[]) text"),
    Builtin("-(jsonb, text) jsonb") { .document(try $0[0].document.removing([$0[1]])) },
    Builtin("-(jsonb, text[]) jsonb") { .document(try $0[0].document.removing($0[1].list)) },
    Builtin("-(jsonb, integer) jsonb") {
      guard $0[0].document.elements != nil else {
        throw SQLFailure("cannot delete by index from a scalar or an object")
      }
      return try setting($0[0], path: [.text("\($0[1].integer)")], to: nil)
    },
    Builtin("#-(jsonb, text[]) jsonb") { try setting($0[0], path: $0[1].list, to: nil) },
  ]

  static let jsonFunctions: [Builtin] = [
    Builtin("to_jsonb(any) jsonb", .stable) { .document(try JSONDocument($0[0], $0.kinds[0])) },
    Builtin("jsonb_build_object() jsonb") { _ in .document(.object([])) },
    Builtin("jsonb_build_object(any...) jsonb", [.takesNull, .stable]) { all in
      guard all.values.count % 2 == 0 else {
        throw SQLFailure("argument list must have even number of elements")
      }
      let members = try stride(from: 0, to: all.values.count, by: 2).map {
        try JSONDocument.member(all[$0], all[$0 + 1], kinds: all.kinds[$0...])
      }
      return try nested(JSONDocument(members: members))
    },
    Builtin("jsonb_build_array() jsonb") { _ in .document(.array([])) },
    Builtin("jsonb_build_array(any...) jsonb", [.takesNull, .stable]) {
      try nested(.array(zip($0.values, $0.kinds).map(JSONDocument.init)))
    },
    Builtin("jsonb_set(jsonb, text[], jsonb, boolean?) jsonb") {
      try setting(
        $0[0], path: $0[1].list, to: $0[2].document, creates: $0[optional: 3]?.isTrue ?? true)
    },
    Builtin("jsonb_extract_path(jsonb, text...) jsonb") {
      SQLValue($0[0].document[path: $0.values[1...]])
    },
    Builtin("jsonb_extract_path_text(jsonb, text...) text") {
      SQLValue(textOf: $0[0].document[path: $0.values[1...]])
    },
    Builtin("jsonb_typeof(jsonb) text") { .text($0[0].document.typeName) },
    Builtin("jsonb_strip_nulls(jsonb) jsonb") { .document($0[0].document.withoutNulls) },
    Builtin("jsonb_array_length(jsonb) integer") { .integer(Int64(try elements(of: $0[0]).count)) },
    Builtin("jsonb_array_elements(jsonb) jsonb", .set) {
      .list(try elements(of: $0[0]).map { .document($0) })
    },
    Builtin("jsonb_array_elements_text(jsonb) text", .set) {
      .list(try elements(of: $0[0]).map { SQLValue(textOf: $0) })
    },
    Builtin("jsonb_object_keys(jsonb) text", .set) {
      .list(try members(of: $0[0].document).map { .text($0.key) })
    },
    // In FROM, the binder adds the column of keys, or splits the objects into columns.
    Builtin("jsonb_each(jsonb) jsonb", .set) {
      .list(try members(of: $0[0].document).map { .document($0.value) })
    },
    Builtin("jsonb_each_text(jsonb) text", .set) {
      .list(try members(of: $0[0].document).map { SQLValue(textOf: $0.value) })
    },
    Builtin("jsonb_to_record(jsonb) jsonb") { .document(.object(try members(of: $0[0].document))) },
    Builtin("jsonb_to_recordset(jsonb) jsonb", .set) {
      .list(try elements(of: $0[0]).map { .document(.object(try members(of: $0))) })
    },
  ]

  private static func members(of document: JSONDocument) throws -> [JSONDocument.Member] {
    guard let members = document.members else {
      throw SQLFailure("the JSON value is not an object")
    }
    return members
  }

  /// PostgreSQL stores a scalar as an array of one element.
  private static func element(_ arguments: Arguments) -> JSONDocument? {
    let document = arguments[0].document
    return (document.isScalar ? .array([document]) : document)[arguments[1].integer]
  }

  private static func elements(of value: SQLValue) throws -> [JSONDocument] {
    guard let elements = value.document.elements else {
      throw SQLFailure("the JSON value is not an array")
    }
    return elements
  }

  static func nested(_ document: JSONDocument) throws -> SQLValue {
    guard document.depth <= SQLParser.deepest else { throw JSONDocument.tooDeep }
    return .document(document)
  }

  private static func setting(
    _ target: SQLValue, path: [SQLValue], to value: JSONDocument?, creates: Bool = false
  ) throws -> SQLValue {
    let document = target.document
    guard !document.isScalar else { throw SQLFailure("cannot change a path in a scalar") }
    if !creates, document.elements?.count ?? document.members?.count == 0 { return target }
    return try nested(document.setting(path[...], to: value, creates: creates))
  }
}

extension SQLValue {
  fileprivate init(_ document: JSONDocument?) { self = document.map { .document($0) } ?? .null }

  init(textOf document: JSONDocument?) {
    switch document {
    case nil, .null?: self = .null
    case .string(let text)?: self = .text(text)
    case let other?: self = .text(other.text())
    }
  }
}
