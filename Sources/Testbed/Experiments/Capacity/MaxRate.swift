// The highest load that a design sustains within its latency requirements, with all regions and after the loss of each.
// docs/throughput.md describes the method.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

/// The highest request rates of one design.
///
/// A design sustains a rate if it meets its latency requirements, answers 99 % of the requests, and neither its latency nor its
/// replication lag keeps growing.
public struct MaxRate: Sendable {
  /// The highest rate in one state of the design.
  public struct Estimate: Sendable {
    /// The region that has failed permanently; nil with all regions.
    package let lostRegion: String?
    /// Requests per second, to within 5 %. It is 0 if the design sustains no load, and nil if the rate is unknown.
    public internal(set) var perSecond: Double?
    /// Set if `perSecond` is too high to simulate, and is an estimate from the busiest resource. It is then the highest rate that a run confirmed.
    package internal(set) var confirmedPerSecond: Double?
    /// Whether the design may sustain more, for example because the simulator's limits stopped the search.
    public internal(set) var isLowerBound = false
    /// The requirement that fails at the next higher rate, or the reason why there is no rate.
    package internal(set) var reason: String
    /// The share of the clients that are lost with the region. The other clients send the whole rate.
    package let lostClients: Double
    /// All runs of the search, in order.
    package let trials: [Trial]
    package internal(set) var bottleneck: Bottleneck?
    /// The trial in which the design failed at the next higher rate.
    package internal(set) var failedTrial: Trial?
    /// The longest run at the highest rate.
    package internal(set) var load: SteadyLoad?
    /// Whether the design serves almost nothing in this state, however light the load is.
    package internal(set) var isOutage: Bool = false
    /// Set if the workload's data lasts only for short runs.
    package internal(set) var shortRuns: ShortRuns?
    /// Further runs around the highest rate, for a chart.
    package internal(set) var curve: [Trial] = []
    /// The fastest growth of replication lag that the runs could have missed, in seconds per second.
    package internal(set) var undetectedLagGrowth = 0.0
  }

  /// The size of the runs of a workload that uses up its data.
  package struct ShortRuns: Sendable {
    /// The transaction that stops committing in a longer run.
    package let transaction: String
    package let requests: Int
  }

  /// One rate of a search. It has no `load` if it failed without a run.
  package struct Trial: Sendable {
    package let rate: Double
    package let seed: UInt64
    package internal(set) var load: SteadyLoad?
    var bottleneck: Bottleneck?
    var failure: Failure?
  }

  /// Why a rate did not pass.
  enum Failure: Sendable {
    case design(String)
    /// The rate could not be tested.
    case limit(String)

    var isLimit: Bool { if case .limit = self { true } else { false } }
    var text: String {
      switch self {
      case .design(let text), .limit(let text): text
      }
    }
  }

  /// What became of the rules in the scenario's own run, and for SQL in one at the highest rate.
  package struct Rules: Sendable {
    /// Whether the workload has any.
    package let exist: Bool
    package let broken: [String]
    package let unknown: [String]
    /// The scenario's own run, with its faults.
    package let ownRun: RunFindings

    package var verdict: Validity {
      !broken.isEmpty ? .violated : unknown.isEmpty ? .holds : .unknown
    }
  }

  /// The sizes of a search's runs.
  package struct Effort: Sendable {
    /// The requests in a short run at a moderate rate. With 4,000, the rate's sampling error is about 1.6 %.
    package var requests = 4_000
    /// The most requests in a run, unless the search needs more to find the rate with all regions.
    package var mostRequests = 20_000
    /// Whether to run some other rates too, for a chart of latency against throughput.
    package var drawsCurve: Bool = false

    /// Whether to find the rate after each loss. Otherwise a search ends once its loss is no worse than the first.
    package var findsEachLoss: Bool = true

    package init() {}

    /// Large SQL transactions take long to simulate, so a run gets fewer of them. A run can still last a second at 4,000/s.
    mutating func reduce(forCallsThatChange rows: Double) {
      let (usualRows, leastDivisor, mostDivisor): (Double, Double, Double) = (2, 1.5, 5)
      guard case let divisor = min(rows / usualRows, mostDivisor), divisor >= leastDivisor else {
        return
      }
      (requests, mostRequests) = (
        Int(Double(requests) / divisor), Int(Double(mostRequests) / divisor)
      )
    }
  }

  package let design: Candidate
  /// The highest rate while no region has failed.
  public let allRegions: Estimate
  /// The highest rate after the failover, for the permanent loss of each region.
  package let afterLoss: [Estimate]
  /// Empty unless the search draws a curve.
  package let byRegionCount: [RegionScaling]
  package let rules: Rules

  /// The lowest known rate in `afterLoss`; nil if none is known.
  public var afterWorstLoss: Estimate? {
    func rank(_ loss: Estimate) -> (Double, Int, String) {
      (loss.perSecond ?? 0, loss.isLowerBound ? 1 : 0, loss.lostRegion ?? "")
    }
    return afterLoss.filter { $0.perSecond != nil }.min { rank($0) < rank($1) }
  }

