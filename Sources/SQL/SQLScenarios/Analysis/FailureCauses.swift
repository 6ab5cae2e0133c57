// Chooses the few transactions that explain the failure of a rule: the one that crossed the limit,
// and a concurrent one that it did not see.
//
// A rival on other rows, such as the delete of a parent, is found by taking its changes back and
// checking the rule again. A rival on the same row cannot be taken back, so it is the latest one.
// `MergedRowCauses` finds a rival that wrote another column of the row.

import Analysis
import Histories
import Recordings
import Relational
import Simulation

/// The calls behind one failure.
struct FailureCauses {
  /// The calls that the failing step stored, or else those that it rolled back.
  let crossing: [Int64]
  let isRollback: Bool
  /// `crossing` and their rivals, the most important first.
  private(set) var all: [Int64] = []

  private static let mostTestedCalls: Int = 8

  private let failure: RuleFailure
  private let watch: RuleWatch
  private let reading: Subject
  private let evidence: SQLEvidence
  private let journal: RowChanges
  /// The words of the rule's SQL, in lower case.
  private let words: Set<String>

  /// The rows that show the failure, the tables that the rule scans, and its SQL.
  typealias Subject = (keys: [Key], tables: [Int], sql: String)

  init(_ failure: RuleFailure, _ watch: RuleWatch, reading: Subject, _ checks: SQLChecks) throws {
    (self.failure, self.watch, self.reading) = (failure, watch, reading)
    evidence = checks.evidence
    journal = checks.recording.simulation?.rowChanges ?? RowChanges()
    let words: [Substring] = reading.sql.lowercased().split {
      !$0.isLetter && !$0.isNumber && $0 != "_"
    }
    self.words = Set(words.map(String.init))
    if evidence.options.mergesRows {
      all = try MergedRowCauses(
        failure: failure, watch: watch, evidence: evidence, words: self.words
      ).calls()
    }
    let stored = all.isEmpty ? checks.evidence.calls(storedBy: failure.changes) : [all[0]]
    isRollback = stored.isEmpty
    crossing = stored.isEmpty ? failure.changes.compactMap { $0.before?.writer }.distinct : stored
    // Of several calls in one step, those that wrote the rule's rows come first.
    let isShown = { (call: Int64) in
      checks.evidence.writes(of: call).contains { reading.keys.contains($0.key) }
    }
    let ordered = crossing.filter(isShown) + crossing.filter { !isShown($0) }
    for call in ordered.prefix(3) where all.isEmpty {
      let rivals = try rivals(ofCrossing: call)
      if !rivals.isEmpty { all = [call] + rivals }
    }
    if all.isEmpty, crossing.count == 1 {
      let rival: Int64? = try necessaryCall(among: pendingChanges(beside: crossing[0]))
      all = crossing + (rival.map { [$0] } ?? earlierPair(before: crossing[0]))
    }
    all = (all + ordered).distinct
    // Further calls are shown only if all of them fit. One of many earlier sales explains nothing.
    let others: [Int64] = try otherNecessaryCalls()
    if all.count + others.count <= SQLEvidence.mostShownCalls { all += others }
  }

  /// Returns the calls outside `all` without which the rule holds. It is empty if there are too many to test.
  private func otherNecessaryCalls() throws -> [Int64] {
    let watched: [RowHistory.Change] = (failure.earlier + failure.changes).filter {
      watch.isWatched($0.key)
    }
    let keys: Set<Key> = Set(reading.keys)
    let lists: [[Int64]] = [watched, watched.filter { keys.contains($0.key) }].map {
      $0.compactMap(\.call).distinct.filter { !all.contains($0) }
    }
    // The change of a shown row can carry the values of the shown calls, as after a merge.
    let shownRows: Set<Key> = Set(all.flatMap(evidence.writes(of:)).map(\.key))
    return try (lists.first { $0.count <= Self.mostTestedCalls } ?? []).filter { call in
      let own: [RowHistory.Change] = watched.filter { $0.call == call }
      let canTakeBack: Bool = own.allSatisfy { change in
        !shownRows.contains(change.key) && watched.last { $0.key == change.key }?.call == call
      }
      return try canTakeBack && holds(without: own)
    }
  }

