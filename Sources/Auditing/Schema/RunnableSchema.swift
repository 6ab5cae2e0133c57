// Resolves as much of a PostgreSQL schema as the simulator can run, and cuts out the part that one test needs.

import Relational
import SQLExecution
import SQLSchema
import SQLSyntax
import Synchronization

/// A PostgreSQL schema without the parts that are not supported.
final class RunnableSchema: Sendable {
  /// A part that was left out. Its offset is in the user's text.
  typealias Loss = (part: SchemaDefinitions.Part, reason: String, affectsBehavior: Bool)

  let model: DatabaseSchema
  let losses: [Loss]
  /// Whether a scenario accepts the user's text as it is.
  let isOriginal: Bool
  let definitions: SchemaDefinitions
  /// The definitions of each name, and the names that each definition uses.
  private let byName: [String: [Int]]
  private let uses: [[String]]
  private let slices: Mutex<[String: DatabaseSchema]> = Mutex([:])

  init(_ declared: DeclaredSchema) throws {
    var losses: [Loss] = Self.caveats(of: declared)
    var model: DatabaseSchema? = try? DatabaseSchema(declared)
    isOriginal = model != nil
    var dropped: Set<SchemaDefinitions.Part> = []
    while model == nil {
      let all: [SchemaDefinitions.Definition] = SchemaDefinitions(declared, without: dropped).all
      do {
        model = try DatabaseSchema(
          DeclaredSchema(Array(all.map(\.sql).joined().utf8), dialect: .postgres))
      } catch let failure as SQLFailure {
        guard let part = Self.part(at: failure.offset ?? -1, in: all), dropped.insert(part).inserted
        else { throw SQLFailure(failure.message) }
        // A function or a view matters only through the triggers and statements that use it.
        let isHarmless: Bool = ["function", "view", "default"].contains(part.kind)
        let cause: Loss? = losses.first {
          $0.part.kind == "function" && failure.unknown?.name == $0.part.name
        }
        losses.append((part, cause?.reason ?? failure.message, !isHarmless))
      }
    }
    guard let model else { throw SQLFailure("the schema cannot be read") }
    self.model = model
    self.losses = isOriginal ? losses.map { ($0.part, $0.reason, false) } : losses
    let definitions: SchemaDefinitions = SchemaDefinitions(model.declared)
    let byName: [String: [Int]] = Dictionary(grouping: definitions.all.indices) {
      definitions.all[$0].name
    }
    uses = definitions.all.map { definition in
      let tokens: [Lexeme] = Lexeme.all(in: definition.sql + definition.body, dialect: .postgres)
      // `x.name` and `name type` in a table's definition are columns.
      let isTable: Bool = tokens.prefix(3).contains { $0.key == "table" }
      let names: [String] = tokens.compactMap {
        $0.isName
          ? $0.text
          : $0.kind == .string && $0.text.utf8.count < 200
            ? try? SQLParser.path(in: $0.text).last : nil
      }
      return names.filter { name in
        byName[name] != nil && !(isTable && model.tables.contains { $0.name == name })
      }
    }
    (self.definitions, self.byName) = (definitions, byName)
  }

  private static func part(at offset: Int, in all: [SchemaDefinitions.Definition])
    -> SchemaDefinitions.Part?
  {
    var rest: Int = offset
    for definition in all {
      if let found = definition.parts.last(where: { $0.range.contains(rest) }) { return found.part }
      rest -= definition.sql.utf8.count
    }
    return nil
  }

