// Gathers the features with the same label or the same writes into a type, and finds the types that a plan names.

import SQLExecution
import StatementLogs
import Support

/// The logged transactions of one feature.
public struct TransactionType: Sendable {
  /// Transactions with the same statements, apart from their values and repetitions.
  package struct Variant: Sendable {
    /// A checksum of its statements, which stays the same from log to log.
    package let id: String
    /// Its statements, with `?` for each value.
    package let statements: [String]
    /// The number of its transactions.
    package let count: Int
  }

  /// A name that is unique within the audit, such as `insert payments`, or `orders#create` from a comment.
  public let name: String
  /// The most frequent comes first.
  package let variants: [Variant]
  /// The first line of each of its transactions.
  public let lines: [Int]
  /// Whether it has a statement that writes.
  public let writes: Bool
  /// Where transactions of this type may run; nil if they only read.
  public internal(set) var route: Route?

  /// A checksum of its label, or else of the tables that it writes. Its queries and the names of its columns do not count.
  public let id: String
  /// The statements of the most frequent variant.
  public var statements: [String] { variants[0].statements }
}

/// The types of a log, the most frequent first.
struct TypeGroups {
  private(set) var types: [TransactionType] = []
  /// The variants of each type.
  let members: [[Int]]
  /// The type of each variant.
  private(set) var typeOf: [Int]
  let features: Features
  /// The variants that each name and ID stands for.
  private(set) var named: [String: [Int]]
  /// The names that each type could have in another log.
  private var aliases: [Set<String>] = []
  /// For each type, the less frequent labels under which its statements write. Those transactions share its route.
  private(set) var otherLabels: [[String]] = []

  init(_ variants: [TypeProfile]) {
    let features = Features(variants)
    func identity(_ own: [Int]) -> String {
      let start = features.starts[own[0]]
      guard variants[own[0]].writes else { return "\(start.label ?? ""): \(start.action)" }
      return start.label
        ?? Set(own.flatMap { Self.description(of: variants[$0]) }).sorted()
        .joined(separator: ";")
    }
    func count(_ own: [Int]) -> Int { own.map { variants[$0].entries.count }.reduce(0, +) }
    members = features.members.grouped(by: identity).map { $0.joined().sorted() }.sorted {
      (count($1), $0[0]) < (count($0), $1[0])
    }
    self.features = features
    named = features.named.merging(["all": Array(variants.indices)]) { $1 }
    typeOf = Array(variants.indices)
    let ids = members.map { Array(identity($0).utf8).checksum }
    let choices = zip(members, ids).map { own, id in
      let all = Self.names(
        of: own.map { variants[$0] }, features.starts[own[0]], id: id)
      // A name of an earlier release must not come to mean other transactions.
      return all.indices.map {
        all[$0...].first { features.named[$0]?.allSatisfy(own.contains) != false } ?? id
      }
    }
    for (index, name) in Features.distinguished(choices).enumerated() {
      let own = members[index].map { variants[$0] }
      for variant in members[index] { typeOf[variant] = index }
      for key in [name, ids[index]] { named[key] = members[index] }
      let labels = own.flatMap(\.entries).compactMap { entry in
        entry.transaction.statements.first { own[0].statements[$0.template].mayWrite }?.label
      }
      otherLabels.append(
        Set(labels).sorted().filter { $0 != features.starts[members[index][0]].label })
      aliases.append(
        own[0].writes
          ? Set(
            choices[index] + [Self.stem(of: name)] + otherLabels[index]
              + members[index].map { features.starts[$0].action }) : [])
      types.append(
        TransactionType(
          name: name,
          variants: own.map { .init(id: $0.id, statements: $0.shapes, count: $0.entries.count) },
          lines: own.flatMap(\.entries).map(\.transaction.line).sorted(), writes: own[0].writes,
          id: ids[index]))
    }
  }

  func name(ofVariant variant: Int) -> String { types[typeOf[variant]].name }

  /// The variants that some names stand for. A name that the log lacks, such as `update cards (title)` after a renaming, stands for
  /// the types whose names start alike.
  ///
  /// - Parameter rivals: The variants that these name exactly are not found in that way.
  func variants(named names: [String], beside rivals: [String] = []) -> Set<Int> {
    let taken: Set<Int> = Set(rivals.flatMap { named[$0] ?? [] })
    func variants(aliased alias: String) -> [Int] {
      let owners: [Int] = types.indices.filter { aliases[$0].contains(alias) }
      let all: [Int] = owners.flatMap { members[$0] }
      return all.filter { !taken.contains($0) }
    }
    var found: Set<Int> = []
    for name in names {
      if let exact = named[name] {
        found.formUnion(exact)
        continue
      }
      let aliased: [Int] = variants(aliased: name)
      found.formUnion(aliased.isEmpty ? variants(aliased: Self.stem(of: name)) : aliased)
    }
    return found
  }

  private static func stem(of name: String) -> String {
    let ends = [" (", " +", " #", ": "].compactMap { name.firstRange(of: $0)?.lowerBound }
    return String(name[..<(ends.min() ?? name.endIndex)])
  }

  /// Its writes, and the references and unique keys that its updates assign.
  private static func description(of variant: TypeProfile) -> [String] {
    let schema = variant.statements.schema
    return variant.statedWrites.flatMap { write in
      let assigned = write.kind == .update ? variant.footprint.assigned(in: write.table) : []
      let parents = schema.tables[write.table].foreignKeys.filter {
        !assigned.isDisjoint(with: $0.columns)
      }.map { " (\(schema.tables[$0.parent].name))" }
      let key = assigned.isDisjoint(with: schema.identifying[write.table]) ? [] : [" (key)"]
      return ([""] + key + parents).map { write.name(in: schema) + $0 }
    }
  }

  /// Returns names with more and more detail. The main write is the first that changes a row, or the delete of that row's ancestor.
  private static func names(of own: [TypeProfile], _ start: Features.Start, id: String) -> [String]
  {
    let statements = own[0].statements
    let changed = Set(own.flatMap(\.entries).flatMap(\.changes).map(\.table))
    let writes = own.flatMap(\.statedWrites).distinct
    var main = writes.first { changed.contains($0.table) } ?? writes.first
    let references = statements.references.filter { key in writes.contains { $0.table == key.table }
    }
    let deletes = writes.filter { $0.kind == .delete && changed.contains($0.table) }
    if main?.kind == .delete
      || references.contains(where: {
        $0.table == main?.table && deletes.map(\.table).contains($0.parent)
      })
    {
      // ORMs delete a parent last.
      func children(_ write: Access) -> Int { references.count { $0.parent == write.table } }
      main = deletes.reversed().max { children($0) < children($1) } ?? main
    }
    let action = main?.name(in: statements.schema) ?? start.action
    // A label alone is the name of the type that writes.
    let base = start.label.map { main == nil ? "\($0): \(action)" : $0 } ?? action
    let others = writes.map(\.table).distinct.filter { $0 != main?.table }.map {
      " + " + statements.schema.tables[$0].name
    }
    let detail = own[0].updatedColumns.filter { $0.table == main?.table }.min().map {
      " (\(statements.schema.tables[$0.table].columns[$0.column].name))"
    }
    return [
      "", others.first, others.last, (detail ?? "") + (others.last ?? ""), " #\(id.prefix(6))",
    ].map { base + ($0 ?? "") }
  }
}
