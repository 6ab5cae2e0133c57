// Puts faults into the code of a module, one at a time, and tells which the tests do not find.
//
//   mutate PACKAGE [--module Checking|Replication] [--files A,B] [--count N] [--seed N] [--jobs N] [--seconds S]
//                  [--resume | --again] [--tests A,B] [--explained]
//
// --seconds is the most that is spent on one mutant. --resume goes on after an interruption. --again runs those that have
// not been found, with more time, or with --tests that are new. Those that are explained are run with --explained only.

import Foundation

@main
struct Main {
  static func main() {
    do { try run() } catch {
      say("\(error)")
      exit(1)
    }
  }

  private static func run() throws {
    let options = try Options(CommandLine.arguments)
    let package = URL(fileURLWithPath: options.package).standardizedFileURL
    let explanations = try Explanations(
      package.appendingPathComponent("Tools/Mutation/Explained/\(options.subject.module).txt"))
    let workshop = try Workshop(package: package, subject: options.subject)
    let notes = workshop.folder.appendingPathComponent("outcomes.txt")
    let program = TestProgram(subject: options.subject, path: workshop.program.path)
    let suite = try Suite(program, names: options.tests, jobs: options.jobs)
    let log = try Log(notes, goesOn: options.isAgain || options.resumes)
    let chosen = options.choose(workshop.mutants)
    let open = chosen.filter { explanations.explains($0) == options.doubts }
      .filter { options.isAgain ? log[$0]?.isFound == false : log[$0] == nil }
    say("\(open.count) mutants to run, \(suite.parts.count) parts of the tests")
    _ = try inParallel(options.jobs, open) { mutant in
      let start = Date()
      var outcome = suite.outcome(of: mutant, within: options.seconds)
      // Some of the tests do not take back what all have shown.
      if !options.tests.isEmpty, !outcome.isFound, let before = log[mutant], before != .notMet {
        outcome = before
      }
      log.add(mutant, outcome, Date().timeIntervalSince(start))
    }
    let outcomes = chosen.compactMap { mutant in
      (log[mutant] ?? (explanations.explains(mutant) ? .unfinished : nil)).map { (mutant, $0) }
    }
    let report = Report(
      outcomes: outcomes, explanations: explanations,
      stale: explanations.stale(among: workshop.mutants))
    say(report.text)
  }
}
