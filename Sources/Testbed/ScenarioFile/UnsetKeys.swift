// Removes the keys that set nothing, so that readers see the same tree as without them: null values, sections whose entries are all
// commented out, and top-level keys that only hold anchors.

import Simulation

extension Setting {
  /// Whether nothing follows the key.
  var isBlank: Bool { if case .scalar("", quoted: false) = content { true } else { false } }

  /// Whether it is `null` or `~`.
  package var isNull: Bool {
    if case .scalar("null", quoted: false) = content { true } else { false }
  }

  /// Returns a scenario's tree without the keys that set nothing.
  ///
  /// A blank after a key that takes a single value stays, and is reported as a forgotten value.
  func withoutUnsetKeys(_ catalog: Catalog) -> Setting {
    // Building the schema takes longer than reading a scenario, and few files have blanks.
    var collections: Set<String>?
    func takesCollection(_ name: String) -> Bool {
      if collections == nil { collections = ScenarioSchema(catalog).nestedCollectionKeys }
      return collections?.contains(name) == true
    }
    func pruned(_ setting: Setting, keepingNulls: Bool = false) -> Setting {
      switch setting.content {
      case .scalar: return setting
      case .list(let elements):
        return Setting(.list(elements.map { pruned($0) }), mark: setting.mark)
      case .map(let entries):
        let set = entries.filter {
          $0.value.isNull ? keepingNulls : !($0.value.isBlank && takesCollection($0.name))
        }
        return Setting(
          .map(set.map { Entry(name: $0.name, mark: $0.mark, value: pruned($0.value)) }),
          mark: setting.mark)
      }
    }
    guard case .map(let entries) = content else { return self }
    let set = entries.filter { entry in
      let isForgotten = entry.value.isBlank && ["seed", "duration", "settle"].contains(entry.name)
      return isForgotten
        || !(entry.value.isNull || entry.value.isBlank || entry.name.hasPrefix("x-"))
    }
    let sections = set.map { entry in
      // Beside a preset, null removes the preset's option.
      let hasPreset = entry.name == "strategy" && entry.value["preset"]?.isNull == false
      // A kind of failure needs no settings.
      if entry.name == "failures" { return entry }
      return Entry(
        name: entry.name, mark: entry.mark, value: pruned(entry.value, keepingNulls: hasPreset))
    }
    return Setting(.map(sections), mark: mark)
  }
}

extension ScenarioSchema {
  /// The keys below the top level that take a list or a map.
  fileprivate var nestedCollectionKeys: Set<String> {
    func keys(in shape: SchemaText) -> [String] {
      let own = (shape["properties"]?.members ?? []).filter { _, property in
        property["$ref"] != nil || ["array", "object"].contains(property["type"]?.scalar)
      }
      return own.map(\.0) + (shape.members.map(\.1) + shape.elements).flatMap(keys)
    }
    return Set(root["$defs"].map(keys) ?? [])
  }
}
