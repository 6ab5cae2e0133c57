// Publications, and the one that the links between regions use.

import SQLSyntax

extension DeclaredSchema {
  package struct Publication: Sendable {
    package let name: String
    package internal(set) var isForAllTables: Bool = false
    package internal(set) var schemas: [String] = []
    /// Whether it leaves out some rows, columns or kinds of write, which is not modeled.
    package internal(set) var isFiltered: Bool = false
    /// Tables, by their offsets.
    var tables: Set<Int> = []
    /// The initial tables that it lacks. The model replicates them all the same.
    package internal(set) var unlisted: Set<Int> = []
    var isUsedByLinks: Bool = false

    package func covers(_ table: DeclaredTable) -> Bool {
      isForAllTables || tables.contains(table.offset)
        || schemas.contains(table.qualifier.isEmpty ? "public" : String(table.qualifier.dropLast()))
    }
  }

  /// Nil if the schema does not show it. Every table is then published.
  package var linkPublication: Publication? { publications.first(where: \.isUsedByLinks) }

  package func isPublished(_ table: DeclaredTable) -> Bool {
    linkPublication.map { $0.covers(table) || $0.unlisted.contains(table.offset) } ?? true
  }

  mutating func apply(_ change: Syntax.PublicationChange, to name: String, at start: Int) {
    if change.verb == .create { publications.append(Publication(name: name)) }
    let index = publications.lastIndex { $0.name == name }
    let named = change.tables.compactMap { table($0, in: currentSchema) }.map { tables[$0].offset }
    if !isMigrated(at: start) || change.isFiltered || index == nil
      || named.count < change.tables.count
    {
      let failure = SQLFailure.unsupported(
        index == nil
          ? "a publication that the schema lacks" : "a publication of only a part of the data",
        at: start)
      caveats.append(Syntax.Caveat("publication", name, failure, .dialect))
    }
    guard let index else { return }
    var own = publications[index]
    if change.verb == .set { (own.tables, own.schemas) = ([], []) }
    if change.verb == .drop {
      own.tables.subtract(named)
      own.schemas.removeAll(where: change.schemas.contains)
    } else {
      own.tables.formUnion(named)
      own.schemas += change.schemas
    }
    own.isForAllTables = own.isForAllTables || change.isForAllTables
    own.isFiltered = own.isFiltered || change.isFiltered
    publications[index] = own
  }

  /// Chooses the publication that a subscription names, or else the largest, if it has at least half of the tables.
  mutating func chooseLinkPublication() {
    guard !publications.isEmpty else { return }
    let logged = tables.filter { $0.unlogged == nil && $0.partitionOf == nil }
    let sizes = publications.map { logged.count(where: $0.covers) }
    let large = publications.indices.filter { 2 * sizes[$0] >= logged.count }
    if let index = publications.firstIndex(where: { subscribedNames.contains($0.name) })
      ?? large.max(by: { sizes[$0] < sizes[$1] })
    {
      let unlisted = logged.filter { !publications[index].covers($0) }
      publications[index].isUsedByLinks = true
      publications[index].unlisted = Set(unlisted.map(\.offset))
    }
    let modeled = zip(publications, sizes).filter {
      !$0.isFiltered && [0, logged.count].contains($1)
    }
    caveats = caveats.map { caveat in
      guard caveat.kind == "publication", modeled.contains(where: { $0.0.name == caveat.name })
      else { return caveat }
      return Syntax.Caveat(
        caveat.kind, caveat.name, .unsupported("a publication", at: caveat.failure.offset), .none)
    }
  }
}
