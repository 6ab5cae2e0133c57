// Gives each writing transaction the queries and the other writers of its request.
//
// Without comments, a write may depend on:
// - the queries since its connection's last write, except listings and start-up tests;
// - an earlier query of the rows that it changes, also on another connection of a pool;
// - a poll such as `WHERE id > 41`, if the write saves the last ID found;
// - a preceding transaction that only deletes, because the number of deleted rows can be a check;
// - a count or a sum that usually follows it, because an application may check its limit after writing;
// - the two writes before it, because a request can commit several times.
//
// Without a comment that states the request, a dependence is certain if it recurs. A conflict that rests on any other is a gap.

import SQLExecution
import StatementLogs

/// Another writing transaction of a request. It is stated if a comment joins the two.
struct Partner: Hashable {
  let variant: Int
  let isLater, isStated, isCertain: Bool
}

/// The place of a writing transaction in its request.
struct RequestPart {
  /// The queries of earlier transactions, the newest first, and those after the request's last write.
  var earlier: [(statement: LoggedStatement, isCertain: Bool)] = []
  var later: [LoggedStatement] = []
  /// The earlier queries that are taken to decide nothing.
  var listings: [LoggedStatement] = []
  var partners: [Partner] = []
  /// The changes of all its transactions, if a comment joins several.
  var changes: [(rows: [RowChange], version: Int)] = []
}

/// Chooses among the transactions that a `RequestHistory` offers, by their tables and their values.
struct Requests {
  private typealias Query = (statement: LoggedStatement, asked: [RootedValue], keys: [RootedValue])
  private typealias Check = (statement: LoggedStatement, evidence: Evidence)
  /// A transaction, whether it committed or not. One that has committed a write has a place among the variants.
  private typealias Step = (transaction: LoggedTransaction, place: (variant: Int, index: Int)?)

  /// How often a query must precede a variant to be certain. Unless they are usual, a listing is left out, and so is a probe, the
  /// first query of a connection, if it never finds a row. A page is always left out.
  /// An aggregate on another connection of a pool counts only if it is usual, and is never certain.
  /// A `nearby` query only shares a key, on another connection. Few keys make that common, so it must always precede the variant.
  private enum Evidence { case once, usually, always, nearby, poll, listing, probe, page, pool }

  /// How many recent queries are searched for a check of a new row, of a key, and for an aggregate. `alike` limits the checks of one shape.
  private static let reach: (values: Int, keys: Int, any: Int, alike: Int) = (100, 10, 2, 20)

  private(set) var variants: [[LogReplay.Entry]]
  private let replay: LogReplay
  private var statements: LogStatements { replay.statements }
  private let steps: [Step]
  private let writes: [[Access]]
  private let history: RequestHistory
  private var queries: [[Query]] = []
  /// The queries of the last transactions that only read.
  private var recent: ArraySlice<(step: Int, connection: Int, query: Query)> = []

  init(_ variants: [[LogReplay.Entry]], _ replay: LogReplay) {
    var steps: [Step] = replay.rolledBack.map { ($0, nil) }
    let writes: [[Access]] = variants.map { replay.statements.writes(of: $0[0].transaction) }
    for (variant, all) in variants.enumerated() {
      steps += all.indices.map {
        (all[$0].transaction, writes[variant].isEmpty ? nil : (variant, $0))
      }
    }
    steps.sort { $0.transaction.end < $1.transaction.end }
    (self.variants, self.replay, self.steps, self.writes) = (variants, replay, steps, writes)
    history = RequestHistory(steps.map(\.transaction), kinds: steps.map(\.place?.variant))
    let checks: [[Check]] = steps.indices.map { add($0) }
    let writers: [Int] = steps.indices.filter { steps[$0].place != nil }
    for same in writers.grouped(by: { steps[$0].place?.variant }) { settle(same, checks) }
    for places in history.statedWriters.map({ $0.compactMap { steps[$0].place } }) {
      let changes = places.map { (variants[$0][$1].changes, variants[$0][$1].version) }
      for (variant, index) in places { self.variants[variant][index].request.changes = changes }
    }
  }

