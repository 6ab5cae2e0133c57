// The volatile state of the leader of `coordinated`: the calls that wait for their dependencies,
// and the calls that it has logged but not yet delivered.

import Histories
import Simulation

extension CRDT {
  /// Volatile leader state, reset at each election.
  struct Leadership: Hashable {
    private struct Waiting: Hashable {
      let proposal: Proposal
      let until: Instant
    }

    private struct Logged: Hashable {
      let id: Request.ID
      let seen: VersionVector
      let rows: [RowID]
    }

    let term: Int64
    /// The operations that this term's records have carried so far.
    var shipped: VersionVector = VersionVector()
    /// The rows that the logged calls change, as they will be once all of those are delivered.
    private(set) var tentativeRows: [RowID: Row] = [:]
    /// The updates that the last logged call saw, and its own effect.
    private(set) var lastSeen: VersionVector = VersionVector()
    /// By the client's region. Its version vector only grows, so its oldest call is ready first.
    private var waiting: [ArraySlice<Waiting>]
    /// In the order of the log.
    private var logged: ArraySlice<Logged> = []
    private var loggedIDs: Set<Request.ID> = []
    /// For each tentative row, the last logged call that changes it.
    private var lastWriters: [RowID: Request.ID] = [:]

    init(term: Int64, in topology: Topology) {
      self.term = term
      waiting = Array(repeating: [], count: topology.count)
    }

    mutating func admit(_ proposal: Proposal, from region: Region.ID, until deadline: Instant) {
      waiting[region.index].append(Waiting(proposal: proposal, until: deadline))
    }

    /// Removes and returns the oldest call whose dependencies have arrived. It drops expired calls.
    mutating func takeReady(including included: VersionVector, at now: Instant) -> Request? {
      var oldest: (region: Int, until: Instant)?
      for region in waiting.indices {
        while let first = waiting[region].first, first.until < now { waiting[region].removeFirst() }
        guard let first = waiting[region].first, included.includes(first.proposal.seen),
          first.until < oldest?.until ?? .never
        else { continue }
        oldest = (region, first.until)
      }
      guard let oldest else { return nil }
      return waiting[oldest.region].removeFirst().proposal.request
    }

    func hasLogged(_ id: Request.ID) -> Bool { loggedIDs.contains(id) }

    /// Adds a logged call, with the rows as its effect leaves them.
    mutating func log(_ decision: Decision, writing rows: [(id: RowID, row: Row)]) {
      logged.append(Logged(id: decision.id, seen: decision.seen, rows: rows.map(\.id)))
      loggedIDs.insert(decision.id)
      lastSeen = decision.seen
      for (id, row) in rows {
        tentativeRows[id] = row
        lastWriters[id] = decision.id
      }
    }

    /// Updates the tentative rows that a local operation changes. Operations commute, so the
    /// result is the same as if it had come before the logged calls.
    mutating func merge(_ rows: [(id: RowID, row: Row)]) {
      for (id, row) in rows where lastWriters[id] != nil { tentativeRows[id] = row }
    }

    /// Forgets the calls that are committed, and whose effects are in the leader's own rows.
    mutating func forgetDelivered(including included: VersionVector, in groupStore: any Store) {
      while let first = logged.first, included.includes(first.seen),
        DecisionMachine.hasDecided(first.id, in: groupStore)
      {
        logged.removeFirst()
        loggedIDs.remove(first.id)
        for id in first.rows where lastWriters[id] == first.id {
          tentativeRows[id] = nil
          lastWriters[id] = nil
        }
      }
    }
  }
}
