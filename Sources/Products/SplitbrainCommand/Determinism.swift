// --verify-determinism: the same run in a second process (whose hash seeds differ), compared event by
// event, and message by message.

import ArgumentParser
import Foundation
import Splitbrain

enum Determinism {
  static func write(_ trail: [UInt64], _ messages: WireRecord, to path: String) throws {
    try WholeFile.write(trail.withUnsafeBytes { Array($0) }, to: path)
    try WholeFile.write(Array(messages.lines), to: messagesPath(path))
  }

  /// Where the messages are, beside a trail.
  private static func messagesPath(_ trail: String) -> String { trail + ".messages" }

  /// What a file holds, which is gone then: whoever cannot write what comes next ends the process.
  private static func take(_ path: String) -> Data {
    defer { try? FileManager.default.removeItem(atPath: path) }
    return FileManager.default.contents(atPath: path) ?? Data()
  }

  /// Prints the digest and the variant of each run. It is quicker than a report, because it omits probes and checks.
  static func printDigests(of jobs: [Job], _ options: RunOptions, threads: Int) throws {
    try Workers.run(
      jobs.count, threads: threads, isInterrupted: { false },
      work: { index, _ in
        Result {
          try SimulatedRun(
            measuring: jobs[index].scenario, seed: jobs[index].seed, options, notice: nil
          )
          .recording.digest
        }
      },
      each: { index, digest in
        Terminal.out("\(try digest.get()) \(jobs[index].scenario.variant ?? "")\n")
      })
  }

  /// Runs each scenario here and in a child process; exits with 70 at the first difference.
  ///
  /// - Parameter messages: Of how many messages the contents are compared.
  static func verify(
    _ scenarios: [Scenario], file: String, _ settings: [String], seed: UInt64, messages: Int,
    _ options: RunOptions
  ) throws {
    exitOnInterrupt()
    for scenario in scenarios {
      let source = ScenarioInput.isStream(file) ? "-" : file
      var arguments = ["run", source, "--seed", "\(seed)", "--format", "json"]
      arguments += settings.flatMap { ["--set", $0] }
      arguments += ReplayLine.nodeFlags
      if let variant = scenario.variant { arguments += ["--variant", variant] }
      if options.blackBox { arguments += ["--black-box"] }
      if !options.probesRecovery { arguments += ["--checks-only"] }
      if options.store == .memory { arguments += ["--store", "memory"] }
      let path = NSTemporaryDirectory() + "splitbrain-trail-\(getpid())-\(seed)"
      defer { for file in [path, messagesPath(path)] { _ = take(file) } }

      let output = try child(arguments + ["--trail", path, "--messages", "\(messages)"], scenario)
      let there = take(path).withUnsafeBytes { [UInt64]($0.bindMemory(to: UInt64.self)) }
      let record = WireRecord(lines: take(messagesPath(path)))
      var comparing = options
      comparing.objectionToMessage = { record.objection(to: $0) }
      let here = try Runner.run(scenario, seed: seed, comparing, wallClock: Sweep.wallClock)
      let name = scenario.variant.map { "\(scenario.name) / \($0)" } ?? scenario.name

      // Either may have come of the other: both are told.
      let complaint = here.run.complaints.first
      if let complaint { Terminal.out("\(name): NOT deterministic: \(complaint)\n") }
      if let place = firstDifference(here.trail, there) {
        Terminal.out("\(name): NOT deterministic: event \(place) differs between two processes\n")
        try tell(event: place, of: scenario, seed: seed, options, arguments)
        throw Status.ourBug
      }
      if complaint != nil { throw Status.ourBug }
      guard output.contains("\"digest\":\"\(here.run.digest)\"") else {
        Terminal.out(
          "\(name): NOT deterministic: the events match, but the history or databases differ\n")
        throw Status.ourBug
      }
      let contents =
        (record.compared == messages ? "the first " : "") + "\(record.compared) messages"
      Terminal.out(
        "\(name): deterministic: \(here.trail.count) events and \(contents) in each of two processes, "
          + "digest \(here.run.digest)\n")
    }
  }

  /// Half a comparison has no result, so a signal ends this process at once. The second process then ends itself.
  private static func exitOnInterrupt() {
    Terminal.catchInterrupt()
    Thread.detachNewThread {
      while !Terminal.isInterrupted { Thread.sleep(forTimeInterval: 0.05) }
      Terminal.error("interrupted: the runs were not compared")
      _exit(Status.ended(by: Terminal.interrupts.load(ordering: .relaxed)).rawValue)
    }
  }

  /// What happens at an event and before it, here and in another process. Those that were compared kept digests alone, so
  /// both runs are made again; as a third process may agree with this one by chance, some are tried.
  private static func tell(
    event: Int, of scenario: Scenario, seed: UInt64, _ options: RunOptions, _ arguments: [String]
  ) throws {
    var describing = options
    describing.describe = described(upTo: event)
    let here = try Runner.run(scenario, seed: seed, describing, wallClock: Sweep.wallClock)
      .described
    Terminal.out("  in this process:\n" + here.map { "    \($0)\n" }.joined())
    for _ in 0..<5 {
      let output = try child(arguments + ["--describe-event", "\(event)"], scenario)
      let there = output.split(separator: "\n").filter { !$0.hasPrefix("{") }.map(String.init)
      if there == here { continue }
      return Terminal.out("  in another process:\n" + there.map { "    \($0)\n" }.joined())
    }
    Terminal.out("  five more processes produced the same events as this one\n")
  }

  /// The events that are told of one that differs.
  static func described(upTo event: Int) -> Range<Int> { max(0, event - 3)..<(event + 1) }

  private static func firstDifference(_ left: [UInt64], _ right: [UInt64]) -> Int? {
    if let place = zip(left, right).enumerated().first(where: { $1.0 != $1.1 })?.offset {
      return place
    }
    return left.count == right.count ? nil : min(left.count, right.count)
  }

  private static func child(_ arguments: [String], _ scenario: Scenario) throws -> String {
    let process: Process = OwnProcess.make(arguments: ReplayLine.arguments(arguments))
    let pipe = Pipe()
    process.standardOutput = pipe
    let input = arguments[1] == "-" ? Pipe() : nil
    if let input { process.standardInput = input }
    try process.run()
    try input?.fileHandleForWriting.write(contentsOf: scenario.text)
    try input?.fileHandleForWriting.close()
    let data = pipe.fileHandleForReading.readDataToEndOfFile()
    process.waitUntilExit()
    guard process.terminationReason == .exit else {
      Terminal.error("the second process was ended by signal \(process.terminationStatus)")
      throw Status.ended(by: process.terminationStatus)
    }
    // It has said why itself: what did not run proves nothing.
    let status = ExitCode(process.terminationStatus)
    let verdicts: [ExitCode] = [.success, Status.failed, Status.unknown]
    if !verdicts.contains(status) { throw status }
    return String(decoding: data, as: UTF8.self)
  }
}
