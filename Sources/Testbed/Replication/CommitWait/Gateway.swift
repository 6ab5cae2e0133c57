// What a region does for its clients: it brings the parts of a transaction to the leaders of their shards
// and reads as of a timestamp from its own databases, which hold every shard.

import Histories
import Simulation

extension CommitWait {
  /// What a client of this region waits for.
  struct Asked {
    enum Stage: Equatable {
      /// Its shards' leaders are to decide.
      case deciding
      /// It reads as of a timestamp. With hybrid clocks, what is newer but not after `limit` may have
      /// been there before the read began.
      case reading(at: Int64, limit: Int64)
      /// It committed; what it read is still to be found out.
      case answering(Int64)
    }
    let request: Request
    let age: Age
    let since: Instant
    /// Set for a SQL transaction.
    var sql: OpenCall?
    /// The steps of a write, or the locks of a SQL transaction.
    var steps: [Operation] = []
    /// The keys of a snapshot read.
    var keys: [Key] = []
    /// Which shard has which key: where its steps are to be tried. Empty for reads, which look when
    /// they can.
    var homes: [Key: Int] = [:]
    /// A write's shards, the coordinator first. For a read, all shards that it has needed so far.
    var shards: [Int] = []
    var stage: Stage = .deciding
    var sentAt = Raft.longAgo
    /// A leader may have heard of it.
    var isOut = false
    /// With hybrid clocks: the shards whose logs have come to this read.
    var passed: Set<Int> = []
    /// What a read has seen, if only the clock keeps it from being told: the past stays as it was.
    var found: (outcome: Outcome, newestVersion: Int64?)?
    /// How far the shards' logs had been carried out when a read last looked in vain.
    var lookedAt: Int64 = -1

    /// The ID under which the shards know the current attempt.
    var transaction: Request.ID { sql.map { request.id.forAttempt($0.attempt) } ?? request.id }
  }
}

extension CommitWait.Member {
  /// A client asks.
  mutating func ask(_ request: Request, _ node: inout Node<Message>) {
    let operation = request.operation
    guard plan.supports(operation) else {
      node.reply(to: request.id, .fail(.unsupported))
      return
    }
    guard asked[request.id] == nil else { return }
    if operation.isCall, !operation.isReadOnly, !seenCalls.insert(request.id).inserted { return }
    let now = latest(&node)
    let call: Call? = Call(node.stamped(operation))
    asked[request.id] = CommitWait.Asked(
      request: request, age: CommitWait.Age(asked: now, number: request.id.number),
      since: node.now, sql: call.map { CommitWait.OpenCall(call: $0) })
    if operation.isReadOnly {
      // A call's keys are known only after it has run.
      let keys: [Key] = call == nil ? operation.keys : []
      beginRead(request.id, of: keys, at: now - plan.staleness.nanoseconds, &node)
    } else if call == nil {
      beginWrite(request.id, operation.steps, &node)
    } else {
      predictLocks(request.id, &node)
    }
  }

  /// Starts a snapshot read.
  mutating func beginRead(
    _ id: Request.ID, of keys: [Key], at timestamp: Int64, _ node: inout Node<Message>
  ) {
    guard var open = asked[id] else { return }
    let limit: Int64 = timestamp + plan.doubt.nanoseconds
    (open.keys, open.stage, open.lookedAt) = (keys, .reading(at: timestamp, limit: limit), -1)
    open.shards = whereabouts(of: keys, at: limit).consulted.sorted()
    asked[id] = open
    send(id, &node)
  }

  /// Sends the steps of a transaction to the leaders of their shards.
  mutating func beginWrite(_ id: Request.ID, _ steps: [Operation], _ node: inout Node<Message>) {
    guard var open = asked[id] else { return }
    let keys: [Key] = steps.flatMap(\.keys)
    let coordinator: Int = plan.tablets.coordinator(of: keys)
    (open.steps, open.stage, open.homes) = (steps, .deciding, [:])
    for key in keys { open.homes[key] = newestHome(of: key) }
    open.shards = [coordinator] + Set(open.homes.values).subtracting([coordinator]).sorted()
    asked[id] = open
    send(id, &node)
  }

  /// Tells the leaders what is wanted of them.
  private mutating func send(_ id: Request.ID, _ node: inout Node<Message>) {
    guard var open = asked[id] else { return }
    open.sentAt = node.now
    switch open.stage {
    case .deciding:
      let steps = open.steps
      for shard in open.shards {
        var begin = Message.Begin(
          id: open.transaction, age: open.age, shard: shard, coordinator: open.shards[0],
          participants: Array(open.shards.dropFirst()),
          steps: steps.filter { step in step.keys.contains { open.homes[$0] == shard } },
          totalSteps: steps.count)
        if let call = open.sql?.call, shard == begin.coordinator {
          begin.sql = CommitWait.LockedCall(call: call.operation, locks: steps)
        }
        if sendToLeader(of: shard, .begin(begin), &node) { open.isOut = true }
      }
    case .reading(let timestamp, _):
      for shard in open.shards where mustAsk(shard, open, timestamp) {
        sendToLeader(of: shard, .askSafe(shard, timestamp, id), &node)
      }
    case .answering: break
    }
    asked[id] = open
  }

