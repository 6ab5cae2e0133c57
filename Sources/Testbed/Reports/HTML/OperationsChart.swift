// Every operation of a history on a time axis, a lane for each that was under way at once, by region; behind them the faults, and
// above each region when it took itself for the primary. operations.js draws the data that this file encodes.

import Analysis
import Foundation
import Histories
import Simulation

/// A history's operations for the page's script.
struct OperationsChart {
  static let assets = ["operations.css", "operations.js"]

  private let history: History
  private let rows: [Int]
  /// The tick from which people count, and how many ticks are drawn.
  private let start: Int64
  private let span: Int64
  /// 1 if nobody knows: then seconds are ticks.
  private let ticksPerSecond: Double
  private let regions: [String]
  /// What happened to them, in seconds from the start.
  private var faults: [(from: Double, until: Double, text: String)] = []
  private var periods: [PrimaryPeriod] = []
  /// Operations that stand out, and why.
  private let marked: Set<Int>
  private let mark: String

  /// What clients asked in a run, after all that came before the load.
  init(_ run: Run) {
    self.init(
      run.history, from: run.start.nanoseconds, to: run.loadEnded.nanoseconds,
      regions: run.topology.regions,
      marked: run.measures.data.losses.map(\.row), "lost write")
    faults = run.faults.enumerated().map {
      (($1.at - .zero).seconds, ($1.until - .zero).seconds, run.description(ofFault: $0))
    }
    periods = run.primaryPeriods(until: Duration(nanoseconds: span))
  }

  /// A history from anywhere; nil if it does not say when things happened.
  ///
  /// - Parameter witness: The operations that show what is wrong.
  init?(_ history: History, witness: [Int]) {
    guard history.evidence.contains(.realTime), let start = history.calls.min() else { return nil }
    let isOfRegions = !history.regionNames.isEmpty
    self.init(
      history, from: start, regions: isOfRegions ? history.regionNames : ["all clients"],
      marked: witness, "counterexample")
  }

  private init(
    _ history: History, from start: Int64, to stop: Int64 = .max, regions: [String], marked: [Int],
    _ mark: String
  ) {
    self.history = history
    self.start = start
    self.regions = regions
    self.marked = Set(marked)
    self.mark = mark
    ticksPerSecond = Double(max(1, history.ticksPerSecond))
    rows = (0..<history.count).filter {
      !history.finals[$0] && history.calls[$0] >= start && history.calls[$0] < stop
    }
    let last = rows.map { Self.end(of: $0, in: history) }.max() ?? start
    // At least a millisecond.
    span = max(last - start, history.ticksPerSecond / 1_000, 1)
  }

  /// When an operation ends in the picture: one without an answer is drawn where it begins.
  private static func end(of row: Int, in history: History) -> Int64 {
    history.returns[row] == History.never ? history.calls[row] : history.returns[row]
  }

  private func seconds(_ ticks: Int64) -> Double { Double(ticks) / ticksPerSecond }

  /// The chart with its data.
  var figure: Markup {
    let name = "\(rows.count) operations by region over time, \(marked.count) marked as \(mark)"
    var keys = [("read", "read"), ("write", "write"), ("lost", mark), ("fail", "failed")]
    keys.append(("info", "timed out"))
    if !faults.isEmpty { keys.append(("fault", "fault")) }
    if !periods.isEmpty { keys.append(("primary", "primary")) }
    let legend = keys.map { style, label -> Markup in "<li class=\"\(style)\">\(label)</li>" }
    // A script element is not parsed for entities, so JSON's own escape keeps tags out of it.
    let json = Markup(trusted: data.line.replacingScalars { $0 == "<" ? "\\u003c" : nil })
    return """
      <figure class="chart">
      <figcaption>Operations. Each bar is one operation from request to response. \
      Drag to pan. Press + or - to zoom, and 0 to reset.</figcaption>
      <div class="tools"><button type="button" data-do="+">Zoom in</button>
      <button type="button" data-do="-">Zoom out</button>
      <button type="button" data-do="0">Reset</button></div>
      <canvas tabindex="0" role="img" aria-label="\(name)"></canvas>
      <ul class="keys">\(legend)</ul>
      <output></output>
      <script type="application/json">\(json)</script>
      </figure>
      """
  }

