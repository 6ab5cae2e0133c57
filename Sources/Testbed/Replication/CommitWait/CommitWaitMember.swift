// A region: a member of every shard's group, the leader of some, and what its clients talk to. Here is
// how the parts fit together; ShardLeadership.swift has what leaders have in mind, TwoPhaseCommit.swift what they
// do with transactions, TabletMoves.swift with tablets, Gateway.swift what a region does for its clients.

import Histories
import Simulation

extension CommitWait {
  /// One shard in one region.
  struct Shard {
    let number: Int
    let shardStore: ShardStore
    var raft: Raft.Member
    /// The machine, as this shard's raft sees it.
    private var part: Node<Raft.Message>
    /// What its leader has in mind, while this region is it.
    var leadership: ShardLeadership?
    /// Work for the leader that came before it knew all that others had logged.
    var early: [(content: Message.Content, sender: Region.ID)] = []
    /// Whom this region last took for the leader.
    var leader: Region.ID?
    /// The newest timestamp in the log here, and up to which entry that counts.
    private(set) var newest: Int64 = 0
    /// Of keys that prepared transactions may still change: the earliest timestamp at which they may, up to the same entry.
    private(set) var promises: [Int64: Int64] = [:]
    /// The moves of tablets to and from here, up to the same entry.
    private(set) var moves: [Move] = []
    private(set) var countedThrough: Int64 = -1
    /// The highest timestamp that leaders before a term can have promised, and when it is past.
    var oldLease: (term: Int64, timestamp: Int64, endsAt: Instant)?

    init(_ number: Int, _ plan: CommitWait, _ topology: Topology, _ node: inout Node<Message>) {
      self.number = number
      shardStore = ShardStore(node.store, shard: number)
      raft = plan.group(number, in: topology).makeReplica(for: node.region, in: topology)
      part = node.part(on: shardStore, Random(seed: node.random.next()))
    }

    /// Gives its raft an input, and the machine what comes of it.
    mutating func run(
      _ node: inout Node<Message>, stamp: Int64, promised: Int64,
      _ input: (inout Raft.Member, inout Node<Raft.Message>) -> Void
    ) {
      node.lendTime(to: &part)
      input(&raft, &part)
      let number = number
      node.adopt(
        &part, wrap: { Message(stamp: stamp, content: .raft(number, $0), promised: promised) },
        name: { TimerID($0.number << 8 | Int64(number)) })
    }

    // What follows changes little, but in place: to ask an element of an array copies all of it.

    var isLeading: Bool { mutating get { leadership != nil } }
    var takesWork: Bool { mutating get { raft.takesWork } }
    var hasCarriedOut: Bool { mutating get { !raft.carriedOut.isEmpty } }

    /// A transaction at this shard's leader.
    mutating func work(_ id: Request.ID) -> Work? { leadership?.works[IntegerKey(id.number)] }

    mutating func isLeaderCongested(_ node: Node<Message>) -> Bool { raft.isLeaderCongested(node) }

    /// What a leader had in mind ends with its term.
    mutating func endOldLeadership() {
      if leadership?.term != raft.readyTerm { leadership = nil }
      if raft.role != .leader, !early.isEmpty { early = [] }
    }

    /// The records that were carried out since the last time.
    mutating func takeCarriedOut() -> [Raft.Record] {
      defer { raft.carriedOut = [] }
      return raft.carriedOut
    }

    /// The term for which this region is to begin to lead; nil if it has, or does not lead.
    mutating func vacancy() -> Int64? { leadership == nil ? raft.readyTerm : nil }

    /// Notes whom this region takes for the leader; true if that is somebody new.
    mutating func noteLeader() -> Bool {
      guard leader != raft.leader else { return false }
      leader = raft.leader
      return leader != nil
    }

