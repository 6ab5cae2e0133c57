// Follows the messages of PostgreSQL's protocol as they pass the proxy, and changes none. See "Frontend/Backend Protocol" in its manual.

import NIOCore

/// Finds the messages in one direction of a connection.
struct MessageScanner {
  /// Whether the next message is a client's first, which has no type byte.
  var isStartup: Bool = false
  /// The bytes to pass over before the next message.
  var skipped: Int = 0
  private var buffer: ByteBuffer = ByteBuffer()
  private var bodyOffset: Int = 0
  private var bodyLength: Int = 0

  /// The part of the last message's body that was asked for.
  var body: ByteBuffer {
    buffer.getSlice(at: buffer.readerIndex + bodyOffset, length: bodyLength) ?? ByteBuffer()
  }
  var bytesAfterMessage: Int { buffer.readableBytes - skipped }

  mutating func append(_ bytes: ByteBuffer) {
    guard buffer.readableBytes > 0 else { return buffer = bytes }
    buffer.discardReadBytes()
    buffer.writeImmutableBuffer(bytes)
  }

  /// Returns the type of the next message, once as many bytes of its body have arrived as are wanted for that type.
  mutating func next(reading wanted: (Unicode.Scalar) -> Int = { _ in 0 }) -> Unicode.Scalar? {
    let count = min(skipped, buffer.readableBytes)
    buffer.moveReaderIndex(forwardBy: count)
    skipped -= count
    let start = isStartup ? 0 : 1
    return buffer.withUnsafeReadableBytes { bytes in
      bodyOffset = start + 4
      guard bodyOffset <= bytes.count else { return nil }
      let type = Unicode.Scalar(isStartup ? 0 : bytes[0])
      let length = max(
        0, Int(bytes.loadUnaligned(fromByteOffset: start, as: UInt32.self).bigEndian) - 4)
      bodyLength = min(length, wanted(type))
      guard bodyOffset + bodyLength <= bytes.count else { return nil }
      skipped = bodyOffset + length
      return type
    }
  }
}

/// Distinguishes a sender's stream of changes, which lags, from its login and its responses to commands.
struct ReplicationPhase {
  private var scanner: MessageScanner = MessageScanner()
  private var isCopying: Bool = false

  /// Takes the sender's next bytes. The stream lasts from CopyBothResponse to CopyDone.
  mutating func isStreaming(_ bytes: ByteBuffer) -> Bool {
    var hasChanges = isCopying
    scanner.append(bytes)
    while let type = scanner.next() {
      if type == "W" || type == "c" { isCopying = type == "W" }
      hasChanges = hasChanges || isCopying && type == "d"
    }
    return hasChanges
  }
}
