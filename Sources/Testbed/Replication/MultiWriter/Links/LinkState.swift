// What a region stores about its links with one other region. Nothing is stored until an operator changes them.

import Histories
import Simulation

extension MultiWriter {
  /// What a subscriber asks its origin for.
  struct CopyRequest: Sendable, Hashable, Codable {
    enum Purpose: Int64, Sendable, Codable {
      /// A new slot.
      case subscribe
      /// The same with every register, for a region that has lost its disk or has no SQL.
      case restore
      case addTables, resync
    }

    /// Unique in the run.
    let number: Int64
    var purpose: Purpose
    var tables: [Int]
    let copiesData: Bool
    var hasFailed: Bool = false

    var createsSlot: Bool { purpose == .subscribe || purpose == .restore }
  }

  /// The answer to a request.
  struct Copy: Sendable, Hashable, Codable {
    let number: Int64
    /// The origin's last transaction that the copy includes, or at which a new slot begins.
    let position: Int64
    /// The requested tables that the origin has.
    var tables: [Int] = []
    /// Each row as an insert, or as a delete if it is a tombstone.
    var rows: [Change] = []
    /// For a restore, the rows of the table of registers.
    var registers: [[Datum]] = []
  }

  struct LinkState: Hashable {
    /// The link to the other region, with the request that created it and the position at which it begins.
    var slot: LinkStatus.Slot
    var (slotRequest, slotStart): (Int64, Int64) = (0, 0)
    /// The link from the other region. In a region's entry for itself, whether it is a member without any link.
    var isSubscribed: Bool
    /// The position of a transaction that an operator has skipped.
    var skipped: Int64 = 0
    /// The `creation` of each new table that the link from the other region carries. In a region's own entry, those that it publishes.
    var newTables: [Int64] = []
    /// For each table, the last transaction that a copy has included.
    var copiedThrough: [Int: Int64] = [:]
    var requests: [CopyRequest] = []
    /// In a region's own entry, the number of lost disks that copies have made up for.
    var restoredDisks: Int64 = 0

    init(isLinked: Bool) { (slot, isSubscribed) = (isLinked ? .active : .none, isLinked) }
  }
}

extension MultiWriter.LinkState {
  /// Lists of integers, each after its length.
  var packed: Datum {
    let lists: [[Int64]] =
      [
        [slot.rawValue, slotRequest, slotStart, isSubscribed ? 1 : 0, skipped, restoredDisks],
        newTables,
        copiedThrough.sorted { $0.key < $1.key }.flatMap { [Int64($0), $1] },
      ]
      + requests.map {
        [$0.number, $0.purpose.rawValue, $0.copiesData ? 1 : 0, $0.hasFailed ? 1 : 0]
          + $0.tables.map(Int64.init)
      }
    return Datum(packing: 0, 0, lists.flatMap { [Int64($0.count)] + $0 }.map(Datum.integer))
  }

  init(packed: Datum) {
    var (rest, lists): (ArraySlice<Int64>, [[Int64]]) = (
      (packed.unpacked?.values ?? []).compactMap(\.integer)[...], []
    )
    while let count = rest.popFirst() {
      lists.append(Array(rest.prefix(Int(count))))
      rest = rest.dropFirst(Int(count))
    }
    self.init(isLinked: lists[0][3] == 1)
    (slot, slotRequest, slotStart) = (
      LinkStatus.Slot(rawValue: lists[0][0]) ?? .none, lists[0][1], lists[0][2]
    )
    (skipped, restoredDisks, newTables) = (lists[0][4], lists[0][5], lists[1])
    for place in stride(from: 0, to: lists[2].count, by: 2) {
      copiedThrough[Int(lists[2][place])] = lists[2][place + 1]
    }
    requests = lists.dropFirst(3).map {
      MultiWriter.CopyRequest(
        number: $0[0], purpose: MultiWriter.CopyRequest.Purpose(rawValue: $0[1]) ?? .resync,
        tables: $0.dropFirst(4).map(Int.init), copiesData: $0[2] == 1, hasFailed: $0[3] == 1)
    }
  }

  func carries(_ table: SQLTable) -> Bool {
    table.creation == 0 || newTables.contains(table.creation)
  }

  /// For a region's own entry, whether it sends a table's changes.
  func publishes(_ table: SQLTable, _ end: LinkPolicy.NewTables) -> Bool {
    guard end == .origin else { return table.isInPublication }
    return table.sentChanges.map { $0 != .nothing } ?? carries(table)
  }

  mutating func add(_ tables: some Sequence<SQLTable>) {
    for table in tables where !carries(table) { newTables.append(table.creation) }
  }
}
