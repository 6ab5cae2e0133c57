// Finds a change of the application's SQL that removes a race.
//
//     counterexample ── Race ──▶ candidates, in order of preference
//                                    │ RepairJudge.admit: serial runs are unchanged, and no lock lasts through a pause
//                                    │ RepairJudge.requireNoNewErrors: no known counterexample deadlocks or fails now
//                                    │ the search for conflicts
//            another counterexample ◀┤
//                                    │ RepairJudge.review: racing calls end as in a serial order, without new errors or waits
//                                    ▼
//                                remove each part that is not needed

import Experiments
import Relational
import SQLScenarios
import ScenarioFile
import Simulation

extension SQLWorkload: RepairableWorkload {
  package func repair(
    _ conflict: ConflictSearch.Conflict, in design: Scenario,
    searching search: @escaping ([DesignChange]) -> ConflictSearch?
  ) -> RepairResult {
    RepairSearch(of: conflict, in: design, searching: search)?.result() ?? .noRepair
  }
}

/// The search for the repair of one design.
final class RepairSearch {
  /// The result of testing a candidate.
  enum Verdict {
    case accepted(RepairJudge.Acceptance)
    /// The search has found this counterexample.
    case conflict(ConflictSearch.Conflict)
    /// The search could not decide, or the budget has ended.
    case unknown
    case rejected(RepairJudge.Objection)
  }

  /// A candidate that has passed, with the counterexamples that led to it.
  private struct Found {
    var parts: RepairParts
    let conflicts: [ConflictSearch.Conflict]
    let acceptance: RepairJudge.Acceptance
  }

  private static let mostSearches: Int = 40
  /// The most counterexamples that one repair removes.
  private static let mostConflicts: Int = 4

  let application: ApplicationText
  private let first: ConflictSearch.Conflict
  private let search: ([DesignChange]) -> ConflictSearch?
  private lazy var judge: RepairJudge = RepairJudge(application, first: RacingCalls(first))
  private var tried: Set<Set<RepairPart>> = []
  private var searchCount: Int = 0
  /// The first candidate that passes only by refusing more calls.
  private var lastResort: Found?
  /// The candidates before that one which cause a new error. They may pass if the application retries.
  private var needingRetries: [(parts: RepairParts, conflicts: [ConflictSearch.Conflict])] = []
  /// Whether a candidate has left a conflict that no SQL can prevent.
  private var needsOtherDesign: Bool = false

  /// - Parameter search: Searches the design after some changes, until its first conflict. It returns nil if it cannot.
  init?(
    of conflict: ConflictSearch.Conflict, in design: Scenario,
    searching search: @escaping ([DesignChange]) -> ConflictSearch?
  ) {
    guard let workload = design.sql, let database = workload.database else { return nil }
    application = ApplicationText(design, workload, database)
    first = conflict
    self.search = search
  }

  func result() -> RepairResult {
    guard let whole = extend([], against: [first]) ?? firstWithRetries() ?? lastResort else {
      return needsOtherDesign ? .needsOtherDesign : .noRepair
    }
    let found: Found = minimized(whole)
    guard let changes = application.changes(applying: found.parts) else {
      preconditionFailure("a tested repair has edits that overlap")
    }
    return .repaired(
      Repair(
        changes: changes, summaries: found.parts.map(\.summary).distinct,
        refusesMore: found.acceptance == .refusingMore,
        refusedAfterPause: found.parts.filter(\.refusesAfterPause).map(\.entry).distinct))
  }

  /// Adds each repair of the last counterexample to some parts, depth first.
  private func extend(_ parts: RepairParts, against conflicts: [ConflictSearch.Conflict]) -> Found?
  {
    for candidate in application.race(of: RacingCalls(conflicts[conflicts.count - 1])).repairs {
      let all: RepairParts = (parts + candidate).distinct
      guard searchCount < Self.mostSearches, !needsOtherDesign else { return nil }
      guard tried.insert(Set(all)).inserted else { continue }
      switch test(all, against: conflicts) {
      case .accepted(let acceptance):
        let found: Found = Found(parts: all, conflicts: conflicts, acceptance: acceptance)
        if acceptance == .likeSerialOrder { return found }
        lastResort = lastResort ?? found
      case .rejected(.hasNewError) where lastResort == nil:
        needingRetries.append((all, conflicts))
      case .conflict(let next) where next.needsOtherDesign:
        // The search gives up only if an invariant broke. A conflict on a unique index that this candidate has added rules out
        // only this candidate.
        needsOtherDesign = first.scenario.invariants.contains { $0.name == next.check }
      case .conflict(let next):
        let isNew: Bool = !conflicts.contains { $0.isSameRace(as: next) }
        guard isNew, next.canBeRepairedInSQL, conflicts.count < Self.mostConflicts else { continue }
        if let found = extend(all, against: conflicts + [next]) { return found }
      case .unknown, .rejected: continue
      }
    }
    return nil
  }

  private func firstWithRetries() -> Found? {
    guard let retries = application.retries else { return nil }
    for (parts, conflicts) in needingRetries where searchCount < Self.mostSearches {
      guard case .accepted = test(parts + [retries], against: conflicts) else { continue }
      return Found(parts: parts + [retries], conflicts: conflicts, acceptance: .refusingMore)
    }
    return nil
  }

  func test(_ parts: RepairParts, against conflicts: [ConflictSearch.Conflict]) -> Verdict {
    guard let changes = application.changes(applying: parts) else { return .rejected(.doesNotLoad) }
    do {
      let repaired: ScriptRunner = try judge.admit(parts, as: changes)
      let known: [RacingCalls] = conflicts.map(RacingCalls.init)
      // A search that passes takes seconds, and could not save a candidate with a new error.
      try judge.requireNoNewErrors(repaired, in: known)
      searchCount += 1
      guard let result = search(changes) else { return .unknown }
      if let conflict = result.conflicts.first { return .conflict(conflict) }
      guard result.undecided.isEmpty else { return .unknown }
      return .accepted(
        try judge.review(
          repaired, counterexamples: known,
          errors: result.errors.map(RacingCalls.init)))
    } catch { return .rejected(error) }
  }

  private func minimized(_ whole: Found) -> Found {
    var found: Found = whole
    for part in whole.parts.reversed() where found.parts.count > 1 {
      let fewer: RepairParts = found.parts.filter { $0 != part }
      guard case .accepted(let acceptance) = test(fewer, against: found.conflicts),
        acceptance <= found.acceptance
      else { continue }
      found.parts = fewer
    }
    return found
  }
}
