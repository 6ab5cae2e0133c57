// A fix edits a file with anchors, aliases and merge keys as `--set` changes one of its designs.

import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import ScenarioFile

/// A file whose first design is `quorum`, with a prediction and two limits.
private struct DrawnFile {
  private typealias Entries = [(key: String, value: String)]

  private(set) var text: String = ""
  /// The lines that only hold anchors.
  private(set) var definitions: String = ""
  private(set) var comments: [String] = []
  private(set) var variant: String?
  private var random: Random
  private var anchorCount: Int = 0

  private static let sections: [(name: String, entries: Entries)] = [
    ("strategy", [("kind", "quorum"), ("r", "1"), ("w", "1")]),
    ("expect", [("converged", "violated"), ("p99", "'< 1s'"), ("write-p99", "'< 2s'")]),
  ]

  init(seed: UInt64) {
    random = Random(seed: seed, stream: "anchors")
    variant = random.below(3) == 0 ? nil : "x"
    let ownCount: Int = variant == nil ? 0 : random.below(3)
    let sections = random.below(2) == 0 ? Self.sections : Self.sections.reversed()
    let shared: String = lines(of: Array(sections.dropFirst(ownCount)), indent: "")
    let own: String = lines(of: Array(sections.prefix(ownCount)), indent: "  ")
    var rest: String = ""
    if variant != nil {
      rest = "variants:\n- &x\n  name: x\n\(own)" + random.pick(["", "- {<<: *x, name: heir}\n"])
      rest += "- name: y\n  strategy: {kind: crdt}\n"
    }
    // Every anchor of a section, or of a value in it, has another user.
    for anchor in (shared + own).matches(of: /&(strategy|expect|kind|converged)\b/).map(\.1) {
      rest += "x-\(anchor): *\(anchor)\n"
    }
    text = definitions + "regions: [a, b]\nworkload: {kind: register}\n" + shared + rest
  }

  private mutating func comment() -> String {
    guard random.below(2) == 0 else { return "" }
    comments.append("# note \(comments.count), *é: [x]")
    return "  " + comments[comments.count - 1]
  }

  private func flow(_ entries: Entries) -> String {
    "{" + entries.map { "\($0.key): \($0.value)" }.joined(separator: ", ") + "}"
  }

  /// Returns an alias of a value.
  private mutating func define(_ value: String) -> String {
    anchorCount += 1
    definitions += "x-\(anchorCount): &a-\(anchorCount) \(value)\(comment())\n"
    return "*a-\(anchorCount)"
  }

  /// Returns entries with the same meaning, some of which come from anchors.
  private mutating func spelled(_ entries: Entries, depth: Int) -> Entries {
    var own: Entries = []
    var merged: Entries = []
    for (key, value) in entries {
      let place: Int = depth > 1 ? 0 : random.below(5)
      if place >= 3 { merged.append((key, value)) }
      if place == 2 { own.append((key, define(value))) }
      if place < 2 || place == 4 { own.append((key, value)) }
    }
    guard !merged.isEmpty else { return own }
    let alias: String = define(flow(spelled(merged, depth: depth + 1)))
    return [("<<", random.below(3) == 0 ? "[\(define("{}")), \(alias)]" : alias)] + own
  }

  private mutating func lines(of sections: [(name: String, entries: Entries)], indent: String)
    -> String
  {
    var text: String = ""
    var merged: Entries = []
    for (name, plain) in sections {
      let entries: Entries = spelled(plain, depth: 0)
      let anchor: String = random.pick(["", " &\(name)"])
      let anchored: Entries = entries.map { key, value in
        (key, key == plain[0].key && value == plain[0].value ? "&\(key) \(value)" : value)
      }
      switch random.below(5) {
      case 0: merged.append((name, flow(entries)))
      case 1: text += "\(indent)\(name): \(define(flow(entries)))\(comment())\n"
      case 2: text += "\(indent)\(name):\(anchor) \(flow(anchored))\(comment())\n"
      default:
        text += "\(indent)\(name):\(anchor)\(comment())\n"
        for (key, value) in anchored { text += "\(indent)  \(key): \(value)\(comment())\n" }
      }
    }
    return merged.isEmpty ? text : "\(indent)<<: \(define(flow(merged)))\(comment())\n" + text
  }
}

@Suite struct SharedSettingEditTests {
  private func settings(_ scenario: Scenario) -> [String] {
    ["strategy", "expect"].flatMap { section in
      (scenario.source[section]?.entries ?? []).map { "\(section).\($0.name)=\($0.value.flow)" }
    }.sorted()
  }

  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(90), full: 3_000))
  func aFixChangesOnlyItsDesign(seed: UInt64) throws {
    let file: DrawnFile = DrawnFile(seed: seed)
    let changes: [String] = [
      "strategy.r=2", "strategy={kind: raft}", "strategy.linearizable=false",
    ]
    let change: String = changes[Int(seed % 3)]
    let original: ScenarioText = try ScenarioText(file.text)
    var edited: ScenarioText = original
    #expect(throws: Never.self, "\(change)\n\(file.text)") {
      try edited.apply(change, to: file.variant)
      try edited.dropExpectation("converged", of: file.variant)
    }
    let shown: Comment = "\(change)\n\(file.text)\n\(edited.text)"
    let before: [Scenario] = try load(file.text)
    let expected: Scenario = try before[0].changed(by: [change, "expect.converged=null"])
    #expect(expected.expectations.map(\.name).sorted() == ["p99", "write-p99"])
    #expect(
      try load(edited.text).map(settings) == ([expected] + before.dropFirst()).map(settings), shown)
    #expect(edited.text.hasPrefix(file.definitions), shown)
    #expect(file.comments.allSatisfy { edited.text.ranges(of: $0).count == 1 }, shown)
    for entry in original.root.entries where entry.name.hasPrefix("x-") {
      #expect(edited.root[entry.name]?.flow == entry.value.flow, shown)
    }
  }

  @Test(arguments: [
    "x-f: &f {at: 1s, for: 1s, crash: a}\nfaults: [*f, *f]",
    "x-f: &f [{at: 1s, for: 1s, crash: a}, {at: 1s, for: 1s, crash: a}]\nfaults: *f",
    "faults:\n- &a-f {at: 1s, for: 1s, crash: a}\n- {<<: *a-f}",
    "faults: [{at: &t 1s, for: *t, crash: a}, {at: *t, for: *t, crash: a}]",
  ])
  func aControlChangesOnlyItsFault(source: String) throws {
    let other: String = "{at: 1s, for: 1s, crash: a}"
    for index in 0...1 {
      var moved: ScenarioText = try ScenarioText(source)
      var removed: ScenarioText = moved
      try moved.set(["faults", "\(index)", "at"], to: .word("3s"))
      try removed.set(["faults", "\(index)"], to: nil)
      #expect(moved.root[path: ["faults", "\(index)", "at"]]?.flow == "3s")
      #expect(moved.root[path: ["faults", "\(index)", "for"]]?.flow == "1s")
      let unmoved: Setting? = moved.root[path: ["faults", "\(1 - index)"]]
      #expect(["at", "for", "crash"].map { unmoved?[$0]?.flow } == ["1s", "1s", "a"])
      #expect(removed.root["faults"]?.flow == "[\(other)]")
    }
  }
}
