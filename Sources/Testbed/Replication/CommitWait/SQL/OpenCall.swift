// One attempt at a SQL transaction, as its client's region knows it: its request in flight, its locks and its snapshot.

import Histories
import Simulation

extension CommitWait {
  /// A SQL transaction at its client's region.
  struct OpenCall {
    enum Stage: Equatable {
      /// The client has its next request to send.
      case idle
      /// The request waits for locks, and then for this region's replicas.
      case locking
      /// The request is a snapshot read in `Member.asked`.
      case reading
      /// The request is a write in `Member.asked`. The client gets this response if it commits.
      case committing(Outcome)
    }

    /// The state of the database that a transaction's plain queries read.
    struct Snapshot {
      var timestamp: Int64
      /// The keys that are safe at the timestamp.
      var keys: [Key] = []
      /// How many of those keys the client has had results of.
      var answeredCount: Int = 0
    }

    /// A call that runs whole gets this many attempts.
    static let mostAttempts: Int = 32

    /// The name of this attempt among the shards.
    let id: Request.ID
    let call: Call
    let age: Age
    let attempt: Int
    let since: Instant
    var request: Request
    var stage: Stage = .idle

    /// The locks that it has asked for, in order, and the shard of each key.
    var locks: [Lock] = []
    var owners: [IntegerKey: Int] = [:]
    private var askedLocks: Set<Lock> = []
    /// The number of its last request for locks, and the shards that have yet to grant their part.
    var round: Int = 0
    var ungranted: [Int: [Lock]] = [:]
    /// By shard, the last grant.
    var grants: [Int: LockGrant] = [:]
    var sentAt: Instant = .zero
    /// The commit that its first request for locks offers, with the response if that is accepted. Nil once the leader has declined.
    var offered: (commit: CommitOffer, outcome: Outcome)?

    var snapshot: Snapshot?
    /// Whether the request's next execution reads `snapshot`, and not the newest rows.
    var readsSnapshot: Bool = false

    init(_ call: Call, _ request: Request, attempt: Int, age: Age, since: Instant) {
      id = Self.id(of: call, request, attempt: attempt)
      self.call = call
      self.request = request
      self.attempt = attempt
      self.age = age
      self.since = since
    }

    /// A transaction of several requests is named after its call. Such names have a bit that no request's number has.
    static func id(of call: Call, _ request: Request, attempt: Int) -> Request.ID {
      let number: Int64 = call.step == nil ? request.id.number : call.number | 1 << 47
      return Request.ID(number: number | Int64(attempt) << 48, client: request.id.client)
    }

    var runsWhole: Bool { call.step == nil }

    /// The shards that hold or queue its locks, ascending.
    var lockedShards: [Int] { Set(grants.keys).union(ungranted.keys).sorted() }

    /// Returns those of some locks that it has not asked for before, and counts them as asked.
    mutating func add(_ wanted: [Lock]) -> [Lock] {
      let new: [Lock] = wanted.filter { askedLocks.insert($0).inserted }
      locks += new
      return new
    }
  }
}
