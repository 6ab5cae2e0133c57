// Compares commit-wait's lock table with one that checks all pairs of claims.

import Histories
import Simulation
import Testing

@testable import Replication

@Suite struct LockTableTests {
  private static let tablets: CommitWait.Tablets = CommitWait.Tablets(shards: 1)

  /// A claim in the reference table.
  private struct Plain {
    let id: Request.ID
    let age: CommitWait.Age
    var steps: [Operation] = []
    var tablet: Int?

    func conflicts(with other: Plain) -> Bool { blocks(other) || other.blocks(self) }

    private func blocks(_ other: Plain) -> Bool {
      other.steps.contains { theirs in
        tablet == LockTableTests.tablets.tablet(of: Int64(theirs.keys[0]))
          || steps.contains { own in
            own.keys == theirs.keys && !(own.isReadOnly && theirs.isReadOnly)
              && !(own.isIntentionLock && theirs.isIntentionLock)
          }
      }
    }
  }

  @Test(.slow, arguments: 0..<20) func grantsAndWoundsAsAllPairsDo(seed: Int) {
    var random = Random(seed: UInt64(seed))
    let keys: [Key] = [0, 1, 2, 61, 62, Key.min + 1]
    var locks = CommitWait.Locks()
    var held: [Plain] = []
    var waiting: [Plain] = []
    for number: Int64 in 0..<200 {
      if random.below(40) < held.count + waiting.count {
        let id: Request.ID = (held + waiting)[random.below(held.count + waiting.count)].id
        held.removeAll { $0.id == id }
        waiting.removeAll { $0.id == id }
        let granted: [Plain] = waiting.indices.filter { place in
          !(held + waiting[..<place]).contains { $0.conflicts(with: waiting[place]) }
        }.map { waiting[$0] }
        held += granted
        waiting.removeAll { claim in granted.contains { $0.id == claim.id } }
        #expect(locks.release(id) == granted.map(\.id))
      } else {
        var claim = Plain(
          id: Request.ID(number: number, client: 0),
          age: CommitWait.Age(asked: number + Int64(random.below(30)), number: number))
        let actual: CommitWait.Claim
        if random.below(20) == 0 {
          let tablet: Int = random.below(Self.tablets.count)
          claim.tablet = tablet
          actual = CommitWait.Claim(claim.id, claim.age, moving: tablet, of: Self.tablets)
        } else {
          for _ in 0...random.below(3) {
            let key: Key = keys[random.below(keys.count)]
            let steps: [Operation] = [.read(key, .register), .write(key, 1), .remove(key, 0)]
            claim.steps.append(steps[random.below(steps.count)])
          }
          actual = CommitWait.Claim(claim.id, claim.age, claim.steps)
        }
        let older: [Plain] = waiting.filter { $0.age < claim.age }
        let isFree: Bool = !(held + older).contains { $0.conflicts(with: claim) }
        if isFree { held.append(claim) } else { waiting.insert(claim, at: older.count) }
        #expect(locks.request(actual) == isFree)
      }
      let wounded: [Plain] = held.filter { holder in
        waiting.contains { $0.age < holder.age && $0.conflicts(with: holder) }
      }
      #expect(locks.wounded == wounded.sorted { $0.age < $1.age }.map(\.id))
    }
  }
}
