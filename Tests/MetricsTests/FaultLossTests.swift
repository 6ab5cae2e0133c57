// A fault that loses a write has had an effect, even if no request or packet met it.

import Splitbrain
import Testing

@Suite struct FaultLossTests {
  private static func scenario(_ strategy: String, durability: String, faults: String) -> String {
    let script = (0..<4).map {
      "{at: \(1_000 + 10 * $0)ms, client: a/0, op: write, key: k\($0), value: 1}"
    }
    return """
      regions: [a, b]
      strategy: {kind: \(strategy), lag: 2s}
      machine: {durability: \(durability)}
      workload: {kind: register}
      duration: 2s
      script: [\(script.joined(separator: ", "))]
      faults: [\(faults)]
      """
  }

  @Test(
    arguments: ["crdt", "multi-writer", "async-primary"],
    [
      ("before-sync", "{at: 1200ms, for: 1ms, crash: a}"),
      ("after-sync", "{at: 1200ms, outage: a}"),
      ("after-sync", "{at: 500ms, for: 1s, lose-syncs: a}, {at: 1200ms, for: 1ms, crash: a}"),
    ])
  func aFaultThatLosesAWriteHasHadAnEffect(strategy: String, fault: (String, String)) throws {
    let run = try run(Self.scenario(strategy, durability: fault.0, faults: fault.1))
    #expect(run.lost > 0 && run.faults.allSatisfy { $0.effect > 0 })
    #expect(run.verdict(of: "evidence") == .holds)
  }

  @Test func aHarmlessCrashIsNotCreditedWithALaterLoss() throws {
    let faults = "{at: 1200ms, for: 1ms, crash: b}, {at: 1500ms, outage: a}"
    let run = try run(Self.scenario("multi-writer", durability: "after-sync", faults: faults))
    #expect(run.lost == 4 && run.faults.map { $0.effect > 0 } == [false, true])
  }
}
