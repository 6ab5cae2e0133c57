// Where values stand on the vertical axis of a chart, and which of them are written there.

/// An axis from bottom to top.
struct ChartScale {
  /// Ascending; the first is the bottom, the last the top.
  let ticks: [Double]
  private let isLogarithmic: Bool

  /// Whole decades around what there is.
  ///
  /// - Parameter least: Above 0.
  init(decadesFrom least: Double, to most: Double) {
    var low = 1.0
    while low * 10 <= least { low *= 10 }
    while low > least { low /= 10 }
    var ticks = [low, low * 10]
    while ticks[ticks.count - 1] < most { ticks.append(ticks[ticks.count - 1] * 10) }
    self.ticks = ticks
    isLogarithmic = true
  }

  /// From zero in some steps of 1, 2 or 5 times a power of ten.
  init(fromZeroTo most: Double) {
    var power = 1e-9
    while power * 50 < most { power *= 10 }
    let step = [1, 2, 5].map { $0 * power }.first { $0 * 5 >= most } ?? power * 10
    var ticks = [0, step]
    while ticks[ticks.count - 1] < most { ticks.append(Double(ticks.count) * step) }
    self.ticks = ticks
    isLogarithmic = false
  }

  /// Round steps from the least to the greatest of some values.
  init(around values: [Double]) {
    let low = values.min() ?? 0
    let high = values.max() ?? 0
    let step = ChartScale(fromZeroTo: max(high > low ? high - low : 5, abs(high) * 1e-9)).ticks[1]
    let margin = high > low ? 0.0 : 1
    ticks = stride(
      from: (low / step).rounded(.down) - margin, through: (high / step).rounded(.up) + margin,
      by: 1
    ).map { $0 * step }
    isLogarithmic = false
  }

  /// A scale with the given ticks, in ascending order.
  ///
  /// The last tick can be infinite, and the first tick of a logarithmic scale can be 0. Those two are set apart at the ends
  /// of the axis. At least two other ticks are needed.
  init(ticks: [Double], isLogarithmic: Bool) {
    self.ticks = ticks
    self.isLogarithmic = isLogarithmic
  }

  /// 0 at the bottom, 1 at the top.
  func share(_ value: Double) -> Double {
    let hasZero = isLogarithmic && ticks[0] == 0
    let hasInfinity = ticks[ticks.count - 1] == .infinity
    if hasZero, value <= 0 { return 0 }
    if value == .infinity { return 1 }
    let (low, high) = (ticks[hasZero ? 1 : 0], ticks[ticks.count - (hasInfinity ? 2 : 1)])
    let inside = min(max(value, low), high)
    let share =
      isLogarithmic
      ? Self.log10(inside / low) / Self.log10(high / low) : (inside - low) / (high - low)
    let (start, end) = (hasZero ? 0.12 : 0, hasInfinity ? 0.86 : 1)
    return start + share * (end - start)
  }

  /// By halving: the C library's last bit differs between machines, and pages of equal runs are equal.
  private static func log10(_ value: Double) -> Double {
    guard value > 0 else { return 0 }
    var (rest, whole) = (value, 0.0)
    while rest >= 10 { (rest, whole) = (rest / 10, whole + 1) }
    while rest < 1 { (rest, whole) = (rest * 10, whole - 1) }
    var (bit, fraction) = (0.5, 0.0)
    for _ in 0..<20 {
      rest *= rest
      if rest >= 10 { (rest, fraction) = (rest / 10, fraction + bit) }
      bit /= 2
    }
    return whole + fraction
  }
}
