// Looks for transactions of two types that collide, and that the routes allow to run in different regions.

import SQLExecution
import Support

/// Remembers its attempts, because a plan is found by several audits. Used by one thread.
final class PairSearch {
  /// A proposal that could be run. Most are never needed again, so it has only a summary.
  final class Attempt {
    let collisions: [Collision]
    let changes: [[RowChange]]
    let versions: [Int]
    /// For each transaction, the number of earlier queries that its collision needs.
    fileprivate let checks: [Int]
    /// The possible collisions whose rows or values the two transactions share.
    fileprivate let tried: [Collision]
    fileprivate let proposal: PairProposal
    private let make: () -> Candidate
    private let replay: LogReplay
    private(set) lazy var candidate: Candidate = make()
    private(set) lazy var experiment: Experiment = candidate.experiment(replay)

    fileprivate init(
      _ found: Candidate, _ proposal: PairProposal, tried: [Collision], _ replay: LogReplay,
      make: @escaping () -> Candidate
    ) {
      (collisions, changes, versions) = (
        found.collisions, found.traces.map(\.changes), found.versions
      )
      checks = found.traces.map(\.entry.checks.count)
      (self.proposal, self.tried, self.replay, self.make) = (proposal, tried, replay, make)
    }
  }

  private struct Key: Hashable {
    let types: [ObjectIdentifier]
    let numbering: KeyNumbering
    let tolerated: Set<Int>
    let stopsAtCountedKeys: Bool
    /// For the attempts across homes.
    var rules: [Int: HomeRule] = [:]
  }

  /// The number of different collisions that are kept for one pair of types.
  private static let mostCandidates: Int = 6
  /// The number of attempts with the same collisions. Two transactions can happen to write equal values, which does no harm.
  private static let mostAlike: Int = 2

  let replay: LogReplay
  private var attempts: [Key: [Attempt]] = [:]
  /// The IDs of the variants with a race that rests on an earlier query, among those that `onOneServer` was asked for.
  private(set) var racingEarlier: Set<String> = []

  init(_ replay: LogReplay) { self.replay = replay }

  /// Returns a few attempts for each kind of collision, and the possible collisions that none could try.
  ///
  /// - Parameters:
  ///   - tolerated: The tables whose reads may change without a hazard.
  ///   - homes: The homes of the rows, if both types run there.
  ///   - stopsAtCountedKeys: Whether the first collision of keys from a sequence is all that is wanted, if there is one.
  func search(
    _ first: TypeProfile, _ second: TypeProfile, _ numbering: KeyNumbering, tolerated: Set<Int>,
    homes: Homes? = nil, stopsAtCountedKeys: Bool = false
  )
    -> (found: [Attempt], untested: [Collision])
  {
    let numbering: KeyNumbering =
      first.sequences.isDisjoint(with: second.sequences) ? .shared : numbering
    let possible: [Collision] = Collision.possible(
      first, second, replay, sharesSequences: numbering == .shared)
    guard !possible.isEmpty else { return ([], []) }
    var key: Key = Key(
      types: [first, second].map(ObjectIdentifier.init), numbering: numbering, tolerated: tolerated,
      stopsAtCountedKeys: stopsAtCountedKeys && homes == nil
        && possible.contains { $0.race == .countedKeys })
    let all: [Attempt] = attempts(key, possible) { PairProposals(first, second, replay).all }
    if key.stopsAtCountedKeys, let last = all.last,
      last.collisions.contains(where: { $0.race == .countedKeys })
    {
      return ([last], [])
    }
    var (apart, untested): ([Attempt], [Collision]) = (all, possible)
    if let homes {
      key.rules = homes.rules
      apart = (all + attempts(key, possible) { PairProposals(first, second, replay).across(homes) })
        .filter { homes.allowsApart($0.changes, $0.collisions, at: $0.versions) }
      untested.removeAll { homes.confines($0, first, second) }
    }
    let hidesLimit: Bool = first.hasHiddenLimit || second.hasHiddenLimit
    untested.removeAll { possible in
      // An attempt without a collision says nothing about a limit that it has not reached, or about a search of all homes.
      let needsCollision: Bool = possible.race == .skew && (hidesLimit || homes != nil)
      return apart.contains {
        $0.tried.contains(possible)
          && !(needsCollision
            && (homes == nil
              ? $0.collisions.isEmpty : !$0.collisions.contains { $0.race == .skew }))
      }
    }
    let kinds: [[Collision]] = apart.map(\.collisions).distinct.filter { !$0.isEmpty }
    return (
      kinds.prefix(Self.mostCandidates).flatMap { kind in
        apart.filter { $0.collisions == kind }.prefix(Self.mostAlike)
      }, untested
    )
  }

