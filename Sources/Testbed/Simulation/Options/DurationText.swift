// Parses the usual spellings of a duration: 250ms, 1h30m, "2 minutes", ISO 8601's PT1H30M, and 01:30:00.

import Histories

enum DurationText {
  enum Failure: Error {
    case overflow
    case invalid(String)
  }

  /// Other names of the units in `Quantity.durationUnits`, in the singular.
  private static let synonyms = [
    "nanosecond": "ns", "nsec": "ns", "microsecond": "us", "usec": "us", "\u{b5}s": "us",
    "\u{3bc}s": "us", "millisecond": "ms", "msec": "ms", "milli": "ms", "second": "s", "sec": "s",
    "minute": "m", "min": "m", "hour": "h", "hr": "h", "day": "d",
  ]

  /// Returns the length of a unit, or nil if the word is not a unit of time.
  static func nanoseconds(inUnit word: Substring) -> Int64? {
    // Many tools write M for a month.
    guard word != "M" else { return nil }
    let name = word.lowercased()
    let singular = name.hasSuffix("s") ? String(name.dropLast()) : name
    let unit = synonyms[name] ?? synonyms[singular] ?? name
    return Quantity.durationUnits.first { $0.0 == unit }?.1
  }

  static func parse(_ text: String) -> Result<Duration, Failure> {
    if text == "0" { return .success(.zero) }
    let malformed = Failure.invalid("expected a duration such as 250ms, found '\(text)'")
    let units = Quantity.durationUnits.map(\.0)
    let isNegative = text.hasPrefix("-")
    var rest = withUnits(text.dropFirst(isNegative || text.hasPrefix("+") ? 1 : 0))
    var total: Int64 = 0
    var previousUnit = Int64.max
    repeat {
      let number = rest.prefix { "0123456789._".contains($0) }
      rest = rest.dropFirst(number.count).drop(while: \.isWhitespace)
      let word = rest.prefix(while: \.isLetter)
      rest = rest.dropFirst(word.count).drop(while: \.isWhitespace)
      guard let (mantissa, scale, trailing) = Quantity.split(String(number)), trailing.isEmpty
      else { return .failure(number.count(where: \.isNumber) > 15 ? .overflow : malformed) }
      if word.isEmpty {
        let message = "'\(text)' needs a unit: one of \(units.joined(separator: ", "))"
        return .failure(rest.isEmpty ? .invalid(message) : malformed)
      }
      guard let unit = nanoseconds(inUnit: word) else {
        return .failure(.invalid(unknownName(String(word), "unit of time", among: units)))
      }
      guard unit < previousUnit else { return .failure(malformed) }
      guard let part = Quantity.scaled(mantissa, scale, unit), part <= .max - total else {
        return .failure(.overflow)
      }
      (total, previousUnit) = (total + part, unit)
    } while !rest.isEmpty
    return .success(Duration(nanoseconds: isNegative ? -total : total))
  }

  /// Rewrites 01:30:00 and PT1H30M with units. "1:30" stays invalid, because it may be hours or minutes.
  private static func withUnits(_ text: Substring) -> Substring {
    let clock = text.split(separator: ":", omittingEmptySubsequences: false)
    if clock.count == 3 { return "\(clock[0])h\(clock[1])m\(clock[2])s" }
    guard text.hasPrefix("P") else { return text }
    let parts = text.dropFirst().split(separator: "T", omittingEmptySubsequences: false)
    guard parts.count <= 2, parts[0].isEmpty || parts[0].hasSuffix("D") else { return text }
    return "\(parts[0])\(parts.dropFirst().joined().lowercased())"
  }
}
