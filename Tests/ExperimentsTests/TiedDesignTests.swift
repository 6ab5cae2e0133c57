// Designs that only sampling error separates are tied, on every seed and in every order.

import ScenarioHarness
import Splitbrain
import Testing

@Suite struct TiedDesignTests {
  private func text(_ variants: [String]) -> String {
    """
    regions: [us-east-1, us-west-2]
    network: {preset: aws}
    strategy: {kind: crdt}
    workload: {kind: register, keys: 500, rate: 100/s, record: 1kB}
    machine: {sync: 10ms}
    duration: 2s
    requirements: {steady-p99: 1s}
    cost: {storage: 1GB, compute: {price: 1, instances: {us-east-1: 10}}}
    variants: [\(variants.joined(separator: ", "))]
    """
  }

  @Test(.slow, arguments: 1...3) func noiseElectsNoDesign(seed: Int) throws {
    let variants = [
      "{name: first}", "{name: second, machine.sync: 9990us}",
      "{name: dearer, cost.compute.price: 1.5}",
    ]
    let comparison = try compare(
      text(seed.isMultiple(of: 2) ? variants : variants.reversed()), ["seed=\(seed)"])
    let decision = comparison.decision
    #expect(Set(([decision.winner] + decision.tied).map { $0?.name }) == ["first", "second"])
    #expect(comparison.text.contains("It is tied on cost with"))
    #expect(!comparison.text.contains("has the lower"))
  }

  @Test func anInterruptedComparisonRecommendsNothing() throws {
    var comparison = Comparison(try load(text(["{name: only}"])), seeds: 2)
    var isInterrupted = false
    comparison.run(
      .forDecisions, threads: 1, isInterrupted: { isInterrupted },
      progress: { _, _ in isInterrupted = true })
    let text = ComparisonTable(comparison, file: "").text()
    #expect(text.contains("was interrupted") && !text.contains("Recommended"))
  }
}