  /// Whether a shard's leader has to log something before a read can go ahead.
  private func mustAsk(_ shard: Int, _ open: CommitWait.Asked, _ timestamp: Int64) -> Bool {
    plan.needsItsOwnEntry && !open.passed.contains(shard)
      || CommitWait.Machine.newest(shards[shard].shardStore) < timestamp
  }

  /// There is another leader.
  mutating func askAgain(_ node: inout Node<Message>) {
    for id in asked.inOrder { send(id, &node) }
  }

  /// Every heartbeat: asks again after an election timeout, and gives up after `request-timeout`.
  mutating func retry(_ node: inout Node<Message>) {
    let now = node.now
    for id in asked.inOrder {
      guard let open = asked[id] else { continue }
      if now - open.since > plan.common.requestTimeout {
        asked[id] = nil
        // What went out may have happened, or happen yet: nobody can say.
        if !open.isOut { node.reply(to: id, .fail(.notServing)) }
      } else if now - open.sentAt > plan.common.electionTimeout,
        !open.shards.contains(where: { shards[$0].raft.isLeaderCongested(node) })
      {
        send(id, &node)
      }
    }
  }

  /// A transaction is decided.
  mutating func learn(
    _ verdict: CommitWait.Verdict, on transaction: Request.ID, _ node: inout Node<Message>
  ) {
    let id: Request.ID = transaction.forAttempt(0)
    guard let open = asked[id], open.stage == .deciding, open.transaction == transaction else {
      return
    }
    switch verdict {
    case .aborted(let reason):
      if retryCall(id, after: reason, &node) { return }
      asked[id] = nil
      node.reply(to: id, .fail(reason.refusal))
    case .committed(let timestamp): asked[id]?.stage = .answering(timestamp)
    }
  }

  /// With hybrid clocks: a shard's log has come to a read.
  mutating func passed(_ id: Request.ID, at shard: Int) {
    guard var open = asked[id] else { return }
    open.passed.insert(shard)
    open.lookedAt = -1
    asked[id] = open
  }

  // MARK: Answers

  /// Answers what can be answered. What a read finds depends on nothing but the logs: it looks again when one of
  /// them has got on.
  ///
  /// - Parameter progress: How many entries all shards have applied here.
  mutating func serve(_ progress: Int64, _ node: inout Node<Message>) {
    var moves = 0
    for shard in shards.indices {
      asked.resume(through: shards[shard].newest, on: shard)
      moves += shards[shard].moves.count
    }
    asked.resumeAll(ifMovesDiffer: moves)
    for (id, triedAt) in asked.answerable where triedAt != progress {
      guard let open = asked[id] else { continue }
      switch open.stage {
      case .deciding: break
      case .reading where open.found != nil: tell(id, &node)
      case .reading:
        asked[id]?.lookedAt = progress
        read(id, &node)
      case .answering(let timestamp) where open.sql != nil: reportCall(open, timestamp, &node)
      case .answering(let timestamp): report(open, timestamp, &node)
      }
    }
  }

  /// Reads if it can, once it has asked all who must say something first.
  mutating func read(_ id: Request.ID, _ node: inout Node<Message>) {
    guard let open = asked[id], case .reading(let timestamp, let limit) = open.stage else { return }
    let keys = open.keys
    let newest = plan.needsItsOwnEntry ? limit : timestamp
    let found = whereabouts(of: keys, at: newest)
    if !found.consulted.isSubset(of: open.shards) {
      asked[open.request.id]?.shards = found.consulted.union(open.shards).sorted()
      send(open.request.id, &node)
    }
    guard found.isKnown else { return }
    if plan.needsItsOwnEntry {
      guard found.consulted.isSubset(of: open.passed) else { return asked.park(id) }
      guard let settled = settled(keys, found.homes, timestamp, limit)
      else { return }
      asked[open.request.id]?.stage = .reading(at: settled, limit: limit)
      // The logs of its other shards must come as far.
      if settled > timestamp { send(open.request.id, &node) }
      answer(open, at: settled, &node)
    } else if let shard = found.consulted.sorted().first(where: { shards[$0].newest < timestamp }) {
      asked.park(id, until: timestamp, on: shard)
    } else {
      answer(open, at: timestamp, &node)
    }
  }

