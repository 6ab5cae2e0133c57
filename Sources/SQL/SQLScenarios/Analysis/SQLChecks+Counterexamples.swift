// Explains a broken invariant by the transactions after which it stopped holding, and by the concurrent ones that they did not see.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

extension SQLChecks {
  /// The step from a state in which an invariant held to one in which it did not.
  private struct Failure {
    let changes: ArraySlice<RowHistory.Change>
    /// The changes before the step.
    let earlier: ArraySlice<RowHistory.Change>
    let result: FinalTables.QueryResult
  }

  /// The work, in rows, that the search for the first failure may take before it samples the states.
  private static let searchBudget: Int = 8_000

  /// Returns the counterexample of the first failure between some positions of a view, or nil if the invariant was not seen to
  /// hold before it failed.
  func anomaly(
    of invariant: Invariant, _ watch: RuleWatch, in view: RowHistory.View, at positions: [Int],
    cost: Int, _ conclusion: String
  ) throws -> Anomaly? {
    let states = watch.states(of: view, at: positions)
    let stride = 1 + states.count * cost / Self.searchBudget
    let results = try watch.check(
      states, of: view, stride: stride, limit: stride > 1 ? Self.searchBudget * 3 : .max,
      strideAfterFailure: stride > 1 ? 4 * stride : 1)
    let turns = zip(results, results.dropFirst()).filter {
      !$0.finding.isBroken && $1.finding.isBroken
    }.map(\.1.state)
    guard let first = turns.first else { return nil }
    let failure = Failure(
      changes: view.changes[first.changes], earlier: view.changes[..<first.changes.lowerBound],
      result: try watch.tables(in: first, of: view).query(
        invariant.sql, limit: Invariant.mostRows, seed: recording.seed))
    let stored = calls(storedBy: failure.changes)
    let causes = stored.isEmpty ? failure.changes.compactMap { $0.before?.writer }.distinct : stored
    let relapse = turns.last { $0.at > first.at }.map { state in
      ". It held again, and has failed since \(time(state.at)) s"
        + (calls(storedBy: view.changes[state.changes]).first.map {
          ", after \(evidence.describe(call: $0))"
        } ?? "")
    }
    return evidence.anomaly(
      "invariant", rows: failure.changes.map(\.key),
      calls: causes + rivals(of: causes, failure, invariant), conclusion
    ) { shown in
      let labels = shown.indices.filter { causes.contains(shown[$0]) }.map { "T\($0 + 1)" }
      let more = causes.count > labels.count ? ["\(causes.count - labels.count) more"] : []
      let found = Invariant.text(of: failure.result.rows, columns: failure.result.columns)
      let region = failure.changes.last.map { evidence.topology.name(of: $0.region) } ?? ""
      return
        "The invariant \(results.count == states.count ? "first failed" : "stopped holding") in \(view.name) "
        + "at \(time(first.at)) s, when \(region == view.name ? "that region" : region) \(stored.isEmpty ? "rolled back" : "stored") "
        + "\((labels + more).joined(separator: " and ")). The query then returned \(found)\(relapse ?? "")"
    }
  }

  /// Seconds since the first operation.
  func time(_ instant: Instant) -> String { fixed(evidence.seconds(instant.nanoseconds), 3) }

  /// If the calls that crossed the limit ran alone, the cause is an earlier pair that did not.
  private func rivals(of causes: [Int64], _ failure: Failure, _ invariant: Invariant) -> [Int64] {
    let direct = causes.prefix(2).flatMap { rivals(of: $0, failure, invariant) }
    guard direct.isEmpty, causes.count == 1,
      let own = evidence.record.execution(of: Int(causes[0]) - 1)
    else { return direct }
    let used = Set(own.reads.map(\.key) + own.writes.map(\.key))
    let related = failure.earlier.reversed().filter {
      used.contains($0.key)
        || failure.result.tables.contains(evidence.record.rows.initial[Int($0.key)].table)
    }
    for call in related.compactMap(\.call).distinct.prefix(20) {
      if let rival = rivals(of: call, failure, invariant).first {
        return [call, rival]
      }
    }
    return []
  }

  private func conflicts(in region: Region.ID) -> [Conflict] {
    (evidence.discarded + evidence.merged).filter { $0.region == region }.map(\.conflict)
  }

  /// A merged row can keep the name of its earlier writer, so the conflict log has the other calls.
  private func calls(storedBy step: ArraySlice<RowHistory.Change>) -> [Int64] {
    guard let region = step.last?.region else { return [] }
    let merged = Set(step.filter { $0.call == nil }.map(\.key))
    let logged = conflicts(in: region).filter {
      $0.at == step.last?.at && merged.contains($0.localKey)
    }
    return (step.compactMap(\.call) + logged.map(\.remote.writer)).distinct
  }

  /// The latest calls that a call did not see, and that changed one of its columns or one that the query names.
  private func rivals(of call: Int64, _ failure: Failure, _ invariant: Invariant)
    -> [Int64]
  {
    let record = evidence.record
    guard let own = record.execution(of: Int(call) - 1) else { return [] }
    func columns(_ write: RowWrite) -> Set<String> {
      let all = record.rows.database.tables[write.after.table].columns.enumerated()
      let changed = all.filter {
        !write.before.exists || !write.after.exists
          || write.before.values[$0.offset] != write.after.values[$0.offset]
      }
      return Set(changed.map { $1.name.lowercased() })
    }
    let words = invariant.sql.lowercased().split { !$0.isLetter && !$0.isNumber && $0 != "_" }
    let relevant = Set(words.map(String.init) + own.writes.flatMap(columns))
    let seen = calls(seenBy: call)
    func rivals(on keys: [Key]) -> [Int64] {
      failure.earlier.reversed().filter { keys.contains($0.key) }.compactMap { change in
        guard let rival = change.call, rival != call,
          let write = record.execution(of: Int(rival) - 1)?.writes.first(where: {
            $0.key == change.key
          })
        else { return nil }
        let isUnseen =
          !seen.contains(rival) || own.reads.contains { $0 == (write.key, write.before.writer) }
          || record.trace(of: rival).flatMap { record.trace(of: call)?.overlaps($0) } == true
        return isUnseen && !columns(write).isDisjoint(with: relevant) ? rival : nil
      }
    }
    let written = own.writes.filter {
      failure.result.tables.contains($0.after.table) || failure.result.keys.contains($0.key)
    }
    let direct = rivals(on: written.prefix(100).map(\.key))
    return direct.isEmpty
      ? rivals(on: failure.result.keys + own.reads.prefix(100).map(\.key)) : direct
  }

  /// The calls that had reached the region which stored a call first.
  private func calls(seenBy call: Int64) -> Set<Int64> {
    var stored: [Region.ID: Set<Int64>] = [:]
    for change in recording.simulation?.rowChanges ?? RowChanges() {
      guard let writer = RowImage(packed: change.value)?.writer else { continue }
      if writer == call {
        return stored[change.region, default: []].union(
          conflicts(in: change.region).filter { $0.at < change.at }.map(\.remote.writer))
      }
      stored[change.region, default: []].insert(writer)
    }
    return []
  }
}
