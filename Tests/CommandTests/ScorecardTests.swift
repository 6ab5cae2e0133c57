// Every command shows the same scorecard of the same runs, and its cells agree with the runs' JSON.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct ScorecardTests {
  /// By design and column: a cell's text, and its colour after a bar.
  private typealias Cells = [String: [String: String]]

  private static let colours = ["32": "good", "31": "bad", "33": "open"]

  /// Reads the bands of the table from a coloured terminal's text.
  private func cells(inText text: String) -> Cells {
    var cells: Cells = [:]
    for band in text.components(separatedBy: "\n\n").dropFirst().prefix(while: {
      $0.hasPrefix("  ")
    }) {
      let lines = band.split(separator: "\n").map(String.init)
      // A heading can take two lines, and its words start in its column.
      let headings = lines.prefix { $0.hasPrefix("    ") }
      let (last, words) = (headings.last ?? "", /\S+(?: \S+)*/)
      let titles = last.matches(of: words).map { title in
        let start = last[..<title.range.lowerBound].count
        return headings.compactMap { $0.dropFirst(start).prefixMatch(of: words)?.0 }
          .joined(separator: " ")
      }
      let rows = lines.dropFirst(headings.count).map {
        $0.split(separator: /\s{2,}/).map(String.init)
      }
      for row in rows where row[0] != "+ fix" {
        for (title, cell) in zip(titles, row.dropFirst()) {
          let painted = cell.wholeMatch(of: /\e\[(\d+)m(.*)\e\[0m/)
          cells[row[0], default: [:]][title] =
            painted.map { "\($0.2)|\(Self.colours[String($0.1)] ?? "")" } ?? cell + "|"
        }
      }
    }
    return cells
  }

  private func cells(inPage page: String) -> Cells {
    let table = page.firstMatch(of: /(?s)<div class="scorecard">.*?<\/table>/)?.0 ?? ""
    let titles = table.matches(of: /<th [^>]*>(.*?)<\/th>/).dropFirst().map { String($0.1) }
    var cells: Cells = [:]
    for row in table.matches(of: /<tr><td>(.*?)<\/td>(.*)<\/tr>/) where !row.1.hasSuffix("+ fix") {
      let own = row.2.matches(of: /class="(?:badge (\w+)|unbroken)">(.*?)</).map {
        "\($0.2)|\($0.1 ?? "")"
      }
      cells[String(row.1)] = Dictionary(uniqueKeysWithValues: zip(titles, own))
    }
    return cells
  }

  /// The coloured sentences at the top of a page.
  private func sentences(inPage page: String) -> [String] {
    let top = page.firstMatch(of: /(?s)<div class="findings">.*?<\/div>/)?.0 ?? ""
    return top.matches(of: /class="(?:lead|finding) (\w+)">(.*?)</).map { "\($0.2)|\($0.1)" }
      .sorted()
  }

  /// The pages that `serve` shows at some paths.
  private func served(_ paths: [String], in folder: Workspace) throws -> [String] {
    let script = """
      import subprocess, sys, urllib.request
      server = subprocess.Popen(["splitbrain", "serve", "saved", "--port", "0"], stdout=subprocess.PIPE, text=True)
      try:
          address = server.stdout.readline().split()[0]
          for path in sys.argv[1:]:
              page = urllib.request.build_opener(urllib.request.ProxyHandler({})).open(address + path).read()
              sys.stdout.buffer.write(page + b"\\f")
      finally:
          server.terminate()
      """
    let result = try folder.run(
      "python3 -c '\(script)' \(paths.map { "'\($0)'" }.joined(separator: " "))")
    let pages = result.output.split(separator: "\u{c}").map(String.init)
    try #require(pages.count == paths.count, "\(result.errors)")
    return pages
  }

  /// Three designs under one fault, with SQL and its rules or with a built-in workload.
  private func scenario(_ seed: Int) -> String {
    var drawn = DrawnScenario(seed)
    let fault = drawn.pick(
      "for: 1500ms, isolate: a", "outage: a", "for: 300ms, crash: all", "isolate: b")
    let sql = """
      workload:
        kind: sql
        clients-per-region: 1
        think: 150ms
        timeout: 500ms
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
        data: INSERT INTO t VALUES (1, 5), (2, 5)
        transactions:
          - name: move
            params: {a: {range: [1, 2]}, b: {range: [1, 2]}}
            sql: SELECT n FROM t WHERE id = :a; ABORT IF :n < 3; UPDATE t SET n = n - 3 WHERE id = :a; UPDATE t SET n = n + 3 WHERE id = :b;
      invariants:
        - {name: total, sql: SELECT sum(n) FROM t, expect: "== 10", message: "a: 1; total: {}"}
        - {name: no debt, sql: SELECT id FROM t WHERE n < 0}
      """
    let kind = drawn.pick("register", "bank", "set", "counter")
    let builtIn = "workload: {kind: \(kind), clients-per-region: 1, think: 100ms, timeout: 500ms}"
    let primary = drawn.pick("", ", failover: automatic, fencing: false")
    let text = """
      name: drawn
      regions: [a, b, c]
      network: {latency: \(drawn.pick("2ms", "20ms"))}
      \(seed.isMultiple(of: 2) ? builtIn : sql)
      duration: 4s
      seed: \(seed)
      faults: [{at: 1s, \(fault)}]
      variants:
        - {name: one, strategy: {kind: async-primary\(primary)}}
        - {name: two, strategy: {kind: \(drawn.pick("crdt", "quorum", "raft"))}}
      """
    return (try? Scenario.load(text.utf8, file: "s.yaml")) == nil ? scenario(seed + 1_000) : text
  }

  @Test(.slow, arguments: SampleSize.of(quick: 3...4, full: 1...60))
  func allCommandsShowTheSameCellsAndColours(seed: Int) throws {
    let text = scenario(seed)
    let folder = try Workspace(["s.yaml": text])
    let seeds = "--seeds \(seed.isMultiple(of: 4) ? 2 : 1) --store memory"
    func output(_ command: String) throws -> String { try folder.run(command).output }
    // On a narrower terminal, a worst value can stand on a line of its own.
    let run = try output(
      "COLUMNS=130 splitbrain run s.yaml \(seeds) --color always --html p.html --out saved")
    let expected = cells(inText: run)
    try #require(expected.count == 2 && expected["one"]?["acknowledged writes"] != nil, "\(run)")
    #expect(cells(inPage: try output("cat p.html")) == expected, "\(text)")
    // Only `run` has the rows of fixes, and the sentences on them.
    _ = try output("splitbrain compare s.yaml \(seeds) --html p.html")
    let page = try output("cat p.html")

    for command in [
      "sweep s.yaml \(seeds) --out r.db", "results r.db",
      "compare s.yaml \(seeds)",
    ] {
      let shown = try output(
        "COLUMNS=130 splitbrain \(command) --color always --html p.html")
      #expect(cells(inText: shown) == expected, "\(command)\n\(text)")
      let other = try output("cat p.html")
      #expect(cells(inPage: other) == expected, "\(command)\n\(text)")
      #expect(sentences(inPage: other) == sentences(inPage: page), "\(command)\n\(text)")
    }

    let markdown = try output("splitbrain results r.db --format markdown")
    let rows = markdown.split(separator: "\n").drop { !$0.hasPrefix("|") }.prefix(4).map {
      $0.replacing("\\", with: "").split(separator: "|").map {
        $0.trimmingCharacters(in: .whitespaces)
      }
    }
    for row in rows.dropFirst(2) {
      let own = rows[0].dropFirst().map { expected[row[0]]?[$0]?.prefix { $0 != "|" } ?? "" }
      #expect(own.map(String.init) == Array(row.dropFirst()), "\(text)")
    }

    let first = try Scenario.load(text.utf8, file: "s.yaml")[0].seed
    let pages = try served(["", "runs/drawn-two-\(first)"], in: folder)
    #expect(cells(inPage: pages[0]) == expected, "\(text)")
    for sentence in sentences(inPage: pages[0]) where !sentence.hasSuffix("|holds") {
      #expect(page.contains(sentence.prefix { $0.isLetter || $0.isNumber || $0 == " " }), "\(text)")
    }
    _ = try output("splitbrain run s.yaml --variant two --html one.html")
    let single = try output("cat one.html")
    #expect(cells(inPage: pages[1]) == cells(inPage: single) && pages[1].contains("data-views="))

    // A curve has each harm in its headline, in the same colour, and the matrix of `decide` has the same cells for the rules.
    _ = try output("splitbrain curve s.yaml --vary network.scale=1,2 \(seeds) --html c.html")
    let curve = sentences(inPage: try output("cat c.html"))
    for harm in sentences(inPage: page) where harm.contains(/^(one|two)\s(?!and)/) {
      let parts = harm.split(separator: "|")
      #expect(
        curve.contains {
          $0.hasPrefix("At network.scale=1, \(parts[0])") && $0.hasSuffix(parts[1])
        },
        "\(harm)\n\(curve)\n\(text)")
      #expect(!curve.contains { $0.hasPrefix(harm.prefix(4)) && $0.hasSuffix("holds") })
    }
    guard let total = expected["two"]?["total"]?.prefix(while: { $0 != "|" }) else { return }
    let decision = try output(
      "splitbrain decide s.yaml \(seeds) --flip-seeds 0 --set requirements.p99=1min --format markdown"
    )
    #expect(decision.replacing("\\", with: "").contains("| two | \(total) |"), "\(decision)")
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 4, of: 1...SampleSize.of(quick: 4, full: 60)))
  func theCellsAgreeWithTheJSON(seed: Int) throws {
    let folder = try Workspace(["s.yaml": scenario(seed)])
    let command = "splitbrain run s.yaml --variant one --store memory"
    let row = try #require(cells(inText: folder.run("\(command) --color always").output)["one"])
    let json = try folder.run("\(command) --format json")
    let lost = Int(json.json("figures.lost-acknowledged-writes")) ?? 0
    #expect(row["acknowledged writes"]?.hasPrefix("✗ \(lost) of") == (lost > 0))
    let never = json.json("recovery.clients").contains(/never"?:\s*[1-9]/)
    #expect((row["RTO"] == "✗ never|bad") == never, "\(json.json("recovery.clients"))")
    for name in ["total", "no debt", "bank"] where row[name] != nil {
      let isViolated = json.output.contains(#"{"name":"\#(name)","verdict":"violated""#)
      #expect(row[name]?.hasSuffix("|bad") == isViolated)
    }
  }

  @Test func twelveRulesAndLongNamesFitEightyColumns() throws {
    let long = String(repeating: "very long name ", count: 7)
    let rules = (1...12).map { number in
      let name =
        number == 1 ? String(repeating: "規則", count: 50) : "\(long.prefix(9 * number))\(number)"
      return
        "  - {name: \(name), sql: SELECT sum(n) FROM t, expect: '>= \(number)', message: '\(String(repeating: "x", count: 90)) {}'}"
    }
    let folder = try Workspace([
      "s.yaml": """
      name: \(long)
      regions: [a, b]
      workload: {kind: sql, schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer)", data: "INSERT INTO t VALUES (1, 20)"}
      duration: 2s
      script: [{at: 1s, client: a/0, sql: "UPDATE t SET n = 6"}]
      variants: [{name: \(long)A, strategy: {kind: crdt}}, {name: \(long)B, strategy: {kind: raft}}]
      invariants:
      \(rules.joined(separator: "\n"))
      """
    ])
    let result = try folder.run("splitbrain run s.yaml --details")
    let scorecard = try #require(
      result.output.firstMatch(of: /(?s).*?\n\n.*?broke[^\n]*/), "\(result.errors)"
    ).0
    // A word that is wider than a line stays whole.
    for line in scorecard.split(separator: "\n") where line.split(separator: " ").count > 1 {
      #expect(line.count + line.count { "規則".contains($0) } <= 80, "\(line)")
    }
    #expect(scorecard.matches(of: /✗ value 6/).count == 12 && scorecard.contains(" name A\n"))
  }

  @Test(.slow) func theReportOfBalanceHasThirtyEightLinesAtMost() throws {
    let text = try Workspace().run("splitbrain run balance").output
    #expect(text.count { $0 == "\n" } <= 38 && !text.contains("in one step"))
    #expect(text.contains("crdt broke \"total\": the accounts hold "))
  }

  @Test func aSavedRunOfAnEarlierReleaseHasAScorecard() throws {
    let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/../Fixtures"
    let folder = try Workspace()
    _ = try folder.run("cp -r '\(fixtures)/saved-3eb503cf' saved")
    for page in try served(["", "runs/money-crdt-1"], in: folder) {
      let row = try #require(cells(inPage: page)["crdt"])
      #expect(row["total"] == "✗|bad" && row["no overdraft"] == "✓|good")
      #expect(row["acknowledged writes"] == "! 41 updates lost|open" && page.contains("855 of 800"))
    }
  }

  @Test func aSavedRunWithoutItsLostServiceHasAYellowMark() throws {
    let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/../Fixtures"
    let folder = try Workspace()
    _ = try folder.run("cp -r '\(fixtures)/saved-a7ca9727' saved")
    let page = try served(["runs/balance-quorum-1"], in: folder)[0]
    #expect(cells(inPage: page)["quorum"]?["available"]?.contains(/^! 8\d\.\d\d %\|open$/) == true)
    #expect(page.contains(/Clients had no service for 1\d % of the time/))
  }

  @Test func savedRunsRetainAHealedViolationAMissedLimitAndLostService() throws {
    let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/../Fixtures"
    let folder = try Workspace()
    _ = try folder.run("cp -r '\(fixtures)/saved-90e0973e' saved")
    let pages = try served(["runs/wallets-counters-1", "runs/wallets-raft-1"], in: folder)
    #expect(cells(inPage: pages[0])["counters"]?["no overdraft"] == "✗ value -40 for 216 ms|bad")
    #expect(pages[1].contains("write-p99: 1.75 s"))
    #expect(pages[1].contains("For 3.5 s, the clients of eu-west-1 could not read or write."))
  }

  @Test(.slow) func theSavedRunsHistoriesAndScenariosOfTheLastReleaseOpen() throws {
    let fixtures = URL(fileURLWithPath: #filePath).deletingLastPathComponent().path + "/../Fixtures"
    let folder = try Workspace()
    _ = try folder.run("cp -r '\(fixtures)/saved-65076d6e' saved")
    let pages = try served(["runs/wallets-counters-1", "runs/wallets-raft-1"], in: folder)
    #expect(cells(inPage: pages[0])["counters"]?["no overdraft"] == "✗ value -40 for 333 ms|bad")
    #expect(pages[1].contains("write-p99 &lt;= 20ms"))
    let check = try folder.run("splitbrain check saved/*.jsonl --model linearizable")
    #expect(check.status == 1 && check.output.contains("37 operations"))
    for name in ["shrunk", "starter"] {
      let run = try folder.run("splitbrain run '\(fixtures)/scenario-65076d6e/\(name).yaml'")
      #expect(run.status == 0, "\(run.output)\(run.errors)")
    }
  }

  @Test func aSweepDoesNotSayThatALostWriteHadNoFault() throws {
    let folder = try Workspace([
      "s.yaml": """
      regions: [a, b, c]
      network: {latency: 100ms}
      strategy: {kind: async-primary, lag: 1s}
      workload: {kind: set, clients-per-region: 1, think: 200ms, mix: {insert: 1}}
      duration: 4s
      faults: [{at: 2s, outage: a}, {at: 2500ms, promote: b}]
      """
    ])
    let result = try folder.run(
      "splitbrain sweep s.yaml --seeds 1 --out r.db --checks-only --details")
    #expect(result.output.contains(/no-lost-writes: \S+ (before|during) outage/), "\(result)")
    #expect(!result.output.contains("without a fault"))
  }
}
