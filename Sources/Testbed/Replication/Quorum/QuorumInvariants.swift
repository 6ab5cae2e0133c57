// What must always be so of a region in a quorum system: no number and no version is ever made twice, so neither
// counter goes back.

import Simulation

extension QuorumReplica {
  /// The newest version and the newest number that it has made.
  package typealias Counters = (version: Int64, operation: Int64)

  package var invariantState: Counters { (lastMajor, lastNumber) }

  package static func brokenInvariant(from before: Counters, to now: Counters) -> String? {
    if now.version < before.version {
      return "the version counter went back from \(before.version) to \(now.version)"
    }
    if now.operation < before.operation {
      return "the operation counter went back from \(before.operation) to \(now.operation)"
    }
    return nil
  }
}
