// The tests in parts that can be run alone: each function, and those that are repeated for each checker or strategy once
// for each. Which mutants a part meets is known from one run without any awake.

import Foundation

/// A part of the tests.
struct Part: Sendable {
  var filter: String
  /// The checker or strategy that it is run for; nil if the function is run once.
  var thing: String?
  var met: Set<Int> = []
  var seconds = 0.0

  var isQuick: Bool { thing == nil && seconds < 0.3 }
}

struct Suite: Sendable {
  private let program: TestProgram
  let parts: [Part]

  init(_ program: TestProgram, jobs: Int) throws {
    self.program = program
    let subject = program.subject
    let (listed, _) = program.run(["--list-tests"], seconds: 60)
    let functions = listed.split(separator: "\n").map(String.init).filter { function in
      function.hasPrefix("\(subject.tests).")
        && !subject.notJudging.contains { function.lowercased().contains($0.lowercased()) }
    }
    var parts = functions.filter { !subject.repeated.contains(where: $0.hasPrefix) }
      .map { Part(filter: NSRegularExpression.escapedPattern(for: $0)) }
    for thing in try Self.things(program) {
      parts += subject.repeated.map { Part(filter: $0, thing: thing) }
    }
    self.parts = try inParallel(jobs, parts) { try Self.measured($0, program) }
  }

  /// What the repeated tests are run for: the first of them names it when it is asked to.
  private static func things(_ program: TestProgram) throws -> [String] {
    let subject = program.subject
    let (output, _) = program.run(
      ["--filter", subject.repeated[0]], [subject.listing.variable: subject.listing.value],
      seconds: 1_200)
    var names: [String] = []
    for line in output.split(separator: "\n") {
      guard let mark = line.firstRange(of: subject.mark),
        let name = line[mark.upperBound...].split(whereSeparator: { ",:}".contains($0) }).first,
        !names.contains(String(name))
      else { continue }
      names.append(String(name))
    }
    guard !names.isEmpty else { throw Failure("no \(subject.repeated[0]) found:\n\(output)") }
    return names
  }

  private static func measured(_ part: Part, _ program: TestProgram) throws -> Part {
    var part = part
    let file = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
    defer { try? FileManager.default.removeItem(at: file) }
    let start = Date()
    let (output, outcome) = program.run([part], ["MUTANTS_MET": file.path], seconds: 600)
    part.seconds = Date().timeIntervalSince(start)
    guard outcome == .survived else { throw Failure("fails without a mutant:\n\(output)") }
    part.met = Set(
      try String(contentsOf: file, encoding: .utf8).split(separator: "\n").compactMap { Int($0) })
    return part
  }

  /// Runs the parts that meet a mutant until one fails: first those that are quick and meet little else, as they are about it.
  func outcome(of mutant: Mutant) -> Outcome {
    var rest = parts.filter { $0.met.contains(mutant.number) }
      .sorted { $0.seconds * Double($0.met.count) < $1.seconds * Double($1.met.count) }[...]
    guard !rest.isEmpty else { return .notMet }
    while let first = rest.first {
      // Most functions take less time than starting the program does.
      let stage = first.isQuick ? rest.prefix(while: \.isQuick) : rest.prefix(1)
      rest.removeFirst(stage.count)
      let seconds = 3 + Int(3 * stage.map(\.seconds).reduce(0, +))
      let (_, outcome) = program.run(Array(stage), ["MUTANT": "\(mutant.number)"], seconds: seconds)
      if outcome != .survived { return outcome }
    }
    return .survived
  }
}
