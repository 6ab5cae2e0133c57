// The input and output functions of the types.

import Support
import SQLSyntax

extension SQLType.Kind {
  /// Reads a value from its text.
  package func value(from text: String) throws -> SQLValue {
    if let opaque = SQLValue(opaqueText: text) { return opaque }
    switch self {
    case .unknown, .void, .text, .varchar, .opaque: return .text(text)
    case .char: return .padded(text)
    case .citext: return .caseless(text)
    case .inet, .cidr: return try NetworkAddress(text, as: self).value
    case .rangeOf(let element): return try ValueRange.value(from: text, of: element)
    case .smallint, .integer, .bigint, .numeric, .real, .double: return try number(from: text)
    case .xid8: if let id = Int64(Self.stripped(text)), id >= 0 { return .integer(id) }
    case .snapshot: return try TransactionSnapshot(text).value
    case .boolean:
      let word = Self.stripped(text).lowercased()
      func isPrefix(of words: String...) -> Bool {
        !word.isEmpty && words.contains { $0.hasPrefix(word) }
      }
      guard word != "o", isPrefix(of: "true", "yes", "on", "1", "false", "no", "off", "0") else {
        break
      }
      return .boolean(isPrefix(of: "true", "yes", "on", "1"))
    case .bytea: return .bytes(try Self.bytes(from: text))
    case .uuid: if let uuid = Self.uuid(from: text) { return .text(uuid) }
    case .json:
      _ = try JSONDocument(text)
      return .text(text)
    case .jsonb: return .document(try JSONDocument(text))
    case .date, .time, .timestamp, .timestamptz:
      return .integer(try CivilTime.parse(text, as: self))
    case .interval: return .interval(try TimeSpan(text))
    case .enumeration(let name, let labels):
      guard let index = labels.firstIndex(where: { $0.utf8.elementsEqual(text.utf8) }) else {
        throw SQLFailure("invalid input value for enum \(name): \"\(text.prefix(60))\"")
      }
      return .integer(Int64(index))
    case .array(let element):
      return .list(try Self.elements(of: text).map { try $0.map(element.value) ?? .null })
    case .record: throw SQLFailure.unsupported("the text form of a row")
    }
    throw SQLFailure.invalid(text, for: self)
  }

  /// Returns the text of a value that is not NULL.
  package func text(of value: SQLValue) throws -> String {
    if value.isOpaque { return value.identity }
    switch self {
    case .unknown, .void, .text, .varchar, .char, .citext, .uuid, .json, .snapshot, .opaque:
      return value.text
    case .inet, .cidr: return NetworkAddress(value).text(showsFullLength: self == .cidr)
    case .rangeOf(let element): return try ValueRange(value)?.text(of: element) ?? "empty"
    case .boolean: return value.isTrue ? "t" : "f"
    case .smallint, .integer, .bigint, .xid8: return String(value.integer)
    case .numeric: return value.numeric.description
    case .real, .double: return try floatText(value.float)
    case .bytea: return "\\x" + hexadecimal(value.bytes)
    case .jsonb: return value.document.text()
    case _ where category == .time && value.isInfinite:
      return value.integer > 0 ? "infinity" : "-infinity"
    case .date: return CivilTime(value.integer * Microseconds.day).dateText
    case .time: return CivilTime.clockText(value.integer)
    case .timestamp: return CivilTime(value.integer).timestampText(hasZone: false)
    case .timestamptz: return CivilTime(value.integer).timestampText(hasZone: true)
    case .interval: return value.interval.description
    case .enumeration(_, let labels): return labels[Int(value.integer)]
    case .array(let element):
      let texts = try value.list.map { $0.isNull ? "NULL" : Self.quoted(try element.text(of: $0)) }
      return "{\(texts.joined(separator: ","))}"
    case .record: throw SQLFailure.unsupported("the text form of a row")
    }
  }

  static func stripped(_ text: String) -> String {
    guard let first = text.utf8.first, let last = text.utf8.last,
      TextScanner.isSpace(first) || TextScanner.isSpace(last)
    else { return text }
    var bytes = Array(text.utf8).drop(while: TextScanner.isSpace)
    while bytes.last.map(TextScanner.isSpace) == true { bytes.removeLast() }
    return String(decoding: bytes, as: UTF8.self)
  }

  // MARK: Numbers

  private func number(from original: String) throws -> SQLValue {
    if let range, let value = Int64(original), range.contains(value) { return .integer(value) }
    let text = Self.stripped(original)
    guard let exact = try ExactNumber(text), range == nil || !text.contains(where: ".eE".contains)
    else {
      let unsigned = text.lowercased().drop(while: "+-".contains)
      let isSpecial =
        ["0x", "0o", "0b"].contains(where: unsigned.hasPrefix)
        || unsigned.first?.isNumber == true && unsigned.contains("_")
        || range == nil && ["nan", "inf", "infinity"].contains(unsigned)
      throw isSpecial
        ? SQLFailure.unsupported("the number \"\(text.prefix(60))\"")
        : .invalid(original, for: self)
    }
    return try converted(.numeric(exact), from: .numeric)
  }

