// Runs a SELECT: scans, groups, computes windows, sorts, removes duplicates and limits.

import SQLSyntax
import SQLTypes

struct SelectPlan: Sendable {
  /// The rows of `slots`.
  typealias State = [TableRow]

  let scan: Scan
  /// The scan's slots, and then those of the aggregates and the window functions.
  let slots: [Int]
  /// Nil if the rows are not grouped.
  let groups: [BoundExpression]?
  let aggregates: [AggregateCall]
  let having: BoundExpression?
  let windows: [WindowCall]
  /// The select list, and then the sort keys that are not in it.
  let columns: [BoundExpression]
  let visible: Int
  let sortColumns: [Int]
  let order: [SortOrder]
  let distinct: [Int]?
  let skip: BoundExpression?
  let limit: BoundExpression?
  /// The number of rows that the caller needs, such as one for `EXISTS`. The plan may produce more.
  let most: Int
  /// Whether it is a subquery whose columns PostgreSQL computes only where the outer query uses them.
  let isLazy: Bool
  let locking: RowLocking?
  /// Whether finding a row has effects, such as taking an advisory lock. The scan then stops with the last row that is fetched.
  let scansLazily: Bool
  /// Whether each row of the scan gives one row of the result, and its condition has no effects.
  let isPlain: Bool
  /// The order of the column by which the scan can divide the rows, so that a limit ends it early.
  let slicedOrder: SortOrder?
  /// Whether PostgreSQL would take its order, or its minimum and maximum, from an index.
  let isOrderedByIndex: Bool
  /// Whether it is plain, and the scan finds the committed rows in the order of the result.
  let findsRowsInOrder: Bool
  /// Whether a column is a set-returning function.
  let hasSets: Bool
  let sortedSearch: SortedSearch?
  let running: RunningGroupPlan?

  private static let mostSlicedRows: Int = 10_000

  @Sendable func run(_ frame: Frame) throws -> [TableRow] {
    var rows: [TableRow] = []
    try produce(frame, mayStop: limit != nil) {
      rows.append($0)
      return true
    }
    return rows
  }

  @Sendable func pull(_ frame: Frame, _ consume: BoundQuery.Consumer) throws {
    try produce(frame, mayStop: true, consume)
  }

  private func produce(_ frame: Frame, mayStop: Bool, _ consume: BoundQuery.Consumer) throws {
    guard let sortedSearch else { return try produce(from: nil, frame, mayStop: mayStop, consume) }
    try sortedSearch.run(frame) { try produce(from: $0, frame, mayStop: mayStop, consume) }
  }

