// Where an `Interaction` is played: replicas on their hosts, 10 ms apart, and nothing left to chance but what they draw themselves.

import Foundation
import Histories

@testable import Simulation

final class Stage<Kind: Strategy> {
  private typealias Member = Kind.Member

  private enum Input {
    case message(Member.Message, from: Int)
    case timer(TimerID)
  }

  private struct Pending {
    var at: Instant
    let region: Int
    let input: Input
  }

  private let strategy: Kind
  private let topology: Topology
  private var hosts: [ReplicaHost<Member>]
  private var now = Instant.zero
  /// The next to happen is the last.
  private var pending: [Pending] = []
  private var held: [Pending] = []
  /// What has come for each region that is paused.
  private var paused: [Int: [Pending]] = [:]
  /// `drop`, `hold` or `copy`, and the words of the messages that it is done to.
  private var rules: [(verb: Substring, words: Substring)] = []
  private var requests: [Request] = []
  private var tellsContents = false
  private var events: [String] = []

  init(_ strategy: Kind, _ topology: Topology, seed: UInt64) {
    (self.strategy, self.topology) = (strategy, topology)
    hosts = topology.ids.map { region in
      var host = ReplicaHost(strategy, region: region.index, in: topology)
      host.node.random = Random(seed: seed, stream: "replica/\(region.index)")
      return host
    }
  }

  /// Takes one step, and gives its events. Only `run` takes time.
  func perform(_ step: Substring, fraction: Double) throws -> [String] {
    events = []
    var words = StepWords(step, regions: hosts.count, fraction: fraction)
    let verb = try words.next()
    switch verb {
    case "start": for region in hosts.indices { give(region) { $0.start(&$1) } }
    case "run": run(until: now + (try words.duration()))
    // Requests are numbered from 1, and each is of a client with that number, unless `as 7` follows the region.
    case "ask":
      let (region, number) = (try words.region(), Int64(requests.count + 1))
      let client = words.take("as") ? try words.number() : number
      let id = Request.ID(number: number, client: UInt32(client))
      let request = Request(id: id, operation: try words.operation())
      requests.append(request)
      give(region) { $0.handle(request, &$1) }
    // The request with a number comes once more.
    case "again":
      let (region, number) = (try words.region(), Int(try words.number()))
      guard requests.indices.contains(number - 1) else { throw words.malformed }
      give(region) { $0.handle(requests[number - 1], &$1) }
    case "order":
      let (region, command) = (try words.region(), try words.command())
      give(region) { $0.handle(command, &$1) }
    // `send r0 r1 JSON`: a message in its wire form arrives.
    case "send":
      let (sender, region) = (try words.region(), try words.region())
      let message = try JSONDecoder().decode(Member.Message.self, from: Data(words.rest().utf8))
      deliver(Pending(at: now, region: region, input: .message(message, from: sender)))
    // From now on, what is sent with these words is lost, waits for `release`, or arrives and a copy of it waits.
    case "drop", "hold", "copy": rules.append((verb, words.rest()))
    case "cut":
      let region = try words.region()
      rules += [("drop", "r\(region) > "), ("drop", "> r\(region)")]
    case "heal": rules = []
    // What waits arrives at once: all, or what has some words.
    case "release":
      let wanted = words.rest()
      let free = held.filter { line(of: $0).has(wanted) }
      held.removeAll { line(of: $0).has(wanted) }
      free.forEach(deliver)
    case "crash": crash(try words.region())
    case "restart", "wipe":
      let region = try words.region()
      crash(region)
      if verb == "wipe" {
        try hosts[region].store.replaceDisk()
        hosts[region].node.tell(disksReplaced: hosts[region].node.disksReplaced + 1)
      }
      hosts[region].replica = strategy.makeReplica(for: Region.ID(region), in: topology)
      give(region) { $0.start(&$1) }
    case "pause":
      let region = try words.region()
      paused[region] = paused[region] ?? []
    case "resume": paused.removeValue(forKey: try words.region())?.forEach(deliver)
    // `clock r0 -300ms`: its wall clock is set back.
    case "clock":
      let (region, offset) = (try words.region(), try words.duration())
      hosts[region].node.clock.step(by: offset)
    case "contents": tellsContents = true
    case "look": hosts.indices.forEach(look)
    case "describe": describe()
    default: throw words.malformed
    }
    guard words.rest().isEmpty else { throw words.malformed }
    return events
  }

  // MARK: What happens

  private func run(until end: Instant) {
    while let next = pending.last, next.at <= end {
      guard events.count < 50_000 else { return events.append("fails: it does not end") }
      now = next.at
      deliver(pending.removeLast())
    }
    now = end
  }

  private func schedule(_ input: Pending) {
    pending.insert(input, at: pending.lastIndex { $0.at > input.at }.map { $0 + 1 } ?? 0)
  }

  private func deliver(_ next: Pending) {
    guard paused[next.region]?.append(next) == nil else { return }
    switch next.input {
    case .message(let message, let sender):
      give(next.region) { $0.receive(message, from: Region.ID(sender), &$1) }
    case .timer(let timer): give(next.region) { $0.wake(timer, &$1) }
    }
  }

