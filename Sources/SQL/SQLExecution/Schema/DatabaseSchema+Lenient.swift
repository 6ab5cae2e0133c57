// Resolves as much of a schema as the executor can run.

import SQLSchema
import SQLSyntax

extension DatabaseSchema {
  /// A part that the resolver has refused.
  package typealias Refusal = (part: DeclaredSchema.Part, failure: SQLFailure)

  /// Returns the schema without its refused parts, and without those that have caveats.
  package static func lenient(_ whole: DeclaredSchema) throws -> (
    model: DatabaseSchema, refusals: [Refusal]
  ) {
    var (declared, refusals): (DeclaredSchema, [Refusal]) = (whole, [])
    for table in whole.tables {
      guard let failure = whole.partitionObstacles(of: table).first else { continue }
      let root: String = whole.root(of: table).name
      let part = DeclaredSchema.Part(
        "partition", table.name, at: failure.offset ?? table.offset, of: root)
      refusals.append((part, failure))
      declared.remove(part)
    }
    declared.removeUnmodeledParts()
    var seen: Set<DeclaredSchema.Part> = []
    while true {
      var found: [Refusal] = []
      let model: DatabaseSchema = try DatabaseSchema(declared) { found.append(($0, $1)) }
      guard !found.isEmpty else { return (model, refusals) }
      for (part, failure) in found {
        guard seen.insert(part).inserted else { throw failure }
        declared.remove(part)
      }
      refusals += found
    }
  }
}
