// The keys of the scenario format as flat lists, read from the JSON Schema. `splitbrain list`,
// `splitbrain explain` and the reference pages use them, so all three agree with the schema.

import Support

/// One key of a scenario file.
package struct ScenarioKey: Sendable, Equatable {
  /// The path below its section, such as `health-check.interval` or `caches[].share`.
  package let path: String
  /// The accepted values in words, such as "duration" or "one | per-key".
  package let type: String
  /// The default value, or the rule that decides it. Nil if the key has no default.
  package let fallback: String?
  package let isRequired: Bool
  package let meaning: String

  /// The last component of the path.
  package var name: String { String(path.split(separator: ".").last ?? "") }
}

/// All keys of the scenarios that a catalog accepts.
package struct ScenarioKeys {
  /// A top-level key with the keys below it.
  package struct Section {
    package let key: ScenarioKey
    /// For `strategy`, `workload` and `faults`, only the keys that all kinds share.
    package let keys: [ScenarioKey]
    /// An example in YAML. Nil for a key with a single value.
    package let example: String?
  }

  private let root: SchemaText
  private let catalog: Catalog

  package init(_ catalog: Catalog) {
    self.catalog = catalog
    root = ScenarioSchema(catalog).root
  }

  /// Every top-level key, in the order of the schema.
  package var sections: [Section] {
    (root["properties"]?.members ?? []).map { name, property in
      Section(
        key: key(name, property, isRequired: root.requires(name)), keys: keys(ofSection: name),
        example: SectionExamples.all[name])
    }
  }

  /// Returns the options of one strategy, without those that all strategies share.
  package func options(ofStrategy name: String) -> [ScenarioKey] {
    options(ofKind: name, in: "strategy", without: StrategyPlan.ownKeys)
  }

  /// Returns the options of one workload, without those that all workloads share.
  package func options(ofWorkload name: String) -> [ScenarioKey] {
    options(ofKind: name, in: "workload", without: ["kind"] + ScenarioSchema.loadKeys)
  }

  /// Returns the keys of one fault, without the timing keys that all faults share.
  package func options(ofFault name: String) -> [ScenarioKey] {
    let shape = faultShapes.first { $0.requires(name) }
    return flattened(shape).filter { !ScenarioSchema.timingKeys.contains($0.path) }
  }

  private func options(ofKind kind: String, in section: String, without shared: [String])
    -> [ScenarioKey]
  {
    let shape = definition(section)?["anyOf"]?.elements.first {
      $0["properties"]?["kind"]?["const"]?.scalar == kind
    }
    return flattened(shape).filter { !shared.contains(Self.head(of: $0)) }
  }

  private func definition(_ name: String) -> SchemaText? { root["$defs"]?[name] }

  private var faultShapes: [SchemaText] {
    definition("faults")?["items"]?["anyOf"]?.elements ?? []
  }

  private static func head(of key: ScenarioKey) -> String {
    String(key.path.prefix { $0 != "." && $0 != "[" })
  }

  private func keys(ofSection name: String) -> [ScenarioKey] {
    func key(_ path: String, _ type: String, _ meaning: String, default fallback: String? = nil)
      -> ScenarioKey
    {
      ScenarioKey(path: path, type: type, fallback: fallback, isRequired: false, meaning: meaning)
    }
    let replacement = key(
      "SECTION", "as at the top level",
      "replaces the whole section; one of " + Variant.keys.joined(separator: ", "))
    let change = key(
      "SECTION.KEY", "as in the section",
      "changes one key and keeps the rest of the section; the paths are those of --set")
    let shape = definition(name)
    switch name {
    case "strategy":
      let kinds = catalog.strategies.map { $0.name }.joined(separator: " | ")
      return [
        key("kind", kinds, "the strategy, whose own options go beside this key"),
        key("preset", "preset name", "instead of kind: use the strategy and options of a preset"),
      ]
        + flattened(shape?["anyOf"]?.elements.first).filter {
          ["own-time", "promises"].contains($0.path)
        }
    case "workload":
      let kinds = catalog.workloads.map { $0.name }.joined(separator: " | ")
      let meaning = "the workload, whose own options go beside this key"
      return [key("kind", kinds, meaning, default: ScenarioSchema.defaultWorkload)]
        + flattened(shape?["anyOf"]?.elements.first).filter {
          ScenarioSchema.loadKeys.contains(Self.head(of: $0))
        }
    case "faults":
      return [key("FAULT", "depends on the fault", "one fault per entry, such as crash: any")]
        + flattened(faultShapes.first).filter { ScenarioSchema.timingKeys.contains($0.path) }
    case "expect":
      let verdicts = Expectation.Wanted.allCases.map(\.rawValue).joined(separator: " | ")
      return [
        key(
          "MODEL", verdicts,
          "the expected result of a consistency model; judged only reports the result"),
        key("METRIC", "comparison", #"a quoted comparison with <, <=, ==, !=, >= or >: "< 30s""#),
        key("places.NAME.METRIC", "comparison", "the same for the latency of one client location"),
      ]
    case "requirements":
      let meaning = "a limit for any metric: a maximum, or a minimum where higher is better"
      return [key("METRIC", "the metric's unit", meaning)]
        + flattened(shape).filter { catalog.figure(named: $0.path) == nil }
    case "failures":
      let kinds = FailureMode.Kind.allCases.map(\.rawValue).joined(separator: ", ")
      return [
        key("KIND", "map", "one of \(kinds); a list of kinds needs no settings"),
        key("KIND.METRIC", "the metric's unit", "replaces that limit under this kind of failure"),
      ]
        + flattened(definition("failure")).filter { catalog.figure(named: $0.path) == nil }.map {
          key("KIND." + $0.path, $0.type, $0.meaning, default: $0.fallback)
        }
    case "variants": return flattened(shape).filter { $0.path == "name" } + [replacement, change]
    case "twin": return [replacement, change]
    default: return flattened(shape)
    }
  }

  // MARK: Walking the schema

  private func resolved(_ shape: SchemaText) -> SchemaText {
    shape["$ref"]?.scalar?.split(separator: "/").last.flatMap { definition(String($0)) } ?? shape
  }

  /// Returns the map with described keys inside a shape, and the path from the shape to that map.
  private func map(in shape: SchemaText) -> (shape: SchemaText, suffix: String)? {
    let shape = resolved(shape)
    if shape["properties"]?.members.contains(where: { $1["description"] != nil }) == true {
      return (shape, "")
    }
    for (member, suffix) in [("items", "[]"), ("additionalProperties", ".NAME")] {
      if let inner = shape[member].flatMap(map) { return (inner.shape, suffix + inner.suffix) }
    }
    return shape["anyOf"]?.elements.lazy.compactMap(map).first
  }

  /// Returns all keys below a shape. A map that occurs again refers to its first occurrence.
  private func flattened(_ shape: SchemaText?) -> [ScenarioKey] {
    var keys: [ScenarioKey] = []
    var firstPaths: [[String]: String] = [:]
    func add(_ map: SchemaText, prefix: String) {
      for (name, property) in map["properties"]?.members ?? [] {
        let inner = self.map(in: property)
        let names = inner?.shape["properties"]?.members.map(\.0) ?? []
        let earlier = firstPaths[names]
        keys.append(key(prefix + name, property, isRequired: map.requires(name), like: earlier))
        guard let inner, earlier == nil else { continue }
        firstPaths[names] = prefix + name
        add(inner.shape, prefix: prefix + name + inner.suffix + ".")
      }
    }
    if let top = shape.flatMap(map) { add(top.shape, prefix: "") }
    return keys
  }

  private func key(_ path: String, _ property: SchemaText, isRequired: Bool, like: String? = nil)
    -> ScenarioKey
  {
    let rule = property["$comment"]?.scalar?.trimmingPrefix(ScenarioSchema.defaultRulePrefix)
    // Keys of a compound type state their default at the end of their description.
    let description = property["description"]?.scalar ?? ""
    let parts = description.dropLast().split(separator: " (default: ")
    let stated = parts.count == 2 && description.hasSuffix(")") && !parts[1].contains(")")
    return ScenarioKey(
      path: path, type: like.map { "same as \($0)" } ?? typeName(property),
      fallback: property["default"]?.scalar
        ?? (rule ?? (stated ? parts[1] : nil)).map { String($0) },
      isRequired: isRequired,
      meaning: stated ? String(parts[0]) : description)
  }

  private func typeName(_ shape: SchemaText) -> String {
    let shape = resolved(shape)
    if let title = shape["title"]?.scalar { return title }
    if let words = shape["enum"] {
      return words.elements.compactMap(\.scalar).joined(separator: " | ")
    }
    if let choices = shape["anyOf"] {
      return choices.elements.map(typeName).distinct.joined(separator: " or ")
    }
    switch shape["type"]?.scalar {
    case "array":
      let element = shape["items"].map(typeName) ?? "value"
      // A choice of words has no plural.
      if shape["items"]?["enum"] != nil { return "list of \(element)" }
      return element.hasPrefix("list of ")
        ? "list of lists" + element.dropFirst("list".count) : "list of \(element)s"
    case "object":
      guard map(in: shape) == nil, let properties = shape["properties"] else { return "map" }
      let names = properties.members.map(\.0)
      return names.count != 2 ? "map" : "{\(names.joined(separator: ", "))}"
    case let other: return other ?? "string"
    }
  }
}
