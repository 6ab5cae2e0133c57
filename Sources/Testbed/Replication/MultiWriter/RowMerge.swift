// Combines a remote change with the local row, column by column: for `granularity: column` and for delta columns.

import Histories
import Simulation

/// The row that results from a merge.
struct RowMerge {
  private(set) var values: [Datum]
  /// The stamps of its columns. Empty with `granularity: row`.
  private(set) var cells: [Stamp]
  /// Whether a column that the remote change wrote has another value.
  private(set) var dropsRemote = false
  /// Whether a column was overwritten whose value the remote transaction had not seen.
  private(set) var dropsLocal = false

  /// - Parameters:
  ///   - change: An insert or an update.
  ///   - local: The row that it meets.
  ///   - table: Their table.
  ///   - deltas: The columns to which an update adds its difference, whichever change wins. An insert adds its whole value,
  ///     as in Spock.
  ///   - cells: The stamps of the local columns. Without them, `isRowWinner` decides all other columns.
  ///   - rule: Decides each column that has a stamp.
  ///   - isRowWinner: Whether the remote change wins the row.
  ///   - breaksTiesByValue: Whether the larger value wins among equal times, as in cr-sqlite.
  init(
    _ change: MultiWriter.Change, into local: RowImage, of table: SQLTable, deltas: [Int],
    cells: [Stamp], rule: Conflict.Rule, isRowWinner: Bool, breaksTiesByValue: Bool
  ) {
    (values, self.cells) = (local.values, cells)
    let (before, after) = (change.edit.before.values, change.edit.after.values)
    for column in values.indices where !table.columns[column].isGenerated {
      if deltas.contains(column),
        let sum = values[column].adding(after[column], minus: before.isEmpty ? 0 : before[column])
      {
        values[column] = table.columns[column].rounded(sum)
        continue
      }
      let isChanged = before.isEmpty || after[column] != before[column]
      let isUnseen =
        before.isEmpty ? after[column] != values[column] : values[column] != before[column]
      var isWinner = isRowWinner
      if !cells.isEmpty {
        guard isChanged else { continue }
        let (remote, own) = (change.cells[column], cells[column])
        let isTie = breaksTiesByValue && remote.time == own.time && after[column] != values[column]
        isWinner =
          isTie && rule == .latest
          ? after[column].winsTie(against: values[column])
          : own.origin == remote.origin || rule.prefers(remote, over: own)
        if isWinner { self.cells[column] = remote }
      }
      if isWinner {
        dropsLocal = dropsLocal || isUnseen
        values[column] = after[column]
      } else if isChanged, isUnseen || !before.isEmpty {
        dropsRemote = true
      }
    }
  }
}

extension Datum {
  /// The order of cr-sqlite's compare_values.rs, which compares types before values.
  fileprivate func winsTie(against other: Datum) -> Bool {
    typeRank == other.typeRank ? self > other : typeRank > other.typeRank
  }

  private var typeRank: Int {
    switch self {
    case .integer: 4
    case .real: 3
    case .text: 2
    case .blob: 1
    case .null: 0
    }
  }
}
