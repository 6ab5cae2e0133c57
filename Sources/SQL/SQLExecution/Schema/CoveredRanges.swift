// Lets a load skip the search for overlapping rows under an EXCLUDE constraint. That search looks
// at every row with the same values in the `=` columns, which makes a load quadratic.

import SQLTypes
import Support

/// The union of some ranges.
struct CoveredRanges {
  /// The rows that one constraint compares with each other.
  struct Group: Hashable {
    let table: Int
    let constraint: String
    let values: [SQLValue]
  }

  /// The sort keys of the bounds of disjoint ranges, in order.
  private var spans: [(lower: SQLValue, upper: SQLValue)] = []

  /// Adds a range, and returns whether it overlaps an earlier one.
  @discardableResult mutating func add(_ range: SQLValue) -> Bool {
    // An empty range has no bounds.
    guard var lower = range.list.first, var upper = range.list.last else { return false }
    let start: Int = spans.partition { $0.upper.compare(lower) >= 0 }
    let end: Int = spans.partition { $0.lower.compare(upper) > 0 }
    if start < end, spans[start].lower.compare(lower) < 0 { lower = spans[start].lower }
    if start < end, spans[end - 1].upper.compare(upper) > 0 { upper = spans[end - 1].upper }
    spans.replaceSubrange(start..<end, with: [(lower: lower, upper: upper)])
    return start < end
  }
}

extension SQLSession {
  /// Notes the range of a loaded row. Returns false if the row certainly conflicts with no other.
  func mayOverlap(_ row: [SQLValue], in table: Int, _ exclusion: ExclusionModel) throws -> Bool {
    guard loadedRanges != nil, let term = exclusion.overlapTerm else { return true }
    guard let range = try key(of: row, in: exclusion.terms)?[term],
      let values = try key(of: row, in: exclusion.candidates)
    else { return false }
    let group = CoveredRanges.Group(table: table, constraint: exclusion.timing.name, values: values)
    if let overlaps = loadedRanges?[group]?.add(range) { return overlaps }
    var covered: CoveredRanges = CoveredRanges()
    for known in try settledRows(of: table, matching: exclusion.candidates, values) {
      if let terms = try key(of: known.values, in: exclusion.terms) { covered.add(terms[term]) }
    }
    loadedRanges?[group] = covered
    return true
  }
}
