// Scenarios that programs make of others: small edits of a tree, and the scenario that it then is, without YAML in between.

import Simulation
import Workloads

extension Setting {
  /// The same with changes as `--set` takes them.
  package func changed(by texts: [String], _ problems: Problems) -> Setting {
    texts.enumerated().compactMap { Override($1, number: $0 + 1, problems) }
      .reduce(self) { $1.apply(to: $0, problems) }
  }
}

extension Scenario {
  /// Validates settings that a program made, and reports all errors at one place in its source.
  package static func decode(
    _ settings: Setting, name: String, variant: String? = nil, catalog: Catalog, file: String,
    at mark: Mark, _ problems: Problems = Problems()
  ) throws(ScenarioError) -> Scenario {
    // The parser rejects what a tree can express and a file cannot, such as a repeated key.
    let text = Array(settings.document.utf8)
    var catalog: Catalog = catalog
    catalog.code.collect(from: settings)
    let trees: [Setting] = SettingParser.parse(text, problems).map { [$0] } ?? []
    let scenario: Scenario? = DialectChoice.read(trees.map { ($0, $0) }, problems) {
      prepare, problems in
      let reader = ScenarioReader(catalog: catalog, problems: problems, stem: name)
      // The paths of SQL files are relative to the working directory.
      return trees.compactMap {
        catalog.inliningFiles(in: prepare($0), of: "", problems).flatMap(reader.read)
      }
    }.first
    guard var scenario, problems.all.isEmpty else {
      throw ScenarioError(problems.all, file: file, at: mark)
    }
    (scenario.variant, scenario.text) = (variant, text)
    return scenario
  }

  /// The scenario with settings changed as `--set` would. It retains its seed, unless that is one of them.
  ///
  /// - Parameters:
  ///   - other: A tree to begin with, in place of its own.
  ///   - texts: The changes, each as `path=value`.
  ///   - editWorkload: Changes the workload before it is checked against the rest of the scenario.
  package func changed(
    to other: Setting? = nil, by texts: [String] = [],
    editWorkload: ((any Workload) -> any Workload)? = nil
  ) throws(ScenarioError)
    -> Scenario
  {
    let problems = Problems()
    let tree = (other ?? source).changed(by: texts, problems)
    var reader = ScenarioReader(catalog: catalog, problems: problems, stem: name)
    reader.editWorkload = editWorkload
    guard var scenario = reader.read(tree), problems.all.isEmpty else {
      throw ScenarioError(file: name, problems: problems.all, overrides: texts)
    }
    scenario.variant = variant
    // A program can have assigned a seed that the tree does not have.
    if tree["seed"]?.flow == source["seed"]?.flow { scenario.seed = seed }
    return scenario
  }
}
