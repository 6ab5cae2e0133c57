// The same scenario and seed must give the same run: the same messages, also after they have been through their wire form,
// and the same digest of events, history and databases.

import Scenarios
import Simulation

extension Conformance {
  /// One run with faults for each workload: what is compared.
  func repeatedScenarios(seed: UInt64) -> [String] {
    workloads.map { text($0, regions: regions ?? 3, seed: seed) }
  }

  /// Each of those runs in a second process, and here; twice here where there can be no second.
  func compareProcesses(seed: UInt64) throws {
    let scenarios = repeatedScenarios(seed: seed)
    let others: [SecondProcess.Transcript]?
    do {
      others = try SecondProcess.transcripts(scenarios, of: catalogText)
    } catch let silence as SecondProcess.Silence {
      // What stopped it there may show here.
      for workload in workloads { try compareMessages(workload, seed: seed) }
      throw ConformanceFailure(
        what: "this test did not complete the same check when it was rerun in a second process",
        witness: silence.output.split(separator: "\n").suffix(10).map(String.init), seed: seed,
        scenario: scenarios[0])
    }
    for (number, text) in scenarios.enumerated() {
      try compare(text, seed: seed, with: others?[number] ?? transcript(of: text, seed: seed))
    }
  }

  /// One run with faults, twice in this process.
  package func compareMessages(_ workload: String, seed: UInt64) throws {
    let text = text(workload, regions: regions ?? 3, seed: seed)
    try compare(text, seed: seed, with: transcript(of: text, seed: seed))
  }

  func transcript(of text: String, seed: UInt64) throws -> SecondProcess.Transcript {
    let record = WireRecord()
    return (record, try digest(of: text, seed: seed) { record.keep($0) })
  }

  private func compare(_ text: String, seed: UInt64, with other: SecondProcess.Transcript) throws {
    let own = try digest(of: text, seed: seed) { other.messages.objection(to: $0) }
    guard own != other.digest else { return }
    throw ConformanceFailure(
      what: "two runs with the same seed differ, but not in the contents of a message",
      witness: ["run FILE --verify-determinism reports the first event that differs"], seed: seed,
      scenario: text)
  }

  private func digest(
    of text: String, seed: UInt64, objection: @escaping @Sendable (any Payload) -> String?
  ) throws -> String {
    var options = RunOptions.forDecisions
    options.objectionToMessage = objection
    let run = try Runner.run(load(text), seed: seed, options, wallClock: { 0 }).run
    guard let complaint = run.complaints.first else { return run.digest }
    throw ConformanceFailure(what: complaint, witness: [], seed: seed, scenario: text)
  }
}
