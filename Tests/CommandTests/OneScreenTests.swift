// Each report fits one screen of 80 columns, has one table, and ends with the verdict that sets the exit status.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct OneScreenTests {
  /// A command with the most lines that it prints for three designs.
  struct Command: CustomTestStringConvertible {
    let words: String
    let mostLines: Int

    var testDescription: String { words }
  }

  private static let commands = [
    Command(words: "run", mostLines: 36),
    Command(words: "compare --seeds 2", mostLines: 24),
    Command(words: "sweep --swarm --seeds 2", mostLines: 24),
    Command(words: "explore", mostLines: 24),
    Command(words: "curve --vary network.scale=1,2 --seeds 1", mostLines: 24),
    Command(
      words: "decide --seeds 1 --set 'requirements={rto: 1m, rpo: 1s}' --set 'failures=[region]'",
      mostLines: 30),
  ]

  private static let benchmarks = ["tpcc", "smallbank", "tatp", "tpcb"]
  private static let templates =
    ["tickets", "starter", "balance", "cart", "usernames", "decision"]
    + SampleSize.of(quick: [], full: benchmarks)

  private static func folder(with template: String) throws -> URL {
    let folder = URL(fileURLWithPath: Scratch.path())
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    try #require(try shell("init s.yaml --template \(template)", in: folder).status == 0)
    return folder
  }

  private static func shell(_ words: String, in folder: URL) throws -> Tool.Result {
    try Tool.shell("splitbrain() { \"$tool\" \"$@\"; }; COLUMNS=80 splitbrain \(words)", in: folder)
  }

  private static func lines(_ result: Tool.Result) -> [String] {
    result.output.components(separatedBy: "\n").dropLast()
  }

  // The model checker has no clients that move between regions, which the decision has.
  // It also refuses the starter, whose workload can test none of its designs' rules.
  private static let cases = templates.flatMap { template in commands.map { (template, $0) } }
    .filter { !["decision", "starter"].contains($0) || $1.words != "explore" }

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 5, of: cases))
  func aReportFitsOneScreen(template: String, command: Command) throws {
    let folder = try Self.folder(with: template)
    let designs = try Scenario.load(path: folder.appendingPathComponent("s.yaml").path).count
    let result = try Self.shell("\(command.words) s.yaml", in: folder)
    let lines = Self.lines(result)
    let context: Comment = "\(result.output)\(result.errors)"
    #expect(lines.count <= command.mostLines + max(0, designs - 3), context)
    let prose = lines.filter { !$0.hasPrefix("replay: ") }
    // A flag is never wrapped, so that it can be pasted.
    #expect(prose.allSatisfy { $0.count <= 80 || $0.contains("--set '") }, context)
    let words: [Int32: [String]] = [0: ["PASSED: ", "OK: "], 1: ["FAILED: "], 2: ["UNKNOWN: "]]
    let last = try #require(lines.last, context)
    #expect(words[result.status]?.contains(where: last.hasPrefix) == true, context)
    // Flags and keys keep their names.
    let jargon =
      /(?i)(?:^|[\s(])(variant|strategy|invariant|guarantee|promise|expectation|requirement)s?[\s.,](?![a-z-]+[=.])/
    #expect(prose.compactMap { $0.firstMatch(of: jargon)?.1 } == [], context)
  }

  @Test(.slow) func theTutorialHasOneTableOneCounterexampleAndEachFixOnce() throws {
    let lines = Self.lines(try Self.shell("run s.yaml", in: Self.folder(with: "tickets")))
    #expect(lines.count <= 36)
    #expect(lines.count { $0.contains("available") } == 1)
    #expect(lines.count { $0.hasPrefix("  T1 = ") } == 1)
    #expect(lines.count { $0.contains("strategy.coordinated=[book]") } == 1)
    #expect(lines.count { $0.hasPrefix("Fix ") } == lines.count { $0.hasPrefix("  + fix") })
    #expect(lines.last?.hasPrefix("FAILED: 3 of 3 designs broke \"sold once\".") == true)
  }

  private static let lossy = """
    regions: [a, b, c]
    strategy: {kind: async-primary, failover: automatic, fencing: false}
    workload: {kind: register, keys: 3, clients-per-region: 2, rate: 20/s}
    duration: 8s
    faults: [{at: 1s, for: 5s, isolate: a}]

    """

  @Test(.slow) func theAdviceForbidsTheHarm() throws {
    let allowed = try Tool.run("run", Scratch.file(Self.lossy))
    #expect(allowed.status == 0 && allowed.output.contains(/stale\s+(\w+\s+)*reads/))
    let advice = try #require(allowed.output.firstMatch(of: /Add one with (expect: .*)/)).1
    let forbidden = try Tool.run("run", Scratch.file(Self.lossy + advice))
    #expect(forbidden.status == 1 && !forbidden.output.contains("No rule forbids lost"))
  }

  @Test(.slow) func aSweepPrintsACommandThatReplaysItsSmallFailure() throws {
    let file = try Scratch.file(Self.lossy + "expect: {no-lost-writes: holds}")
    let sweep = try Tool.run("sweep", file, "--seeds", "2")
    #expect(sweep.status == 1 && Self.lines(sweep).count <= 24)
    let size = try #require(sweep.output.firstMatch(of: /shrinks to 1 fault, (\d+) operations?/))
    #expect(try #require(Int(size.1)) <= 20)
    let command = try #require(sweep.output.firstMatch(of: /\nreplay: \S+ (.*)/)).1
    let replay = try Self.shell(String(command), in: Repository.root)
    #expect(replay.status == 1 && replay.output.contains("no-lost-writes"))
    let fix = "--set strategy.acknowledge=majority --set strategy.fencing=true"
    #expect(try Self.shell("\(command) \(fix)", in: Repository.root).status != 1)
  }

  @Test(.slow, arguments: ["no-lost-writes", "lost-acknowledged-writes"])
  func aShrunkFileForCIFailsWhileTheBugExists(check: String) throws {
    let file = try Scratch.file(Self.lossy)
    for (flags, status) in [([], Int32(0)), (["--for-ci"], 1)] {
      let small = Scratch.path(".yaml")
      let words = ["shrink", file, "--check", check, "--runs", "12", "--out", small]
      try #require(try Tool.run(words + flags).status == 0)
      #expect(try Tool.run("run", small).status == status)
    }
  }

  /// The forced failover loses rows. The same fault in the user's own file excuses nothing.
  @Test(.slow) func theLastLineSaysThatADrawnFaultExcusesARule() throws {
    let scenario = """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, lease: 500ms, heartbeat: 100ms, lag: 500ms}
      duration: 4s
      workload:
        kind: sql
        schema: CREATE TABLE notes (id text PRIMARY KEY)
        transactions: [{name: note, params: {id: uuid}, sql: "INSERT INTO notes VALUES (:id)"}]
      faults: [{at: 1s, for: 2s, isolate: a}, {at: 1s, fail-over: b}]
      invariants: [{name: kept, over: responses, sql: SELECT id FROM note EXCEPT SELECT id FROM notes}]
      """
    let folder = try Workspace(["s.yaml": scenario])
    let drawn = try folder.run("splitbrain run s.yaml --set random-faults=true")
    #expect(
      drawn.output.contains("\nPASSED: rules broke only under faults that excuse them."), "\(drawn)"
    )
    let own = try folder.run("splitbrain run s.yaml")
    #expect(own.output.contains("\nFAILED: async-primary broke \"kept\"."), "\(own)")
  }

  @Test(.slow) func aRunWithoutWritesGivesEachReasonOnce() throws {
    let text = try Tool.run("run", "ycsb-a", "--variant", "raft", "--set", "workload.mix={read: 1}")
      .output.replacing(/\s+/, with: " ")
    #expect(text.ranges(of: "reads alone prove nothing").count == 1, "\(text)")
    #expect(
      text.contains("No write was acknowledged.") && !text.contains("expect: says"), "\(text)")
  }

  @Test func theHelpFitsOneScreenAndNamesEveryCommand() throws {
    let help = try Tool.run("--help")
    #expect(Self.lines(help).count <= 40 && Self.lines(help).allSatisfy { $0.count <= 80 })
    let pages = try FileManager.default.contentsOfDirectory(
      atPath: Repository.root.path + "/Sources/Products/SplitbrainCommand/Commands")
    for page in pages where page.hasSuffix("Command.swift") {
      #expect(help.output.contains(page.dropLast("Command.swift".count).lowercased()))
    }
  }

  @Test func aClosedPipeGetsNoMessage() throws {
    let result = try Tool.shell("{ sleep 0.2; \"$tool\" list faults; echo $? >&2; } | true")
    #expect(result.errors == "74\n")
  }
}
