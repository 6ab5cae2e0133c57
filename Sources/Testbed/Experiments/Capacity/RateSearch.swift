// Searches for the highest request rate of one design in one state, on a fixed grid of rates.
//
// A light run measures what a request needs of each resource, which gives a ceiling
// (RateCeiling.swift). One run just below the ceiling usually confirms it. If that run fails, the
// search follows a few forecasts (RateForecast.swift), and then bisects. A longer run checks the
// rate for a slowly growing queue, and each other seed checks it with a short run. A check that
// fails continues the search downwards.
//
// A workload that uses up its data, such as a shop's stock, would get the rate of its refusals. Each
// of its trials is therefore the median of several short runs, which all start from the initial data.

import Analysis
import Histories
import ScenarioFile
import Simulation

struct RateSearch {
  /// The result of a search, from which the searches of the design's other states start.
  struct Outcome: Sendable {
    let estimate: MaxRate.Estimate
    /// The primaries at the lowest rate.
    let primaries: [Region.ID]
    /// The ceiling at the lowest rate, in requests per second.
    fileprivate let idleCeiling: Double
  }

  /// The rates that are tried, from 1/s to 97,500,000/s. Neighbours differ by at most 5 %.
  static let rates: [Double] = [1, 10, 100, 1_000, 10_000, 100_000, 1_000_000, 10_000_000].flatMap {
    (decade: Int) in
    let steps = [
      stride(from: 100, to: 200, by: 5), stride(from: 200, to: 500, by: 10),
      stride(from: 500, to: 1_000, by: 25),
    ]
    return steps.joined().map { Double($0 * decade) / 100 }
  }
  /// Half a decade of `rates`.
  private static let longestStride = 35
  /// The number of forecasts that a search for one seed follows before it bisects.
  private static let mostForecasts: Int = 4
  private static let longestRun = 200.0
  /// The factor by which a search raises `Effort.mostRequests`, once, if it would otherwise end with a lower bound.
  private static let extensionOfRuns: Int = 5
  /// The bounds on the short runs of a workload that uses up its data.
  private static let fewestRequests: Int = 15
  private static let mostShortRuns: Int = 15
  /// The rates of a chart, as shares of the highest rate. The last one lies beyond the knee.
  private static let curveShares: [Double] = [0.1, 0.5, 0.85, 1.2]

  private let test: LoadTest
  private var effort: MaxRate.Effort
  private let isStopped: () -> Bool
  private let limits: [(measure: Measure, seconds: Double)]
  private var failover = Duration.zero
  /// The p99 latency and the largest replication lag at the lowest rate, in seconds.
  private var idle = (latency: 0.0, lag: 0.0)
  private var idleCeiling: Double = .infinity
  private var idleLock: LockUse?
  /// As measured by the last run that passed.
  private var ceiling: RateCeiling?
  private var trials: [MaxRate.Trial] = []
  private var shortRuns: MaxRate.ShortRuns?
  /// The primaries at the lowest rate.
  private var primaries: [Region.ID] = []

  init(_ test: LoadTest, _ effort: MaxRate.Effort, isStopped: @escaping () -> Bool) {
    (self.test, self.effort, self.isStopped) = (test, effort, isStopped)
    limits = test.latencyLimits
  }

  /// - Parameters:
  ///   - healthy: The design's result with all regions, if it is known.
  ///   - otherLoss: The design's result after the loss of another region, if it is known.
  mutating func run(seeds: [UInt64], healthy: Outcome?, otherLoss: Outcome?) throws -> Outcome {
    shortRuns = healthy?.estimate.shortRuns
    var estimate: MaxRate.Estimate
    do {
      estimate = try search(seeds: seeds, healthy: healthy?.estimate, otherLoss: otherLoss)
      if effort.drawsCurve, test.lostRegion == nil, let rate = estimate.perSecond, rate > 0 {
        estimate.curve = try curve(around: rate, seed: seeds[0])
      }
    } catch let shortage as TooLittleData {
      estimate = self.estimate(nil, shortage.description)
    }
    return Outcome(estimate: estimate, primaries: primaries, idleCeiling: idleCeiling)
  }

