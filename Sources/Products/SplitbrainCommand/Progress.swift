// How far many runs have come: for people, on stderr. On a terminal one line that overwrites itself; in a log a
// line now and then.

import Foundation
import Splitbrain

struct Progress {
  private let what: String
  /// How many runs there will be, as far as is known.
  var total: Int
  /// What is counted.
  var noun = "runs"
  /// Whether the work usually ends long before `total`, so that no time can be estimated.
  var isTotalALimit: Bool = false
  private let began = Sweep.wallClock()
  private let isTerminal = isatty(STDERR_FILENO) == 1
  private let bar: RunBar
  private var done = 0
  private var failures = 0
  private var told: Double

  /// - Parameters:
  ///   - total: How many runs there will be.
  ///   - what: Of what; stands before the figures.
  init(total: Int, _ what: String = "") {
    self.total = total
    self.what = what
    told = began
    bar =
      isTerminal
      ? RunBar(namesRuns: total > 1, clock: Sweep.wallClock) {
        Terminal.status(String($0.prefix((Terminal.width ?? 80) - 1)))
      }
      : RunBar(namesRuns: true, pause: 10, clock: Sweep.wallClock) {
        if !$0.isEmpty { Terminal.error($0) }
      }
  }

  /// For `RunOptions.progress`: draws a bar for a run that takes long. A log gets it only if there are several runs.
  var ofLongRuns: (@Sendable (String, RunStage) -> Void)? {
    guard isTerminal || total > 1 else { return nil }
    return { [bar] in bar.show($0, $1) }
  }

  /// Seconds between two lines.
  private var pause: Double { isTerminal ? 0.1 : 10 }

  /// One more run is done, or several.
  mutating func advance(by count: Int = 1, isFailure: Bool, _ what: String? = nil) {
    done += count
    if isFailure { failures += 1 }
    let now = Sweep.wallClock()
    guard total > 1, now - told >= pause else { return }
    told = now
    let line = (what ?? self.what) + text(now - began)
    guard isTerminal else { return Terminal.error(line) }
    let status = isTotalALimit ? line : "\(RunBar.bar(Double(done) / Double(total))) \(line)"
    Terminal.status(String(status.prefix((Terminal.width ?? 80) - 1)))
  }

  /// Shows a line of its own on a terminal. An empty one clears it.
  static func tell(_ line: String) { if isatty(STDERR_FILENO) == 1 { Terminal.status(line) } }

  /// Shows a verdict on a terminal while the rest of the report is still being computed.
  static func tellOnce(_ conclusion: Conclusion) {
    guard isatty(STDERR_FILENO) == 1 else { return }
    Terminal.error(conclusion.line(TextStyle(width: Terminal.width, showsDetails: true)))
  }

  /// Clears the line.
  func end() {
    bar.end()
    if isTerminal, total > 1 { Terminal.status("") }
  }

  /// "37 of 200 runs, 12.3/s, 13 s left, 2 failed".
  private func text(_ seconds: Double) -> String {
    guard !isTotalALimit else { return "\(done) \(noun) so far, of at most \(total)" }
    let rate = Double(done) / max(1e-3, seconds)
    let left = Int((Double(total - done) / max(1e-6, rate)).rounded())
    let time = left < 120 ? "\(left) s" : "\(left / 60) min \(left % 60) s"
    return "\(done) of \(total) \(noun), \(fixed(rate, rate < 10 ? 1 : 0))/s, \(time) left"
      + (failures > 0 ? ", \(failures) failed" : "")
  }
}
