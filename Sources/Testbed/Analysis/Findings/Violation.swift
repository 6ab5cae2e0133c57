// Lists what went wrong in one run. `shrink` and `why` look for these in other runs.

import Checking
import Histories
import ScenarioFile

extension RunFindings {
  /// Something that went wrong in a run, whether or not the scenario expected it.
  package struct Violation: Sendable, Equatable {
    package enum Kind: Sendable, Hashable {
      /// An invariant, a guarantee, or a check of the run itself.
      case check
      /// A limit or a requirement, with its text.
      case limit(String)
      /// Lost writes, discarded writes or lost updates.
      case count
      case neverRecovered
      /// Requests that still failed when the load ended.
      case lostService
    }

    /// The name of the check, the limit or the metric.
    package let name: String
    package let kind: Kind
    /// Whether the scenario or the strategy says that it must not happen.
    package var isForbidden: Bool = false
  }

  /// The run's violations, with the most important first. Guarantees that nothing promises or names come last.
  package var violations: [Violation] {
    let broken: [CheckRecord] = checks.filter {
      $0.overall == .violated
        && ($0.subject == .guarantee || $0.subject == .evidence && $0.outcome == .violated)
    }
    func isForbidden(_ check: CheckRecord) -> Bool {
      check.basis != .observed && !check.expectsViolation
    }
    func isHarm(_ check: CheckRecord) -> Bool {
      check.role != .other || check.name == Guarantee.noLostWrites.rawValue
    }
    func select(_ isChosen: (CheckRecord) -> Bool) -> [Violation] {
      broken.filter(isChosen).map {
        Violation(name: $0.name, kind: .check, isForbidden: isForbidden($0))
      }
    }
    let missed: [Violation] = limits.filter { $0.verdict == .violated }.map {
      Violation(name: $0.name, kind: .limit($0.text), isForbidden: true)
    }
    let all: [[Violation]] = [
      select { isForbidden($0) && $0.outcome == .violated }, select(isForbidden),
      select { $0.basis == .expected }, missed, select(isHarm), counted(.lostAcknowledgedWrites),
      endlessLoss, counted(.discardedWrites), counted(.lostUpdates), select { _ in true },
    ]
    return all.joined().reduce(into: []) { if !$0.contains($1) { $0.append($1) } }
  }

  private func counted(_ measure: Measure) -> [Violation] {
    self[measure] ?? 0 > 0 ? [Violation(name: measure.name, kind: .count)] : []
  }

  private var endlessLoss: [Violation] {
    if neverRecovered { return [Violation(name: Measure.rto.name, kind: .neverRecovered)] }
    guard serviceReturned == .violated else { return [] }
    return [Violation(name: Measure.availability.name, kind: .lostService)]
  }
}