  private mutating func search(seeds: [UInt64], healthy: MaxRate.Estimate?, otherLoss: Outcome?)
    throws -> MaxRate.Estimate
  {
    if let reason = test.scenario.unmodelledCapacity { return estimate(nil, reason) }
    guard !test.survivors.isEmpty else { return outage("no other region stores data") }
    guard test.hasClients else {
      return estimate(nil, "all clients are lost with the region. Add traffic: to move them")
    }
    if let result = try measureIdle(seed: seeds[0]) { return result }

    let start: Int = Self.step(atMost: firstRate(healthy: healthy, otherLoss: otherLoss))
    if !effort.findsEachLoss, let rate = otherLoss?.estimate.perSecond,
      let bound = try lowerBound(rate, seed: seeds[0])
    {
      return bound
    }
    let result: MaxRate.Estimate = try estimate(from: start, seeds: seeds)
    // Where the use of resources gives no estimate, only longer runs can find the limit.
    let lacksRequests: Bool = result.isLowerBound && result.perSecond ?? 0 > 0.9 * highestAffordable
    guard lacksRequests, test.lostRegion == nil else { return result }
    let reached: Int = Self.step(atMost: highestAffordable)
    effort.mostRequests *= Self.extensionOfRuns
    trials.removeAll { $0.failure?.isLimit == true }
    return try estimate(from: reached, seeds: seeds)
  }

  /// Finds the highest rate with short runs, and checks it with a long run and with the other seeds.
  private mutating func estimate(from start: Int, seeds: [UInt64]) throws -> MaxRate.Estimate {
    var step = try highestPassingStep(
      from: start, below: Self.rates.count, seed: seeds[0], isLong: false)
    for (seed, isLong) in [(seeds[0], true)] + seeds.dropFirst().map({ ($0, false) })
    where step >= 0 {
      step = try highestPassingStep(
        from: step, below: step + 1, seed: seed, isLong: isLong)
    }
    return estimate(atStep: step, highestByResources: step >= 0 ? highestByResources : 0)
  }

  /// Returns a lower bound if the design sustains another state's rate, which makes a search needless.
  private mutating func lowerBound(_ other: Double, seed: UInt64) throws -> MaxRate.Estimate? {
    if other > 0 {
      guard other <= highestAffordable, try passes(other, seed: seed, isLong: true) else {
        return nil
      }
    }
    var result: MaxRate.Estimate = estimate(
      max(other, Self.rates[0]), "the loss of another region is worse")
    result.isLowerBound = true
    return result
  }

  /// Runs rates below and above the highest one. These runs can be too short to decide a result.
  private mutating func curve(around highest: Double, seed: UInt64) throws -> [MaxRate.Trial] {
    try Self.curveShares.compactMap { share in
      let rate: Double = Self.rates[Self.step(atMost: share * highest)]
      let isKnown: Bool = trials.contains {
        abs($0.rate / rate - 1) < 0.1 && ($0.rate > highest) == (share > 1) && $0.seed == seed
          && $0.load != nil
      }
      guard !isKnown, !isStopped() else { return nil }
      // An overload needs time to build its queue.
      let requests: Int = share > 1 ? effort.mostRequests : effort.requests
      let seconds: Double = min(usualSeconds(at: rate), Double(requests) / rate)
      do { return try trial(at: rate, seconds: seconds, seed: seed) } catch is ScenarioError {
        return nil
      }
    }
  }

  /// Runs the lowest rate, to find the time that the failover needs and the delays without queueing.
  ///
  /// - Returns: The result of the search, if this run already decides it.
  private mutating func measureIdle(seed: UInt64) throws -> MaxRate.Estimate? {
    let longest = max(Duration.seconds(900), test.scenario.duration)
    // The steps of a runbook take random times, so they always get the longest wait.
    let shorter: [Duration] = test.scenario.runbook == nil ? [.zero, .seconds(120)] : []
    var served = 0.0
    for wait in test.lostRegion == nil ? [.zero] : shorter + [longest] {
      let result: LoadTest.Result
      do {
        result = try run(rate: Self.rates[0], seconds: 100, failover: wait, seed: seed)
      } catch let error as ScenarioError {
        return estimate(nil, error.problems[0].message)
      }
      primaries = result.primaries
      served = result.load?.served ?? 0
      guard let load = result.load, served >= 0.9 else { continue }
      effort.reduce(forCallsThatChange: result.changedRows)
      // This run served 90 % of its requests from second 20 on, so the failover had ended by second 30.
      failover = wait + .seconds(30)
      ceiling = load.pressure.ceiling
      idleCeiling = load.pressure.ceiling.perSecond
      idleLock = load.busiestLock
      idle = (load[.p99] ?? 0, load.longestLag)
      return nil
    }
    return outage("\(percentText(served)) of the requests are answered in time at 1/s")
  }