  /// Links a writer to its partners, and returns its earlier queries.
  private mutating func add(_ step: Int) -> [Check] {
    let (statements, transaction) = (statements, steps[step].transaction)
    let own: [LoggedStatement] = transaction.statements
    queries.append(own.compactMap(query))
    guard let place = steps[step].place else {
      recent += queries[step].map { (step, transaction.connection, $0) }
      recent.removeFirst(max(0, recent.count - Self.reach.values))
      return []
    }
    let entry: LogReplay.Entry = variants[place.variant][place.index]
    lazy var written = Set(writes[place.variant].map(\.table) + entry.changes.map(\.table))
    lazy var known = Set(statements.rootedValues(of: entry.changes, own))
    let inserts = own.prefix(50).lazy.filter { $0.template.verb == "insert" }
    lazy var inserted = Set(inserts.flatMap(statements.rootedValues))
    func sharesRow(_ own: Query) -> Bool { !own.keys.isEmpty && known.isSuperset(of: own.keys) }
    // A query for the children of a parent is not a check that the new row is missing.
    func seeksNewRow(_ query: Query) -> Bool {
      inserted.isSuperset(of: query.asked)
        && (query.asked.count > 1
          || query.asked.contains { !entry.insertedRows(of: $0.root.table).isEmpty })
    }
    let polls: [Query] = history.polls[step, default: []].flatMap { queries[$0] }
    var (checks, shapes): ([Check], Set<String>) = (polls.map { ($0.statement, .poll) }, [])
    for other in history.predecessors[step] {
      let writes: [Access]? = steps[other.index].place.map { self.writes[$0.variant] }
      let isLastRead: Bool = writes == nil && other.between == 0
      // The row count of a delete is its only result.
      var isSuggested = other.between == 0 && writes?.allSatisfy { $0.kind == .delete } == true
      for query in queries[other.index].reversed() {
        // A transaction's queries of the tables that it writes are taken for checks of its own writes.
        let isChanged: Bool = statements[query.statement.template].tables.contains { table in
          written.contains(table) && writes?.contains { $0.table == table } != true
        }
        let isRelated: Bool =
          query.keys.isEmpty ? isChanged : sharesRow(query) && (isChanged || writes == nil)
        let isNearest: Bool = isRelated && shapes.insert(query.statement.shape).inserted
        isSuggested = isSuggested || isNearest
        if other.isPooled { continue }
        if other.isJoined || isLastRead && seeksNewRow(query) {
          checks.append((query.statement, .once))
        } else if isNearest || isLastRead {
          let isProbe = query.asked.isEmpty && writes == nil && history.opensConnection(other.index)
          let usual: Evidence = isProbe ? .probe : isRelated ? .usually : .always
          checks.append((query.statement, listing(query.statement, entry) ?? usual))
        }
      }
      // Order alone says little of a transaction that starts with a check of its own.
      let isBlind: Bool = queries[step].first?.statement.template !== own[0].template
      let order = history.order(of: other, before: step)
      let check = recent.last.flatMap { $0.step < other.index ? $0.query.statement : nil }
      let inPool = order.isUsual && (isSuggested || check?.summarizesRows == true)
      let inTurn = other.isJoined || isSuggested || order.isAlone || order.isUsual && isBlind
      guard let first = steps[other.index].place, other.isPooled ? inPool : inTurn else { continue }
      let isCertain: Bool = other.isJoined || order.recurs && !other.isPooled
      for (own, mate) in [(first, place), (place, first)] {
        variants[own.variant][own.index].request.partners.append(
          Partner(
            variant: mate.0, isLater: own == first, isStated: other.isJoined, isCertain: isCertain))
      }
    }
    for (age, other) in recent.reversed().enumerated() where !history.areApart(other.step, step) {
      let (query, statement) = (other.query, other.query.statement)
      let isNear = age < Self.reach.keys && other.connection != transaction.connection
      let isPooled = age < Self.reach.any && history.isPooled(other.step, before: step)
      let isKnown = seeksNewRow(query) || isNear && sharesRow(query)
      guard isKnown || isPooled && statement.summarizesRows else { continue }
      checks.append((statement, !isKnown ? .pool : seeksNewRow(query) ? .once : .nearby))
    }
    if checks.isEmpty { return [] }
    var seen = Dictionary(grouping: own, by: \.shape).mapValues { Set($0.map(\.values)) }
    return checks.filter { query, _ in
      seen[query.shape, default: []].count < own.count + Self.reach.alike
        && seen[query.shape, default: []].insert(query.values).inserted
    }
  }