  /// Returns "4.9/s" or "12,500/s".
  package static func text(_ rate: Double) -> String {
    let decimals = (0..<2).first { abs((Double(fixed(rate, $0)) ?? 0) - rate) < 0.005 } ?? 2
    return (rate >= 100 || decimals == 0 ? grouped(Int(rate.rounded())) : fixed(rate, decimals))
      + "/s"
  }
}

extension MaxRate {
  /// The regions that fail, one at a time.
  private static func regionsToFail(in scenario: Scenario) -> [String] {
    scenario.topology.cloudRegions
  }

  /// The number of searches that `search` makes.
  package static func searches(for designs: [Candidate]) -> Int {
    designs.reduce(0) { $0 + 1 + regionsToFail(in: $1.scenario).count }
  }

  /// Finds the highest rates of designs. Each rate is the lowest over the seeds, of which there must be at least one.
  ///
  /// - Parameter progress: Called after each search.
  /// - Throws: `CancellationError` if interrupted, or a bug in a strategy or in Splitbrain.
  package static func search(
    _ designs: [Candidate], seeds: [UInt64], threads: Int, effort: Effort = Effort(),
    isInterrupted: () -> Bool = { false }, progress: () -> Void = {}
  ) throws -> [MaxRate] {
    func run(_ tasks: [SearchTask]) throws -> [SearchResult] {
      var results: [SearchResult] = []
      try Workers.run(
        tasks.count, threads: threads, isInterrupted: isInterrupted,
        work: { index, isStopped -> Result<SearchResult, any Error> in
          Result {
            let task = tasks[index]
            let test = try LoadTest(
              designs[task.design].scenario, losing: task.lostRegion,
              primaries: task.healthy?.primaries ?? [])
            var search = RateSearch(test, effort, isStopped: isStopped)
            let outcome: RateSearch.Outcome = try search.run(
              seeds: seeds, healthy: task.healthy, otherLoss: task.otherLoss)
            let estimate: Estimate = outcome.estimate
            return SearchResult(
              design: task.design, outcome: outcome,
              scaling: effort.drawsCurve && task.lostRegion == nil && estimate.perSecond ?? 0 > 0
                ? try RegionScaling.all(
                  of: test.scenario,
                  rate: (estimate.confirmedPerSecond ?? estimate.perSecond ?? 0) / 8, seed: seeds[0]
                ) : [],
              rules: task.lostRegion == nil
                ? try test.rules(
                  at: estimate.confirmedPerSecond ?? estimate.perSecond, seed: seeds[0]) : nil)
          }
        },
        each: { _, result in
          results.append(try result.get())
          progress()
        })
      guard results.count == tasks.count else { throw CancellationError() }
      return results
    }

    let healthy = try run(designs.indices.map { SearchTask(design: $0) })
    func lossTasks(of design: Int, after otherLoss: RateSearch.Outcome?) -> [SearchTask] {
      regionsToFail(in: designs[design].scenario).map {
        SearchTask(
          design: design, lostRegion: $0, healthy: healthy[design].outcome, otherLoss: otherLoss)
      }
    }
    // The losses of different regions often have the same result, so the first guides the others.
    let first = try run(designs.indices.compactMap { lossTasks(of: $0, after: nil).first })
    let others = try run(first.flatMap { lossTasks(of: $0.design, after: $0.outcome).dropFirst() })
    return healthy.map { result in
      guard let rules = result.rules else {
        preconditionFailure("a search with all regions checks the rules")
      }
      return MaxRate(
        design: designs[result.design], allRegions: result.outcome.estimate,
        afterLoss: (first + others).filter { $0.design == result.design }.map(\.outcome.estimate),
        byRegionCount: result.scaling, rules: rules)
    }
  }
}

private struct SearchTask: Sendable {
  let design: Int
  var lostRegion: String?
  /// The design's result with all regions.
  var healthy: RateSearch.Outcome?
  /// The design's result after the loss of its first region.
  var otherLoss: RateSearch.Outcome?
}

private struct SearchResult: Sendable {
  let design: Int
  let outcome: RateSearch.Outcome
  let scaling: [RegionScaling]
  let rules: MaxRate.Rules?
}

extension Scenario {
  /// The requirements on latency. Without any, the limit is a p99 of one second.
  package var latencyLimits: [(measure: Measure, seconds: Double)] {
    let own = requirements.compactMap { requirement -> (measure: Measure, seconds: Double)? in
      guard requirement.failure == nil, case .figure(let measure, let limit) = requirement.subject,
        measure.percentile != nil
      else { return nil }
      return (measure, limit)
    }
    return own.isEmpty ? [(.p99, 1)] : own
  }

  /// Whether an app tier has an autoscaler. The runs of a search are too short for it to add replicas.
  package var autoscales: Bool { capacity?.tiers.contains { $0.autoscaler != nil } == true }
}
