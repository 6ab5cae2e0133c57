// Reads the rows of FROM with nested loops.

import SQLTypes

/// A FROM clause with its WHERE clause.
struct Scan: Sendable {
  indirect enum Node: Sendable {
    case table(TableScan)
    /// A table that joins a later query. If its own search is long, it is searched for that query's values instead.
    case joinedTable(own: TableScan, byValues: TableScan)
    case query(QuerySource, slot: Int, Reuse)
    /// The rows of a table or a query are read once, and the keys find those that join with the
    /// current ones. The frame has the rows and their positions under `index`.
    case indexed(Node, slot: Int, index: Int, [JoinKey])
    /// An outer join has the slots of its right side, with their numbers of columns.
    case join(Node, Node, BoundExpression?, padding: [(slot: Int, width: Int)]?)
    /// The left join, and the right join, of which only the rows without a match count.
    case fullJoin(Node, Node)

    /// Whether its first source is a query whose rows should be fetched one at a time.
    var isLazy: Bool {
      switch self {
      case .query(let query, _, _): query.pull != nil
      case .indexed(let first, _, _, _), .join(let first, _, _, _): first.isLazy
      case .table, .joinedTable, .fullJoin: false
      }
    }

    /// The slots under which the frame holds rows that are valid for only one scan.
    var transientSlots: [Int] {
      switch self {
      case .table, .joinedTable: []
      case .query(_, let slot, let reuse): reuse == .withinScan ? [slot] : []
      case .indexed(let source, _, let index, _):
        source.transientSlots.flatMap { [$0, index] }
      case .join(let left, let right, _, _), .fullJoin(let left, let right):
        left.transientSlots + right.transientSlots
      }
    }
  }

  /// The parts of a `BoundQuery` that run it.
  final class QuerySource: Sendable {
    let run: @Sendable (Frame) throws -> [TableRow]
    let pull: (@Sendable (Frame, BoundQuery.Consumer) throws -> Void)?

    init(_ query: BoundQuery) { (run, pull) = (query.run, query.pull) }
  }

  /// For how long the rows of a query in FROM stay the same.
  enum Reuse: Sendable { case never, withinScan, withinStatement }

  /// Nil without FROM.
  var root: Node?
  let condition: BoundExpression?
  let slots: [Int]
  /// See `Node.transientSlots`.
  let transientSlots: [Int]
  /// The slots whose rows the statement locks. It reads the version that it has locked, which may be newer than the one found here.
  var lockedSlots: [LockedSlot] = []
  /// The conditions `IN (query)` and `EXISTS`, which PostgreSQL runs as joins.
  var semiJoins: [BoundExpression.Match] = []
  /// The `WHERE`, as a log names it.
  var search: Condition?

  private struct Enough: Error {}

  /// Returns the rows of the slots, for each combination that satisfies the condition.
  func states(_ frame: Frame) throws -> [[TableRow]] {
    var states: [[TableRow]] = []
    try eachState(frame, isLazy: false) {
      states.append($0)
      return true
    }
    return states
  }

  /// Calls `body` with each of them, until it returns false.
  ///
  /// - Parameter isLazy: Whether the first source produces only the rows that are needed.
  func eachState(_ frame: Frame, isLazy: Bool, _ body: ([TableRow]) throws -> Bool) throws {
    try eachMatch(frame, isLazy: isLazy) { [slots] in try body(frame.save(slots)) }
  }

  /// Calls `body` while the frame holds each of them, until it returns false.
  func eachMatch(_ frame: Frame, isLazy: Bool, _ body: () throws -> Bool) throws {
    var rows: Int = 0
    defer { if let log = frame.session.log, let search { log.note(search, rows: rows) } }
    guard let root else {
      guard try frame.satisfies(condition) else { return }
      rows = 1
      _ = try body()
      return
    }
    if frame.session.loneQuery != nil, condition?.constant?.isTrue == false { return }
    for slot in transientSlots { (frame.cache[slot], frame.positions[slot]) = (nil, nil) }
    // A closure that used `self` would copy the whole scan.
    let (test, locks): (BoundExpression.Evaluation?, Bool) = (
      condition?.evaluate, !lockedSlots.isEmpty
    )
    do {
      try Self.each(root, frame, locking: lockedSlots, isLazy: isLazy) {
        guard try test?(frame).isTrue != false else { return }
        rows += 1
        if locks { frame.lockableRows += 1 }
        guard try body() else { throw Enough() }
      }
    } catch is Enough {}
  }

