// The tests in parts that can be run alone: each function, and those that are repeated for each checker or strategy once
// for each. Which mutants a part meets is known from one run without any awake.

import Foundation

/// A part of the tests.
struct Part: Sendable {
  var filter: String
  /// The checker or strategy that it is run for; nil if the function is run once.
  var thing: String?
  var met: Set<Int> = []
  /// How long it takes, without the start of the program.
  var seconds = 0.0

  /// Parts of one batch are run together: most functions take less time than starting the program does.
  var batch: String {
    seconds < 0.05 ? thing ?? String(filter.prefix { $0 != "/" }) : "\(filter) \(thing ?? "")"
  }
}

struct Suite: Sendable {
  private let program: TestProgram
  let parts: [Part]
  /// How long the program takes without a test, in seconds.
  private let start: Double
  private let record = KillRecord()

  /// - Parameter names: Only tests that have one of these in their names; none for all.
  init(_ program: TestProgram, names: [String], jobs: Int) throws {
    self.program = program
    let subject = program.subject
    let (listed, _) = program.run(["--list-tests"], seconds: 60)
    let functions = listed.split(separator: "\n").map(String.init).filter { function in
      function.hasPrefix("\(subject.tests).")
        && !subject.notJudging.contains { function.lowercased().contains($0.lowercased()) }
    }
    let things = try Self.things(program)
    var parts = functions.filter { function in
      names.isEmpty || names.contains { function.contains($0) }
    }
    .flatMap { function in
      let filter = NSRegularExpression.escapedPattern(for: function)
      return subject.isRepeated(function)
        ? things.map { Part(filter: filter, thing: $0) } : [Part(filter: filter)]
    }
    guard !parts.isEmpty else {
      throw Failure("no test is called \(names.joined(separator: " or "))")
    }
    parts = try inParallel(jobs, parts) { try Self.measured($0, program) }
    let before = Date()
    _ = program.run([Part(filter: "nothing")], [:], seconds: 60)
    start = Date().timeIntervalSince(before)
    for place in parts.indices { parts[place].seconds = max(0, parts[place].seconds - start) }
    self.parts = parts
  }

  /// What the repeated tests are run for.
  private static func things(_ program: TestProgram) throws -> [String] {
    let subject = program.subject
    let (output, _) = program.run(
      ["--filter", subject.listing.test], [subject.listing.variable: subject.listing.value],
      seconds: 1_200, printedOnly: true)
    var names: [String] = []
    for line in output.split(separator: "\n") {
      guard line.hasPrefix(subject.mark),
        let name = line.dropFirst(subject.mark.count).split(whereSeparator: { ",:}".contains($0) })
          .first,
        !names.contains(String(name))
      else { continue }
      names.append(String(name))
    }
    guard !names.isEmpty else { throw Failure("no \(subject.listing.test) found:\n\(output)") }
    return names
  }

  private static func measured(_ part: Part, _ program: TestProgram) throws -> Part {
    var part = part
    let file = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    defer { try? FileManager.default.removeItem(at: file) }
    let start = Date()
    let (output, outcome) = program.run([part], ["MUTANTS_MET": file.path], seconds: 600)
    part.seconds = Date().timeIntervalSince(start)
    if part.seconds > 5 { say("\(Int(part.seconds)) s: \(part.batch)") }
    guard outcome == .survived else { throw Failure("fails without a mutant:\n\(output)") }
    part.met = Set(
      try String(contentsOf: file, encoding: .utf8).split(separator: "\n").compactMap { Int($0) })
    return part
  }

  /// Runs the parts that meet a mutant until one fails: first those that promise most for their time.
  ///
  /// - Parameter seconds: What is spent on it at most; parts that would take longer are left out.
  func outcome(of mutant: Mutant, within seconds: Double) -> Outcome {
    let meeting = parts.filter { $0.met.contains(mutant.number) }
    guard !meeting.isEmpty else { return .notMet }
    let batches = Dictionary(grouping: meeting, by: \.batch).map { name, parts in
      let seconds = start + parts.map(\.seconds).reduce(0, +)
      return (
        name: name, parts: parts, seconds: seconds,
        worth: record.chance(of: name, against: mutant) / seconds
      )
    }
    var (left, survival) = (seconds, Outcome.survived)
    for batch in batches.sorted(by: { $0.worth > $1.worth }) {
      guard batch.seconds <= left else {
        survival = .unfinished
        continue
      }
      left -= batch.seconds
      let (_, outcome) = program.run(
        batch.parts, ["MUTANT": "\(mutant.number)"], seconds: 1 + Int((4 * batch.seconds).rounded())
      )
      record.add(batch.name, against: mutant, hasKilled: outcome.isFound)
      if outcome.isFound { return outcome }
    }
    return survival
  }
}
