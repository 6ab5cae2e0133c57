// With `parallel-commits`, a SQL transaction on several shards commits in one round of consensus (Taft et al., "CockroachDB: The
// Resilient Geo-Distributed SQL Database", SIGMOD 2020, section 3.1.1).
//
// The coordinator logs a promise of its own at once, which names the participants. The transaction is then "staged". It has committed
// as soon as every shard has its promise in its log, at the highest of their timestamps. The coordinator answers then, and logs the
// decision afterwards.
//
// An earlier leader may have answered already, so no leader aborts a staged transaction by itself. It asks the participants whose
// votes it lacks. One that has made no promise logs that it never will, and only that record aborts the transaction.

import Histories
import Simulation

extension CommitWait.Work {
  /// Whether a shard coordinates this transaction, and has logged its own promise.
  func isStaged(at shard: Int) -> Bool {
    coordinator == shard && (phase == .preparing || phase == .prepared)
  }
}

extension CommitWait.Member {
  /// Whether the coordinator of a transaction stages it.
  func stages(_ work: Work) -> Bool {
    let isSQLOnSeveralShards: Bool = work.lockToken != nil && !work.participants.isEmpty
    return plan.commitsInParallel && isSQLOnSeveralShards
      && plan.shards <= CommitWait.Roles.mostShards
  }

  /// Answers and commits a staged transaction, once all its shards have promised.
  mutating func commitIfPromised(_ work: Work, at shard: Int, _ node: inout Node<Message>) {
    guard work.phase == .prepared, work.participants.allSatisfy({ work.votes[$0] != nil }) else {
      return
    }
    let timestamp: Int64 = work.votes.values.reduce(work.promised) { max($0, $1.timestamp) }
    if let region = work.region {
      send(.outcome(work.id, .committed(at: timestamp)), to: region, &node)
    }
    shards[shard].leadership?.skip(through: timestamp)
    shards[shard].leadership?.works[IntegerKey(work.id.number)]?.region = nil
    shards[shard].leadership?.works[IntegerKey(work.id.number)]?.phase = .deciding
    log(.decide, work.id, timestamp, .transaction(work.loggedSteps), shard, &node)
  }

  /// Asks a participant for its promise, or else to refuse for good.
  mutating func inquire(
    about id: Request.ID, of participant: Int, for coordinator: Int, _ node: inout Node<Message>
  ) {
    sendToLeader(
      of: participant, .inquire(id, coordinator: coordinator, participant: participant), &node)
  }

  mutating func answerInquiry(
    about id: Request.ID, from coordinator: Int, at shard: Int, _ node: inout Node<Message>
  ) {
    if let verdict = CommitWait.Machine.verdict(on: id, shards[shard].shardStore) {
      sendToLeader(of: coordinator, .resolve(id, verdict, participant: coordinator), &node)
      return
    }
    guard shards[shard].takesWork else { return }
    var work: Work =
      shards[shard].work(id) ?? Work(id, .announced, coordinator: shard, since: node.now)
    switch work.phase {
    case .prepared: sendVote(id, of: shard, &node)
    case .announced, .holding, .queued:
      // `conclude` tells the participants of a decision, so the coordinator hears of the refusal.
      work.participants = [coordinator]
      shards[shard].leadership?.works[IntegerKey(id.number)] = work
      abort(id, .aborted, at: shard, &node)
    case .preparing, .collecting, .deciding, .waiting, .resolving: break
    }
  }

  /// A participant has logged that it refuses a staged transaction.
  mutating func abortStaged(_ id: Request.ID, at shard: Int, _ node: inout Node<Message>) {
    shards[shard].leadership?.works[IntegerKey(id.number)]?.phase = .deciding
    log(.decide, id, 0, extra: CommitWait.Reason.aborted.rawValue, nil, shard, &node)
  }
}