    /// Brings `newest`, `promises` and `moves` up to the last entry that is applied, and gives its index.
    mutating func catchUp() -> Int64 {
      guard raft.applied != countedThrough else { return countedThrough }
      countedThrough = raft.applied
      newest = Machine.newest(shardStore)
      promises = Machine.promises(shardStore)
      moves = Machine.moves(shardStore)
      return countedThrough
    }
  }

  package struct Member: Replica {
    @Constant var plan: CommitWait
    let me: Region.ID
    let topology: Topology
    var shards: [Shard] = []
    /// What clients of this region wait for.
    var asked = OpenRequests()
    /// The SQL transactions of this region's clients.
    var calls: [Request.ID: OpenCall] = [:]
    var statements: StatementDriver = StatementDriver()
    /// The requests of the calls that run whole and can write. A duplicate is ignored.
    var seenCalls: Set<Request.ID> = []
    /// By client, the number and the age of its last call.
    var lastAges: [UInt32: (call: Int64, age: Age)] = [:]
    /// The SQL transactions that have their locks, and wait for this region's replicas.
    var awaitingReplicas: [Request.ID] = []
    /// Messages of this region to itself.
    private var inbox: [Message.Content] = []
    /// See `Message.promised`.
    var promised: Int64 = 0
    /// The newest hybrid time here.
    private var hybrid: Int64 = 0
    /// The wall clock when it was last looked at.
    private var wall = Instant.zero
    /// When each `Timer.due` that is set should come, the next one last. It comes sooner if the clock slows down meanwhile.
    private var dueAt: [Instant] = []

    init(_ plan: CommitWait, _ me: Region.ID, _ topology: Topology) {
      _plan = Constant(wrappedValue: plan)
      self.me = me
      self.topology = topology
    }

    enum Timer {
      static let beat = TimerID(1)
      /// Some timestamp is past about now.
      static let due = TimerID(2)
    }

    // MARK: Inputs

    package mutating func start(_ node: inout Node<Message>) {
      node.tally(.conflicts, 0)
      statements.start(&node)
      shards = (0..<plan.shards).map { Shard($0, plan, topology, &node) }
      for shard in shards.indices { run(shard, &node) { $0.start(&$1) } }
      node.wake(Timer.beat, after: plan.common.heartbeat)
      attend(&node)
    }

    package mutating func receive(
      _ message: Message, from sender: Region.ID, _ node: inout Node<Message>
    ) {
      follow(message.stamp, &node)
      promised = max(promised, message.promised ?? 0)
      if case .raft(let shard, let inner) = message.content {
        run(shard, &node) { $0.receive(inner, from: sender, &$1) }
      } else {
        take(message.content, from: sender, &node)
      }
      attend(&node)
    }

    package mutating func handle(_ request: Request, _ node: inout Node<Message>) {
      ask(request, &node)
      attend(&node)
    }

    package mutating func wake(_ timer: TimerID, _ node: inout Node<Message>) {
      switch timer {
      case Timer.beat:
        node.wake(Timer.beat, after: plan.common.heartbeat)
        wall = node.wallClock
        for shard in shards.indices { review(shard, &node) }
        retry(&node)
        if !calls.isEmpty { reviewCalls(&node) }
      case StatementDriver.timer: statements.wake(&node)
      case Timer.due:
        _ = dueAt.popLast()
        for shard in shards.indices { concludeThosePast(shard, &node) }
      default:
        run(Int(timer.number & 0xff), &node) { $0.wake(TimerID(timer.number >> 8), &$1) }
      }
      attend(&node)
    }

    package mutating func handle(_ command: Command, _ node: inout Node<Message>) {
      if case .moveTablet(let tablet, let further) = command {
        order(tablet, further: further, &node)
      }
      for shard in shards.indices { run(shard, &node) { $0.handle(command, &$1) } }
      attend(&node)
    }

    // MARK: How the parts fit together

    mutating func run(
      _ shard: Int, _ node: inout Node<Message>,
      _ input: (inout Raft.Member, inout Node<Raft.Message>) -> Void
    ) {
      shards[shard].run(&node, stamp: stamp, promised: promised, input)
    }

    private var stamp: Int64 { plan.clock == .hybrid ? hybrid : 0 }

    /// Follows what came of an input until nothing more does.
    private mutating func attend(_ node: inout Node<Message>) {
      var hasNewLeader = false
      var isQuiet = false
      while !isQuiet {
        isQuiet = true
        for shard in shards.indices {
          shards[shard].endOldLeadership()
          while shards[shard].hasCarriedOut {
            for record in shards[shard].takeCarriedOut() { followUp(record, of: shard, &node) }
          }
          if let term = shards[shard].vacancy(),
            let end = endOfOldLease(of: shard, before: term, &node)
          {
            beginLeadership(shard, term, after: end, &node)
            isQuiet = false
          }
          if shards[shard].noteLeader() { hasNewLeader = true }
        }
        if !inbox.isEmpty {
          let mail = inbox
          inbox = []
          for content in mail { take(content, from: me, &node) }
          isQuiet = false
        }
        if isQuiet, hasNewLeader {
          hasNewLeader = false
          askAgain(&node)
          isQuiet = false
        }
      }
      var applied: Int64 = 0
      for shard in shards.indices { applied += shards[shard].catchUp() }
      serve(applied, &node)
      if !awaitingReplicas.isEmpty { proceedWithGrants(&node) }
      if statements.isActive { resumeStatements(&node) }
      // A call can have started a snapshot read that is safe already.
      let hasNewRead: Bool = !calls.isEmpty && asked.answerable.contains { $0.triedAt == -1 }
      if hasNewRead || !inbox.isEmpty { attend(&node) }
    }

    /// Sends to a region, or leaves it to be read next.
    mutating func send(
      _ content: Message.Content, to region: Region.ID, _ node: inout Node<Message>
    ) {
      if region == me {
        inbox.append(content)
      } else {
        node.send(Message(stamp: stamp, content: content), to: region)
      }
    }

    /// Sends to whoever leads a shard; false if nobody does, as far as is known here.
    @discardableResult
    mutating func sendToLeader(
      of shard: Int, _ content: Message.Content, _ node: inout Node<Message>
    ) -> Bool {
      guard let leader = shards[shard].raft.leader else { return false }
      send(content, to: leader, &node)
      return true
    }

    private mutating func take(
      _ content: Message.Content, from sender: Region.ID, _ node: inout Node<Message>
    ) {
      if case .outcome(let id, let verdict) = content {
        learn(verdict, on: id, &node)
        return
      }
      if case .leased(let grant) = content { return accept(grant) }
      if case .locked(let grant) = content { return accept(grant, &node) }
      if case .lostLocks(let id) = content { return noteLostLocks(of: id, &node) }
      guard let shard = Message(stamp: 0, content: content).shard else { return }
      guard shards[shard].isLeading else {
        if shards[shard].raft.role == .leader { shards[shard].early.append((content, sender)) }
        return
      }
      switch content {
      case .begin(let begin): admit(begin, from: sender, &node)
      case .vote(let vote): count(vote, &node)
      case .wound(let id, let coordinator, let participant):
        hearWound(id, coordinator, from: participant, &node)
      case .inquire(let id, let coordinator, let participant):
        answerInquiry(about: id, from: coordinator, at: participant, &node)
      case .resolve(let id, let verdict, let participant): resolve(id, verdict, participant, &node)
      case .lock(let request): lock(request, for: sender, &node)
      case .unlock(let id, let shard): unlock(id, at: shard, &node)
      case .askSafe(let shard, let timestamp, let id): promise(timestamp, id, shard, &node)
      case .depart(let tablet, let from, let to): prepareToLeave(tablet, from, to: to, &node)
      case .handOver(let tablet): takeOver(tablet, &node)
      case .askLease(let read): grant(read, to: sender, &node)
      case .raft, .outcome, .leased, .locked, .lostLocks: break
      }
    }

    private mutating func beginLeadership(
      _ shard: Int, _ term: Int64, after lease: Int64, _ node: inout Node<Message>
    ) {
      var leadership = ShardLeadership(term, on: shards[shard].shardStore, at: node.now)
      leadership.reserve(through: lease)
      if !leadership.works.isEmpty { node.reach(CommitWait.Mark.inherits) }
      shards[shard].leadership = leadership
      let early = shards[shard].early
      shards[shard].early = []
      for (content, sender) in early { take(content, from: sender, &node) }
    }

    // MARK: Time

    /// A timestamp that is not before now: TT.now().latest, or the next hybrid time.
    mutating func latest(_ node: inout Node<Message>) -> Int64 {
      wall = node.wallClock
      switch plan.clock {
      case .interval: return wall.nanoseconds + plan.uncertainty.nanoseconds
      case .hybrid:
        hybrid = max(hybrid + 1, wall.nanoseconds)
        return hybrid
      }
    }

    /// A hybrid clock goes on from what it hears, unless that is further ahead than clocks can be: then it
    /// is wrong (CockroachDB does the same beyond the maximum offset).
    private mutating func follow(_ stamp: Int64, _ node: inout Node<Message>) {
      guard plan.clock == .hybrid, stamp > hybrid else { return }
      wall = node.wallClock
      if stamp <= (wall + plan.doubt).nanoseconds { hybrid = stamp }
    }

    /// Whether a timestamp is past wherever one looks, TT.after; if not, this region looks again when
    /// it is. Always so where nobody waits.
    mutating func isPast(_ timestamp: Int64, _ node: inout Node<Message>) -> Bool {
      guard plan.waits else { return true }
      wall = node.wallClock
      let missing = timestamp + plan.uncertainty.nanoseconds - wall.nanoseconds
      if missing < 0 { return true }
      lookAgain(after: .nanoseconds(missing + 1), &node)
      return false
    }

    /// Has `Timer.due` come by then. All that waits asks again when it does, so a timer for each would double them.
    mutating func lookAgain(after delay: Duration, _ node: inout Node<Message>) {
      let wanted = node.now + delay
      guard wanted < dueAt.last ?? .never else { return }
      dueAt.append(wanted)
      node.wake(Timer.due, after: delay)
    }

    // MARK: What others see

    /// Leads the first shard: what a fault on the primary hits.
    package var isPrimary: Bool { shards.first?.raft.role == .leader }

    package var unfinished: String? {
      // Snapshots come first, so that another shard's unchanging text does not hide their progress.
      for shard in shards {
        if let progress = shard.raft.snapshotProgress {
          return "shard \(shard.number): \(progress)"
        }
      }
      for shard in shards {
        if let reason = shard.raft.unfinished { return "shard \(shard.number): \(reason)" }
        if let leadership = shard.leadership, !leadership.works.isEmpty {
          return "shard \(shard.number): \(leadership.works.count) transactions are in flight"
        }
        if let leadership = shard.leadership, !leadership.departures.isEmpty {
          return "shard \(shard.number): \(leadership.departures.count) tablets are waiting to move"
        }
        if let move = shard.moves.first(where: { $0.to != shard.number && !$0.isCleared }) {
          return "shard \(shard.number): tablet \(move.tablet) is moving to shard \(move.to)"
        }
        // What is not past for all, or not yet old enough to be read, would be missed.
        let age = wall.nanoseconds - Machine.newestChange(shard.shardStore)
        if age <= (plan.staleness + plan.uncertainty).nanoseconds {
          return "shard \(shard.number): the latest commit timestamp is not yet in the past"
        }
      }
      if !calls.isEmpty { return "has open transactions" }
      return asked.isEmpty ? nil : "\(asked.count) requests are pending"
    }
  }
}
