// Packs a list of values into one blob, so that a table row or a call's arguments fit where one value is stored.
//
// Each value is a tag byte and its content. Integers and lengths are zigzag varints. A whole real stays a real.

extension Datum {
  private enum Tag: UInt8 { case null, integer, real, text, blob }

  /// A blob of two integers followed by a list of values.
  package init(packing first: Int64, _ second: Int64, _ values: [Datum]) {
    var bytes: [UInt8] = []
    bytes.reserveCapacity(16 + 24 * values.count)
    bytes.append(varint: first)
    bytes.append(varint: second)
    for value in values {
      switch value {
      case .null: bytes.append(Tag.null.rawValue)
      case .integer(let integer):
        bytes.append(Tag.integer.rawValue)
        bytes.append(varint: integer)
      case .real(let real):
        bytes.append(Tag.real.rawValue)
        bytes.append(varint: Int64(bitPattern: real.bitPattern))
      case .text(let text):
        bytes.append(Tag.text.rawValue)
        bytes.append(varint: Int64(text.utf8.count))
        bytes.append(contentsOf: text.utf8)
      case .blob(let blob):
        bytes.append(Tag.blob.rawValue)
        bytes.append(varint: Int64(blob.count))
        bytes += blob
      }
    }
    self = .blob(bytes)
  }

  /// The contents of a blob that `init(packing:_:_:)` made, or nil for any other value.
  package var unpacked: (first: Int64, second: Int64, values: [Datum])? {
    guard case .blob(let bytes) = self else { return nil }
    return bytes.withUnsafeBufferPointer { buffer in
      var rest = buffer[...]
      guard let first = rest.popVarint(), let second = rest.popVarint() else { return nil }
      var values: [Datum] = []
      values.reserveCapacity(6)
      while let byte = rest.popFirst() {
        guard let tag = Tag(rawValue: byte), let number = tag == .null ? 0 : rest.popVarint()
        else { return nil }
        switch tag {
        case .null: values.append(.null)
        case .integer: values.append(.integer(number))
        case .real: values.append(.real(Double(bitPattern: UInt64(bitPattern: number))))
        case .text, .blob:
          guard number >= 0, number <= rest.count else { return nil }
          let content = UnsafeBufferPointer(rebasing: rest.prefix(Int(number)))
          rest = rest.dropFirst(Int(number))
          values.append(
            tag == .text ? .text(String(decoding: content, as: UTF8.self)) : .blob(Array(content)))
        }
      }
      return (first, second, values)
    }
  }
}

extension [UInt8] {
  fileprivate mutating func append(varint integer: Int64) {
    var bits = UInt64(bitPattern: integer << 1 ^ integer >> 63)
    while bits >= 0x80 {
      append(UInt8(truncatingIfNeeded: bits) | 0x80)
      bits >>= 7
    }
    append(UInt8(bits))
  }
}

extension Slice<UnsafeBufferPointer<UInt8>> {
  fileprivate mutating func popVarint() -> Int64? {
    var (bits, shift): (UInt64, UInt64) = (0, 0)
    while let byte = popFirst() {
      bits |= UInt64(byte & 0x7f) << shift
      if byte < 0x80 { return Int64(bitPattern: bits >> 1) ^ -Int64(bits & 1) }
      shift += 7
    }
    return nil
  }
}
