// Values of all types: their order, their wire form, and their ids in a history.

import Foundation
import Histories
import Testing

@Suite struct DatumTests {
  /// Ascending; those of a group are equal.
  private static let groups: [[Datum]] = [
    [.null, .real(.nan)], [.real(-.infinity)], [-1e300], [.integer(.min), .real(-0x1p63)],
    [.integer(.min + 3)], [-0.5], [0, 0.0, -0.0], [7, 7.0], [7.5], [.integer(1 << 53), 0x1p53],
    [.integer(1 << 53 + 1)], [.integer(.max)], [0x1p63], [.real(.infinity)], [""], ["7"], ["7.5"],
    ["a"], ["a\0b"], ["e\u{301}"], ["nil"], ["x'00'"], ["\u{e9}"], [.blob([])], [.blob([0])],
    [.blob([0, 255])], [.blob([0x37])],
  ]
  private static let ranked = groups.enumerated().flatMap { rank, group in group.map { (rank, $0) }
  }

  @Test func order() {
    for (rank, datum) in Self.ranked {
      for (otherRank, other) in Self.ranked {
        let isRight = (datum < other, datum == other) == (rank < otherRank, rank == otherRank)
        #expect(isRight, "\(datum), \(other)")
      }
    }
    #expect(Set(Self.ranked.map(\.1)).count == Self.groups.count)
  }

  @Test func packedValuesAreReadOneByOne() {
    let data = Self.groups.map { $0[0] }
    var read: [Datum] = []
    Datum(packing: -1, 2, [Datum(packing: 3, 4, data), 5]).unpack { first, second, outer in
      read += [.integer(first), .integer(second)]
      outer.unpack { third, fourth, inner in
        read += [.integer(third), .integer(fourth)]
        while !inner.isAtEnd { read.append(inner.datum()) }
      }
      read += [.integer(outer.integer()), outer.datum()]
    }
    let head: [Datum] = [-1, 2, 3, 4]
    #expect(read == head + data + [5, .null])
  }

  @Test func wireForm() throws {
    let data: [Datum?] = [nil] + Self.ranked.map(\.1)
    #expect(try JSONDecoder().decode([Datum?].self, from: JSONEncoder().encode(data)) == data)
    let some: [Datum] = [7, "a", 0.5, .null]
    let text = String(decoding: try JSONEncoder().encode(some), as: UTF8.self)
    #expect(text == #"[7,{"text":"a"},{"real":"0.5"},{}]"#)
  }

  @Test("equal data have equal ids, and integers stand for themselves")
  func ids() {
    var history = History()
    let ids = Self.groups.map { Set($0.map { history.id(of: $0) }) }
    #expect(ids.allSatisfy { $0.count == 1 } && Set(ids).count == ids.count)
    #expect(history.id(of: 7.0) == 7)
    for datum: Datum in [.null, .integer(.min), 7.5, "7", .blob([0, 255])] {
      let id = history.id(of: datum)
      #expect(history.name(ofValue: id) == "\(datum)" && history.number(of: id) == datum.integer)
    }
  }
}
