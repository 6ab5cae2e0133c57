// Under PostgreSQL's dialect, searches by equality are answered without writing the changed rows to SQLite.

import Histories
import ScenarioHarness
import Simulation
import TestSupport
import Testing

@testable import Relational

@Suite struct PostponedRowsTests {
  private static let scenario = """
    regions: [a]
    strategy: {kind: async-primary}
    duration: 1s
    workload:
      kind: sql
      dialect: postgresql
      schema: CREATE TABLE t (id int, part text, code int UNIQUE, tag text, PRIMARY KEY (part, id)); CREATE INDEX ON t (tag)
      data: INSERT INTO t SELECT i, 'p' || i % 2, i, 't' || i % 3 FROM generate_series(1, 6) i
      transactions: [{name: count, sql: SELECT count(*) FROM t}]
    """

  /// Rows come, go, swap their unique values and collide. The oracles are a scan of all rows, and now and then SQLite.
  @Test(arguments: SampleSize.of(quick: Array(UInt64(0)..<5), full: Array(0..<300)))
  func aSearchFindsTheRowsThatSQLiteWouldHave(seed: UInt64) throws {
    let workload = try loadFirst(Self.scenario, file: "t.yaml").tableWorkload as? SQLWorkload
    let tables = try FinalTables(
      RowDirectory(try #require(workload?.database)), registers: [:], enforcesUniqueness: true)
    let ids = (1...10).sorted { ($0 % 2, $0) < ($1 % 2, $1) }.map { Int64($0) }
    let keys = ids.map {
      tables.run.rows.key(of: RowIdentity(0, key: [.text("p\($0 % 2)"), .integer($0)]))
    }
    var random = Random(seed: seed)
    var registers: [Key: Datum] = [:]
    func code() -> Datum { random.below(5) == 0 ? .null : .integer(Int64(1 + random.below(14))) }
    func tag() -> Datum { .text("t\(random.below(3))") }
    for step in 0..<200 {
      let places = random.shuffled(Array(keys.indices)).prefix(1 + random.below(3))
      for place in places {
        let row: [Datum] = [.integer(ids[place]), .text("p\(ids[place] % 2)"), code(), tag()]
        let versions = [row, row, row, []].map { RowImage(table: 0, writer: 1, values: $0).packed }
        registers[keys[place]] = random.pick(versions + [nil])
      }
      try tables.update(places.map { keys[$0] }, from: registers)
      let all = keys.map { tables.cache.row($0).values }.filter { !$0.isEmpty }
      let codes = all.map { $0[2] }.filter { $0 != .null }
      #expect(Set(codes).count == codes.count)
      for key in keys {
        let wanted = registers[key].flatMap(RowImage.init) ?? tables.run.rows.initial[Int(key)]
        let isRejected = tables.cache.rejected.contains { $0.key == key }
        #expect(tables.cache.row(key).values == (isRejected ? [] : wanted.values))
        #expect(!isRejected || codes.contains(wanted.values[2]))
      }
      let (columns, values) = random.pick([
        ([], []), ([2], [code()]), ([3], [tag()]), ([3, 1], [tag(), .text("p1")]),
      ])
      let matching = all.filter { row in
        zip(columns, values).allSatisfy { row[$0] == $1 && $1 != .null }
      }
      #expect(tables.cache.rows(of: 0, with: values, in: columns) == matching)
      if step % 25 == 24 { #expect(try tables.values(tables.tables[0].selectAll) == all) }
    }
    #expect(tables.run.exceededLimit == nil)
  }
}
