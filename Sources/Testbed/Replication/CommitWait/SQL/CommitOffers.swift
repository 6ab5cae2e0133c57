// The one-phase commit of a call that runs whole, and that uses only single rows of one shard. Its first request for locks offers the
// writes that it has computed on the local replica. If the leader has the same versions of those rows, it commits at once.
// Otherwise it grants the locks as usual, and the call runs again.
//
// Only the leader of the offer's term can accept it, and only when it first sees it. Any other response therefore shows that the
// offer never commits.

import Histories
import Simulation

extension CommitWait {
  struct CommitOffer: Sendable, Hashable, Codable {
    let term: Int64
    /// The locks and the writes.
    let steps: [Operation]
    /// For each of the request's locks on a row, the timestamp of the version that the call has read.
    let versions: [Int64?]
    /// The call as its client sent it.
    let call: Operation
  }
}

extension CommitWait.Member {
  /// Returns nil unless a call's first locks are those of rows in one shard.
  func offer(_ execution: Execution, under locks: [Lock], of open: OpenCall)
    -> CommitWait.CommitOffer?
  {
    let keys: [Key] = locks.map(\.key)
    let searchesSpan: Bool = locks.contains { $0.mode == .read && $0.key.isPredicate }
    guard open.round == 0, !searchesSpan, let shard = keys.first.map(newestShard),
      keys.allSatisfy({ newestShard(of: $0) == shard })
    else { return nil }
    return CommitWait.CommitOffer(
      term: shards[shard].raft.term, steps: Self.steps(of: execution, under: locks),
      versions: versions(ofRowsIn: locks.map(\.step).distinct, on: shard),
      call: open.request.operation)
  }

  private func versions(ofRowsIn locks: [Operation], on shard: Int) -> [Int64?] {
    locks.map { $0.keys[0] }.filter { !$0.isPredicate }.map {
      newestVersion(of: $0, on: shard, through: .max)
    }
  }

  /// Commits a call that has just got its locks, if it has offered that and its rows are unchanged.
  mutating func acceptOffer(of work: Work, at shard: Int, _ node: inout Node<Message>) -> Bool {
    guard let offer = work.offer, let region = work.region, shards[shard].takesWork,
      offer.versions == versions(ofRowsIn: work.steps, on: shard)
    else { return false }
    // It needs no further lock, so its age does not matter.
    var begin = Message.Begin(
      id: work.id, age: CommitWait.Age(asked: 0, number: 0), shard: shard, coordinator: shard,
      participants: [], steps: offer.steps, totalSteps: offer.steps.count)
    begin.lockToken = work.lockToken
    begin.call = offer.call
    admit(begin, from: region, &node)
    return true
  }
}
