// Lets several searches for conflicts share their work. A call does the same on the same rows, whatever the design does with its
// commit. So the search of a changed design needs to run only the calls that no earlier search has run.

/// What a series of searches has learned about one application. Only one search may use it at a time.
package final class ConflictMemory {
  /// The workload's engines of the last search, with their answers.
  package var engines: AnyObject?
  /// The most answers that an engine remembers. Each takes a few kilobytes.
  package let mostAnswers: Int

  package init(mostAnswers: Int = 100_000) { self.mostAnswers = mostAnswers }
}
