// One region: what it does while all is well (section 4.1).

import Splitbrain

/// A region's replica. A view's primary is the region whose place is the view's number, counted round.
public struct Member: Replica, Hashable {
  @Constant var plan: ViewstampedReplication
  let me: Region.ID
  let count: Int

  // On disk, too.
  var log: [LogEntry] = []
  var view: Int64 = 0
  /// The last view in which it worked as usual; in a view change it is an earlier one than `view`.
  var lastNormal: Int64 = 0
  /// How many entries are known to be committed; all of them are carried out.
  private(set) var committed = 0

  /// As primary: how many entries each region has confirmed in this view.
  var confirmed: [Int] = []
  /// Requests of our own clients that a primary has.
  private var asked: Set<Request.ID> = []

  /// When it last heard that the view gets on.
  var heard = Instant.zero
  /// How long it waits this time.
  var patience = Duration.zero
  /// Who waits in vain as we do, and the logs that have come for us to choose from.
  var waiting: Set<Region.ID> = []
  var logs: [Region.ID: Message.Log] = [:]
  /// Whether it has asked for entries since the last heartbeat.
  var hasAsked = false

  init(plan: ViewstampedReplication, me: Region.ID, count: Int) {
    _plan = Constant(wrappedValue: plan)
    self.me = me
    self.count = count
  }

  /// How many regions decide, f + 1 of 2f + 1.
  var quorum: Int { count / 2 + 1 }
  var isNormal: Bool { lastNormal == view }
  public var isPrimary: Bool { isNormal && primary(of: view) == me }

  func primary(of view: Int64) -> Region.ID { Region.ID(Int(view % Int64(count))) }

  public var unfinished: String? {
    if !isNormal { return "is in a view change" }
    return committed == log.count ? nil : "has \(log.count - committed) uncommitted entries"
  }

  static let pulse = TimerID(0)
  static let patience = TimerID(1)

  public mutating func start(_ node: inout Node<Message>) {
    log = LogRows.log(in: node.store)
    if let row = node.store.get(LogRows.meta, [0]) {
      (view, lastNormal, committed) = (row[0], row[1], Int(row[2]))
    }
    confirmed = Array(repeating: 0, count: count)
    heard = node.now
    node.wake(Self.pulse, after: plan.heartbeat)
    drawPatience(&node)
  }

  /// To be called whenever the view or what is committed changes: it must be on disk before anybody hears of it.
  func keep(_ node: Node<Message>) {
    node.store.put(LogRows.meta, [0], [view, lastNormal, Int64(committed)])
  }

  // MARK: Clients

  public mutating func handle(_ request: Request, _ node: inout Node<Message>) {
    guard plan.supports(request.operation) else {
      node.reply(to: request.id, .fail(.unsupported))
      return
    }
    guard isNormal else {
      node.reply(to: request.id, .fail(.notServing))
      return
    }
    if plan.flaw == .readsAlone, isPrimary, request.operation.isReadOnly {
      return node.reply(to: request.id, carryOut(request, Version(1, 0), node.store))
    }
    asked.insert(request.id)
    if isPrimary {
      prepare(LogEntry(request: request, region: me), &node)
    } else {
      node.send(.ask(request), to: primary(of: view))
    }
  }

  /// Gives a request the next place in the log, unless it has one: the network may bring it twice.
  private mutating func prepare(_ entry: LogEntry, _ node: inout Node<Message>) {
    let request = entry.request.id
    let last = node.store.get(LogRows.clients, [Int64(request.client)])?[0] ?? -1
    guard last < request.number || plan.flaw == .noClientTable,
      !log[committed...].contains(where: { $0.request.id == request })
    else { return }
    append(entry, &node)
    node.broadcast(
      .prepare(view: view, number: log.count, entry, committed: committed))
    commitWhatIsConfirmed(&node)
  }

  private mutating func append(_ entry: LogEntry, _ node: inout Node<Message>) {
    log.append(entry)
    LogRows.put(entry, number: log.count, in: node.store)
  }

  private mutating func answer(
    _ request: Request.ID, _ outcome: Outcome, _ region: Region.ID, _ node: inout Node<Message>
  ) {
    if region != me {
      node.send(.answer(request, outcome), to: region)
    } else if asked.remove(request) != nil {
      node.reply(to: request, outcome)
    }
  }

