// A recording without the simulator's details is what a run on a real database gives.

import Splitbrain
import TestSupport
import Testing

@Suite struct RecordingTests {
  private static let clientSide = [
    "rto", "rto-first", "rto-p50", "rto-last", "availability", "final-availability",
    "served-requests",
    "error-time", "failover-time", "throughput", "p50", "p95", "p99", "max", "read-p99",
    "write-p99",
    "response-p99", "steady-p50", "steady-p99", "steady-write-p99", "refused-reads",
  ]

  @Test(
    .slow,
    arguments: SampleSize.cases(oneIn: 135, optimizedOneIn: 3, of: Design.all),
    [Incident.Workload.register, .set, .transactions])
  func clientSideMetricsAndVerdictsNeedNoSimulator(design: Design, workload: Incident.Workload)
    throws
  {
    var incident = Incident(design)
    (incident.workload, incident.lag, incident.ratePerClient) = (workload, 1, 0.5)
    // Gossip has no sets.
    guard let scenario = try? scenarios("\(incident)")[0] else { return }
    var (options, analysis) = (RunOptions(), AnalysisOptions())
    (options.store, analysis.blackBox) = (.memory, true)
    let recording = try SimulatedRun(scenario, seed: 1, options).recording
    let whole = try Run(analyzing: recording, of: scenario, analysis)
    // The same run as its clients and operators saw it.
    var observed: Recording = recording
    observed.simulation = nil
    observed.clients.forgetVersions()
    let stripped = try Run(analyzing: observed, of: scenario, analysis)

    for name in Self.clientSide {
      #expect(
        stripped.measures[name] != nil && stripped.measures[name] == whole.measures[name], "\(name)"
      )
    }
    func verdicts(_ run: Run) -> [String] {
      run.checks.filter { $0.subject == .guarantee && $0.name != "converged" }.map {
        "\($0.name) \($0.verdict.validity)"
      }
    }
    #expect(verdicts(stripped) == verdicts(whole) && !verdicts(whole).isEmpty)
    // The final reads show every lost insert. Only storage shows a lost write that was overwritten.
    if workload == .set, recording.clients.unreadableKeys.isEmpty {
      #expect(stripped.lost == whole.lost)
    } else {
      #expect(stripped.measures.unknownReason(of: .lostAcknowledgedWrites) != nil)
    }
    #expect(stripped.digest.isEmpty && stripped.measures["conflicts"] == nil)
  }
}
