// The histories in Cases/, each of which tells some fault in a checker's code from the right code. Support/Case.swift says
// how they are written, Tools/Mutation/README.md where they come from.

import Checking
import Foundation
import Histories
import TestSupport
import Testing

@Suite struct CaseTests {
  private static let folder = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
    .appendingPathComponent("Cases")

  private func run(_ name: String) throws {
    let file = Self.folder.appendingPathComponent("\(name).txt")
    let texts = Case.texts(in: try String(contentsOf: file, encoding: .utf8))
    #expect(!texts.isEmpty)
    for text in texts {
      let problem = try problem(of: text)
      #expect(problem == nil, "\(name).txt:\n\(text)")
    }
  }

  private func problem(of text: String) throws -> String? {
    let asked = try Case(text)
    let output = asked.output()
    guard asked.expected.first == output.lines[0], asked.expected.allSatisfy(output.lines.contains)
    else { return output.lines.joined(separator: "\n") }
    return output.anomalies.compactMap { $0.falsehood(in: asked.history, asked.facts) }.first
  }

  @Test(
    arguments: SampleSize.cases(oneIn: 31, of: Checkers.all.map { $0.name }.filter(Twins.areChosen))
  )
  func of(checker: String) throws { try run(checker) }

  @Test(.slow) func isolationOfLists() throws { try run("isolation-of-lists") }

  @Test(.slow) func isolationOfRegisters() throws { try run("isolation-of-registers") }

  @Test(.slow) func workloads() throws { try run("workloads") }

  @Test func noFileIsLeftOut() throws {
    let files = try FileManager.default.contentsOfDirectory(atPath: Self.folder.path)
    #expect(files.count == Checkers.all.count + 3)
  }

  @Test func aCaseCanFail() throws {
    let history = "check linearizable\n  0 0 5 write x 1\n  1 6 9 read x null\n"
    #expect(try problem(of: history + "violated\njudged: 1") == nil)
    for wrong in ["holds", "", "judged: 1", "violated\njudged: 2", "violated\njuged: 1"] {
      #expect(try problem(of: history + wrong) != nil, "\(wrong)")
    }
    for malformed in ["check linearisable", "check set step=1", "check set\n  0 0 5 read x"] {
      #expect(throws: Case.Malformed.self) { try Case(malformed) }
    }
  }
}
