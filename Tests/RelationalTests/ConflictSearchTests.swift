// The search for conflicts against published results, and the fixes that rest on it.
//
// The expected conflicts are those of Hamsaz (courseware, bank), Indigo (tournament), CISE (auction), RedBlue (RUBiS) and Bailis et al.
// (TPC-C's order numbers). The SQL is our own.

import Analysis
import Checking
import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import TestSupport
import Testing

@Suite struct ConflictSearchTests {
  struct Application: CustomTestStringConvertible {
    let testDescription: String
    var counters = ""
    let body: String
    let conflicts: Set<[String]>

    func scenario(_ strategy: String? = nil, seed: UInt64 = 1) throws -> Scenario {
      let text = """
        seed: \(seed)
        regions: [a, b, c]
        network: {latency: 40ms}
        strategy: {kind: \(strategy ?? "crdt, delta-columns: [\(counters)]")}
        duration: 3s
        faults: [{at: 0s, for: 2s, isolate: a}]
        workload:
          kind: sql
          dialect: postgresql
          clients-per-region: 1
          think: 200ms
        \(body)
        """
      return try loadFirst(text, file: "test.yaml")
    }
  }

  static let bank = Application(
    testDescription: "bank", counters: "accounts.balance",
    body: """
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL)
        data: INSERT INTO accounts SELECT i, 100 FROM generate_series(1, 500) i
        transactions:
          - {name: deposit, params: &p {id: {from: accounts.id}, n: {range: [1, 60]}},
             sql: "UPDATE accounts SET balance = balance + :n WHERE id = :id"}
          - {name: withdraw, params: *p,
             sql: "UPDATE accounts SET balance = balance - :n WHERE id = :id AND balance >= :n"}
      invariants: [{name: rule, sql: SELECT id FROM accounts WHERE balance < 0}]
      """, conflicts: [["withdraw"]])

