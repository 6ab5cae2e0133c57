// Chooses a design. A design is ruled out if any run misses a requirement, breaks a promise or an expectation, or shows a flaw. It is
// undecided if a requirement or a cell is unknown. The others are ranked by cost. A difference within its error is a tie, which
// a clear difference in latency before faults decides, and then the bill after all.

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
              text: "breaks the rule '\(conflict.check)' \(conflict.condition)")
          }
        }
    }

    /// Why it cannot pass: an invariant has no evidence, or its product offers no such design.
    package private(set) var gaps: [String]

    /// The worst verdict of its requirements and cells. A design that violates one of its own guarantees fails too.
    public var verdict: Validity {
      let rules: Validity =
        candidate.search?.verdict == .violated
        ? .violated : gaps.isEmpty ? .holds : .unknown
      return (findings.map(\.verdict) + cells.map(\.verdict)).reduce(rules, max)
    }

    init(_ candidate: Candidate) {
      let samples = candidate.allSamples
      self.candidate = candidate
      findings = candidate.scenario.requirements.filter { !$0.isReplaced(in: samples) }
        .map { Finding($0, samples, search: candidate.search?.result(for: $0.name)) }
      cells = CellResult.all(of: candidate)
      broken = samples.first { !$0.failedChecks.isEmpty }
      flawed = samples.first { !$0.evidence.flaws.isEmpty }
      let invariants = candidate.scenario.invariants.map(\.name)
      let unknown = invariants.filter { name in
        !samples.isEmpty && samples.allSatisfy { $0.verdict(on: name) == .unknown }
      }
      gaps =
        [candidate.scenario.productGap].compactMap(\.self)
        + unknown.map { name in
          "'\(name)' is unknown: \(samples.first?.findings.rules.first { $0.name == name }?.reading.message ?? "no run tested it")"
        }
      if let search = candidate.search {
        gaps += search.gaps.compactMap { gap in
          let open: String? = gap.rules.first {
            search.verdict(on: $0) == .unknown && !unknown.contains($0)
          }
          return open.map { "the search for conflicts could not decide '\($0)': \(gap.reason)" }
        }
      } else if let refusal = candidate.searchRefusal, !invariants.isEmpty {
        gaps.append("the search for conflicts did not run: \(refusal)")
      }
      if !findings.contains(where: { $0.verdict == .unknown }) {
        gaps += samples.compactMap(\.ownTimeDoubt).prefix(1)
      }
      let lacked = samples.compactMap(\.evidence.lackedOperation).prefix(1)
      gaps += lacked.map { "a rule broke, but " + Requirement.withOwnStrategy($0) }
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

  /// The other passing designs whose bill is within its error of the recommended design's. Without
  /// bills, they are those whose latency does not differ clearly.
  public var tied: [Candidate] {
    guard let winner else { return [] }
    return ranking.dropFirst().map(\.candidate).filter { other in
      Self.haveEqualCost(winner, other)
        && (winner.medianBill != nil || Self.latency(separating: winner, other) == nil)
    }
  }

  /// A passing design whose incomplete bill could be the lowest or not. Items that every bill lacks do not count.
  package var unpricedRival: Candidate? {
    let designs = ranking.map(\.candidate)
    guard designs.count > 1 else { return nil }
    let gaps = designs.map { Set(($0.medianBill?.unpriced ?? []).map(\.kind)) }
    let shared = gaps.reduce(gaps[0]) { $0.intersection($1) }.subtracting([.database])
    // A lower bound above the first bill cannot become the cheapest.
    return gaps[0].isSubset(of: shared) && !Self.hasCheaperLowerBound(designs, gaps, shared)
      ? nil : zip(designs, gaps).first { !$1.isSubset(of: shared) }?.0
  }

  private static func hasCheaperLowerBound(
    _ designs: [Candidate], _ gaps: [Set<Bill.Item.Kind>], _ shared: Set<Bill.Item.Kind>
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
    // A lower bound says nothing about the distance to a complete bill.
    return Set(bill.unpriced.map(\.kind)) == Set(otherBill.unpriced.map(\.kind))
      && bill.ties(with: otherBill)
  }

  /// Returns the first latency of `order` in which two designs differ by more than the sampling
  /// error of a p99, which is about 5 %.
  package static func latency(separating one: Candidate, _ other: Candidate) -> Measure? {
    order.dropFirst().first { isSlower(one, than: other, $0) || isSlower(other, than: one, $0) }
  }

  private static func isSlower(_ one: Candidate, than other: Candidate, _ latency: Measure) -> Bool
  {
    one[latency].median ?? .infinity > 1.05 * (other[latency].median ?? .infinity)
  }

  /// Returns the positions of designs from the best to the worst. Each is the cheapest of the
  /// fastest among those that tie with the cheapest one left.
  static func ranks(_ designs: [Candidate]) -> [Int] {
    let prices = designs.map { (cost($0), $0.name) }
    var (rest, ranks): ([Int], [Int]) = (Array(designs.indices), [])
    while let cheapest = rest.min(by: { prices[$0] < prices[$1] }) {
      var tied = rest.filter { haveEqualCost(designs[$0], designs[cheapest]) }
      for latency in order.dropFirst() {
        tied = tied.filter { one in
          !tied.contains { isSlower(designs[one], than: designs[$0], latency) }
        }
      }
      ranks.append(tied.min { prices[$0] < prices[$1] } ?? cheapest)
      rest.removeAll { $0 == ranks.last }
    }
    return ranks
  }
}
