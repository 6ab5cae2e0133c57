// The cells of a design's failure matrix: each failure at each place, and normal operation at the real load.

import Analysis
import Checking
import Running
import ScenarioFile

/// One cell with its runs.
package struct MatrixCell: Sendable {
  package let name: CellName
  /// Why the cell is not simulated.
  package internal(set) var obstacle: String?

  package var samples: [Sample] = []
}

extension Candidate {
  /// Adds the cells that run on a sample, and normal operation at the real load.
  ///
  /// - Parameter isDecision: Whether it also gets the cells that a decision has by default.
  mutating func planCells(isDecision: Bool) {
    guard cells.isEmpty, scenario.cell == nil else { return }
    if scenario.sampleCell.map(scenario.sampleFactor) ?? scenario.sampleFactor > 1 {
      add(atRealLoad: CellName(.normal, isAtRealLoad: true))
    }
    if scenario.drawsDelays, !scenario.requirements.isEmpty {
      cells.append(MatrixCell(name: CellName(.own)))
    }
    let failures: [FailureMode] = isDecision ? scenario.failuresOfDecision : scenario.failureModes
    cells += failures.map { MatrixCell(name: CellName(.failure($0))) }
  }

  private mutating func add(atRealLoad name: CellName) {
    let name = scenario.affordable(name)
    guard !cells.contains(where: { $0.name == name }) else { return }
    cells.append(MatrixCell(name: name, obstacle: scenario.sizeObstacle(to: name)))
  }

  /// Adds the load tests, once the failures have run. The state with the busiest resource always gets one, if its cell was a sample.
  /// Any other state gets one if a requirement limits its latency or throughput, unless the design is ruled out already.
  mutating func planLoadTests() {
    guard scenario.script == nil, scenario.cell == nil, !scenario.requirements.isEmpty else {
      return
    }
    func isLimited(under kind: FailureMode.Kind?) -> Bool {
      scenario.requirements.contains { $0.isOfLoad && $0.applies(under: kind) }
    }
    func utilisation(_ run: Sample) -> Double {
      max(run.evidence.busiest?.utilisation ?? 0, run.evidence.busiestTier?.utilisation ?? 0)
    }
    let states = cells.filter { !testsOnlyData($0.name) }.compactMap {
      $0.samples.first(where: \.reachesSteadyState)
    }
    let sampled = states.filter { !$0.evidence.isAtRealLoad && $0.evidence.flaws.isEmpty }
    let lasting = sampled.filter { $0.failure?.kind.isPermanent == true }
    let worst = (lasting.isEmpty ? sampled : lasting).max { utilisation($0) < utilisation($1) }
    let isViable = !hasFailed
    for run in states
    where run.failure == worst?.failure || isViable && isLimited(under: run.failure?.kind) {
      add(atRealLoad: .loadTest(run.faults))
    }
    if isLimited(under: nil),
      samples.contains(where: { $0.impact.hasFaults && !$0.evidence.isAtRealLoad })
    {
      add(atRealLoad: .loadTest(.own))
    }
    if !cells.contains(where: { $0.name.isLoadTest && $0.name.faults == .normal }) {
      for name in loadTestsForPercentiles() { add(atRealLoad: name) }
    }
    repeatOwnFailureIfCutShort()
  }

  /// Adds the cell of the scenario's only fault, if its run ends too soon to show the recovery.
  private mutating func repeatOwnFailureIfCutShort() {
    guard let failure = scenario.ownFailure, !cells.contains(where: { $0.name.failure == failure })
    else { return }
    let isCutShort: Bool = allSamples.contains { run in
      run.evidence.ownFailure != nil
        && scenario.requirements.contains { $0.cutShort(in: run) != nil }
    }
    if isCutShort { cells.append(MatrixCell(name: CellName(.failure(failure)))) }
  }

  /// Adds the cell `contention` if it tests a requirement that the strategy does not guarantee. A
  /// workload without a stated number of keys only gets it if its own runs leave that open.
  mutating func planContention() {
    let isNeeded: Bool = contentionFindings(from: allSamples).contains {
      scenario.statesKeys
        ? $0.evidence?.level != .guaranteed
        : $0.verdict == .unknown && samples.first?.evidence.unmodelled == nil
    }
    guard isNeeded, scenario.canAddContention, scenario.cell == nil,
      !cells.contains(where: { $0.name.faults == .contention })
    else { return }
    cells.append(MatrixCell(name: CellName(.contention)))
  }

  /// Adds the cell with skewed clocks, if the design needs one. It follows `contention`, so that
  /// reports blame the clocks only for a violation that needs them.
  mutating func planSkew() {
    guard scenario.cell == nil, !cells.contains(where: \.name.hasSkew), let name = scenario.skewCell
    else { return }
    cells.append(MatrixCell(name: name))
  }

  /// Returns the results of the requirements that the cell `contention` tests.
  func contentionFindings(from runs: [Sample]) -> [Finding] {
    scenario.requirements.filter { $0.isTestedByContention && $0.applies(under: nil) }
      .map { Finding($0, runs, search: search?.result(for: $0.name)) }
  }

