// Replicas without a simulated world: their hosts are driven by hand, as a test of one's own strategy, a search through
// orders of messages or a server would drive them.

import Histories
import Replication
import Simulation
import Testing

@Suite struct ReplicaHostTests {
  /// Machines on a network that delivers everything in its order, at once. Time passes only where nothing else is left.
  private struct Bench<Kind: Strategy> {
    var hosts: [ReplicaHost<Kind.Member>]
    var now = Instant.zero
    var wire: [(message: Kind.Member.Message, from: Int, to: Region.ID)] = []
    var timers: [(at: Instant, timer: TimerID, host: Int)] = []
    var replies: [Outcome] = []
    var strategyBugs: [String] = []

    init(_ strategy: Kind, regions: Int) {
      let topology = Topology((0..<regions).map { "r\($0)" })
      hosts = (0..<regions).map { ReplicaHost(strategy, region: $0, in: topology) }
      for host in hosts.indices { handle(host) { $0.start(&$1) } }
    }

    mutating func handle(
      _ host: Int, _ input: (inout Kind.Member, inout Node<Kind.Member.Message>) -> Void
    ) {
      let effects = hosts[host].handle(at: now, input)
      for sent in effects.messages { wire += sent.to.map { (sent.message, host, $0) } }
      timers += effects.timers.map { (now + $0.after, $0.timer, host) }
      replies += effects.replies.map(\.outcome)
      strategyBugs += effects.strategyBugs
    }

    /// Asks a host until it has an answer other than a refusal.
    mutating func ask(_ operation: Operation, at host: Int) -> Outcome? {
      for number in 1...100 {
        replies = []
        let request = Request(
          id: Request.ID(number: Int64(number), client: 1), operation: operation)
        handle(host) { $0.handle(request, &$1) }
        for _ in 0..<10_000 where replies.isEmpty { step() }
        if case .ok? = replies.first { return replies.first }
      }
      return replies.first
    }

    mutating func step() {
      if !wire.isEmpty {
        let next = wire.removeFirst()
        let sender = Region.ID(next.from)
        handle(next.to.index) { $0.receive(next.message, from: sender, &$1) }
      } else if let first = timers.indices.min(by: { timers[$0].at < timers[$1].at }) {
        let next = timers.remove(at: first)
        now = max(now, next.at)
        handle(next.host) { $0.wake(next.timer, &$1) }
      }
    }
  }

  private func writeAndRead<Kind: Strategy>(_ type: Kind.Type) throws {
    var bench = Bench(try Lab(type).strategy, regions: 3)
    #expect(bench.ask(.write(7, 42), at: 0) != nil, "\(Kind.name)")
    guard case .ok(let answer, _)? = bench.ask(.read(7, .register), at: 0) else {
      Issue.record("\(Kind.name): no answer")
      return
    }
    #expect(answer == .value(42), "\(Kind.name)")
    #expect(bench.strategyBugs.isEmpty, "\(bench.strategyBugs)")
  }

  @Test func everyStrategyRunsWithoutAWorld() throws {
    try writeAndRead(AsyncPrimary.self)
    try writeAndRead(CRDT.self)
    try writeAndRead(Quorum.self)
    try writeAndRead(Raft.self)
    try writeAndRead(Chain.self)
    try writeAndRead(Certification.self)
    try writeAndRead(CommitWait.self)
  }
}
