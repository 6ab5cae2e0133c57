// The fields of `extract` and `date_trunc`.

import SQLSyntax

enum TimeField: String {
  case year, quarter, month, week, day, hour, minute, second, millisecond, microsecond
  case epoch, dow, isodow, doy, isoyear

  private static let abbreviations: [String: TimeField] = [
    "y": .year, "yr": .year, "qtr": .quarter, "mon": .month, "w": .week, "d": .day, "h": .hour,
    "hr": .hour, "min": .minute, "s": .second, "sec": .second, "ms": .millisecond,
    "msec": .millisecond, "us": .microsecond, "usec": .microsecond,
  ]

  init(_ text: String) throws {
    let name = text.lowercased()
    let names: [String] =
      [name] + (name.hasSuffix("s") && name.count > 2 ? [String(name.dropLast())] : [])
    guard
      let field = names.lazy.compactMap({ TimeField(rawValue: $0) ?? Self.abbreviations[$0] }).first
    else {
      throw SQLFailure.unsupported("the field \"\(text)\"")
    }
    self = field
  }

  func value(in value: SQLValue, _ kind: SQLType.Kind) throws -> ExactNumber {
    let result: ExactNumber? =
      switch kind {
      case .interval: try field(of: value.interval)
      case .time:
        self == .epoch ? ExactNumber(value.integer, scale: 6) : clockField(of: value.integer)
      case .date:
        self == .epoch
          ? ExactNumber(value.integer * 86_400)
          : dateField(of: CivilTime(value.integer * Microseconds.day))
      case _ where self == .epoch: ExactNumber(value.integer, scale: 6)
      default:
        clockField(of: CivilTime(value.integer).time) ?? dateField(of: CivilTime(value.integer))
      }
    guard let result else { throw SQLFailure.unsupported("the field \(rawValue) of a \(kind)") }
    return result
  }

  private func clockField(of time: Int64) -> ExactNumber? {
    switch self {
    case .hour: ExactNumber(time / Microseconds.hour)
    case .minute: ExactNumber(time / Microseconds.minute % 60)
    case .second: ExactNumber(time % Microseconds.minute, scale: 6)
    case .millisecond: ExactNumber(time % Microseconds.minute, scale: 3)
    case .microsecond: ExactNumber(time % Microseconds.minute)
    default: nil
    }
  }

  private func dateField(of date: CivilTime) -> ExactNumber? {
    // An ISO week belongs to the year of its Thursday.
    let thursday = CivilTime((date.days - date.weekday + 3) * Microseconds.day)
    let field: Int64? =
      switch self {
      case .year: date.year
      case .quarter: (date.month + 2) / 3
      case .month: date.month
      case .week: (thursday.dayOfYear + 6) / 7
      case .day: date.day
      case .dow: (date.weekday + 1) % 7
      case .isodow: date.weekday + 1
      case .doy: date.dayOfYear
      case .isoyear: thursday.year
      default: nil
      }
    return field.map { ExactNumber($0) }
  }

  private func field(of span: TimeSpan) throws -> ExactNumber? {
    let (years, months) = Int64(span.months).quotientAndRemainder(dividingBy: 12)
    switch self {
    case .year: return ExactNumber(years)
    case .month: return ExactNumber(months)
    case .day: return ExactNumber(Int64(span.days))
    case .epoch:
      let seconds: Int64 = years * 31_557_600 + (months * 30 + Int64(span.days)) * 86_400
      return ExactNumber(seconds).adding(ExactNumber(span.time, scale: 6))
    default: return clockField(of: span.time)
    }
  }

  /// Returns the start of the year, month or other period that contains a timestamp.
  func start(of timestamp: Int64) throws -> Int64 {
    let date = CivilTime(timestamp)
    let units: [TimeField: Int64] = [
      .day: Microseconds.day, .hour: Microseconds.hour, .minute: Microseconds.minute,
      .second: Microseconds.second, .millisecond: 1_000, .microsecond: 1,
    ]
    if let unit = units[self] { return floorDivide(timestamp, unit) * unit }
    if self == .week { return (date.days - date.weekday) * Microseconds.day }
    let months: [TimeField: Int64] = [.year: 12, .quarter: 3, .month: 1]
    guard let count = months[self] else {
      throw SQLFailure.unsupported("truncating to \(rawValue)")
    }
    return CivilTime(year: date.year, month: (date.month - 1) / count * count + 1, day: 1).timestamp
  }
}
