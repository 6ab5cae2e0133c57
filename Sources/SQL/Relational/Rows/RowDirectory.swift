// Numbers the rows that a run touches. The number of a row is the key of its register in every region, and its key in the history.

import Histories
import SQLTypes
import Simulation

/// A table and a primary key.
struct RowIdentity: Hashable, Sendable {
  /// The pseudo-tables of sequences, by name, of whole tables, by position, and of the schema's version.
  static let sequences = -1
  static let wholeTables = -2
  /// A key that `RowPlacement` has not given to a row yet.
  static let unused: RowIdentity = RowIdentity(table: -4, key: .null)
  static let schema: RowIdentity = RowIdentity(table: -3, key: .null)

  let table: Int
  /// The key's value, or its packed values if it has several columns.
  let key: Datum

  init(table: Int, key: Datum) { (self.table, self.key) = (table, key) }

  // swift-format-ignore: NoLeadingUnderscores
  /// `Dictionary` calls this instead of `hash(into:)`.
  func _rawHashValue(seed: Int) -> Int {
    var hash: Int = seed &+ table
    key.eachWord { hash = IntegerKey($0)._rawHashValue(seed: hash &* 0x5851_f42d_4c95_7f2d) }
    return hash
  }

  /// The identity of a key whose columns have no collation.
  init(_ table: Int, key values: [Datum]) {
    let hasReals: Bool = values.contains { if case .real = $0 { true } else { false } }
    let values: [Datum] = hasReals ? values.map(\.canonical) : values
    self.init(table: table, key: values.count == 1 ? values[0] : Datum(packing: 0, 0, values))
  }

  /// The identity of a whole row.
  @inline(__always) init(_ row: [Datum], in table: Int, _ description: SQLTable) {
    self.init(table, description) { [key = description.key] in row[key[$0]] }
  }

  /// - Parameter value: Returns the value of a column of the key, by its position in the key.
  @inline(__always) init(_ table: Int, _ description: SQLTable, value: (Int) -> Datum) {
    // A closure that used `description` would copy all of it.
    let (count, collations): (Int, [String]) = (description.key.count, description.keyCollations)
    func folded(_ place: Int) -> Datum {
      let value = value(place)
      guard case .text(let text) = value else { return value.canonical }
      switch place < collations.count ? collations[place] : "" {
      case "NOCASE":
        return .text(
          String(decoding: text.utf8.map { $0 &- 65 < 26 ? $0 | 32 : $0 }, as: UTF8.self))
      case "RTRIM": return .text(String(text.reversed().drop { $0 == " " }.reversed()))
      case CaselessCollation.name: return .text(SQLValue.caseless(text).identity)
      default: return value
      }
    }
    self.table = table
    key = count == 1 ? folded(0) : Datum(packing: 0, 0, (0..<count).map(folded))
  }
}