  /// Whether nothing will ever change these keys up to a timestamp: the logs, which only go on above their newest, have
  /// come to it, and nobody is prepared who may still commit one of the keys by then (sections 4.1.3 and 4.2.4).
  private func isSafe(_ found: Whereabouts, at timestamp: Int64) -> Bool {
    found.consulted.allSatisfy { shards[$0].newest >= timestamp }
      && !found.homes.contains { isPrepared($0, on: $1, through: timestamp) }
  }

  /// Whether a transaction on a key is prepared that may commit at or before a timestamp.
  private func isPrepared(_ key: Key, on shard: Int, through timestamp: Int64) -> Bool {
    shards[shard].promises[Int64(key)].map { $0 <= timestamp } ?? false
  }

  private func view(_ homes: [Key: Int], at timestamp: Int64) -> Attempt {
    Attempt(CommitWait.SnapshotView(homes.mapValues { shards[$0].shardStore }, at: timestamp))
  }

  /// Reads, if it is safe. What it has seen must be past for all before anybody hears of it, or a later
  /// read could miss it elsewhere.
  private mutating func answer(
    _ open: CommitWait.Asked, at timestamp: Int64, _ node: inout Node<Message>
  ) {
    let found = whereabouts(of: open.keys, at: timestamp)
    guard found.isKnown, isSafe(found, at: timestamp) else { return }
    if let call = open.sql?.call {
      return readSnapshot(call, for: open, at: timestamp, found.homes, &node)
    }
    var attempt = view(found.homes, at: timestamp)
    guard let answer = attempt.perform(open.request.operation) else { return }
    asked[open.request.id]?.found = (.ok(answer, attempt.version), attempt.version?.major)
    tell(open.request.id, &node)
  }

  /// Tells what a read has seen once that is past for all.
  mutating func tell(_ id: Request.ID, _ node: inout Node<Message>) {
    guard let (outcome, version) = asked[id]?.found else { return }
    if let version, !isPast(version, &node) { return }
    asked[id] = nil
    node.reply(to: id, outcome)
  }

  /// A transaction that committed tells what it read: as of right before it, since it held its locks; and
  /// where it held them, or where that has gone since.
  private mutating func report(
    _ open: CommitWait.Asked, _ timestamp: Int64, _ node: inout Node<Message>
  ) {
    let operation = open.request.operation
    let version = Version(timestamp, 0)
    if operation.readsNothing {
      let done = [Answer](repeating: .done, count: operation.steps.count)
      let isTransaction = if case .transaction = operation { true } else { false }
      asked[open.request.id] = nil
      node.reply(to: open.request.id, .ok(isTransaction ? .steps(done) : .done, version))
      return
    }
    // `open.homes` may be wrong here: another copy of the request may have committed on other shards.
    let found = whereabouts(of: operation.keys, at: timestamp - 1)
    guard found.isKnown,
      found.homes.allSatisfy({ hasLocked($0, for: open.request.id, on: $1, by: timestamp) })
    else { return }
    var attempt = view(found.homes, at: timestamp - 1)
    guard let answer = attempt.perform(operation) else { return }
    asked[open.request.id] = nil
    node.reply(to: open.request.id, .ok(answer, version))
  }

  /// Whether the local replica of a shard has reached the point at which a transaction that committed at
  /// `timestamp` held its lock on a key. All earlier writes of the key are applied by then.
  private func hasLocked(_ key: Key, for id: Request.ID, on shard: Int, by timestamp: Int64) -> Bool
  {
    if shards[shard].newest >= timestamp { return true }
    let prepared = CommitWait.Machine.prepared(id.number, shards[shard].shardStore)
    return prepared?.steps.contains { $0.keys.contains(key) } ?? false
  }

  /// Hybrid clocks: a read goes up to what it cannot tell from what was there when it began
  /// (CockroachDB's uncertainty restarts). Nil while there may be more of that.
  private func settled(
    _ keys: [Key], _ homes: [Key: Int], _ timestamp: Int64, _ limit: Int64
  ) -> Int64? {
    var settled = timestamp
    for key in keys {
      guard let home = homes[key] else { return nil }
      if isPrepared(key, on: home, through: limit) { return nil }
      settled = max(settled, newestVersion(of: key, on: home, through: limit) ?? settled)
    }
    return settled
  }

  /// The timestamp of a key's last change up to a limit.
  func newestVersion(of key: Key, on shard: Int, through limit: Int64) -> Int64? {
    shards[shard].shardStore
      .rows(CommitWait.Tables.versions, prefix: [Int64(key)], from: -limit, limit: 1)
      .first.map { -$0[1] }
  }
}

extension Operation {
  /// The steps that it consists of.
  var steps: [Operation] {
    if case .transaction(let steps) = self { steps } else { [self] }
  }

  /// Whether its answer says only that it happened.
  var readsNothing: Bool { steps.allSatisfy { if case .read = $0 { false } else { true } } }
}
