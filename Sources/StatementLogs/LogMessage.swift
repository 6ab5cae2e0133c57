// The parts of a log line: its prefix, the statement in its message, and the bound parameters.

/// The text that `log_line_prefix` puts before a message.
struct LinePrefix {
  let bytes: [UInt8]

  init(_ bytes: [UInt8]) { self.bytes = bytes }

  /// `[%p]`, `pid=%p`, or the session ID `%c`.
  var process: String? {
    for start in bytes.indices where bytes[start] == 91 || follows("pid=", at: start) {
      let digits: ArraySlice<UInt8> = bytes[(start + 1)...].prefix { $0 &- 48 < 10 }
      guard !digits.isEmpty else { continue }
      if bytes[start] != 91 || bytes[digits.endIndex...].first.map("]-".utf8.contains) == true {
        return String(decoding: digits, as: UTF8.self)
      }
    }
    let words: [ArraySlice<UInt8>] = bytes.split { $0 &- 48 > 9 && $0 &- 97 > 5 && $0 != 46 }
    return words.first { $0.count > 9 && $0[$0.startIndex + 8] == 46 }
      .map { String(decoding: $0, as: UTF8.self) }
  }

  /// `db=%d`, or `%u@%d`.
  var database: String? {
    let start: Int? =
      bytes.indices.first { follows("db=", at: $0) || follows("database=", at: $0) }
      ?? bytes.lastIndex(of: 64)
    let name: ArraySlice<UInt8>? = start.map {
      bytes[($0 + 1)...].prefix { !" ,:[]()".utf8.contains($0) }
    }
    return name.flatMap { $0.isEmpty ? nil : String(decoding: $0, as: UTF8.self) }
  }

  /// Whether a word ends at a byte.
  private func follows(_ word: String, at end: Int) -> Bool {
    bytes[end] == 61 && bytes[...end].suffix(word.utf8.count).elementsEqual(word.utf8)
  }
}

/// A message that reports the execution of SQL.
struct LogMessage {
  let sql: String
  /// Whether it was logged after it had succeeded, by `log_min_duration_statement`.
  let hasSucceeded: Bool

  /// Returns nil for other messages, including `parse` and `bind`.
  init?(_ message: String) {
    var rest: Substring.UTF8View = message[...].utf8
    hasSucceeded = rest.starts(with: "duration: ".utf8)
    if hasSucceeded { rest = rest.dropFirst(10).drop { $0 != 32 }.dropFirst(3).drop { $0 == 32 } }
    if rest.starts(with: "statement: ".utf8) {
      rest = rest.dropFirst(11)
    } else if rest.starts(with: "execute ".utf8), !rest.starts(with: "execute fetch from ".utf8) {
      while !rest.isEmpty, !rest.starts(with: [58, 32]) { rest = rest.dropFirst() }
      rest = rest.dropFirst(2)
    } else {
      return nil
    }
    sql = String(Substring(rest))
  }

  /// Reads `Parameters: $1 = 'a', $2 = NULL`. Returns the values that are complete.
  static func parameters(in detail: String) -> [String?] {
    var rest: ArraySlice<UInt8> = Array(detail.utf8)[...]
    guard rest.dropFirst().starts(with: "arameters: ".utf8) else { return [] }
    var values: [String?] = []
    while let equals = rest.firstIndex(of: 61) {
      rest = rest[equals...].dropFirst(2)
      guard rest.popFirst() == 39 else {
        values.append(nil)
        continue
      }
      var value: [UInt8] = []
      while true {
        guard let byte = rest.popFirst() else { return values }
        if byte == 39 {
          guard rest.first == 39 else { break }
          rest.removeFirst()
        }
        value.append(byte)
      }
      values.append(String(decoding: value, as: UTF8.self))
    }
    return values
  }
}