  private func crash(_ region: Int) {
    hosts[region].replica = nil
    hosts[region].invariantState = nil
    paused[region] = nil
    pending.removeAll { if case .timer = $0.input { $0.region == region } else { false } }
  }

  private func give(_ region: Int, _ input: (inout Member, inout Node<Member.Message>) -> Void) {
    func tell(_ what: String) { events.append("\(what) at \(now - Instant.zero)") }
    let wasPrimary = hosts[region].replica?.isPrimary
    var told = Succession()
    let effects = hosts[region].handle(at: now) {
      input(&$0, &$1)
      told = $1.succession
    }
    for (message, receivers) in effects.messages {
      for receiver in receivers.map(\.index) {
        let arrival = now + (receiver == region ? .zero : .milliseconds(10))
        let sent = Pending(at: arrival, region: receiver, input: .message(message, from: region))
        let line = line(of: sent)
        tell(line)
        let verb = receiver == region ? nil : rules.last { line.has($0.words) }?.verb
        if verb == "hold" || verb == "copy" { held.append(sent) }
        if verb == nil || verb == "copy" { schedule(sent) }
      }
    }
    for (id, outcome) in effects.replies {
      tell("r\(region) answers \(id.number): \(outcome.words)")
    }
    for (timer, delay) in effects.timers {
      tell("r\(region) sets timer \(timer.number) for \(delay)")
      schedule(Pending(at: now + delay, region: region, input: .timer(timer)))
    }
    if let isPrimary = hosts[region].replica?.isPrimary, isPrimary != wasPrimary {
      tell("r\(region) \(isPrimary ? "becomes primary" : "steps down")")
    }
    for one in told.takeovers {
      tell("r\(region) takes over shard \(one.shard) after \(one.last.words) in \(one.epoch.words)")
    }
    for one in told.restored { tell("r\(region) restores \(one.version.words)") }
    for bug in effects.strategyBugs + brokenInvariants(of: region) {
      tell("fails: r\(region) \(bug)")
    }
  }

  /// They take for granted that disks keep what they were given.
  private func brokenInvariants(of region: Int) -> [String] {
    guard hosts.allSatisfy({ $0.node.disksReplaced == 0 }),
      let state = hosts[region].replica?.invariantState
    else { return [] }
    let own = hosts[region].invariantState.flatMap { Member.brokenInvariant(from: $0, to: state) }
    hosts[region].invariantState = state
    return [own, Member.brokenInvariant(among: hosts.compactMap { $0.invariantState })]
      .compactMap { $0 }
  }

  // MARK: In words

  private func line(of sent: Pending) -> String {
    guard case .message(let message, let sender) = sent.input else { return "" }
    let line =
      "r\(sender) > r\(sent.region) \(message.label) (\(message.bytes) bytes, \(message.records ?? 0) records)"
    guard tellsContents else { return line }
    let encoder = JSONEncoder()
    encoder.outputFormatting = .sortedKeys
    return "\(line) \(String(decoding: (try? encoder.encode(message)) ?? Data(), as: UTF8.self))"
  }

  private func look(at region: Int) {
    let host = hosts[region]
    var lines = [
      host.replica.map { $0.unfinished.map { "has left: \($0)" } ?? "is at rest" } ?? "is down"
    ]
    if host.replica?.isPrimary == true { lines.append("is primary") }
    for table in strategy.schema(in: topology).tables {
      lines += host.store.rows(table).map { "stores \(table.name) \($0)" }
    }
    lines += Tally.allCases.filter { host.node.counted >> $0.rawValue & 1 == 1 }
      .map { "counts \($0.name) \(host.node.tallies[$0.rawValue])" }
    lines += host.node.marks.keys.sorted().map { "has reached: \($0)" }
    events += lines.map { "r\(region) \($0)" }
  }

  private func describe() {
    events += strategy.promises(in: topology).map { "promises \($0.rawValue)" }.sorted()
    events += strategy.warnings(in: topology).map { "warns: \($0)" }
    events += (0..<4 as Range<Key>).map {
      "keeps \($0) in \(strategy.replicas(of: $0, in: topology).map(\.index))"
    }
    events += strategy.marks.map { "marks: \($0)" }
    let clocks = strategy.clockAssumption.map {
      "assumes clocks within \($0.bound) for \($0.guarantees.map(\.rawValue).sorted().joined(separator: " "))"
    }
    let stale = strategy.mostStale(in: topology).map {
      "is stale by \($0.age), \($0.versions) versions"
    }
    let loss = strategy.survivesDiskLoss(in: topology) ? "survives the loss of a disk" : nil
    events += [clocks, stale, loss, strategy.shippingLag.map { "ships after \($0)" }].compactMap {
      $0
    }
    for text in StepWords.operations {
      var words = StepWords(text, regions: 0)
      if (try? strategy.supports(words.operation())) == true { events.append("supports `\(text)`") }
    }
  }
}
