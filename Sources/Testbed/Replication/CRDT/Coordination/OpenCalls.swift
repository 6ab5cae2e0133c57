// The coordinated calls of a region's own clients, from their arrival until their response. Each
// step looks only at the calls that are due, so its cost does not grow with the number in flight.

import Histories
import Simulation

extension CRDT {
  /// The calls that wait for the leader's decision.
  struct OpenCalls: Hashable {
    private struct Pending: Hashable {
      let proposal: Proposal
      var wasSent: Bool = false
      var isDecided: Bool = false
    }

    private struct Event: Hashable {
      let id: Request.ID
      let at: Instant
    }

    /// The dictionary is never iterated, so its order does not matter.
    private var calls: [Request.ID: Pending] = [:]
    /// When calls arrived, and when they were last sent, ascending. Both can have answered calls.
    private var arrivals: ArraySlice<Event> = []
    private var attempts: ArraySlice<Event> = []
    private var unsent: [Request.ID] = []
    /// The leader that `attempts` went to.
    private var leader: Region.ID?
    /// The decisions whose effects or dependencies the region has not delivered yet.
    private var decisions: [Decision] = []

    var count: Int { calls.count }

    /// Adds a call, unless it is open already.
    mutating func add(_ proposal: Proposal, at now: Instant) {
      let id: Request.ID = proposal.request.id
      guard calls[id] == nil else { return }
      calls[id] = Pending(proposal: proposal)
      arrivals.append(Event(id: id, at: now))
      unsent.append(id)
    }

    /// Notes a committed decision. It ignores those for the clients of other regions.
    mutating func note(_ decision: Decision) {
      guard calls[decision.id]?.isDecided == false else { return }
      calls[decision.id]?.isDecided = true
      decisions.append(decision)
    }

    /// Returns the calls to send now: new ones, overdue ones, and all of them to a new leader.
    mutating func takeDue(for leader: Region.ID, at now: Instant, resendingAfter timeout: Duration)
      -> [Proposal]
    {
      var due: [Request.ID] = []
      while let first = attempts.first, leader != self.leader || now - first.at > timeout {
        due.append(attempts.removeFirst().id)
      }
      due += unsent
      unsent = []
      self.leader = leader
      var proposals: [Proposal] = []
      for id in due {
        guard let call = calls[id], !call.isDecided else { continue }
        calls[id]?.wasSent = true
        attempts.append(Event(id: id, at: now))
        proposals.append(call.proposal)
      }
      return proposals
    }

    /// Removes the calls that have ended, and returns their responses.
    ///
    /// - Parameters:
    ///   - included: The region's version vector.
    ///   - now: The time.
    ///   - timeout: The age at which the region gives a call up.
    mutating func takeResponses(
      including included: VersionVector, at now: Instant, timeout: Duration
    )
      -> [(id: Request.ID, outcome: Outcome)]
    {
      var responses: [(id: Request.ID, outcome: Outcome)] = []
      for decision in decisions where included.includes(decision.seen) {
        if calls.removeValue(forKey: decision.id) != nil {
          responses.append((decision.id, decision.outcome))
        }
      }
      decisions.removeAll { included.includes($0.seen) }
      while let first = arrivals.first, calls[first.id] == nil || now - first.at > timeout {
        arrivals.removeFirst()
        // A call that was sent to a leader can still commit, so it gets no response.
        if calls.removeValue(forKey: first.id)?.wasSent == false {
          responses.append((first.id, .fail(.notServing)))
        }
      }
      return responses
    }
  }
}