  /// Returns the result of a similar state, or else a light load that no lock is expected to limit.
  private func firstRate(healthy: MaxRate.Estimate?, otherLoss: Outcome?) -> Double {
    let healthyRate: Double = healthy?.perSecond.flatMap { $0 > 0 ? $0 : nil } ?? .infinity
    let light: Double = min(healthyRate, 500, highestByResources / 2)
    let rate: Double = min(otherLoss.flatMap(transferableRate) ?? light, highestAffordable)
    guard let idleLock else { return rate }
    // The lowest rate has enough requests to time a lock, but few to find the most popular key.
    let perRequest: Double = (healthy?.load?.busiestLock ?? idleLock).perRequest
    return min(rate, RateForecast.lockUtilization / (idleLock.holdSeconds * perRequest))
  }

  /// Returns another state's rate, if a server or a link limited it and this state is similar.
  private func transferableRate(of other: Outcome) -> Double? {
    guard let rate = other.estimate.perSecond, rate > 0, 1.5 * idleCeiling >= other.idleCeiling
    else { return nil }
    switch other.estimate.bottleneck {
    case .cpu, .disk, .link, .applyWorker, .window: return rate
    case .locks, .hotKey, .aborts, .appTier, .delays, nil: return nil
    }
  }

  private static func step(atMost rate: Double) -> Int { rates.lastIndex { $0 <= rate } ?? 0 }

  private var highestByResources: Double {
    min(RateForecast.mostUtilization, mostUtilizationInShortRuns)
      * (ceiling?.perSecond ?? .infinity)
  }
  /// A short run ends before the queue of a lock has its usual length, so the formula for an M/D/1 queue bounds the load.
  /// At a utilization u, the p99 of the wait is about 2.3 u / (1 - u) times the time for which the lock is held.
  private var mostUtilizationInShortRuns: Double {
    guard shortRuns != nil, case .locks? = ceiling?.bottleneck, let idleLock, loosestLimit > 0
    else { return 1 }
    return 1 / (1 + 2.3 * idleLock.holdSeconds / loosestLimit)
  }
  /// The most steps by which the search rises at once, because runs far above a design's limit are slow. That is about 30 times
  /// the rate. Transactions that wait for each other's locks fail well below their ceiling, so their rate only doubles.
  private var longestJump: Int {
    if case .locks(_, .some)? = ceiling?.bottleneck { 20 } else { 100 }
  }
  private var shortestRun: Double { min(max(1, 5 * idle.latency), Self.longestRun) }
  private var highestAffordable: Double { Double(effort.mostRequests) / shortestRun }

  /// Returns the index of the highest rate that passes, or -1 if none does.
  private mutating func highestPassingStep(
    from start: Int, below limit: Int, seed: UInt64, isLong: Bool
  ) throws -> Int {
    let isCheck: Bool = limit < Self.rates.count
    var passing = -1
    var failing = limit
    var step = start
    var stride = 1
    var forecasts: Int = 0
    // The number of steps to rise from a rate that passes, once a forecast has been followed.
    var ascent: Int = 1
    while failing - passing > 1 {
      guard !isStopped() else { throw CancellationError() }
      if passing >= 0, failsByCeiling(Self.rates[step], seed: seed) {
        failing = step
      } else if try !passes(Self.rates[step], seed: seed, isLong: isLong) {
        failing = step
        // The ceiling says nothing about a design that fails with idle servers.
        let isIdle = trials.last?.bottleneck != trials.last?.load?.pressure.ceiling.bottleneck
        if isIdle, !isCheck { stride = 2 * Self.longestStride }
      } else if passing < 0, !isCheck, failsByCeiling(Self.rates[step], seed: seed) {
        // No earlier run had measured the ceiling.
        failing = step
      } else {
        passing = step
      }

      let affordable: Int = Self.step(atMost: min(highestByResources, highestAffordable))
      let highest: Int =
        passing < 0 ? failing - 1 : min(failing - 1, affordable, passing + longestJump)
      if forecasts < Self.mostForecasts, let rate = forecast(afterTrialAt: Self.rates[step]) {
        forecasts += 1
        step = max(passing + 1, min(highest, Self.step(atMost: rate)))
      } else if failing == Self.rates.count {
        step = max(passing + 1, highest)
      } else if forecasts > 0, step == passing {
        step = min(passing + ascent, (passing + failing) / 2)
        ascent *= 2
      } else {
        step = max(passing < 0 ? 0 : (passing + failing) / 2, failing - stride)
        stride = min(2 * stride, Self.longestStride)
      }
    }
    return passing
  }

  private func forecast(afterTrialAt rate: Double) -> Double? {
    guard let trial = trials.last, trial.rate == rate else { return nil }
    return RateForecast.rate(after: trial, limits: limits)
  }

