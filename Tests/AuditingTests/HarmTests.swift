// A report names the worst harm first, and its plan can be followed.

import AuditReports
import Reports
import Splitbrain
import TestSupport
import Testing

@Suite struct HarmTests {
  private let folder = Folder()
  private static let schema = """
    CREATE TABLE sessions (key text PRIMARY KEY, data text);
    CREATE TABLE pages (id int PRIMARY KEY, views int CHECK (views >= 0));
    CREATE TABLE baskets (id int PRIMARY KEY, status text);
    CREATE TABLE shelves (id int PRIMARY KEY, n int);
    CREATE SEQUENCE numbers INCREMENT BY 50;
    CREATE TABLE orders (id bigint PRIMARY KEY DEFAULT nextval('numbers'), state text);
    CREATE TABLE note ("order" bigint, n int, PRIMARY KEY ("order", n));
    CREATE TABLE vendors (id int PRIMARY KEY, code text UNIQUE);
    """
  private static let data = """
    INSERT INTO sessions VALUES ('s1'), ('s2'); INSERT INTO pages VALUES (1, 0), (2, 0);
    INSERT INTO baskets VALUES (1), (2); INSERT INTO shelves VALUES (1, 9), (2, 9);
    """

  /// Each request has a connection of its own.
  private func search(_ requests: [[String]], plan: String? = nil) throws -> (
    before: Audit, plan: AuditPlan, verification: Audit
  ) {
    var options = AuditOptions()
    options.presets = ["pglogical"]
    let entries = requests.enumerated().flatMap { process, statements in
      (["BEGIN"] + statements + ["COMMIT"]).map { (process + 1, $0) }
    }
    options.log = try folder.write("log", log(entries))
    options.data = try folder.write("data.sql", Self.data)
    return try AuditPlan.search(
      for: SchemaSource(text: Self.schema), options,
      extending: plan.map { try AuditPlan(path: folder.write("plan.yaml", $0)) }, catalog: .standard
    )
  }

  @Test(.slow) func aLimitComesBeforeACounterAndThatBeforeSessions() throws {
    let (before, plan, planned) = try search(
      (1...2).flatMap { n in
        Array(repeating: ["UPDATE sessions SET data = 'd\(n)' WHERE key = 's\(n)'"], count: 3) + [
          ["UPDATE pages SET views = views + 1 WHERE id = \(n)"],
          [
            "UPDATE baskets SET status = 'sold' WHERE id = \(n)",
            "UPDATE shelves SET n = n - 1 WHERE id = \(n) AND n > 0",
            "INSERT INTO orders (state) VALUES ('new')",
          ],
        ]
      })
    let text = AuditReport(before, file: "s.sql").text(TextStyle(width: 80))
    let words = text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    #expect(
      words.hasPrefix(
        #"Not ready: two "insert orders" requests can both take the last item of shelves (n)."#))
    let places = ["shelves (n)", "counter in pages (views)", "a row of sessions"].compactMap {
      words.firstRange(of: $0)?.lowerBound
    }
    #expect(places.count == 3 && places == places.sorted(), "\(text)")
    #expect(text.count { $0 == "\n" } <= 24 && !text.contains("vendors"))
    #expect(AuditReport(before, file: "s.sql").text.contains("vendors: UNIQUE (code)"))
    #expect(Set(before.gaps.map(\.subject)).isDisjoint(with: before.hazards.map(\.subject)))
    #expect(
      plan.text.contains("ALTER SEQUENCE numbers INCREMENT BY 100 RESTART WITH last + 50 * K"))
    #expect(planned.obstacles.first?.cause.type == "insert orders")
    #expect(planned.obstacles.first?.cause.statement.hasPrefix("update ") == true)
  }

  /// `COLUMN` stands for the column's name, `KEY` for a row's key, and `VALUE` for a new value.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("margin_left", "", "COLUMN = VALUE WHERE id = KEY", "overwrite each other"),
        ("stock", "CHECK (COLUMN >= 0)", "COLUMN = VALUE WHERE id = KEY", "overwrite each other"),
        ("total", "", "COLUMN = id + VALUE WHERE id = KEY", "overwrite each other"),
        ("stock", "", "COLUMN = COLUMN - 1 WHERE id = KEY", "update of the counter"),
        ("seats", "CHECK (COLUMN >= 0)", "COLUMN = COLUMN + 1 WHERE id = KEY", "the counter"),
        ("step", "", "COLUMN = coalesce(COLUMN, 0) + 1 WHERE id = KEY", "the counter"),
        ("depth", "CHECK (COLUMN >= 0)", "COLUMN = COLUMN - 1 WHERE id = KEY", "the last item"),
        ("x", "CHECK (COLUMN <= 200)", "COLUMN = COLUMN + 1 WHERE id = KEY", "the last item"),
        ("x", "", "COLUMN = COLUMN - 1 WHERE id = KEY AND COLUMN > 0", "the last item"),
      ]))
  func onlyEvidenceWordsAHarm(column: String, check: String, update: String, words: String) throws {
    let updates: [(Int, String)] = (1...4).map { number in
      let text = update.replacing("COLUMN", with: column).replacing(
        "KEY", with: "\(1 + number % 2)")
      return (number, "UPDATE boxes SET " + text.replacing("VALUE", with: "\(50 - number * 7)"))
    }
    let result = try audit(
      "CREATE TABLE boxes (id int PRIMARY KEY, \(column) int \(check.replacing("COLUMN", with: column)));",
      data: "INSERT INTO boxes VALUES (1, 90), (2, 90);", log: log(updates))
    let headline = AuditReport(result, file: "s.sql").text(TextStyle(width: 200)).prefix {
      $0 != "\n"
    }
    #expect(headline.contains(words), "\(headline)")
  }

  @Test(.slow) func anInsertIsNotRoutedByTheKeyThatItDraws() throws {
    let (_, plan, planned) = try search(
      [1, 51].flatMap { key in
        [
          ["INSERT INTO orders (state) VALUES ('new')", "INSERT INTO note VALUES (\(key), 1)"],
          [
            "SELECT max(n) FROM note WHERE \"order\" = \(key)",
            "INSERT INTO note VALUES (\(key), 2)",
            "UPDATE orders SET state = 'paid' WHERE id = \(key)",
          ],
        ]
      })
    #expect(
      planned.validity == .holds && plan.assumptions.atHome == ["insert note"], "\(plan.text)")
    #expect(Route.allCases.map { planned.writingTransactions?[$0] } == [2, 2, 0, 0])
  }

  /// In 0.5.0 the two kinds of transaction were one type, with the name of the frequent one.
  @Test(.slow) func aRareWriteHasATypeOfItsOwn() throws {
    let order = "INSERT INTO orders (state) VALUES ('new')"
    let requests = [[order], [order], [order, "UPDATE shelves SET n = n - 1"]]
    #expect(try search(requests).verification.writingTransactions?.free == 2)
    let released =
      "set: [strategy.sequences=interleaved]\nat-single-writer: [insert orders]\naccept-races: [all]"
    let result = try search(requests, plan: released).before
    #expect(result.validity == .holds && result.writingTransactions?.free == 0)
  }
}
