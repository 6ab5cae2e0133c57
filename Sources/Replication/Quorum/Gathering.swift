// Merges the cells that several regions return to a coordinator.

import Histories
import Simulation

/// What coordinators gather from several regions: the writes that none of them replaces, and who has
/// which. Sorted by element, so that whole sets are gathered fast.
struct Gathering: Sendable, Hashable {
  let conflicts: Conflicts
  /// The chunks of a large set that all replies have, and the regions that replied.
  private(set) var agreed: [CellChunk] = []
  private var replied: UInt64 = 0
  /// All other cells.
  private(set) var cells: [Cell] = []
  /// For each cell the regions that are known to have it, a bit each.
  private(set) var holders: [UInt64] = []

  init(_ conflicts: Conflicts, _ cells: [Cell] = []) {
    self.conflicts = conflicts
    self.cells = cells
    holders = Array(repeating: 0, count: cells.count)
  }

  /// Takes a region's reply to a read.
  mutating func note(reply: CellList, from region: Region.ID) {
    if replied == 0 {
      agreed = reply.chunks
    } else if !agreed.isEmpty || !reply.chunks.isEmpty {
      let (common, earlier, own) = CellChunk.compare(agreed, reply.chunks)
      agreed = common
      note(earlier, heldBy: replied)
      note(own, heldBy: region.bit)
    }
    note(reply.unchunked, heldBy: region.bit)
    replied |= region.bit
  }

  /// A region has these writes.
  mutating func note(_ writes: [Cell], from region: Region.ID) { note(writes, heldBy: region.bit) }

  /// Writes mostly come in the order of their elements, and are merged in one pass then.
  private mutating func note(_ writes: [Cell], heldBy regions: UInt64) {
    if writes.isEmpty { return }
    if cells.isEmpty,
      writes.indices.dropFirst().allSatisfy({
        writes[$0 - 1].name.element < writes[$0].name.element
      })
    {
      cells = writes
      holders = Array(repeating: regions, count: writes.count)
      return
    }
    var place = 0
    for index in writes.indices {
      // Replicas mostly agree, so the next write is usually the next cell.
      if place < cells.count, cells[place].version == writes[index].version,
        cells[place].name.element == writes[index].name.element
      {
        holders[place] |= regions
        place += 1
        continue
      }
      let cell = writes[index]
      while place > 0, cells[place - 1].name.element >= cell.name.element { place -= 1 }
      while place < cells.count, cells[place].name.element < cell.name.element { place += 1 }
      note(cell, heldBy: regions, first: place)
    }
  }

  /// - Parameter first: Where the writes of its element begin.
  @inline(__always) private mutating func note(_ cell: Cell, heldBy regions: UInt64, first: Int) {
    var place = first
    while place < cells.count, cells[place].name.element == cell.name.element {
      if cells[place].version == cell.version {
        holders[place] |= regions
        return
      }
      if cells[place].replaces(cell, conflicts) { return }
      if cell.replaces(cells[place], conflicts) {
        cells.remove(at: place)
        holders.remove(at: place)
      } else {
        place += 1
      }
    }
    if place == cells.count {
      cells.append(cell)
      holders.append(regions)
    } else {
      cells.insert(cell, at: place)
      holders.insert(regions, at: place)
    }
  }

  /// The cells for whose holders a condition holds.
  func cells(where condition: (UInt64) -> Bool) -> [Cell] {
    var selected: [Cell] = []
    // Neighbouring cells mostly have the same holders.
    var last: (holders: UInt64, isSelected: Bool)?
    for (index, holders) in holders.enumerated() {
      if holders != last?.holders { last = (holders, condition(holders)) }
      if last?.isSelected == true { selected.append(cells[index]) }
    }
    guard !agreed.isEmpty, condition(replied) else { return selected }
    return (selected + agreed.flatMap(\.cells)).sorted { $0.name.element < $1.name.element }
  }
}
