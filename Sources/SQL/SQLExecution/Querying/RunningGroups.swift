// Holds the aggregates of large groups, such as the sum of a busy account's entries. A query that runs
// in state after state then reads only the rows that have changed since its last run.

import SQLTypes

/// The large groups that some queries have met, and the changes since then.
package final class RunningGroups {
  /// A row that has come, or that has gone if `sign` is -1.
  typealias Change = (row: [SQLValue], sign: Int)

  final class Group {
    /// It is retained, so that no other plan gets its identity.
    let plan: RunningGroupPlan
    /// A row that it has had. It has the values by which the rows are grouped.
    let sample: [SQLValue]
    var aggregates: [RunningAggregate]
    var rowCount: Int = 0
    /// For each table of the plan, the number of its changes that the group has seen.
    var positions: [Int]

    init(
      _ plan: RunningGroupPlan, sample: [SQLValue], _ kinds: [RunningAggregate.Kind],
      positions: [Int]
    ) {
      (self.plan, self.sample, self.positions) = (plan, sample, positions)
      aggregates = kinds.map(RunningAggregate.init)
    }
  }

  struct Key: Hashable {
    let plan: ObjectIdentifier
    let inputs: [SQLValue]
  }

  /// A smaller group is cheaper to read again.
  static let leastRows: Int = 256
  /// At this number of changes or of groups, all are forgotten.
  private static let capacity: Int = 20_000

  var groups: [Key: Group] = [:]
  /// The changes of each table that a group depends on.
  private var changes: [Int: [Change]] = [:]

  package init() {}

  /// Adds a row to a table, or removes it if `sign` is -1. Call it for every change.
  package func add(_ row: @autoclosure () throws -> [SQLValue], of table: Int, sign: Int) {
    guard let count = changes[table]?.count else { return }
    // A query that reads the row reports its error.
    guard max(count, groups.count) < Self.capacity, let values = try? row() else {
      return (groups, changes) = ([:], [:])
    }
    changes[table]?.append((values, sign))
  }

  /// Records a table's changes from now on, and returns the number of those so far.
  func follow(_ table: Int) -> Int {
    if changes[table] == nil { changes[table] = [] }
    return changes[table]?.count ?? 0
  }

  func changes(of table: Int, from position: Int) -> ArraySlice<Change> {
    changes[table, default: []][position...]
  }
}
