// A failure of the environment is not a verdict: full disks, closed streams, folders that are files, signals.
// One line, a status of its own, and nothing torn.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct EnvironmentTests {
  private static let small = """
    name: small
    regions: [a, b]
    strategy: {kind: quorum}
    workload: {kind: register, keys: 2, clients-per-region: 3, think: 30ms}
    duration: 1s

    """

  private static func folder() throws -> String {
    let path = Scratch.path()
    try FileManager.default.createDirectory(atPath: path, withIntermediateDirectories: true)
    return path
  }

  /// Every command of the README, on inputs that take no time. FILE stands for a scenario, DIR for a folder.
  static let commands = [
    "run FILE", "run FILE --seeds 3", "run FILE --format json", "run FILE --verify-determinism",
    "run FILE --store memory", "run FILE --out DIR", "run FILE --out DIR --history-format edn",
    "run FILE --keep-databases DIR",
    "run FILE --details", "run FILE --html DIR/page.html", "run FILE --junit DIR/runs.xml",
    "run FILE --seeds 2 --html DIR/seeds.html", "run FILE --trace DIR/trace.json",
    "run FILE --svg DIR/witness.svg",
    "run FILE --evidence DIR/record.html --sarif DIR/runs.sarif --markdown DIR/runs.md",
    "run FILE --csv DIR/runs.csv --metrics DIR/runs.prom",
    "run FILE --set workload.keys=3 --seed 2",
    "compare FILE --seeds 1", "compare FILE --seeds 1 --html DIR/compare.html",
    "decide GUIDE --seeds 1 --flip-seeds 0 --html DIR/decide.html",
    "curve FILE --vary workload.keys=1,2 --seeds 1",
    "curve FILE --vary workload.keys=1..2 --seeds 1 --html DIR/curve.html --csv DIR/curve.csv",
    "audit scenarios/sql/shop.sql --preset galera --html DIR/audit.html",
    "validate FILE", "list strategies", "list workloads", "list faults",
    "list models", "list metrics", "list presets", "list providers", "list scenarios", "schema",
    "schema --results",
    "explore FILE --check linearizable --operations 2 --programs 1",
    "explain rto", "why BROKEN --seeds 2 --futures 2",
    "shrink BROKEN --runs 5",
    "shrink BROKEN --runs 5 --out DIR/less.yaml",
    "sweep FILE --seeds 2 --out DIR/new.db", "sweep FILE --seeds 4 --out RESULTS --resume",
    "merge RESULTS --out DIR/all.db", "results RESULTS",
    "results RESULTS --sql 'SELECT * FROM runs'",
    "results --schema",
    "sweep FILE --swarm --seeds 2 --out DIR/drawn.db", "results RESULTS --replay 2",
    "init DIR/new.yaml", "serve DIR --port 0", "play --port 0",
    "run FILE --seeds 2 --quiet --format json --jobs 1",
    "decide GUIDE --seeds 1 --flip-seeds 0", "runbook RUNBOOK --seeds 1",
    "import terraform Tests/ImportingTests/Plans/aurora-global-accelerator.json",
    "import terraform --list-types", "presets mongodb-w1 --seeds 1", "catalogue B17 --seeds 1",
    "check HISTORY", "check HISTORY --model auto", "check HISTORY --format json",
    "check HISTORY --html DIR/check.html", "--help",
    "help run", "--version", "--generate-completion-script zsh",
  ]

  private static func line(_ command: String, in folder: String) throws -> String {
    let texts = [
      "FILE": small, "GUIDE": small + "requirements: {availability: 50%}\n",
      "BROKEN": """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 1, clients-per-region: 2, think: 20ms}
      duration: 1s

      """,
      "RUNBOOK": """
      regions: [a, b]
      strategy: {kind: async-primary, failover: manual, fencing: false}
      workload: {keys: 1, clients-per-region: 1, think: 200ms}
      duration: 20s
      faults: [{at: 2s, outage: a}]
      runbook:
        when: {down: a}
        decide: {median: 1s}
        steps: [{do: fail-over, region: b, takes: {median: 1s}, errors: 0%, then: {primary: b}}]

      """,
      "HISTORY":
        #"{"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 7, "ok": true}"#
        + "\n",
    ]
    var line = command.replacing("DIR", with: folder)
    for (word, text) in texts where command.contains(word) {
      let path = "\(folder)/\(word.lowercased())"
      try text.write(toFile: path, atomically: true, encoding: .utf8)
      line = line.replacing(word, with: path)
    }
    if command.contains("RESULTS") {
      let (file, path) = ("\(folder)/swept.yaml", "\(folder)/results")
      try small.write(toFile: file, atomically: true, encoding: .utf8)
      _ = try Tool.run("sweep", file, "--seeds", "2", "--out", path)
      line = line.replacing("RESULTS", with: path)
    }
    return "\"$tool\" " + line
  }

  /// The commands above are all that README, docs and `--help` have.
  @Test func everyCommandIsTried() throws {
    let pages = try Repository.pages.map { page in
      try String(contentsOf: Repository.root.appendingPathComponent(page), encoding: .utf8)
    }
    let readme = pages.joined(separator: "\n")
    let lines = readme.split(separator: "\n").map(String.init)
    var told = lines.filter { $0.hasPrefix("splitbrain ") || $0.hasPrefix("$ splitbrain ") }
      .map { $0.replacing("$ ", with: "").split(separator: " ")[1...] }
    told += readme.matches(of: /`splitbrain ([a-z][^`]*)`/).map { $0.1.split(separator: " ")[0...] }
    let help = try Tool.run("help").output
    let subcommands = help.split(separator: "\n").drop { !$0.hasSuffix("SUBCOMMANDS:") }
      .prefix { !$0.hasPrefix("  See ") }.filter { $0.hasPrefix("  ") && !$0.hasPrefix("   ") }
      .map { $0.split(separator: " ")[0...0] }
    #expect(told.count > 20 && subcommands.count >= 12)
    let tried = Self.commands.map { $0.split(separator: " ") }
    for words in told + subcommands where words.first?.hasPrefix("--") == false {
      let options = words.filter { $0.hasPrefix("--") && words.first == "run" }
      let kinds = words.first == "list" ? words.dropFirst().first?.split(separator: "|") ?? [] : []
      #expect(tried.contains { $0.first == words.first }, "\(words)")
      for option in options where option != "--variant" {
        #expect(tried.contains { $0.first == "run" && $0.contains(option) }, "\(words)")
      }
      for kind in kinds { #expect(tried.contains { $0.starts(with: ["list", kind]) }, "\(kind)") }
    }
  }

  /// A redirected standard output is a file: named as one, it is added to.
  @Test func standardOutputIsNotReplaced() throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let line = try Self.line("run FILE --csv /dev/stdout --markdown /dev/fd/1", in: folder)
    let both = "\(folder)/both.txt"
    _ = try Tool.shell("echo before > \(both); \(line) >> \(both)")
    let text = try String(contentsOfFile: both, encoding: .utf8)
    #expect(
      text.hasPrefix("before\n") && text.contains("scenario,variant,")
        && text.contains("\nPASSED: "))
  }

  /// Only Linux has a device that is always full.
  private static let hasFullDevice = FileManager.default.fileExists(atPath: "/dev/full")

  @Test(
    .slow, .enabled(if: hasFullDevice), arguments: SampleSize.cases(optimizedOneIn: 3, of: commands)
  )
  func aFullStdoutIs74WithOneLine(_ command: String) throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let result = try Tool.shell(
      try Self.line(command, in: folder) + " >/dev/full 2>\(folder)/errors; echo $?")
    #expect(result.output == "74\n")
    let lines = try String(contentsOfFile: "\(folder)/errors", encoding: .utf8).split(
      separator: "\n")
    #expect(lines.last == "splitbrain: stdout cannot be written: No space left on device")
    #expect(
      lines.count == 1 || ["import", "run FILE --svg"].contains { command.hasPrefix($0) },
      "\(lines)")
  }

  @Test(arguments: SampleSize.cases(oneIn: 3, of: ["run FILE", "list models", "--help"]))
  func aClosedOrAbandonedStdoutIs74(_ command: String) throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let line = try Self.line(command, in: folder)
    let closed = try Tool.shell(line + " >&-")
    #expect(closed.status == 74 && closed.errors.split(separator: "\n").count == 1)
    let abandoned = try Tool.shell("{ sleep 0.3; \(line); echo $? >&2; } | true")
    #expect(abandoned.errors == "74\n")
  }

  @Test(.enabled(if: hasFullDevice)) func aFullStderrIs74() throws {
    #expect(try Tool.shell("\"$tool\" run /nonexistent.yaml 2>/dev/full").status == 74)
    #expect(try Tool.shell("\"$tool\" run 2>/dev/full").status == 74)
    #expect(try Tool.shell("\"$tool\" run /nonexistent.yaml 2>&-").status == 74)
  }

  @Test(.slow) func aFileWhereAFolderIsNeededIs73() throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let file = "\(folder)/file"
    try Self.small.write(toFile: file, atomically: true, encoding: .utf8)
    for command in [
      "run \(file) --out \(file)", "run \(file) --out \(file)/below",
      "run \(file) --keep-databases \(file)", "run \(file) --html \(folder)",
      "run \(file) --junit \(file)/x", "init \(file)/new.yaml",
      "import terraform Tests/ImportingTests/Plans/aurora-global-accelerator.json --out \(folder)",
    ] {
      let result = try Tool.shell("\"$tool\" \(command)")
      #expect(result.status == 73, "\(command): \(result)")
      #expect(result.output == "", "nothing was run: \(command)")
      #expect(result.errors.split(separator: "\n").last?.contains("cannot be created: ") == true)
    }
    #expect(try String(contentsOfFile: file, encoding: .utf8) == Self.small)
  }

  /// The shell's limit on the size of a file is a disk that is full in the middle of one.
  @Test func aDiskThatIsFullLeavesNothingTorn() throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let line = try Self.line("run FILE --seeds 2", in: folder)
    for target in ["--out", "--keep-databases"] {
      let place = "\(folder)/\(target)"
      let result = try Tool.shell(
        "ulimit -f 8; trap '' XFSZ; \(line) \(target) \(place)")
      #expect(result.status == 74, "\(target): \(result)")
      #expect(result.errors.split(separator: "\n").count == 1)
      #expect(result.errors.contains("cannot be written: "))
      #expect(!FileManager.default.fileExists(atPath: place), "\(target) left its folder")
    }
  }

  @Test func aFolderIsTriedBeforeTheFirstRun() throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let line = try Self.line("run FILE --seeds 100000 --out DIR/out", in: folder)
    let result = try Tool.shell("ulimit -f 0; trap '' XFSZ; \(line)")
    #expect(result.status == 74 && result.output == "", "\(result)")
  }

  @Test func databasesOfVariantsAndSeedsHaveFoldersOfTheirOwn() throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let path = try Scratch.file(
      Self.small + "variants: [{name: r 1}, {name: r-1, workload: {kind: set}}]\n")
    let result = try Tool.run(
      "run", path, "--seeds", "2", "--keep-databases", folder, "--out", folder + "/out")
    #expect(result.status == 0, "\(result)")
    let files = try FileManager.default.subpathsOfDirectory(atPath: folder).sorted()
    #expect(
      files.filter { $0.hasSuffix(".sqlite") } == [
        "r-1-2/1/a.sqlite", "r-1-2/1/b.sqlite", "r-1-2/2/a.sqlite", "r-1-2/2/b.sqlite",
        "r-1/1/a.sqlite", "r-1/1/b.sqlite", "r-1/2/a.sqlite", "r-1/2/b.sqlite",
      ])
    #expect(files.filter { $0.hasSuffix(".jsonl") }.count == 4)
  }

  @Test(
    .slow, arguments: SampleSize.cases(oneIn: 3, of: zip(["INT", "TERM", "HUP"], [130, 143, 129])))
  func anEndThatIsAskedForReportsWhatIsDone(_ signal: String, _ status: Int) throws {
    let path = try Scratch.file(Self.small)
    let result = try Tool.shell(
      "\"$tool\" run \(path) --seeds 20000 --jobs 1 & pid=$!; sleep \(SampleSize.of(quick: 4, full: 2)); kill -\(signal) $pid; wait $pid; echo $?"
    )
    #expect(result.output.hasSuffix("\n\(status)\n"), "\(result)")
    #expect(result.output.contains("no rule broke."))
    #expect(result.errors.contains("of 20000 runs finished"))
  }

  @Test func noRunAtAllIsNotAsExpected() throws {
    let report = SweepReport()
    #expect(report.verdict == .unknown)
    #expect(report.text(replay: "x").contains("UNKNOWN: no run finished."))
    #expect(report.json(planned: 0).line.contains(#""runs":0,"#))
    #expect(report.json(planned: 0).line.contains(#""outcome":"unknown""#))
    #expect(PresetTable().verdict == .unknown)
    #expect(KillTable().verdict == .unknown)
  }

  @Test func errorsNameTheNearestCommandAndShowItsUsage() throws {
    let misspelt = try Tool.run("rum", "x.yaml")
    #expect(misspelt.status == 64)
    #expect(misspelt.errors.hasPrefix("Error: 'rum' is not a command; did you mean 'run'?\n"))
    let list = try Tool.run("list", "strategis")
    #expect(list.errors.contains("'strategis' is not a list; did you mean 'strategies'?"))
    let deep = try Tool.run("import", "terafform", "x")
    #expect(deep.errors.contains("did you mean 'terraform'?\nUsage: splitbrain import"))
    let help = try Tool.run("help", "rum")
    #expect(help.status == 64 && help.errors.contains("did you mean 'run'?"))
    let path = try Scratch.file(Self.small)
    let variant = try Tool.run("run", path, "--variant", "x")
    #expect(variant.status == 64)
    #expect(variant.errors.contains("Error: this scenario has no variants\nUsage: splitbrain run "))
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 5,
      of: [
        ("compare FILE --seeds 1", "comparison"),
        ("decide GUIDE --seeds 1 --flip-seeds 0", "decision"),
        ("presets mongodb-w1 --seeds 1", "presets"), ("catalogue B17 --seeds 1", "catalogue"),
        ("check HISTORY", "check"),
      ]))
  func everyReportInJSONSaysWhatItIs(_ command: String, _ kind: String) throws {
    let folder = try Self.folder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let result = try Tool.shell(try Self.line(command + " --format json", in: folder))
    let object = try #require(
      try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any])
    #expect(object["kind"] as? String == kind && object["schemaVersion"] as? Int == 3)
    #expect(object["toolVersion"] as? String == ToolVersion.text)
    let outcome = object[kind == "check" ? "verdict" : "outcome"] as? String
    #expect(outcome.map { !$0.isEmpty } == true)
  }

  @Test func jsonIsOneObjectALineAndASummary() throws {
    let path = try Scratch.file(Self.small + "variants: [{name: a}, {name: b}]\n")
    for arguments in [["--seeds", "2"], [], ["--variant", "a"]] {
      let result = try Tool.run(["run", path, "--format", "json"] + arguments)
      let lines = result.output.split(separator: "\n")
      let objects = try lines.map {
        try #require(
          try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
      }
      #expect(objects.dropLast().allSatisfy { $0["kind"] as? String == "run" })
      #expect(objects.last?["kind"] as? String == "summary")
      #expect(objects.last?["runs"] as? Int == objects.count - 1)
      for object in objects {
        #expect(object["outcome"] as? String == "as-expected")
        #expect(object["schemaVersion"] as? Int == 3)
        #expect(object["toolVersion"] as? String == ToolVersion.text)
        #expect(object["verdict"] == nil, "that word is for what was judged")
      }
    }
  }

  // MARK: What the user named for results

  /// Nothing is written over what is read, over another result, or into nowhere.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 8,
      of: [
        "run FILE --html FILE", "run FILE --junit FILE", "run FILE --html DIR/a --junit DIR/./a",
        "curve FILE --vary workload.keys=1,2 --csv FILE", "runbook FILE --out FILE",
        "run FILE --out ''", "run FILE --keep-databases ''", "run FILE --html ''",
        "run FILE --verify-determinism --html DIR/a", "run FILE --verify-determinism --format json",
        "run FILE --history-format edn", "run FILE --seeds 3000000000",
        "run FILE --seeds 2 --trace DIR/a", "run FILE --trace DIR/a --html DIR/a",
        "check FILE --html FILE",
        "check FILE --sarif FILE", "validate FILE --sarif FILE",
        "run FILE --csv DIR/a --markdown DIR/a",
        "presets mongodb-w1 --seeds 3000000000", "catalogue B17 --seeds 3000000000",
        "catalogue --directory DIR", "presets --directory DIR",
        "curve FILE --vary workload.keys=1,2 --vary workload.keys=3,4",
        "curve FILE --vary seed=1..3",
        "check DIR --model ''", "init DIR/.", "init ''", "init /dev/null",
      ]))
  func refusedBeforeAnyWork(command: String) throws {
    let (file, folder) = (try Scratch.file(Self.small), try Self.folder())
    let words = command.replacingOccurrences(of: "FILE", with: file)
      .replacingOccurrences(of: "DIR", with: folder)
    let result = try Tool.shell("$tool \(words)")
    #expect(
      result.status == 64 || (command.hasPrefix("runbook") && result.status == 65), "\(result)")
    #expect(try String(contentsOfFile: file, encoding: .utf8) == Self.small)
    #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == [])
  }

  /// A page and a list of cases that were there before are there still.
  @Test(arguments: SampleSize.cases(oneIn: 2, of: ["INT", "TERM"]))
  func anInterruptLeavesOldResults(signal: String) throws {
    let long = Self.small.replacingOccurrences(of: "duration: 1s", with: "duration: 10h")
    let (file, folder) = (try Scratch.file(long), try Self.folder())
    let result = try Tool.shell(
      """
      cd \(folder); echo old > page.html; echo old > runs.xml
      $tool run \(file) --html page.html --junit runs.xml & sleep 1; kill -\(signal) $!; wait $!
      echo "status $?"; cat page.html runs.xml; ls
      """)
    let status = signal == "INT" ? 130 : 143
    #expect(result.output == "status \(status)\nold\nold\npage.html\nruns.xml\n", "\(result)")
  }

  /// What has no end is refused, not waited for.
  @Test(.slow) func endlessInput() throws {
    let query =
      "WITH RECURSIVE t(a) AS (SELECT 1 UNION ALL SELECT a+1 FROM t) SELECT count(*) FROM t"
    let file = try Scratch.file(
      Self.small + "invariants: [{name: x, sql: \"\(query)\"}]\n")
    let validated = try Tool.shell("$tool validate \(file)")
    #expect(validated.status == 65 && validated.errors.contains("steps"), "\(validated)")
    let checked = try Tool.shell("$tool check /dev/zero")
    #expect(checked.status == 65, "\(checked)")
  }
}
