// One body of random batches for every kind of store: what they read and what they hold afterwards
// must be the same, through commits, syncs and crashes.

import Histories
import Simulation
import Storage

/// Tables of the shapes that strategies use, and a view.
let schema = Schema(
  tables: [
    Table(0, "register", key: ["key"], columns: ["value", "region"]),
    Table(1, "log", key: ["origin", "order", "part"], columns: ["value"]),
    Table(2, "members", key: ["key", "element"], columns: []),
    Table(3, "marks", key: ["key"], columns: []),
    Table(4, "anything", key: ["key", Column("element", .any)], columns: [Column("value", .any)]),
    Table(
      5, "people", key: [Column("name", .text)],
      columns: [Column("balance", .real), Column("photo", .blob)]),
    Table(
      6, "readings", key: [Column("at", .real), Column("hash", .blob)],
      columns: [Column("note", .text)]),
  ],
  views: [
    Schema.View("items", #"SELECT "key", "value" FROM "register""#),
    Schema.View("elements", #"SELECT "key", "element" FROM "members""#),
  ])

/// Every row of a store.
func contents(_ store: some Store) -> [[Row]] { schema.tables.map { store.rows($0) } }

/// A driver whose draws decide everything, so that two stores can be given the same.
struct Workload {
  var random: Random
  /// Keys below this number: few make overwriting and deleting frequent.
  var keys = 6
  /// The most writes in a batch.
  var writes = 4

  init(seed: UInt64) { random = Random(seed: seed, stream: "workload") }

  /// One batch without its commit. Returns what it read.
  mutating func batch(_ store: some DurableStore) -> [[Row]] {
    store.begin()
    var seen: [[Row]] = []
    for _ in 0..<(1 + random.below(writes)) {
      let table = random.pick(schema.tables)
      let key = Row(data: table.key.map { draw(key: $0) })
      switch random.below(8) {
      case 0...3: store.put(table, key, Row(data: table.columns.map { draw($0) }))
      case 4: store.delete(table, key)
      case 5: seen.append(store.get(table, key).map { [$0] } ?? [])
      default:
        let prefix = key[..<random.below(key.count + 1)]
        seen.append(
          store.rows(
            table, prefix: prefix,
            from: random.below(3) == 0
              ? .null : draw(key: table.key[min(prefix.count, key.count - 1)]),
            limit: random.below(3) == 0 ? .max : random.below(4), backwards: random.below(2) == 0))
      }
    }
    return seen
  }

  private mutating func draw(key column: Column) -> Datum {
    column.kind == .integer
      ? .integer(Int64(random.below(keys)) - 2) : random.pick(data(column.kind))
  }

  private mutating func draw(_ column: Column) -> Datum {
    guard column.kind == .integer else {
      return random.pick(data(column.kind) + (column.kind == .any ? [.null, .real(.nan)] : []))
    }
    return .integer(
      random.below(4) == 0 ? Int64(bitPattern: random.next()) : Int64(random.below(3)))
  }

  /// What a database might take for something else, or for the same.
  private func data(_ kind: Column.Kind) -> [Datum] {
    switch kind {
    case .integer: [7, .integer(.min), .integer(.max), .integer(1 << 53 + 1)]
    case .real: [7, 7.0, 7.5, -0.0, 0x1p53, 0x1p63, -1e300, .real(-.infinity)]
    case .text: ["", "7", "7.0", "a", "a\0b", "e\u{301}", "\u{e9}", "\u{ffff}", "\u{10000}"]
    case .blob: [.blob([]), .blob([0]), .blob([0x37]), .blob([255, 0])]
    case .any: [.integer, .real, .text, .blob].flatMap(data)
    }
  }
}
