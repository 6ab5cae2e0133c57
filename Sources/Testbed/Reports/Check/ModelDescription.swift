// The facts about a consistency model that `splitbrain list models` and the reference pages show.

import Checking
import ScenarioFile

/// A consistency model or invariant that a checker decides.
package struct ModelDescription {
  package let name: String
  package let aliases: [String]
  /// The models that it implies directly.
  package let implies: [String]
  package let meaning: String
  /// The publication that defines it.
  package let source: String?
  /// The order information that a history must have.
  package let needs: String?
  package let violatedBy: String?
  /// The values of `check --workload` that it applies to.
  package let workloads: [String]

  /// Returns the models of single objects, then those of transactions.
  package static func all(in catalog: Catalog) -> [ModelDescription] {
    let added = catalog.checkers.filter { Checkers.named($0.name) == nil }
    let objects = (Checkers.all + added)
      .filter { checker in !IsolationModel.all.contains { $0.name == checker.name } }
      .map { checker in
        ModelDescription(
          checker.name, aliases: checker.aliases,
          implies: RegisterModel.all.first { $0.name == checker.name }?.implies ?? [],
          summary: checker.summary)
      }
    return objects
      + IsolationModel.all.map {
        ModelDescription($0.name, aliases: $0.aliases, implies: $0.implies, summary: "")
      }
  }

  /// - Parameter summary: The meaning of a model from outside the library, which has no guide.
  private init(_ name: String, aliases: [String], implies: [String], summary: String) {
    let guide = ModelGuide.named(name)
    (self.name, self.aliases, self.implies) = (name, aliases, implies)
    meaning = guide?.meaning ?? summary
    (source, needs, violatedBy) = (guide?.source, guide?.needsText, guide?.breaks)
    workloads = HistoryWorkload.judged(by: name).map(\.rawValue)
  }
}
