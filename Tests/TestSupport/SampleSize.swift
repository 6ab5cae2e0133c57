// The sizes of tests: small for `make test`, and full for `make test-all`.

import Foundation
import Testing

/// Chooses how many seeds, histories or cases a test tries.
package enum SampleSize {
  /// Whether `SPLITBRAIN_SAMPLES=full` is set.
  package static let isFull = ProcessInfo.processInfo.environment["SPLITBRAIN_SAMPLES"] == "full"

  /// Returns the size for this run of the tests.
  package static func of<Size>(quick: Size, full: Size) -> Size { isFull ? full : quick }

  /// Returns evenly spaced cases of a parameterized test. A full run has all of them by default. At least one remains.
  package static func cases<Case>(
    oneIn quickStep: Int, fullOneIn fullStep: Int = 1, of all: some Sequence<Case>
  ) -> [Case] {
    let (all, step) = (Array(all), of(quick: quickStep, full: fullStep))
    guard !all.isEmpty else { return all }
    return stride(from: min(step, all.count) / 2, to: all.count, by: step).map { all[$0] }
  }
}

extension Trait where Self == ConditionTrait {
  /// Marks a test that takes seconds without optimization, and has no sample that could be smaller.
  package static var slow: Self { .enabled(if: SampleSize.isFull, "`make test-all` runs it") }
}
