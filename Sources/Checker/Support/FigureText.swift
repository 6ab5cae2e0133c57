// Numbers for people: one way to write each, whatever prints them.

/// A number with a fixed count of decimals.
package func fixed(_ value: Double, _ decimals: Int) -> String {
  guard value.isFinite, abs(value) < 9e12 else { return value > 0 ? "infinite" : "unknown" }
  var scale = 1.0
  for _ in 0..<decimals { scale *= 10 }
  let rounded = Int64((value * scale).rounded())
  let whole = (rounded < 0 ? "-" : "") + String(abs(rounded) / Int64(scale))
  guard decimals > 0 else { return whole }
  let fraction = String(abs(rounded) % Int64(scale))
  return whole + "." + String(repeating: "0", count: decimals - fraction.count) + fraction
}

/// 1,234,567.
package func grouped(_ value: Int) -> String {
  var digits = String(abs(value))
  var groups: [String] = []
  while digits.count > 3 {
    groups.insert(String(digits.suffix(3)), at: 0)
    digits.removeLast(3)
  }
  return (value < 0 ? "-" : "") + ([digits] + groups).joined(separator: ",")
}

/// A share: "99.95 %". Only all of it is 100 %: what is missing from many nines is shown, too.
package func percentText(_ share: Double) -> String {
  let decimals = (2...6).first { share >= 1 || !fixed(share * 100, $0).hasPrefix("100") }
  return fixed(share * 100, decimals ?? 6) + " %"
}

/// A time of so many seconds, three digits in the unit that suits it: "183 us", "12.3 ms", "4.29 s", "12.5 min".
package func timeText(_ seconds: Double) -> String {
  guard seconds.isFinite else { return "never" }
  let size = abs(seconds)
  func digits(_ value: Double) -> String {
    fixed(value, abs(value) < 9.995 ? 2 : abs(value) < 99.95 ? 1 : 0)
  }
  if size == 0 { return "0 s" }
  if size < 0.000_999_5 { return digits(seconds * 1e6) + " us" }
  if size < 0.999_5 { return digits(seconds * 1e3) + " ms" }
  if size < 120 { return digits(seconds) + " s" }
  if size < 7_200 { return digits(seconds / 60) + " min" }
  return digits(seconds / 3_600) + " h"
}
