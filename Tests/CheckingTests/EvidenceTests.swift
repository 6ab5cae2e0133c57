// Evidence that is missing stays missing: files without times, and events that are completions alone, have no real
// time; what needs it is not judged, and says why.

import Histories
import TestSupport
import Testing

@testable import Checking

@Suite("Evidence")
struct EvidenceTests {
  private func edn(_ lines: String...) throws -> History {
    try History(edn: Array(lines.joined(separator: "\n").utf8))
  }

  private func verdict(
    _ model: String, _ history: History, _ workload: HistoryWorkload? = nil
  ) throws -> Verdict {
    let kind = workload ?? WorkloadGuess(history).workload
    let name = try #require(kind.model(named: model), "\(model) of \(kind)")
    let result = HistoryVerdict(history, kind, models: [name], Facts(), Budget())
    return try #require(result.verdicts.first)
  }

  /// A read and the write that it reads from, in two sessions and both orders of lines.
  private static let timeless: [(String, HistoryFormat)] = [
    ("r(1,1,0,0)\nw(1,1,1,1)", .plume), ("w(1,1,1,1)\nr(1,1,0,0)", .plume),
    ("r 1 1\n=====\nw 1 1", .awdit), ("w 1 1\n=====\nr 1 1", .awdit),
  ]

  @Test("files without times: sessions are judged, real time is not", arguments: timeless)
  func files(text: String, format: HistoryFormat) throws {
    let history = try History(Array(text.utf8), format: format)
    #expect(history.evidence == [.sessions, .invocations])
    let kind = WorkloadGuess(history).workload
    #expect(kind.strongestModel(for: history) == "strong-session-serializable")
    #expect(try verdict("strong-session-serializable", history).validity == .holds)
    for strong in ["strong-serializable", "strong-snapshot-isolation", "strong-read-committed"] {
      let found = try verdict(strong, history)
      #expect(found.validity == .unknown && found.explanation.contains("no times"), "\(found)")
    }
    let auto = HistoryVerdict(history, kind, models: kind.models, Facts(), Budget())
    #expect(auto.strongest?.contains("strong-serializable") == false, "\(auto.strongest ?? "")")
  }

  @Test("a lost update without times is found by the default model")
  func lostUpdate() throws {
    let text = "r(1,0,0,1)\nw(1,1,0,1)\nr(1,0,1,2)\nw(1,2,1,2)"
    let history = try History(Array(text.utf8), format: .plume)
    let kind = WorkloadGuess(history).workload
    #expect(try verdict(kind.strongestModel(for: history), history).validity == .violated)
    #expect(try verdict("causal", history).validity == .holds)
  }

  @Test("completions alone: the order of processes is there, real time is not")
  func completions() throws {
    let own = try edn(
      "{:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}",
      "{:type :ok, :process 0, :f :txn, :value [[:r :x nil]]}")
    #expect(own.evidence == .sessions)
    #expect(try verdict("strong-session-serializable", own).validity == .violated)
    #expect(try verdict("serializable", own).validity == .holds)
    let others = try edn(
      "{:type :ok, :process 0, :f :txn, :value [[:append :x 1]]}",
      "{:type :ok, :process 1, :f :txn, :value [[:r :x nil]]}")
    #expect(try verdict("strong-session-serializable", others).validity == .holds)
    let strong = try verdict("strong-serializable", others)
    #expect(strong.validity == .unknown && strong.explanation.contains("completions only"))
  }

  @Test("registers of completions alone")
  func registers() throws {
    let stale = try edn(
      "{:type :ok, :process 0, :f :write, :value 1}",
      "{:type :ok, :process 0, :f :read, :value nil}")
    #expect(WorkloadGuess(stale).workload.strongestModel(for: stale) == "sequential")
    #expect(try verdict("sequential", stale).validity == .violated)
    #expect(try verdict("read-your-writes", stale).validity == .violated)
    // What no order that keeps to the processes explains is not linearizable, whatever the real time was.
    let strong = try verdict("linearizable", stale)
    #expect(strong.validity == .violated && strong.anomalies.allSatisfy { !$0.isPartial })
    let late = try edn(
      "{:type :ok, :process 0, :f :write, :value 1}",
      "{:type :ok, :process 1, :f :read, :value nil}")
    #expect(try verdict("sequential", late).validity == .holds)
    #expect(try verdict("linearizable", late).validity == .unknown)
    // What is wrong where everything is concurrent is wrong.
    let invented = try edn(
      "{:type :ok, :process 0, :f :write, :value 1}",
      "{:type :ok, :process 1, :f :read, :value 2}")
    #expect(try verdict("linearizable", invented).validity == .violated)
  }

  @Test("without processes real time is there: each operation is on its own")
  func unnamed() throws {
    let stale = try edn(
      "{:type :invoke, :f :write, :value 1}", "{:type :ok, :f :write, :value 1}",
      "{:type :invoke, :f :read, :value nil}", "{:type :ok, :f :read, :value nil}")
    #expect(stale.evidence == [.realTime, .invocations])
    #expect(WorkloadGuess(stale).workload.strongestModel(for: stale) == "linearizable")
    #expect(try verdict("linearizable", stale).validity == .violated)
    #expect(try verdict("read-your-writes", stale).validity == .unknown)
  }

  @Test("events without times are in their order")
  func positions() throws {
    let history = try edn(
      "{:type :invoke, :process 0, :f :write, :value 1}",
      "{:type :ok, :process 0, :f :write, :value 1}",
      "{:type :invoke, :process 1, :f :read, :value nil}",
      "{:type :ok, :process 1, :f :read, :value nil}")
    #expect(history.evidence == .all)
    #expect(try verdict("linearizable", history).validity == .violated)
  }

  @Test("evidence stays with parts, and without versions")
  func carried() throws {
    let history = try History(Array("w 1 1\n=====\nr 1 1".utf8), format: .awdit)
    #expect(history.part([1]).evidence == history.evidence)
    #expect(history.blackBox.evidence == history.evidence)
    #expect(history.toldOrder([0]).evidence == history.evidence)
  }

  @Test("without real time nothing strong holds, and nothing weaker changes", .slow)
  func stripped() throws {
    var random = RandomIsolation(dice: SmallGenerator(12), isList: false)
    for _ in 0..<300 {
      random.isList.toggle()
      let history = random.next()
      let (timed, timeless) = (IsolationAnalysis(history), IsolationAnalysis(history.withoutTimes))
      for model in IsolationModel.all {
        let verdict = timeless.verdict(model)
        if model.needs.contains(.realTime) {
          #expect(verdict.validity != .holds, "\(model.name): \(verdict)")
        } else if verdict.judged > 0 {
          #expect(verdict.validity == timed.verdict(model).validity, "\(model.name): \(verdict)")
        }
      }
    }
  }
}