  /// Returns whether a rate is too near the ceiling, and records a failed trial if it is.
  private mutating func failsByCeiling(_ rate: Double, seed: UInt64) -> Bool {
    guard rate > highestByResources, let ceiling else { return false }
    let percent: String = fixed(100 * rate / ceiling.perSecond, 0)
    trials.append(
      MaxRate.Trial(
        rate: rate, seed: seed, bottleneck: ceiling.bottleneck,
        failure: .design("\(ceiling.bottleneck.text) would be at least \(percent) % busy")))
    return true
  }

  // MARK: One run

  private var loosestLimit: Double { limits.map(\.seconds).max() ?? 0 }

  private var drain: Double {
    min(max(test.scenario.workload.load.timeout.seconds, 2 * loosestLimit, 2 * idle.lag), 120)
  }

  /// The rise in replication lag that is normal for the design, in seconds.
  private var lagNoise: Double { 2 * idle.lag + 0.1 }

  private mutating func passes(_ rate: Double, seed: UInt64, isLong: Bool) throws -> Bool {
    let short: Double = usualSeconds(at: rate)
    let affordable = Double(effort.mostRequests) / rate
    // In 20 times the latency limit, an overload of 5 % builds a queue as long as the limit.
    let overloaded: Double = min(max(20 * loosestLimit, 100 * idle.lag), affordable / 2)
    // With random service times, the queue of a busy app tier is slow to reach its usual length.
    let long: Double = min(
      ceiling?.bottleneck == .appTier ? affordable : overloaded, Self.longestRun)
    let addsEvidence: Bool = long > 1.5 * short && shortRuns == nil
    if isLong, !addsEvidence, trials.contains(where: { $0.rate == rate && $0.failure == nil }) {
      return true
    }
    var trial = MaxRate.Trial(rate: rate, seed: seed)
    if rate > highestAffordable {
      trial.failure = .limit("a run would need more than \(grouped(effort.mostRequests)) requests")
    } else {
      do {
        trial = try self.trial(at: rate, seconds: isLong ? max(short, long) : short, seed: seed)
        if trial.failure == nil { ceiling = trial.load?.pressure.ceiling }
      } catch let error as ScenarioError {
        trial.failure = .limit(error.problems[0].message)
      }
    }
    trials.append(trial)
    return trial.failure == nil
  }

  private func usualSeconds(at rate: Double) -> Double {
    min(max(Double(effort.requests) / rate, shortestRun), Self.longestRun)
  }

  /// Tests a rate with one run, or with several short ones if the data runs out.
  private mutating func trial(at rate: Double, seconds: Double, seed: UInt64) throws
    -> MaxRate.Trial
  {
    var runs: [MaxRate.Trial] = []
    repeat {
      // The first run has the search's seed, and the later ones have seeds that no search uses.
      let own: UInt64 = seed ^ UInt64(runs.count) << 56
      let load: SteadyLoad? = try run(rate: rate, seconds: seconds, failover: failover, seed: own)
        .load
      runs.append(
        MaxRate.Trial(
          rate: rate, seed: seed, load: load, bottleneck: load?.pressure.bottleneck,
          failure: failure(of: load, at: rate)))
    } while runs.count
      < min(Self.mostShortRuns, shortRuns.map { effort.requests / $0.requests } ?? 1)
    let failed: [MaxRate.Trial] = runs.filter { $0.failure != nil }
    guard 2 * failed.count < runs.count else { return failed[0] }
    func ceiling(_ trial: MaxRate.Trial) -> Double { trial.load?.pressure.ceiling.perSecond ?? 0 }
    let fromMedian = runs.sorted { ceiling($0) < ceiling($1) }.dropFirst(runs.count / 2)
    return fromMedian.first { $0.failure == nil } ?? failed[0]
  }

  /// Runs a load for no longer than its data lasts.
  ///
  /// - Throws: `TooLittleData`, or an error of `LoadTest.run`.
  private mutating func run(rate: Double, seconds: Double, failover: Duration, seed: UInt64) throws
    -> LoadTest.Result
  {
    while true {
      if let shortRuns, shortRuns.requests < Self.fewestRequests {
        throw TooLittleData(usable: shortRuns)
      }
      let requests: Double = min(rate * seconds, shortRuns.map { Double($0.requests) } ?? .infinity)
      let result: LoadTest.Result = try test.run(
        rate: rate, seconds: min(seconds, requests / rate), failover: failover, drain: drain,
        seed: seed)
      guard let shortage = result.shortage else { return result }
      shortRuns = MaxRate.ShortRuns(
        transaction: shortage.transaction, requests: Int(shortage.usableShare * requests))
    }
  }

