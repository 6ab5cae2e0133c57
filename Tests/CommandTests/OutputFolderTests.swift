// A command that chooses the names of its files replaces none of the user's, and leaves no half folder.

import TestSupport
import Testing

@Suite struct OutputFolderTests {
  private let folder: Workspace
  /// A limit on the size of a file stands for a disk that fills up.
  private static let fullDisk: String = "trap '' XFSZ; ulimit -f"

  init() throws {
    folder = try Workspace([
      "s.yaml": """
      regions: [a, b]
      strategy: {preset: pglogical}
      duration: 1s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 1
        schema: schema.sql
        data: INSERT INTO t VALUES (1, 0)
        transactions: [{name: add, sql: UPDATE t SET n = n + 1}]
      """,
      "schema.sql": "CREATE TABLE t (id serial PRIMARY KEY, n integer UNIQUE);",
      "app.log": (1...3).map {
        """
        2026-03-01 09:00:0\($0).100 UTC [1] LOG:  statement: INSERT INTO t (n) VALUES (\($0));
        2026-03-01 09:00:0\($0).200 UTC [1] LOG:  statement: UPDATE t SET n = 1\($0) WHERE id = \($0);

        """
      }.joined(),
    ])
  }

  /// Each file that a command writes is in turn the user's, in an otherwise empty folder.
  @Test(
    .slow,
    arguments: [
      "run s.yaml --checks-only --out o", "run s.yaml --checks-only --keep-databases o",
      "run s.yaml --checks-only --seeds 2 --keep-databases o",
      "audit schema.sql --preset pglogical --out o",
      "init o/w.yaml --from-schema schema.sql --log app.log",
    ])
  func aFileOfTheUserStays(command: String) throws {
    let result = try folder.run(
      """
      mkdir o; splitbrain \(command) >/dev/null 2>&1
      for name in $(find o -type f ! -name '.*'); do
        rm -r o; mkdir -p $(dirname $name); echo mine > $name
        splitbrain \(command) >/dev/null; echo $? $(cat $(find o -type f))
      done
      """)
    let lines: [Substring] = result.output.split(separator: "\n")
    let status: Int = command.hasPrefix("init") ? 64 : 73
    #expect(lines.count >= 2 && lines.allSatisfy { $0 == "\(status) mine" }, "\(result)")
  }

  @Test(.slow, arguments: [("--out", "s-1.txt"), ("--keep-databases", "a.sqlite")])
  func aGeneratedFileIsReplacedUntilItIsEdited(flag: String, name: String) throws {
    let result = try folder.run(
      """
      run() { splitbrain run s.yaml --checks-only \(flag) o "$@" >/dev/null; }
      run; cp o/\(name) first; run --set duration=2s; cmp -s first o/\(name) || echo replaced
      echo mine > o/\(name); run; echo $?; cat o/\(name); ls o | grep bak
      """)
    #expect(result.output == "replaced\n73\nmine\n", "\(result)")
    #expect(result.errors.contains("o/\(name): cannot be created: it was edited"))
  }

  @Test(.slow) func reportsThatAnOlderManifestLacksGetABackup() throws {
    let result = try folder.run(
      """
      splitbrain run s.yaml --checks-only --out o >/dev/null; echo mine > o/s-1.txt
      grep -v -e '.txt$' -e '.json$' o/.splitbrain-files > older; mv older o/.splitbrain-files
      splitbrain run s.yaml --checks-only --out o >/dev/null; cat o/s-1.txt.bak
      """)
    #expect(result.output == "mine\n", "\(result)")
  }

  @Test func aLinkWithoutATargetIsAFileOfTheUser() throws {
    let result = try folder.run(
      """
      ln -s nowhere new.yaml; splitbrain init new.yaml; echo $?
      ln -s nowhere a.sqlite; splitbrain run s.yaml --keep-databases .; echo $?
      readlink new.yaml a.sqlite
      """)
    #expect(result.output == "64\n73\nnowhere\nnowhere\n", "\(result)")
  }

  @Test(
    .slow,
    arguments: [
      (2, "init o/p/mine.yaml --template tpcc"), (9, "run s.yaml --out o/p"),
      (9, "run s.yaml --seeds 2 --keep-databases o/p"),
    ])
  func aFullDiskLeavesNoFolder(blocks: Int, command: String) throws {
    let result = try folder.run(
      """
      (\(Self.fullDisk) \(blocks); splitbrain \(command) >/dev/null; echo $?); find o 2>/dev/null
      splitbrain \(command) >/dev/null; test $? -lt 64 && echo repeated
      """)
    #expect(result.output == "74\nrepeated\n", "\(result)")
  }

  @Test(arguments: [
    "run none.yaml --out", "run none.yaml --keep-databases", "audit none.sql --out",
  ])
  func badInputLeavesOnlyTheFoldersThatExisted(command: String) throws {
    let result = try folder.run("mkdir o; splitbrain \(command) o/p/q; echo $?; find o")
    #expect(result.output == "65\no\n", "\(result)")
  }
}
