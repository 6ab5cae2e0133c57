// Words the fix for a design's lost writes or broken rules. Its row in the scorecard has its price.

import Analysis
import Experiments
import ScenarioFile
import Support

extension Remedy {
  /// The run that gets a row below the harmed design. Nil if the file has the fixed design itself.
  var row: Run? { rules?.design == nil ? run : nil }

  /// The arguments to add to the replay command of the harmed run, and how the fix was tested.
  func lines(after harmed: Run) -> [String] {
    // Other variants may not know these options, and the file may expect the harm.
    let variant = harmed.variant.map { ["--variant", $0] } ?? []
    let expects =
      run.verdict == .holds && (rules == nil || harmed.statedChecks.isEmpty) ? [] : ["expect={}"]
    let fix = "Fix: " + ReplayLine.joined(variant + (changes + expects).flatMap { ["--set", $0] })
    return [fix] + (rules == nil ? [] : [effect])
  }

  /// What the run with the fix showed, and its price, for a page that has no row for the fix.
  var summary: String {
    let metrics: [String] = [("availability", Measure.availability), ("write p99", .writeP99)]
      .compactMap { title, measure in
        run.measures.amount(of: measure).map { "\(title) \(measure.text($0))" }
      }
    return effect + (metrics.isEmpty ? "" : " Its price: \(metrics.joined(separator: ", ")).")
  }

  private var effect: String {
    guard let rules else { return "With the fix no write was lost." }
    let test = rules.isSearched ? ", and a search found no conflict" : " on this seed"
    guard let rest = DesignScore(run).harms.compactMap(\.rule).first else {
      return "With the fix every rule held\(test)."
    }
    return "With the fix the invariants held\(test), but \"\(rest)\" is still broken."
  }

  /// The fixes of several designs. Those that one of the file's own designs fixes share a sentence.
  static func lines(for designs: [(run: Run, remedy: Remedy)]) -> [String] {
    let named = designs.compactMap(\.remedy.rules?.design).distinct.map { name in
      let fixed: [String] = designs.filter { $0.remedy.rules?.design == name }.map(\.run.designName)
      return "Fix for \(Phrase.list(fixed)): the design \"\(name)\"."
    }
    return named + designs.filter { $0.remedy.rules?.design == nil }.flatMap { $1.lines(after: $0) }
  }
}
