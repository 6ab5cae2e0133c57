// Names the promises that held, for a report in which nothing failed.

import Analysis
import Checking
import Experiments
import Histories
import Simulation

extension ScoreTable {
  /// Such as "Built-in rules that held: converged for crdt; linearizable for raft." Nil if a design did not pass, or if no promise held.
  var heldPromises: String? {
    let own: [DesignScore] = designs.filter { $0.fixLabel == nil }
    // A comparison of designs that did harm has more important things to say.
    let hasRoom: Bool = own.count == 1 || own.allSatisfy { $0.severity != .violated }
    guard hasRoom, own.allSatisfy({ $0.overallVerdict == .holds }) else { return nil }
    let lists: [String?] = own.map { $0.heldPromises(besides: ruleNames) }
    let parts: [String] = lists.compactMap(\.self).distinct.map { list in
      let names: [String] = zip(own, lists).filter { $1 == list }.map(\.0.name)
      return names.count == own.count ? list : "\(list) for \(Phrase.list(names))"
    }
    return parts.isEmpty ? nil : "Built-in rules that held: \(parts.joined(separator: "; "))."
  }
}

extension DesignScore {
  /// Lists the promises that held, without those that have a column or that follow from another one.
  fileprivate func heldPromises(besides shown: [String]) -> String? {
    let held: [(guarantee: Guarantee, runs: Int)] = rules.compactMap { rule in
      guard !rule.isAboutLostWrites, rule.verdict != .violated || rule.role == .promised,
        rule.promised[.violated] == nil, let count = rule.promised[.holds]
      else { return nil }
      return (Guarantee(rawValue: rule.name), count)
    }
    func implies(_ stronger: Guarantee, _ weaker: Guarantee) -> Bool {
      Guarantee.withConsequences(of: [stronger]).contains(weaker)
        || RegisterModel.all.contains {
          $0.name == stronger.rawValue && $0.implies(weaker.rawValue)
        }
    }
    let strongest = held.filter { weak in
      !shown.contains(weak.guarantee.rawValue)
        && !held.contains {
          implies($0.guarantee, weak.guarantee) && !implies(weak.guarantee, $0.guarantee)
        }
    }
    let groups: [String] = strongest.map(\.runs).distinct.map { count in
      strongest.filter { $0.runs == count }.map(\.guarantee.rawValue).joined(separator: ", ")
        + share(count)
    }
    return groups.isEmpty ? nil : groups.joined(separator: ", and ")
  }
}
