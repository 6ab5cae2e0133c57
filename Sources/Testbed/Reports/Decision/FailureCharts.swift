// For each design that is ruled out, the chart of the run that rules it out. A decision retains no
// recordings, so the run is repeated.

import Analysis
import Experiments
import Running
import ScenarioFile

extension Decision {
  var failureCharts: Document.Section {
    let groups: [Document.Block] = ruledOut.compactMap { entry in
      guard let shortcoming = entry.shortcomings.first else { return nil }
      let verb: String = shortcoming.parts == nil ? "It" : "It fails"
      let text: String = entry.broken == nil ? "\(verb) \(shortcoming.text)." : shortcoming.text
      return .group(entry.candidate.name, [.paragraph(text), entry.chart(of: shortcoming)])
    }
    return Document.Section("Why each design is ruled out", .main, groups)
  }
}

extension Decision.Entry {
  fileprivate func chart(of shortcoming: Shortcoming) -> Document.Block {
    let sample: Sample? = candidate.allSamples.first {
      $0.seed == shortcoming.seed && $0.evidence.cell == shortcoming.cell
    }
    // The simulated recovery would contradict the vendor's.
    if sample?.evidence.vendor.survival != nil {
      return .note("This recovery is not simulated. The chart of recovery times has its phases.")
    }
    let requirement: Requirement? = isSound ? missed.first?.requirement : nil
    let saturates: Bool = allFlaws.contains { $0.kind == .saturates }
    do {
      guard let (scenario, seed) = try scenario(showing: shortcoming) else { return .html("") }
      let run: Run = try Runner.run(scenario, seed: seed, .forDecisions).run
      guard run.isRepeatable else { return .html("") }
      let figures = RunFigures(series: try RunFigures.series(of: [(run, scenario)]))
      return .html(figures.failure(in: run, missing: requirement, saturates: saturates))
    } catch {
      return .note("The run could not be repeated for its chart: \(error.reasonOfFailure).")
    }
  }

  /// Returns the cell of a shortcoming, or else the first trial of the search that breaks a rule.
  private func scenario(showing shortcoming: Shortcoming) throws -> (Scenario, UInt64)? {
    let own: Scenario = candidate.scenario
    if let seed = shortcoming.seed {
      guard let cell = shortcoming.cell else { return (own, seed) }
      return (try own.cell(cell), seed)
    }
    guard let search = candidate.search, let conflict = search.conflicts.first else { return nil }
    return (try own.changed(by: conflict.overrides), search.scenario.seed)
  }
}
