// Everything that can be plugged in, each named once. What is not in the catalog does not exist for
// scenarios, `splitbrain list` or the conformance suite; a Tidy test finds what was forgotten.

import Checking
import Histories
import Simulation
import Support
import Workloads

/// The strategies, workloads, faults, checkers and metrics that scenarios can name.
///
/// To use custom parts, add them to `standard`, and pass the result to `Scenario.load` or
/// `SplitbrainCommand.main(catalog:)`.
public struct Catalog: Sendable {
  /// The strategies that `strategy: {kind: ...}` can name.
  package let strategies: [any Strategy.Type]
  /// The workloads that `workload: {kind: ...}` can name.
  package let workloads: [any Workload.Type]
  /// The kinds of fault that `faults:` can name.
  package let faults: [any Fault.Type]
  /// The custom checkers. Each name is a guarantee, which is checked with any workload if the scenario expects it or
  /// the strategy promises it.
  package let checkers: [any Checker.Type]
  /// The guarantees that `expect:` can name. Built-in guarantees come first, and then those of
  /// `checkers`.
  package let guarantees: [Guarantee]
  /// The guarantees that only `checkers` check, on any workload.
  package let ownGuarantees: [Guarantee]
  /// The metrics for expectations, requirements and reports. Built-in metrics come first.
  package var figures: [Measure]
  /// The custom history formats for `check --input`.
  package var readers: [any HistoryReader.Type] = []
  /// The types behind `reports`. Their protocol belongs to Analysis, which depends on this module.
  package var reportTypes: [Any.Type] = []
  /// The closures that `code:` can name.
  package var code: ScenarioCode = ScenarioCode()

  package init(
    strategies: [any Strategy.Type], workloads: [any Workload.Type], faults: [any Fault.Type],
    checkers: [any Checker.Type], figures: [Measure]
  ) {
    self.strategies = strategies
    self.workloads = workloads
    self.faults = faults
    self.checkers = checkers
    self.figures = figures
    ownGuarantees = checkers.map { Guarantee(rawValue: $0.name) }.filter {
      !Guarantee.all.contains($0)
    }
    guarantees = Guarantee.all + Guarantee.ofSQL.map { $0.guarantee } + ownGuarantees
  }

  /// `expect:` has figures beside guarantees, and their names are those of columns and metrics.
  package func objection(toFigures added: [Measure]) -> String? {
    var names = Set(
      guarantees.map(\.rawValue) + RunCheck.allCases.map(\.rawValue) + ["runs", "checks"])
    for name in (figures + added).map(\.name) {
      guard name.isLowercaseName else {
        return "the metric name '\(name)' must use only lowercase letters, digits and hyphens"
      }
      guard names.insert(name).inserted else { return "the metric name '\(name)' is taken" }
    }
    return nil
  }

  /// The figure of that name.
  package func figure(named name: String) -> Measure? { figures.first { $0.name == name } }

  /// The guarantee of that name.
  package func guarantee(named name: String) -> Guarantee? {
    guarantees.first { $0.rawValue == name }
      // By the other names that `check` knows it by.
      ?? IsolationModel.named(name).flatMap { model in
        guarantees.first { IsolationModel.named($0.rawValue)?.name == model.name }
      }
  }

  /// Who judges a guarantee.
  package func checker(of guarantee: Guarantee) -> (any Checker.Type)? {
    checkers.first { $0.name == guarantee.rawValue } ?? Checkers.named(guarantee.rawValue)
  }
}
