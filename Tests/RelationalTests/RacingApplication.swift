// A drawn application whose calls meet on two rows. Its arithmetic gives most orders of statements a result of their own.

import ScenarioFile
import ScenarioHarness
import Simulation

struct RacingApplication {
  static let designs = [
    "{kind: async-primary, reads: primary}", "{kind: async-primary, reads: local}", "{kind: crdt}",
    "{kind: multi-writer}", "{kind: certification}", "{kind: quorum}", "{kind: raft}",
  ]
  /// Designs with one order of commits, in which some region can answer with old rows.
  static let designsWithStandbys = [
    "{kind: async-primary, reads: local, acknowledge: one}",
    "{kind: async-primary, reads: session}", "{kind: async-primary, reads: bounded}",
    "{kind: raft, reads: local}", "{kind: commit-wait, reads: stale, staleness: 200ms}",
  ]
  /// One number for all rows.
  static let signature = """
    (SELECT sum(n * CASE id WHEN 1 THEN 1 ELSE 1009 END) FROM cells) + \
    1100000 * (SELECT coalesce(sum((n + 1) * CASE id WHEN 1 THEN 1 ELSE 1013 END), 0) FROM marks)
    """

  let design: String
  let level: String?
  private var regions = "a, b"
  let transactions: [String]
  var hasExpiry: Bool { transactions.contains { $0.contains("now()") } }

  /// - Parameter storesTime: Whether a lease ends after ten minutes. Otherwise it never ends, and no row depends on the clock.
  init(seed: UInt64, mostStatements: Int = 3, storesTime: Bool = true) {
    let end = storesTime ? "now() + interval '10 minutes'" : "'2999-01-01'"
    var random = Random(seed: seed, stream: "racing application")
    let design = Self.designs[Int(seed) % Self.designs.count]
    let hasLevels = design.contains("async-primary") || design.contains("crdt")
    let isAutocommitted = design.contains("quorum")
    self.design = design
    level = hasLevels ? random.pick(["read-committed", "read-committed", "repeatable-read"]) : nil
    transactions = (0..<2).map { _ in
      var statements: [String] = []
      var read = "1"
      let count = 2 + random.below(mostStatements - 1)
      for step in 0..<count {
        let (key, add) = (random.pick([":k", ":k", "1", "2"]), 1 + random.below(9))
        let reads = [
          "SELECT n AS v\(step) FROM cells WHERE id = \(key)",
          "SELECT sum(n) AS v\(step) FROM cells",
          "SELECT n AS v\(step) FROM cells WHERE id = \(key)\(isAutocommitted ? "" : " FOR UPDATE")",
          "SELECT count(*) AS v\(step) FROM marks",
        ]
        let writes = [
          "UPDATE cells SET n = (2 * n + \(read) + \(add)) % 1009 WHERE id = \(key)",
          "UPDATE cells SET n = (3 * \(read) + \(add)) % 1009 WHERE id = \(key)",
          "UPDATE cells SET n = (n + 7 * \(read)) % 1009, until = \(end) WHERE id = \(key) AND until < now()",
          "UPDATE marks SET n = (n + \(read)) % 1009 WHERE id = \(key)",
        ]
        let isRead = step < count - 1 && random.below(3) > 0
        statements.append(random.pick(isRead ? reads : writes))
        if isRead { read = ":v\(step)" }
        if step < count - 1, random.below(4) == 0 { statements.append("COMMIT") }
      }
      return statements.joined(separator: "; ")
    }
  }

  /// Draws requests that write, read, and store what they have read, each in a transaction with its own route.
  init(besideStandbys seed: UInt64) {
    var random = Random(seed: seed, stream: "standbys")
    design = Self.designsWithStandbys[Int(seed) % Self.designsWithStandbys.count]
    (level, regions) = (nil, "a, b, c")
    transactions = (0..<2).map { _ in
      let (key, add) = (random.pick([":k", "1", "2"]), 1 + random.below(9))
      let routes = ["", "/* on: primary */ ", "/* on: local */ ", "/* on: other */ "]
      return [
        random.pick(Array(routes[..<2]))
          + "UPDATE cells SET n = (2 * n + \(add)) % 1009 WHERE id = \(key)",
        random.pick(routes) + "SELECT sum(n) AS v FROM cells",
        "UPDATE marks SET n = (3 * n + :v) % 1009 WHERE id = :k",
      ].joined(separator: "; COMMIT; ")
    }
  }

