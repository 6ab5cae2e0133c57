// The statement in a message of the log, and its bound parameters.

import Support

/// A message that reports the execution of SQL.
struct LogMessage {
  enum Source: Equatable {
    /// `log_statement`, before the statement runs.
    case statement
    /// `log_min_duration_statement`, after it has succeeded.
    case duration(milliseconds: Double)
    /// pgAudit, with the numbers of the statement and of the one that it runs, and the class.
    case audit(number: String, isNested: Bool, class: String)
  }

  let sql: String
  private(set) var source: Source = .statement
  /// Whether it was sent by the extended protocol, in which several statements can share a transaction without `BEGIN`.
  private(set) var isExtended: Bool = false
  /// pgAudit has them in the message itself.
  private var ownParameters: [String?]?

  /// Returns nil for other messages, including `parse` and `bind`.
  init?(_ message: String) {
    var rest: Substring.UTF8View = message[...].utf8
    if rest.starts(with: "AUDIT: SESSION,".utf8) {
      guard let fields = CSVRecords.verbatimCells(of: message), fields.count >= 9,
        let text = fields[7]
      else { return nil }
      source = .audit(number: fields[1] ?? "", isNested: fields[2] != "1", class: fields[3] ?? "")
      let values = fields[8].map { CSVRecords.verbatimCells(of: $0) ?? [] } ?? [nil]
      let isLogged: Bool = !["<none>", "<not logged>", "<long param suppressed>"].contains(
        where: values.contains)
      (sql, ownParameters) = (text, isLogged ? values.map { $0 == "<null>" ? nil : $0 } : [])
      return
    }
    if rest.starts(with: "duration: ".utf8) {
      let number: Substring.UTF8View = rest.dropFirst(10).prefix { $0 != 32 }
      source = .duration(milliseconds: Double(Substring(number)) ?? 0)
      rest = rest[number.endIndex...].dropFirst(3).drop { $0 == 32 }
    }
    if rest.starts(with: "statement: ".utf8) {
      rest = rest.dropFirst(11)
    } else if rest.starts(with: "execute ".utf8), !rest.starts(with: "execute fetch from ".utf8) {
      while !rest.isEmpty, !rest.starts(with: [58, 32]) { rest = rest.dropFirst() }
      guard !rest.isEmpty else { return nil }
      (rest, isExtended) = (rest.dropFirst(2), true)
    } else {
      return nil
    }
    sql = String(Substring(rest))
  }

  /// Returns why a message that has no statement could stand for one.
  static func doubt(about message: String) -> LineFate? {
    let starts: [String] = ["statement: ", "execute ", "AUDIT: ", "duration: "]
    if message.hasPrefix("fastpath function call") {
      return .gap("a fast-path function call", "large objects are not modeled")
    }
    guard !message.hasPrefix("execute fetch from "), !message.hasPrefix("AUDIT: OBJECT,") else {
      return nil
    }
    if starts.contains(where: { $0.hasPrefix(message) })
      || starts.dropLast().contains(where: message.hasPrefix)
    {
      return .gap("a message that is cut off", "its statement cannot be read")
    }
    let word: String = String(message.drop { $0 != ":" }.dropFirst(2).prefix(7)).lowercased()
    let isSQL: Bool = ["select ", "insert ", "update ", "delete "].contains(word)
    return isSQL && !message.hasPrefix("duration: ")
      ? .gap(
        "a statement in an unknown form", "if the log is not in English, set lc_messages = 'C'")
      : nil
  }

  static func hasParameters(_ detail: String) -> Bool {
    detail.utf8.dropFirst().starts(with: "arameters: ".utf8)
  }

  static func takesParameters(_ message: String) -> Bool {
    message.hasPrefix("execute ") || message.hasPrefix("duration: ")
  }

  /// Reads `Parameters: $1 = 'a', $2 = NULL`. Returns the values that are complete.
  func parameters(in detail: String?) -> [String?] {
    guard ownParameters == nil, let detail, Self.hasParameters(detail) else {
      return ownParameters ?? []
    }
    var (rest, values): (ArraySlice<UInt8>, [String?]) = (Array(detail.utf8)[...], [])
    while let equals = rest.firstIndex(of: 61) {
      rest = rest[equals...].dropFirst(2)
      if rest.starts(with: "NULL".utf8) {
        values.append(nil)
        continue
      }
      guard rest.popFirst() == 39 else { break }
      var value: [UInt8] = []
      while true {
        guard let byte = rest.popFirst() else { return values }
        if byte == 39 {
          guard rest.first == 39 else { break }
          rest.removeFirst()
        }
        value.append(byte)
      }
      values.append(value[...].text)
    }
    return values
  }
}
