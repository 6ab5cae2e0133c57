// Composite types. A value is held in its text form, such as `(1,"a b")`, and is taken apart where a field is used.

import SQLSyntax
import SQLTypes

extension DatabaseSchema {
  /// Returns nil unless the type is a composite type of the schema.
  func attributes(of type: SQLType) -> [(name: String, type: Syntax.TypeName)]? {
    guard case .opaque(let name) = type.kind else { return nil }
    return declared.caveats.last { $0.name == name && !$0.attributes.isEmpty }?.attributes
  }
}

extension Binder {
  typealias Unpacking = (fields: [SQLType.Field], values: @Sendable (SQLValue) throws -> [SQLValue])

  /// Returns nil unless the type is that of a row, or a composite type.
  func unpacking(_ type: SQLType) throws -> Unpacking? {
    if case .record(let fields) = type.kind {
      return (fields, { $0.isNull ? fields.map { _ in .null } : $0.list })
    }
    guard
      let fields = try schema.attributes(of: type)?.map({
        SQLType.Field($0.name, try schema.type(named: $0.type))
      })
    else { return nil }
    return (
      fields,
      { value in
        guard !value.isNull, !value.isOpaque else { return fields.map { _ in value } }
        guard let texts = Self.fieldTexts(in: value.text), texts.count == fields.count else {
          throw SQLFailure("malformed record literal for the type \(type)")
        }
        return try zip(fields, texts).map { field, text in
          try text.map { try field.type.fitted(field.type.kind.value(from: $0), truncates: false) }
            ?? .null
        }
      }
    )
  }

  func field(_ name: String, of whole: BoundExpression) throws -> BoundExpression {
    guard let (fields, unpack) = try unpacking(whole.type), !whole.isSet else {
      throw SQLFailure.unsupported("a field of the type \(whole.type)")
    }
    guard let index = fields.firstIndex(where: { $0.name == name }) else {
      throw SQLFailure.missing("field", name, among: fields.map(\.name), at: whole.offset)
    }
    return try folding(fields[index].type, [whole]) { try unpack(whole.evaluate($0))[index] }
  }

  /// Binds a function that counts or lists the elements of an array of a composite type. Returns nil for any other call.
  func applyToComposites(_ name: String, _ given: [BoundExpression]) throws -> BoundExpression? {
    guard ["unnest", "cardinality", "array_length"].contains(name),
      let element = given.first?.type.element, schema.attributes(of: element) != nil
    else { return nil }
    var texts = given
    texts[0].type = SQLType(.array(.text))
    var result = try apply(name, texts)
    if result.isSet { result.type = element }
    return result
  }

  /// Converts a row to a composite type. Returns nil for any other conversion.
  func composite(_ row: BoundExpression, as target: SQLType) throws -> BoundExpression? {
    guard case .record(let given) = row.type.kind, schema.attributes(of: target) != nil,
      let fields = try unpacking(target)?.fields, fields.count == given.count,
      zip(given, fields).allSatisfy({ $0.type.kind.converts(to: $1.type.kind, in: .explicit) })
    else { return nil }
    return try folding(target, [row]) { frame in
      let whole = try row.evaluate(frame)
      guard !whole.isNull else { return .null }
      let texts = try whole.list.enumerated().map { index, value in
        guard !value.isNull else { return "" }
        guard !value.isOpaque else {
          throw SQLFailure.unsupported("a field that cannot be computed")
        }
        let type = fields[index].type
        let text = try type.kind.text(
          of: type.fitted(
            type.kind.converted(value, from: given[index].type.kind), truncates: false))
        guard text.isEmpty || text.utf8.contains(where: "\"\\(), \t\r\n".utf8.contains) else {
          return text
        }
        return "\""
          + String(
            decoding: text.utf8.flatMap { "\"\\".utf8.contains($0) ? [$0, $0] : [$0] },
            as: UTF8.self) + "\""
      }
      return .text("(\(texts.joined(separator: ",")))")
    }
  }

  /// Splits the text form. A field without any character is NULL.
  private static func fieldTexts(in text: String) -> [String?]? {
    guard text.hasPrefix("("), text.hasSuffix(")") else { return nil }
    var rest = text.unicodeScalars.dropFirst().dropLast()
    var fields: [String?] = [nil]
    var isQuoted = false
    while let next = rest.popFirst() {
      guard next != "," || isQuoted else {
        fields.append(nil)
        continue
      }
      var field = fields.removeLast() ?? ""
      if next == "\\" || next == "\"" && isQuoted && rest.first == "\"" {
        guard let escaped = rest.popFirst() else { return nil }
        field.unicodeScalars.append(escaped)
      } else if next == "\"" {
        isQuoted.toggle()
      } else {
        field.unicodeScalars.append(next)
      }
      fields.append(field)
    }
    return isQuoted ? nil : fields
  }
}