  private var data: JSON {
    let (lanes, counts) = packed
    let (columns, names) = columns(lanes)
    return .object([
      ("span", .number(seconds(span))), ("hasSeconds", .bool(history.ticksPerSecond > 0)),
      ("regions", .array(regions.map { .string($0) })),
      ("lanes", .array(counts.map { .integer(Int64($0)) })),
      ("functions", .array(Function.allCases.map { .string($0.name) })),
      ("mark", .string(mark)),
      (
        "faults",
        .array(faults.map { .array([.number($0.from), .number($0.until), .string($0.text)]) })
      ),
      (
        "primaries",
        .array(
          periods.map {
            .array([
              .integer(Int64($0.region.index)), .number($0.from.seconds), .number($0.until.seconds),
            ])
          })
      ),
      ("keys", .array(history.keyNames.map { .string($0) })),
      ("values", .array(names.map { .string($0) })), ("count", .integer(Int64(rows.count))),
      ("columns", .string(columns.base64EncodedString())),
    ])
  }

  private func region(of row: Int) -> Int { min(Int(history.regions[row]), regions.count - 1) }

  /// The lane of each row within its region: the first that is free; and how many lanes each region has.
  private var packed: (lanes: [UInt16], counts: [Int]) {
    var free = [[Int64]](repeating: [], count: regions.count)
    let lanes = rows.map { row -> UInt16 in
      let region = region(of: row)
      let end = Self.end(of: row, in: history)
      if let lane = free[region].firstIndex(where: { $0 <= history.calls[row] }) {
        free[region][lane] = end
        return UInt16(truncatingIfNeeded: lane)
      }
      free[region].append(end)
      return UInt16(truncatingIfNeeded: free[region].count - 1)
    }
    return (lanes, free.map(\.count))
  }

  /// Columns one after another, little-endian: call and length as shares of the span in 2^32 parts, key, value, lane, region,
  /// function, and how it ended: 0 ok, 1 failed, 2 no answer, 3 marked. A value that is no small integer is the least number
  /// and its place among names; without a key or a value there is the least number itself.
  private func columns(_ lanes: [UInt16]) -> (Data, names: [String]) {
    let whole = Double(span)
    func share(_ ticks: Int64) -> UInt32 {
      UInt32(max(0, min(4_294_967_295, Double(ticks) / whole * 4_294_967_295)))
    }
    var data = Data(capacity: rows.count * 21)
    func append<Number: FixedWidthInteger>(_ number: Number) {
      withUnsafeBytes(of: number.littleEndian) { data.append(contentsOf: $0) }
    }
    var names: [String] = []
    var places: [ValueID: Int32] = [:]
    func short(_ value: ValueID) -> Int32 {
      if let small = Int32(exactly: value.code), small > -1_000_000_000 { return small }
      if let known = places[value] { return known }
      names.append(history.name(ofValue: value))
      let place = Int32.min + Int32(names.count)
      places[value] = place
      return place
    }
    for row in rows { append(share(history.calls[row] - start)) }
    for row in rows {
      append(share(Self.end(of: row, in: history) - history.calls[row]))
    }
    for row in rows { append(history.shapes[row] == .steps ? Int32.min : history.keys[row]) }
    for row in rows {
      append(history.shapes[row] == .scalar ? short(history.values[row]) : Int32.min)
    }
    for lane in lanes { append(lane) }
    for row in rows { append(UInt8(region(of: row))) }
    for row in rows { append(history.functions[row].rawValue) }
    for row in rows {
      let end: UInt8 =
        switch history.completions[row] {
        case _ where marked.contains(row): 3
        case .ok: 0
        case .fail: 1
        case .info: 2
        }
      append(end)
    }
    return (data, names)
  }
}
