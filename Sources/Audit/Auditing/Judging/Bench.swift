// Runs experiments under the designs of an audit. It remembers the results, because a plan is found by several audits.

import Experiments
import Relational
import ScenarioFile
import Support

/// The designs under one list of settings.
final class Bench {
  let designs: [AuditDesign]
  /// The tables that the settings name.
  let named: [Int]
  /// The result of each experiment under each design.
  private(set) var results: [Experiment: [Observation]] = [:]
  /// The same for the whole log, by the region of each transaction.
  var replays: [[Int]: [Observation]] = [:]
  private let schema: AuditSchema
  private let options: AuditOptions

  var complaints: [String] {
    (Array(results.values) + replays.values).joined().flatMap(\.complaints).sorted().distinct
  }

  init(_ settings: [String], _ schema: AuditSchema, _ options: AuditOptions, _ catalog: Catalog)
    throws(AuditError)
  {
    // The other keys make the two transactions concurrent, which the outcomes rely on.
    if let other = settings.first(where: { !$0.hasPrefix("strategy.") }) {
      throw AuditError("\(other): an audit can override only strategy.OPTION")
    }
    designs = try options.presets.distinct.map { name throws(AuditError) in
      try AuditDesign(name, settings: settings, schema, catalog: catalog)
    }
    named = schema.tables(inSettings: settings)
    self.schema = schema
    self.options = options
  }

  func load(_ experiment: Experiment) -> LoadedExperiment {
    LoadedExperiment(experiment: experiment, schema: schema, always: named)
  }

  /// Runs the experiments that have no result yet, under every design.
  func run(_ experiments: [Experiment], stage: String) {
    let new = experiments.distinct.filter { results[$0] == nil }.map(load)
    Workers.run(
      new.count, threads: options.threads, isInterrupted: { false },
      work: { [designs, store = options.store] index, _ -> [Observation] in
        do {
          let own = new[index].narrowed
          let workload = try SQLWorkload(own.database(), script: own.experiment.transactions)
          return designs.map { $0.run(new[index].experiment, workload, store: store) }
        } catch {
          let reason = "the test cannot be loaded: \(UserDatabase.reason(for: error))"
          return designs.map { _ in Observation(evidence: [reason]) }
        }
      },
      each: { index, result in
        results[new[index].experiment] = result
        options.progress(stage, Double(index) / Double(new.count))
      })
  }
}
