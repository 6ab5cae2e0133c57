// That one operation must come before another, and why: an edge of the direct serialization graph of Adya, "Weak
// Consistency: A Generalized Theory and Optimistic Implementations for Distributed Transactions", 1999, section 3.1, or
// of the orders of processes and of real time.

/// One step of a cycle.
package struct Dependency: Sendable, Equatable {
  /// As drawings and JSON call it.
  package enum Kind: String, Sendable {
    case ww, wr, rw, process, realtime
    /// What a model demands of the order of commits (Biswas and Enea, 2019, section 2.2).
    case commitOrder = "commit order"
  }

  package var before: Term
  package var after: Term
  package var kind: Kind
  /// The version that the first wrote (ww, wr) or read (rw); nil where it is not told.
  package var earlier: Term?
  /// The version that the second wrote (ww, rw).
  package var later: Term?
  /// Of the commit order: why the model demands it.
  package var ground: Reason?
  /// Whether it is there only in the case that is being argued.
  package var isSupposed = false
}

extension Dependency {
  /// Between the operations of two rows.
  init(_ before: Int, _ kind: Kind, _ after: Int) {
    self.init(before: .row(before), after: .row(after), kind: kind)
  }
}