  private func query(_ own: LoggedStatement) -> Query? {
    guard !own.isUndone, own.defect == nil, !statements[own.template].mayWrite,
      !replay.writtenTables.isDisjoint(with: statements[own.template].tables),
      (try? statements.prepare(own)) != nil
    else { return nil }
    let asked: [RootedValue] = statements.rootedValues(of: own)
    return (own, asked, asked.filter { statements.identifies($0.root) })
  }

  private func listing(_ statement: LoggedStatement, _ entry: LogReplay.Entry) -> Evidence? {
    let query: ResolvedTemplate = statements[statement.template]
    guard query.prepared?.fields.count ?? 0 > 1, let length = statement.lengthOfListing, length > 1
    else { return nil }
    let takesRows = entry.changes.contains { $0.before != nil && query.tables.contains($0.table) }
    return takesRows || length == .max ? .listing : .page
  }

  private func findsNothing(_ query: LoggedStatement) -> Bool {
    let tables: [Int] = statements[query.template].tables
    let writers = replay.entries.lazy.filter { $0.changes.contains { tables.contains($0.table) } }
    return ([replay.entries[0].version] + writers.map { $0.version + 1 }).allSatisfy {
      (try? statements.run(query, in: replay.snapshot(at: $0).openSession()))?.isEmpty == true
    }
  }

  /// Weighs the queries around the writers of one variant. Without a comment, only a usual count or sum follows a write.
  private mutating func settle(_ same: [Int], _ checks: [[Check]]) {
    func counts(_ all: [[LoggedStatement]]) -> [String: Int] {
      Dictionary(grouping: all.flatMap { Set($0.map(\.shape)) }, by: \.self).mapValues(\.count)
    }
    let later = same.map { history.successors[$0].flatMap { queries[$0].map(\.statement) } }
    let (before, after) = (counts(same.map { checks[$0].map(\.statement) }), counts(later))
    func countsOfChecks(without weak: [Evidence]) -> [String: Int] {
      counts(same.map { checks[$0].filter { !weak.contains($0.evidence) }.map(\.statement) })
    }
    // If an application has few kinds of query, one of them is the last before every write.
    let related: [String: Int] = countsOfChecks(without: [.pool])
    let linked: [String: Int] = countsOfChecks(without: [.pool, .nearby])
    func recurs(_ query: LoggedStatement, _ evidence: Evidence) -> Bool {
      let isAlways: Bool = related[query.shape] == max(2, same.count)
      return switch evidence {
      case .once: true
      case .always, .nearby: isAlways
      case .usually: isAlways || 2 * linked[query.shape, default: 0] > same.count
      case .poll, .listing, .probe, .page, .pool: 2 * before[query.shape, default: 0] >= same.count
      }
    }
    for (step, later) in zip(same, later) {
      guard let (variant, index) = steps[step].place else { continue }
      var part: RequestPart = variants[variant][index].request
      part.later = later.filter {
        let isUsual: Bool = 2 * after[$0.shape, default: 0] > same.count
        return $0.comment != nil && history.requests[step] != nil
          || isUsual && statements[$0.template].calls("count", "sum")
      }
      for (query, evidence) in checks[step] {
        let isCertain: Bool = recurs(query, evidence)
        let isIdle = evidence == .listing || !isCertain && evidence == .probe && findsNothing(query)
        if evidence == .page || isIdle && !isCertain {
          part.listings.append(query)
        } else if evidence != .pool || before[query.shape, default: 0] > 1 && isCertain {
          part.earlier.append((query, isCertain && evidence != .pool))
        }
      }
      variants[variant][index].request = part
    }
  }
}