  private func rivals(ofCrossing call: Int64) throws -> [Int64] {
    let unseen = unseenChanges(by: call, in: failure.earlier)
    guard !unseen.isEmpty else { return [] }
    let own = Set(evidence.writes(of: call).map(\.key))
    if let rival = try necessaryCall(among: unseen.filter { !own.contains($0.key) }) {
      return [rival]
    }
    // If the rule holds without the change of one row, the rivals on the others are bystanders.
    let decisive = try own.sorted().filter(watch.isWatched).prefix(8).first { key in
      let changes = failure.changes.filter { $0.key == key }
      return try !changes.isEmpty && holds(without: changes)
    }
    let direct = decisive.map { rivals(of: call, among: unseen, on: [$0]) } ?? []
    return direct.isEmpty ? rivals(of: call, among: unseen) : direct
  }

  private func holds(without changes: [RowHistory.Change]) throws -> Bool {
    if case .holds = try watch.finding(on: failure.state, of: failure.view, without: changes) {
      return true
    }
    return false
  }

  /// Takes calls back from the latest on, and returns the one with which the rule holds again.
  private func necessaryCall(among unseen: [RowHistory.Change]) throws -> Int64? {
    let changes = unseen.filter { watch.isWatched($0.key) }
    let calls: [Int64] = changes.reversed().compactMap(\.call).distinct
    func holdsWithout(latest count: Int) throws -> Bool {
      let removed = Set(calls.prefix(count))
      return try holds(without: changes.filter { $0.call.map(removed.contains) == true })
    }
    guard !calls.isEmpty else { return nil }
    var (broken, holding) = (0, 1)
    while try !holdsWithout(latest: holding) {
      guard holding < calls.count else { return nil }
      (broken, holding) = (holding, min(2 * holding, calls.count))
    }
    while holding - broken > 1 {
      let middle = (broken + holding) / 2
      if try holdsWithout(latest: middle) { holding = middle } else { broken = middle }
    }
    return calls[holding - 1]
  }

  /// If the call that crossed the limit ran alone, the cause is an earlier pair that did not.
  private func earlierPair(before call: Int64) -> [Int64] {
    guard let own = evidence.record.execution(of: Int(call) - 1) else { return [] }
    let used = Set(own.reads.map(\.key) + own.writes.map(\.key))
    let related = failure.earlier.reversed().filter {
      used.contains($0.key)
        || reading.tables.contains(evidence.record.rows.initial[Int($0.key)].table)
    }
    for earlier in related.compactMap(\.call).distinct.prefix(20) {
      let unseen = unseenChanges(by: earlier, in: failure.earlier).filter { $0.call != call }
      if let rival = rivals(of: earlier, among: unseen).first { return [earlier, rival] }
    }
    return []
  }

  // MARK: Rivals on the same rows

  /// The rivals on the rule's rows that a call wrote, or else one on a row that it or the rule read.
  private func rivals(of call: Int64, among unseen: [RowHistory.Change]) -> [Int64] {
    guard let own = evidence.record.execution(of: Int(call) - 1) else { return [] }
    let written = own.writes.filter {
      reading.tables.contains($0.after.table) || reading.keys.contains($0.key)
    }
    let direct = rivals(of: call, among: unseen, on: written.prefix(100).map(\.key))
    guard direct.isEmpty else { return direct }
    let read: [Key] = reading.keys + own.reads.prefix(100).map(\.key)
    return Array(rivals(of: call, among: unseen, on: read).prefix(1))
  }

  /// For each row, the latest unseen call that changed one of the call's columns, or one that the
  /// rule names. Of two additions to a column, one in the same direction is the better rival.
  private func rivals(of call: Int64, among unseen: [RowHistory.Change], on keys: [Key]) -> [Int64]
  {
    let own = evidence.writes(of: call)
    let relevant = words.union(own.flatMap(changedColumns))
    let candidates: [RowWrite] = unseen.reversed().filter { keys.contains($0.key) }.compactMap {
      change in change.call.flatMap { evidence.writes(of: $0).first { $0.key == change.key } }
    }.filter { !relevant.isDisjoint(with: changedColumns(of: $0)) }
    return candidates.map(\.key).distinct.compactMap { key in
      let rivals = candidates.lazy.filter { $0.key == key }
      let directions = own.first { $0.key == key }?.directions
      return (rivals.first { $0.directions == directions } ?? rivals.first)?.after.writer
    }.distinct
  }

