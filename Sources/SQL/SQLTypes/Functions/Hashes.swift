// The hashes of the functions `md5`, `hashtext` and `hashtextextended`.

/// The whole parts of 2^32 × |sin(n)|, for n from 1 to 64.
private let sines: [UInt32] = [
  0xd76a_a478, 0xe8c7_b756, 0x2420_70db, 0xc1bd_ceee, 0xf57c_0faf, 0x4787_c62a, 0xa830_4613,
  0xfd46_9501, 0x6980_98d8, 0x8b44_f7af, 0xffff_5bb1, 0x895c_d7be, 0x6b90_1122, 0xfd98_7193,
  0xa679_438e, 0x49b4_0821, 0xf61e_2562, 0xc040_b340, 0x265e_5a51, 0xe9b6_c7aa, 0xd62f_105d,
  0x0244_1453, 0xd8a1_e681, 0xe7d3_fbc8, 0x21e1_cde6, 0xc337_07d6, 0xf4d5_0d87, 0x455a_14ed,
  0xa9e3_e905, 0xfcef_a3f8, 0x676f_02d9, 0x8d2a_4c8a, 0xfffa_3942, 0x8771_f681, 0x6d9d_6122,
  0xfde5_380c, 0xa4be_ea44, 0x4bde_cfa9, 0xf6bb_4b60, 0xbebf_bc70, 0x289b_7ec6, 0xeaa1_27fa,
  0xd4ef_3085, 0x0488_1d05, 0xd9d4_d039, 0xe6db_99e5, 0x1fa2_7cf8, 0xc4ac_5665, 0xf429_2244,
  0x432a_ff97, 0xab94_23a7, 0xfc93_a039, 0x655b_59c3, 0x8f0c_cc92, 0xffef_f47d, 0x8584_5dd1,
  0x6fa8_7e4f, 0xfe2c_e6e0, 0xa301_4314, 0x4e08_11a1, 0xf753_7e82, 0xbd3a_f235, 0x2ad7_d2bb,
  0xeb86_d391,
]
private let rotations: [UInt32] = [7, 12, 17, 22, 5, 9, 14, 20, 4, 11, 16, 23, 6, 10, 15, 21]

/// The message digest of RFC 1321.
func md5(_ message: [UInt8]) -> [UInt8] {
  var bytes: [UInt8] = Array(repeating: 0, count: (message.count + 8) / 64 * 64 + 64)
  bytes.replaceSubrange(message.indices, with: message)
  bytes[message.count] = 0x80
  for place in 0..<8 {
    bytes[bytes.count - 8 + place] = UInt8(truncatingIfNeeded: (message.count * 8) >> (place * 8))
  }
  var state: [UInt32] = [0x6745_2301, 0xefcd_ab89, 0x98ba_dcfe, 0x1032_5476]
  for block in stride(from: 0, to: bytes.count, by: 64) {
    var (a, b, c, d) = (state[0], state[1], state[2], state[3])
    for step in 0..<64 {
      let mixed: UInt32
      let index: Int
      switch step / 16 {
      case 0: (mixed, index) = ((b & c) | (~b & d), step)
      case 1: (mixed, index) = ((d & b) | (~d & c), 5 * step + 1)
      case 2: (mixed, index) = (b ^ c ^ d, 3 * step + 5)
      default: (mixed, index) = (c ^ (b | ~d), 7 * step)
      }
      let start = block + index % 16 * 4
      var word: UInt32 = 0
      for place in 0..<4 { word |= UInt32(bytes[start + place]) << (8 * place) }
      let sum: UInt32 = a &+ mixed &+ sines[step] &+ word
      let rotation = rotations[step / 16 * 4 + step % 4]
      let rotated: UInt32 = sum << rotation | sum >> (32 - rotation)
      (a, b, c, d) = (d, b &+ rotated, b, c)
    }
    state = zip(state, [a, b, c, d]).map { $0 &+ $1 }
  }
  return state.flatMap { word in (0..<4).map { UInt8(truncatingIfNeeded: word >> ($0 * 8)) } }
}

/// Bob Jenkins's lookup3, with PostgreSQL's initial state and its treatment of the last bytes. Without a seed, the lower
/// half is the 32-bit hash.
func lookup3(_ bytes: [UInt8], seed: UInt64 = 0) -> UInt64 {
  var state = [UInt32](repeating: 0x9e37_79b9 &+ UInt32(bytes.count) &+ 3_923_095, count: 3)
  func add(_ block: ArraySlice<UInt8>) {
    for (index, byte) in block.enumerated() { state[index / 4] &+= UInt32(byte) << (index % 4 * 8) }
  }
  func rotated(_ index: Int, by bits: Int) -> UInt32 {
    state[index] << bits | state[index] >> (32 - bits)
  }
  func mix() {
    for (step, bits) in [4, 6, 8, 16, 19, 4].enumerated() {
      let (own, next, previous) = (step % 3, (step + 1) % 3, (step + 2) % 3)
      state[own] = (state[own] &- state[previous]) ^ rotated(previous, by: bits)
      state[previous] &+= state[next]
    }
  }
  if seed != 0 {
    state[0] &+= UInt32(truncatingIfNeeded: seed >> 32)
    state[1] &+= UInt32(truncatingIfNeeded: seed)
    mix()
  }
  var rest = bytes[...]
  while rest.count >= 12 {
    add(rest.prefix(12))
    rest.removeFirst(12)
    mix()
  }
  add(rest.prefix(8) + [0] + rest.dropFirst(8))
  for (step, bits) in [14, 11, 25, 16, 4, 14, 24].enumerated() {
    let (own, previous) = ((step + 2) % 3, (step + 1) % 3)
    state[own] = (state[own] ^ state[previous]) &- rotated(previous, by: bits)
  }
  return UInt64(state[1]) << 32 | UInt64(state[2])
}
