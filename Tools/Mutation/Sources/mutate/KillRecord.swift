// Tests that have killed mutants of a file are likely to kill the next (Zhang, Marinov and Khurshid, "Faster Mutation Testing
// Inspired by Test Prioritization and Reduction", 2013).

import Foundation

final class KillRecord: Sendable {
  private let lock = NSLock()
  nonisolated(unsafe) private var counts: [[String]: (tries: Double, kills: Double)] = [:]

  /// How likely a batch of tests is to kill a mutant. Before it has tried any of that file, as likely as it was in others.
  func chance(of batch: String, against mutant: Mutant) -> Double {
    let (here, anywhere) = lock.withLock {
      (counts[[batch, mutant.file]] ?? (0, 0), counts[[batch]] ?? (0, 0))
    }
    return (here.kills + (anywhere.kills + 1) / (anywhere.tries + 3)) / (here.tries + 1)
  }

  func add(_ batch: String, against mutant: Mutant, hasKilled: Bool) {
    lock.withLock {
      for key in [[batch, mutant.file], [batch]] {
        let (tries, kills) = counts[key] ?? (0, 0)
        counts[key] = (tries + 1, kills + (hasKilled ? 1 : 0))
      }
    }
  }
}