  private func changedColumns(of write: RowWrite) -> [String] {
    let tables = evidence.record.rows.database.tables
    guard tables.indices.contains(write.after.table) else { return [] }
    return tables[write.after.table].columns.enumerated().filter { column, _ in
      !write.before.values.indices.contains(column) || !write.after.values.indices.contains(column)
        || write.before.values[column] != write.after.values[column]
    }.map { $1.name.lowercased() }
  }

  // MARK: Concurrency

  /// The changes of rows by other calls that a call did not see.
  private func unseenChanges(by call: Int64, in changes: ArraySlice<RowHistory.Change>)
    -> [RowHistory.Change]
  {
    let record = evidence.record
    guard let own = record.execution(of: Int(call) - 1) else { return [] }
    let seen = calls(seenBy: call)
    let read = Set(own.reads.map { SIMD2<Int64>(Int64($0.key), $0.writer) })
    let trace = record.trace(of: call)
    return changes.filter { change in
      guard let rival = change.call, rival != call, record.rows.isRow(Int64(change.key)) else {
        return false
      }
      return !seen.contains(rival)
        || record.trace(of: rival).flatMap { trace?.overlaps($0) } == true
        || evidence.writes(of: rival).contains {
          $0.key == change.key && read.contains([Int64($0.key), $0.before.writer])
        }
    }
  }

  /// The earlier changes of other rows by calls that had no answer when a call began. A design that orders
  /// transactions after it has run them stores these first, although the call did not see them.
  private func pendingChanges(beside call: Int64) -> [RowHistory.Change] {
    let own: Set<Key> = Set(evidence.writes(of: call).map(\.key))
    let start = evidence.history.calls[Int(call) - 1]
    return failure.earlier.filter { change in
      guard let rival = change.call, rival != call, !own.contains(change.key) else { return false }
      return evidence.history.returns[Int(rival) - 1] > start
    }
  }

  /// The calls that had reached the region which ran a call, when any region first stored it.
  private func calls(seenBy call: Int64) -> Set<Int64> {
    var stored: [Region.ID: Set<Int64>] = [:]
    let origin: Region.ID? = evidence.record.trace(of: call).map { Region.ID($0.region) }
    for change in journal {
      guard let writer = RowImage.writer(ofPacked: change.value) else { continue }
      if writer == call {
        let region: Region.ID = origin ?? change.region
        return stored[region, default: []].union(
          evidence.conflicts(in: region).filter { $0.at < change.at }.map(\.remote.writer))
      }
      stored[change.region, default: []].insert(writer)
    }
    return []
  }
}

extension RowWrite {
  /// For each column, whether the write raised it, lowered it, or did neither.
  fileprivate var directions: [Int] {
    zip(before.values, after.values).map { old, new in
      guard let old = old.numericValue, let new = new.numericValue else { return 0 }
      return old < new ? 1 : old > new ? -1 : 0
    }
  }
}

extension Datum {
  /// The number that a column holds. A decimal is stored as text.
  fileprivate var numericValue: Double? { Double(literal.filter { $0 != "'" }) }
}

extension SQLEvidence {
  fileprivate func writes(of call: Int64) -> [RowWrite] {
    record.writes(of: Int(call) - 1)
  }

  fileprivate func conflicts(in region: Region.ID) -> [Conflict] {
    (discarded + merged).filter { $0.region == region }.map(\.conflict)
  }

  /// A merged row can keep the name of its earlier writer, so the conflict log has the other calls.
  func calls(storedBy step: ArraySlice<RowHistory.Change>) -> [Int64] {
    guard let region = step.last?.region else { return [] }
    let merged = Set(step.filter { $0.call == nil }.map(\.key))
    let logged = conflicts(in: region).filter {
      $0.at == step.last?.at && merged.contains($0.localKey)
    }
    return (step.compactMap(\.call) + logged.map(\.remote.writer)).distinct
  }
}
