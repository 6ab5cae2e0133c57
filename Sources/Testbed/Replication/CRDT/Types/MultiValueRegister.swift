// A register that keeps every write that no other has seen: concurrent writes become siblings, and
// the next write that has seen them replaces them.
//
// Shapiro et al., "A comprehensive study of Convergent and Commutative Replicated Data Types",
// section 3.2.2 (MV-Register). A write takes away exactly the siblings that its dependency vector
// includes, and leaves tombstones of them, which tell regions that hear of the state alone.
//
// Tombstones are many while a region is gone. They are not looked at: a write has seen all that its region
// wrote before, so of each region only the newest can be a sibling.

import Histories
import Simulation

extension CRDT {
  /// Registers with one value for each write that has not been overwritten.
  struct MultiValueRegister: ReplicatedType {
    let table: Table
    let regions: Int

    var tables: [Table] { [table] }

    init(_ ordinal: Int, regions: Int) {
      self.regions = regions
      table = Table(
        ordinal, "siblings", key: ["key", "origin", "sequence"],
        columns: [Column("value", .any)] + Removal.columns)
    }

    func effect(_ write: Entry, on rows: inout Rows) -> Bool {
      var remain = false
      // Without causal delivery a write may come after the one that replaced it.
      var removal = Removal.none
      for row in newest(Int64(write.key), in: rows.store) {
        let origin = Region.ID(Int(row[1]))
        if origin == write.origin, row[2] > write.sequence {
          removal = [row[2], row[1], write.timestamp.wall]
        }
        if Removal.isIn(row) { continue }
        if write.seen.includes(row[2], of: origin) {
          rows.put(table, row[..<3], row[3...3] + Removal.by(write))
        } else {
          remain = true
        }
      }
      let key: Row = [Int64(write.key), Int64(write.origin.raw), write.sequence]
      rows.put(table, key, Row(write.value) + removal)
      return remain
    }

    func join(_ table: Table, _ mine: Row, _ theirs: Row) -> Row { Removal.join(mine, theirs) }

    func maker(_ table: Table, _ key: Row) -> Dot? { Dot(Region.ID(Int(key[1])), key[2]) }

    func collect(_ obsolete: Obsolescence, in store: any Store) {
      for row in store.rows(table) {
        if let removal = Removal(row), obsolete.covers(removal) {
          store.delete(table, row[..<3])
        }
      }
    }

    func read(_ key: Key, in store: any Store) -> (Answer, Version?) {
      let siblings = newest(Int64(key), in: store).filter { !Removal.isIn($0) }
      let values = siblings.map { $0[datum: 3] }.sorted()
      return (values.count > 1 ? .values(values) : .value(values.first), nil)
    }

    /// The last write of each region, or its tombstone.
    private func newest(_ key: Int64, in store: any Store) -> [Row] {
      (0..<Int64(regions)).compactMap { store.last(table, prefix: [key, $0]) }
    }
  }
}
