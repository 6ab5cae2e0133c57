// A syntax error in an input file, with its position.

/// A history file can not be read.
public struct HistoryError: Error, Sendable, Equatable, CustomStringConvertible {
  /// Counted from 1.
  public var line: Int
  /// Counted from 1, in bytes.
  public var column: Int
  /// What is wrong, in a line.
  public var message: String
  /// The function that nobody knows, if that is what is wrong: a history can be read without it.
  public package(set) var unknownFunction: String?
  /// The required field that an operation lacks, if that is the error.
  package var missingField: String?
  /// The name of the format in which the file was read, if that was a guess.
  package var assumedFormat: String?

  public init(line: Int, column: Int, message: String) {
    self.line = line
    self.column = column
    self.message = message
  }

  /// The error at a byte of a file.
  package init(_ bytes: ByteView, at offset: Int, _ message: String) {
    let before = 0..<min(offset, bytes.count)
    line = bytes.lineEnds(before) + 1
    column = offset - (bytes[before].lastIndex(of: UInt8(ascii: "\n")) ?? -1)
    self.message = message
  }

  /// The error at a byte of a file.
  package init(_ bytes: [UInt8], at offset: Int, _ message: String) {
    self = bytes.withView { HistoryError($0, at: offset, message) }
  }

  /// "3:14: message"; callers put the name of the file before it.
  public var description: String { "\(line):\(column): \(message)" }
}