/// The rows, sequences and tables that have a register.
package struct RowDirectory: Sendable {
  package let database: UserDatabase
  private var keys: [RowIdentity: Key] = [:]
  private(set) var identities: [RowIdentity] = []
  private var hasAllInitialRows: Bool = false
  /// For each key, the row before any transaction. Its table is negative for a register that is no row.
  package private(set) var initial: [RowImage] = []
  package internal(set) var skips: TimeSkips = TimeSkips()

  /// Whether the rows are cells, so that any column outside the key can be NULL.
  var hasCells: Bool = false

  /// Nil if the rows are dealt out to the shards in turn.
  var placement: RowPlacement?

  /// The schemas that DDL has made in any region.
  package internal(set) var versions: SchemaVersions
  /// The register that holds the version of a region's schema. Nil unless the run has DDL.
  package private(set) var schemaKey: Key?

  init(_ database: UserDatabase) {
    (self.database, versions) = (database, SchemaVersions(database))
  }

  /// - Parameter resolved: Versions that the run then need not resolve again.
  mutating func allowSchemaChanges(knowing resolved: SchemaVersions?) {
    schemaKey = key(of: .schema)
    versions = resolved ?? versions
  }

  /// Gives every initial row a register, although no transaction has touched it.
  mutating func numberInitialRows() {
    guard !hasAllInitialRows else { return }
    hasAllInitialRows = true
    for (table, rows) in database.rows.enumerated() {
      for row in rows { _ = key(of: RowIdentity(row, in: table, database.tables[table])) }
    }
  }

  /// The schema of a region that has some registers.
  package func schema(in registers: [Key: Datum]) -> UserDatabase {
    versions[Int(schemaKey.flatMap { registers[$0]?.integer } ?? 0)]
  }

  package var count: Int { identities.count }

  mutating func key(of identity: RowIdentity) -> Key {
    if let key = keys[identity] { return key }
    let row: RowImage = RowImage(
      table: identity.table, writer: 0, values: database.initial[identity] ?? [])
    guard let home = placement?.shard(of: identity, initially: row, database.tables) else {
      keys[identity] = Key(count)
      identities.append(identity)
      initial.append(row)
      return Key(count - 1)
    }
    let key: Key = unusedKey(at: home)
    (keys[identity], identities[Int(key)], initial[Int(key)]) = (key, identity, row)
    return key
  }

  private mutating func unusedKey(at home: Int) -> Key {
    while true {
      if let key = placement?.unused[home].popLast() { return key }
      let (key, homes): (Int, Int) = (count, placement?.unused.count ?? 1)
      placement?.unused[key % homes].append(Key(key))
      identities.append(.unused)
      initial.append(RowImage(table: RowIdentity.unused.table, writer: 0, values: []))
    }
  }

  /// The register that stands for a whole table.
  mutating func key(ofTable table: Int) -> Key {
    key(of: RowIdentity(table: RowIdentity.wholeTables, key: .integer(Int64(table))))
  }

  /// The key of a whole row, or nil if no transaction touched it.
  package func key(of row: [Datum], in table: Int, layout: SQLTable? = nil) -> Key? {
    keys[RowIdentity(row, in: table, layout ?? database.tables[table])]
  }

  /// Returns nil if no transaction has touched the row.
  func existingKey(of identity: RowIdentity) -> Key? { keys[identity] }

  /// Whether a register holds a row.
  package func isRow(_ key: Int64) -> Bool {
    key >= 0 && key < count && initial[Int(key)].table >= 0
  }

  /// A name such as `stock(3)`.
  package func name(of key: Key) -> String {
    let identity = identities[Int(key)]
    if identity.table == RowIdentity.wholeTables, let table = identity.key.integer {
      return database.tables[Int(table)].name
    }
    guard identity != .schema else { return "the schema" }
    guard identity.table >= 0 else { return "sequence \(identity.key.literal)" }
    let table: SQLTable = versions.firstLayout(of: identity.table)
    guard table.hasPrimaryKey else {
      let (call, number) = (identity.key.integer ?? 0).quotientAndRemainder(dividingBy: 1 << 28)
      return "\(table.name)(row \(call == 0 ? "" : "\(call).")\(number))"
    }
    let values = (table.key.count == 1 ? nil : identity.key.unpacked?.values) ?? [identity.key]
    let texts: [String] = zip(table.key, values).map {
      // The names of two rows must differ.
      database.credentials.shown(
        table.columns[$0].literal(of: $1), named: table.columns[$0].name, digits: 12)
    }
    return "\(table.name)(\(texts.joined(separator: ", ")))"
  }
}

extension SQLTable {
  /// The columns that an INSERT can set.
  var storedColumns: [Int] { columns.indices.filter { !columns[$0].isGenerated } }

  func list(_ positions: some Sequence<Int>) -> String {
    positions.map { columns[$0].name.quotedName }.joined(separator: ", ")
  }

  /// `"a" = ? AND "b" = ?`
  func matching(_ positions: [Int]) -> String {
    positions.map { "\(columns[$0].name.quotedName) = ?" }.joined(separator: " AND ")
  }

  var select: String { "SELECT \(list(columns.indices)) FROM \(name.quotedName)" }
  var selectAll: String { "\(select) ORDER BY \(list(key))" }
  var delete: String { "DELETE FROM \(name.quotedName) WHERE \(matching(key))" }

  /// The explicit conflict clause overrides one that the table declares.
  func insert(or resolution: String = "ABORT") -> String {
    let places = storedColumns.map { _ in "?" }.joined(separator: ", ")
    return
      "INSERT OR \(resolution) INTO \(name.quotedName) (\(list(storedColumns))) VALUES (\(places))"
  }

  /// Takes the new values of some columns, then the old key.
  func update(_ changed: [Int], or resolution: String = "ABORT") -> String {
    let sets = changed.map { "\(columns[$0].name.quotedName) = ?" }.joined(separator: ", ")
    return "UPDATE OR \(resolution) \(name.quotedName) SET \(sets) WHERE \(matching(key))"
  }
}
