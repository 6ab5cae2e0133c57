// Checks the rules after each step, in every view that a region can have. It shrinks each violation, and has the simulator replay it.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The checks of one layout's schedules.
final class RuleMonitor {
  /// A region that runs no call, and has the last commit without an earlier one that it depends on.
  struct Observer {
    let site: Int
    /// The first commit that it lacks.
    let lacking: Commit
  }

  /// The sites are numbered below this.
  private static let siteCount: Int = 3

  let findings: Findings
  let scheduler: Scheduler
  private var checker: RuleChecker { scheduler.checker }
  private var runner: CallRunner { scheduler.runner }

  init(_ scheduler: Scheduler, _ findings: Findings) {
    (self.scheduler, self.findings) = (scheduler, findings)
  }

  /// One server enforces its constraints. A standby gets no further search once a rule has a conflict.
  private var rules: [SearchedRule] {
    switch scheduler.layout.kind {
    case .merge: findings.rules
    case .oneServer: findings.rules.filter { !$0.isConstraint }
    case .standby: findings.rules.filter { !$0.isConstraint && !$0.hasConflict }
    case .failover: findings.rules.filter { $0.responses != nil }
    }
  }

  /// Whether no schedule can show anything new.
  var isDone: Bool {
    findings.rules.isEmpty && findings.errorProbe == nil
      || scheduler.layout.hasStandby && rules.isEmpty
  }

  /// Returns a hash of the rules for which a position can lead to a new conflict, or nil if there is none.
  func openRules(at position: SchedulePosition) -> UInt64? {
    let all: [SearchedRule] = rules
    let open: [Int] = all.indices.filter { all[$0].isOpen(after: position.rivalry) }
    let probesErrors: Bool = findings.errorProbe != nil && position.callCount <= 2
    return open.isEmpty && !probesErrors ? nil : open.reduce(0) { $0 | 1 << ($1 % 64) }
  }

  /// Has the simulator replay each new violation.
  func checkRules(at position: SchedulePosition) {
    if position.failed != nil, position.callCount <= 2, let probe = findings.errorProbe,
      probe.isOpen(after: position.rivalry), isBroken(probe, at: position)
    {
      report(position, breaking: probe)
    }
    guard position.hasChanged || position.failed != nil else { return }
    doubtStaleRules(at: position)
    for rule in rules where rule.isOpen(after: position.rivalry) && isBroken(rule, at: position) {
      report(position, breaking: rule)
    }
  }

  // MARK: Violations

  private func isBroken(_ rule: SearchedRule, at position: SchedulePosition) -> Bool {
    if rule.isOfErrors {
      return position.failed.map {
        findings.errorProbe == nil || needsConcurrency($0, at: position)
      } == true
    }
    return position.hasChanged
      && (isBroken(rule, afterAllCommitsAt: position)
        || observer(breaking: rule, at: position) != nil)
  }

  private func isBroken(_ rule: SearchedRule, afterAllCommitsAt position: SchedulePosition) -> Bool
  {
    if rule.isConstraint {
      guard let log = position.log, position.rivalry.hasMissedCommit, !position.commits.isEmpty
      else { return false }
      return checker.isBroken(rule, in: position.state, merge: (log.settled, log.writtenRows))
    }
    return (!rule.isOnlyAtEnd || position.requests.isEmpty)
      && checker.isBroken(rule, in: position.state)
  }

  /// A view in which each commit has all that it depends on is the end of a shorter schedule. Only the other views need a check.
  private func observer(breaking rule: SearchedRule, at position: SchedulePosition) -> Observer? {
    guard let merger = scheduler.layout.merger, merger.hasLaggingObserver, rule.isInvariant,
      !rule.isOnlyAtEnd,
      let log = position.log, let last = log.commits.last, position.commits.contains(last.id)
    else { return nil }
    for (index, lacking) in log.commits.enumerated()
    where last.view & 1 << index != 0 && lacking.site != last.site {
      let view: View = log.all & ~(log.view { $0.site == lacking.site } & View.max << index)
      guard let site = (0..<Self.siteCount).first(where: { $0 != last.site && $0 != lacking.site }),
        position.sites.dropFirst(site).first?.isUsed != true,
        log.completed(view, by: merger) == view
      else { continue }
      let state: SearchState = SearchState(
        like: position.state, withRowsOf: log.rows(in: view, merger, runner))
      if checker.isBroken(rule, in: state), !scheduler.breaksEnforcedRule(state, log) {
        return Observer(site: site, lacking: lacking)
      }
    }
    return nil
  }

