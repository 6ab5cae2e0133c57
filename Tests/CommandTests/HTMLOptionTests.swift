// The pages that `--html` writes, for each command that has the option.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct HTMLOptionTests {
  private static let hostile = "</title><script>alert(\"x\")</script> & <b>"

  /// Two designs, of which the second has markup in its name and fails an expectation.
  private static let scenario = """
    name: '\(hostile)'
    regions: [us-east-1, us-west-2, eu-west-1]
    network: {preset: aws}
    workload: {kind: register, keys: 8, clients-per-region: 2, think: 200ms, timeout: 1s, record: 1kB}
    duration: 6s
    faults: [{at: 2s, for: 2s, crash: us-east-1}]
    cost: {storage: 1GB, compute: {price: 0.5, source: '\(hostile)', instances: {us-east-1: 1}}}
    requirements: {steady-p99: 5s}
    strategy: {kind: raft}
    variants:
      - name: consensus
      - {name: '\(hostile)', strategy: {kind: crdt}, expect: {p99: < 1ns}}

    """

  @Test(
    .slow,
    arguments: [
      ["decide", "--seeds", "2", "--flip-seeds", "1"],
      ["compare", "--seeds", "2", "--set", "requirements={}"],
      ["curve", "--seeds", "1", "--vary", "network.scale=1,2"], ["run", "--seeds", "2"],
      ["results"],
    ])
  func pagesEscapeNamesAndLabelEveryFigure(_ words: [String]) throws {
    var input = try Scratch.file(Self.scenario)
    if words[0] == "results" {
      let results = Scratch.path()
      _ = try Tool.run("sweep", input, "--seeds", "2", "--out", results)
      input = results
    }
    let path = Scratch.path()
    let result = try Tool.run([words[0], input, "--html", path] + words.dropFirst())
    #expect(result.status <= 1, "\(result.errors)")
    let page = try String(contentsOfFile: path, encoding: .utf8)
    #expect(page.contains("&lt;script&gt;alert(&quot;x&quot;)&lt;/script&gt; &amp; &lt;b&gt;"))
    #expect(!page.contains("<script>alert") && !page.contains("<b>"))
    // Markup that is escaped by mistake would show as text.
    #expect(!page.contains(/&lt;(small|span|pre|div|li|p|strong)\b/))
    let figures = page.components(separatedBy: "<figure>").dropFirst()
    #expect(figures.count > 2 && figures.count == page.components(separatedBy: "<svg").count - 1)
    for figure in figures {
      #expect(figure.hasPrefix("<figcaption>") && !figure.hasPrefix("<figcaption><"))
      #expect(figure.contains(/\((us|ms|s|min|h|%|count|per second|USD|[^)]*log scale)\)<\/text>/))
    }
    if words[0] == "decide" { #expect(page.contains("against inter-region latency</figcaption>")) }
    guard ["run", "results"].contains(words[0]) else { return }
    #expect(page.contains(/"lead violated">FAILED:/))
    #expect(page.contains("<summary>Failures"))
    #expect(page.contains(/--variant '[^']*' --seed 2<\/pre>/))
  }
}
