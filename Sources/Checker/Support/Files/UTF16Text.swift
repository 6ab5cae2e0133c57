// Text in UTF-16 with a mark of its byte order, as PowerShell's `>` writes it.

/// A file in UTF-16.
package enum UTF16Text {
  /// The same text as UTF-8, without the mark; nil if the mark is missing or the rest is no such text.
  package static func decoded(_ file: some RandomAccessCollection<UInt8>) -> [UInt8]? {
    guard isMarked(file), file.count.isMultiple(of: 2) else { return nil }
    let bytes = Array(file)
    let high = bytes[0] == 0xFF ? 1 : 0
    let units = stride(from: 2, to: bytes.count, by: 2).map { (place: Int) -> UInt16 in
      let (upper, lower) = (bytes[place + high], bytes[place + 1 - high])
      return UInt16(upper) << 8 | UInt16(lower)
    }
    return String(validating: units, as: UTF16.self).map { Array($0.utf8) }
  }

  /// Whether a file begins as one.
  package static func isMarked(_ file: some Collection<UInt8>) -> Bool {
    file.starts(with: [0xFF, 0xFE]) || file.starts(with: [0xFE, 0xFF])
  }
}