  /// Discards the first run of the scenario as it is written if its pool of clients was in the way, and enlarges that pool.
  mutating func enlargePoolIfNeeded() {
    guard !hasSpareClients, scenario.cell == nil, scenario.expectations.isEmpty,
      !(scenario.hasSpareClients && scenario.faults.isEmpty),
      samples.contains(where: \.evidence.lacksClients)
    else { return }
    (hasSpareClients, samples) = (true, [])
  }

  private func runs(of cell: CellName?) -> [Sample] {
    cell == nil ? samples : cells.first { $0.name == cell }?.samples ?? []
  }

  /// Whether `seeds` runs of a cell take few enough events for a quick decision.
  func canAfford(_ seeds: Int, of cell: CellName?) -> Bool {
    seeds * (runs(of: cell).first?.load.events ?? 0) <= 3_000_000
  }

  /// Whether a metric of a cell uses more than half of what its limit allows, so that another seed could exceed it.
  ///
  /// - Parameter cell: Nil for the scenario as it is written.
  func isCloseToLimit(in cell: CellName?) -> Bool {
    let runs = runs(of: cell)
    return scenario.requirements.contains { requirement in
      guard case .figure(let measure, let limit) = requirement.subject, !requirement.isYearly,
        measure.unit != .money, let worst = Finding(requirement, runs).worst
      else { return false }
      if measure == .throughput { return worst < 1.05 * limit }
      return measure.isBetterHigher ? 1 - worst > (1 - limit) / 2 : worst > limit / 2
    }
  }

  /// Whether a cell is a default that only the requirements on data apply to.
  func testsOnlyData(_ cell: CellName) -> Bool {
    cell.hasSkew || cell.failure?.kind == .isolation && !scenario.listsFailures
  }

  /// Normal operation at the real load, with all its metrics and its bill.
  package var realLoadCell: MatrixCell? {
    cells.first { $0.name.faults == .normal && !$0.name.isLoadTest }
  }

  /// The runs of normal operation that were lengthened for the percentiles of latency.
  package var lengthenedSamples: [Sample] {
    cells.first { $0.name.faults == .normal && $0.name.isLoadTest }?.samples ?? []
  }

  /// Returns a run of the scenario as it is written, marked with the cells that replace parts of it.
  func marked(_ sample: Sample) -> Sample {
    var sample = sample
    sample.replacements.hasRunAtP95 = cells.contains { $0.name == CellName(.own) }
    sample.replacements.hasRealLoadRun = realLoadCell.map { $0.obstacle == nil } ?? false
    sample.replacements.hasRealLoadBill =
      sample.replacements.hasRealLoadRun && scenario.workload.load.rate != nil
      && scenario.outlastsLagAtRealLoad
    return sample
  }

  /// Whether a run rules the design out.
  func isRuledOut(by sample: Sample) -> Bool {
    !sample.failedChecks.isEmpty || !sample.evidence.flaws.isEmpty
      || scenario.requirements.contains { $0.concerns(sample) && $0.judge(sample) == .violated }
  }

  var hasFailed: Bool { search?.verdict == .violated || allSamples.contains(where: isRuledOut) }
}

/// The result of a design under one failure at one place, or under the scenario's own faults.
public struct CellResult: Sendable {
  /// The cell's failure; nil for the scenario's own faults and for normal operation.
  public var failure: FailureMode? { name?.failure }
  /// Whether the cell repeats a sampled run at the real load.
  package var isAtRealLoad: Bool { name?.isAtRealLoad ?? false }
  /// Violated if a run rules the design out, and unknown if a requirement could not be checked or the cell was not simulated.
  public let verdict: Validity
  /// The seed of the run that decides the verdict; nil if the cell was not simulated.
  package var seed: UInt64? { decidingRun?.seed }
  /// Why the cell was not simulated.
  package let obstacle: String?

  /// Nil for the scenario as it is written.
  package let name: CellName?
  package let samples: [Sample]
  /// The first run with the cell's verdict. Of runs that pass, it is the one with the slowest recovery.
  package let decidingRun: Sample?

  static func all(of design: Candidate) -> [CellResult] {
    [CellResult(nil, design)] + design.cells.map { CellResult($0, design) }
  }

  private init(_ cell: MatrixCell?, _ design: Candidate) {
    let samples = cell?.samples ?? design.samples
    (name, self.samples, obstacle) = (cell?.name, samples, cell?.obstacle)

    let all = design.allSamples
    let verdicts = samples.map { sample -> Validity in
      if design.isRuledOut(by: sample) { return .violated }
      return design.scenario.requirements.filter { $0.counts(sample, among: all) }
        .map { $0.judge(sample) }.max() ?? .holds
    }
    let verdict = verdicts.max() ?? .unknown
    self.verdict = verdict
    let deciding = zip(samples, verdicts).filter { $1 == verdict }.map(\.0)
    decidingRun =
      verdict == .holds ? deciding.max { $0[.rto] ?? 0 < $1[.rto] ?? 0 } : deciding.first
  }
}
