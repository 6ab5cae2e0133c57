// The designs that no other design beats on two metrics at once.

/// The Pareto front of points whose coordinates are both better when lower.
package enum ParetoFront {
  /// Returns the indices of the points that no other point dominates, in ascending order of `x`.
  ///
  /// A point dominates another if it is no worse in both coordinates and better in one. Equal points are all on the front or
  /// all off it. A nil point, or a point with an infinite coordinate, is left out.
  package static func indices(of points: [(x: Double, y: Double)?]) -> [Int] {
    let sorted = points.enumerated().compactMap {
      index, point -> (x: Double, y: Double, index: Int)? in
      guard let point, point.x.isFinite, point.y.isFinite else { return nil }
      return (point.x, point.y, index)
    }.sorted { ($0.x, $0.y, $0.index) < ($1.x, $1.y, $1.index) }
    var front: [(x: Double, y: Double, index: Int)] = []
    for point in sorted {
      if let last = front.last, point.y >= last.y, (point.x, point.y) != (last.x, last.y) {
        continue
      }
      front.append(point)
    }
    return front.map(\.index)
  }
}
