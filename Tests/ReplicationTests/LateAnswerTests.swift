// Answers that come after their time, handed to one replica by hand: random faults hardly ever let one decide anything.

import Histories
import Simulation
import Testing

@testable import Replication

@Suite struct LateAnswerTests {
  private let paxos: KeyValuePairs = ["linearizable": "true", "compare-and-set": "paxos"]

  /// Lamport, "Paxos Made Simple", 2001, section 2.2: responses to its prepare requests numbered n.
  @Test func aPromiseCountsForItsOwnBallotOnly() throws {
    var host = try ReplicaHost(started: Quorum.self, paxos)
    let asked = host.ask(Request(.write(0, 7)))
    guard case .prepare(let id, _, let ballot) = asked.messages.first?.message.content else {
      throw Unexpected()
    }
    func promise(_ ballot: Version) -> [String] {
      let promise = Promise(
        ballot: ballot, isGranted: true, floor: ballot, newest: nil, isChosen: false)
      return host.receive(.init(.promise(id: id, promise)), from: 1).labels
    }
    #expect(promise(Version(ballot.major - 1, ballot.minor)) == [])
    #expect(promise(ballot).contains { $0.hasPrefix("accept") })
  }

  /// A lower one would be refused, and cost a round.
  @Test func aProposerBeginsAboveTheBallotsThatItHasSeen() throws {
    var host = try ReplicaHost(started: Quorum.self, paxos)
    let seen = Version(1_000_000_000_000, 1)
    host.receive(.init(.prepare(id: 1, 5, ballot: seen)), from: 1)
    let asked = host.ask(Request(.write(0, 7)))
    guard case .prepare(_, _, let ballot) = asked.messages.first?.message.content else {
      throw Unexpected()
    }
    #expect(ballot > seen)
  }

  /// DeCandia et al., "Dynamo", 2007, section 5: the coordinator waits for outstanding answers, and repairs who is stale.
  @Test func whoAnswersAfterTheClientHeardIsRepaired() throws {
    var reader = try ReplicaHost(started: Quorum.self)
    var writer = try ReplicaHost(started: Quorum.self, region: 1)
    let written = writer.ask(Request(.write(0, 7)))
    let asked = reader.ask(Request(.read(0, .register)))
    guard case .store(_, let cells, _) = written.messages.first?.message.content,
      case .query(let id, _, _) = asked.messages.first?.message.content
    else { throw Unexpected() }
    #expect(reader.receive(.init(.found(id: id, cells)), from: 1).replies.count == 1)
    let third = reader.receive(.init(.found(id: id, CellList([]))), from: 2)
    #expect(third.replies.isEmpty)
    #expect(
      third.messages.contains { $0.to == [Region.ID(2)] && $0.message.label.hasPrefix("store") })
  }

  /// Ongaro, "Consensus: Bridging Theory and Practice", 2014, figure 3.1: a request or a response with a later term.
  @Test func anAnswerOfALaterTermEndsThePresentOne() throws {
    var host = try ReplicaHost(started: Raft.self, region: 2)
    let echo = Raft.Echo(stamp: .zero, rebuilds: 0)
    host.receive(.appended(term: 9, index: 0, commit: 0, echo: echo), from: 0)
    let ask = Raft.Message.requestVote(
      .init(term: 5, last: Raft.Place(term: 4, index: 9), isPreVote: false, isTransfer: false))
    let votes = host.receive(ask, from: 1, at: .zero + .seconds(60))
    #expect(votes.messages.map(\.message) == [.vote(term: 9, isPreVote: false, granted: false)])
  }
}
