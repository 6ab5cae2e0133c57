// Rules for every shipped preset: its label, its variants, and its vendor's claim in other regions than its own.

import Analysis
import Checking
import Experiments
import Running
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import ScenarioFile

@Suite("Every preset") struct PresetClaimTests {
  static let names = EmbeddedPreset.all.map(\.name)

  private func variants(_ name: String) throws -> [Scenario] {
    try Scenario.load(try #require(EmbeddedPreset.named(name)).bytes, file: name)
  }

  private func failedChecks(of scenario: Scenario) throws -> [String] {
    var options = RunOptions()
    options.store = .memory
    let run = try Runner.run(scenario, seed: 1, options).run
    // A run with a long outage may have too few operations to check every promise.
    let failed = run.checks.filter { check in
      let isPromise = check.basis == .promised && check.subject == .guarantee
      return isPromise ? check.outcome == .violated : check.outcome != .holds
    }
    return run.complaints + failed.map { "\($0.name): \($0.verdict.explanation)" }
  }

  @Test(arguments: names) func statesItsSourcesAndLimits(name: String) throws {
    let preset = try #require(try variants(name)[0].presetUse).preset
    #expect(!preset.source.isEmpty)
    #expect(preset.limits?.isEmpty == false, "add limits: to the preset section")
  }

  @Test(arguments: names) func runsSomethingElseBeyondItsFaultModel(name: String) throws {
    let all = try variants(name)
    #expect(all.prefix(2).map(\.variant) == ["within", "beyond"])
    let runs = all.map { $0.source.without(["expect"]).entries.map(\.value.flow).sorted() }
    #expect(Set(runs).count == runs.count)
  }

  /// Otherwise the end of the fault would satisfy the limit without a failover.
  @Test(arguments: names) func limitsItsRTOToLessThanItsFault(name: String) throws {
    let within = try variants(name)[0]
    let faults = (within.source["faults"]?.elements ?? []).compactMap { $0["for"] }
    let lengths = faults.compactMap { Quantity.duration($0, "for", Problems()) }
    for entry in within.source["expect"]?.entries ?? [] where entry.name.hasPrefix("rto") {
      guard case .scalar(let text, _) = entry.value.content, text.hasPrefix("<"),
        let longest = lengths.max()
      else { continue }
      let bound = Setting.word(String(text.drop { !$0.isNumber }))
      #expect(try #require(Quantity.duration(bound, entry.name, Problems())) < longest)
    }
  }

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 3, of: names), [2, 3, 5])
  func holdsItsClaimInOtherRegions(name: String, count: Int)
    throws
  {
    let within = try variants(name)[0]
    let text = Array(moved(within, toRegions: count).document.utf8)
    guard try #require(within.preset).regionCounts.contains(count) else {
      let error = #expect(throws: ScenarioError.self) { try Scenario.load(text, file: "own.yaml") }
      #expect(error?.problems.contains { $0.message.hasPrefix("preset \(name) needs") } == true)
      return
    }
    #expect(try failedChecks(of: Scenario.load(text, file: "own.yaml")[0]) == [])
  }

  /// The variant `within` as a user would write it, in the regions r1, r2 and so on.
  private func moved(_ within: Scenario, toRegions count: Int) -> Setting {
    let regions = (1...count).map { Setting.word("r\($0)") }
    func renamed(_ setting: Setting) -> Setting {
      switch setting.content {
      case .scalar(let text, _):
        within.topology.region(named: text).map { regions[min($0.index, count - 1)] } ?? setting
      // The zones of one region become one region.
      case .list(let elements): elements.first.map(renamed) ?? setting
      case .map(let entries): entries.reduce(setting) { $0.with($1.name, renamed($1.value)) }
      }
    }
    let faults = (within.source["faults"]?.elements ?? []).map { fault in
      fault["partition"] == nil
        ? renamed(fault) : fault.without(["partition"]).with("isolate", regions[count - 1])
    }
    var moved = within.source.without(["preset", "name", "about"])
      .with("regions", Setting(list: regions)).with("network", ["latency": "15ms"])
      .with("strategy", ["preset": .word(within.name)]).with("faults", Setting(list: faults))
    // Two regions have no majority without each other, and a single voter has no successor.
    if count == 2 || within.preset?.placement?["members"] != nil, let expect = moved["expect"] {
      moved = moved.with("expect", expect.without(["rto", "rto-first", "rto-p50", "rto-last"]))
    }
    return moved
  }
}
