// The search for conflicts on parameters that depend on each other, against a brute force over all
// pairs of calls that clients can draw.

import Experiments
import ScenarioFile
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct ConflictParameterTests {
  private func search(_ text: String) throws -> ConflictSearch {
    try ConflictSearch(Scenario.load(Array(text.utf8), file: "drawn.yaml")[0])
  }

  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(1)...8), full: Array(UInt64(1)...60)))
  func valuesThatAreDrawnTogetherStayTogether(seed: UInt64) throws {
    var random: Random = Random(seed: seed)
    func list(of count: UInt64) -> [UInt64] { (0..<count).map { _ in 4 + random.next() % 4 } }
    let staff: [UInt64] = list(of: 1 + random.next() % 5)
    let bosses: [UInt64] = list(of: seed % 2 == 0 ? UInt64(staff.count) : 1 + random.next() % 5)
    let text: String = """
      regions: [a, b]
      strategy: {kind: crdt}
      workload:
        kind: sql
        schema: |
          CREATE TABLE staff (id integer PRIMARY KEY, boss integer);
          CREATE TABLE offices (id integer PRIMARY KEY, closed integer);
        data: |
          INSERT INTO staff VALUES (4, NULL), (5, NULL), (6, NULL), (7, NULL);
          INSERT INTO offices VALUES (4, 0), (5, 0), (6, 0), (7, 0);
        transactions:
          - name: assign
            params:
              emp: {choice: \(staff), distribution: together}
              mgr: {choice: \(bosses), distribution: together}
            sql: |
              SELECT boss AS above FROM staff WHERE id = :mgr;
              SELECT closed AS gone FROM offices WHERE id = :mgr;
              ABORT IF :above = :emp OR :gone = 1;
              UPDATE staff SET boss = :mgr WHERE id = :emp
          - name: close
            params: {id: {range: [1, 100]}}
            sql: |
              SELECT count(*) AS reports FROM staff WHERE boss = :id;
              ABORT IF :reports > 0;
              UPDATE offices SET closed = 1 WHERE id = :id
      invariants:
        - {name: own boss, sql: SELECT id FROM staff WHERE boss = id}
        - name: cycle
          sql: SELECT a.id FROM staff a JOIN staff b ON a.boss = b.id AND b.boss = a.id AND a.id < b.id
        - name: closed
          sql: SELECT s.id FROM staff s JOIN offices o ON o.id = s.boss WHERE o.closed = 1
      """
    let calls: [[UInt64]] = (0..<staff.count * bosses.count).map {
      [staff[$0 % staff.count], bosses[$0 % bosses.count]]
    }
    var expected: Set<String> = ["closed"]
    for one in calls {
      for other in calls where one == [other[1], other[0]] {
        expected.insert(one == other ? "own boss" : "cycle")
      }
    }
    let found: ConflictSearch = try search(text)
    #expect(Set(found.conflicts.map(\.check)) == expected, "\(text)")
    #expect(found.undecided == [], "\(text)")
  }

  @Test(.slow) func serialNumbersOfOneCallDiffer() throws {
    let names: [String] = (0..<9).map { "p\($0)" }
    let found: ConflictSearch = try search(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload:
        kind: sql
        schema: CREATE TABLE t (\(names.map { "\($0) integer" }.joined(separator: ", ")), PRIMARY KEY (p0))
        transactions:
          - name: put
            params: {\(names.map { "\($0): serial" }.joined(separator: ", "))}
            sql: INSERT INTO t VALUES (\(names.map { ":\($0)" }.joined(separator: ", ")))
      invariants: [{name: differ, sql: SELECT p0 FROM t WHERE p0 = p8}]
      """)
    #expect(found.verdict == .holds)
  }
}
