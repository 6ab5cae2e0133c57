// Rows and the event loop's arrays against Swift's own arrays.

import Testing

@testable import Simulation

@Suite struct RowTests {
  /// On both sides of the width at which a row is allocated, and across it.
  @Test func sameAsAnArray() {
    var random = Random(seed: 1, stream: "row")
    var (row, plain) = (Row(), [Int64]())
    for _ in 0..<5_000 {
      let (before, plainBefore) = (row, plain)
      let new = (0..<random.below(10)).map { _ in Int64(random.below(4)) - 1 }
      let start = random.below(plain.count + 1)
      if random.below(3) == 0 {
        row += Row(new)
        plain += new
      } else {
        let range = start..<start + random.below(plain.count - start + 1)
        row.replaceSubrange(range, with: new)
        plain.replaceSubrange(range, with: new)
      }
      if start < plain.count { (row[start], plain[start]) = (.min, .min) }
      #expect(Array(row) == plain && Array(before) == plainBefore)
      #expect(Set([row, Row(plain)]).count == 1)
      #expect((row == before) == (plain == plainBefore))
    }
  }

  @Test func aUniqueArrayReleasesWhatItHeld() {
    final class Held {}
    var held = Held()
    do {
      var array = UniqueArray(count: 100) { held }
      array.removeFirst(30)
      _ = array.removeLast()
      array[0] = Held()
    }
    let isAlone = isKnownUniquelyReferenced(&held)
    #expect(isAlone)
  }
}