  /// Draws transactions that add rows with generated keys, and search them by an index. Every state counts, not only the last.
  static func yamlWithGeneratedKeys(seed: UInt64) -> String {
    var random = Random(seed: seed, stream: "generated keys")
    let level = random.pick(["read-committed", "read-committed", "repeatable-read", "serializable"])
    let entries = (0..<2).map { number in
      var (statements, read) = ([String](), "0")
      let count = 2 + random.below(3)
      for step in 0..<count {
        let (table, tag) = (random.pick(["notes", "tasks"]), random.pick([":k", ":k", "1", "2"]))
        let reads = [
          "SELECT count(*) AS v\(step) FROM \(table) WHERE tag = \(tag)",
          "SELECT coalesce(max(id), 0) AS v\(step) FROM \(table) WHERE tag = \(tag)",
          "INSERT INTO \(table) (tag, n) VALUES (\(tag), \(read)) RETURNING id AS v\(step)",
        ]
        let writes = [
          "INSERT INTO \(table) (tag, n) VALUES (\(tag), \(read) + \(number))",
          "INSERT INTO \(table) (tag, n, code) VALUES (3, \(read), \(tag)) ON CONFLICT DO NOTHING",
          "UPDATE \(table) SET n = 2 * n + \(read) + 1 WHERE tag = \(tag)",
          "UPDATE \(table) SET tag = 3 - tag WHERE id = \(tag)",
          "DELETE FROM \(table) WHERE tag = \(tag)",
        ]
        let isRead = step < count - 1 && random.below(2) == 0
        statements.append(random.pick(isRead ? reads : writes))
        if isRead { read = ":v\(step)" }
        if step < count - 1, random.below(6) == 0 { statements.append("COMMIT") }
      }
      let sql = statements.joined(separator: "; ")
      return "    - {name: t\(number), params: {k: {range: [1, 2]}}, sql: \"\(sql)\"}"
    }
    let columns = "(id serial PRIMARY KEY, tag int, n bigint, code int UNIQUE)"
    return """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 6s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 3
        isolation: \(level)
        schema: CREATE TABLE notes \(columns); CREATE TABLE tasks \(columns)
        data: INSERT INTO notes (tag, n) VALUES (1, 1), (2, 2); INSERT INTO tasks (tag, n) VALUES (1, 1), (2, 2)
        transactions:
      \(entries.joined(separator: "\n"))
      invariants: [{name: rule, sql: "SELECT 1 FROM notes, tasks WHERE notes.n + tasks.n < 0"}]
      """
  }

  /// - Parameter forbidden: The signature that its rule forbids in the end.
  func yaml(forbidding forbidden: String, more: String = "") -> String {
    let entries = transactions.enumerated().map {
      "    - {name: t\($0), params: {k: {range: [1, 2]}}, sql: \"\($1)\"}"
    }
    return """
      regions: [\(regions)]
      network: {latency: 30ms}
      strategy: \(design)
      duration: 6s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 3
        \(level.map { "isolation: \($0)" } ?? "")
        schema: CREATE TABLE cells (id int PRIMARY KEY, n int, until timestamptz); CREATE TABLE marks (id int PRIMARY KEY, n int)
        data: INSERT INTO cells VALUES (1, 1, '2000-01-01'), (2, 2, '2000-01-01'); INSERT INTO marks VALUES (1, 0), (2, 0)
        transactions:
      \(entries.joined(separator: "\n"))
      invariants: [{name: rule, when: at-end, sql: "SELECT 1 WHERE \(Self.signature) = \(forbidden)"}]
      \(more)
      """
  }
}
