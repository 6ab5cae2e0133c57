// A format of history files that the library does not know: a program of one's own adds it to its catalog.

/// What reads a file for `check --input NAME`.
public protocol HistoryReader: SendableMetatype {
  /// What is typed after `--input`.
  static var name: String { get }
  /// - Parameter bytes: The content of a file, unpacked.
  /// - Returns: Its operations, in the order of their calls.
  /// - Throws: Where it cannot be understood.
  static func history(of bytes: [UInt8]) throws(HistoryError) -> History
}

extension HistoryReader {
  /// Nil if the file cannot be read.
  package static func read(_ path: String) throws -> History? {
    try FileBytes.with(path) { try history(of: Array($0[0..<$0.count])) }
  }
}
