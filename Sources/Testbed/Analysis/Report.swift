// A way to write down runs that the library does not know: a program of one's own adds it to its catalog.

import ScenarioFile

/// A custom output format for `run --format NAME`.
public protocol Report: SendableMetatype {
  /// The value of `--format` that selects this report.
  static var name: String { get }
  init()
  /// Adds a finished run. Runs arrive by seed, and within a seed in the order of the file's variants.
  mutating func add(_ run: Run)
  /// The output, which is printed after the last run. Nothing is printed after Ctrl-C.
  var text: String { get }
}

extension Catalog {
  /// The custom formats for `run --format`.
  public var reports: [any Report.Type] { reportTypes.compactMap { $0 as? any Report.Type } }
}
