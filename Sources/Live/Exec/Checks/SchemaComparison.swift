// Compares the schemas of writers, to which logical replication sends no DDL. pg_dump describes them, so every kind of object counts.

import Foundation
import Simulation

struct SchemaComparison {
  /// A line of a table's definition, or the whole definition of another object.
  private struct Definition: Hashable {
    /// Such as `table public.orders`.
    let object: String
    let text: String
  }

  private let regions: [Region.ID]
  private let cluster: PostgresCluster
  private var schemas: [Region.ID: Set<Definition>] = [:]

  init(_ regions: [Region.ID], _ cluster: PostgresCluster) throws {
    self.regions = regions
    self.cluster = cluster
    let files = regions.map { cluster.testbed.workspace.path("schema-\($0.index).sql") }
    try cluster.testbed.workspace.run(
      zip(regions, files).map {
        try cluster.dumpCommand(of: ApplicationDatabase.name, in: $0, to: $1) + ["--schema-only"]
      })
    for (region, file) in zip(regions, files) {
      let entries = Workspace.read(file).components(separatedBy: "\n--\n-- Name: ").dropFirst()
      schemas[region] = Set(entries.flatMap(Self.definitions))
    }
  }

  private static func definitions(in entry: String) -> [Definition] {
    let kind = entry.text(after: "; Type: ", before: ";")?.lowercased() ?? ""
    let schema = entry.text(after: "; Schema: ", before: ";") ?? "-"
    let name = entry.text(after: "", before: "; Type: ") ?? ""
    let object =
      "\(kind) \(schema == "-" || ["acl", "comment"].contains(kind) ? "" : schema + ".")\(name)"
    let lines = entry.components(separatedBy: "\n").dropFirst().filter { line in
      !line.isEmpty && !["--", "\\unrestrict", "SET default_table"].contains(where: line.hasPrefix)
        && !line.hasSuffix(" TO \(ApplicationDatabase.reader);")
    }.map { $0.trimmingCharacters(in: .whitespaces) }
    let texts: [String] =
      switch kind {
      case "table", "acl":
        lines.filter { $0 != ");" }.map { $0.hasSuffix(",") ? String($0.dropLast()) : $0 }
      // The regions' sequences should have different ranges or offsets.
      case "sequence": Array(lines.prefix(1))
      default: [lines.joined(separator: " ")]
      }
    return texts.map { Definition(object: object, text: $0) }
  }

  var areEqual: Bool { Set(schemas.values).count == 1 }

  private func holders(of definition: Definition, among regions: [Region.ID]) -> [Region.ID] {
    regions.filter { schemas[$0]?.contains(definition) == true }
  }

  /// Returns the objects on which the regions disagree, unless they did so in the same way earlier.
  ///
  /// - Parameter changer: If given, only the definitions that this region has added or removed count.
  func diverged(since earlier: SchemaComparison, changedBy changer: Region.ID? = nil) -> [ExecReport
    .DivergedObject]
  {
    let changers = changer.map { [$0] } ?? regions
    let differing = Set(schemas.values.joined()).filter {
      holders(of: $0, among: regions).count < regions.count
        && holders(of: $0, among: changers) != earlier.holders(of: $0, among: changers)
    }
    return Dictionary(grouping: differing, by: \.object).sorted { $0.key < $1.key }.map {
      object, definitions in
      let examples: [ExecReport.Example] = definitions.sorted { $0.text < $1.text }.map {
        (
          cluster.redacted($0.text),
          holders(of: $0, among: regions).map(cluster.testbed.topology.name)
        )
      }
      return (object, examples)
    }
  }
}
