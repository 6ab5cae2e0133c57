// Curves: the values of an axis, the runs behind each point, and where a server's time ends, against its closed form.

import Foundation
import Reports
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct CurveTests {
  static let ranges: [(text: String, isLinear: Bool, values: [String])] = [
    ("a=100/s..10000/s", false, ["100/s", "316/s", "1000/s", "3160/s", "10000/s"]),
    ("a=0..8", true, ["0", "2", "4", "6", "8"]),
    ("a=1..4", false, ["1", "2", "3", "4"]),
    ("a=10ms..1s", false, ["10ms", "31.6ms", "100ms", "316ms", "1000ms"]),
    ("a=0.5..4", false, ["0.5", "0.841", "1.41", "2.38", "4"]),
    ("a=1000..1", false, ["1000", "178", "32", "6", "1"]),
    ("a=1024..1028", true, ["1024", "1025", "1026", "1027", "1028"]),
    ("a=1004/s..1006/s", true, ["1004/s", "1004.5/s", "1005/s", "1005.5/s", "1006/s"]),
    ("a=0%..1%", true, ["0%", "0.25%", "0.5%", "0.75%", "1%"]),
    ("a=local,one,2", false, ["local", "one", "2"]),
    ("a={kind: raft, x: [1, 2]},{kind: crdt}", false, ["{kind: raft, x: [1, 2]}", "{kind: crdt}"]),
  ]

  @Test(arguments: ranges)
  func valuesAsPeopleWouldWriteThem(_ text: String, _ isLinear: Bool, _ values: [String]) throws {
    let axis = try Axis(text, count: 5, isLinear: isLinear)
    #expect(axis.path == "a" && axis.values == values)
  }

  @Test(arguments: [
    "", "a", "=1..2", "a=", "a=1", "a=1..x", "a=1s..2", "a=0..5", "a=1..1", "a=1ms..2%",
  ])
  func whatIsNoAxis(_ text: String) {
    #expect(throws: Axis.Objection.self) { try Axis(text, count: 5, isLinear: false) }
  }

  private func curve(
    _ text: String, _ vary: String, more: [String] = [], points: Int, seeds: Int = 1
  ) throws -> Curve {
    let scenarios = try Scenario.load(Array(text.utf8), file: "curve.yaml", catalog: .standard)
    var curve = try Curve(
      Comparison(scenarios, seeds: seeds),
      along: try Axis(vary, count: points, isLinear: false),
      more: try more.map { try Axis($0, count: points, isLinear: false) })
    var options = RunOptions.forDecisions
    options.store = .memory
    curve.comparison.run(options, threads: 2)
    #expect(curve.comparison.complaints.isEmpty)
    return curve
  }

  /// A server that needs 2 ms of its processor for each request serves 500 a second and no more.
  @Test(.slow) func whereAServerIsFull() throws {
    let curve = try curve(
      """
      regions: [a]
      machine: {cpu: 2ms, sync: 0s}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 100, clients-per-region: 400, rate: 1/s}
      duration: 10s
      requirements: {response-p99: 100ms}
      """, "workload.rate=50/s..5000/s", points: 9)
    let line = curve.lines[0]
    let served = line.points.map { $0.spread(.throughput).median ?? 0 }
    let rates = [50.0, 88.9, 158, 281, 500, 889, 1580, 2810]
    for (rate, served) in zip(rates, served) {
      // In an overload, the wait grows by rate / 500 - 1 seconds a second, until it reaches the timeout of 2 s.
      let seconds = rate > 500 ? 2 / (rate / 500 - 1) : 10
      #expect(abs(served / (rate * seconds / 10) - 1) < 0.2, "\(served) of \(rate)")
    }
    #expect(served[8] < 500)
    guard case .upTo(let last?, _, _) = line.reach else {
      Issue.record("there is no knee")
      return
    }
    #expect(curve.axis.values[last] == "281/s")
  }

  /// What waits is one batch with one sync. Clients who ask again at once find the next batch begun, so that two halves of them
  /// take turns: each turn serves n/2 in 5 ms for the disk and 200 us of the processor for each.
  @Test(.slow) func whatADiskAllows() throws {
    let curve = try curve(
      """
      regions: [a]
      network: {clients: 0ms}
      machine: {cpu: 200us, sync: 5ms}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 100, think: 1us, mix: {write: 100}}
      duration: 5s
      """, "workload.clients-per-region=4,16,64,256", points: 4)
    for (clients, point) in zip([4.0, 16, 64, 256], curve.lines[0].points) {
      let turn = 0.005 + clients / 2 * 0.0002
      let served = point.spread(.throughput).median ?? 0
      #expect(abs(served / (clients / 2 / turn) - 1) < 0.02, "\(clients) clients: \(served)")
    }
  }

  /// More of a setting may be better: then it is told where a design gets there.
  @Test func whatFailsAtFirstMayHoldLater() throws {
    let curve = try curve(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 100, clients-per-region: 400}
      duration: 5s
      requirements: {throughput: 100/s}
      """, "workload.rate=50/s,200/s,400/s", points: 3)
    let text = CurveReport(curve, file: "later.yaml").document().text(TextStyle(showsDetails: true))
    #expect(text.contains("\nasync-primary fails at workload.rate=50/s (throughput >= "), "\(text)")
    #expect(text.contains(" It passes at 200/s and 400/s."), "\(text)")
  }

  @Test func eachFurtherSettingMakesLines() throws {
    let curve = try curve(
      """
      name: further
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: quorum}
      workload: {kind: register, keys: 3, think: 100ms}
      duration: 2s
      expect: {p99: "< 1ns"}
      """, "network.scale=1,2,4", more: ["strategy.r=1,3"], points: 2, seeds: 2)
    #expect(curve.lines.map(\.name) == ["quorum, strategy.r=1", "quorum, strategy.r=3"])
    let (near, far) = (curve.lines[0], curve.lines[1])
    // One of three is the coordinator's own region: no way to go. For three both others must answer.
    #expect(near.points.allSatisfy { ($0.spread(.readP99).median ?? 1) < 0.005 })
    for (point, factor) in zip(far.points, [1.0, 2, 4]) {
      #expect(abs((point.spread(.readP99).median ?? 0) / (0.02 * factor) - 1) < 0.2)
    }
    let report = CurveReport(curve, file: "further.yaml", figures: [.readP99])
    let text = report.document().text(TextStyle(showsDetails: true))
    #expect(text.contains("network.scale  quorum, strategy.r=1  quorum, strategy.r=3\n"), "\(text)")
    #expect(text.contains("did no harm at any value"))
    let rows = report.csv.split(separator: "\n")
    #expect(
      rows.count == 7 && rows[1].hasPrefix("\"quorum, strategy.r=1\",network.scale,1,read-p99,s,2,")
    )
    let page = report.document().html
    #expect(
      page.contains("<figcaption>Read p99 latency against network.scale</figcaption>")
        && page.components(separatedBy: "<circle").count == 7)
  }

  @Test func aValueThatDoesNotFitIsToldWithItsPath() throws {
    let text = "regions: [a]\nstrategy: {kind: raft}"
    let base = Comparison(
      try Scenario.load(Array(text.utf8), file: "c.yaml", catalog: .standard), seeds: 1)
    do {
      _ = try Curve(base, along: try Axis("workload.kyes=1,2", count: 2, isLinear: false))
      Issue.record("it fits")
    } catch {
      #expect("\(error)".contains("--set workload.kyes=1"), "\(error)")
    }
  }
}
