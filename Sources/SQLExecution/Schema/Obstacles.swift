// The parts of a declared schema that the executor would not treat as PostgreSQL does.

import SQLSchema
import SQLSyntax

extension DeclaredSchema {
  /// The one that comes first in the text.
  var firstObstacle: SQLFailure? {
    (caveats.obstacles + tables.flatMap(\.obstacles) + [seeds.obstacle].compactMap(\.self))
      .min { $0.offset ?? 0 < $1.offset ?? 0 }
  }
}

extension [Syntax.Caveat] {
  fileprivate var obstacles: [SQLFailure] { filter { $0.effect != .none }.map(\.failure) }
}

extension DeclaredTable {
  fileprivate var obstacles: [SQLFailure] {
    var all: [SQLFailure] = caveats.obstacles
    func refuse(_ feature: String, at offset: Int) { all.append(.unsupported(feature, at: offset)) }
    if columns.isEmpty { refuse("a table without columns", at: offset) }
    if let unlogged { refuse("an unlogged table", at: unlogged) }
    if let uncheckedForeignKeys { refuse("DISABLE TRIGGER ALL", at: uncheckedForeignKeys) }
    if let (identity, offset) = replicaIdentity, identity != .full || primaryKey == nil {
      refuse(
        identity == .full ? "REPLICA IDENTITY FULL without a primary key" : "this REPLICA IDENTITY",
        at: offset)
    }
    for column in columns {
      all += column.caveats.obstacles
      if let name = column.collation { refuse("the collation \"\(name)\"", at: column.type.offset) }
    }
    for constraint in constraints where constraint.kind != .index {
      all += constraint.caveats.obstacles + [constraint.failure].compactMap(\.self)
      for name in constraint.terms.compactMap(\.collation) {
        refuse("the collation \"\(name)\"", at: constraint.offset)
      }
    }
    for (trigger, _) in triggers where trigger.mode != .disabled {
      all += [trigger.failure].compactMap(\.self)
      if trigger.timing == .insteadOf { refuse("INSTEAD OF", at: trigger.name.offset) }
      if trigger.mode != .origin {
        refuse("ENABLE \(trigger.mode.rawValue.uppercased()) TRIGGER", at: trigger.name.offset)
      }
    }
    return all
  }
}
