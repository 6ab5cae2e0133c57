// Builds JSON from other types, and follows and changes paths in it.

import SQLSyntax

extension JSONDocument {
  /// The function `to_jsonb`.
  init(_ value: SQLValue, _ kind: SQLType.Kind) throws {
    switch kind {
    case _ where value.isNull: self = .null
    case .boolean: self = .boolean(value.isTrue)
    case .jsonb: self = value.document
    case .json: self = try JSONDocument(value.text)
    case _ where kind.category == .number:
      self = .number(try ExactNumber(kind.text(of: value)) ?? .zero)
    case .timestamp where !value.isInfinite, .timestamptz where !value.isInfinite:
      self = .string(
        try kind.text(of: value).replacing(" ", with: "T") + (kind == .timestamp ? "" : ":00"))
    case .array(let element): self = .array(try value.list.map { try JSONDocument($0, element) })
    case .record(let fields):
      self.init(
        members: try zip(fields, value.list).map { ($0.name, try JSONDocument($1, $0.type.kind)) })
    default: self = .string(try kind.text(of: value))
    }
  }

  /// - Parameter kinds: Starts with the types of the key and the value.
  static func member(_ key: SQLValue, _ value: SQLValue, kinds: ArraySlice<SQLType.Kind>) throws
    -> Member
  {
    let keyKind = kinds[kinds.startIndex]
    let name = try JSONDocument(key, keyKind)
    guard !key.isNull, name.isScalar, keyKind != .jsonb, keyKind != .json else {
      throw SQLFailure("a key must be a scalar that is not null")
    }
    let text = if case .string(let text) = name { text } else { name.text() }
    return (text, try JSONDocument(value, kinds[kinds.startIndex + 1]))
  }

  subscript(path steps: ArraySlice<SQLValue>) -> JSONDocument? {
    steps.reduce(Optional(self)) { node, step in
      step.isNull ? nil : node?[step.text] ?? Self.index(step).flatMap { node?[Int64($0)] }
    }
  }

  private static func index(_ step: SQLValue) -> Int32? { Int32(step.text.drop { $0 == " " }) }

  /// The operator `?`.
  func has(_ key: SQLValue) -> Bool {
    !key.isNull && (self[key.text] != nil || contains(.string(key.text)))
  }

  var withoutNulls: JSONDocument {
    if let elements { return .array(elements.map(\.withoutNulls)) }
    guard let members else { return self }
    return .object(
      members.filter { $0.value.compare(.null) != 0 }.map { ($0.key, $0.value.withoutNulls) })
  }

  /// Removes the members with the keys, or the elements that equal them.
  func removing(_ keys: [SQLValue]) throws -> JSONDocument {
    if let members { return .object(members.filter { !keys.contains(.text($0.key)) }) }
    guard let elements else { throw SQLFailure("cannot delete from scalar") }
    return .array(
      elements.filter {
        if case .string(let text) = $0 { !keys.contains(.text(text)) } else { true }
      })
  }

  /// Replaces the value at a path, or removes it if the new value is nil.
  ///
  /// - Parameter creates: Whether a missing last step is added.
  func setting(_ path: ArraySlice<SQLValue>, to value: JSONDocument?, creates: Bool) throws
    -> JSONDocument
  {
    guard let step = path.first else { return self }
    guard !step.isNull else { throw SQLFailure("a path element is null") }
    func replacement(of old: JSONDocument?) throws -> JSONDocument? {
      if path.count == 1 { return old != nil || creates ? value : nil }
      return try old?.setting(path.dropFirst(), to: value, creates: creates)
    }
    if let members {
      let new: [Member] = try replacement(of: self[step.text]).map { [(step.text, $0)] } ?? []
      return JSONDocument(members: members.filter { .text($0.key) != step } + new)
    }
    guard var elements else { return self }
    guard let index = Self.index(step) else { throw SQLFailure("a path element is not an integer") }
    let old = self[Int64(index)]
    let position = min(max(0, Int(index) + (index < 0 ? elements.count : 0)), elements.count)
    elements.replaceSubrange(
      position..<position + (old == nil ? 0 : 1), with: try replacement(of: old).map { [$0] } ?? [])
    return .array(elements)
  }
}

extension SQLValue {
  /// Assigns to the subscripts of a `jsonb` value. Missing objects on the path are created.
  package func assigning(_ value: SQLValue, at path: ArraySlice<SQLValue>) throws -> SQLValue {
    guard let step = path.first else { return value.isNull ? .document(.null) : value }
    guard !step.isNull else { throw SQLFailure("a jsonb subscript must not be null") }
    guard let members = isNull ? (Int(step.text) == nil ? [] : nil) : document.members else {
      throw SQLFailure.unsupported("assigning to a subscript of anything but a JSON object")
    }
    let old: SQLValue = isNull ? .null : document[step.text].map { .document($0) } ?? .null
    let new: JSONDocument = try old.assigning(value, at: path.dropFirst()).document
    return try Builtin.nested(JSONDocument(members: members + [(step.text, new)]))
  }
}
