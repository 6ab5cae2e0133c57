// Numbers that wait for their turn: the lowest rank first, and of equal ranks the lowest number.

import HeapModule

struct RankedHeap {
  private struct Entry: Comparable {
    let rank: Int64
    let number: Int

    static func < (left: Entry, right: Entry) -> Bool {
      (left.rank, left.number) < (right.rank, right.number)
    }
  }

  private var heap = Heap<Entry>()

  mutating func push(_ rank: Int64, _ number: Int) {
    heap.insert(Entry(rank: rank, number: number))
  }
  mutating func pop() -> Int? { heap.popMin()?.number }
}