  /// Returns the shortest text that reads back as the same float.
  private func floatText(_ value: Double) throws -> String {
    guard value != 0 else { return value.sign == .minus ? "-0" : "0" }
    let shortest = self == .real ? Float(abs(value)).description : abs(value).description
    let plain = try ExactNumber(shortest)?.normalized.description ?? ""
    let whole = plain.prefix { $0 != "." }
    var digits = plain.filter { $0 != "." }.drop { $0 == "0" }
    let exponent = whole == "0" ? digits.count + 1 - plain.count : whole.count - 1
    let sign = value < 0 ? "-" : ""
    if (-4..<(self == .real ? 6 : 15)).contains(exponent) { return sign + plain }
    while digits.last == "0" { digits.removeLast() }
    return "\(sign)\(digits.prefix(1))\(digits.count > 1 ? "." : "")\(digits.dropFirst())"
      + "e\(exponent < 0 ? "-" : "+")\(SQLTypes.digits(Int64(abs(exponent)), 2))"
  }

  // MARK: Bytes

  static func bytes(fromHexadecimal text: some StringProtocol) throws -> [UInt8] {
    let digits = text.utf8.filter { !TextScanner.isSpace($0) }
      .map { Character(Unicode.Scalar($0)).hexDigitValue }
    guard digits.count % 2 == 0, !digits.contains(nil) else {
      throw SQLFailure("invalid hexadecimal data")
    }
    let values: [Int] = digits.compactMap(\.self)
    return stride(from: 0, to: values.count, by: 2).map { (index: Int) -> UInt8 in
      let high: Int = values[index] << 4
      return UInt8(high | values[index + 1])
    }
  }

  private static func bytes(from text: String) throws -> [UInt8] {
    var scanner = TextScanner(text)
    if scanner.accept("\\x") { return try bytes(fromHexadecimal: scanner.take { _ in true }) }
    var bytes: [UInt8] = []
    while let byte = scanner.rest.popFirst() {
      if byte != 92 || scanner.accept("\\") {
        bytes.append(byte)
        continue
      }
      let octal = scanner.rest.prefix(3).filter { $0 &- 48 < 8 }
      guard octal.count == 3, let value = UInt8(String(decoding: octal, as: UTF8.self), radix: 8)
      else {
        throw SQLFailure.invalid(text, for: .bytea)
      }
      scanner.rest.removeFirst(3)
      bytes.append(value)
    }
    return bytes
  }

  /// A hyphen can follow any group of four digits.
  private static func uuid(from text: String) -> String? {
    guard text.utf8.withContiguousStorageIfAvailable(isInStandardForm) != true else { return text }
    var scanner = TextScanner(text)
    let hasBraces = scanner.accept("{")
    var result: [UInt8] = []
    result.reserveCapacity(36)
    for count in 1...32 {
      guard let digit = scanner.rest.popFirst(), digit &- 48 < 10 || (digit | 32) &- 97 < 6 else {
        return nil
      }
      result.append(digit | 32)
      if count % 4 == 0, count < 32, scanner.rest.first == 45 { scanner.rest.removeFirst() }
      if count % 4 == 0, (8...20).contains(count) { result.append(45) }
    }
    guard !hasBraces || scanner.accept("}"), scanner.isAtEnd else { return nil }
    return String(decoding: result, as: UTF8.self)
  }

  /// Whether a UUID is in lower case, and has its four hyphens.
  private static func isInStandardForm(_ bytes: UnsafeBufferPointer<UInt8>) -> Bool {
    bytes.count == 36
      && bytes.indices.allSatisfy { place in
        let isBetweenGroups: Bool = place == 8 || place == 13 || place == 18 || place == 23
        let byte: UInt8 = bytes[place]
        let isDigit: Bool = byte &- UInt8(ascii: "0") < 10 || byte &- UInt8(ascii: "a") < 6
        return isBetweenGroups ? byte == UInt8(ascii: "-") : isDigit
      }
  }

  // MARK: Arrays

  private static func quoted(_ element: String) -> String {
    let isPlain = !element.utf8.contains { "{},\"\\".utf8.contains($0) || TextScanner.isSpace($0) }
    if isPlain, !element.isEmpty, element.lowercased() != "null" { return element }
    let escaped = element.utf8.flatMap { $0 == 34 || $0 == 92 ? [92, $0] : [$0] }
    return "\"\(String(decoding: escaped, as: UTF8.self))\""
  }

  private static func elements(of text: String) throws -> [String?] {
    let malformed = SQLFailure("malformed array literal: \"\(text.prefix(60))\"")
    var scanner = TextScanner(stripped(text))
    if text.contains("]=") { throw SQLFailure.unsupported("an array with explicit bounds") }
    guard scanner.accept("{") else { throw malformed }
    var elements: [String?] = []
    scanner.skipSpaces()
    while !scanner.accept("}") {
      guard elements.isEmpty || scanner.accept(",") else { throw malformed }
      scanner.skipSpaces()
      if scanner.accept("{") { throw SQLFailure.unsupported("an array of several dimensions") }
      if scanner.accept("\"") {
        var bytes: [UInt8] = []
        while !scanner.accept("\"") {
          scanner.accept("\\")
          guard let byte = scanner.rest.popFirst() else { throw malformed }
          bytes.append(byte)
        }
        elements.append(String(decoding: bytes, as: UTF8.self))
        scanner.skipSpaces()
      } else {
        let word = stripped(scanner.take { !"{},\"".utf8.contains($0) })
        if word.contains("\\") {
          throw SQLFailure.unsupported("a backslash in an unquoted array element")
        }
        if word.isEmpty { throw malformed }
        elements.append(word.lowercased() == "null" ? nil : word)
      }
    }
    guard scanner.isAtEnd else { throw malformed }
    return elements
  }
}
