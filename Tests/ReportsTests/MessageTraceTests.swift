// What a run's messages tell of an anomaly: each has its cause, the run is the same with them kept, and a reader who knows the
// protocol finds the wrong one.

import Checking
import Foundation
import Histories
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Reports
@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct MessageTraceTests {
  /// The run of a bug of the catalogue, and its messages.
  private func run(_ bug: String) throws -> (run: Run, messages: RunMessages) {
    let (run, scenario) = try found(bug)
    let rows = RunFigures.rowsDrawn(run)
    return (run, try #require(try RunMessages(of: scenario, run, around: rows)))
  }

  /// The first run that shows a bug of the catalogue.
  private func found(_ bug: String) throws -> (Run, Scenario) {
    let folder = Repository.root.appendingPathComponent("scenarios/catalogue")
    let names = try FileManager.default.contentsOfDirectory(atPath: folder.path)
    let name = try #require(names.first { $0.hasPrefix(bug.lowercased() + "-") })
    let scenario = try Scenario.load(
      path: folder.appendingPathComponent(name).path, catalog: .standard)[0]
    var options = RunOptions()
    options.store = .memory
    for seed in 1...20 {
      let run = try Runner.run(scenario, seed: UInt64(seed), options).run
      if !RunFigures.rowsDrawn(run).isEmpty { return (run, scenario) }
    }
    throw CocoaError(.featureUnsupported)
  }

  /// What is sent because of a message is sent by who got it, after he had got it.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: ["B17", "B28", "B33"]))
  func causesComeFirst(
    _ bug: String
  ) throws {
    let all = try run(bug).messages.all
    #expect(all.count { $0.cause != nil } * 2 > all.count)
    for message in all {
      for received in message.received { #expect(received >= message.sent) }
      #expect(message.received.isEmpty || message.loss == nil)
      guard let cause = message.cause.map({ all[$0] }) else { continue }
      #expect(cause.to == message.from)
      #expect((cause.received.first ?? .never) <= message.sent)
    }
  }

  /// Every answer goes back to a request of its client.
  @Test(.slow, arguments: ["B17", "B28", "B33"]) func answersGoBackToRequests(_ bug: String) throws
  {
    let (run, messages) = try run(bug)
    var traced = 0
    for (row, request) in messages.requests where run.history.completions[row] == .ok {
      #expect(!request.places.isEmpty)
      let answers = messages.all.filter {
        $0.kind == .answer && $0.to == .client(request.client)
          && $0.received.first?.nanoseconds == run.history.returns[row]
      }
      #expect(!answers.isEmpty)
      for answer in answers {
        var (place, steps) = (answer.cause, 0)
        while let next = place, messages.all[next].kind != .request, steps < 100 {
          (place, steps) = (messages.all[next].cause, steps + 1)
        }
        if place != nil { traced += 1 }
      }
    }
    #expect(traced > 0)
    let shown = MessageChoice(messages, of: Array(messages.requests.keys)).shown
      .map { messages.all[$0] }
    for (row, request) in messages.requests where run.history.completions[row] == .ok {
      #expect(
        shown.contains {
          $0.kind == .answer && $0.to == .client(request.client)
            && $0.received.first?.nanoseconds == run.history.returns[row]
        }, "row \(row)")
    }
  }

  /// A read that does not write back what it found: the picture has its queries, what they found, and no store.
  @Test(.slow) func theMissingWriteBackIsToBeSeen() throws {
    let (run, messages) = try run("B28")
    let rows = RunFigures.rowsDrawn(run)
    let reads = rows.filter { run.history.functions[$0] == .read && !run.history.finals[$0] }
    #expect(!reads.isEmpty)
    for read in reads {
      let shown = MessageChoice(messages, of: [read]).shown.map { messages.all[$0] }
      let kinds = Set(shown.map(MessageChoice.kind))
      #expect(kinds.contains("query key") && !kinds.contains("store"), "\(kinds)")
    }
    let drawing = SpaceTimeDiagram(run, messages, of: rows).markup.text
    #expect(drawing.contains("query key"))
    let parser = XMLWellFormedness()
    #expect(parser.accepts(drawing))
  }

  /// An instant that is later is lower, and two texts do not stand in one line.
  @Test func timesRunDown() {
    let scale = TimeScale(texts: [5, 5, 900_000_000], others: [1, 5_000], from: 10, line: 14)
    let heights = [1, 5, 5_000, 900_000_000].map { scale.y($0) }
    #expect(heights == heights.sorted() && Set(heights).count == 4)
    #expect(heights[2] - heights[1] >= 28)
    #expect(scale.covers(400) && !scale.covers(900_000_001))
  }

  // MARK: For a viewer of traces

  /// An event of a trace file.
  private struct Event {
    let phase: String
    let thread: [Int]
    let from: Int64
    let to: Int64
    let flow: Int?

    init(_ object: [String: Any]) {
      func nanoseconds(_ name: String) -> Int64 {
        Int64(((object[name] as? Double ?? 0) * 1_000).rounded())
      }
      phase = object["ph"] as? String ?? ""
      thread = [object["pid"] as? Int ?? 0, object["tid"] as? Int ?? 0]
      from = nanoseconds("ts")
      to = from + nanoseconds("dur")
      flow = object["id"] as? Int
    }
  }

  @Test func notesStandInTracesAndDiagrams() throws {
    let text =
      "{name: n, regions: [a, b], network: {latency: 10ms}, strategy: {kind: careless}, duration: 1s, "
      + "workload: {kind: register, clients-per-region: 1, think: 50ms}}"
    let catalog = Catalog.standard.adding(strategies: [Careless.self])
    let scenario = try Scenario.load(text.utf8, file: "n.yaml", catalog: catalog)[0]
    let run = try Runner.run(scenario, seed: 1).run
    let messages = try #require(try RunMessages(of: scenario, run))
    let asked = messages.all.filter { $0.label == "ask" }
    #expect(asked.count > 5 && messages.notes.count == asked.count)
    #expect(zip(messages.notes, asked).allSatisfy { $0.region.index == 1 && $0.at <= $1.sent })
    var file = TraceFile()
    file.add(run, messages)
    #expect(file.text(replay: "").contains("passes <3> on"))
    let rows = Array((0..<run.history.count).filter { run.history.regions[$0] == 1 }.prefix(4))
    let around = try #require(try RunMessages(of: scenario, run, around: rows))
    let svg = SpaceTimeDiagram(run, around, of: rows).markup.text
    #expect(svg.contains("passes &lt;3&gt; on") && !svg.contains("passes &lt;9&gt; on"))
  }

  /// A viewer can draw it: slices of a thread lie in each other or apart, and each arrow begins and ends in one.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: ["B17", "B28", "B33"]))
  func aTraceFileCanBeDrawn(
    _ bug: String
  ) throws {
    let (run, scenario) = try found(bug)
    let messages = try #require(try RunMessages(of: scenario, run))
    var file = TraceFile()
    file.add(run, messages)
    let text = file.text(replay: "\"again\"")
    let object = try #require(
      try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
    let events = try #require(object["traceEvents"] as? [[String: Any]]).map(Event.init)
    let slices = Dictionary(grouping: events.filter { $0.phase == "X" }, by: \.thread)
    for (_, slices) in slices {
      var open: [Int64] = []
      for slice in slices.sorted(by: { ($0.from, $1.to) < ($1.from, $0.to) }) {
        while let end = open.last, end <= slice.from { open.removeLast() }
        #expect(slice.to <= open.last ?? .max)
        open.append(slice.to)
      }
    }
    let arrows = Dictionary(grouping: events.filter { $0.flow != nil }, by: \.flow)
    #expect(arrows.count > 100)
    for (_, ends) in arrows {
      #expect(ends.map(\.phase) == ["s", "f"])
      #expect(ends[0].from <= ends[1].from)
      for end in ends {
        #expect(slices[end.thread]?.contains { $0.from <= end.from && end.from <= $0.to } == true)
      }
    }
    let asked = run.history.calls.count { $0 >= run.start.nanoseconds }
    let sent = messages.all.count { $0.kind == .message || $0.kind == .answer }
    #expect(slices.values.reduce(0) { $0 + $1.count } >= asked + sent)
  }
}

/// Whether a text is XML.
private final class XMLWellFormedness {
  func accepts(_ text: String) -> Bool {
    var open: [Substring] = []
    var rest = text[...]
    while let start = rest.firstIndex(of: "<") {
      guard let end = rest[start...].firstIndex(of: ">") else { return false }
      let tag = rest[rest.index(after: start)..<end]
      rest = rest[rest.index(after: end)...]
      if tag.hasPrefix("/") {
        guard open.popLast() == tag.dropFirst() else { return false }
      } else if !tag.hasSuffix("/") {
        open.append(tag.prefix { $0 != " " && $0 != "\n" })
      }
    }
    return open.isEmpty
  }
}
