// A point of a schedule: the committed rows, the commits that each site has, the open requests, and the steps that led there.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Only the scheduler changes a position, while it takes the step that leads there.
final class SchedulePosition {
  /// What one site of a merging design has.
  struct Site {
    var view: View = 0
    var draws: TrialRegion.Draws
    /// The keys whose home it is.
    var homeKeys: [Datum] = []
    var isUsed: Bool = false
  }

  /// The state at which the schedule begins.
  let base: SearchState
  let origin: (earlier: SchedulePosition, step: ScheduleStep)?
  /// The clock, the responses, and the rows with all commits.
  var state: SearchState
  /// Nil on one server. With a standby, its settled rows are those of the standby.
  var log: CommitLog?
  /// Empty unless the design merges rows.
  var sites: [Site] = []
  var requests: [OpenRequest] = []
  var rivalry: Rivalry = Rivalry()
  var callCount: Int = 0
  var waitCount: Int = 0
  /// The commits that a failover has lost. Nil before it.
  var lostCommits: [Commit]?
  var hasLostAnswer: Bool = false
  /// The servers whose queries wait for a write that the standby lacks.
  var waitingServers: Layout.Standby.Servers = []
  /// Whether it needs something that the design does not declare, or that the scenario's failures may not cause.
  var isUndeclared: Bool = false
  /// What has led to its open transactions and their locks. Nil without any.
  var sessions: SessionHistory?

  // The effects of its own step.

  /// Nil unless the step has advanced a request.
  var move: ScheduleMove?
  var commits: [Commit.ID] = []
  /// Whether the rules need a new check.
  var hasChanged: Bool = false
  /// A request that has ended with an error, as it was before that transaction.
  var failed: CallProgress?
  /// Whether no step can follow, as after a deadlock.
  var isDeadEnd: Bool = false

  init(at base: SearchState, in layout: Layout) {
    (self.base, origin, state) = (base, nil, SearchState(like: base))
    if layout.merger != nil { sites = layout.clients.map { _ in Site(draws: base.draws) } }
    if layout.separation != .none { log = CommitLog(settled: state) }
  }

  init(after earlier: SchedulePosition, by step: ScheduleStep) {
    (base, origin, state) = (earlier.base, (earlier, step), earlier.state)
    (log, sites, requests) = (earlier.log, earlier.sites, earlier.requests)
    (rivalry, callCount, waitCount) = (earlier.rivalry, earlier.callCount, earlier.waitCount)
    (lostCommits, hasLostAnswer) = (earlier.lostCommits, earlier.hasLostAnswer)
    waitingServers = earlier.waitingServers
    (isUndeclared, sessions) = (earlier.isUndeclared, earlier.sessions)
  }

  /// Of a design with a failover. Site 1 is the standby.
  var primarySite: Int { lostCommits == nil ? 0 : 1 }

  /// The site whose sessions have state that the rows lack. Only one site has any at a time.
  var siteWithSessions: Int? { requests.first(where: \.hasSession)?.site }

  /// The positions after each step, this one last.
  var path: [SchedulePosition] {
    sequence(first: self) { $0.origin?.earlier }.dropLast().reversed()
  }

  var steps: [ScheduleStep] { path.compactMap(\.origin?.step) }

  /// Whether some request has sent a statement while another was within a transaction.
  var hasOverlappingTransactions: Bool {
    path.contains { position in
      guard let number = position.move?.number, let earlier = position.origin?.earlier else {
        return false
      }
      return earlier.requests.contains { $0.number != number && $0.transaction != nil }
    }
  }

  /// Returns the step before this position's own, and the position before that, if that step was a commit of the request.
  func precedingCommit(of number: Int) -> (move: ScheduleMove, before: SchedulePosition)? {
    guard let earlier = origin?.earlier, let move = earlier.move,
      let before = earlier.origin?.earlier
    else { return nil }
    let hasWritten: Bool = move.ended?.lastWrites.isEmpty == false
    return move.number == number && hasWritten ? (move, before) : nil
  }

  func place(ofRequest number: Int?) -> Int? { requests.firstIndex { $0.number == number } }

  /// Equal for two positions from which the same rows can be reached.
  ///
  /// - Parameter areSitesAlike: Whether two positions are equal if their sites are swapped.
  func hash(_ runner: CallRunner, areSitesAlike: Bool) -> UInt64 {
    let flags: UInt64 =
      (lostCommits == nil ? 0 : 1) + (hasLostAnswer ? 2 : 0) + 4 * waitingServers.rawValue
    let own: UInt64 = (state.fingerprint &+ flags).scrambled
    guard let log, !sites.isEmpty else {
      let standby: UInt64 = log?.settled.hashes.reduce(1, &+) ?? 0
      return requests.reduce(own &+ (~standby).scrambled) { $0 &+ $1.hash(runner) }
    }
    return sites.indices.reduce(own &+ (~log.settled.fingerprint).scrambled) { sum, index in
      var digest: Digest = Digest()
      digest.mix(Int64(areSitesAlike ? 0 : index))
      digest.mix(Int64(bitPattern: log.hash(of: sites[index].view)))
      digest.mix(Int64(bitPattern: log.hash(of: log.view { $0.site == index })))
      digest.mix(
        Int64(bitPattern: requests.reduce(0) { $1.site == index ? $0 &+ $1.hash(runner) : $0 }))
      for key in sites[index].homeKeys { digest.mix(Row(key)) }
      return sum &+ digest.short.scrambled
    }
  }
}
