// Packs a list of values into one blob, so that a table row or a call's arguments fit where one value is stored.
//
// Each value is a tag byte and its content. Integers and lengths are zigzag varints. A whole real stays a real.

extension Datum {
  fileprivate enum Tag: UInt8 { case null, integer, real, text, blob }

  /// A blob of two integers followed by a list of values.
  package init(packing first: Int64, _ second: Int64, _ values: [Datum]) {
    var most: Int = 2 * Writer.longestVarint
    for index in values.indices {
      most += 1 + Writer.longestVarint
      if case .text(let text) = values[index] { most += text.utf8.count }
      if case .blob(let blob) = values[index] { most += blob.count }
    }
    // `Array(unsafeUninitializedCapacity:)` looks up its type's metadata in each call.
    self = withUnsafeTemporaryAllocation(of: UInt8.self, capacity: most) { buffer in
      var writer: Writer = Writer(buffer: buffer)
      writer.append(varint: first)
      writer.append(varint: second)
      for index in values.indices { writer.append(values[index]) }
      return .blob(Array(UnsafeBufferPointer(rebasing: buffer[..<writer.count])))
    }
  }

  /// Writes values into a buffer that has room for them.
  private struct Writer {
    static var longestVarint: Int { 10 }

    let buffer: UnsafeMutableBufferPointer<UInt8>
    var count: Int = 0

    @inline(__always) mutating func append(_ value: Datum) {
      switch value {
      case .null: append(byte: Tag.null.rawValue)
      case .integer(let integer):
        append(byte: Tag.integer.rawValue)
        append(varint: integer)
      case .real(let real):
        append(byte: Tag.real.rawValue)
        append(varint: Int64(bitPattern: real.bitPattern))
      case .text(var text): text.withUTF8 { append($0, as: .text) }
      case .blob(let blob): blob.withUnsafeBufferPointer { append($0, as: .blob) }
      }
    }

    @inline(__always) mutating func append(varint integer: Int64) {
      var bits = UInt64(bitPattern: integer << 1 ^ integer >> 63)
      while bits >= 0x80 {
        append(byte: UInt8(truncatingIfNeeded: bits) | 0x80)
        bits >>= 7
      }
      append(byte: UInt8(bits))
    }

    private mutating func append(_ content: UnsafeBufferPointer<UInt8>, as tag: Tag) {
      append(byte: tag.rawValue)
      append(varint: Int64(content.count))
      count = buffer[count...].initialize(fromContentsOf: content)
    }

    @inline(__always) private mutating func append(byte: UInt8) {
      buffer[count] = byte
      count += 1
    }
  }

  /// The contents of a blob that `init(packing:_:_:)` made, or nil for any other value.
  package var unpacked: (first: Int64, second: Int64, values: [Datum])? {
    guard case .blob(let bytes) = self else { return nil }
    return bytes.withUnsafeBufferPointer { buffer in
      var reader: PackedValues = PackedValues(buffer: buffer)
      guard let first = reader.varint(), let second = reader.varint() else { return nil }
      // The first pass validates and counts the values, so that the array is allocated once.
      var counter: PackedValues = reader
      var count: Int = 0
      while !counter.isAtEnd {
        guard counter.next() != nil else { return nil }
        count += 1
      }
      var values: [Datum] = []
      values.reserveCapacity(count)
      while let (tag, number) = reader.next() { values.append(reader.value(tag, number)) }
      return (first, second, values)
    }
  }

  /// Lends the contents of such a blob, without an array for its values. It does nothing for any other value.
  package func unpack(_ body: PackedValues.Reading) {
    guard case .blob(let bytes) = self else { return }
    bytes.withUnsafeBufferPointer { PackedValues.read($0, body) }
  }

  /// Reads values from a buffer, whose contents can be anything.
  package struct PackedValues {
    package typealias Reading = (_ first: Int64, _ second: Int64, inout PackedValues) -> Void

    fileprivate let buffer: UnsafeBufferPointer<UInt8>
    fileprivate var position: Int = 0

    package var isAtEnd: Bool { position >= buffer.count }

    fileprivate static func read(_ buffer: UnsafeBufferPointer<UInt8>, _ body: Reading) {
      var values: PackedValues = PackedValues(buffer: buffer)
      if let first = values.varint(), let second = values.varint() { body(first, second, &values) }
    }

    /// Returns the next value. Those from a malformed one on, and those after the end, are NULL.
    package mutating func datum() -> Datum {
      if let (tag, number) = next() { return value(tag, number) }
      position = buffer.count
      return .null
    }

    /// Returns 0 unless the next value is an integer.
    package mutating func integer() -> Int64 { datum().integer ?? 0 }

    /// Lends the contents of the next value, which is itself a list of packed values.
    package mutating func unpack(_ body: Reading) {
      guard let (tag, length) = next(), tag == .blob else { return position = buffer.count }
      Self.read(UnsafeBufferPointer(rebasing: buffer[(position - Int(length))..<position]), body)
    }

    /// Passes a value, and returns its tag with its number or length.
    @inline(__always) fileprivate mutating func next() -> (tag: Tag, number: Int64)? {
      guard !isAtEnd, let tag = Tag(rawValue: buffer[position]) else { return nil }
      position += 1
      guard let number = tag == .null ? 0 : varint() else { return nil }
      if tag == .text || tag == .blob {
        guard number >= 0, number <= buffer.count - position else { return nil }
        position += Int(number)
      }
      return (tag, number)
    }

    /// Returns the value that `next` has just passed.
    @inline(__always) fileprivate func value(_ tag: Tag, _ number: Int64) -> Datum {
      switch tag {
      case .null: return .null
      case .integer: return .integer(number)
      case .real: return .real(Double(bitPattern: UInt64(bitPattern: number)))
      case .text, .blob:
        let content = UnsafeBufferPointer(rebasing: buffer[(position - Int(number))..<position])
        return tag == .text
          ? .text(String(decoding: content, as: UTF8.self)) : .blob(Array(content))
      }
    }

    @inline(__always) fileprivate mutating func varint() -> Int64? {
      var bits: UInt64 = 0
      var shift: UInt64 = 0
      while !isAtEnd {
        let byte: UInt8 = buffer[position]
        position += 1
        bits |= UInt64(byte & 0x7f) << shift
        if byte < 0x80 { return Int64(bitPattern: bits >> 1) ^ -Int64(bits & 1) }
        shift += 7
      }
      return nil
    }
  }
}
