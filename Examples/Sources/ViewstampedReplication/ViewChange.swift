// What regions do when the primary is silent (section 4.2), and how they catch up with what they missed (section 5.2).

import Splitbrain

extension Member {
  // MARK: To the next view

  mutating func loseOrKeepPatience(_ node: inout Node<Message>) {
    let silence = isPrimary ? .zero : node.now - heard
    guard silence >= patience else {
      node.wake(Self.patience, after: patience - silence)
      return
    }
    drawPatience(&node)
    begin(view + 1, &node)
  }

  /// Half as long again at most, drawn: so that not all begin at once.
  mutating func drawPatience(_ node: inout Node<Message>) {
    let half = Int(plan.timeout.nanoseconds / 2)
    patience = plan.timeout + .nanoseconds(Int64(node.random.below(half)))
    node.wake(Self.patience, after: patience)
  }

  /// Stops working in the old view. What was confirmed there stays in the log.
  private mutating func begin(_ view: Int64, _ node: inout Node<Message>) {
    if !isNormal { node.reach(ViewstampedReplication.Mark.isOvertaken) }
    node.note("starts a view change from view \(self.view) to view \(view)")
    self.view = view
    heard = node.now
    waiting = [me]
    logs = [:]
    keep(node)
    node.broadcast(.startViewChange(view: view))
  }

  mutating func join(_ view: Int64, _ sender: Region.ID, _ node: inout Node<Message>) {
    if view > self.view { begin(view, &node) }
    guard view == self.view, !isNormal else { return }
    let isNew = waiting.insert(sender).inserted
    if isNew, waiting.count == quorum { sendLog(&node) }
  }

  /// To the next primary, once f others wait in vain.
  private mutating func sendLog(_ node: inout Node<Message>) {
    let mine = Message.Log(entries: log, lastNormal: lastNormal, committed: committed)
    let next = primary(of: view)
    if next == me {
      take(mine, of: me, for: view, &node)
    } else {
      node.send(.doViewChange(view: view, mine), to: next)
    }
  }

  mutating func sayAgainThatWeWait(_ node: inout Node<Message>) {
    node.broadcast(.startViewChange(view: view))
    if waiting.count >= quorum { sendLog(&node) }
  }

  /// The next primary goes on with the best log of f + 1: that of the latest view, and of those the longest.
  mutating func take(
    _ theirs: Message.Log, of sender: Region.ID, for view: Int64, _ node: inout Node<Message>
  ) {
    if view > self.view { begin(view, &node) }
    guard view == self.view, !isNormal, primary(of: view) == me else { return }
    logs[sender] = theirs
    let all = logs.sorted { $0.key < $1.key }.map(\.value)
    func rank(_ log: Message.Log) -> (Int64, Int) {
      (plan.flaw == .longestLog ? 0 : log.lastNormal, log.entries.count)
    }
    guard all.count >= quorum - (plan.flaw == .fewLogs ? 1 : 0), logs[me] != nil,
      let best = all.max(by: { rank($0) < rank($1) })
    else { return }
    node.tally(.promotions)
    adopt(view, best.entries, committed: all.map(\.committed).max() ?? 0, &node)
    node.broadcast(.startView(view: view, log: log, committed: committed))
    commitWhatIsConfirmed(&node)
  }

  /// Works in a view, with its log in place of our own.
  mutating func adopt(
    _ view: Int64, _ log: [LogEntry], committed: Int, _ node: inout Node<Message>
  ) {
    (self.view, lastNormal) = (view, view)
    heard = node.now
    confirmed = Array(repeating: 0, count: count)
    waiting = []
    logs = [:]
    replace(after: self.committed, with: Array(log.dropFirst(self.committed)), &node)
    keep(node)
    commit(upTo: committed, &node)
  }

  /// Puts entries in the place of all after a number.
  private mutating func replace(
    after number: Int, with entries: [LogEntry], _ node: inout Node<Message>
  ) {
    let same = zip(log.dropFirst(number), entries).prefix { $0 == $1 }.count
    for old in log.indices.dropFirst(number + same) {
      LogRows.remove(number: old + 1, from: node.store)
      node.tally(.discarded)
      node.reach(ViewstampedReplication.Mark.replaces)
    }
    log.removeSubrange((number + same)...)
    for entry in entries.dropFirst(same) {
      log.append(entry)
      LogRows.put(entry, number: log.count, in: node.store)
    }
  }

  // MARK: Missing entries

  /// A later view works without us.
  mutating func catchUp(with view: Int64, _ sender: Region.ID, _ node: inout Node<Message>) {
    node.reach(ViewstampedReplication.Mark.missesView)
    // What the paper says, and what loses entries that others count on.
    if plan.truncation == .atOnce { replace(after: committed, with: [], &node) }
    askForState(of: view, after: plan.flaw == .keepsTail ? log.count : committed, sender, &node)
  }

  mutating func askForState(
    of view: Int64, after number: Int, _ sender: Region.ID, _ node: inout Node<Message>
  ) {
    guard !hasAsked else { return }
    hasAsked = true
    node.send(.getState(view: view, after: number), to: sender)
  }

  func sendState(
    of view: Int64, after number: Int, to sender: Region.ID, _ node: inout Node<Message>
  ) {
    guard isNormal, view == self.view, number <= log.count else { return }
    node.send(
      .newState(
        view: view, after: number, entries: Array(log.dropFirst(number)), committed: committed),
      to: sender)
  }

  mutating func takeState(
    of view: Int64, after number: Int, _ entries: [LogEntry], committed: Int,
    _ node: inout Node<Message>
  ) {
    guard view >= self.view, number <= log.count else { return }
    if view > self.view || !isNormal {
      adopt(view, log.prefix(number) + entries, committed: committed, &node)
    } else if number + entries.count > log.count {
      replace(after: number, with: entries, &node)
      commit(upTo: committed, &node)
    }
    node.send(.prepareOK(view: view, number: log.count), to: primary(of: view))
  }
}
