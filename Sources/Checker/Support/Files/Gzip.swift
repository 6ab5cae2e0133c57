// Decompresses gzip files (RFC 1952) with zlib, and computes their kind of checksum.

internal import CZlib

/// Compressed files.
package enum Gzip {
  /// Whether bytes begin as a gzip file.
  package static func isPacked(_ bytes: ByteView) -> Bool {
    bytes.count > 2 && bytes[0] == 0x1F && bytes[1] == 0x8B
  }

  /// Returns the contents of all members of a file, or their start if they have more than `most` bytes.
  /// - Throws: `HistoryError` if the file is truncated or damaged.
  package static func unpacked(_ bytes: ByteView, most: Int = .max) throws -> [UInt8] {
    // zlib retains the stream's address.
    let stream = UnsafeMutablePointer<z_stream>.allocate(capacity: 1)
    stream.initialize(to: z_stream())
    defer { stream.deallocate() }
    // Adding 16 to the window size selects the gzip format.
    guard
      inflateInit2_(stream, 16 + MAX_WBITS, ZLIB_VERSION, Int32(MemoryLayout<z_stream>.size))
        == Z_OK
    else { throw error("cannot be decompressed, because zlib failed to start") }
    defer { inflateEnd(stream) }
    let buffer = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: 1 << 16)
    defer { buffer.deallocate() }
    var output: [UInt8] = []
    var position = 0
    while true {
      let offered = min(bytes.count - position, 1 << 30)
      stream.pointee.next_in = UnsafeMutablePointer(
        mutating: bytes.base.baseAddress?.advanced(by: position))
      stream.pointee.avail_in = uInt(offered)
      stream.pointee.next_out = buffer.baseAddress
      stream.pointee.avail_out = uInt(buffer.count)
      let status = inflate(stream, Z_NO_FLUSH)
      position += offered - Int(stream.pointee.avail_in)
      output += buffer.prefix(buffer.count - Int(stream.pointee.avail_out))
      if output.count > most { return output }
      switch status {
      case Z_OK: continue
      case Z_STREAM_END:
        // Another member may follow, or padding.
        let rest = bytes[position..<bytes.count]
        if rest.allSatisfy({ $0 == 0 || $0 == UInt8(ascii: "\n") }) { return output }
        inflateReset(stream)
      case Z_BUF_ERROR: throw error("is truncated; copy or download it again")
      default:
        let reason = stream.pointee.msg.map { String(cString: $0) } ?? "zlib error \(status)"
        throw error("is damaged: \(reason)")
      }
    }
  }

  private static func error(_ problem: String) -> HistoryError {
    HistoryError(line: 1, column: 1, message: "this gzip file \(problem)")
  }
}

extension [UInt8] {
  /// The CRC-32 of the bytes, as eight hexadecimal digits.
  package var checksum: String {
    let sum = withUnsafeBufferPointer { crc32_z(0, $0.baseAddress, $0.count) }
    return String(String(1 << 32 + UInt64(sum), radix: 16).dropFirst())
  }
}
