// Readers refer to the names of fields and functions by their place in the file, to avoid copies. A name in quotes may
// contain escapes, which are decoded here.

extension ByteView {
  /// Returns the name at a range, with its escapes decoded if it is in quotes.
  package func name(_ range: Range<Int>) -> String { unescaped(range) ?? text(range) }

  /// Returns nil for a name without escapes.
  fileprivate func unescaped(_ range: Range<Int>) -> String? {
    guard range.lowerBound > 0, self[range.lowerBound - 1] == UInt8(ascii: "\""),
      self[range].contains(UInt8(ascii: "\\"))
    else { return nil }
    var scanner = ByteScanner(self, from: range.lowerBound - 1)
    return try? scanner.string()
  }

  @usableFromInline @inline(never) func unescapedWord(_ range: Range<Int>) -> UInt64? {
    unescaped(range).map { $0.utf8.count > 8 ? 0 : $0.utf8.reduce(0) { $0 << 8 | UInt64($1) } }
  }
}

extension ByteScanner {
  /// Returns the `word` of a name after decoding its escapes.
  @inlinable @inline(__always) package func nameWord(_ range: Range<Int>) -> UInt64 {
    let word = word(range)
    // A backslash becomes a zero byte, which the subtraction detects in all eight bytes at once.
    let others = word ^ 0x5C5C_5C5C_5C5C_5C5C
    let backslashes = (others &- 0x0101_0101_0101_0101) & ~others & 0x8080_8080_8080_8080
    return word != 0 && backslashes == 0 ? word : bytes.unescapedWord(range) ?? word
  }

  /// Steps over a string and returns its range without the quotes, or nil if no string is at the cursor.
  @inlinable package mutating func quotedName() throws -> Range<Int>? {
    guard byte == UInt8(ascii: "\"") else { return nil }
    var place = position + 1
    while place < end, bytes[place] != UInt8(ascii: "\"") {
      if bytes[place] == UInt8(ascii: "\\") { return try escapedName() }
      place += 1
    }
    guard place < end else { throw fail("unterminated string") }
    defer { position = place + 1 }
    return position + 1..<place
  }

  /// The slow path of `quotedName`, which validates the escapes.
  @usableFromInline @inline(never) package mutating func escapedName() throws -> Range<Int> {
    let start = position + 1
    _ = try string()
    return start..<position - 1
  }
}