  /// Returns the colliding transactions of two types as one server would run them, a few for each kind of collision that could be a race there.
  /// A query before a transaction is left out, because no lock or isolation level protects it.
  func onOneServer(_ types: [TypeProfile], tolerated: Set<Int>) -> [Candidate] {
    func isRace(_ collision: Collision) -> Bool {
      [.updates, .updateAndDelete, .skew].contains(collision.race)
        && !tolerated.contains(collision.table)
    }
    let runner: PairRunner = PairRunner(
      replay: replay, numbering: .consecutive, tolerated: tolerated, examinesOrders: true)
    let (first, second): (TypeProfile, TypeProfile) = (
      types[0].withEarlierReads, types[1].withEarlierReads
    )
    let numbering: KeyNumbering =
      first.sequences.isDisjoint(with: second.sequences) ? .shared : .interleaved(regions: 2)
    let possible: [Collision] = Collision.possible(
      first, second, replay, sharesSequences: numbering == .shared)
    let key: Key = Key(
      types: [first, second].map(ObjectIdentifier.init), numbering: numbering, tolerated: tolerated,
      stopsAtCountedKeys: false)
    var found: [Candidate] = []
    func isWanted(_ collisions: [Collision]) -> Bool {
      collisions.contains(where: isRace) && found.count < Self.mostCandidates
        && found.count { $0.collisions == collisions } < Self.mostAlike
    }
    let all: [Attempt] =
      possible.isEmpty ? [] : attempts(key, possible) { PairProposals(first, second, replay).all }
    for attempt in all
    where attempt.collisions.contains(where: { $0.race == .skew && !$0.isDoubtful }) {
      racingEarlier.formUnion(zip(types, attempt.checks).filter { $1 > 0 }.map(\.0.id))
    }
    for attempt in all where isWanted(attempt.collisions) {
      let sides: [PairProposal.Side] = zip(types, attempt.proposal.sides).compactMap { type, side in
        type.samples.first { $0.entry.transaction.end == side.sample.entry.transaction.end }.map {
          (type, $0, Array(side.statements.dropFirst(side.sample.entry.checks.count)))
        }
      }
      guard sides.count == 2,
        let candidate = runner.run(PairProposal(sides: sides, version: attempt.proposal.version)),
        candidate.mayInterleave, isWanted(candidate.collisions)
      else { continue }
      found.append(candidate)
    }
    return found
  }

  private func attempts(_ key: Key, _ possible: [Collision], _ proposals: () -> [PairProposal])
    -> [Attempt]
  {
    if let known = attempts[key] { return known }
    let runner: PairRunner = PairRunner(
      replay: replay, numbering: key.numbering, tolerated: key.tolerated)
    var seen: Set<[Collision]> = [[]]
    var isDone: Bool = false
    let all: [Attempt] = proposals().compactMap { proposal in
      guard !isDone, let found = runner.run(proposal) else { return nil }
      isDone = key.stopsAtCountedKeys && found.collisions.contains { $0.race == .countedKeys }
      let tried: [Collision] = tried(possible, by: found)
      if seen.insert(found.collisions).inserted {
        return Attempt(found, proposal, tried: tried, replay) { found }
      }
      return Attempt(found, proposal, tried: tried, replay) {
        guard let again = runner.run(proposal) else {
          preconditionFailure("a proposal has the same result every time")
        }
        return again
      }
    }
    attempts[key] = all
    return all
  }

  private func tried(_ possible: [Collision], by candidate: Candidate) -> [Collision] {
    guard candidate.traces.allSatisfy({ !$0.changes.isEmpty }) else { return [] }
    let statements: LogStatements = replay.statements
    lazy var shared: Set<ColumnPlace> = {
      let own: [[RootedValue]] = candidate.traces.map {
        statements.rootedValues(of: $0.changes, $0.steps.lazy.map(\.statement))
      }
      return Set(Set(own[0]).intersection(own[1]).map(\.root))
    }()
    return possible.filter { collision in
      collision.race == .skew || candidate.collisions.contains { $0.table == collision.table }
        || statements.schema.tables[collision.table].types.indices.contains {
          shared.contains(statements.root(of: ColumnPlace(table: collision.table, column: $0)))
        }
    }
  }
}
