// Answers that come after their time, handed to one replica by hand: random faults hardly ever let one decide anything.

import Histories
import Testing

@testable import Replication
@testable import Simulation

@Suite struct LateAnswerTests {
  private func started<Kind: Strategy>(_ strategy: Kind, _ region: Int = 0) -> ReplicaHost<
    Kind.Member
  > {
    var host = ReplicaHost(strategy, region: region, in: Topology(["a", "b", "c"]))
    _ = host.handle { $0.start(&$1) }
    return host
  }

  private func request(_ operation: Histories.Operation) -> Request {
    Request(id: Request.ID(number: 1, client: 0), operation: operation)
  }

  /// Lamport, "Paxos Made Simple", 2001, section 2.2: responses to its prepare requests numbered n.
  @Test func aPromiseCountsForItsOwnBallotOnly() throws {
    var host = started(
      try Lab(Quorum.self, ["linearizable": "true", "compare-and-set": "paxos"]).strategy)
    let asked = host.handle { $0.handle(request(.write(0, 7)), &$1) }
    guard case .prepare(let id, _, let ballot) = try #require(asked.messages.first).message.content
    else {
      throw Unexpected()
    }
    func promise(_ ballot: Version) -> [String] {
      let promise = Promise(
        ballot: ballot, isGranted: true, floor: ballot, newest: nil, isChosen: false)
      return host.handle { $0.receive(.init(.promise(id: id, promise)), from: Region.ID(1), &$1) }
        .messages.map(\.message.label)
    }
    #expect(promise(Version(ballot.major - 1, ballot.minor)) == [])
    #expect(promise(ballot).contains { $0.hasPrefix("accept") })
  }

  /// DeCandia et al., "Dynamo", 2007, section 5: the coordinator waits for outstanding answers, and repairs who is stale.
  @Test func whoAnswersAfterTheClientHeardIsRepaired() throws {
    let strategy = try Lab(Quorum.self).strategy
    var (reader, writer) = (started(strategy), started(strategy, 1))
    let written = writer.handle { $0.handle(request(.write(0, 7)), &$1) }
    let asked = reader.handle { $0.handle(request(.read(0, .register)), &$1) }
    guard case .store(_, let cells, _) = try #require(written.messages.first).message.content,
      case .query(let id, _, _) = try #require(asked.messages.first).message.content
    else { throw Unexpected() }
    let second = reader.handle { $0.receive(.init(.found(id: id, cells)), from: Region.ID(1), &$1) }
    #expect(second.replies.count == 1)
    let third = reader.handle {
      $0.receive(.init(.found(id: id, CellList([]))), from: Region.ID(2), &$1)
    }
    #expect(third.replies.isEmpty)
    #expect(
      third.messages.contains { $0.to == [Region.ID(2)] && $0.message.label.hasPrefix("store") })
  }

  /// Ongaro, "Consensus: Bridging Theory and Practice", 2014, figure 3.1: a request or a response with a later term.
  @Test func anAnswerOfALaterTermEndsThePresentOne() throws {
    var host = started(try Lab(Raft.self).strategy, 2)
    let answer = Raft.Message.appended(
      term: 9, index: 0, commit: 0, echo: Raft.Echo(stamp: .zero, rebuilds: 0))
    _ = host.handle { $0.receive(answer, from: Region.ID(0), &$1) }
    let ask = Raft.Message.requestVote(
      .init(term: 5, last: Raft.Place(term: 4, index: 9), isPreVote: false, isTransfer: false))
    let votes = host.handle(at: .zero + .seconds(60)) { $0.receive(ask, from: Region.ID(1), &$1) }
    #expect(votes.messages.map(\.message) == [.vote(term: 9, isPreVote: false, granted: false)])
  }

  private struct Unexpected: Error {}
}
