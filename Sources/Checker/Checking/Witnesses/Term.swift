// What the reasons of a finding speak of. Names, numbers and times are as the history has them; how they are written
// is each medium's business.

import Histories

/// An operation, a value or a time in the history that was judged.
package indirect enum Term: Sendable, Equatable {
  /// The operation, or transaction, in a row.
  case row(Int)
  /// Whoever wrote a version, where that is none of the operations shown.
  case writer(of: Term)
  case process(Int32)
  case key(Key)

  /// A value or an element, where it is plain of which key.
  case value(ValueID)
  case values([ValueID])
  /// A value that is a string, or a piece of one.
  case text(String)
  /// The value that a register starts with.
  case initialValue(Term)
  /// A value and all that compare-and-sets made of it, which nothing can come between.
  case block(Term)

  /// A version of a register.
  case version(Key, ValueID)
  /// A key before anything was written to it.
  case initialState(Key)
  /// An element of a list, or the append of it.
  case element(Key, ValueID)
  /// The first elements of a list.
  case prefix(Key, length: Int)

  /// An instant, and a length of time, in ticks.
  case instant(Int64)
  case duration(Int64)
}

extension History {
  /// The value that the operation in a row wrote or read.
  func value(of row: Int) -> Term { .value(values[row]) }
}
