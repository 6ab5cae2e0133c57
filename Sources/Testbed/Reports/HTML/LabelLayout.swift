// Places the labels of a chart's dots and lines so that they do not cover each other.

/// A greedy layout: each label takes the nearest free position around its dot.
struct LabelLayout {
  typealias Point = (x: Double, y: Double)

  private struct Box {
    let x: ClosedRange<Double>
    let y: ClosedRange<Double>

    func overlaps(_ other: Box) -> Bool { x.overlaps(other.x) && y.overlaps(other.y) }

    func distance(to point: Point) -> Double {
      max(
        x.lowerBound - point.x, point.x - x.upperBound, y.lowerBound - point.y,
        point.y - y.upperBound, 0)
    }
  }

  private let left: Double
  private let width: Double
  private let bottom: Double
  private var taken: [Box]

  /// - Parameters:
  ///   - left: The left edge that labels stay within.
  ///   - width: The right edge that labels stay within.
  ///   - bottom: The lower edge that labels stay within.
  ///   - dots: The centres of the dots that labels must not cover.
  init(left: Double = 0, width: Double, bottom: Double, dots: [(x: Double, y: Double)]) {
    (self.left, self.width, self.bottom) = (left, width, bottom)
    taken = dots.map { Box(x: ($0.x - 5)...($0.x + 5), y: ($0.y - 5)...($0.y + 5)) }
  }

  /// Keeps other labels off a text that has its own place.
  mutating func reserve(_ text: String, x: Double, y: Double, endsThere: Bool) {
    let length: Double = 6.6 * Double(text.count)
    taken.append(Box(x: endsThere ? (x - length)...x : x...(x + length), y: (y - 11)...(y + 2)))
  }

  /// Returns the start of the baseline for the label of a dot.
  mutating func place(_ label: String, x: Double, y: Double) -> (x: Double, y: Double) {
    let length = 3 + 7.4 * Double(label.count)
    let rises: [Double] = [-5, 14, -18, 27, -31, 40, -44, 53]
    let boxes = rises.flatMap { rise -> [Box] in
      [x + 7, x - 7 - length].map { Box(x: $0...($0 + length), y: (y + rise - 11)...(y + rise)) }
    }.filter { $0.x.lowerBound >= left && $0.x.upperBound <= width }
      .filter { $0.y.lowerBound >= 0 && $0.y.upperBound <= bottom }
    let free = boxes.first { !taken.contains(where: $0.overlaps) }
    guard let box = free ?? boxes.first else { return (x + 7, y - 5) }
    taken.append(box)
    return (box.x.lowerBound, box.y.upperBound)
  }

  /// Points on a line, about 8 units apart. A nil corner is a gap.
  static func samples(along corners: [Point?]) -> [Point] {
    var points: [Point] = []
    for (start, end) in zip([nil] + corners, corners) {
      guard let end else { continue }
      let start: Point = start ?? end
      let steps: Int = 1 + Int(max(abs(end.x - start.x), abs(end.y - start.y)) / 8)
      for step in 1...steps {
        let share: Double = Double(step) / Double(steps)
        let point: Point = (
          start.x + (end.x - start.x) * share, start.y + (end.y - start.y) * share
        )
        if let last = points.last, max(abs(last.x - point.x), abs(last.y - point.y)) < 4 {
          continue
        }
        points.append(point)
      }
    }
    return points
  }

  /// Returns the start of the baseline for the name of a line. It prefers room around the name, and then the line's end.
  mutating func place(_ name: String, along line: [Point], avoiding others: [Point]) -> Point? {
    let length: Double = 3 + 6.6 * Double(name.count)
    let anchors: [Point] = stride(from: line.count - 1, through: 0, by: -max(1, line.count / 12))
      .map { line[$0] }
    var best: (box: Box, score: Double)?
    for (rank, anchor) in anchors.enumerated() {
      for rise in [4.0, -5, 15, -17, 27, -29] {
        for start in [anchor.x + 6, anchor.x - 6 - length] {
          let box = Box(x: start...(start + length), y: (anchor.y + rise - 11)...(anchor.y + rise))
          guard box.x.lowerBound >= left, box.x.upperBound <= width, box.y.lowerBound >= 0,
            box.y.upperBound <= bottom, !taken.contains(where: box.overlaps)
          else { continue }
          let room: Double = others.reduce(14) { min($0, box.distance(to: $1)) }
          let coversOwn: Bool = line.contains { box.distance(to: $0) < 2 }
          let score: Double =
            room - box.distance(to: anchor) - (coversOwn ? 12 : 0) - 0.3 * Double(rank)
          if score > best?.score ?? -.infinity { best = (box, score) }
        }
      }
    }
    guard let box = best?.box else { return nil }
    taken.append(box)
    return (box.x.lowerBound, box.y.upperBound)
  }
}
