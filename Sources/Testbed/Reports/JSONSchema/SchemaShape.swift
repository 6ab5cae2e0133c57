// What a value of a report may be, as JSON Schema says it.

/// The shape of a value.
indirect enum SchemaShape: Sendable {
  /// By name; one that ends in a question mark may be missing.
  typealias Members = KeyValuePairs<String, SchemaShape>

  case text, whole, number, flag, null, anything
  case words([String])
  case list(SchemaShape)
  /// An object whose members are named by what the report is about.
  case map(SchemaShape)
  case any([SchemaShape])
  /// Something that several places have.
  case part(String)
  case object(Members)
  /// An object that says of which kind it is, and who wrote it.
  case report(String, Members)
  case told(String, SchemaShape)

  /// A value, or null.
  static func maybe(_ shape: SchemaShape) -> SchemaShape { .any([shape, .null]) }

  var json: JSON { .object(members) }

  private var members: [(String, JSON)] {
    func type(_ name: String, _ more: [(String, JSON)] = []) -> [(String, JSON)] {
      [("type", .string(name))] + more
    }
    switch self {
    case .text: return type("string")
    case .whole: return type("integer")
    case .number: return type("number")
    case .flag: return type("boolean")
    case .null: return type("null")
    case .anything: return []
    case .words(let words): return [("enum", .array(words.map { .string($0) }))]
    case .list(let item): return type("array", [("items", item.json)])
    case .map(let value): return type("object", [("additionalProperties", value.json)])
    case .any(let shapes): return [("anyOf", .array(shapes.map(\.json)))]
    case .part(let name): return [("$ref", .string("#/$defs/\(name)"))]
    case .object(let members): return Self.object(members.map { ($0.key, $0.value) })
    case .report(let kind, let members):
      let head: Members = ["kind": .words([kind]), "schemaVersion": .whole, "toolVersion": .text]
      return Self.object((Array(head) + Array(members)).map { ($0.key, $0.value) })
    case .told(let words, let shape): return [("description", .string(words))] + shape.members
    }
  }

  private static func object(_ members: [(name: String, shape: SchemaShape)]) -> [(String, JSON)] {
    let needed = members.map(\.name).filter { !$0.hasSuffix("?") }
    return [
      ("type", .string("object")),
      (
        "properties",
        .object(
          members.map {
            ($0.name.hasSuffix("?") ? String($0.name.dropLast()) : $0.name, $0.shape.json)
          })
      ),
      ("required", .array(needed.map { .string($0) })), ("additionalProperties", .bool(false)),
    ]
  }
}