  private func failure(of load: SteadyLoad?, at rate: Double) -> MaxRate.Failure? {
    guard let load else { return .limit("too few requests were sent") }
    if Measures.isOverloaded(1 - load.served) {
      return .design("\(percentText(load.served)) of the requests are answered")
    }
    for (measure, limit) in limits {
      guard let value = load[measure], value > limit else { continue }
      return .design("\(measure.name) is \(timeText(value)), over the limit of \(timeText(limit))")
    }
    if let missed = limits.first(where: { load.missesWithUnanswered($0.seconds, on: $0.measure) }) {
      return .design("\(missed.measure.name) is over its limit, with the unanswered requests")
    }
    let span = load.queue.span
    if load.queue.isOverloaded {
      return .design("latency keeps growing, by \(timeText(load.queue.rise / span)) a second")
    }
    if load.lagRise > max(QueueGrowth.most * span, lagNoise) {
      return .design("replication lag keeps growing, by \(timeText(load.lagRise / span)) a second")
    }
    if rate > load.pressure.ceiling.perSecond {
      return .design("\(load.pressure.ceiling.bottleneck.text) is overloaded")
    }
    if let unmeasured = limits.first(where: { load[$0.measure] == nil }) {
      return .limit("the workload has no requests that \(unmeasured.measure.name) measures")
    }
    return load.lackedClients
      ? .limit("a location would need more than \(grouped(Limits.clientsPerPlace)) clients") : nil
  }

  // MARK: The result

  private func estimate(_ rate: Double?, _ reason: String) -> MaxRate.Estimate {
    MaxRate.Estimate(
      lostRegion: test.lostRegion, perSecond: rate, reason: reason, lostClients: test.lostClients,
      trials: trials, shortRuns: shortRuns)
  }

  private func outage(_ reason: String) -> MaxRate.Estimate {
    var result: MaxRate.Estimate = estimate(0, reason)
    result.isOutage = true
    return result
  }

  /// Whether a lock of SQL would be so busy at a rate that waits can break the latency limit, which only a run can show.
  private func waitsForSQLLocks(at rate: Double, after load: SteadyLoad?) -> Bool {
    guard test.scenario.tableWorkload != nil, let lock = load?.busiestLock else { return false }
    return lock.utilization(at: rate) > RateForecast.lockUtilization
  }

  private func estimate(atStep step: Int, highestByResources: Double) -> MaxRate.Estimate {
    let next = Self.rates.dropFirst(step + 1).first
    let failed = trials.last { $0.rate == next && $0.failure != nil }
    let failure = failed?.failure ?? .limit("no higher rate is tried")
    let reason = (next.map { "at \(MaxRate.text($0)), " } ?? "") + failure.text
    var result = estimate(step >= 0 ? Self.rates[step] : failure.isLimit ? nil : 0, reason)
    result.bottleneck = failure.isLimit ? nil : failed?.bottleneck
    guard step >= 0 else { return result }
    result.load = trials.filter { $0.rate == Self.rates[step] && $0.failure == nil }
      .compactMap(\.load).max { $0.queue.span < $1.queue.span }
    result.failedTrial = failure.isLimit ? nil : failed
    if let pressure = (failed?.load ?? result.load)?.pressure {
      result.bottleneck = result.bottleneck.map(pressure.cause)
    }
    result.isLowerBound = failure.isLimit || test.scenario.autoscales
    // A limit without a meter would have to be simulated.
    if failure.isLimit, highestByResources.isFinite, let pressure = result.load?.pressure,
      pressure.hasOnlyMeteredLimits, !waitsForSQLLocks(at: highestByResources, after: result.load)
    {
      result.confirmedPerSecond = result.perSecond
      result.perSecond = Self.rates[max(step, Self.step(atMost: highestByResources))]
      result.isLowerBound = false
      result.bottleneck = pressure.ceiling.bottleneck
      result.reason =
        "estimated from the use of resources in a run at \(MaxRate.text(Self.rates[step]))"
    }
    let span = trials.filter { $0.rate >= Self.rates[step] && $0.failure == nil }
      .compactMap { $0.load?.queue.span }.max()
    if let span, idle.lag > 0 { result.undetectedLagGrowth = lagNoise / span }
    return result
  }
}

/// The workload's data does not last for enough requests to measure a rate.
private struct TooLittleData: Error, CustomStringConvertible {
  let usable: MaxRate.ShortRuns

  var description: String {
    "\(usable.transaction) stops committing after \(Phrase.count(max(1, usable.requests), "request")), "
      + "because its data runs out. Give the workload more data"
  }
}
