// A broken invariant of the workload is in each summary, although no strategy promised it.

import TestSupport
import Testing

@Suite struct BrokenRuleTests {
  @Test(.slow) func summariesAndPagesSayWhatHappenedToTheMoney() throws {
    let workspace = try Workspace([
      "s.yaml": """
      regions: [a, b]
      network: {latency: 20ms}
      workload: {kind: bank, clients-per-region: 2, think: 10ms}
      duration: 1s
      variants: [{name: single, strategy: {kind: async-primary}}, {name: merging, strategy: {kind: crdt}}]
      """
    ])
    let sentence = /merging broke .{1,6}bank.{1,6}: the accounts hold \d+, not/
    let run = try workspace.run("splitbrain run s.yaml --html run.html")
    #expect(run.status == 0 && run.output.contains(sentence))
    let page = try workspace.run("cat run.html").output
    #expect(page.contains(sentence) && !page.contains("ran as expected"))
    for command in ["sweep s.yaml --out r.db", "run s.yaml"] {
      let output = try workspace.run("splitbrain \(command) --seeds 2 --html grid.html").output
      #expect(
        output.contains("merging broke \"bank\" in 2 of 2 runs, for example: the accounts hold"))
      #expect(
        output.contains(/single +✓ +✓/) && !output.contains(/[Aa]s expected|not tested/))
      let rows = try workspace.run(#"grep '<div class="seeds">' grid.html"#).output
      #expect(
        rows.matches(of: /<([ia]) class="(\w+)"/).map { "\($0.1) \($0.2)" } == [
          "i fine", "i fine", "a lossy", "a lossy",
        ])
    }
  }
}
