// Commands protect their inputs and the user's work, leave no outdated files, and cope with results files in any state.

import Foundation
import TestSupport
import Testing

@Suite struct StoredFileTests {
  private let folder = Scratch.path()

  init() throws {
    try FileManager.default.createDirectory(
      atPath: folder + "/store", withIntermediateDirectories: true)
    let files = [
      "s.yaml": """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 1, clients-per-region: 2, think: 50ms}
      duration: 1s

      """,
      "lossy.yaml": """
      regions: [a, b]
      network: {latency: 200ms}
      strategy: {kind: async-primary, failover: automatic, fencing: false}
      workload: {kind: set, clients-per-region: 1, think: 100ms}
      duration: 15s
      faults: [{at: 1s, for: 12s, isolate: a}]

      """,
      "sql.yaml": """
      regions: [a, b]
      strategy: {preset: pglogical}
      workload: {kind: sql, schema: schema.sql, data: data.sql, clients-per-region: 1}
      script: [{at: 100ms, client: a/0, sql: "INSERT INTO t VALUES (2, 2)"}]
      duration: 1s

      """,
      "schema.sql": "CREATE TABLE t (id INTEGER PRIMARY KEY, n INT);\n",
      "data.sql": "INSERT INTO t VALUES (1, 1);\n",
      "store/history.edn":
        "{:process 0 :type :invoke :f :write :value 1}\n{:process 0 :type :ok :f :write :value 1}\n",
    ]
    for (name, text) in files {
      try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8)
    }
  }

  /// Runs shell commands in the folder. `sb` is the tool, and `quietly` is the tool without its output.
  private func shell(_ lines: String) throws -> Tool.Result {
    try Tool.shell(
      "sb() { \"$tool\" \"$@\"; }; quietly() { sb \"$@\" >/dev/null 2>&1; }\n" + lines,
      in: URL(fileURLWithPath: folder))
  }

  // MARK: Inputs

  @Test(
    .slow,
    arguments: [
      ("store/history.edn", "check store --html OUT"),
      ("store/history.edn", "check - --sarif OUT < store/history.edn"),
      ("s.yaml", "run s.yaml --csv OUT"), ("schema.sql", "run sql.yaml --junit OUT"),
      ("schema.sql", "validate sql.yaml --set duration=x --sarif OUT"),
      ("data.sql", "compare sql.yaml --html OUT"),
      ("data.sql", "shrink sql.yaml --out OUT"), ("schema.sql", "sweep sql.yaml --out OUT"),
      ("schema.sql", "curve sql.yaml --vary network.scale=1,2 --csv OUT"),
      ("schema.sql", "audit schema.sql --html OUT"),
      ("s.yaml", "import terraform s.yaml --out OUT"),
      ("s.yaml", "merge s.yaml --out OUT"),
    ])
  func anInputIsNotOverwritten(input: String, command: String) throws {
    let result = try shell(
      """
      cp \(input) copy; ln -s \(input) soft; ln \(input) hard
      for out in \(input) soft hard; do sb \(command.replacing("OUT", with: "$out")); echo $?; done
      cmp \(input) copy && cmp hard copy && echo intact
      """)
    #expect(result.output == "64\n64\n64\nintact\n", "\(result)")
    #expect(result.errors.ranges(of: "which is an input").count == 3)
  }

  @Test func anInputInsideAnOutputFolderIsNotOverwritten() throws {
    let result = try shell(
      "cp s.yaml s-1.txt; sb run s-1.txt --set name=s --seed 1 --out . >/dev/null; echo $?; cmp s.yaml s-1.txt"
    )
    #expect(result.output == "73\n" && result.errors.contains("is an input"), "\(result)")
  }

  // MARK: Backups

  @Test func everyReplacedVersionOfAScenarioHasABackup() throws {
    let plan = Repository.root.path + "/Tests/ImportingTests/Plans/spanner-cloud-dns.json"
    let result = try shell(
      """
      replace() { sb import terraform '\(plan)' --out mine >/dev/null; }
      echo one > mine; replace; echo two > mine; replace; replace
      echo three > other.yml; sb validate s.yaml --sarif other.yml >/dev/null
      cat mine.bak* other.yml.bak
      """)
    #expect(result.output == "one\ntwo\nthree\n", "\(result)")
    for name in ["mine.bak\n", "mine.bak.2\n", "other.yml.bak\n"] {
      #expect(result.errors.contains(name))
    }
  }

  // MARK: Outdated files

  @Test(.slow) func aRunRemovesOnlyItsOwnOutdatedFiles() throws {
    let result = try shell(
      """
      run() { sb run lossy.yaml --seed 1 --store memory --out o "$@" >/dev/null; echo $(ls o); }
      run 2>/dev/null; echo mine > o/lossy-1.discarded.csv
      run --set 'faults=[]' --history-format edn
      """)
    #expect(
      result.output == """
        lossy-1.history.jsonl lossy-1.json lossy-1.losses.csv lossy-1.txt
        lossy-1.discarded.csv lossy-1.history.edn lossy-1.json lossy-1.txt

        """, "\(result)")
    #expect(result.errors.contains("o/lossy-1.discarded.csv: warning: "))
  }

  @Test func databasesOfRemovedRegionsAreRemoved() throws {
    let result = try shell(
      """
      quietly run s.yaml --keep-databases d; echo mine > d/mine.sqlite
      quietly run s.yaml --keep-databases d --set 'regions=[a, c]'; echo $(ls d)
      """)
    #expect(result.output == "a.sqlite c.sqlite mine.sqlite\n", "\(result)")
  }

  @Test func anAuditRemovesItsScenariosUnlessTheyWereEdited() throws {
    let result = try shell(
      """
      audit() { quietly audit $1 --preset pglogical --out o; }
      audit schema.sql; first=$(ls o/*.yaml | head -n 1); echo '# edited' >> $first; echo mine > o/mine.yaml
      audit schema.sql; tail -n 1 $first.bak
      sed 's/TABLE t/TABLE u/' schema.sql > renamed.sql; audit renamed.sql
      ls o | grep -c -- '-t-.*yaml$'; cat o/mine.yaml
      """)
    #expect(result.output == "# edited\n0\nmine\n", "\(result)")
  }

  // MARK: Results files

  @Test(.slow) func aReplayAfterAnEditGivesTheSweptRun() throws {
    let result = try shell(
      """
      splitbrain() { sb "$@"; }
      quietly sweep s.yaml --seeds 1 --seed 1 --store memory --out r.db
      sb results r.db --replay 1
      echo 'network: {latency: 1ms}' >> s.yaml
      sb results r.db --replay 1 2> advice; echo $?
      eval "$(tail -n 1 advice)"
      digest=$(sb results r.db --sql 'SELECT digest FROM runs' --format csv | tail -n 1)
      eval "$(sb results r.db --replay 1) --format json" | grep -c "\\"digest\\":\\"$digest\\""
      quietly sweep sql.yaml --seeds 1 --seed 1 --out q.db; echo '-- edited' >> data.sql
      sb results q.db --replay 1; echo $?
      """)
    #expect(result.output == "splitbrain run s.yaml --seed 1\n65\n1\n65\n", "\(result)")
    #expect(result.errors.hasPrefix("data.sql has changed since the sweep"))
  }

  /// The pipe waits for the sweeps. The shell inherits a blocked SIGCHLD, so its `wait` would never return.
  @Test func sweepsStartTogetherOnOneFile() throws {
    let result = try shell(
      """
      for shard in 1 2 3 4; do
        { quietly sweep s.yaml --seeds 4 --store memory --shard $shard/4 --out r.db --resume; echo $?; } &
      done | cat
      sb results r.db --sql 'SELECT count(*) AS runs FROM runs' --format json
      """)
    #expect(result.output == "0\n0\n0\n0\n{\"runs\":4}\n", "\(result)")
  }

  @Test func mergeSkipsAnEmptyPart() throws {
    let result = try shell(
      """
      quietly sweep s.yaml --seeds 2 --store memory --shard 2/2 --out 2.db; : > 1.db
      sb merge 1.db 2.db --out all.db >/dev/null; echo $?; sb results all.db --missing 2
      quietly merge 1.db --out none.db; echo $?; quietly merge 2.db absent.db --out none.db; echo $?
      """)
    #expect(
      result.output == "2\n1\n65\n65\n" && result.errors.contains("1.db: warning: "), "\(result)")
  }

  @Test(.slow) func aDamagedResultsFileIsBadInput() throws {
    _ = try shell("quietly sweep s.yaml --seeds 2 --store memory --out r.db")
    let whole = try Data(contentsOf: URL(fileURLWithPath: folder + "/r.db"))
    var damaged = [whole.prefix(whole.count / 2), whole.prefix(50)]
    for page in stride(from: 4_096, to: whole.count, by: 3 * 4_096) {
      damaged.append(
        whole.prefix(page) + Data(repeating: 0xff, count: 4_096) + whole.dropFirst(page + 4_096))
    }
    for bytes in damaged {
      try bytes.write(to: URL(fileURLWithPath: folder + "/bad.db"))
      let result = try shell(
        """
        sb results bad.db; echo $?; sb merge bad.db --out all.db; echo $?
        sb sweep s.yaml --seeds 3 --out bad.db --resume; echo $?
        """)
      #expect(
        result.output == "65\n65\n65\n" && result.errors.hasPrefix("bad.db:1:1: "), "\(result)")
    }
  }
}
