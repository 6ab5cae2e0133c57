// The last line of a command's report: the verdict that sets the exit status, and its reason.

import Checking
import Support

package struct Conclusion {
  /// Nil for a command that measures, and that no result can fail.
  package let verdict: Validity?
  /// The same reason in ever fewer words. None has a full stop.
  private let reasons: [String]
  /// The options that show more, such as `--details`.
  private var options: String = ""
  /// Whether the report shows harm. A pass is then not green.
  var showsHarm: Bool = false

  /// The verdict whose colour it has.
  var tone: Validity? { showsHarm && verdict == .holds ? nil : verdict }

  package init(_ verdict: Validity?, because reasons: String...) {
    precondition(!reasons.isEmpty, "a conclusion needs a reason")
    self.verdict = verdict
    self.reasons = reasons.map(\.oneLine)
  }

  /// The exit status 70 overrides every verdict.
  static let bug: Conclusion = Conclusion(
    .unknown, because: "a bug in Splitbrain or in a design invalidated a run")

  /// Returns the conclusion with a pointer to the options that show more.
  func pointing(to options: String) -> Conclusion {
    var conclusion: Conclusion = self
    conclusion.options = options
    return conclusion
  }

  private var word: String {
    switch verdict {
    case .holds: "PASSED"
    case .violated: "FAILED"
    case .unknown: "UNKNOWN"
    case nil: "OK"
    }
  }

  var sentence: String { "\(word): \(reasons[0])." }

  /// Returns exactly one line, so that `tail -n 1` gets the verdict.
  package func line(_ style: TextStyle) -> String {
    let width: Int = style.width ?? 80
    let sentences: [String] = reasons.map { "\(word): \($0)." }
    let sentence: String =
      sentences.first { $0.terminalWidth <= width } ?? sentences[sentences.count - 1].cut(to: width)
    let pointers: [String] =
      style.showsDetails || options.isEmpty ? [] : [" More: \(options)", " More: --details"]
    let pointer: String? = pointers.first { (sentence + $0).terminalWidth <= width }
    return style.bold(style.painted(sentence, tone)) + (pointer ?? "")
  }
}
