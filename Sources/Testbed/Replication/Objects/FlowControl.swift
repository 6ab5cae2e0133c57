// Limits the log entries that a server sends before it hears an acknowledgement.

enum FlowControl {
  /// The window of a stream with default settings. It allows 45,000 writes a second at a round trip of 220 ms.
  static let window: Int64 = 10_000

  /// Returns the window of a stream whose messages have at most `batch` entries. It is 16 to 100 messages, and equals `window`
  /// for the default batch of 100.
  static func window(batch: Int) -> Int64 { Int64(batch * min(max(batch, 16), 100)) }
}
