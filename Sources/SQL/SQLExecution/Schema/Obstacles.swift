// The parts of a declared schema that the executor would not treat as PostgreSQL does.

import SQLSchema
import SQLSyntax

extension DeclaredSchema {
  /// The one that comes first in the text.
  var firstObstacle: SQLFailure? {
    let ofPartitions: [SQLFailure] = tables.flatMap(partitionObstacles)
    let all: [SQLFailure] = caveats.obstacles + tables.flatMap(\.obstacles) + ofPartitions
    return (all + [seeds.obstacle].compactMap(\.self)).min { $0.offset ?? 0 < $1.offset ?? 0 }
  }

  func partitionObstacles(of table: DeclaredTable) -> [SQLFailure] {
    [table.partitionFailure].compactMap(\.self)
      + (table.partitionOf == nil ? [] : differences(of: table))
  }

  /// All partitions are modeled as their root, so none can have a constraint or a trigger that the root lacks.
  private func differences(of partition: DeclaredTable) -> [SQLFailure] {
    let parent: DeclaredTable = root(of: partition)
    func signature(_ constraint: Syntax.Constraint) -> [String?] {
      guard constraint.kind != .check else { return [constraint.name] }
      return [constraint.kind.rawValue, constraint.reference?.table.text]
        + constraint.expressions.map { $0.columnName ?? text(of: $0) }
    }
    let shared: [[String?]] = parent.constraints.map(signature)
    // `PARTITION OF` copies the parent's definitions, with their earlier offsets.
    let constraints: [Int] = partition.constraints.filter {
      $0.kind != .index && $0.offset > partition.offset && !shared.contains(signature($0))
    }.map(\.offset)
    let columns: [Int] = partition.columns.filter { column in
      column.isNotNull && column.name.offset > partition.offset
        && parent.column(column.name.last).map { parent.columns[$0].isNotNull } == false
    }.map(\.name.offset)
    return (constraints + columns + partition.triggers.map(\.syntax.name.offset)).map {
      .unsupported("a constraint or a trigger of one partition", at: $0)
    }
  }
}

extension [Syntax.Caveat] {
  fileprivate var obstacles: [SQLFailure] {
    filter { $0.effect != .none && $0.effect != .translation }.map(\.failure)
  }
}

extension DeclaredTable {
  fileprivate var obstacles: [SQLFailure] {
    var all: [SQLFailure] = caveats.obstacles
    func refuse(_ feature: String, at offset: Int) { all.append(.unsupported(feature, at: offset)) }
    if columns.isEmpty { refuse("a table without columns", at: offset) }
    if let uncheckedForeignKeys { refuse("DISABLE TRIGGER ALL", at: uncheckedForeignKeys) }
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
    }
    return all
  }
}
