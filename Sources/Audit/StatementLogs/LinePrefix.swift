// What a log says about a message, apart from its text: in `log_line_prefix`, or in the fields of a csvlog or a jsonlog.

/// The connection and the time of a message.
struct LinePrefix {
  /// The session ID, or else the process ID.
  var connection: String?
  var database: String?
  /// The virtual transaction ID.
  var transaction: String?
  /// The number of the message in its connection.
  var number: Int?
  /// Whether `connection` is the first of two numbers in brackets, which could also be a line number.
  private(set) var isAmbiguous: Bool = false
  private(set) var time: LogTime?
  /// The numbers that can be the process ID, those in brackets first. It is empty if the prefix names the connection.
  private(set) var unnamedNumbers: [String] = []

  init(time: String?) { self.time = time.flatMap { LogTime(in: Array($0.utf8)[...]) } }

  init(_ bytes: ArraySlice<UInt8>) {
    time = LogTime(in: bytes)
    var (process, bracketed, pair): (String?, String?, (String, Int?)?) = (nil, nil, nil)
    for index in bytes.indices {
      switch Unicode.Scalar(bytes[index]) {
      case "[":
        let digits: ArraySlice<UInt8> = bytes[(index + 1)...].prefix(while: \.isDigit)
        let rest: ArraySlice<UInt8> = bytes[digits.endIndex...]
        guard !digits.isEmpty else { break }
        if rest.first == 93 {
          bracketed = bracketed ?? digits.text
          unnamedNumbers.append(digits.text)
        }
        if rest.first == 45 {
          pair = pair ?? (digits.text, Int(rest.dropFirst().prefix(while: \.isDigit).text))
        }
      case "=":
        let value: String? = Self.word(in: bytes[(index + 1)...].drop { $0 == 34 })
        let start: Int? = bytes[..<index].lastIndex { $0 &- 97 > 25 && $0 != 95 }
        switch bytes[(start.map { $0 + 1 } ?? bytes.startIndex)..<index].text {
        case "pid", "process_id": process = process ?? value
        case "db", "database": database = value
        case "vxid", "vtid": transaction = value
        case "log_line": number = value.flatMap { Int($0) }
        default: break
        }
      case "." where connection == nil: connection = Self.session(around: index, in: bytes)
      default: break
      }
    }
    if database == nil, let at = bytes.lastIndex(of: 64) {
      database = Self.word(in: bytes[(at + 1)...])
    }
    unnamedNumbers =
      connection ?? process != nil
      ? []
      : unnamedNumbers + bytes.split(separator: 32).filter { $0.allSatisfy(\.isDigit) }.map(\.text)
    connection = connection ?? process ?? bracketed
    guard let (first, second) = pair else { return }
    // `[%p-%l]` has both. After a process ID, `[%l-1]` has the line number.
    isAmbiguous = connection == nil && second == 1
    (connection, number) =
      connection == nil
      ? (first, second) : (connection, number ?? (second == 1 ? Int(first) : second))
  }

  private static func word(in bytes: ArraySlice<UInt8>) -> String? {
    let word: ArraySlice<UInt8> = bytes.prefix { !" ,:[]()\"".utf8.contains($0) }
    return word.isEmpty ? nil : word.text
  }

  /// A session ID is eight hexadecimal digits, a dot, and the process ID in hexadecimal.
  private static func session(around dot: Int, in bytes: ArraySlice<UInt8>) -> String? {
    func isHexadecimal(_ byte: UInt8) -> Bool { byte.isDigit || byte &- 97 < 6 }
    let start: Int =
      bytes[..<dot].lastIndex { !isHexadecimal($0) }.map { $0 + 1 } ?? bytes.startIndex
    let end: Int = bytes[(dot + 1)...].prefix(while: isHexadecimal).endIndex
    let goesOn: Bool = bytes[end...].first.map { $0 &- 97 < 26 || $0 == 46 } ?? false
    return dot - start == 8 && end > dot + 1 && !goesOn ? bytes[start..<end].text : nil
  }
}

/// The time of a message, as the server has printed it.
struct LogTime {
  /// Such as `2026-12-28 19:35:50.342 +01`, without the name of a zone.
  let text: String
  /// Its digits down to milliseconds, as one number.
  private let digits: Int
  private let zone: ArraySlice<UInt8>

  /// Finds the first date and time in a text.
  init?(in bytes: ArraySlice<UInt8>) {
    let found: Int? = bytes.indices.dropLast(18).first { start in
      bytes[start + 4] == 45 && bytes[start + 10] == 32 && bytes[start + 13] == 58
        && bytes[start].isDigit
    }
    guard let start = found else { return nil }
    let fraction: ArraySlice<UInt8> = bytes[(start + 19)...].prefix { $0.isDigit || $0 == 46 }
    zone = bytes[fraction.endIndex...].dropFirst().prefix(3)
    let offset: ArraySlice<UInt8> =
      zone.first == 43 || zone.first == 45
      ? bytes[fraction.endIndex...].prefix(6).prefix { $0.isDigit || " +-".utf8.contains($0) } : []
    text = bytes[start..<fraction.endIndex].text + offset.text
    let all: [UInt8] = bytes[start..<fraction.endIndex].filter(\.isDigit) + [48, 48, 48]
    digits = all.prefix(17).reduce(0) { $0 * 10 + Int($1 - 48) }
  }

  /// Times of different zones are not compared, because the clocks go back at the end of summer time.
  func precedes(_ other: LogTime) -> Bool { digits < other.digits && zone == other.zone }
}

extension ArraySlice<UInt8> {
  var text: String { String(decoding: self, as: UTF8.self) }
}
