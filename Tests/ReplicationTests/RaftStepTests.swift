// What one region of raft does at once upon one input. If it did not, a timer would make up for it, and only latency would tell.

import Histories
import Testing

@testable import Replication
@testable import Simulation

@Suite struct RaftStepTests {
  private typealias Host = ReplicaHost<Raft.Member>

  private func elect(_ host: inout Host) {
    host.receive(.timeoutNow(term: 0), from: 1)
    host.receive(.vote(term: 1, isPreVote: false, granted: true), from: 1)
  }

  /// The first entry of a log.
  private func append(_ content: Raft.Entry.Content, term: Int64, commit: Int64) -> Raft.Message {
    let entry = Raft.Entry(place: .init(term: term, index: 1), content: content)
    return .append(
      .init(
        term: term, previous: .init(term: 0, index: 0), entries: [entry], commit: commit,
        stamp: .zero))
  }

  @Test func aNewLeaderLogsWhatItsClientsWaitFor() throws {
    var host = try Host(started: Raft.self)
    host.ask(Request(.write(0, 7)))
    elect(&host)
    #expect(host.replica?.log.last == 2)
  }

  @Test(arguments: [("true", 2), ("false", 3 as Int64)])
  func aRequestThatComesTwiceIsLoggedOnce(deduplicate: String, entries: Int64) throws {
    var host = try Host(started: Raft.self, ["deduplicate": deduplicate])
    elect(&host)
    for _ in 0..<2 { host.receive(.propose(Request(.write(0, 7))), from: 1) }
    #expect(host.replica?.log.last == entries)
  }

  /// Ongaro, "Consensus: Bridging Theory and Practice", 2014, section 6.4.
  @Test func aReadIsAnsweredWhenItsIndexIsApplied() throws {
    var host = try Host(started: Raft.self, region: 2)
    let read = Request(.read(0, .register))
    host.ask(read)
    #expect(host.receive(.readIndex(read.id, index: 1), from: 0).replies.isEmpty)
    #expect(host.receive(append(.nothing, term: 1, commit: 1), from: 0).replies.count == 1)
  }

  /// Section 4.2.3.
  @Test(arguments: [("true", []), ("false", ["vote term 2"])])
  func whoHearsALeaderVotesOnlyWithoutCheckQuorum(checks: String, answers: [String]) throws {
    var host = try Host(started: Raft.self, ["check-quorum": checks], region: 2)
    host.receive(append(.nothing, term: 1, commit: 0), from: 0)
    let ask = Raft.Message.Ask(
      term: 2, last: .init(term: 1, index: 1), isPreVote: false, isTransfer: false)
    #expect(host.receive(.requestVote(ask), from: 1).labels == answers)
  }

  /// Only where disks forget.
  @Test func whatWasAppliedAndTheLeaderLacksIsUndone() throws {
    var host = try Host(started: Raft.self, ["reads": "local"], region: 2)
    host.receive(append(.request(Request(.write(0, 7))), term: 1, commit: 1), from: 0)
    host.receive(append(.nothing, term: 2, commit: 1), from: 1)
    #expect(
      host.ask(Request(.read(0, .register))).replies.map(\.outcome) == [.ok(.value(nil), nil)])
  }
}
