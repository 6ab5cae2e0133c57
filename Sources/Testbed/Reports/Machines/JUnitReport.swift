// Runs as a JUnit file, which CI systems show: a test case a run, failed with what did not come out and how to see it again.

import Analysis
import Checking
import Experiments
import Histories

/// A JUnit XML report of runs.
public struct JUnitReport {
  /// How to run one of them again, without variant and seed.
  private let replay: String
  private var cases = ""
  private var (count, failures, errors, skipped) = (0, 0, 0, 0)
  /// Whether an unmet requirement fails its test case. Otherwise the case is marked as skipped.
  package var enforcesRequirements = false
  private var seconds = 0.0

  /// Creates an empty report.
  /// - Parameter replay: The command that replays the runs, without `--seed`.
  public init(replay: String) { self.replay = replay }

  /// Adds a run to the report.
  public mutating func add(_ run: Run) {
    count += 1
    seconds += run.wallSeconds
    let name = (run.variant.map { "\($0), " } ?? "") + "seed \(run.seed)"
    let open =
      "  <testcase classname=\"\(Escape.xml(run.scenario))\" name=\"\(Escape.xml(name))\" "
      + "time=\"\(fixed(run.wallSeconds, 3))\""
    let findings: RunFindings = run.findings
    guard findings.worst != .holds else {
      cases += open + "/>\n"
      return
    }
    // What did not come out is a failure; what nobody can tell is an error, as that of a test that did not run.
    let element: String
    switch enforcesRequirements ? findings.worst : findings.outcome {
    case .violated: (element, failures) = ("failure", failures + 1)
    case .unknown: (element, errors) = ("error", errors + 1)
    case .holds: (element, skipped) = ("skipped", skipped + 1)
    }
    let wrong = run.checks.filter { $0.outcome == run.verdict && $0.outcome != .holds }
    let told =
      run.complaints
      + wrong.map { check in
        let wanted = check.expectation.isEmpty ? "" : " (expected \(check.expectation))"
        return "\(check.name)\(wanted): \(check.verdict.explanation)"
      }
      + run.requirementResults.filter { $0.verdict != .holds }.map { "requirement \($0.line)" }
    let message = told.isEmpty ? "nothing was checked" : told.joined(separator: "; ")
    let witness = wrong.lazy.compactMap { $0.verdict.anomalies.first?.explanation }.first ?? []
    let again = replay + (run.variant.map { " " + ReplayLine.joined(["--variant", $0]) } ?? "")
    let text = witness + ["replay: \(again) --seed \(run.seed)"]
    cases += """
      \(open)>
          <\(element) message="\(Escape.xml(message))">\(Escape.xml(text.joined(separator: "\n")))</\(element)>
        </testcase>

      """
  }

  /// The XML document.
  public var text: String {
    """
    <?xml version="1.0" encoding="UTF-8"?>
    <testsuites>
    <testsuite name="splitbrain" tests="\(count)" failures="\(failures)" errors="\(errors)" \
    skipped="\(skipped)" time="\(fixed(seconds, 3))">
    \(cases)</testsuite>
    </testsuites>

    """
  }
}
