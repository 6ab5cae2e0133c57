// Finds the earliest state of any region in which a rule stopped holding. The answer does not depend
// on the order of the regions, because each gets the same budget and ties go by name.

import Simulation

/// The step from a state in which a rule held to one in which it did not.
struct RuleFailure {
  let view: RowHistory.View
  let state: RuleWatch.State

  var changes: ArraySlice<RowHistory.Change> { view.changes[state.changes] }
  /// The changes before the step.
  var earlier: ArraySlice<RowHistory.Change> { view.changes[..<state.changes.lowerBound] }

  fileprivate static func isEarlier(_ first: RuleFailure, _ second: RuleFailure) -> Bool {
    (first.state.at, first.view.name) < (second.state.at, second.view.name)
  }
}

/// The failures of one rule in the states of some views.
struct FirstFailure {
  /// Nil if the rule was not seen to hold before it failed.
  private(set) var first: RuleFailure?
  /// Whether every earlier state of every view was checked.
  var isCertain: Bool { unchecked >= first?.state.at ?? .never }
  /// The time of the earliest state that `scan` could not afford.
  private var unchecked: Instant = .never
  private let watch: RuleWatch
  private let views: [(view: RowHistory.View, states: [RuleWatch.State])]
  /// For each view that ends broken, the failure after which the rule never held again.
  private var lastFailures: [RuleFailure] = []

  /// The work, in rows, that a sample of one view's states may take.
  private static let sampleBudget: Int = 4_000

  /// - Parameter views: Each has the positions of its states.
  init(_ watch: RuleWatch, in views: [(view: RowHistory.View, positions: [Int])]) {
    self.watch = watch
    self.views = views.map { ($0.view, watch.states(of: $0.view, at: $0.positions)) }
  }

  /// The earliest failure that did not heal, preferably in the view of the first one.
  var lasting: RuleFailure? {
    lastFailures.first { $0.view.number == first?.view.number }
      ?? lastFailures.min(by: RuleFailure.isEarlier)
  }

  /// Bisects between a sample of the states, which finds a failure however long the run is. If
  /// `scan` has found the first failure, other views are sampled only if its view heals.
  ///
  /// - Parameter cost: The work of one check.
  mutating func sample(cost: Int) throws {
    let known: Int? = isCertain ? first?.view.number : nil
    try sample(cost: cost) { $0 == known }
    if lastFailures.isEmpty { try sample(cost: cost) { $0 != known } }
  }

  private mutating func sample(cost: Int, where isChosen: (_ view: Int) -> Bool) throws {
    for (view, states) in views where isChosen(view.number) {
      let stride = 1 + states.count * cost / Self.sampleBudget
      let results = try watch.check(
        states, of: view, stride: stride,
        limit: stride > 1 ? 2 * (watch.work + Self.sampleBudget) : .max,
        strideAfterFailure: stride > 1 ? 4 * stride : 1)
      let turns = zip(results, results.dropFirst()).filter {
        !$0.finding.isBroken && $1.finding.isBroken
      }.map { RuleFailure(view: view, state: $1.state) }
      if let turn = turns.first { note(turn) }
      if let turn = turns.last, results.last?.finding.isBroken == true { lastFailures.append(turn) }
    }
  }

  /// Checks every state up to the first failure.
  ///
  /// - Parameter budget: The work that the states of all views may take.
  mutating func scan(budget: Int) throws {
    for (view, states) in views {
      let limit = watch.work + budget / views.count
      var hasHeld = false
      for state in states where state.at <= first?.state.at ?? .never {
        guard watch.work <= limit else {
          unchecked = min(unchecked, state.at)
          break
        }
        if try !watch.finding(on: state, of: view).isBroken {
          hasHeld = true
        } else if hasHeld {
          note(RuleFailure(view: view, state: state))
          break
        }
      }
    }
  }

  /// Takes the earliest failure that did not heal as the first. Call it after `sample`.
  mutating func ignoreHealedFailures() { first = lastFailures.min(by: RuleFailure.isEarlier) }

  private mutating func note(_ failure: RuleFailure) {
    // Of two failures at one instant of one view, the scan's is the earlier.
    if first.map({ RuleFailure.isEarlier(failure, $0) }) ?? true { first = failure }
  }
}
