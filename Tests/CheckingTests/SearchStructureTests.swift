// What searches keep their state in, beside the plainest thing that does the same, at sizes that small histories never reach.

import Testing

@testable import Checking

@Suite struct SearchStructureTests {
  @Test func configurationsAreRememberedWhileTablesGrowAndSpread() throws {
    var dice = SmallGenerator(116)
    var tried = TriedConfigurations<UsedSlots>()
    var plain = [[UInt64]](repeating: [], count: 200 * 128)
    for _ in 0..<100_000 {
      let (place, used) = (dice.below(plain.count), UInt64(dice.below(16)))
      let isNew = !plain[place].contains { $0 & ~used == 0 }
      if isNew { plain[place].append(used) }
      let found = tried.insert(
        event: place / 1_280, state: Int32(place / 128 % 10) - 1, done: .bit(place % 128),
        used: Slots(low: used & 3, high: used >> 2), UsedSlots())
      if found != isNew { try #require(found == isNew) }
    }
    let least = 40 * plain.joined().count
    #expect((least..<4 * least).contains(tried.bytes))
  }

  @Test func eachSlotIsOneBit() {
    for slot in 0..<128 {
      #expect(Slots.bit(slot).first == slot && (0..<128).filter(Slots.bit(slot).contains) == [slot])
    }
  }

  @Test func equalCountsHaveOneNumber() throws {
    var dice = SmallGenerator(117)
    var used = UsedCounts(classes: 4)
    var plain = [[0, 0, 0, 0]]
    for _ in 0..<1_000 {
      let (before, member, other) = (
        dice.below(plain.count), dice.below(4), dice.below(plain.count)
      )
      var counts = plain[before]
      counts[member] += 1
      if !plain.contains(counts) { plain.append(counts) }
      try #require(Int(used.using(member, after: Int32(before))) == plain.firstIndex(of: counts))
      try #require(
        used.isAtMost(Int32(before), Int32(other))
          == zip(plain[before], plain[other]).allSatisfy(<=))
    }
  }

  @Test func aGrowingOrderRefusesCyclesAndTellsTheirEdges() throws {
    var dice = SmallGenerator(118)
    var order = GrowingOrder(
      DependencyGraph(EdgeList(), weights: Array(repeating: 1, count: 12)), Array(0..<12))
    var edges: [(source: Int, target: Int)] = []
    for _ in 0..<2_000 {
      let (source, target) = (dice.below(12), dice.below(12))
      let back = order.path(from: target, to: source)
      if let causes = order.add(source, target, cause: Int32(edges.count)) {
        let path = causes.reversed().map { edges[Int($0)] }
        try #require([target] + path.map(\.target) == path.map(\.source) + [source])
        try #require(back == (source == target ? nil : causes))
      } else {
        try #require(back == nil)
        edges.append((source, target))
      }
      try #require(edges.allSatisfy { order.places[$0.source] < order.places[$0.target] })
      if dice.chance(5) {
        edges.removeLast(dice.below(edges.count + 1))
        order.shrink(to: edges.count)
      }
    }
  }

  /// As the solver uses it: only what is taken moves.
  @Test func whatMovedLastIsTakenFirst() throws {
    var dice = SmallGenerator(119)
    var (queue, plain, taken) = (RecentFirst(6), Array(0..<6), Set<Int>())
    for _ in 0..<2_000 {
      let item = dice.below(6)
      if dice.chance(40) {
        let next = queue.next { !taken.contains($0) }
        try #require(next == plain.first { !taken.contains($0) })
        if let next { taken.insert(next) }
      } else if taken.contains(item), dice.chance(50) {
        queue.moveToFront(item)
        plain = [item] + plain.filter { $0 != item }
      } else if taken.remove(item) != nil {
        queue.restore(item)
      }
    }
  }

  @Test func sumsAcrossWords() throws {
    var dice = SmallGenerator(121)
    for _ in 0..<60 {
      let kinds = (0..<3).map { _ in Int64(dice.pick([1, 2, 64]) * (dice.below(70) - 20)) }
      let amounts = (0..<dice.below(12)).map { _ in dice.pick(kinds) }
      let plain = amounts.reduce(into: Set<Int64>([0])) { sums, amount in
        sums.formUnion(sums.map { $0 + amount })
      }
      let tried = plain.flatMap { sum in (kinds + [0, -1, 1, 2, 64]).map { sum + $0 } }
      try #require(
        tried.filter(PossibleSums(of: amounts).contains) == tried.filter(plain.contains),
        "\(amounts)")
    }
    let wide = PossibleSums(of: [2, 1 << 40])
    #expect(wide.contains(2) && !wide.contains(3))
  }

  @Test func shrinkingLeavesWhatIsNeededAndNoMore() throws {
    var dice = SmallGenerator(120)
    for count in 1..<60 {
      let core = Set((0..<3).map { _ in dice.below(count) }).sorted()
      let suffices: ([Int]) -> Bool? = { core.allSatisfy($0.contains) }
      #expect(needed(of: Array(0..<count), suffices) == core)
      #expect(neighbours(in: Array(0..<count), suffices) == Array(core[0]...core[core.count - 1]))
    }
  }
}