  /// The parts that the schema model itself does not have.
  private static func caveats(of declared: DeclaredSchema) -> [Loss] {
    func loss(_ caveat: Syntax.Caveat, in table: String?) -> Loss {
      (
        .init(
          kind: caveat.kind, name: caveat.name, offset: caveat.failure.offset ?? 0, table: table),
        caveat.failure.message, caveat.effect == .behavior
      )
    }
    return declared.caveats.filter { $0.kind != "function" }.map { loss($0, in: nil) }
      + declared.tables.flatMap { table -> [Loss] in
        var all: [Syntax.Caveat] =
          table.caveats.filter { $0.effect != .translation } + table.columns.flatMap(\.caveats)
        for constraint in table.constraints where constraint.kind != .index {
          let own: [Syntax.Caveat] =
            constraint.caveats + [constraint.failure].compactMap { $0.map { .init("", "", $0) } }
          all += own.filter { $0.effect != .translation }.map {
            Syntax.Caveat(constraint.kind.rawValue, constraint.name ?? "", $0.failure, $0.effect)
          }
        }
        for (trigger, _) in table.triggers where trigger.mode != .disabled {
          all += [trigger.failure].compactMap { $0.map { .init("trigger", trigger.name.last, $0) } }
        }
        for column in table.columns where column.collation != nil {
          let failure: SQLFailure = SQLFailure(
            "text is compared by its bytes", at: column.name.offset)
          all.append(Syntax.Caveat("collation", column.name.last, failure, .none))
        }
        return all.map { loss($0, in: table.partitionOf ?? table.name) }
      }
  }

  /// The names that some views and functions use, directly or through others.
  func names(behind names: [String]) -> [String] {
    var (all, next): ([String], Int) = (names, 0)
    while next < all.count {
      for index in byName[all[next]] ?? []
      where ["view", "function"].contains(definitions.all[index].parts.first?.part.kind) {
        all += uses[index].filter { !all.contains($0) }
      }
      next += 1
    }
    return Array(all[names.count...])
  }

  /// Returns the DDL of some tables, with everything that they and their triggers use. A foreign key is left out if its parent is
  /// not needed, because its columns are then NULL in every row.
  func slice(_ tables: some Sequence<Int>, names: [String]) -> String {
    var pending: [String] = (tables.map { model.tables[$0].name } + names).map {
      SchemaDefinitions.Definition($0).name
    }
    var needed: Set<String> = []
    while let name = pending.popLast() {
      guard needed.insert(name).inserted else { continue }
      for index in byName[name] ?? [] where definitions.all[index].parent == nil {
        pending += uses[index]
      }
    }
    let chosen: [Int] = needed.flatMap { byName[$0] ?? [] }.sorted().filter {
      definitions.all[$0].parent.map(needed.contains) ?? true
    }
    let sql: String = chosen.map { definitions.all[$0].sql }.joined()
    return preamble(of: sql, needed) + sql
  }

  /// The schemas and extensions that a real server needs first.
  private func preamble(of sql: String, _ needed: Set<String>) -> String {
    let declared: DeclaredSchema = model.declared
    let names: [String] =
      declared.tables.map(\.name) + declared.sequences.map(\.name) + declared.types.keys
      + declared.functions.keys
    var schemas: Set<Substring> = []
    for name in names where name.contains(".") {
      let parts: [Substring] = name.split(separator: ".", maxSplits: 1)
      if let last = parts.last, needed.contains(String(last)) { schemas.insert(parts[0]) }
    }
    let extensions: [(name: String, sign: String)] = [
      ("citext", "citext"), ("btree_gist", "EXCLUDE USING"), ("\"uuid-ossp\"", "uuid_generate_v4"),
    ]
    return schemas.sorted().map { "CREATE SCHEMA \(String($0).sqlName);\n" }.joined()
      + extensions.filter { sql.containsBytes(of: $0.sign) }
      .map { "CREATE EXTENSION IF NOT EXISTS \($0.name);\n" }.joined()
  }

  /// Resolves a slice. Most are used by several tests.
  func model(of slice: String) throws -> DatabaseSchema {
    if let known = slices.withLock({ $0[slice] }) { return known }
    let model: DatabaseSchema = try DatabaseSchema(
      DeclaredSchema(Array(slice.utf8), dialect: .postgres))
    slices.withLock { all in
      if all.count > 32 { all = [:] }
      all[slice] = model
    }
    return model
  }
}
