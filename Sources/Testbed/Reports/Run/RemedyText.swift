// Words the fix for a design's lost writes or broken rules.

import Analysis
import Experiments
import ScenarioFile
import Support

extension Remedy {
  /// The arguments to add to the replay command of the harmed run, and their cost.
  func lines(after harmed: Run) -> [String] {
    // Other variants may not know these options, and the file may expect the harm.
    let variant = harmed.variant.map { ["--variant", $0] } ?? []
    let expects =
      run.verdict == .holds && (rules == nil || harmed.statedChecks.isEmpty) ? [] : ["expect={}"]
    let fix = "Fix: " + ReplayLine.joined(variant + (changes + expects).flatMap { ["--set", $0] })
    return [fix, effect]
  }

  /// What the run with the fix showed.
  var effect: String {
    guard let rules else { return effectOnWrites }
    let test = rules.isSearched ? ", and a search found no conflict" : " on this seed"
    guard let rest = stillBroken else { return "With the fix every rule held\(test). \(costs)" }
    return "With the fix the invariants held\(test), \(rest). \(costs)"
  }

  private var stillBroken: String? {
    DesignScore(run).harms.compactMap(\.rule).first.map { "but \"\($0)\" is still broken" }
  }

  /// The fixes of several designs. Those that one of the file's own designs fixes share a sentence.
  static func lines(for designs: [(run: Run, remedy: Remedy)]) -> [String] {
    let named = designs.compactMap(\.remedy.rules?.design).distinct.compactMap { name -> String? in
      let fixed = designs.filter { $0.remedy.rules?.design == name }
      return fixed.first.map {
        "Fix for \(Phrase.list(fixed.map(\.run.designName))): the design \"\(name)\". \($0.remedy.costs)"
      }
    }
    return named + designs.filter { $0.remedy.rules?.design == nil }.flatMap { $1.lines(after: $0) }
  }

  private var effectOnWrites: String {
    let metrics = [("availability", Measure.availability), ("write p99", .writeP99)].compactMap {
      title, measure in
      run.measures.amount(of: measure).map { "\(title) \(measure.text($0))" }
    }
    let rule = [stillBroken].compactMap(\.self)
    return "With the fix: " + (["no lost writes"] + metrics + rule).joined(separator: ", ") + "."
  }

  /// The latency and the share of served calls of each transaction.
  private var costs: String {
    let costs = (run.sql?.transactions ?? []).compactMap { count in
      count.availability.map { share in
        "\(count.name.oneLine) \(count.p99.map(timeText) ?? "-"), \(fixed(share * 100, share > 0.99 && share < 1 ? 2 : 0)) %"
      }
    }
    return "Its p99, and the share of its calls that it served: \(costs.joined(separator: "; "))."
  }
}