  /// Whether a request that has failed would not fail if it ran alone, after the others.
  private func needsConcurrency(_ failed: CallProgress, at position: SchedulePosition) -> Bool {
    guard !position.rivalry.isEmpty else { return false }
    return [position.state, position.base].allSatisfy {
      runner.run(failed.call, on: SearchState(like: $0)).ending != .failed
    }
  }

  private func report(_ position: SchedulePosition, breaking rule: SearchedRule) {
    guard findings.mayTry(signature(of: position), for: rule) else { return }
    let shortest: SchedulePosition = ScheduleShrinker(scheduler) { self.isBroken(rule, at: $0) }
      .shrink(position)
    // The same calls may break the rule one after another, beyond the depth of the serial search.
    let calls: [TrialCall] = shortest.steps.compactMap(\.call)
    for order in [calls, calls.reversed()] {
      findings.check(runner.run(order, from: shortest.base))
    }
    let others: [SearchedRule] = rules.filter {
      $0 !== rule && isBroken($0, afterAllCommitsAt: shortest) && !$0.isOfErrors
    }
    guard rule === findings.errorProbe || rules.contains(where: { $0 === rule }),
      rule.isOpen(after: shortest.rivalry)
    else { return }
    let isSeenEverywhere: Bool = rule.isOfErrors || isBroken(rule, afterAllCommitsAt: shortest)
    let trial: ScheduleTrial = ScheduleTrial(
      shortest, scheduler, observer: isSeenEverywhere ? nil : observer(breaking: rule, at: shortest)
    )
    findings.replay(
      trial, of: shortest,
      breaking: [rule] + others.filter { $0.isOpen(after: shortest.rivalry) })
  }

  /// A design treats the schedules of one signature alike.
  private func signature(of position: SchedulePosition) -> [UInt64] {
    let rivalry: Rivalry = position.rivalry
    let flags: [Bool] = [
      rivalry.isInterleaving, rivalry.hasMissedCommit, position.isUndeclared,
      position.lostCommits != nil,
      position.hasLostAnswer, position.waitCount > 0, position.base.jump != nil,
      scheduler.layout.splitsTransactions,
    ]
    let calls: Int = position.isUndeclared ? 0 : min(rivalry.calls.nonzeroBitCount, 5)
    return [rivalry.transactions, UInt64(calls)] + flags.map { $0 ? 1 : 0 }
  }

  /// After a jump, some rules cannot be checked. They get a gap if two calls pass a guard there that would stop the second of them.
  private func doubtStaleRules(at position: SchedulePosition) {
    guard let jump = position.base.jump, position.callCount == 2, position.requests.isEmpty,
      !position.rivalry.isEmpty,
      !position.isUndeclared, case let stale = rules.filter({ $0.isStale(in: position.base) }),
      !stale.isEmpty
    else { return }
    let calls: [TrialCall] = position.steps.compactMap(\.call)
    guard calls.count == 2 else { return }
    let serial: [(changesCourse: Bool, hashes: [UInt64])] = [calls, calls.reversed()].map { order in
      let second: Attempt = runner.run(
        order[1], on: runner.run(order.prefix(1), from: position.base))
      let alone: Attempt = runner.run(order[1], on: position.base)
      return (
        second.trace.behavior != alone.trace.behavior, (second.move?.next ?? second.state).hashes
      )
    }
    let haveBothWritten: Bool = Set(position.path.flatMap(\.commits).map(\.call)).count == 2
    if haveBothWritten, serial.contains(where: \.changesCourse),
      serial.allSatisfy({ $0.hashes != position.state.hashes })
    {
      findings.add(Findings.remoteGuard(jump), for: stale)
    }
  }
}
