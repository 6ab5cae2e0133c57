// Versions that a strategy tells are believed unless they can be no order: beside the definition, pair by pair.

import Checking
import Histories
import Testing

@Suite struct ToldVersionsTests {
  private func objection(_ entries: [Entry]) -> String? {
    let told = entries.filter { $0.completion == .ok && $0.version != nil && $0.shape == .scalar }
    let (writes, reads) = (
      told.filter { $0.function == .write }, told.filter { $0.function == .read }
    )
    if Set(writes.map(\.version)).count < writes.count { return "equal-versions" }
    if reads.contains(where: { read in
      writes.contains { $0.version == read.version && $0.value != read.value }
    }) {
      return "two-values-of-one-version"
    }
    let confirmed = writes.filter { write in
      writes.contains { $0.return < write.call }
        && reads.contains { $0.version == write.version && $0.call > write.return }
    }
    let older = confirmed.count { write in
      writes.contains {
        $0.return < write.call && $0.version ?? .initial > write.version ?? .initial
      }
    }
    let isSound = Linearizable().check(History(entries).blackBox).validity == .holds
    return older >= 3 && 4 * older >= confirmed.count && isSound ? "order-against-time" : nil
  }

  @Test func ofRegisters() throws {
    var random = RandomHistories(seed: 115)
    var met: Set<String?> = []
    for _ in 0..<Twins.part(600) {
      var entries = random.registers(
        unique: true, most: 70, wrong: 15, info: 4, fail: 4, processes: 2, changed: 10)
      let (amiss, isMixedUp) = (random.generator.pick([0, 20, 40]), random.generator.chance(20))
      let versions = (0..<80).map { Version(random.generator.chance(amiss) ? 1 : 2, Int64($0)) }
      for row in entries.indices where entries[row].shape == .scalar && random.generator.chance(95)
      {
        entries[row].version =
          versions[Int(entries[row].value.code) + (isMixedUp && random.generator.chance(5) ? 1 : 0)]
      }
      let found = ToldVersions.objection(History(entries), Facts(), Budget())?.name
      try #require(found == objection(entries), "\(History(entries).picture)")
      met.insert(found)
    }
    #expect(met.count == 4)
  }

  @Test(arguments: [
    (":ok :version [1 1] :value [[:r 2 nil] [:w 1 3]]", true),
    (":ok :version [1 1] :value [[:w 3 1] [:append 1 3]]", true),
    (":ok :version [1 2] :value [[:w 1 3]]", false),
    (":ok :version [1 1] :value [[:w 2 3] [:r 1 2]]", false),
    (":info :version [1 1] :value [[:w 1 3]]", false), (":ok :value [[:w 1 3]]", false),
  ])
  func ofTransactions(_ last: String, _ areEqual: Bool) throws {
    let all = [":ok :version [1 1] :value [[:w 1 1] [:w 1 2]]", ":ok :value [[:w 1 9]]", last]
    let text = all.enumerated().map { "{:process \($0) :f :txn :type \($1)}" }.joined()
    let found = ToldVersions.objection(try History(edn: Array(text.utf8)), Facts(), Budget())
    #expect(found?.rows == (areEqual ? [0, 2] : nil))
  }
}
