// What an audit's runs show of each option of a strategy. They have two transactions, and no fault.

import ScenarioFile
import Simulation

/// An option that a preset or the user has set.
package struct DesignOption: Sendable {
  package enum Role: Sendable, Equatable {
    case tested
    case irrelevant(String)
    /// A client can read from a replica that lacks its own write.
    case staleReads
    case unknown
  }

  package let name: String
  package let role: Role

  /// The keys that every strategy has.
  private static let sharedRoles: [(OptionRole, Set<String>)] = [
    (.transactions, ["kind"]), (.failures, ["durability", "promises"]),
  ]

  package init(_ name: String, of strategy: any AuditableStrategy) {
    self.name = name
    // A client that writes in its own region finds its writes there.
    let isStale = name == strategy.staleReadOption && strategy.sqlOptions.sequences == .replicated
    role =
      switch (type(of: strategy).optionRoles + Self.sharedRoles).first(where: { $1.contains(name) }
      )?.0 {
      case .transactions: isStale ? .staleReads : .tested
      case .failures: .irrelevant("options for failures, which `decide` tests")
      case .schemaChanges: .irrelevant("options for changes of the schema, which --migration tests")
      case .staleness:
        .irrelevant("limits of stale reads; the option reads decides whether there are any")
      case nil: .unknown
      }
  }
}

extension AuditDesign {
  /// The preset's options, with the user's changes.
  var statedOptions: [DesignOption] {
    let sections = [EmbeddedPreset.named(name)?.strategy, template.source["strategy"]]
    return sections.flatMap { $0?.entries.map(\.name) ?? [] }.distinct.filter { $0 != "preset" }.map
    { DesignOption($0, of: strategy) }
  }
}
