// What every kind of object can show, and every checker tells alike: a read of a value that was not there to be read.

import Histories

extension Anomaly {
  /// A read of what nobody wrote, or only an operation that failed.
  ///
  /// - Parameter name: What it is called where not even that wrote it.
  init(
    _ name: String = "phantom-read", unwritten value: Term, read: Int, failed: Int?,
    of history: History
  ) {
    guard let failed else {
      self.init(name, [read], of: history, because: .unwritten(read: .row(read), value: value))
      return
    }
    self.init(
      "failed-but-visible", [failed, read], of: history,
      because: .aborted(read: .row(read), value: value, write: .row(failed)))
  }

  /// A read of what was written only after it.
  init(early value: Term, read: Int, write: Int, of history: History) {
    self.init(
      "future-read", [read, write], of: history,
      because: .readTooEarly(read: .row(read), value: value, write: .row(write)))
  }
}
