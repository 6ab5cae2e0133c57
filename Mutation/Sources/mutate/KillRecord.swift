// Tests that have killed mutants of a file are likely to kill the next (Zhang, Marinov and Khurshid, "Faster Mutation Testing
// Inspired by Test Prioritization and Reduction", 2013).

import Foundation

final class KillRecord: Sendable {
  private let lock = NSLock()
  nonisolated(unsafe) private var counts: [[String]: (tries: Double, kills: Double)] = [:]

  /// How likely a batch of tests is to kill a mutant; one in three before it has tried any of that file.
  func chance(of batch: String, against mutant: Mutant) -> Double {
    let (tries, kills) = lock.withLock { counts[[batch, mutant.file]] ?? (0, 0) }
    return (kills + 0.1) / (tries + 0.3)
  }

  func add(_ batch: String, against mutant: Mutant, hasKilled: Bool) {
    lock.withLock {
      let (tries, kills) = counts[[batch, mutant.file]] ?? (0, 0)
      counts[[batch, mutant.file]] = (tries + 1, kills + (hasKilled ? 1 : 0))
    }
  }
}
