// Names and numbers in history files are a few bytes long. Eight bytes in a register are looked at together, without a branch
// for each (Warren, "Hacker's Delight", 2012, section 6-1; Langdale and Lemire, "Parsing Gigabytes of JSON per Second", 2019,
// section 3.2.1).

/// Eight bytes of a file, the first one lowest.
@usableFromInline package struct EightBytes {
  @usableFromInline package let bits: UInt64

  @inlinable init(bits: UInt64) { self.bits = bits }

  @inlinable static var ones: UInt64 { 0x0101_0101_0101_0101 }

  /// How many of the first are between two ASCII characters, both included.
  @inlinable @inline(__always) package func count(
    from low: Unicode.Scalar, through high: Unicode.Scalar
  ) -> Int {
    let ascii = bits & (0x7F &* Self.ones)
    let atLeast = ascii &+ UInt64(0x80 &- low.value) &* Self.ones
    let beyond = ascii &+ UInt64(0x7F &- high.value) &* Self.ones
    return ((~atLeast | beyond | bits) & (0x80 &* Self.ones)).trailingZeroBitCount &>> 3
  }

  /// The number that the first make, which are one to eight digits.
  @inlinable @inline(__always) package func number(ofDigits count: Int) -> Int64 {
    let digits = (bits & (0x0F &* Self.ones)) &<< (64 &- 8 &* count)
    let pairs = ((digits &* (10 << 8 + 1)) &>> 8) & 0x00FF_00FF_00FF_00FF
    let fours = ((pairs &* (100 << 16 + 1)) &>> 16) & 0x0000_FFFF_0000_FFFF
    return Int64(truncatingIfNeeded: (fours &* (10_000 << 32 + 1)) &>> 32)
  }
}
