// What regions say to each other, besides what each shard's raft says; the table in CommitWait.swift
// tells who sends what when.

import Histories
import Simulation

extension CommitWait {
  package struct Message: Payload {
    /// The sender's hybrid clock; 0 where clocks are intervals.
    var stamp: Int64
    var content: Content
    /// With `reads: lease`, the highest timestamp that any leader is known to have promised.
    var promised: Int64?

    enum Content: Sendable, Hashable, Codable {
      case raft(Int, Raft.Message)
      indirect case begin(Begin)
      case vote(Vote)
      case wound(Request.ID, coordinator: Int, participant: Int)
      case inquire(Request.ID, coordinator: Int, participant: Int)
      case resolve(Request.ID, Verdict, participant: Int)
      case outcome(Request.ID, Verdict)
      /// Have the shard's log go beyond a timestamp; with an entry of its own for this read if clocks
      /// are hybrid.
      case askSafe(Int, Int64, Request.ID)
      indirect case askLease(LeasedRead)
      indirect case leased(Grant)
      indirect case lock(LockRequest)
      indirect case locked(LockGrant)
      case unlock(Request.ID, shard: Int)
      case lostLocks(Request.ID)
      /// An operator wants a tablet to move.
      case depart(Int, from: Int, to: Int)
      indirect case handOver(HandOver)
    }

    /// A shard's part of a transaction.
    struct Begin: Sendable, Hashable, Codable {
      let id: Request.ID
      let age: Age
      let shard: Int
      let coordinator: Int
      /// The other shards.
      let participants: [Int]
      let steps: [Operation]
      /// Number of steps of the whole transaction, on all shards.
      let totalSteps: Int
      /// Set for a SQL transaction, which must still hold the locks of its steps.
      var lockToken: LockToken?
      /// For the coordinator of a SQL transaction, its last request as the client sent it.
      var call: Operation?
    }

    /// A participant's vote.
    struct Vote: Sendable, Hashable, Codable {
      enum Answer: Sendable, Hashable, Codable {
        /// The prepare timestamp, and the number of steps that were prepared.
        case promise(Int64, steps: Int)
        case no(Reason)
      }
      let id: Request.ID
      let coordinator: Int
      let participant: Int
      let answer: Answer

      var isYes: Bool { if case .promise = answer { true } else { false } }
    }

    /// The shard whose leader it is for; nil: it is for a region.
    var shard: Int? {
      switch content {
      case .raft, .outcome, .leased, .locked, .lostLocks: nil
      case .lock(let request): request.shard
      case .unlock(_, let shard): shard
      case .askLease(let read): read.shard
      case .begin(let begin): begin.shard
      case .vote(let vote): vote.coordinator
      case .wound(_, let coordinator, _): coordinator
      case .resolve(_, _, let participant), .inquire(_, _, let participant): participant
      case .askSafe(let shard, _, _): shard
      case .depart(_, let from, _): from
      case .handOver(let tablet): tablet.to
      }
    }

    package var label: String {
      switch content {
      case .raft(let shard, let message): "shard \(shard): \(message.label)"
      case .begin(let begin):
        "begin \(begin.id.number) at shard \(begin.shard) of \([begin.coordinator] + begin.participants)"
      case .vote(let vote):
        "\(vote.isYes ? "prepared" : "refused") \(vote.id.number) at shard \(vote.participant)"
      case .wound(let id, let coordinator, _): "wound \(id.number) of shard \(coordinator)"
      case .inquire(let id, _, let participant): "prepared? \(id.number) at shard \(participant)"
      case .resolve(let id, let verdict, let participant):
        "\(verdict.label) \(id.number), to shard \(participant)"
      case .outcome(let id, let verdict): "\(verdict.label) \(id.number), to its region"
      case .askSafe(let shard, _, _): "safe time? shard \(shard)"
      case .askLease(let read): "leased read? shard \(read.shard)"
      case .leased(let grant): "leased read at entry \(grant.index) of shard \(grant.shard)"
      case .lock(let request): "lock? \(request.id.number) at shard \(request.shard)"
      case .locked(let grant): "locked \(grant.id.number) at shard \(grant.shard)"
      case .unlock(let id, let shard): "unlock \(id.number) at shard \(shard)"
      case .lostLocks(let id): "lost locks of \(id.number)"
      case .depart(let tablet, _, let to): "depart tablet \(tablet) to shard \(to)"
      case .handOver(let tablet):
        "hand over tablet \(tablet.tablet) of shard \(tablet.from) to shard \(tablet.to)"
      }
    }

    package var bytes: Int {
      switch content {
      case .raft(_, let message): message.bytes + 16
      case .begin(let begin): begin.steps.reduce(96) { $0 + $1.rowCount * 24 }
      case .handOver(let tablet): tablet.rows.reduce(64) { $0 + 8 * $1.count }
      case .lock(let request): 64 + 24 * (request.offer?.steps.count ?? request.locks.count)
      case .vote, .wound, .resolve, .outcome, .askSafe, .askLease, .leased, .depart: 64
      case .locked, .unlock, .lostLocks, .inquire: 64
      }
    }
  }
}

extension CommitWait.Verdict {
  var label: String {
    switch self {
    case .committed: "commit"
    case .aborted: "abort"
    }
  }
}

extension CommitWait.Message {
  package var work: MessageWork? {
    switch content {
    case .raft(_, let message): message.work
    case .begin, .resolve, .handOver: .apply(1)
    case .vote, .wound, .outcome, .askSafe, .askLease, .leased, .depart: .apply(0)
    case .lock(let request): .apply(request.offer == nil ? 0 : 1)
    case .locked, .unlock, .lostLocks, .inquire: .apply(0)
    }
  }
}
