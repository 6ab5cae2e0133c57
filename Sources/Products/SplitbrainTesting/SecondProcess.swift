// Swift seeds its hashes anew in each process: a strategy that lets a `hashValue`, or the order of a set, decide what it sends
// can make the same run any number of times in one process, and another in the next. So the test that is running is started
// again in a second process, as Swift Testing's exit tests are; there the same check only writes down its runs, and exits.

import Foundation
import Scenarios
internal import Testing

/// A folder through which another process tells of its runs.
struct SecondProcess {
  /// What a run sent, and its digest.
  typealias Transcript = (messages: WireRecord, digest: String)

  private static let variable = "SPLITBRAIN_SECOND_PROCESS"
  private let folder: URL
  private var question: URL { folder.appending(path: "question") }
  private func file(_ run: Int, _ part: String) -> URL { folder.appending(path: "\(run).\(part)") }

  /// This process, if it is a second one.
  static var current: SecondProcess? {
    ProcessInfo.processInfo.environment[variable].map { SecondProcess(folder: URL(filePath: $0)) }
  }

  /// Ends this process with the runs of some scenarios, if these are what it was started for.
  ///
  /// - Parameter subject: What tells this check from others of the test with the same scenarios.
  func answer(_ scenarios: [String], of subject: String, _ run: (String) throws -> Transcript)
    throws
  {
    OwnProcess.endWithParent()
    guard try String(contentsOf: question, encoding: .utf8) == subject + scenarios.joined() else {
      return
    }
    for (number, scenario) in scenarios.enumerated() {
      let (messages, digest) = try run(scenario)
      try messages.lines.write(to: file(number, "messages"), options: .atomic)
      try digest.write(to: file(number, "digest"), atomically: true, encoding: .utf8)
    }
    // Other cases of the test are under way on other threads: nothing must be torn down under them.
    _exit(0)
  }

  /// It did not come to the same check.
  struct Silence: Error { let output: String }

  /// The runs of some scenarios in a second process; nil outside the task of a test of Swift Testing, which alone can be started again.
  static func transcripts(_ scenarios: [String], of subject: String) throws -> [Transcript]? {
    guard let test = Test.current else { return nil }
    let second = SecondProcess(folder: .temporaryDirectory.appending(path: "splitbrain-\(UUID())"))
    try FileManager.default.createDirectory(at: second.folder, withIntermediateDirectories: false)
    defer { try? FileManager.default.removeItem(at: second.folder) }
    try (subject + scenarios.joined()).write(to: second.question, atomically: true, encoding: .utf8)
    let output = try second.run(test)
    return try scenarios.indices.map { number in
      guard let messages = try? Data(contentsOf: second.file(number, "messages")),
        let digest = try? String(contentsOf: second.file(number, "digest"), encoding: .utf8)
      else { throw Silence(output: output) }
      return (WireRecord(lines: messages), digest)
    }
  }

  /// Gives what it printed.
  private func run(_ test: Test) throws -> String {
    // On macOS the executable is a helper, which is told where the tests are.
    let bundle = CommandLine.arguments.drop { $0 != "--test-bundle-path" }.prefix(2)
    let filter = "^" + NSRegularExpression.escapedPattern(for: "\(test.id)")
    let process: Process = OwnProcess.make(
      arguments: bundle + ["--testing-library", "swift-testing", "--filter", filter])
    process.environment?[Self.variable] = folder.path
    // With it both would have the same seeds.
    process.environment?["SWIFT_DETERMINISTIC_HASHING"] = nil
    let pipe = Pipe()
    (process.standardOutput, process.standardError) = (pipe, pipe)
    try process.run()
    let output = pipe.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    return String(decoding: output, as: UTF8.self)
  }
}
