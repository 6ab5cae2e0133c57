// The values of `inet` and `cidr`.

import SQLSyntax

/// An IPv4 or IPv6 address with the length of its network prefix.
struct NetworkAddress {
  /// 4 or 16 bytes.
  private(set) var bytes: [UInt8]
  let prefixLength: Int

  init(_ value: SQLValue) {
    (bytes, prefixLength) = (value.list[2].bytes, value.list[1].text.utf8.count)
  }

  /// A list that sorts as PostgreSQL does: by the family, the bits of the prefix, and the whole address.
  var value: SQLValue {
    .list([
      .integer(Int64(bytes.count)), .text(String(decoding: prefix, as: UTF8.self)), .bytes(bytes),
    ])
  }

  /// The bits of the prefix, as ASCII digits.
  private var prefix: [UInt8] {
    (0..<prefixLength).map { 48 + (bytes[$0 / 8] >> (7 - $0 % 8)) & 1 }
  }

  /// The address with zeros after its prefix.
  var network: NetworkAddress {
    var result: NetworkAddress = self
    for bit in prefixLength..<bytes.count * 8 { result.bytes[bit / 8] &= ~(0x80 >> (bit % 8)) }
    return result
  }

  func contains(_ other: NetworkAddress, orEquals: Bool) -> Bool {
    bytes.count == other.bytes.count && other.prefix.starts(with: prefix)
      && (orEquals || prefixLength < other.prefixLength)
  }

  // MARK: Text

  /// Reads a complete address. Abbreviations such as `10/8` are unsupported.
  init(_ text: String, as kind: SQLType.Kind) throws {
    let parts: [Substring] = text.split(
      separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
    let isIPv6: Bool = text.contains(":")
    let width: Int = isIPv6 ? 128 : 32
    let length: Int? = parts.count == 1 ? width : Self.decimal(parts[1])
    guard let address = isIPv6 ? Self.ipv6(parts[0]) : Self.ipv4(parts[0]), let length else {
      let alphabet: String =
        isIPv6 || text.lowercased().hasPrefix("0x") ? "0123456789abcdefx:./" : "0123456789./"
      let isInvalid: Bool =
        text.isEmpty || !text.lowercased().allSatisfy(alphabet.contains)
        || !isIPv6 && parts[0].split(separator: ".").contains { Self.decimal($0) ?? 0 > 255 }
      throw isInvalid
        ? SQLFailure.invalid(text, for: kind)
        : .unsupported("the form \"\(text.prefix(60))\" of an address")
    }
    guard length <= width else { throw SQLFailure.invalid(text, for: kind) }
    (bytes, prefixLength) = (address, length)
    guard kind == .inet || network.bytes == bytes else {
      throw SQLFailure("invalid cidr value: \"\(text)\"")
    }
  }

  /// Reads up to three digits without a leading zero.
  private static func decimal(_ text: Substring) -> Int? {
    Int(text).flatMap { (0...999).contains($0) && String($0) == text ? $0 : nil }
  }

  private static func ipv4(_ text: Substring) -> [UInt8]? {
    let parts: [Substring] = text.split(separator: ".", omittingEmptySubsequences: false)
    let bytes: [UInt8] = parts.compactMap { decimal($0).flatMap(UInt8.init(exactly:)) }
    return parts.count == 4 && bytes.count == 4 ? bytes : nil
  }

  private static func ipv6(_ text: Substring) -> [UInt8]? {
    let halves: [Substring] = text.split(separator: "::", omittingEmptySubsequences: false)
    var sides: [[UInt8]] = []
    for half in halves {
      var bytes: [UInt8] = []
      for group in half.isEmpty ? [] : half.split(separator: ":", omittingEmptySubsequences: false)
      {
        if group.endIndex == text.endIndex, let embedded = ipv4(group) {
          bytes += embedded
        } else if group.count <= 4, group.allSatisfy(\.isHexDigit),
          let word = UInt16(group, radix: 16)
        {
          bytes += [UInt8(word >> 8), UInt8(word & 255)]
        } else {
          return nil
        }
      }
      sides.append(bytes)
    }
    let missing: Int = 16 - sides.joined().count
    guard sides.count == 1 ? missing == 0 : sides.count == 2 && missing > 0 else { return nil }
    return Array(sides.joined(separator: [UInt8](repeating: 0, count: missing)))
  }

  /// The address without its prefix length. In IPv6, `::` replaces the first longest run of two or more zero groups.
  var host: String {
    let dotted: String = bytes.suffix(4).map { String($0) }.joined(separator: ".")
    guard bytes.count == 16 else { return dotted }
    let words: [Int] = (0..<8).map { Int(bytes[$0 * 2]) << 8 | Int(bytes[$0 * 2 + 1]) }
    let zeros: Range<Int> = words.split { $0 != 0 }.map(\.indices).reduce(0..<0) {
      $1.count > $0.count ? $1 : $0
    }
    if zeros == 0..<6 { return "::" + dotted }
    if zeros == 0..<5, words[5] == 0xffff { return "::ffff:" + dotted }
    let sides: [ArraySlice<Int>] =
      zeros.count < 2 ? [words[...]] : [words[..<zeros.lowerBound], words[zeros.upperBound...]]
    return sides.map { $0.map { String($0, radix: 16) }.joined(separator: ":") }.joined(
      separator: "::")
  }

  /// - Parameter showsFullLength: Whether `/32` and `/128` are written too.
  func text(showsFullLength: Bool) -> String {
    showsFullLength || prefixLength < bytes.count * 8 ? "\(host)/\(prefixLength)" : host
  }
}

extension Builtin {
  static let networks: [Builtin] = [
    containment("<<", outer: 1, orEquals: false), containment("<<=", outer: 1, orEquals: true),
    containment(">>", outer: 0, orEquals: false), containment(">>=", outer: 0, orEquals: true),
    Builtin("host(inet) text") { .text(NetworkAddress($0[0]).host) },
    Builtin("masklen(inet) integer") { .integer(Int64(NetworkAddress($0[0]).prefixLength)) },
    Builtin("family(inet) integer") { .integer(NetworkAddress($0[0]).bytes.count == 4 ? 4 : 6) },
    Builtin("network(inet) cidr") { NetworkAddress($0[0]).network.value },
  ]

  private static func containment(_ symbol: String, outer: Int, orEquals: Bool) -> Builtin {
    Builtin("\(symbol)(inet, inet) boolean") {
      .boolean(
        NetworkAddress($0[outer]).contains(NetworkAddress($0[1 - outer]), orEquals: orEquals))
    }
  }
}
