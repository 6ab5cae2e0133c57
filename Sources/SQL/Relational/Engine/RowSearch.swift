// A search of a table other than by its primary key. It tells the search for conflicts which writes could change a call's result.

import Histories
import Simulation

/// Selects the rows of a table that have the given values. A search without terms selects every row.
package struct RowSearch {
  let table: Int
  var terms: [(column: Int, value: Datum)] = []

  private func finds(_ row: RowImage) -> Bool {
    row.table == table && row.exists && terms.allSatisfy { row.values[$0.column] == $0.value }
  }

  package static func any(of searches: [RowSearch], finds rows: [RowImage]) -> Bool {
    rows.contains { row in searches.contains { $0.finds(row) } }
  }
}
