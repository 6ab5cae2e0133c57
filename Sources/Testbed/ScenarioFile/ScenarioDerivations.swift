// The scenarios that experiments commonly derive from the user's. They replace the faults and the
// expectations, and never the design. The caller's further changes are as `--set` takes them.

extension Scenario {
  /// Returns the scenario without `expect:`, so that only promises and rules decide its verdict.
  package func withoutExpectations(and changes: [String] = []) throws(ScenarioError) -> Scenario {
    try changed(by: ["expect={}"] + changes)
  }

  /// Returns the scenario with other faults. It has no expectations, because those were about the
  /// scenario's own faults.
  ///
  /// - Parameters:
  ///   - faults: Entries of `faults:`, such as `{at: 0s, outage: a}`.
  ///   - changes: Further changes.
  package func withFaults(_ faults: [String], and changes: [String] = []) throws(ScenarioError)
    -> Scenario
  {
    try withoutExpectations(and: ["faults=[\(faults.joined(separator: ", "))]"] + changes)
  }

  /// Returns the scenario without faults and expectations.
  package func withoutFaults(and changes: [String] = []) throws(ScenarioError) -> Scenario {
    try withFaults([], and: changes)
  }
}
