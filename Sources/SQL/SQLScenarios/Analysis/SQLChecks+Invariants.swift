// Checks the scenario's invariants on the user's tables, and explains a violation by the transactions after which it appeared.

import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

extension SQLChecks {
  func verdict(on invariant: Invariant) -> Verdict {
    var offending: [(database: Int, result: FinalTables.QueryResult)] = []
    var unknown = missingRows
    var results: [(region: String, rows: [[String]], columns: [String])] = []
    for (index, database) in databases.enumerated() {
      do {
        let result = try database.tables.query(
          invariant.sql, limit: Invariant.mostRows, seed: recording.seed)
        results.append((database.regions, result.rows, result.columns))
        let found = invariant.check(result.rows)
        unknown = unknown ?? found.unknown
        if found.validity == .violated { offending.append((index, result)) }
      } catch { unknown = error.message }
    }
    var verdict = verdict(
      invariant.name, offending, judged: evidence.regions.count, unknown: unknown,
      summary: invariant.summary(of: results.map(\.rows), databases: evidence.regions.count)
    ) { index, result in
      let conclusion =
        "in \(databases[index].regions), "
        + invariant.violation(result.rows, columns: result.columns)
      let region = evidence.regions[index]
      if invariant.isStated, let journal = recording.simulation?.rowChanges,
        let failure = try? RowHistory(of: region, journal, evidence.record.rows, evidence.holders)?
          .failure(
            of: invariant, now: recording.load.upperBound.nanoseconds, seed: recording.seed)
      {
        return anomaly(of: failure, invariant, in: region.id, conclusion)
      }
      let discarded = evidence.discarded.first { result.tables.contains($0.conflict.local.table) }
      let keys = result.keys.isEmpty ? discarded.map { [$0.key] } ?? [] : result.keys
      return evidence.anomaly("invariant", rows: keys, conclusion) { shown in
        invariant.isStated && !shown.isEmpty
          ? "These transactions wrote rows that the query reads. They need not be the cause" : nil
      }
    }
    verdict.reading = invariant.reading(in: results)
    return verdict
  }

  /// Shows the transactions of the step, with the concurrent ones that changed the same data.
  private func anomaly(
    of failure: RowHistory.Failure, _ invariant: Invariant, in region: Region.ID,
    _ conclusion: String
  ) -> Anomaly {
    func time(_ step: ArraySlice<RowHistory.Change>) -> String {
      fixed(evidence.seconds(step.last?.at.nanoseconds ?? 0), 3)
    }
    let stored = calls(storedBy: failure.changes, in: region)
    let causes =
      stored.isEmpty
      ? failure.changes.compactMap { $0.before.flatMap(RowImage.init)?.writer }.distinct : stored
    let rivals = stored.prefix(2).flatMap { self.rivals(of: $0, failure, invariant) }
    let relapse = failure.lasting.map { step in
      ". It held again, and has failed since \(time(step)) s"
        + (calls(storedBy: step, in: region).first.map { ", after \(evidence.describe(call: $0))" }
          ?? "")
    }
    return evidence.anomaly(
      "invariant", rows: failure.changes.map(\.key), calls: causes + rivals, conclusion
    ) { shown in
      let labels = shown.indices.filter { causes.contains(shown[$0]) }.map { "T\($0 + 1)" }
      let more = causes.count > labels.count ? ["\(causes.count - labels.count) more"] : []
      let found = Invariant.text(of: failure.result.rows, columns: failure.result.columns)
      return
        "The invariant \(failure.isFirst ? "first failed" : "stopped holding") in \(evidence.topology.name(of: region)) "
        + "at \(time(failure.changes)) s, when that region \(stored.isEmpty ? "rolled back" : "stored") "
        + "\((labels + more).joined(separator: " and ")). The query then returned \(found)\(relapse ?? "")"
    }
  }

  private func conflicts(in region: Region.ID) -> [Conflict] {
    (evidence.discarded + evidence.merged).filter { $0.region == region }.map(\.conflict)
  }

  /// A merged row can keep the name of its earlier writer, so the conflict log has the other calls.
  private func calls(storedBy step: ArraySlice<RowHistory.Change>, in region: Region.ID) -> [Int64]
  {
    let merged = Set(step.filter { $0.call == nil }.map(\.key))
    let logged = conflicts(in: region).filter {
      $0.at == step.last?.at && merged.contains($0.localKey)
    }
    return (step.compactMap(\.call) + logged.map(\.remote.writer)).distinct
  }

  /// The latest calls that a call did not see, and that changed one of its columns or one that the query names.
  private func rivals(of call: Int64, _ failure: RowHistory.Failure, _ invariant: Invariant)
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
        guard let rival = change.call,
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
