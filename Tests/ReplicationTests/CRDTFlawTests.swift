// Planted bugs do the very thing that their reports tell of; the catalogue only asks that a checker notices.

import Histories
import Simulation
import Testing

@testable import Replication

@Suite struct CRDTFlawTests {
  /// What the first and the last region read after the last was cut off for three seconds.
  private func split(
    _ settings: KeyValuePairs<String, String>, writing writes: [(region: Int, value: Int64)]
  ) throws -> [Answer?] {
    let lab = try Lab(CRDT.self, settings, wires: .even)
    lab.write(0, 1)
    #expect(lab.settle() == [])
    lab.node(2).isolate()
    for (region, value) in writes { lab.write(0, value, at: region) }
    lab.run(for: .seconds(3))
    lab.heal()
    lab.run(for: .seconds(5))
    return [lab.read(0, at: 0), lab.read(0, at: 2)]
  }

  @Test(arguments: [("none", 3), ("bigger-side-wins", 2 as Datum)])
  func theSmallerSideGivesUpItsLaterWrite(flaw: String, value: Datum) throws {
    let read = try split(
      ["exchange": "state", "anti-entropy": "300ms", "flaw": flaw], writing: [(0, 2), (2, 3)])
    #expect(read == [.value(value), .value(value)])
  }

  @Test(arguments: [("none", 3), ("birth-stamps", 2 as Datum)])
  func aRowThatIsAsOldAsItsBirthLosesToAnEarlierWrite(flaw: String, value: Datum) throws {
    let read = try split(
      ["clock": "wall", "tombstones": "1s", "flaw": flaw], writing: [(2, 2), (0, 3)])
    #expect(read[0] == .value(value))
  }

  @Test func volatileDotsAreTheRegionsOwn() {
    let table = Table(0, "ledger", key: ["origin"], columns: ["count"])
    let store = MemoryStore(Schema(tables: [table], views: []))
    store.begin()
    for origin in 0..<2 {
      CRDT.VolatileDots().note(Region.ID(origin), [5], at: Region.ID(0), in: table, store)
    }
    #expect(store.rows(table) == [[1, 5]])
  }

  @Test(arguments: ["none", "echo"])
  func anEchoGoesBackAndForth(flaw: String) throws {
    let lab = try Lab(CRDT.self, ["resync": "false", "flaw": flaw], regions: 2, wires: .even)
    lab.write(0, 1)
    lab.run(for: .seconds(1))
    #expect((lab.deliveries { lab.run(for: .seconds(1)) }.count > 20) == (flaw == "echo"))
  }
}
