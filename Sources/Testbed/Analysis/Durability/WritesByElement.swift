// Groups the writes to sets and lists by element, without an allocation for each element.

import Checking
import Histories
import Simulation

/// For each element, the positions of its writes in ascending order.
struct WritesByElement: RandomAccessCollection {
  typealias Places = LazyMapSequence<ArraySlice<Int32>, Int>

  private let numbers: HashNumbers
  /// Writes to anything else form a last group.
  private let groups: Groups

  init(_ writes: [KeyWrite]) {
    var numbers = HashNumbers()
    let labels: [Int32] = writes.map { write in
      guard write.isOfElement else { return Int32(writes.count) }
      return Int32(numbers.add(KeyAndValue(key: write.key, value: write.value).fingerprint))
    }
    (self.numbers, groups) = (numbers, Groups(labels))
  }

  var startIndex: Int { 0 }
  var endIndex: Int { numbers.count }

  subscript(element: Int) -> Places { groups[element].lazy.map(Int.init) }

  func places(of element: KeyAndValue) -> Places? {
    numbers.number(of: element.fingerprint).map { self[$0] }
  }
}
