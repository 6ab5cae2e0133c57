// What the regions that are left hold while others are down, as if it had been read at the end: so the checker of lost
// writes tells what would be gone if those never came back. The run itself gives everything back before its final reads.
//
// Of registers that tells only what nobody has written over since. Where regions number their updates, and their databases
// have the views `updates` (origin, sequence, key, value) and `updates_seen` (origin, sequence), the updates tell more:
// those of a lost region that no other one includes.

import Checking
import Histories
import Simulation
import Storage

/// What all regions that are up hold, together.
struct SurvivingCopies {
  /// An update that no region has which is left.
  private struct Update: Hashable {
    let region: Region.ID
    let key: Key
    let value: Value
  }

  private let at: Instant
  /// By key: a register's values, and the elements of a set or a list.
  private var items: [Key: Set<Value>] = [:]
  private var elements: [Key: Set<Value>] = [:]
  /// In the order of their numbers; nil if regions do not number them.
  private var lost: [Update]?

  /// - Parameters:
  ///   - left: The databases of the regions that are up.
  ///   - gone: Those of the others.
  ///   - strategy: Whose they are.
  init(
    _ left: [SQLiteStore], gone: [(region: Region.ID, database: SQLiteStore)],
    of strategy: any Strategy, in topology: Topology, at now: Instant
  ) throws {
    at = now
    let views = strategy.schema(in: topology).views.map(\.name)
    func rows(of view: String, in database: SQLiteStore) throws -> [String: [String]] {
      guard views.contains(view) else { return [:] }
      return try RegionViews.rows(of: view, in: database, of: type(of: strategy).name)
    }
    if Self.tellUpdates(of: strategy, in: topology) {
      lost = try gone.flatMap { region, database -> [Update] in
        let origin = "\(region.raw)"
        let seen = try left.compactMap {
          try rows(of: "updates_seen", in: $0)[origin]?.first.flatMap(Int64.init)
        }.max()
        return try rows(of: "updates", in: database)[origin, default: []].compactMap {
          let columns = $0.split(separator: " ").compactMap { Int64($0) }
          guard columns.count == 3, columns[0] > seen ?? 0, let key = Key(exactly: columns[1])
          else { return nil }
          return Update(region: region, key: key, value: columns[2])
        }
      }
      return
    }
    for database in left {
      func add(_ view: String, to values: inout [Key: Set<Value>]) throws {
        for (key, rows) in try rows(of: view, in: database) {
          guard let key = Key(key) else { continue }
          // A list's elements have their places behind them.
          values[key, default: []].formUnion(rows.compactMap { Value($0.prefix { $0 != " " }) })
        }
      }
      try add("items", to: &items)
      try add("elements", to: &elements)
      try add("list_elements", to: &elements)
    }
  }

  /// Whether it tells of every update that is lost, written over or not.
  static func tellUpdates(of strategy: any Strategy, in topology: Topology) -> Bool {
    let views = strategy.schema(in: topology).views.map(\.name)
    return views.contains("updates") && views.contains("updates_seen")
  }

  /// The acknowledged writes, by row, that no region has which is left.
  func orphans(in history: History, _ facts: Facts) -> [Int] {
    lost.map { rows(of: $0, in: history) } ?? missing(in: history, facts)
  }

  /// The acknowledged ones among the operations that made these updates: of equal ones the last.
  private func rows(of updates: [Update], in history: History) -> [Int] {
    let regions = Set(updates.map(\.region))
    var authors: [Update: [Int]] = [:]
    for row in 0..<history.count where history.completions[row] != .fail {
      let region = Region.ID(Int(history.regions[row]))
      guard regions.contains(region), let key = history.keyWritten(by: row) else { continue }
      let update = Update(region: region, key: key, value: history.values[row].code)
      authors[update, default: []].append(row)
    }
    return updates.reversed().compactMap { authors[$0]?.popLast() }
      .filter { history.completions[$0] == .ok }.sorted()
  }

  /// What the checker of lost writes misses in what is left.
  private func missing(in history: History, _ facts: Facts) -> [Int] {
    var seen = history.part((0..<history.count).filter { history.calls[$0] < at.nanoseconds })
    if seen.hasTransactions { seen = seen.singleSteps }
    let sets = Set(zip(seen.functions, seen.keys).filter { $0.0 == .insert }.map(\.1))
    func read(_ key: Key, _ shape: Shape, _ value: ValueID = 0, _ extra: Int64 = 0) {
      seen.append(
        Entry(
          process: -1, function: .read, key: key, shape: shape, value: value, extra: extra,
          call: at.nanoseconds, return: at.nanoseconds, isFinal: true))
    }
    for key in Set(seen.keys).sorted() {
      if sets.contains(key) {
        let (value, extra) = seen.store(values: (elements[key] ?? []).sorted())
        read(key, .list, value, extra)
      } else if let values = items[key] {
        for value in values.sorted() { read(key, .scalar, ValueID(value)) }
      } else {
        read(key, .none)
      }
    }
    return LostWrites.rows(in: seen, facts)
  }
}
