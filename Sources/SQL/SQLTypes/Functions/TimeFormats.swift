// The formats of `to_char`, `to_date` and `to_timestamp`.

import SQLSyntax

extension CivilTime {
  private static let monthNames: [String] = [
    "January", "February", "March", "April", "May", "June", "July", "August", "September",
    "October", "November", "December",
  ]
  private static let dayNames: [String] = [
    "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday", "Sunday",
  ]

  /// Reads a text in which each field has its full width, and each separator is that of the format.
  init(_ text: String, format: String) throws {
    let refusal = SQLFailure.unsupported("reading \"\(text.prefix(60))\" as \"\(format)\"")
    var (input, pattern) = (TextScanner(text), TextScanner(format.uppercased()))
    var fields: [String: Int64] = [:]
    while !pattern.isAtEnd {
      if let name = ["YYYY", "MM", "DD", "HH24", "MI", "SS"].first(where: { pattern.accept($0) }) {
        let width: Int = name == "YYYY" ? 4 : 2
        var field = TextScanner(String(decoding: input.rest.prefix(width), as: UTF8.self))
        guard fields[name] == nil, let value = field.number(digits: width...width) else {
          throw refusal
        }
        (fields[name], input.rest) = (value, input.rest.dropFirst(width))
      } else if let mark = ["-", "/", ".", ":", " "].first(where: { pattern.accept($0) }),
        input.accept(mark)
      {
        continue
      } else {
        throw refusal
      }
    }
    let date: [Int64] = [fields["YYYY"] ?? 0, fields["MM"] ?? 1, fields["DD"] ?? 1]
    let clock: [Int64] = ["HH24", "MI", "SS"].map { fields[$0] ?? 0 }
    guard input.isAtEnd, !date.contains(0) else { throw refusal }
    guard clock[0] < 24, clock[1] < 60, clock[2] < 60 else {
      throw SQLFailure("date/time field value out of range")
    }
    self = try CivilTime(year: date[0], month: date[1], day: date[2]).validated()
    time = ((clock[0] * 60 + clock[1]) * 60 + clock[2]) * Microseconds.second
  }

  /// The function `to_char`, with its numeric patterns, `Mon` and `AM`.
  func formatted(_ format: String) throws -> String {
    let seconds = time / Microseconds.second
    let thursday = CivilTime((days - weekday + 3) * Microseconds.day)
    let names: KeyValuePairs<String, String> = [
      "Month": Self.monthNames[Int(month) - 1], "Day": Self.dayNames[Int(weekday)],
      "Mon": String(Self.monthNames[Int(month) - 1].prefix(3)),
      "Dy": String(Self.dayNames[Int(weekday)].prefix(3)),
    ]
    // A pattern comes before its own prefixes. Nil marks one that is not supported.
    let patterns: KeyValuePairs<String, String?> = [
      "IYYY": digits(thursday.year, 4), "IW": digits((thursday.dayOfYear + 6) / 7, 2),
      "YYYY": digits(year, 4), "YYY": nil, "YY": digits(year % 100, 2), "MM": digits(month, 2),
      "DDD": digits(dayOfYear, 3), "DD": digits(day, 2), "HH24": digits(seconds / 3_600, 2),
      "HH12": digits((seconds / 3_600 + 11) % 12 + 1, 2), "MI": digits(seconds / 60 % 60, 2),
      "SSSS": nil,
      "SS": digits(seconds % 60, 2), "MS": digits(time / 1_000 % 1_000, 3),
      "US": digits(time % Microseconds.second, 6), "Q": digits((month + 2) / 3, 1),
    ]
    var (scanner, result) = (TextScanner(format), "")
    while !scanner.isAtEnd {
      let isCompact: Bool = scanner.accept("FM")
      let upper = scanner.rest.prefix(5).map { $0 &- 97 < 26 ? $0 - 32 : $0 }
      let before = scanner.rest.count
      if let pattern = patterns.first(where: { upper.starts(with: $0.key.utf8) }),
        let text = pattern.value, !isCompact || !["MS", "US"].contains(pattern.key),
        scanner.accept(pattern.key) || scanner.accept(pattern.key.lowercased())
      {
        result += isCompact ? Int(text).map(String.init) ?? text : text
      } else if let name = names.first(where: { upper.starts(with: $0.key.uppercased().utf8) }),
        scanner.accept(name.key)
      {
        let isPadded: Bool = !isCompact && (name.key == "Month" || name.key == "Day")
        result += name.value + String(repeating: " ", count: isPadded ? 9 - name.value.count : 0)
      } else if scanner.accept("AM") || scanner.accept("PM") {
        result += seconds < 43_200 ? "AM" : "PM"
      } else if scanner.accept("\"") {
        result += scanner.take { $0 != 34 && $0 != 92 }
        scanner.accept("\"")
      } else {
        result += scanner.take { ($0 | 32) &- 97 >= 26 && $0 != 34 && $0 != 92 }
      }
      if scanner.rest.count == before {
        throw SQLFailure.unsupported("the format \"\(format)\" of to_char")
      }
    }
    return result
  }
}
