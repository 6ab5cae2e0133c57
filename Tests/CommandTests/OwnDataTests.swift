// Rows load from CSV files and dumps, and errors point into those files.

import TestSupport
import Testing

@Suite struct OwnDataTests {
  private static let schema =
    "CREATE TABLE books (id integer PRIMARY KEY, title text, copies integer)"
  /// A comma, a quote and a line break in quotes, then NULL, then an empty text.
  private static let rows = "id,title,copies\n1,\"a, \"\"b\"\"\nc\",3\n2,,4\n3,\"\",5\n"

  private func run(data: String, dialect: String = "postgresql", files: [String: String]) throws
    -> Tool.Result
  {
    let scenario = """
      regions: [a]
      strategy: {kind: crdt}
      workload:
        kind: sql
        dialect: \(dialect)
        schema: \(Self.schema)
        data: \(data)
      duration: 1s
      script: [{at: 100ms, client: a/0, sql: UPDATE books SET title = upper(title) WHERE id = 1}]
      invariants:
        - {name: copies, sql: SELECT sum(copies) FROM books, expect: "= 12"}
        - {name: titles, sql: SELECT count(title) * 100 + sum(length(title)) FROM books, expect: "== 208"}
        - {name: rows, sql: SELECT count(*) FROM books, expect: "<> 0"}
      """
    return try Workspace(files.merging(["s.yaml": scenario]) { $1 }).run(
      "splitbrain run s.yaml --store memory")
  }

  @Test(
    .slow,
    arguments: ["postgresql", "sqlite"],
    [
      rows, "id, title, copies\n\n1,abcdefgh,3\n\n2,,4\n3,\"\",5\n",
      "\u{feff}Copies;ID;title\r\n3;1;\"a, \"\"b\"\"\nc\"\r\n4;2;\r\n5;3;\"\"\r\n\r\n",
    ])
  func aCSVFileLoadsIntoItsTable(dialect: String, text: String) throws {
    let result = try run(data: "books.csv", dialect: dialect, files: ["books.csv": text])
    #expect(result.status == 0, "\(result.output)\(result.errors)")
  }

  @Test(
    .slow,
    arguments: [
      "COPY books FROM stdin WITH (FORMAT csv, HEADER);\n\(rows)\\.\n",
      "COPY books FROM stdin (FORMAT csv, DELIMITER '|', NULL 'x', QUOTE '$', ESCAPE '!');\n1|$a!$cdefgh$|3\n2|x|4\n3||5\n\\.\n",
      "\\copy books FROM 'b.csv' CSV HEADER\n",
      "\\copy books(id, title, copies) from b.csv with (format csv, header match);",
      "COPY books FROM 'b.csv' DELIMITER AS ',' CSV HEADER;\nDELETE FROM books WHERE id = 9;",
    ])
  func copyLoadsCSV(_ sql: String) throws {
    let result = try run(data: "load.sql", files: ["load.sql": sql, "b.csv": Self.rows])
    #expect(result.status == 0, "\(result.output)\(result.errors)")
  }

  @Test(arguments: ["postgresql", "sqlite"])
  func aListOfFilesLoadsInOrder(dialect: String) throws {
    let files = ["books.csv": Self.rows + "4,,1\n", "last.sql": "DELETE FROM books WHERE id = 4"]
    let result = try run(data: "[books.csv, last.sql]", dialect: dialect, files: files)
    #expect(result.status == 0, "\(result.output)\(result.errors)")
  }

  @Test(
    .slow,
    arguments: [
      ("books.csv", "6,x\n", "books.csv:6:1: expected 3 columns, found 2"),
      ("books.csv", "6,\"x,1\n", "books.csv:6:3: this quoted cell has no closing quote"),
      ("books.csv", "6,x,NA\n", "books.csv:6:5: column copies: "),
      ("load.sql", "6,x,many\n", "books.csv:6:1: "), ("load.sql", "", "load.sql:3:13: "),
      ("[books.csv, load.sql]", "", "books.csv:2:1: duplicate key"),
    ])
  func anErrorHasItsFileAndLine(data: String, more: String, expected: String) throws {
    let sql = "-- rows\n\\copy books FROM 'books.csv' CSV HEADER\nINSERT INTO nothing VALUES (1);"
    let result = try run(data: data, files: ["books.csv": Self.rows + more, "load.sql": sql])
    #expect(result.status == 65 && result.errors.hasPrefix(expected), "\(result.errors)")
  }

