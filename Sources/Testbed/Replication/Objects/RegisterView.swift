// The part of a store that the SQL engine uses.

import Histories
import Simulation

/// A store that can only return a register by its key.
protocol RegisterView: SQLStore {}

extension RegisterView {
  func rows(_ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool) -> [Row] {
    preconditionFailure("the SQL engine reads registers by key")
  }

  func put(_ table: Table, _ key: Row, _ columns: Row) {
    preconditionFailure("the view is read-only")
  }
  func delete(_ table: Table, _ key: Row) { preconditionFailure("the view is read-only") }
}