  // MARK: The log

  public mutating func receive(
    _ message: Message, from sender: Region.ID, _ node: inout Node<Message>
  ) {
    switch message {
    case .ask(let request):
      // Whoever is no primary says nothing: an earlier copy of this may be in the log.
      if isPrimary { prepare(LogEntry(request: request, region: sender), &node) }
    case .answer(let request, let outcome):
      answer(request, outcome, me, &node)
    case .prepare(let view, let number, let entry, let committed):
      guard follows(view, sender, &node) else { return }
      if number == log.count + 1 || (plan.flaw == .skipsGap && number > log.count) {
        append(entry, &node)
      }
      guard number <= log.count else {
        askForState(of: view, after: log.count, sender, &node)
        return
      }
      node.send(.prepareOK(view: view, number: log.count), to: sender)
      commit(upTo: committed, &node)
    case .prepareOK(let view, let number):
      guard isPrimary, view == self.view else { return }
      confirmed[sender.index] = max(confirmed[sender.index], number)
      commitWhatIsConfirmed(&node)
    case .commit(let view, let committed):
      guard follows(view, sender, &node) else { return }
      if committed > log.count { askForState(of: view, after: log.count, sender, &node) }
      commit(upTo: committed, &node)
    case .startViewChange(let view): join(view, sender, &node)
    case .doViewChange(let view, let log): take(log, of: sender, for: view, &node)
    case .startView(let view, let log, let committed):
      let isAwaited = !isNormal || plan.flaw == .startsViewTwice
      guard view > self.view || (view == self.view && isAwaited) else { return }
      adopt(view, log, committed: committed, &node)
      if log.count > committed { node.send(.prepareOK(view: view, number: log.count), to: sender) }
    case .getState(let view, let after): sendState(of: view, after: after, to: sender, &node)
    case .newState(let view, let after, let entries, let committed):
      takeState(of: view, after: after, entries, committed: committed, &node)
    }
  }

  /// Whether a message of a working view is for us as we are. If it is of a later one, we have missed something.
  private mutating func follows(
    _ view: Int64, _ sender: Region.ID, _ node: inout Node<Message>
  ) -> Bool {
    guard view >= self.view else { return plan.flaw == .followsOldView }
    heard = node.now
    if view == self.view, isNormal { return true }
    catchUp(with: view, sender, &node)
    return false
  }

  /// An entry is committed once f others have it.
  mutating func commitWhatIsConfirmed(_ node: inout Node<Message>) {
    confirmed[me.index] = log.count
    let needed = plan.flaw == .commitsEarly ? max(1, quorum - 1) : quorum
    commit(upTo: confirmed.sorted(by: >)[needed - 1], &node)
  }

  /// Carries out entries in their order. The primary tells those who asked.
  mutating func commit(upTo number: Int, _ node: inout Node<Message>) {
    guard min(number, log.count) > committed else { return }
    while committed < min(number, log.count) {
      let entry = log[committed]
      committed += 1
      let outcome = carryOut(entry.request, Version(1, Int64(committed)), node.store)
      if isPrimary { answer(entry.request.id, outcome, entry.region, &node) }
    }
    if plan.flaw != .forgetsCommit { keep(node) }
  }

  private func carryOut(_ request: Request, _ version: Version, _ store: any Store) -> Outcome {
    store.put(LogRows.clients, [Int64(request.id.client)], [request.id.number])
    var attempt = Attempt(store)
    guard let answer = attempt.perform(request.operation) else { return .fail(.conditionFailed) }
    for change in attempt.changes { Objects.apply(change, version, to: store) }
    return .ok(answer, request.operation.isReadOnly ? attempt.version : version)
  }

  // MARK: Time

  public mutating func wake(_ timer: TimerID, _ node: inout Node<Message>) {
    if timer == Self.patience { return loseOrKeepPatience(&node) }
    node.wake(Self.pulse, after: plan.heartbeat)
    hasAsked = false
    guard isNormal else { return sayAgainThatWeWait(&node) }
    guard isPrimary else { return }
    node.broadcast(.commit(view: view, committed: committed))
    for number in log.indices.dropFirst(committed).prefix(64) {
      node.tally(.retransmissions)
      node.broadcast(
        .prepare(view: view, number: number + 1, log[number], committed: committed))
    }
  }
}
