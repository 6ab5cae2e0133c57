// Computes aggregates and window functions over the rows of a group.

import SQLSyntax
import SQLTypes

final class AggregateCall: Sendable {
  let overload: Overload
  let arguments: [BoundExpression]
  let isDistinct: Bool
  let sortKeys: [BoundExpression]
  let order: [SortOrder]
  let filter: BoundExpression?

  init(
    overload: Overload, arguments: [BoundExpression], isDistinct: Bool, sortKeys: [BoundExpression],
    order: [SortOrder], filter: BoundExpression?
  ) {
    (self.overload, self.arguments, self.isDistinct) = (overload, arguments, isDistinct)
    (self.sortKeys, self.order, self.filter) = (sortKeys, order, filter)
  }

  /// The arguments of the rows that count, one row after another, and their sort keys.
  struct Input {
    fileprivate var values: [SQLValue] = []
    fileprivate var keys: [[SQLValue]] = []
  }

  /// Adds the frame's current row, unless the filter or a NULL excludes it.
  func addRow(of frame: Frame, to input: inout Input) throws {
    try frame.session.countStep()
    if filter != nil, try !frame.satisfies(filter) { return }
    let start: Int = input.values.count
    for index in arguments.indices { input.values.append(try arguments[index].evaluate(frame)) }
    if input.values[start].isNull, !overload.builtin.traits.contains(.takesNull) {
      input.values.removeSubrange(start...)
    } else if !sortKeys.isEmpty {
      input.keys.append(try frame.values(of: sortKeys))
    }
  }

  /// The previous row's window: the positions of its rows, their arguments, and the result.
  struct Window {
    fileprivate var rows: Range<Int> = 0..<0
    fileprivate var input: Input = Input()
    fileprivate var value: SQLValue?
  }

  /// Returns the value over some of a partition's states. A window that only grows keeps its input.
  func value(
    over rows: Range<Int>, of states: [SelectPlan.State], after window: inout Window,
    _ slots: [Int], _ frame: Frame
  ) throws -> SQLValue {
    if rows == window.rows, let value = window.value { return value }
    if rows.lowerBound != window.rows.lowerBound || rows.upperBound < window.rows.upperBound {
      window = Window(rows: rows.prefix(0))
    }
    for state in states[window.rows.upperBound..<rows.upperBound] {
      frame.restore(state, to: slots)
      try addRow(of: frame, to: &window.input)
    }
    let value: SQLValue = try value(of: window.input, frame)
    if overload.builtin.traits.contains(.resumes), !isDistinct, order.isEmpty, !value.isNull {
      window.input.values = [value]
    }
    (window.rows, window.value) = (rows, value)
    return value
  }

  func value(of input: Input, _ frame: Frame) throws -> SQLValue {
    func result(of columns: [SQLValue]) throws -> SQLValue {
      try overload.builtin.body(
        Builtin.Arguments(columns, kinds: overload.arguments, in: frame.session))
    }
    let isOpaque: Bool =
      (isDistinct || overload.builtin.name != "count") && input.values.contains(where: \.isOpaque)
    let width: Int = arguments.count
    if width == 1, !isOpaque, !isDistinct, order.isEmpty {
      return try result(of: [.list(input.values)])
    }
    var rows: [(values: [SQLValue], keys: [SQLValue])] = (0..<input.values.count / width).map {
      (Array(input.values[$0 * width..<($0 + 1) * width]), sortKeys.isEmpty ? [] : input.keys[$0])
    }
    if isOpaque {
      return try frame.session.opaqueResult(
        of: overload.builtin.name, rows.map { .list($0.values) }, as: overload.result)
    }
    if isDistinct {
      var seen: Set<[SQLValue]> = []
      rows = rows.filter { seen.insert($0.values).inserted }.sorted {
        SQLValue.list($0.values).compare(.list($1.values)) < 0
      }
    }
    if !order.isEmpty { rows.sort { SortOrder.precedes($0.keys, $1.keys, by: order) } }
    return try result(of: arguments.indices.map { column in .list(rows.map { $0.values[column] }) })
  }
}

struct WindowCall: Sendable {
  enum Function: Sendable {
    case rowNumber, rank, denseRank
    /// `ntile`, with its number of buckets.
    case tile(BoundExpression)
    case neighbour(BoundExpression, distance: Int, otherwise: BoundExpression)
    case end(BoundExpression, isLast: Bool)
    case aggregate(AggregateCall)
  }

  let function: Function
  let partition: [BoundExpression]
  let sortKeys: [BoundExpression]
  let order: [SortOrder]
  let extent: Syntax.WindowFrame

  /// Divides rows into buckets of equal size. The first buckets get one more row each, if some are left over.
  private static func bucket(of row: Int, among rows: Int, _ buckets: SQLValue) throws -> SQLValue {
    guard !buckets.isNull else { return .null }
    guard buckets.integer > 0 else {
      throw SQLFailure("argument of ntile must be greater than zero")
    }
    let (size, largerBuckets): (Int, Int) = rows.quotientAndRemainder(
      dividingBy: Int(buckets.integer))
    let rowsInLarger: Int = largerBuckets * (size + 1)
    if row < rowsInLarger { return .integer(Int64(1 + row / (size + 1))) }
    return .integer(Int64(1 + largerBuckets + (row - rowsInLarger) / size))
  }

  /// Returns the function's value for each row of one partition.
  func values(for states: [SelectPlan.State], _ slots: [Int], _ frame: Frame) throws -> [SQLValue] {
    let keys = try states.map { state in
      frame.restore(state, to: slots)
      return try frame.values(of: sortKeys)
    }
    let positions = states.indices.sorted { SortOrder.precedes(keys[$0], keys[$1], by: order) }
    let sorted = positions.map { states[$0] }
    var results = states.map { _ in SQLValue.null }
    var (start, peerGroups) = (0, 0)
    var window: AggregateCall.Window = AggregateCall.Window()
    while start < sorted.count {
      let end =
        positions[start...].firstIndex { keys[$0] != keys[positions[start]] } ?? sorted.count
      peerGroups += 1
      for index in start..<end {
        let rows = self.rows(
          around: extent.countsRows ? index..<index + 1 : start..<end, of: sorted.count)
        var result = SQLValue.null
        switch function {
        case .rowNumber: result = .integer(Int64(index + 1))
        case .rank: result = .integer(Int64(start + 1))
        case .denseRank: result = .integer(Int64(peerGroups))
        case .tile(let buckets):
          frame.restore(sorted[0], to: slots)
          result = try Self.bucket(of: index, among: sorted.count, try buckets.evaluate(frame))
        case .aggregate(let call):
          result = try call.value(over: rows, of: sorted, after: &window, slots, frame)
        case .end(let value, let isLast):
          guard let row = isLast ? rows.last : rows.first else { break }
          frame.restore(sorted[row], to: slots)
          result = try value.evaluate(frame)
        case .neighbour(let value, let distance, let otherwise):
          let exists = sorted.indices.contains(index + distance)
          frame.restore(sorted[exists ? index + distance : index], to: slots)
          result = try (exists ? value : otherwise).evaluate(frame)
        }
        results[positions[index]] = result
      }
      start = end
    }
    return results
  }

  private func rows(around current: Range<Int>, of count: Int) -> Range<Int> {
    let first: Int = extent.first.map { current.lowerBound + $0 } ?? -Int(Int32.max)
    let end: Int = extent.last.map { current.upperBound + $0 } ?? .max
    return (first..<end).clamped(to: 0..<count)
  }
}
