// Eight bytes at a time, against one after the other.

import Testing

@testable import Histories

@Suite struct EightBytesTests {
  @Test func everyByteAtEveryPlaceEndsARunOrNot() {
    for place in 0..<8 {
      for byte in UInt8.min...UInt8.max {
        var bytes = Array("09182736".utf8)
        bytes[place] = byte
        let eight = bytes.withUnsafeBufferPointer { ByteView($0).eight(at: 0) }
        let digits = bytes.prefix { (0x30...0x39).contains($0) }
        #expect(eight.count(from: "0", through: "9") == digits.count, "\(bytes)")
        guard !digits.isEmpty else { continue }
        #expect(
          eight.number(ofDigits: digits.count) == Int64(String(decoding: digits, as: UTF8.self)))
      }
    }
  }

  /// Also where the file ends within eight bytes, or the line does and more digits follow.
  @Test(arguments: ["", "-", "+"])
  func integersOfEveryLength(sign: String) {
    for length in 1...20 {
      let number = sign + "92233720368547758080".prefix(length)
      for rest in ["", " ", "] 1234567890", "1234567890"] {
        let end = rest.first == "1" ? number.count : nil
        Array((number + rest).utf8).withView { view in
          var scanner = ByteScanner(view, to: end)
          let found = scanner.acceptInteger()
          #expect(found == Int64(number), "\(number)\(rest)")
          #expect(scanner.position == (found == nil ? 0 : number.count))
        }
      }
    }
  }
}
