// Chooses a design. A design is ruled out if any run misses a requirement, breaks a promise or an expectation, or shows a flaw. It is
// undecided if a requirement or a cell is unknown. The others are ranked by cost. A difference within its error is a tie, which
// latency before faults decides, and then the bill after all.

import Analysis
import Checking
import Histories
import ScenarioFile

/// Designs checked against their requirements.
public struct Decision: Sendable {
  /// A candidate with its findings.
  public struct Entry: Sendable {
    /// The design.
    public let candidate: Candidate
    /// The result of each requirement.
    public let findings: [Finding]

    /// The result of the scenario as it is written, and of each cell of the failure matrix.
    public let cells: [CellResult]

    /// The first run that broke a promise of the design's own or an expectation of the file.
    package let broken: Sample?
    /// The first run that showed a flaw.
    package let flawed: Sample?

    /// The reasons why the design is not sound, such as "diverges". They rule it out whatever the requirements are.
    public var flaws: [String] { allFlaws.map(\.text) }

    /// The flaws of a run, or else those that the search for conflicts found.
    package var allFlaws: [Flaw] {
      let conflicts = candidate.search?.conflicts ?? []
      return flawed?.evidence.flaws
        ?? conflicts.map { conflict in
          switch Guarantee(rawValue: conflict.check) {
          case .converged: Flaw(kind: .diverges, text: "diverges \(conflict.condition)")
          case .noStoppedLinks:
            Flaw(kind: .stopsReplicating, text: "stops replicating \(conflict.condition)")
          default:
            Flaw(
              kind: .breaksInvariant,
              text: "breaks the invariant '\(conflict.check)' \(conflict.condition)")
          }
        }
    }

    /// Why some of its invariants have no evidence.
    package private(set) var untestedRules: [String]

    /// The worst verdict of its requirements and cells. A design that violates one of its own guarantees fails too.
    public var verdict: Validity {
      let rules: Validity =
        candidate.search?.verdict == .violated
        ? .violated : untestedRules.isEmpty ? .holds : .unknown
      return (findings.map(\.verdict) + cells.map(\.verdict)).reduce(rules, max)
    }

    init(_ candidate: Candidate) {
      let samples = candidate.allSamples
      self.candidate = candidate
      findings = candidate.scenario.requirements.filter { !$0.isReplaced(in: samples) }
        .map { Finding($0, samples, search: candidate.search) }
      cells = CellResult.all(of: candidate)
      broken = samples.first { !$0.broken.isEmpty }
      flawed = samples.first { !$0.evidence.flaws.isEmpty }
      let invariants = candidate.scenario.invariants.map(\.name)
      let unknown = invariants.filter { name in
        !samples.isEmpty && samples.allSatisfy { $0.verdict(on: name) == .unknown }
      }
      untestedRules =
        unknown.map { name in
          "'\(name)' is unknown: \(samples.first?.findings?.rules.first { $0.name == name }?.reading.message ?? "no run tested it")"
        }
      if let search = candidate.search {
        untestedRules += search.gaps.compactMap { gap in
          let open: String? = gap.rules.first {
            search.verdict(on: $0) == .unknown && !unknown.contains($0)
          }
          return open.map { "the search for conflicts could not decide '\($0)': \(gap.reason)" }
        }
      } else if let refusal = candidate.searchRefusal, !invariants.isEmpty {
        untestedRules.append("the search for conflicts did not run: \(refusal)")
      }
      let lacked = samples.compactMap(\.evidence.lackedOperation).prefix(1)
      untestedRules += lacked.map { "a rule broke, but " + Requirement.withOwnStrategy($0) }
    }
  }

  /// The designs that pass, ranked by cost, then by p99 latency.
  public let ranking: [Entry]
  /// The designs that fail.
  public let ruledOut: [Entry]
  /// The designs with an unknown requirement and no failed one.
  public let open: [Entry]
  /// All designs, in the order in which they were given.
  public let entries: [Entry]

  /// The recommended design; nil if none passes, or if a missing price leaves the cheapest one open.
  public var winner: Candidate? { unpricedRival == nil ? ranking.first?.candidate : nil }

  /// A passing design whose incomplete bill could be the lowest or not. Items that every bill lacks do not count.
  package var unpricedRival: Candidate? {
    let designs = ranking.map(\.candidate)
    guard designs.count > 1 else { return nil }
    let gaps = designs.map { Set(($0.medianBill?.unpriced ?? []).map(\.kind)) }
    let shared = gaps.reduce(gaps[0]) { $0.intersection($1) }.subtracting(["database"])
    // A lower bound above the first bill cannot become the cheapest.
    return gaps[0].isSubset(of: shared) && !Self.hasCheaperLowerBound(designs, gaps, shared)
      ? nil : zip(designs, gaps).first { !$1.isSubset(of: shared) }?.0
  }

  private static func hasCheaperLowerBound(
    _ designs: [Candidate], _ gaps: [Set<String>], _ shared: Set<String>
  ) -> Bool {
    zip(designs, gaps).contains { !$1.isSubset(of: shared) && cost($0) < cost(designs[0]) }
  }

  /// Judges candidates, each by the requirements of its scenario.
  package init(_ candidates: [Candidate]) {
    entries = candidates.map(Entry.init)
    let passing = entries.filter { $0.verdict == .holds }
    ranking = Self.ranks(passing.map(\.candidate)).map { passing[$0] }
    ruledOut = entries.filter { $0.verdict == .violated }
    open = entries.filter { $0.verdict == .unknown }
  }

  /// What candidates that pass are ranked by, in this order.
  package static let order: [Measure] = [.cost, .steadyP99, .steadyWriteP99]

  /// The median bill, which is a lower bound if it is incomplete. Infinite without a bill.
  package static func cost(_ design: Candidate) -> Double {
    design.spread(.cost).median ?? .infinity
  }

  /// Whether the difference between two designs' bills is within its error.
  package static func haveEqualCost(_ one: Candidate, _ other: Candidate) -> Bool {
    guard let bill = one.medianBill, let otherBill = other.medianBill else {
      return cost(one) == cost(other)
    }
    return bill.ties(with: otherBill)
  }

  /// Returns the positions of designs from the best to the worst. Each is the fastest of those that tie with the cheapest one left.
  static func ranks(_ designs: [Candidate]) -> [Int] {
    let prices = designs.map { (cost($0), $0.name) }
    let speeds = designs.map {
      (
        $0[.steadyP99].median ?? .infinity, $0[.steadyWriteP99].median ?? .infinity, cost($0),
        $0.name
      )
    }
    var (rest, ranks): ([Int], [Int]) = (Array(designs.indices), [])
    while let cheapest = rest.min(by: { prices[$0] < prices[$1] }) {
      let tied = rest.filter { haveEqualCost(designs[$0], designs[cheapest]) }
      ranks.append(tied.min { speeds[$0] < speeds[$1] } ?? cheapest)
      rest.removeAll { $0 == ranks.last }
    }
    return ranks
  }
}
