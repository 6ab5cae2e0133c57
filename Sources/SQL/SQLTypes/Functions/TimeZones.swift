// Named time zones. Their rules are those that come with Foundation.

import Foundation
import SQLSyntax

/// A zone of the IANA database, or UTC.
struct NamedZone {
  private let zone: TimeZone

  /// Abbreviations and offsets are refused, because PostgreSQL reads them by rules of its own.
  init(_ name: String) throws {
    let wanted: String = name.lowercased()
    if ["utc", "etc/utc", "gmt"].contains(wanted) {
      zone = .gmt
      return
    }
    guard name.contains("/"),
      let found = TimeZone(identifier: name)
        ?? TimeZone.knownTimeZoneIdentifiers.first(where: { $0.lowercased() == wanted })
        .flatMap(TimeZone.init(identifier:))
    else { throw SQLFailure.unsupported("the time zone \"\(name)\"") }
    zone = found
  }

  private func offset(at time: Int64) -> Int64 {
    let seconds: Int64 = floorDivide(time, Microseconds.second)
    let date: Date = Date(timeIntervalSince1970: Double(seconds))
    return Int64(zone.secondsFromGMT(for: date)) * Microseconds.second
  }

  func local(of time: Int64) throws -> Int64 {
    try CivilTime.checked(timestamp: Int128(time + offset(at: time)))
  }

  /// A local time that occurs twice is the later one. One that the clocks skip has the offset from before the change.
  func time(ofLocal local: Int64) throws -> Int64 {
    let (before, after): (Int64, Int64) = (
      offset(at: local - Microseconds.day), offset(at: local + Microseconds.day)
    )
    return try CivilTime.checked(
      timestamp: Int128(local - (offset(at: local - after) == after ? after : before)))
  }
}