  static let applications = [
    bank,
    Application(
      testDescription: "courseware",
      body: """
          schema: |
            CREATE TABLE students (id integer PRIMARY KEY);
            CREATE TABLE courses (id integer PRIMARY KEY);
            CREATE TABLE enrolments (s integer REFERENCES students, c integer REFERENCES courses, PRIMARY KEY (s, c));
          transactions:
            - {name: register, params: {s: {range: [1, 900]}}, sql: "INSERT INTO students VALUES (:s)"}
            - {name: add course, params: {c: {range: [1, 50]}}, sql: "INSERT INTO courses VALUES (:c)"}
            - {name: enrol, params: {s: {range: [1, 900]}, c: {range: [1, 50]}}, sql: "INSERT INTO enrolments VALUES (:s, :c)"}
            - {name: delete course, params: {c: {range: [1, 50]}}, sql: "DELETE FROM courses WHERE id = :c"}
            - {name: query, sql: SELECT count(*) FROM enrolments}
        """, conflicts: [["delete course", "enrol"]]),
    Application(
      testDescription: "tournament",
      body: """
          schema: CREATE TABLE entries (t integer, p integer, PRIMARY KEY (t, p))
          transactions:
            - name: enrol
              params: &p {p: {range: [1, 1000]}, t: {range: [1, 40]}}
              sql: SELECT count(*) AS n FROM entries WHERE t = :t; ABORT IF :n >= 16; INSERT INTO entries VALUES (:t, :p)
            - {name: leave, params: *p, sql: "DELETE FROM entries WHERE t = :t AND p = :p"}
        invariants: [{name: rule, sql: SELECT t FROM entries GROUP BY t HAVING count(*) > 16}]
        """, conflicts: [["enrol"]]),
    Application(
      testDescription: "doctors",
      body: """
          schema: CREATE TABLE doctors (ward integer, id integer, here boolean, PRIMARY KEY (ward, id))
          data: INSERT INTO doctors SELECT w, d, true FROM generate_series(1, 30) w, generate_series(1, 3) d
          transactions:
            - name: go home
              params: &p {w: {range: [1, 30]}, d: {range: [1, 3]}}
              sql: |
                SELECT count(*) AS n FROM doctors WHERE ward = :w AND here; ABORT IF :n < 2;
                UPDATE doctors SET here = false WHERE ward = :w AND id = :d
            - {name: come back, params: *p, sql: "UPDATE doctors SET here = true WHERE ward = :w AND id = :d"}
        invariants: [{name: rule, sql: SELECT ward FROM doctors GROUP BY ward HAVING NOT bool_or(here)}]
        """, conflicts: [["go home"]]),
    Application(
      testDescription: "auction",
      body: """
          schema: |
            CREATE TABLE auctions (id integer PRIMARY KEY, price integer);
            CREATE TABLE bids (id uuid PRIMARY KEY, auction integer, amount integer);
          data: INSERT INTO auctions SELECT i, NULL FROM generate_series(1, 50) i
          transactions:
            - name: bid
              params: {id: uuid, a: {from: auctions.id}, n: {range: [1, 1000]}}
              sql: INSERT INTO bids SELECT :id, id, :n FROM auctions WHERE id = :a AND price IS NULL
            - name: close
              params: {a: {from: auctions.id}}
              sql: UPDATE auctions SET price = (SELECT coalesce(max(amount), 0) FROM bids WHERE auction = :a) WHERE id = :a AND price IS NULL
        invariants: [{name: rule, sql: SELECT 1 FROM bids JOIN auctions a ON a.id = auction WHERE amount > price}]
        """, conflicts: [["bid", "close"]]),
    Application(
      testDescription: "RUBiS", counters: "items.stock",
      body: """
          schema: |
            CREATE TABLE users (id uuid PRIMARY KEY, nickname text UNIQUE);
            CREATE TABLE items (id integer PRIMARY KEY, stock integer);
            CREATE TABLE comments (id uuid PRIMARY KEY, item integer REFERENCES items);
          data: INSERT INTO items SELECT i, 90 FROM generate_series(1, 100) i
          transactions:
            - {name: register, params: {id: uuid, n: {range: [1, 5000000], format: "u{}"}}, sql: "INSERT INTO users VALUES (:id, :n)"}
            - {name: buy now, params: {i: {from: items.id}}, sql: "UPDATE items SET stock = stock - 1 WHERE id = :i AND stock > 0"}
            - {name: comment, params: {id: uuid, i: {from: items.id}}, sql: "INSERT INTO comments VALUES (:id, :i)"}
        invariants: [{name: rule, sql: SELECT min(stock) FROM items, expect: ">= 0"}]
        """, conflicts: [["register"], ["buy now"]]),
    Application(
      testDescription: "TPC-C", counters: "district.ytd, customer.balance",
      body: """
          schema: |
            CREATE TABLE district (id integer PRIMARY KEY, ytd integer, next_order integer);
            CREATE TABLE customer (d integer PRIMARY KEY, balance integer);
            CREATE TABLE history (id uuid PRIMARY KEY, d integer, amount integer);
            CREATE TABLE orders (id uuid PRIMARY KEY, d integer, number integer, delivered boolean);
          data: |
            INSERT INTO district SELECT i, 0, 1 FROM generate_series(1, 10) i;
            INSERT INTO customer SELECT i, 0 FROM generate_series(1, 10) i;
          transactions:
            - name: new order
              params: {id: uuid, d: {range: [1, 10]}}
              sql: |
                UPDATE district SET next_order = next_order + 1 WHERE id = :d RETURNING next_order;
                INSERT INTO orders VALUES (:id, :d, :next_order, false)
            - name: payment
              params: {id: uuid, d: {range: [1, 10]}, n: {range: [1, 100]}}
              sql: UPDATE district SET ytd = ytd + :n WHERE id = :d; INSERT INTO history VALUES (:id, :d, :n)
            - name: delivery
              params: {d: {range: [1, 10]}}
              sql: |
                SELECT id FROM orders WHERE d = :d AND NOT delivered ORDER BY number LIMIT 1; ABORT IF :id IS NULL;
                UPDATE orders SET delivered = true WHERE id = :id; UPDATE customer SET balance = balance + 1 WHERE d = :d
        invariants:
          - {name: numbers, sql: "SELECT d FROM orders GROUP BY d, number HAVING count(*) > 1"}
          - {name: paid, sql: "SELECT id FROM district t WHERE ytd <> (SELECT coalesce(sum(amount), 0) FROM history WHERE d = t.id)"}
          - {name: billed, sql: "SELECT d FROM customer c WHERE balance <> (SELECT count(*) FROM orders WHERE d = c.d AND delivered)"}
        """, conflicts: [["new order"], ["delivery"]]),
  ]

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 2, of: applications))
  func itFindsThePublishedConflicts(_ application: Application) throws {
    for seed in 1...SampleSize.of(quick: 1, full: 3) as ClosedRange<UInt64> {
      let scenario = try application.scenario(seed: seed)
      let search = try ConflictSearch(scenario)
      #expect(Set(search.conflicts.map(\.transactions)) == application.conflicts, "seed \(seed)")
      #expect(search.idle == [] && search.undecided == [] && search.complaints == [])
      for conflict in search.conflicts {
        let run = try Runner.run(scenario.changed(by: conflict.overrides), seed: seed).run
        let check = run.checks.first { $0.name == conflict.check }
        #expect(conflict.isConcurrent && check?.verdict.validity == .violated)
      }
    }
  }

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 5, of: applications))
  func coordinatingTheConflictsRemovesThem(_ application: Application) throws {
    let names = application.conflicts.joined().joined(separator: ", ")
    let fixed = "crdt, delta-columns: [\(application.counters)], coordinated: [\(names)]"
    #expect(try ConflictSearch(application.scenario(fixed)).verdict == .holds)
  }

  /// Under a quorum, only the last two doctors can race.
  @Test(.slow, arguments: [3, 4]) func aLimitOverSeveralRowsIsReached(doctors: Int) throws {
    let application = Application(
      testDescription: "on call",
      body: """
          schema: CREATE TABLE doctors (id int PRIMARY KEY, on_call boolean)
          data: INSERT INTO doctors SELECT i, true FROM generate_series(1, \(doctors)) i
          transactions:
            - {name: leave, params: {id: {from: doctors.id}},
               sql: "SELECT count(*) AS n FROM doctors WHERE on_call; ABORT IF :n < 2; UPDATE doctors SET on_call = false WHERE id = :id"}
        invariants: [{name: rule, expect: some, sql: SELECT id FROM doctors WHERE on_call}]
        """, conflicts: [["leave"]])
    let search = try ConflictSearch(application.scenario("quorum"))
    #expect(Set(search.conflicts.map(\.transactions)) == application.conflicts)
  }

  /// PostgreSQL's receipt-report.spec: only a report before the merge shows the conflict.
  @Test(.slow) func aReadBeforeTheMergeShowsAConflict() throws {
    let application = Application(
      testDescription: "receipts",
      body: """
          schema: CREATE TABLE ctl (id int PRIMARY KEY, day int); CREATE TABLE receipt (id uuid PRIMARY KEY, day int)
          data: INSERT INTO ctl VALUES (1, 1)
          transactions:
            - {name: receive, params: {id: uuid}, sql: "INSERT INTO receipt VALUES (:id, (SELECT day FROM ctl))"}
            - {name: close, sql: "UPDATE ctl SET day = day + 1"}
            - {name: report, sql: "SELECT day - 1 AS closed, (SELECT count(*) FROM receipt r WHERE r.day = ctl.day - 1) AS n FROM ctl"}
        invariants:
          - {name: rule, over: responses, sql: "SELECT closed FROM report r WHERE n <> (SELECT count(*) FROM receipt WHERE day = r.closed)"}
        """, conflicts: [["close", "receive"]])
    let search = try ConflictSearch(application.scenario("crdt"))
    #expect(Set(search.conflicts.map(\.transactions)) == application.conflicts)
  }

  static func shop(units: Int, sql: String) -> Application {
    Application(
      testDescription: "shop", counters: "stock.units",
      body: """
          schema: CREATE TABLE stock (id integer PRIMARY KEY, units integer); CREATE TABLE sales (id uuid PRIMARY KEY)
          data: INSERT INTO stock VALUES (1, \(units))
          transactions: [{name: buy, params: {id: uuid}, sql: "\(sql)"}]
        invariants: [{name: rule, sql: "SELECT 1 FROM stock WHERE units < 0 OR (SELECT count(*) FROM sales) > \(units)"}]
        """, conflicts: [["buy"]])
  }

  /// A guard within reach gives a conflict, and so does a remote one on a number. One behind a million rows gives unknown.
  @Test(
    .slow,
    arguments: [
      "UPDATE stock SET units = units - 1 WHERE units > 0",
      "SELECT units FROM stock; ABORT IF :units = 0; UPDATE stock SET units = units - 1; INSERT INTO sales VALUES (:id)",
      "SELECT count(*) >= (SELECT units FROM stock) AS sold FROM sales; ABORT IF :sold; INSERT INTO sales VALUES (:id)",
    ],
    [(300, Validity.violated)] + SampleSize.of(quick: [], full: [(1_000_000, .unknown)]))
  func aCallIsDrivenToItsGuard(sql: String, stock: (units: Int, verdict: Validity)) throws {
    let shop = Self.shop(units: stock.units, sql: sql)
    let search = try ConflictSearch(shop.scenario())
    let verdict = sql.contains("INSERT") ? stock.verdict : .violated
    #expect(search.verdict == verdict)
    #expect(search.gaps.map(\.kind) == (verdict == .unknown ? [.guardNotReached] : []))
    let fixed = try shop.scenario("crdt, delta-columns: [stock.units], coordinated: [buy]")
    #expect(try ConflictSearch(fixed).verdict == .holds)
  }

  /// A failover gives a name away twice, but the tables of the survivor are a serial history.
  @Test(.slow, arguments: [("claim", true), ("names", false)])
  func aFailoverLosesOneSide(table: String, breaks: Bool) throws {
    let application = Application(
      testDescription: "names",
      body: """
          schema: CREATE TABLE names (name int PRIMARY KEY); CREATE TABLE notes (id uuid PRIMARY KEY)
          transactions:
            - {name: claim, params: {name: {range: [1, 900]}}, sql: "INSERT INTO names VALUES (:name)"}
            - {name: note, params: {id: uuid}, sql: "INSERT INTO notes VALUES (:id)"}
        operator: {takes: 1m, action: fail-over}
        invariants:
          - {name: rule, over: \(breaks ? "responses" : "tables"), sql: "SELECT name FROM \(table) GROUP BY name HAVING count(*) > 1"}
        """, conflicts: [["claim"]])
    let search = try ConflictSearch(application.scenario("async-primary, failover: manual"))
    #expect(search.conflicts.map(\.transactions) == (breaks ? [["claim"]] : []))
    #expect(search.free.contains("note") && search.verdict != .unknown)
  }

  @Test func aDuplicateIsBlamedOnTheCallsThatWroteIt() throws {
    let run = try simulate(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: sql, schema: "CREATE TABLE jobs (id int PRIMARY KEY, order_id int UNIQUE, status text)"}
      duration: 3s
      script:
        - {at: 100ms, client: a/0, sql: "INSERT INTO jobs VALUES (1, 7, 'open')"}
        - {at: 100ms, client: b/0, sql: "INSERT INTO jobs VALUES (2, 7, 'open')"}
        - {at: 2s, client: a/0, sql: "UPDATE jobs SET status = 'done' WHERE id = 1"}
      """)
    let check = run.checks.first { $0.name == "unique-constraints" }
    #expect(check?.verdict.anomalies.first?.rows == [0, 1])
  }

  @Test(.slow) func theResultDoesNotDependOnTheSeed() throws {
    let searches = try [1, 3].map { try ConflictSearch(Self.bank.scenario(seed: $0)) }
    #expect(searches[0].pairs.map(\.overrides) == searches[1].pairs.map(\.overrides))
    #expect(searches[0].free == ["deposit"])
    #expect(searches[0].conflicts.map { $0.script["script"]?.elements.count } == [2])
  }

  @Test(.slow) func aRuleThatBreaksWithoutConcurrencyIsNoConflictOfAPair() throws {
    let scenario = try Self.bank.scenario("raft").changed(by: [
      "workload.transactions.1.sql='UPDATE accounts SET balance = balance - :n WHERE id = :id'"
    ])
    let search = try ConflictSearch(scenario)
    #expect(search.pairs.map(\.transactions) == [["withdraw"]] && !search.pairs[0].isConcurrent)
  }

  /// A script's entry runs once. Run twice, either withdrawal would overdraw its account.
  @Test(arguments: [(1, true), (2, false)])
  func theEntriesOfAScriptMeetInPairs(account: Int, conflicts: Bool) throws {
    func withdraw(_ id: Int) -> String {
      "sql: UPDATE accounts SET balance = balance - 80 WHERE id = \(id) AND balance >= 80"
    }
    let scenario = try Self.bank.scenario().changed(by: [
      "workload.transactions=null", "workload.think=null",
      "script=[{at: 1s, client: a/0, \(withdraw(1))}, {at: 2s, client: b/0, \(withdraw(account))}]",
    ])
    let search = try ConflictSearch(scenario)
    #expect(search.conflicts.map(\.transactions) == (conflicts ? [["script 1", "script 2"]] : []))
    #expect(search.verdict == (conflicts ? .violated : .holds))
  }

  /// Counters alone repair the total on this seed, but the search shows that they allow overdrafts.
  @Test(.slow) func theFixIsTheCheapestThatHolds() throws {
    let total =
      "{name: total, over: responses, expect: 0, sql: 'SELECT sum(balance) - 50000 - (SELECT coalesce(sum(n), 0) FROM deposit) + (SELECT coalesce(sum(n), 0) FROM withdraw) FROM accounts'}"
    let floor = "{name: floor, sql: SELECT id FROM accounts WHERE balance < 0}"
    func fix(_ rules: String) throws -> [String]? {
      let scenario = try Self.bank.scenario("crdt").changed(by: [
        "invariants=[\(rules)]", "workload.transactions.0.params.id={range: [1, 2]}",
        "workload.transactions.1.params.id={range: [1, 2]}", "workload.isolation=serial",
        "workload.transactions.1.sql='UPDATE accounts SET balance = balance - :n WHERE id = :id RETURNING balance; ABORT IF :balance < 0'",
      ])
      return FixSearch.all(for: [(scenario, try Runner.run(scenario, seed: 1).run)])[0].remedy?
        .changes.texts
    }
    let counters = "strategy.delta-columns=[accounts.balance]"
    #expect(try fix(total) == [counters])
    #expect(try fix("\(total), \(floor)") == [counters, "strategy.coordinated=[withdraw]"])
  }
}
