// The tests' own values are plain integers, which stand for themselves: generators and brute forces may reckon with them.

import Histories

extension ValueID: Comparable {
  public static func < (left: ValueID, right: ValueID) -> Bool { left.code < right.code }

  static func + (left: ValueID, right: ValueID) -> ValueID { ValueID(left.code + right.code) }
  static func - (left: ValueID, right: ValueID) -> ValueID { ValueID(left.code - right.code) }
  static func += (left: inout ValueID, right: ValueID) { left = left + right }
  static prefix func - (value: ValueID) -> ValueID { ValueID(-value.code) }
}

extension ValueID: CustomStringConvertible {
  public var description: String { "\(code)" }
}
