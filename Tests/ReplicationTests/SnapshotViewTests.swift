// The past of a shard is a store like any other: limits and directions are of the rows that there were then.

import Histories
import Simulation
import Testing

@testable import Replication

@Suite struct SnapshotViewTests {
  @Test func rowsOfALaterTimeTakeNoPlace() {
    let store = MemoryStore(CommitWait.Tables.schema(shards: 1))
    let shard = CommitWait.ShardStore(store, shard: 0)
    store.begin()
    for place in Int64(0)..<5 {
      shard.put(Objects.lists, [7, place], [100 + place, 10 * place, 0])
    }
    let past = CommitWait.SnapshotView([7: shard], at: 25)
    #expect(past.last(Objects.lists, prefix: [7]) == [7, 2, 102, 20, 0])
    #expect(past.rows(Objects.lists, prefix: [7], from: 1, limit: 9).map { $0[2] } == [101, 102])
    #expect(past.columns(of: Objects.lists, prefix: [7]).count == 3 * Objects.lists.width)
    var attempt = Attempt(past)
    #expect(attempt.perform(.read(7, .list)) == .values([100, 101, 102]))
    #expect(attempt.version?.major == 20)
  }
}