  /// Rows are locked, and their volatile columns computed, only when they are fetched.
  ///
  /// - Parameter sortedMatches: Replaces the scan.
  private func produce(
    from sortedMatches: SortedSearch.Matches?, _ frame: Frame, mayStop: Bool,
    _ consume: BoundQuery.Consumer
  ) throws {
    let (skipped, count) = (try size(skip, frame) ?? 0, try size(limit, frame) ?? .max)
    guard count > 0 else { return }
    let (isStreaming, keys) = (
      order.isEmpty && distinct == nil && !hasSets, distinct.map { sortColumns + $0 } ?? sortColumns
    )
    if self.locking?.targets.isEmpty == false {
      try frame.session.requireWritable(by: "a SELECT that locks rows")
    }
    let notesLocks: Bool = frame.session.concurrency != nil || frame.session.log != nil
    let locking: RowLocking? = notesLocks ? locking : nil
    if let concurrency = frame.session.concurrency { try locking?.lockTables(concurrency) }
    // Volatile columns are computed after sorting, so that `nextval` numbers the rows in their order.
    let late =
      isStreaming || hasSets
      ? [] : columns.indices.filter { columns[$0].isVolatile && !keys.contains($0) }
    let locksEntries: Bool = scan.slots.contains {
      frame.searchLock(of: $0, among: scan.lockedSlots) != nil
    }
    let isLockedBySearch: Bool = if case .table? = scan.root { locksEntries } else { false }
    var position: Int = 0
    /// Returns whether more rows are wanted.
    func deliver(_ found: State, _ computed: TableRow?) throws -> Bool {
      var (state, known): (State, TableRow?) = (found, computed)
      if let locking, !isLockedBySearch {
        guard let isChanged = try locking.lock(found, of: scan, frame) else { return true }
        if isChanged { (state, known) = (frame.save(scan.slots), nil) }
      }
      position += 1
      guard position > skipped else { return true }
      if known == nil || !late.isEmpty { frame.restore(state, to: slots) }
      var row: TableRow = try known ?? project(frame, skipping: late, needing: keys)
      if !isLazy, let failure = row.firstFailure { throw failure }
      row.values.removeLast(columns.count - visible)
      for column in late { row.values[column] = try columns[column].evaluate(frame) }
      for index in state.indices {
        let origins: [TableRow.Origin] = state[index].origins
        if row.origins.isEmpty { row.origins = origins } else { row.origins += origins }
      }
      return try consume(row) && position - skipped < count
    }
    /// Returns whether more rows are wanted.
    func deliverAsFound(by scan: Scan) throws -> Bool {
      var wantsMore: Bool = true
      try scan.eachState(frame, isLazy: true) { state in
        defer { frame.restore(state, to: scan.slots) }
        wantsMore = try deliver(state, nil)
        return wantsMore
      }
      return wantsMore
    }
    if let sortedMatches, isPlain {
      return try sortedMatches {
        let state: State = frame.save(scan.slots)
        defer { frame.restore(state, to: scan.slots) }
        return try deliver(state, nil) && position - skipped < most
      }
    }
    if mayStop, scansLazily || locksEntries, isStreaming, groups == nil, windows.isEmpty {
      _ = try deliverAsFound(by: scan)
      return
    }
    if scan.root == nil, scan.condition == nil, isStreaming, groups == nil, windows.isEmpty {
      _ = try deliver([], nil)
      return
    }
    /// The state after which no more rows were wanted.
    var last: State?
    /// Returns whether more rows are wanted.
    func deliverSorted(_ states: [State]) throws -> Bool {
      let (rows, failure) = try sorted(states, late: late, keys: keys, frame)
      last = try rows.first { try !deliver($0.state, $0.row) }?.state
      guard let failure else { return last == nil }
      // With an index that gives the order, PostgreSQL never computes the rows after the limit.
      throw count == .max
        ? failure
        : SQLFailure.unsupported("an error in a row that LIMIT leaves out (\(failure.message))")
    }
    let maySlice: Bool = max(count, skipped) < Self.mostSlicedRows && frame.session.log == nil
    if maySlice, locksEntries, isPlain,
      let (walk, isDescending) = scan.walking(
        in: zip(sortColumns, order).map { (columns[$0].column, $1.isDescending) }, frame.session)
    {
      return try walk.eachSlice(
        of: skipped + count + 1, isDescending: isDescending, frame, deliverAsFound)
    }
    // A search that locks entries examines all of them if it has to sort its rows.
    if maySlice, !locksEntries, let slicedOrder {
      let isDescending: Bool = slicedOrder.isDescending
      try scan.eachSlice(of: skipped + count + 1, isDescending: isDescending, frame) {
        try deliverSorted($0.states(frame))
      }
      return try scan.noteSlices(upTo: last?.first, isDescending: isDescending, frame)
    }
    let needsSort: Bool = !isStreaming && !isOrderedByIndex
    if min(count, most) < .max, findsRowsInOrder, !locksEntries,
      let search = try LongSearch(in: scan, needsKeyOrder: !order.isEmpty, frame)
    {
      let sortKeys: [SQLType]? = needsSort ? keys.map { columns[$0].type } : nil
      return try search.run(sortingBy: sortKeys, frame) { state in
        try deliver(state, nil) && position - skipped < most
      }
    }
    let earlierWork: ExecutedWork = frame.session.work
    var states = try groups.map { try grouped(by: $0, sortedMatches, frame) } ?? scan.states(frame)
    let wanted: Int = min(skipped, states.count) + min(count, states.count)
    if needsSort, states.count > 1 {
      frame.session.work.sort(
        rows: states.count, by: keys.map { columns[$0].type }, keeping: wanted)
    } else if !needsSort, groups == nil, windows.isEmpty {
      frame.session.work.stopEarly(at: wanted, of: states.count, since: earlierWork)
    }
    if !windows.isEmpty { try addWindows(to: &states, frame) }
    guard !isStreaming else {
      for state in states where try !deliver(state, nil) { break }
      return
    }
    _ = try deliverSorted(states)
  }

