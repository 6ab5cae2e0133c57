// Which states were seen: eight bytes each, as in Spin and TLC (Holzmann, "The Model Checker SPIN", 1997, section 3.4). Two
// states with one fingerprint are taken for one; among ten million that happens in one search of 400,000.

/// Numbers that are well spread, as hashes are.
@usableFromInline struct FingerprintSet {
  private var slots = [UInt64](repeating: 0, count: 1 << 12)
  @usableFromInline private(set) var count = 0

  @usableFromInline init() {}

  /// - Returns: Whether it was not there.
  @usableFromInline mutating func insert(_ fingerprint: UInt64) -> Bool {
    // 0 is an empty slot.
    let fingerprint = max(1, fingerprint)
    let place = slot(of: fingerprint)
    guard slots[place] == 0 else { return false }
    slots[place] = fingerprint
    count += 1
    if count * 2 > slots.count { grow() }
    return true
  }

  @usableFromInline func contains(_ fingerprint: UInt64) -> Bool {
    slots[slot(of: max(1, fingerprint))] != 0
  }

  /// Where it is, or would be.
  private func slot(of fingerprint: UInt64) -> Int {
    var place = Int(fingerprint & UInt64(slots.count - 1))
    while slots[place] != 0, slots[place] != fingerprint { place = (place + 1) & (slots.count - 1) }
    return place
  }

  private mutating func grow() {
    let old = slots
    slots = [UInt64](repeating: 0, count: old.count * 2)
    for fingerprint in old where fingerprint != 0 { slots[slot(of: fingerprint)] = fingerprint }
  }
}
