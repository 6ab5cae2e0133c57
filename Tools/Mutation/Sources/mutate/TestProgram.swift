// The tests as a program, and how a run of it ends.

import Foundation

/// What became of a mutant.
enum Outcome: String, Sendable {
  case killed
  case timedOut = "timed out"
  case survived
  /// It survived the tests that there was time for; others that meet it were not run.
  case unfinished
  /// No test ever comes to where it makes a difference.
  case notMet = "not met"

  var isFound: Bool { self == .killed || self == .timedOut }
}

struct TestProgram: Sendable {
  let subject: Subject
  let path: String

  func run(_ parts: [Part], _ environment: [String: String], seconds: Int)
    -> (output: String, outcome: Outcome)
  {
    var environment = environment
    let things = Set(parts.compactMap(\.thing))
    if !things.isEmpty { environment[subject.variable] = things.sorted().joined(separator: ",") }
    let filters = Set(parts.map(\.filter)).sorted().joined(separator: "|")
    return run(["--filter", "^(\(filters))"], environment, seconds: seconds)
  }

  /// Runs the program until it ends, fails for the first time, or has used up its time on the processor.
  ///
  /// - Parameter printedOnly: Without what the testing library says in between.
  func run(
    _ arguments: [String], _ environment: [String: String] = [:], seconds: Int,
    printedOnly: Bool = false
  )
    -> (output: String, outcome: Outcome)
  {
    let process = Process()
    process.executableURL = URL(fileURLWithPath: "/bin/sh")
    process.arguments =
      ["-c", "ulimit -t \(seconds); ulimit -v 4000000 2>/dev/null; exec \"$0\" \"$@\"", path]
      + ["--testing-library", "swift-testing", "--no-parallel"] + arguments
    process.environment = ProcessInfo.processInfo.environment
      .merging(["SWIFT_BACKTRACE": "enable=no", "NO_COLOR": "1"]) { $1 }
      .merging(environment) { $1 }
    let pipe = Pipe()
    process.standardOutput = pipe
    process.standardError = printedOnly ? FileHandle.nullDevice : pipe
    // `waitUntilExit` polls, which takes longer than most tests do.
    let ended = DispatchSemaphore(value: 0)
    process.terminationHandler = { _ in ended.signal() }
    do { try process.run() } catch { fatalError("the tests cannot be started: \(error)") }
    var output = Data()
    var hasFailed = false
    while case let chunk = pipe.fileHandleForReading.availableData, !chunk.isEmpty {
      output += chunk
      // The sign before what has failed.
      if !hasFailed, chunk.range(of: Data("✘".utf8)) != nil {
        hasFailed = true
        kill(process.processIdentifier, SIGKILL)
      }
    }
    ended.wait()
    try? pipe.fileHandleForReading.close()
    let isOver = process.terminationReason == .uncaughtSignal
    let outcome: Outcome =
      hasFailed
      ? .killed
      : isOver && [SIGXCPU, SIGKILL].contains(process.terminationStatus)
        ? .timedOut : isOver || process.terminationStatus != 0 ? .killed : .survived
    return (String(decoding: output, as: UTF8.self), outcome)
  }
}
