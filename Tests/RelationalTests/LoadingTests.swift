// Files load as their server would load them, or are refused at the cell. Tests/Live/loading.py
// compares drawn tables with real exports.

import Relational
import SQLScenarios
import Testing

@Suite struct LoadingTests {
  private static let dialects: [String] = ["sqlite", "postgresql"]

  private func table(_ text: String, name: String = "Pans.csv", _ dialect: String) -> LoadedFiles {
    let schema =
      #"CREATE TABLE "Pans" (id integer PRIMARY KEY, name text, n integer, sold boolean)"#
    return LoadedFiles(
      files: ["schema.sql": schema, name: text], workload: "dialect: \(dialect), data: \(name)")
  }

  @Test(
    arguments: dialects,
    [
      ("id,name\n1,12\" pan\n2,14\" pan\n", #"1|'12" pan'|NULL|NULL 2|'14" pan'|NULL|NULL"#),
      ("id\tname\n1\t{\"k\":1}\n2\t\"a\"\n", #"1|'{"k":1}'|NULL|NULL 2|'"a"'|NULL|NULL"#),
      ("id\tname\n1\t\"a\tb\"\n", "1|'a\tb'|NULL|NULL"),
      ("id,name\r\n1, a \r\n2,\"\n\\.\n\"", "1|' a '|NULL|NULL 2|'\n\\.\n'|NULL|NULL"),
      ("id, name\n1, a\n2, \n", "1|'a'|NULL|NULL 2|NULL|NULL|NULL"),
      ("id;n;sold;\n1; 20;TRUE;\n;;;\n2;\"\";f;\n", "1|NULL|20|1 2|NULL|NULL|0"),
    ])
  func cellsLoad(dialect: String, file: (text: String, rows: String)) throws {
    #expect(try table(file.text, dialect).rows() == [file.rows])
  }

  @Test(
    arguments: dialects,
    [("\"1,200\"", "1200.5"), ("$12", "1200.5"), ("NA", "NULL"), ("1.200", ""), ("1,x", "")])
  func aWrongCellIsRefused(dialect: String, cell: (text: String, advice: String)) {
    let error: String = table("id,n,\n1,3,\n2,\(cell.text)\n", dialect).error
    #expect(error.contains(cell.text == "1,x" ? "Pans.csv:3:5: " : "Pans.csv:3:3: "), "\(error)")
    #expect(cell.advice.isEmpty || error.contains(cell.advice), "\(error)")
  }

  @Test(arguments: [
    (#"1,'\0','A','a\0',4,8,1.005"#, "1|0|65|x'6100'|4|8|1.01"),
    ("1,0x01,0x0102,0x61,-4,NULL,'2'", "1|1|258|x'61'|-4|-8|2"),
    ("NULL,b'1',b'101',_binary 'a',2+2,DEFAULT,NULL", "1|1|5|x'61'|4|8|NULL"),
  ])
  func mysqlLiteralsTakeTheTypeOfTheirColumn(values: String, row: String) throws {
    let dump = """
      CREATE TABLE `t` (`id` int AUTO_INCREMENT PRIMARY KEY, a bit(1), b bit(16), c blob, n int,
        twice int GENERATED ALWAYS AS (n * 2) STORED, price decimal(8,2)) ENGINE=InnoDB;
      INSERT INTO `t` VALUES (\(values));
      """
    #expect(
      try LoadedFiles(files: ["schema.sql": dump]).rows().map { $0.lowercased() } == [
        row.lowercased()
      ])
  }

  private static let tables: String =
    "CREATE TABLE a (id integer PRIMARY KEY); CREATE TABLE b (id integer PRIMARY KEY);\n"
  private static let triggers: [String: String] = [
    "postgresql": """
    CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO b VALUES (NEW.id); RETURN NEW; END $$;
    CREATE TRIGGER f AFTER INSERT ON a FOR EACH ROW EXECUTE FUNCTION f();

    """,
    "mysql": "CREATE TRIGGER f AFTER INSERT ON a FOR EACH ROW INSERT INTO b VALUES (NEW.id);\n",
    "sqlite": "CREATE TRIGGER f AFTER INSERT ON a BEGIN INSERT INTO b VALUES (NEW.id); END;\n",
  ]
  private static let dump: String = "SELECT pg_catalog.set_config('search_path', '', false);\n"

  @Test(arguments: [
    ("postgresql", "\\copy a FROM 'a.csv' CSV HEADER\n", "1"), ("postgresql", "a.csv", "1"),
    ("postgresql", dump + "INSERT INTO public.a VALUES (1);", ""),
    ("postgresql", dump + "COPY public.a FROM stdin;\n1\n\\.\n", ""),
    (
      "postgresql", dump + "-- PostgreSQL database dump complete\nINSERT INTO public.a VALUES (1);",
      "1"
    ),
    ("mysql", "INSERT INTO `a` VALUES (1);", "1"),
    ("mysql", "/*!40000 ALTER TABLE `a` DISABLE KEYS */;\nINSERT INTO `a` VALUES (1);", ""),
    ("sqlite", "a.csv", "1"), ("sqlite", "PRAGMA foreign_keys=OFF;\nINSERT INTO a VALUES (1);", ""),
  ])
  func onlyADumpFiresNoTrigger(server: String, data: String, copies: String) throws {
    let schema: String = Self.tables + Self.triggers[server, default: ""]
    let dialect: String = server == "postgresql" ? server : "sqlite"
    let loaded = LoadedFiles(
      files: ["schema.sql": schema, "a.csv": "id\n1\n", "d.sql": data],
      workload: "dialect: \(dialect), data: \(data == "a.csv" ? data : "d.sql")")
    #expect(try loaded.rows() == ["1", copies])
  }

  @Test(arguments: ["postgresql", "mysql"])
  func rowsInASchemaFireOnlyEarlierTriggers(server: String) throws {
    let schema: String =
      Self.tables + "INSERT INTO a VALUES (1);\n" + Self.triggers[server, default: ""]
      + "INSERT INTO a VALUES (2);"
    let workload: String = server == "mysql" ? "" : "dialect: postgresql"
    #expect(
      try LoadedFiles(files: ["schema.sql": schema], workload: workload).rows() == ["1 2", "2"])
  }

  @Test(arguments: dialects) func aBooleanIsShownAsWritten(dialect: String) throws {
    let columns = try #require(table("id\n1", dialect).scenario().sql?.database?.tables[0].columns)
    #expect(columns[2...].map { $0.literal(of: .integer(1)) } == ["1", "true"])
  }
}
