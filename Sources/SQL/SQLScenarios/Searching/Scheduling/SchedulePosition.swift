// A point of a schedule: the committed rows, the requests that have not ended, and the steps that led there.

import Histories
import Relational
import Simulation

enum ScheduleStep {
  /// Starts a call, and advances it once. Its number selects its new keys.
  case start(CallPlan, client: Int, number: Int)
  case advance(_ number: Int)
  /// The standby gets all commits so far.
  case deliver
  /// The standby becomes the primary, and the commits that it lacks are lost.
  case failOver

  /// The number of the call that it advances.
  var number: Int? {
    switch self {
    case .start(_, _, let number), .advance(let number): number
    case .deliver, .failOver: nil
    }
  }
}

/// A call that has started.
struct OpenRequest {
  let number: Int
  var progress: CallProgress
  /// Nil between its transactions.
  var transaction: SteppedTransaction?
  /// Whether its connection has kept an advisory lock after a transaction.
  var holdsLocks: Bool = false
  /// A hash of all that can have changed the replies of its open transaction.
  fileprivate var observed: Digest = Digest()

  init(number: Int, progress: CallProgress) {
    self.number = number
    self.progress = progress
  }

  var client: Int { progress.call.caller.client }
  var isWaiting: Bool { transaction?.isWaiting == true }

  /// Notes the committed rows on which a round trip has run, and the rows and locks that it got.
  mutating func observe(_ state: SearchState, in region: TrialRegion) {
    guard let call = transaction?.call else { return }
    let tables: UInt64 = progress.call.plan.transaction.uses.reduce(0) { $0 &+ state.hashes[$1] }
    observed.mix(Int64(bitPattern: tables))
    observed.mix(state.draws.values.reduce(Int64(0)) { $0 &+ $1.count })
    for count in region.holdings(of: call) { observed.mix(Int64(count)) }
    observed.mix(region.usedRows(of: call).reduce(Int64(0)) { $0 &* 31 &+ Int64($1) })
  }

  /// Equal for two requests that go on in the same way, apart from their new keys.
  fileprivate func hash(_ runner: CallRunner) -> UInt64 {
    var digest: Digest = observed
    let next: Call? = progress.next
    let needsClient: Bool = progress.call.plan.transaction.needsClient
    for number in [
      next?.transaction ?? -1, progress.call.plan.luck, needsClient ? client : -1,
      isWaiting ? 1 : 0,
    ] {
      digest.mix(Int64(number))
    }
    for value in next?.arguments ?? [] where !runner.isNewKey(value) { digest.mix(Row(value)) }
    // The hashes are added up, so each must depend on all bits.
    var random: Random = Random(seed: digest.short)
    return random.next()
  }
}

/// What one step has sent for a request.
struct ScheduleMove {
  let call: TrialCall
  /// The numbers of the request's earlier transactions, and of this transaction's earlier round trips.
  let earlierTransactions: Int
  let earlierRoundTrips: Int
  var roundTrips: Int = 0
  /// The time that the application has slept.
  var pause: Duration
  /// Whether it has run on a standby that lacked a commit.
  var isStale: Bool = false

  init(of request: OpenRequest) {
    call = request.progress.call
    earlierTransactions = request.progress.count
    earlierRoundTrips = request.transaction?.sentCount ?? 0
    let isFirst: Bool = earlierTransactions == 0 && earlierRoundTrips == 0
    pause = isFirst ? request.progress.pauses.reduce(.zero, +) : .zero
  }

  mutating func addPause(_ length: Duration) { pause = pause + length }
}

/// Only the scheduler changes a position, while it takes the step that leads there.
final class SchedulePosition {
  var state: SearchState
  /// The rows that the standby has. Nil without one, and after its promotion.
  var standby: SearchState?
  var requests: [OpenRequest] = []
  private(set) var callCount: Int = 0
  private(set) var waitCount: Int = 0
  let origin: (earlier: SchedulePosition, step: ScheduleStep)?
  /// Nil unless its step has advanced a request.
  var move: ScheduleMove?

  init(state: SearchState, standby: SearchState?) {
    self.state = state
    self.standby = standby
    origin = nil
  }

  init(after earlier: SchedulePosition, by step: ScheduleStep) {
    state = earlier.state
    standby = earlier.standby
    requests = earlier.requests
    callCount = earlier.callCount
    waitCount = earlier.waitCount
    origin = (earlier, step)
  }

  /// Whether the sessions have state that `state` lacks.
  var hasSessions: Bool { requests.contains { $0.transaction != nil || $0.holdsLocks } }

  /// The positions after each step, this one last.
  var path: [SchedulePosition] {
    sequence(first: self) { $0.origin?.earlier }.dropLast().reversed()
  }

  var steps: [ScheduleStep] { path.compactMap(\.origin?.step) }

  /// Equal for two positions from which the same rows can be reached.
  func hash(_ runner: CallRunner) -> UInt64 {
    var digest: Digest = Digest()
    let ofRequests: UInt64 = requests.reduce(0) { $0 &+ $1.hash(runner) }
    for part in [state.fingerprint, standby?.hashes.reduce(1, &+) ?? 0, ofRequests] {
      digest.mix(Int64(bitPattern: part))
    }
    return digest.short
  }

  func begin(_ request: OpenRequest, after wait: Duration) {
    state = SearchState(like: state)
    state.length += 1
    state.wait(until: state.waited + wait)
    requests.append(request)
    callCount += 1
    if wait > .zero { waitCount += 1 }
  }

  func endTransaction(of place: Int, with progress: CallProgress) {
    let pauses: ArraySlice<Duration> = progress.pauses.dropFirst(
      requests[place].progress.pauses.count)
    move?.addPause(pauses.reduce(.zero, +))
    requests[place] = OpenRequest(number: requests[place].number, progress: progress)
  }

  func removeEndedRequests(_ runner: CallRunner) {
    for request in requests where request.progress.next == nil {
      let length: Int = state.length
      runner.noteWrites(of: request.progress)
      state = runner.finish(request.progress, in: SearchState(like: state))
      state.length = length
    }
    requests.removeAll { $0.progress.next == nil }
  }
}
