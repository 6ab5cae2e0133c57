import Histories
import Testing

@testable import Checking

@Suite struct ValueIndexTests {
  /// Values close together, far apart, negative, and multiples of powers of two: as a dictionary has it.
  @Test(arguments: [1, 1 << 16, 1 << 32, -3, 0x9E37_79B9] as [Int64])
  func isADictionary(step: Int64) {
    var random = SmallGenerator(1)
    var places = ValueIndex()
    var dictionary: [ValueID: Int] = [:]
    #expect(places[0] == nil && !places.contains(ValueID(step)))
    for number in 0..<3_000 {
      let value = ValueID(Int64(random.below(1_000)) &* step)
      #expect(places[value] == dictionary[value])
      (places[value], dictionary[value]) = (number, number)
    }
    for factor in 0..<2_000 as Range<Int64> {
      #expect(places[ValueID(factor &* step)] == dictionary[ValueID(factor &* step)])
    }
  }
}
