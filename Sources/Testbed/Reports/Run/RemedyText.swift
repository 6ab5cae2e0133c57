// Words the fix for a design's lost writes.

import Analysis
import Experiments
import ScenarioFile

extension Remedy {
  /// The arguments to add to the replay command of the run that lost writes, and their cost.
  func lines(after harmed: Run) -> [String] {
    // Other variants may not know these options, and the file may expect the loss.
    let variant = harmed.variant.map { ["--variant", $0] } ?? []
    let expects = run.verdict == .holds ? [] : ["expect={}"]
    let metrics = [("availability", Measure.availability), ("write p99", .writeP99)].compactMap {
      title, measure in
      run.measures.amount(of: measure).map { "\(title) \(measure.text($0))" }
    }
    let rule = DesignScore(run).harms.compactMap(\.rule).prefix(1).map {
      "but \"\($0)\" is still broken"
    }
    return [
      "Fix: " + ReplayLine.joined(variant + (changes + expects).flatMap { ["--set", $0] }),
      "With the fix: " + (["no lost writes"] + metrics + rule).joined(separator: ", ") + ".",
    ]
  }
}
