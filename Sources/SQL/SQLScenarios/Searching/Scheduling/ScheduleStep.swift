// One choice of the scheduler, and the record of what it has sent.

import Histories
import Relational
import ScenarioFile
import Simulation

struct ScheduleStep {
  enum Action {
    /// Starts a call at a site, and advances it once.
    case start(TrialCall, site: Int)
    case advance
    /// Every site gets all commits so far.
    case deliver
    /// The standby becomes the primary, and the commits that it lacks are lost.
    case failOver
    /// The client of a call gets no answer to the commit just before. It starts the request again, as a new call.
    case loseAnswer(of: Int)
  }

  var action: Action
  /// The number of the call that it starts or advances.
  var number: Int?
  /// The commits that its site gets first, with all that they depend on.
  var received: [Commit.ID] = []
  /// The time for which a request stalls before its next transaction. A new call has its wait in its plan.
  var stall: Duration = .zero
  /// Whether no other step needs to come between the statements of its transaction.
  var isWhole: Bool = false

  var call: TrialCall? { if case .start(let call, _) = action { call } else { nil } }
}

/// What one step has sent for a request.
struct ScheduleMove {
  let call: TrialCall
  let number: Int
  let site: Int
  /// The numbers of the request's earlier transactions, and of this transaction's earlier round trips.
  let earlierTransactions: Int
  let earlierRoundTrips: Int
  var length: ConflictTrial.Length
  /// The earlier commits that its server lacked.
  var missed: [Commit.ID] = []
  /// The server that its transaction names.
  var route: TransactionRoute?
  @Shared var access: StatementAccess = StatementAccess()
  /// The sequences from which it has drawn.
  var sequences: [String] = []
  /// The request after its transaction, if that has ended.
  @Shared var ended: CallProgress? = nil

  init(of request: OpenRequest) {
    (call, number, site) = (request.progress.call, request.number, request.site)
    earlierTransactions = request.progress.count
    // A script counts the BEGIN that a lone statement does not send.
    let isLone: Bool = request.transaction?.progress == .committing
    earlierRoundTrips = (request.transaction?.sentCount ?? 0) + (isLone ? 1 : 0)
    let isFirst: Bool = earlierTransactions == 0 && earlierRoundTrips == 0
    length = ConflictTrial.Length(
      roundTrips: 0, pause: isFirst ? request.progress.pauses.reduce(.zero, +) : .zero)
  }

  mutating func addPause(_ time: Duration) { length.pause = length.pause + time }
}
