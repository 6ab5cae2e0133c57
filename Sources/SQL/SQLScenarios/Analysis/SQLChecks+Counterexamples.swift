// Explains a broken rule by the transaction after which it first failed in any region, and by the
// concurrent one that it did not see.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

extension SQLChecks {
  /// The states within the step that began a violation. Only one of its transactions is the cause.
  func states(within onset: RuleCourse.Onset) -> [(view: RowHistory.View, positions: [Int])] {
    guard explainsRules else { return [] }
    let step = onset.state.changes
    let inner = onset.view.transactionEnds.filter { step.contains($0) && $0 > step.lowerBound }
    return [(onset.view, [step.lowerBound] + inner + [step.upperBound])]
  }

  /// Returns the time of an invariant's failure and its counterexample for a conclusion, or nil if
  /// the invariant was not seen to hold before it failed.
  func counterexample(
    to invariant: Invariant, _ watch: RuleWatch,
    in views: [(view: RowHistory.View, positions: [Int])], cost: (each: Int, budget: Int)
  ) throws -> (at: Instant, anomaly: (_ conclusion: String) -> Anomaly)? {
    var search = FirstFailure(watch, in: views)
    if invariant.when != .atEnd { try search.scan(budget: cost.budget) }
    // A sample moves the tables to the end of the run, so it waits if only a relapse needs it.
    let hasFoundFirst: Bool = search.first != nil && search.isCertain
    if !hasFoundFirst { try search.sample(cost: cost.each) }
    if invariant.when == .atEnd { search.ignoreHealedFailures() }
    guard let failure = search.first else { return nil }
    let result = try watch.tables(in: failure.state, of: failure.view).explainedResult(
      ofRule: invariant.sql, limit: invariant.rowLimit, seed: recording.seed)
    let causes = try FailureCauses(
      failure, watch, reading: (result.keys, result.tables, invariant.sql), self)
    if hasFoundFirst { try search.sample(cost: cost.each) }
    let verb: String =
      invariant.when == .atEnd
      ? "failed for good" : search.isCertain ? "first failed" : "stopped holding"
    let found = invariant.text(of: result.rows, columns: result.columns)
    let relapse: String = search.lasting.map { self.relapse($0, after: failure) } ?? ""
    let anomaly: (String) -> Anomaly = { [self] conclusion in
      evidence.anomaly(
        "invariant", rows: failure.changes.map(\.key), calls: causes.all, conclusion
      ) { shown in
        // A sum needs all of its terms.
        let isOfSum: Bool = invariant.sql.lowercased().contains("sum(")
        let others: [String] =
          (isOfSum
          ? evidence.otherWriters(
            of: failure.changes.map(\.key), besides: shown, until: failure.state.at) : [])
          .map(evidence.describe(call:))
        return "The rule \(verb) \(moment(of: failure, causes, shown: shown)). "
          + "The query then returned \(found)\(relapse)"
          + (others.isEmpty
            ? "" : ". Those rows were also changed by \(others.joined(separator: " and "))")
      }
    }
    return (failure.state.at, anomaly)
  }

  /// Such as "in a at 1.040 s, when that region stored T2".
  ///
  /// - Parameter shown: The calls that are named T1, T2 and so on.
  func moment(of failure: RuleFailure, _ causes: FailureCauses, shown: [Int64]) -> String {
    let labels = shown.indices.filter { causes.crossing.contains(shown[$0]) }.map { "T\($0 + 1)" }
    let hidden = causes.crossing.count - labels.count
    let region = failure.changes.last.map { evidence.topology.name(of: $0.region) } ?? ""
    let undoing: String =
      evidence.options.storesCells ? "dropped cells of the row of " : "rolled back "
    return "in \(failure.view.name) at \(time(failure.state.at)) s, when "
      + "\(region == failure.view.name ? "that region" : region) "
      + (causes.isRollback ? undoing : "stored ")
      + (labels + (hidden > 0 ? ["\(hidden) more"] : [])).joined(separator: " and ")
  }

  /// Names a later failure if the first one healed. It comes from a sample of the states, so the
  /// rule can have held once more.
  private func relapse(_ lasting: RuleFailure, after first: RuleFailure) -> String {
    let isSameView = lasting.view.number == first.view.number
    guard !isSameView || lasting.state.at > first.state.at else { return "" }
    let place = isSameView ? "" : " in \(lasting.view.name)"
    let cause = evidence.calls(storedBy: lasting.changes).first.map {
      ", after \(evidence.describe(call: $0))"
    }
    return ". It held again, and failed again\(place) at \(time(lasting.state.at)) s\(cause ?? "")"
  }

  /// Seconds since the first operation.
  private func time(_ instant: Instant) -> String {
    fixed(evidence.seconds(instant.nanoseconds), 3)
  }
}
