// Every strategy's invariants speak up when they are broken. That they hold is for the labs and the conformance suite,
// which ask after every input.

import Histories
import Testing

@testable import Replication
@testable import Simulation

@Suite struct InvariantTests {
  /// A replica that has just been made, and the same after its start and one write.
  private func replicas<Kind: Strategy>(
    _ kind: Kind.Type, region: Int = 0
  ) throws -> (fresh: Kind.Member, used: Kind.Member) {
    let lab = try Lab(kind)
    let fresh = lab.strategy.makeReplica(for: Region.ID(region), in: lab.topology)
    var used = fresh
    var node: Node<Kind.Member.Message> = lab.world.makeNode(region)
    lab.stores[region].begin()
    used.start(&node)
    let id = Request.ID(number: 1, client: 1)
    used.handle(Request(id: id, operation: .write(Key(region), 7)), &node)
    _ = lab.stores[region].commit()
    return (fresh, used)
  }

  /// What the change from one replica to another breaks.
  private func broken<Member: Replica>(_ before: Member, _ now: Member) -> String? {
    Member.brokenInvariant(from: before.invariantState, to: now.invariantState)
  }

  /// What replicas that run side by side break.
  private func broken<Member: Replica>(among running: [Member]) -> String? {
    Member.brokenInvariant(among: running.map(\.invariantState))
  }

  @Test func nothingIsBrokenByAWrite() throws {
    func isSound<Kind: Strategy>(_ kind: Kind.Type) throws -> Bool {
      let (fresh, used) = try replicas(kind)
      return broken(fresh, used) == nil && broken(among: [used]) == nil
    }
    #expect(try isSound(Raft.self))
    #expect(try isSound(AsyncPrimary.self))
    #expect(try isSound(Chain.self))
    #expect(try isSound(CRDT.self))
    #expect(try isSound(Quorum.self))
    #expect(try isSound(CommitWait.self))
  }

  @Test func raft() throws {
    let (_, used) = try replicas(Raft.self)
    var later = used
    later.term = used.term + 2
    #expect(broken(later, used) == "the term went back from \(later.term) to \(used.term)")
    var (one, other) = (later, later)
    one.vote = Region.ID(1)
    other.vote = Region.ID(2)
    #expect(broken(one, other) == "the region voted twice in term \(later.term)")
    other = one
    other.commit = 9
    #expect(broken(other, one)?.contains("commit index went back from 9") == true)
    #expect(broken(one, other)?.contains("does not hold") == true)
    other = one
    other.role = .leader
    #expect(broken(one, other)?.contains("without having voted") == true)
    one.role = .leader
    #expect(broken(among: [one, other])?.contains("both lead term") == true)
  }

  @Test func commitWait() throws {
    let (_, used) = try replicas(CommitWait.self)
    var later = used
    later.shards[0].raft.term += 2
    #expect(broken(later, used)?.hasPrefix("shard 0: the term") == true)
    later.shards[0].raft.role = .leader
    #expect(broken(among: [later, later])?.hasPrefix("shard 0: ") == true)
  }

  @Test func asyncPrimary() throws {
    let (fresh, used) = try replicas(AsyncPrimary.self)
    #expect(broken(used, fresh)?.hasPrefix("the epoch") == true)
  }

  @Test func chain() throws {
    let (fresh, used) = try replicas(Chain.self)
    #expect(broken(used, fresh) == "the applied position went back from 1 to 0")
    #expect(broken(among: [fresh, used])?.contains("has update 1") == true)
    #expect(broken(among: [used, fresh]) == nil)
  }

  @Test func crdt() throws {
    let (fresh, used) = try replicas(CRDT.self)
    #expect(broken(used, fresh) == "updates that had been applied are missing")
    #expect(broken(among: [fresh, used])?.contains("which has made only 0") == true)
  }

  @Test func quorum() throws {
    let (fresh, used) = try replicas(Quorum.self)
    #expect(broken(used, fresh)?.contains("counter went back") == true)
  }
}
