// Brute force judges eight operations with values from 1 to 9. Tables that grow, more than 64 sessions and numbers at the ends of
// their range come only with histories made of those.

import Checking
import TestSupport
import Testing

@testable import Histories

@Suite struct ScaleTests {
  /// Sixty objects that are right, at once or one after the other; then one among them that is wrong.
  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 2, of: Twin.chosen))
  func oneViolationAmongManyObjects(twin: Twin) throws {
    var (right, wrong): ([History], [History]) = ([], [])
    var facts: Facts?
    try twin.forEach(150, seed: 111) { sample, verdict, _ in
      facts = facts ?? sample.facts
      guard sample.facts == facts else { return }
      if verdict.validity == .holds { right.append(sample.history) }
      if verdict.validity == .violated { wrong.append(sample.history) }
    }
    guard let facts, !right.isEmpty else { return }
    let culprits: [History?] = [nil, nil] + wrong.prefix(Twins.part(6)).map(Optional.some)
    for (round, culprit) in culprits.enumerated() {
      var parts = (0..<60).map { right[($0 + round) % right.count] }
      if let culprit { parts[(round * 29 + 1) % 60] = culprit }
      let apart = round % 2 == 0 ? 3 : 1_000
      for place in parts.indices {
        let (key, process, time) = (Key(place * 2_000), Int32(place * 1_000), Int64(place * apart))
        parts[place] = parts[place].renamed(
          Renaming(key: { $0 + key }, process: { $0 + process }, time: { $0 + time }))
      }
      let verdict = twin.judge(.together(parts), facts, Budget(steps: 1_000_000))
      try #require(
        verdict.validity == (culprit == nil ? .holds : .violated), "round \(round): \(verdict)")
    }
  }

  /// What `check` does without options, on histories of every kind: it comes to an end, and names do not matter.
  @Test(arguments: SampleSize.cases(oneIn: 12, of: Twin.chosen))
  func asWhateverItIsTakenFor(twin: Twin) throws {
    func judged(_ history: History) -> [Validity] {
      let workload = WorkloadGuess(history).workload
      return HistoryVerdict(history, workload, models: workload.models, Facts(), Budget()).verdicts
        .map(\.validity)
    }
    try twin.forEach(Twins.part(6), seed: 123) { sample, _, _ in
      let other = sample.history.renamed(Renaming(key: { Key.max - $0 }, process: { 9_000 - $0 }))
      try #require(judged(sample.history.renamed(Renaming())) == judged(other), "\(other.picture)")
    }
  }

  @Test(arguments: SampleSize.cases(oneIn: 3, of: Twin.chosen))
  func zeroAndTheEndsOfRanges(twin: Twin) throws {
    let values: [(Int64) -> Int64] =
      twin.exceptions.contains(.values)
      ? [{ $0 << 40 }]
      : [{ $0 - 1 }, { 2 - $0 }, { $0 << 32 }, { ($0 % 2 == 0 ? -1 : 1) << 62 + $0 }]
    try twin.forEach(Twins.part(40), seed: 112) { sample, verdict, _ in
      guard verdict.validity != .unknown else { return }
      for (place, change) in values.enumerated() {
        let value = { (id: ValueID) in
          id.code < History.lowestPlainValue ? id : ValueID(change(id.code))
        }
        let names = Renaming(
          key: { place % 2 == 0 ? Key.max - $0 : $0 << 16 }, value: value,
          process: { [Int32.max, -1, 1, Int32.max][place] - $0 },
          time: { $0 + (place % 2 == 0 ? 1 << 62 : -10) })
        let history = sample.history.renamed(names)
        let other = twin.judge(history, twin.renamed(sample.facts, value))
        try #require(
          other.validity == verdict.validity, "\(other)\nnot \(verdict)\n\(history.picture)")
      }
    }
  }
}