  @Test(
    .slow,
    arguments: [
      "COPY public.books (id, title, copies) FROM stdin;\n101\tmine\t3\n102\tmine\t3\n\\.\n",
      "INSERT INTO books VALUES (101, 'mine', 3), (102, 'mine', 3);",
      "\\copy books FROM 'b.csv' CSV HEADER\n", "COPY books FROM 'b.csv' CSV HEADER;",
    ])
  func initUsesTheRowsOfADump(_ rows: String) throws {
    let workspace = try Workspace([
      "dump.sql": "\\c shop\n\(Self.schema);\n\(rows)", "b.csv": Self.rows,
    ])
    let result = try workspace.run(
      """
      splitbrain init s.yaml --from-schema dump.sql && splitbrain run s.yaml --variant raft --set faults=[] \
      --set duration=2s --set 'invariants=[{sql: "SELECT * FROM books WHERE id BETWEEN 103 AND 999"}]'
      """)
    #expect(result.status == 0 && result.errors.isEmpty, "\(result.output)\(result.errors)")
  }

  private static let mysqlSchema =
    "CREATE TABLE `books` (`id` int NOT NULL AUTO_INCREMENT, `title` varchar(40), PRIMARY KEY (`id`)) ENGINE=InnoDB;\n"
  private static let mysqlRows = #"""
    LOCK TABLES `books` WRITE;
    /*!40000 ALTER TABLE `books` DISABLE KEYS */;
    INSERT IGNORE INTO `shop`.`books` VALUES (101,'a\'b;'),
    (102,"c\\\nd");
    UNLOCK TABLES;
    """#

  /// Each source has the rows 101 and 102, with titles of four characters.
  @Test(
    .slow,
    arguments: [
      "mysql.sql", "my-schema.sql --data my-rows.sql", "my", "folder",
      "folder/1.sql --data folder/2.sql",
      "folder/1.sql --data books.csv", "folder/1.sql --data restart.sql",
    ])
  func initFindsTheRows(in source: String) throws {
    let inserts = "INSERT INTO books VALUES (101, 'a''b;'), (102, 'four');"
    let workspace = try Workspace([
      "mysql.sql": Self.mysqlSchema + Self.mysqlRows, "my-schema.sql": Self.mysqlSchema,
      "my-rows.sql": Self.mysqlRows, "books.csv": "id,title\n101,four\n102,five\n",
      "1.sql": "CREATE TABLE books (id serial PRIMARY KEY, title text)", "2.sql": inserts,
      "restart.sql": "ALTER SEQUENCE books_id_seq RESTART WITH 2000;\n" + inserts,
    ])
    let result = try workspace.run(
      """
      mkdir folder my && cp my-schema.sql my/1.sql && cp my-rows.sql my/2.sql && mv 1.sql 2.sql folder && splitbrain init s.yaml --from-schema \(source) && \
      splitbrain run s.yaml --variant raft --set faults=[] --set duration=1s --set 'workload.transactions=[{name: touch, params: {t: {choice: [aaaa, bbbb]}}, sql: "UPDATE books SET title = :t WHERE id = 101"}]' \
      --set 'invariants=[{sql: "SELECT sum(id + length(title)) FROM books", expect: "== 211", when: always}]'
      """)
    #expect(result.status == 0 && result.errors.isEmpty, "\(result.output)\(result.errors)")
  }

  /// Only `sell` must be coordinated for the invariant, so `rename` still loses updates.
  @Test(.slow) func aFixNamesTheRequirementThatItLeavesBroken() throws {
    let text = """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: crdt, delta-columns: [stock.n]}
      workload:
        kind: sql
        clients-per-region: 1
        think: 100ms
        schema: CREATE TABLE stock (id integer PRIMARY KEY, n integer); CREATE TABLE names (id integer PRIMARY KEY, name text)
        data: INSERT INTO stock VALUES (1, 12); INSERT INTO names VALUES (1, 'a')
        transactions:
          - {name: sell, sql: "SELECT n FROM stock WHERE id = 1; ABORT IF :n < 1; UPDATE stock SET n = n - 1 WHERE id = 1"}
          - {name: rename, params: {new: uuid}, sql: "UPDATE names SET name = :new WHERE id = 1"}
      duration: 5s
      faults: [{at: 100ms, for: 3s, isolate: a}]
      invariants: [{name: not oversold, sql: SELECT * FROM stock WHERE n < 0}]
      requirements: {consistency: [no-lost-updates]}
      """
    let output = try Workspace(["s.yaml": text]).run("splitbrain run s.yaml").output
    #expect(output.contains("\"no-lost-updates\" is still broken"), "\(output)")
    #expect(!output.contains("every rule held"), "\(output)")
  }

  @Test func initRefusesDataThatDoesNotLoad() throws {
    let result = try Workspace(["s.sql": Self.schema]).run(
      "splitbrain init s.yaml --from-schema s.sql --data missing.sql")
    #expect(result.status == 65 && result.errors.contains("missing.sql"), "\(result.errors)")
  }

  @Test func mysqlRowsDoNotFireALaterTrigger() throws {
    let trigger = "\nCREATE TRIGGER t AFTER INSERT ON books FOR EACH ROW DELETE FROM books;"
    let result = try Workspace(["d.sql": Self.mysqlSchema + Self.mysqlRows + trigger]).run(
      "splitbrain init s.yaml --from-schema d.sql && cat s.yaml")
    #expect(result.errors.isEmpty && result.output.contains("The rows are those of your file"))
  }

  @Test(.slow) func generatedRowsInThePlaceOfADumpAreAGap() throws {
    let dump = "\\c shop\n\(Self.schema);\nINSERT INTO books VALUES (1, 'a', 'many');"
    let result = try Workspace(["d.sql": dump]).run(
      """
      splitbrain init s.yaml --from-schema d.sql && splitbrain run s.yaml --variant raft --set faults=[] \
      --set duration=1s --set 'invariants=[{sql: "SELECT * FROM books WHERE id < 0"}]' --store memory
      """)
    #expect(result.status == 2 && result.output.contains("Gap at d.sql"), "\(result.output)")
  }

  @Test(.slow) func aGapIsInEveryFormOfARun() throws {
    let scenario = """
      regions: [a, b]
      strategy: {kind: crdt}
      duration: 1s
      workload:
        kind: sql
        schema: CREATE TABLE t (id integer PRIMARY KEY)
        gaps: [{place: "d.sql:7", reason: A trigger is missing.}]
      script: [{at: 10ms, client: a/0, sql: INSERT INTO t VALUES (1)}]
      invariants: [{name: small, sql: SELECT * FROM t WHERE id > 5}]
      """
    let workspace = try Workspace(["s.yaml": scenario])
    for command in [
      "splitbrain run s.yaml --format json",
      "splitbrain run s.yaml --html p.html > /dev/null; cat p.html",
      "splitbrain sweep s.yaml --seeds 1 --out r.db > /dev/null; splitbrain results r.db",
      "splitbrain explore s.yaml",
    ] {
      let output = try workspace.run(command).output
      #expect(output.contains("A trigger is missing"), "\(command): \(output.prefix(2_000))")
    }
  }

  @Test(arguments: ["postgresql", "sqlite"])
  func anUnknownColumnIsReportedAtTheHeader(dialect: String) throws {
    let result = try run(data: "books.csv", dialect: dialect, files: ["books.csv": "id,titel\n1,a"])
    #expect(result.errors.hasPrefix("books.csv:1:4: ") && result.errors.contains("titel"))
  }

  @Test func aRenamedInvariantIsNamedInTheError() throws {
    let result = try Workspace().run(
      "splitbrain init balance && sed 's/name: total/name: money/' balance.yaml | splitbrain validate -"
    )
    #expect(result.errors.contains("the file's invariants are 'money', 'no overdraft'"))
  }

  @Test(
    .slow,
    arguments: [
      "judged", "acknowledged writes", "lost updates", "CRDT", "RTO", "as expected", "seed",
    ])
  func explainKnowsTheWordsOfAReport(_ word: String) throws {
    #expect(try Workspace().run("splitbrain explain '\(word)'").status == 0)
  }
}
