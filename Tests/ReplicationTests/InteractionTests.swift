// The scripts in Interactions/, a file for each strategy: its specification by examples. Interaction.swift says how they are written.

import Foundation
import Scenarios
import TestSupport
import Testing

@Suite struct InteractionTests {
  private func problem(of text: String) throws -> String? {
    let interaction = try Interaction(text)
    return interaction.problem(with: try interaction.events())
  }

  private func run(_ strategy: String) throws {
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "Interactions/\(strategy).txt")
    let texts = Interaction.texts(in: try String(contentsOf: file, encoding: .utf8))
    #expect(!texts.isEmpty)
    for text in SampleSize.cases(oneIn: 6, of: texts) {
      let interaction = try Interaction(text)
      let events = try interaction.events()
      let problem = try interaction.problem(with: events) ?? problemWithReals(interaction, events)
      #expect(problem == nil, "\(strategy).txt:\n\(text)")
    }
  }

  /// A replica does the same whatever the type of the values is, unless it adds them up, hashes them, or the script names one in a message.
  private func problemWithReals(_ interaction: Interaction, _ events: [[String]]) throws -> String?
  {
    let (steps, all) = (interaction.steps.map(\.text), events.joined())
    if steps.contains(where: {
      $0.contains(" add ") || $0.hasPrefix("send") || $0 == "contents" || $0.contains("=")
    })
      || all.contains(where: { $0.has("hashes") })
    {
      return nil
    }
    let others = try interaction.events(fraction: 0.0078125).joined()
    guard others.count == all.count else { return "with reals, other events" }
    return zip(all, others).first { $0 != $1 && $0 != $1.replacing(".0078125", with: "") }
      .map { "with reals: \($1)" }
  }

  // A test each, so that a mutant is tried against those that meet it.
  @Test func asyncPrimary() throws { try run("async-primary") }
  @Test func certification() throws { try run("certification") }
  @Test func chain() throws { try run("chain") }
  @Test(.slow) func commitWait() throws { try run("commit-wait") }
  @Test func crdt() throws { try run("crdt") }
  @Test func quorum() throws { try run("quorum") }
  @Test func raft() throws { try run("raft") }

  @Test func aScriptCanFail() throws {
    let script = "{kind: crdt}\nask r0 write 0 17\nask r0 read 0\n  "
    for right in ["answers 2: ok 17", "1x r0 * 17", "no r1 answers", "no ok 1"] {
      #expect(try problem(of: script + right) == nil, "\(right)")
    }
    for wrong in ["answers 1", "ok 1", "ok 7", "2x answers", "no answers", "17 * r0"] {
      #expect(try problem(of: script + wrong) != nil, "\(wrong)")
    }
    #expect(try problem(of: "{kind: crdt, lagg: 1s}") != nil)
    for step in ["walk 1s", "run 1", "crash r3", "ask r0 write 0", "heal r0"] {
      #expect(throws: Interaction.Malformed.self) { try problem(of: "{kind: crdt}\n\(step)") }
    }
  }
}
