// One request that changes data. The history records a client's whole operation, such as a transfer. Lost writes are traced
// through the requests that the operation was made of.

import Histories
import Simulation

/// A request that may have changed data.
package struct WriteRequest: Sendable {
  /// The history row of its operation; negative for the workload's initial state.
  package let row: Int
  package let id: Request.ID
  /// For a SQL call, this becomes the writes of its rows after the run.
  package internal(set) var operation: Operation
  /// The value that carried a SQL call, as logs store it.
  package internal(set) var call: Datum?
  /// The region that it was sent to.
  package let region: Region.ID
  package let sent: Instant
  package private(set) var completion = Completion.info
  package private(set) var refusal: Refusal?
  /// When the response arrived; `.never` if none did.
  package private(set) var returned = Instant.never
  /// Its position among the writes of its key, if the strategy reports one.
  package private(set) var version: Version?

  package init(row: Int, id: Request.ID, _ operation: Operation, region: Region.ID, sent: Instant) {
    (self.row, self.id, self.operation) = (row, id, operation)
    (self.region, self.sent) = (region, sent)
  }

  /// Records the response.
  package mutating func complete(_ outcome: Outcome, at now: Instant) {
    switch outcome {
    case .ok(_, let version): (completion, returned, self.version) = (.ok, now, version)
    case .fail(let refusal): (completion, returned, self.refusal) = (.fail, now, refusal)
    case .info: break
    }
  }
}

extension Operation {
  /// The steps of a transaction, or the operation itself.
  package var steps: [Operation] {
    if case .transaction(let steps) = self { steps.flatMap(\.steps) } else { [self] }
  }
}
