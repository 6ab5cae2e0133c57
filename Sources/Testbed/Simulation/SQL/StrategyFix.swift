// The fixes for a broken rule that a strategy can offer. The search for a fix asks for a kind of
// fix, and the strategy answers with its own option.

/// A change of a design that can make a broken rule hold.
package enum StrategyFix: Sendable {
  /// Concurrent changes of these numeric columns are added up. Each is named as `table.column`.
  case addUp(columns: [String])
  /// Conflicts are resolved for each column in place of each row, or the other way round.
  case switchConflictUnit
  /// A delete wins against a concurrent update of its row.
  case preferDeletes
  /// These transactions get one order, and the others stay local.
  case coordinate(transactions: [String])
}

/// A new value for one option of a strategy.
package struct OptionChange: Sendable {
  package let name: String
  package let value: Setting

  package init(_ name: String, word: String) {
    self.name = name
    value = Setting(.scalar(word, quoted: false))
  }

  package init(_ name: String, words: [String]) {
    self.name = name
    value = Setting(.list(words.map { Setting(.scalar($0, quoted: false)) }))
  }
}
