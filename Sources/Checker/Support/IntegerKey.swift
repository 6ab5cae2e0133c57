// Swift hashes dictionary keys with SipHash, which takes longer than the rest of a lookup. Numbers that the simulation
// generates itself need no defence against chosen collisions.

/// An integer as a dictionary key, hashed by one multiplication.
package struct IntegerKey: Hashable, Sendable {
  package let value: Int64

  @inline(__always) package init(_ value: Int64) { self.value = value }
  @inline(__always) package init(_ value: Int) { self.value = Int64(value) }

  // swift-format-ignore: NoLeadingUnderscores
  /// `Dictionary` and `Set` call this instead of `hash(into:)`.
  @inline(__always) package func _rawHashValue(seed: Int) -> Int {
    let product = UInt64(bitPattern: value ^ Int64(seed)).multipliedFullWidth(
      by: 0x9e37_79b9_7f4a_7c15)
    return Int(truncatingIfNeeded: product.high ^ product.low)
  }
}
