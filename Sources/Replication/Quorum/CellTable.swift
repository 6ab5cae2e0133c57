// Cells as rows of a region's database. One row a cell where the last writer wins; a row for each
// sibling where siblings stay. `cells` holds what a region keeps as a home, `hints` what it keeps for
// other regions: the same rows behind the number of the region that they are for.

import Histories
import Simulation

/// A table of cells.
final class CellTable: Sendable {
  let table: Table
  private let conflicts: Conflicts
  /// How many regions `seen` has columns for.
  private let regions: Int
  /// Key columns before the cell's own.
  private let prefixes: Int
  /// Columns after the cell's own.
  private let extras: Int

  /// - Parameter tracksPasts: Whether rows have `seen` columns.
  init(
    _ ordinal: Int, _ name: String, prefix: [String] = [], extra: [String] = [],
    _ conflicts: Conflicts, tracksPasts: Bool, in topology: Topology
  ) {
    self.conflicts = conflicts
    regions = tracksPasts ? topology.count : 0
    prefixes = prefix.count
    extras = extra.count
    let seen = (0..<regions).map { "seen_\($0)" }
    let key = prefix + ["type", "key", "element"]
    let version = ["major", "minor"]
    table =
      conflicts == .siblings
      ? Table(ordinal, name, key: key + version, columns: ["value"] + seen + extra)
      : Table(ordinal, name, key: key, columns: ["value"] + version + seen + extra)
  }

  /// The writes of one cell, or with `element` nil of all cells of the key's set.
  func cells(
    _ type: CellType, _ key: Key, _ element: Value?, prefix: Row = [], in store: any Store
  ) -> [Cell] {
    var name = prefix
    name.append(type.rawValue)
    name.append(Int64(key))
    if let element {
      if conflicts == .lastWriterWins {
        let name = CellName(type: type, key: key, element: element)
        return winner(name, prefix: prefix, in: store).map { [$0] } ?? []
      }
      name.append(element)
    }
    let width = table.width
    return store.columns(of: table, prefix: name).withUnsafeBufferPointer { all in
      (0..<all.count / width).map { cell(UnsafeBufferPointer(rebasing: all[($0 * width)...])) }
    }
  }

  /// The one write of a cell where the last writer wins.
  private func winner(_ name: CellName, prefix: Row, in store: any Store) -> Cell? {
    store.get(table, key(name, prefix))?.withColumns { own in
      precondition(own.count == 3 + regions + extras)
      return Cell(
        name: name, value: own[0], version: Version(own[1], own[2]), seen: seen(own, from: 3))
    }
  }

  /// Every write in the table.
  func all(in store: any Store) -> [Cell] { store.rows(table).map { cell($0) } }

  /// Keeps a write unless one is there that replaces it; takes away those that it replaces.
  ///
  /// - Parameter changed: Told of each write that comes or goes.
  func keep(
    _ cell: Cell, prefix: Row = [], extra: Row = [], in store: any Store,
    changed: (Cell) -> Void = { _ in }
  ) {
    let name = cell.name
    switch conflicts {
    case .lastWriterWins:
      if let old = winner(name, prefix: prefix, in: store) {
        guard cell.replaces(old, conflicts) else { return }
        changed(old)
      }
    case .siblings:
      let old = cells(name.type, name.key, name.element, prefix: prefix, in: store)
      if old.contains(where: { $0.version == cell.version || $0.replaces(cell, conflicts) }) {
        return
      }
      for old in old where cell.replaces(old, conflicts) {
        store.delete(table, key(old, prefix))
        changed(old)
      }
    }
    store.put(table, key(cell, prefix), columns(cell, extra))
    changed(cell)
  }

  /// A row's key.
  func key(_ cell: Cell, _ prefix: Row = []) -> Row {
    var key = key(cell.name, prefix)
    if conflicts == .siblings { key += [cell.version.major, cell.version.minor] as Row }
    return key
  }

  private func key(_ name: CellName, _ prefix: Row) -> Row {
    let own: Row = [name.type.rawValue, Int64(name.key), name.element]
    return prefixes == 0 ? own : prefix + own
  }

  private func columns(_ cell: Cell, _ extra: Row) -> Row {
    var own: Row =
      conflicts == .siblings ? [cell.value] : [cell.value, cell.version.major, cell.version.minor]
    for region in 0..<regions { own.append(cell.seen[Region.ID(region)]) }
    return extras == 0 ? own : own + extra
  }

  /// The cell of a whole row.
  func cell(_ row: Row) -> Cell {
    precondition(row.count == table.width)
    return row.withColumns { cell($0) }
  }

  /// The cell of the whole row that some columns begin with.
  @inline(__always) private func cell(_ row: UnsafeBufferPointer<Int64>) -> Cell {
    let own = UnsafeBufferPointer(rebasing: row[prefixes...])
    let name = CellName(
      type: CellType(rawValue: own[0]) ?? .register, key: Key(truncatingIfNeeded: own[1]),
      element: own[2])
    let (value, version) =
      conflicts == .siblings ? (own[5], Version(own[3], own[4])) : (own[3], Version(own[4], own[5]))
    return Cell(name: name, value: value, version: version, seen: seen(own, from: 6))
  }

  @inline(__always) private func seen(_ row: UnsafeBufferPointer<Int64>, from start: Int)
    -> VersionVector
  {
    regions > 0 ? VersionVector(row[start..<start + regions]) : VersionVector()
  }
}

/// The tables of a region.
struct QuorumTables: Sendable {
  /// What this region keeps as a home.
  let cells: CellTable
  /// What it keeps for others: by region, with the hint's number and when it was made.
  let hints: CellTable
  /// By name: 0 is the number of boots.
  let meta = Table(2, "meta", key: ["name"], columns: ["value"])
  /// The number of each client's last update, so that a request that arrives twice acts once.
  let requests = Table(3, "requests", key: ["client"], columns: ["number"])
  /// Consensus on each register: what was promised and what accepted.
  let ballots: Table

  init(_ strategy: Quorum, in topology: Topology) {
    let tracksPasts = strategy.conflicts == .siblings || strategy.hasConsensus
    cells = CellTable(0, "cells", strategy.conflicts, tracksPasts: tracksPasts, in: topology)
    hints = CellTable(
      1, "hints", prefix: ["region"], extra: ["number", "made"], strategy.conflicts,
      tracksPasts: tracksPasts, in: topology)
    ballots = Table(
      4, "ballots", key: ["key"],
      columns: ["promised_major", "promised_minor", "accepted_major", "accepted_minor", "value"]
        + topology.ids.map { "seen_\($0.raw)" })
  }

  func schema(hasConsensus: Bool) -> Schema {
    Schema(
      tables: [cells.table, hints.table, meta, requests] + (hasConsensus ? [ballots] : []),
      views: [
        Schema.View("items", "SELECT key, value FROM cells WHERE type = 0"),
        Schema.View(
          "elements", "SELECT DISTINCT key, element FROM cells WHERE type = 1 AND value = 1"),
      ])
  }
}
