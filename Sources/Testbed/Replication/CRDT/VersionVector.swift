// A causal past, as the number of included updates of each region (Parker et al., "Detection of Mutual Inconsistency in
// Distributed Systems").
//
// Version vectors are only partially ordered, so they are not `Comparable`. A missing component is zero.

import Simulation

/// For each region, how many of its operations are included: always its first ones, without gaps.
package struct VersionVector: Sendable, Hashable, Codable {
  /// By region, without zeros at the end, so that equal vectors have equal arrays and hashes.
  private var counts: [Int64] = []

  /// Creates an empty vector.
  package init() {}

  /// Creates a vector from one count for each region.
  package init(_ counts: some Sequence<Int64>) {
    self.counts = Array(counts)
    trim()
  }

  /// Creates a vector from the result of `components`.
  init(_ row: Row) {
    counts = row.withIntegers(Array.init)
    trim()
  }

  /// How many operations of a region are included.
  package subscript(region: Region.ID) -> Int64 {
    get { region.index < counts.count ? counts[region.index] : 0 }
    set {
      while counts.count <= region.index { counts.append(0) }
      counts[region.index] = newValue
      trim()
    }
  }

  /// Whether an operation is included.
  package func includes(_ sequence: Int64, of origin: Region.ID) -> Bool {
    sequence <= self[origin]
  }

  /// Whether this vector includes every update of `other`.
  package func includes(_ other: VersionVector) -> Bool {
    // Without zeros at the end, a longer vector has something that a shorter one lacks.
    guard other.counts.count <= counts.count else { return false }
    return other.counts.indices.allSatisfy { other.counts[$0] <= counts[$0] }
  }

  /// Takes the union with `other`.
  package mutating func merge(_ other: VersionVector) {
    while counts.count < other.counts.count { counts.append(0) }
    for place in other.counts.indices { counts[place] = max(counts[place], other.counts[place]) }
  }

  /// Takes the intersection with `other`.
  package mutating func meet(_ other: VersionVector) {
    counts = zip(counts, other.counts).map { min($0, $1) }
    trim()
  }

  /// Returns the counts of the first `regions` regions.
  package func components(_ regions: Int) -> Row {
    Row((0..<regions).lazy.map { $0 < counts.count ? counts[$0] : 0 })
  }

  private mutating func trim() {
    while counts.last == 0 { counts.removeLast() }
  }
}