  /// Tests the frame's rows again, after one was replaced by its newest version. No other combination of rows is tried.
  ///
  /// - Parameter found: The rows that matched before.
  func stillMatches(_ frame: Frame, after found: [TableRow]) throws -> Bool {
    let newest: [TableRow] = frame.save(slots)
    for match in semiJoins {
      frame.restore(found, to: slots)
      let test: (Frame) throws -> Bool = try match(frame)
      frame.restore(newest, to: slots)
      guard try test(frame) else { return false }
    }
    return try matches(frame)
  }

  /// Whether the frame's rows satisfy the joins and the condition.
  func matches(_ frame: Frame) throws -> Bool {
    func joins(_ node: Node?) throws -> Bool {
      guard case .join(let left, let right, let condition, let padding)? = node else { return true }
      guard try joins(left) else { return false }
      if try padding?.allSatisfy({ frame.rows[$0.slot].isPadding }) == true
        || joins(right) && frame.satisfies(condition)
      {
        return true
      }
      Self.pad(padding ?? [], frame)
      return padding != nil
    }
    return try joins(root) && frame.satisfies(condition)
  }

  private static func pad(_ slots: [(slot: Int, width: Int)], _ frame: Frame) {
    for (slot, width) in slots {
      frame.rows[slot] = TableRow(Array(repeating: .null, count: width))
      frame.rows[slot].isPadding = true
    }
  }

  private static func each(
    _ node: Node, _ frame: Frame, locking lockedSlots: [LockedSlot], skipsMatches: Bool = false,
    isLazy: Bool = false, _ body: () throws -> Void
  ) throws {
    func visit(_ row: TableRow, in slot: Int) throws {
      try frame.session.countStep()
      frame.rows[slot] = row
      try body()
    }
    switch node {
    case .query(let query, let slot, _) where isLazy && query.pull != nil:
      try query.pull?(frame) { row in
        do { try visit(row, in: slot) } catch is Enough { return false }
        return true
      }
    case .query(let query, let slot, let reuse):
      let rows: [TableRow] =
        try reuse == .never ? query.run(frame) : frame.cached(slot) { try query.run(frame) }
      for row in rows { try visit(row, in: slot) }
    case .indexed(let source, _, _, _) where isLazy && source.isLazy:
      try each(source, frame, locking: lockedSlots, isLazy: true, body)
    case .indexed(let source, let slot, let index, let keys):
      for row in try rows(of: source, in: slot, index: index, matching: keys, frame) {
        try visit(row, in: slot)
      }
    case .table(let table): try table.each(frame, locking: lockedSlots, body)
    case .joinedTable(let own, let byValues):
      let isLong: Bool = try frame.session.entryLocks == nil && own.longSearch(frame) != nil
      try (isLong ? byValues : own).each(frame, locking: lockedSlots, body)
    case .fullJoin(let left, let right):
      try each(left, frame, locking: lockedSlots, body)
      try each(right, frame, locking: lockedSlots, skipsMatches: true, body)
    case .join(let left, let right, let condition, let padding):
      try eachPair(
        of: (left, right), on: condition?.evaluate, padding: padding, frame, locking: lockedSlots,
        skipsMatches: skipsMatches, isLazy: isLazy, body)
    }
  }

  /// Runs a join. It is not optimized, because the compiler would make a copy of `each` for every
  /// nesting of its closures.
  @_optimize(none) private static func eachPair(
    of sides: (left: Node, right: Node), on condition: BoundExpression.Evaluation?,
    padding: [(slot: Int, width: Int)]?, _ frame: Frame, locking lockedSlots: [LockedSlot],
    skipsMatches: Bool, isLazy: Bool, _ body: () throws -> Void
  ) throws {
    try each(sides.left, frame, locking: lockedSlots, isLazy: isLazy) {
      var isMatched = false
      try each(sides.right, frame, locking: lockedSlots) {
        if let condition, try !condition(frame).isTrue { return }
        isMatched = true
        if !skipsMatches { try body() }
      }
      guard !isMatched, let padding else { return }
      Self.pad(padding, frame)
      try body()
    }
  }

  /// Returns at least those rows of a source whose keys are equal to the current rows' values.
  private static func rows(
    of source: Node, in slot: Int, index: Int, matching keys: [JoinKey], _ frame: Frame
  ) throws -> [TableRow] {
    let rows: [TableRow] = try frame.cached(index) {
      var all: [TableRow] = []
      try each(source, frame, locking: []) { all.append(frame.rows[slot]) }
      return all
    }
    let positions: [SQLValue: [Int]]? = frame.positions(index, of: rows) { row in
      frame.rows[slot] = row
      return try keys.map { try $0.term(frame) }
    }
    guard let positions, let values = try? keys.map({ try $0.value(frame) }),
      !values.contains(where: \.isOpaque)
    else { return rows }
    return positions[.list(values)]?.map { rows[$0] } ?? []
  }
}
