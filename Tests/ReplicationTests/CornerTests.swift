// Short stories that random runs do not tell, or in which they see nothing wrong.

import Histories
import Simulation
import Testing

@testable import Replication

@Suite struct CornerTests {
  @Test func aChainAsksAgainWhetherItsLastUpdateIsSettled() throws {
    let lab = try Lab(Chain.self, wires: .even)
    lab.ask(.write(0, 1))
    lab.run(for: .milliseconds(100))
    lab.cutOneWay(1, 0)
    lab.run(for: .milliseconds(200))
    lab.heal()
    #expect(lab.settle() == [])
  }

  @Test func whoLendsNothingIsNotAskedAgain() throws {
    let lab = try Lab(CRDT.self, ["counter": "bounded"], wires: .even)
    lab.perform(.increment(0, by: 100, floor: 0), at: 0)
    lab.perform(.increment(0, by: 10, floor: 0), at: 1)
    #expect(lab.settle() == [])
    lab.node(0).isolate()
    let answers = (0..<3).map { _ in
      lab.run(for: .milliseconds(200))
      return lab.answer(.increment(0, by: -1, floor: 0), at: 2)
    }
    #expect(answers == [nil, nil, .done])
  }

  /// A later write of another field takes its place, so the stamps of one key are no order of its values.
  @Test func aFieldOfARowHasNoVersion() throws {
    #expect(try Lab(CRDT.self, ["conflict-unit": "row"]).write(0, 1) == .ok(.done, nil))
  }

  @Test func aTransactionIsNotInConflictWithItself() throws {
    let lab = try Lab(
      AsyncPrimary.self, ["failover": "manual", "fencing": "false", "failback": "reapply"])
    #expect(lab.settle() == [])
    lab.node(0).isolate()
    lab.node(1).order(.failOver)
    lab.perform(.transaction([.write(3, 5), .write(3, 6)]))
    lab.heal()
    #expect(lab.settle() == [])
    #expect(lab.read(3, at: 2) == .value(6))
  }

  @Test func whatAPrimaryTellsOfItself() throws {
    let (alone, waiting) = try (
      Lab(AsyncPrimary.self), Lab(AsyncPrimary.self, ["acknowledge": "one"])
    )
    #expect(alone.strategy.shippingLag == .zero && waiting.strategy.shippingLag == nil)
    #expect(alone.schema.views.contains { $0.name == "state" })
  }

  /// Three writes, of which a disk that keeps every other sync may forget the last alone.
  @Test func aDiskFaultDecidesEachSync() throws {
    let left = try (1...20).map { (seed: UInt64) -> Answer? in
      let lab = try Lab(Chain.self, regions: 1, seed: seed)
      let fault = DiskFault("skips syncs") { $0 % 2 == 0 ? .claimed : .done }
      lab.act(.spoilDisk(.region(Region.ID(0)), fault))
      for value: Int64 in 1...3 { lab.write(0, value) }
      lab.node(0).crash()
      lab.node(0).restart()
      return lab.read(0)
    }
    #expect(Set(left) == [.value(2), .value(3)])
  }

  @Test func dataCentersThatAreNoListsAreRefused() {
    #expect(throws: OptionsRefused.self) { try Lab(Quorum.self, ["datacenters": "r0"]) }
  }
}