  /// Returns the distinct rows in their order, and the first error of a column that is not a key.
  private func sorted(_ states: [State], late: [Int], keys: [Int], _ frame: Frame) throws
    -> (rows: [(state: State, row: TableRow)], failure: SQLFailure?)
  {
    var rows: [(state: State, row: TableRow)] = []
    rows.reserveCapacity(states.count)
    for state in states {
      frame.restore(state, to: slots)
      let row = try project(frame, skipping: late, needing: keys)
      if states.count > 1, keys.contains(where: { row.values[$0].isOpaque }) {
        try frame.session.guess()
      }
      guard hasSets else {
        rows.append((state, row))
        continue
      }
      if let failure = row.firstFailure { throw failure }
      rows += Self.expanding(row.values, columns).map { (state, TableRow($0)) }
      _ = try Builtin.limited(rows.count)
    }
    let failure = isLazy ? nil : rows.lazy.compactMap(\.row.firstFailure).first
    if !order.isEmpty {
      var sortKeys: [SQLValue] = []
      sortKeys.reserveCapacity(rows.count * order.count)
      for index in rows.indices {
        for column in sortColumns { sortKeys.append(rows[index].row.values[column]) }
      }
      rows = SortOrder.positions(sorting: sortKeys, by: order).map { rows[$0] }
    }
    if let distinct {
      var seen: Set<[SQLValue]> = []
      rows = rows.filter { _, row in seen.insert(distinct.map { row.values[$0] }).inserted }
    }
    return (rows, failure)
  }

  /// Computes the columns of the current row. An error is thrown only for a column that is needed.
  private func project(_ frame: Frame, skipping late: [Int], needing keys: [Int]) throws -> TableRow
  {
    var row = TableRow(Array(copying: .null, count: columns.count))
    for index in columns.indices where !late.contains(index) {
      do {
        row.values[index] = try columns[index].evaluate(frame)
      } catch let failure as SQLFailure where failure.kind == .error && !keys.contains(index) {
        row.failures[index] = failure
      }
    }
    return row
  }

  private func size(_ expression: BoundExpression?, _ frame: Frame) throws -> Int? {
    guard let value = try expression?.evaluate(frame), !value.isNull else { return nil }
    guard value.integer >= 0 else { throw SQLFailure("LIMIT and OFFSET must not be negative") }
    return Int(value.integer)
  }

  /// Returns one row for each element of the set-returning columns. Shorter sets are padded with NULL.
  static func expanding(_ values: [SQLValue], _ columns: [BoundExpression]) -> [[SQLValue]] {
    let sets: [(column: Int, elements: [SQLValue])] =
      columns.indices.filter { columns[$0].isSet }.map { ($0, values[$0].list) }
    return (0..<(sets.map(\.elements.count).max() ?? 1)).map { row in
      var own: [SQLValue] = values
      for (column, elements) in sets { own[column] = row < elements.count ? elements[row] : .null }
      return own
    }
  }

  /// Returns the positions of the states with equal keys, in the order of each key's first appearance.
  private func partitions(of states: [State], by keys: [BoundExpression], _ frame: Frame) throws
    -> [[Int]]
  {
    var (positions, partitions): ([[SQLValue]: Int], [[Int]]) = ([:], [])
    for (index, state) in states.enumerated() {
      frame.restore(state, to: slots)
      let key = try frame.values(of: keys)
      if positions[key] == nil {
        if key.contains(where: \.isOpaque) { try frame.session.guess() }
        positions[key] = partitions.count
        partitions.append([])
      }
      partitions[positions[key, default: 0]].append(index)
    }
    return partitions
  }

