/// An omission that is stored with its object, so that dropping the object also drops it.
struct Note {
  let position: Position
  let kind: String
  let name: String
  let reason: String
  let affectsBehavior: Bool

  init(
    _ position: Position, _ kind: String, _ name: String, _ reason: String,
    affectsBehavior: Bool = true
  ) {
    self.position = position
    self.kind = kind
    self.name = name
    self.reason = reason
    self.affectsBehavior = affectsBehavior
  }

  func omission(table: String? = nil) -> TranslatedSchema.Omission {
    TranslatedSchema.Omission(
      line: position.line, column: position.column, kind: kind, name: name, table: table,
      reason: reason, affectsBehavior: affectsBehavior)
  }
}

/// The reason why one object cannot be translated. Translation continues with the next object.
struct Unsupported: Error, CustomStringConvertible {
  let description: String

  init(_ reason: String) { description = reason }

  static var tooComplex: Unsupported {
    Unsupported("The definition is too long or too deeply nested.")
  }
}
