// Each condition on a repair, with a tempting wrong repair that it rejects.

import Experiments
import TestSupport
import Testing

@testable import SQLRepairs

@Suite struct RepairJudgeTests {
  /// A part that replaces some text of the application's request.
  static func part(_ application: RacyApplication, _ replacements: KeyValuePairs<String, String>)
    throws -> RepairPart
  {
    let bytes = Array(application.sql.utf8)
    let edits = try replacements.map { old, new in
      TextEdit(replacing: try #require(bytes.firstRange(of: old.utf8)), with: new)
    }
    return RepairPart(summary: "", entry: "act", edits: edits)
  }

  /// Judges a repair as if its search had passed.
  static func judge(
    _ application: RacyApplication, _ replacements: KeyValuePairs<String, String>,
    index: String? = nil
  ) throws -> Result<RepairJudge.Acceptance, RepairJudge.Objection> {
    let (search, conflict) = try application.search()
    var part = try part(application, replacements)
    part.definition = index
    let changes = try #require(search.application.changes(applying: [part]))
    let calls = RacingCalls(conflict)
    let judge = RepairJudge(search.application, first: calls)
    return Result { () throws(RepairJudge.Objection) in
      try judge.review(judge.admit([part], as: changes), counterexamples: [calls], errors: [])
    }
  }

  @Test(.slow) func aLockOnTheRowIsAccepted() throws {
    let verdict = try Self.judge(.stock, [":item;": ":item FOR NO KEY UPDATE;"])
    #expect(verdict == .success(.likeSerialOrder))
  }

  @Test(.slow) func theSearchMustPass() throws {
    let (search, conflict) = try RacyApplication.teams.search()
    let rowsOnly = try Self.part(
      .teams, ["ABORT": "SELECT 1 FROM members WHERE team = :team FOR SHARE; ABORT"])
    guard case .conflict = search.test([rowsOnly], against: [conflict]) else {
      Issue.record("a lock on the present rows cannot stop an insert")
      return
    }
    let unsearched = try #require(RepairSearch(of: conflict, in: conflict.scenario) { _ in nil })
    guard case .noRepair = unsearched.result() else {
      Issue.record("a repair passed without a search")
      return
    }
  }

  @Test(.slow) func serialRunsMustRetainTheirRefusalsAndResults() throws {
    let index = "CREATE UNIQUE INDEX ON members (team);"
    #expect(try Self.judge(.teams, [:], index: index) == .failure(.changesSerialRuns))
    let otherResult = try Self.judge(
      .stock, ["SELECT units": "SELECT units + 1 AS units", "< 1": "< 2", "- 1": "- 2"])
    #expect(otherResult == .failure(.changesSerialRuns))
  }

  @Test(.slow) func theInitialRowsMustLoad() throws {
    let index = "CREATE UNIQUE INDEX ON stock (units);"
    #expect(try Self.judge(.stock, [:], index: index) == .failure(.doesNotLoad))
  }

  @Test(.slow) func racingCallsMustEndAsInASerialOrder() throws {
    // The stock adds up, and is oversold.
    #expect(try Self.judge(.stock, [":units - 1": "units - 1"]) == .failure(.endsLikeNoSerialOrder))
    // Without ABORT IF, the second sale is free.
    let free = try Self.judge(
      .stockWithPause, [":units - 1 WHERE": "units - 1 WHERE units >= 1 AND"])
    #expect(free == .failure(.endsLikeNoSerialOrder))
  }

  @Test(.slow) func refusingAGoodCallIsOnlyALastResort() throws {
    let verdict = try Self.judge(
      .views,
      [
        ":next WHERE id = :page;":
          ":next WHERE id = :page AND views = :next - 1 RETURNING id AS saved; ABORT IF :saved IS NULL;"
      ])
    #expect(verdict == .success(.refusingMore))
  }

  @Test(.slow) func noScheduleMayHaveANewDeadlock() throws {
    #expect(try Self.judge(.stock, [":item;": ":item FOR SHARE;"]) == .failure(.addsDeadlock))
    #expect(try Self.judge(.pair, [":other;": ":other FOR UPDATE;"]) == .failure(.addsDeadlock))
  }

  @Test(.slow) func noLockMayLastThroughAPause() throws {
    let verdict = try Self.judge(.stockWithPause, [":item;": ":item FOR UPDATE;", "COMMIT;": ""])
    #expect(verdict == .failure(.locksThroughPause))
  }

  @Test(.slow) func callsWithoutASharedKeyMustNotWait() throws {
    let verdict = try Self.judge(.teams, ["ABORT": "LOCK TABLE members; ABORT"])
    #expect(verdict == .failure(.delaysUnrelatedCalls))
  }
}
