// Builds and changes scenarios in Swift. They pass through the same validation as a file.

import Simulation

extension Scenario {
  /// Creates a scenario from the keys and values of a scenario file, without `variants`.
  ///
  ///     try Scenario(["regions": ["us-east-1", "eu-west-1"], "strategy": ["kind": "raft"]])
  ///
  /// - Throws: The errors that the same file would have, located at the caller.
  public init(
    _ settings: Setting, catalog: Catalog = .standard,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) throws(ScenarioError) {
    self = try Self.decode(
      settings, name: "scenario", catalog: catalog, file: file,
      at: Mark(line: line, column: column))
  }

  /// Returns the scenario with one setting replaced, as `--set` does. The path is a key such as `strategy`,
  /// `workload.rate` or `faults.0.at`.
  ///
  /// - Throws: The errors that the same file would have, located at the caller.
  public func setting(
    _ path: String, to value: Setting,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) throws(ScenarioError) -> Scenario {
    let mark = Mark(line: line, column: column)
    let problems = Problems()
    let tree = Override(path: path, value: value, mark: mark).apply(to: source, problems)
    var changed = try Self.decode(
      tree, name: name, variant: variant, catalog: catalog, file: file, at: mark, problems)
    if path != "seed" { changed.seed = seed }
    return changed
  }

  /// The scenario as the text of a file that `splitbrain run` accepts.
  public var yaml: String { source.document }
}
