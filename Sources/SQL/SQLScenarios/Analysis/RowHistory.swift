// Replays the journal of one region, to find the transactions after which an invariant first failed there.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

/// The versions of the rows that a region stored, in order.
struct RowHistory {
  struct Change {
    let at: Instant
    let key: Key
    /// The values of the register. Nil stands for the initial row.
    let before: Datum?
    let after: Datum?
    /// The call whose version the region gets for the first time. Nil for a rollback, or a merge into a version that it has.
    let call: Int64?
  }

  /// The step from a state in which an invariant held to one in which it did not.
  struct Failure {
    let changes: ArraySlice<Change>
    /// The changes before the step.
    let earlier: ArraySlice<Change>
    let result: FinalTables.QueryResult
    /// Whether every earlier state was checked.
    let isFirst: Bool
    /// If the invariant held again later, the step of its last failure.
    let lasting: ArraySlice<Change>?
  }

  /// Bounds the number of checked states times the number of rows. A longer history is sampled, and then bisected.
  private static let mostWork: Int = 4_000

  private let rows: RowDirectory
  private var changes: [Change] = []

  /// Nil if the journal does not lead to the region's final rows, as after a change of the schema or the loss of a disk.
  init?(
    of region: (id: Region.ID, registers: [Key: Datum]), _ journal: RowChanges,
    _ rows: RowDirectory, _ holders: RowHolders
  ) {
    guard rows.schemaKey == nil else { return nil }
    self.rows = rows
    let own = journal.enumerated().filter {
      $1.kind != .put && $1.kind != .delete
        || $1.region == holders.holder(of: $1.key, for: region.id)
    }
    var undone: Set<Int> = []
    for (_, change) in own {
      if change.kind == .wipe, change.region == region.id { return nil }
      if case .undo(let position) = change.kind { undone.insert(Int(position)) }
    }
    var registers: [Key: Datum] = [:]
    var tables: [Key: Int16] = [:]
    var seen: Set<SIMD2<Int64>> = []
    for (position, change) in own where !undone.contains(position) && rows.isRow(Int64(change.key))
    {
      // A row that has moved to another shard is deleted from the old one.
      guard change.kind == .put || change.kind == .delete && tables[change.key] == change.table
      else { continue }
      let value = change.kind == .put ? change.value : nil
      let writer = value.flatMap(RowImage.init)?.writer ?? 0
      let isNew = writer > 0 && seen.insert([Int64(change.key), writer]).inserted
      changes.append(
        Change(
          at: change.at, key: change.key, before: registers[change.key], after: value,
          call: isNew ? writer : nil))
      registers[change.key] = value
      tables[change.key] = change.table
    }
    guard registers == region.registers else { return nil }
  }

  /// The numbers of changes after which no transaction is half applied.
  private var boundaries: [Int] {
    var ends: [Int64: Int] = [:]
    for (index, change) in changes.enumerated() { if let call = change.call { ends[call] = index } }
    var boundaries = [0]
    var openUntil = 0
    for (index, change) in changes.enumerated() {
      openUntil = max(openUntil, change.call.flatMap { ends[$0] } ?? 0)
      let next = changes[(index + 1)...].first
      if openUntil <= index, next?.at != change.at || change.call != nil && next?.call != nil {
        boundaries.append(index + 1)
      }
    }
    return boundaries
  }

  /// Returns nil if the invariant was not seen to hold before it failed.
  func failure(of invariant: Invariant, now: Int64, seed: UInt64) throws -> Failure? {
    let boundaries = boundaries
    let tables = try FinalTables(rows, registers: [:], now: now)
    var registers: [Key: Datum] = [:]
    var position = 0
    func result(at state: Int, limit: Int = 2) throws -> FinalTables.QueryResult {
      let target = boundaries[state]
      let passed = changes[min(position, target)..<max(position, target)]
      if target > position {
        for change in passed { registers[change.key] = change.after }
      } else {
        for change in passed.reversed() { registers[change.key] = change.before }
      }
      position = target
      try tables.update(passed.map(\.key), from: registers)
      return try tables.query(invariant.sql, limit: limit, seed: seed)
    }
    func fails(at state: Int) throws -> Bool {
      try invariant.check(result(at: state).rows).validity == .violated
    }

    let last = boundaries.count - 1
    let size = rows.count + rows.database.rows.reduce(10) { $0 + $1.count }
    let interval = 1 + last * size / Self.mostWork
    let states = stride(from: 0, to: last, by: interval) + [last]
    let failed = try states.map(fails)
    let turns = states.indices.dropFirst().filter { failed[$0] && !failed[$0 - 1] }
    /// The state that ends the failing step between a checked state and the one before it.
    func bisected(_ turn: Int) throws -> Int {
      var good = states[turn - 1]
      var bad = states[turn]
      while bad - good > 1 {
        let middle = (good + bad) / 2
        if try fails(at: middle) { bad = middle } else { good = middle }
      }
      return bad
    }
    func step(to state: Int) -> ArraySlice<Change> {
      changes[boundaries[state - 1]..<boundaries[state]]
    }
    let lasting = try turns.dropFirst().last.map(bisected)
    guard let first = try turns.first.map(bisected) else { return nil }
    return Failure(
      changes: step(to: first), earlier: changes[..<boundaries[first - 1]],
      result: try result(at: first, limit: Invariant.mostRows), isFirst: interval == 1,
      lasting: lasting.map(step))
  }
}
