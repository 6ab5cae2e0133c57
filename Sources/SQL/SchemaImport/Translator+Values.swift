// Literals, CASE and casts.

import SQLSyntax

extension Translator {
  func conditional(_ operands: [SQL], hasSubject: Bool) -> SQL {
    let results = stride(from: hasSubject ? 2 : 1, to: operands.count, by: 2).map {
      operands[$0].category
    }
    let category: Category = results.reduce(.unknown) {
      $0 == .unknown || $1 == .fraction ? $1 : $0
    }
    return SQL(.choice(hasSubject: hasSubject), operands, category)
  }

  func blob(hex: Substring) throws -> SQL {
    let isHex = hex.allSatisfy { $0.isASCII && $0.isHexDigit }
    guard isHex, hex.utf8.count.isMultiple(of: 2) else {
      throw Unsupported("The hexadecimal literal is not valid.")
    }
    return SQL(.blob(String(hex)), [], .blob)
  }

  /// Returns a constant array in PostgreSQL's text form.
  func array(_ elements: [SQL]) throws -> SQL {
    let items = try elements.map { element in
      if let truth = element.truth { return truth ? "t" : "f" }
      guard let string = element.string, element.category != .array else {
        if element.syntax.isNull { return "NULL" }
        if Double(element.digits) != nil { return element.digits }
        throw Unsupported("Only flat arrays of constants are translated.")
      }
      let isPlain = !string.isEmpty && string.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" }
      if isPlain, string.lowercased() != "null" { return string }
      let escaped = string.unicodeScalars.map { $0 == "\"" || $0 == "\\" ? "\\\($0)" : "\($0)" }
      return "\"" + escaped.joined() + "\""
    }
    var result = try SQL(string: "{\(items.joined(separator: ","))}").typed(.array)
    result.elements = elements
    return result
  }

  func cast(_ value: SQL, to type: ColumnType) throws -> SQL {
    let target = type.category
    if value.syntax.isNull { return value }
    if let string = value.string { return try cast(literal: string, value, to: target) }
    switch (value.category, target) {
    case (target, _), (.uuid, .text), (.text, .uuid), (.boolean, .integer), (.integer, .fraction),
      (.text, .json), (.json, .text), (.timestamp, .text), (.date, .text):
      return value.typed(target)
    case (.integer, .text), (.unknown, .text):
      return value.cast(to: "TEXT", .text)
    case (.fraction, .integer), (.unknown, .integer):
      return SQL(call: "round", [value]).cast(to: "INTEGER", .integer)
    case (.text, .integer): return value.cast(to: "INTEGER", .integer)
    case (.text, .fraction), (.unknown, .fraction):
      return value.cast(to: "REAL", .fraction)
    case (.integer, .boolean): return SQL(value, "<>", SQL(.number("0")), .boolean)
    case (.timestamp, .date) where value.isNow:
      return try call("current_date", [])
    case (.timestamp, .date): return SQL(call: "date", [value], .date)
    case (.date, .timestamp): return SQL(call: "datetime", [value], .timestamp)
    default: throw Unsupported("The cast to \(type.name) has no SQLite equivalent.")
    }
  }

  private func cast(literal string: String, _ value: SQL, to target: Category) throws -> SQL {
    switch target {
    case .boolean:
      let word = string.lowercased()
      if ["t", "true", "y", "yes", "on", "1"].contains(word) { return SQL(truth: true) }
      if ["f", "false", "n", "no", "off", "0"].contains(word) { return SQL(truth: false) }
      throw Unsupported("'\(string)' is not a Boolean value.")
    case .integer, .fraction:
      guard Double(string) != nil, string.allSatisfy("0123456789.eE+-".contains) else {
        throw Unsupported("SQLite has no number '\(string)'.")
      }
      return SQL(.number(string), [], target)
    case .blob where string.hasPrefix("\\x"): return try blob(hex: string.dropFirst(2))
    case .blob: return value.cast(to: "BLOB", .blob)
    case .timestamp where string == "now": return try call("now", [])
    case .date where string == "now": return try call("current_date", [])
    default: return value.typed(target)
    }
  }

  /// Translates the current time plus or minus an interval of one unit, such as '7 days'.
  /// Months are left out, because SQLite treats the end of a month differently.
  func shiftedClock(_ sign: String, by interval: String) throws -> SQL {
    let words = interval.lowercased().split(separator: " ")
    let units = ["second", "minute", "hour", "day"].flatMap { [$0, $0 + "s"] }
    let isCount = words.count == 2 && UInt32(words[0]) != nil && units.contains(String(words[1]))
    guard isCount || interval.wholeMatch(of: /[01][0-9]:[0-5][0-9]:[0-5][0-9]/) != nil,
      interval.first?.isNumber == true
    else { throw Unsupported("The interval '\(interval)' has no SQLite equivalent.") }
    let shift = try SQL(string: sign + words.joined(separator: " "))
    return SQL(call: "datetime", [SQL(call: "current_timestamp", []), shift], .timestamp)
  }

  /// The simulated clock is in UTC, so only a conversion to UTC is translated.
  func inZone(_ zone: SQL, _ value: SQL) throws -> SQL {
    guard zone.string?.lowercased() == "utc" else { throw Unsupported("SQLite has no time zones.") }
    return value
  }
}

extension SQL {
  /// The elements of an ARRAY constructor, or of a literal such as '{a,b}' without quoting.
  var arrayElements: [SQL]? {
    if let elements { return elements }
    guard let string, string.count >= 2, string.first == "{", string.last == "}" else { return nil }
    let items = string.dropFirst().dropLast().split(separator: ",")
    guard items.allSatisfy({ $0 != "NULL" && !$0.contains(where: "\"\\{} ".contains) }) else {
      return nil
    }
    return try? items.map { try SQL(string: String($0)) }
  }
}
