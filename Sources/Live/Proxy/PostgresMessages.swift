// Follows the messages of PostgreSQL's protocol as they pass the proxy, and changes none. See "Frontend/Backend Protocol" in its manual.

import Foundation
import NIOCore

/// Finds the messages in one direction of a connection.
private struct MessageScanner {
  /// Whether the next message is a client's first, which has no type byte.
  var isStartup: Bool = false
  /// The bytes to pass over before the next message.
  var skipped: Int = 0
  private var buffer: ByteBuffer = ByteBuffer()

  mutating func append(_ bytes: ByteBuffer) {
    if buffer.readableBytes == 0 { buffer = bytes } else { buffer.writeImmutableBuffer(bytes) }
  }

  /// Returns the type of the next message, and the first four bytes of its body if it has them.
  mutating func next() -> (type: Unicode.Scalar, word: UInt32)? {
    let count = min(skipped, buffer.readableBytes)
    buffer.moveReaderIndex(forwardBy: count)
    skipped -= count
    let start = isStartup ? 0 : 1
    return buffer.withUnsafeReadableBytes { bytes in
      func word(at offset: Int) -> UInt32? {
        offset + 4 > bytes.count
          ? nil : bytes.loadUnaligned(fromByteOffset: offset, as: UInt32.self).bigEndian
      }
      guard let length = word(at: start), let first = length < 8 ? 0 : word(at: start + 4) else {
        return nil
      }
      skipped = start + max(4, Int(length))
      return (Unicode.Scalar(isStartup ? 0 : bytes[0]), first)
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
    while let (type, _) = scanner.next() {
      if type == "W" || type == "c" { isCopying = type == "W" }
      hasChanges = hasChanges || isCopying && type == "d"
    }
    return hasChanges
  }
}

/// The requests of one client connection, and the responses that reached the client. Times are the server's, in seconds since 1970.
/// Only the proxy's event loop uses it until the connection is closed.
final class ClientTrace: @unchecked Sendable {
  enum Acknowledgement {
    /// The client received the response, and the server had sent it by this time.
    case received(by: Double)
    case missed, unknown
  }

  /// The codes of SSLRequest and GSSENCRequest, which the server declines with a single byte.
  private static let encryptionRequests: [UInt32] = [80_877_103, 80_877_104]

  let followsPrimary: Bool
  let opened: Double = Date().timeIntervalSince1970
  /// The process ID of the backend.
  private(set) var process: Int32 = 0
  private var requests: MessageScanner = MessageScanner()
  private var responses: MessageScanner = MessageScanner()
  /// The start of each request, and the ReadyForQuery that ends each.
  private var starts: [Double] = []
  private var ends: [Double] = []
  private var lastCompletion: Double = 0
  private var lastType: Unicode.Scalar = "Q"

  init(followsPrimary: Bool) {
    self.followsPrimary = followsPrimary
    requests.isStartup = true
  }

  func noteRequests(in bytes: ByteBuffer) {
    requests.append(bytes)
    while let (type, word) = requests.next() {
      switch type {
      case "\0" where Self.encryptionRequests.contains(word): responses.skipped += 1
      // A password and the data of a COPY continue a request. Flush and Terminate start none.
      case "p", "d", "H", "X": break
      // The server ignores a Sync during a COPY.
      case "c", "f": if lastType == "S" { lastType = type }
      default:
        if ["\0", "Q", "S", "F"].contains(lastType) { starts.append(Date().timeIntervalSince1970) }
        requests.isStartup = false
        lastType = type
      }
    }
  }

  func noteResponses(in bytes: ByteBuffer, receivedAt date: Date) {
    responses.append(bytes)
    while let (type, word) = responses.next() {
      if type == "K" { process = Int32(truncatingIfNeeded: word) }
      if type == "Z" { ends.append(date.timeIntervalSince1970) }
      if type == "Z" || type == "C" { lastCompletion = date.timeIntervalSince1970 }
    }
  }

  /// Whether the client learned of a commit that began in a millisecond. That can be unknown if a pipeline broke.
  func acknowledgement(ofCommitAt time: Double) -> Acknowledgement {
    guard time <= lastCompletion else { return .missed }
    // Finds the last request that can have caused the commit.
    var range = starts.indices
    while range.count > 1 {
      let middle = range.lowerBound + range.count / 2
      range = starts[middle] < time + 0.001 ? middle..<range.upperBound : range.lowerBound..<middle
    }
    return range.lowerBound < ends.count ? .received(by: ends[range.lowerBound]) : .unknown
  }
}