  /// Returns a state for each group, in the order of first appearance. Only the first row of a
  /// group and the arguments of its aggregates are kept during the scan.
  ///
  /// - Parameter sortedMatches: If set, its first row decides the aggregate.
  private func grouped(
    by keys: [BoundExpression], _ sortedMatches: SortedSearch.Matches?, _ frame: Frame
  ) throws -> [State] {
    if let values = running?.values(frame) {
      let state: State = frame.save(scan.slots) + [TableRow(values)]
      frame.restore(state, to: slots)
      return try frame.satisfies(having) ? [state] : []
    }
    let earlierWork: ExecutedWork = frame.session.work
    var rowCount: Int = 0
    var groups: [(first: State, origins: [TableRow.Origin], inputs: [AggregateCall.Input])] = []
    var positions: [[SQLValue]: Int] = [:]
    var last: (key: [SQLValue], index: Int) = ([], 0)
    let noInputs: [AggregateCall.Input] = aggregates.map { _ in AggregateCall.Input() }
    let (scanned, aggregates, needsAllRows) = (scan.slots, aggregates, sortedMatches == nil)
    /// Returns whether more rows are needed.
    func addMatch() throws -> Bool {
      rowCount += 1
      let key: [SQLValue] = keys.isEmpty ? [] : try frame.values(of: keys)
      // The rows of a group often follow each other.
      let isKnown: Bool = keys.isEmpty || key == last.key
      let index: Int = isKnown ? last.index : positions[key] ?? groups.count
      last = (key, index)
      if index == groups.count {
        if key.contains(where: \.isOpaque) { try frame.session.guess() }
        if !keys.isEmpty { positions[key] = index }
        groups.append((frame.save(scanned), [], noInputs))
      } else {
        for slot in scanned where !frame.rows[slot].origins.isEmpty {
          groups[index].origins += frame.rows[slot].origins
        }
      }
      for call in aggregates.indices {
        try aggregates[call].addRow(of: frame, to: &groups[index].inputs[call])
      }
      return needsAllRows
    }
    try sortedMatches?(addMatch) ?? scan.eachMatch(frame, isLazy: false, addMatch)
    if !keys.isEmpty { frame.session.work.steps += rowCount }
    if isOrderedByIndex { frame.session.work.stopEarly(at: 1, of: rowCount, since: earlierWork) }
    if rowCount >= RunningGroups.leastRows, groups.count == 1 {
      running?.start(frame) { groups[0].first[scan.slots.firstIndex(of: $0) ?? 0] }
    }
    if keys.isEmpty, groups.isEmpty {
      groups = [(scan.slots.map { _ in TableRow([]) }, [], noInputs)]
    }
    return try groups.compactMap { first, origins, inputs in
      let values = try zip(aggregates, inputs).map { try $0.value(of: $1, frame) }
      let state = first + [TableRow(values, origins: origins)]
      frame.restore(state, to: slots)
      return try frame.satisfies(having) ? state : nil
    }
  }

  private func addWindows(to states: inout [State], _ frame: Frame) throws {
    var values: [[SQLValue]] = states.map { _ in [] }
    for window in windows {
      frame.session.work.sort(rows: states.count, by: [SQLType(.bigint)], keeping: states.count)
      for partition in try partitions(of: states, by: window.partition, frame) {
        for (index, value) in zip(
          partition, try window.values(for: partition.map { states[$0] }, slots, frame))
        {
          values[index].append(value)
        }
      }
    }
    for index in states.indices {
      states[index] += (groups == nil ? [TableRow([])] : []) + [TableRow(values[index])]
    }
  }
}

extension TableRow {
  fileprivate var firstFailure: SQLFailure? {
    failures.isEmpty ? nil : failures.min { $0.key < $1.key }?.value
  }
}
