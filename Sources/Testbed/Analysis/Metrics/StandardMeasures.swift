// The library's figures, each with its name, its unit, what it means and how it is taken. To add one: declare it, and put it
// into `standard`.

import Histories
import ScenarioFile
import Simulation

extension Measure {
  /// In the order in which reports have them.
  package static let standard: [Measure] =
    [
      .rto, .rtoFirst, .rtoP50, .rtoLast, .rpo, .rpoExposure, .availability, .finalAvailability,
      .servedRequests,
      .errorTime, .finalLoad, .queueDepth, .shed, .wasted, .retries, .failoverTime, .runbookTime,
      .unverifiedSteps, .recordRegressions, .throughput, .lostAcknowledgedWrites, .discardedWrites,
      .lostUpdates,
      .conflicts, .refusedReads, .p50, .p95, .p99, .max, .readP99, .writeP99, .responseP99,
      .steadyP50, .steadyP99, .steadyWriteP99, .staleness, .versionStaleness, .staleReads, .cost,
      .costPerMillion,
    ] + ofIsolation + ofLinks + [.replicationLag, .steadyReadP99]

  /// Recovery time: for each client, the time from the start of a fault until a write to any key that it uses would
  /// succeed again. Scenarios call it `rto`.
  public static let rto = Measure(
    "rto", in: .time, better: .lower, needs: .faults,
    "Recovery time: for each client, the time from the start of a fault until a write to any key that it uses would succeed "
      + "again. Probes measure it, whether or not the client tried. An outage lasts while the workload's own writes "
      + "still fail far more often than usual. It is the 95th percentile over the clients for which a "
      + "write would have failed or timed out. It is never if they had the time to recover and did not, "
      + "and unknown if the run ended too soon after a fault."
  ) { $0.recovered(\.most) }

  /// Recovery time (see rto) of the first client that could write again. Scenarios call it `rto-first`.
  public static let rtoFirst = Measure(
    "rto-first", in: .time, better: .lower, needs: .faults,
    "Recovery time (see rto) of the first client that could write again."
  ) { $0.recovered(\.first) }

  /// Recovery time (see rto) by which half of the clients could write again. Scenarios call it `rto-p50`.
  public static let rtoP50 = Measure(
    "rto-p50", in: .time, better: .lower, needs: .faults,
    "Recovery time (see rto) by which half of the clients could write again."
  ) { $0.recovered(\.half) }

  /// Recovery time (see rto) of the last client. Scenarios call it `rto-last`.
  public static let rtoLast = Measure(
    "rto-last", in: .time, better: .lower, needs: .faults,
    "Recovery time (see rto) of the last client."
  ) { $0.recovered(\.last) }

  /// Recovery point: the last instant at which the failed side could acknowledge a write, minus the acknowledgement
  /// time of the oldest lost write. Scenarios call it `rpo`.
  public static let rpo = Measure(
    "rpo", in: .time, better: .lower, needs: .faults,
    "Recovery point: the last instant at which the failed side could acknowledge a write, minus the acknowledgement time of "
      + "the oldest lost write. It is 0 if no write was lost. The run reports its largest incident."
  ) { $0.data.unknownLosses == nil ? Int64(($0.data.rpoSeconds * 1e9).rounded()) : nil }

  /// The RPO that the worst incident would have had if clients had written continuously. Scenarios call it
  /// `rpo-exposure`.
  public static let rpoExposure = Measure(
    "rpo-exposure", in: .time, better: .lower, needs: .faults,
    "The RPO that the worst incident would have had if clients had written continuously. It is about the replication lag plus "
      + "the one-way latency, more if replication had stalled, and 0 if a survivor stores each write before it is acknowledged."
  ) { $0.data.exposure.largest?.nanoseconds }

  /// The longest time from a write's acknowledgement until every surviving replica has it. Scenarios call it `replication-lag`.
  public static let replicationLag: Measure = Measure(
    "replication-lag", in: .time, better: .lower,
    "The longest time from a write's acknowledgement until every surviving replica has applied it. A lost write counts until "
      + "it is lost. It is never if a replica still lacks a write after all faults have ended."
  ) { $0.data.replicationLag }

  /// The share of time with service, averaged over clients. Scenarios call it `availability`.
  public static let availability = Measure(
    "availability", in: .share, better: .higher,
    """
    The share of time with service, averaged over clients. A client is without service while a \
    request that is due at that moment would fail, time out, or wait a timeout for an idle \
    client. The outages are those of rto, and reads and writes count by their shares of the \
    load. A client whose request is lost in a short fault waits longer than this metric shows; \
    see served-requests.
    """
  ) { !$0.requests.isEmpty && $0.service.hasAvailability ? share($0.service.availability) : nil }

  /// Availability in the last quarter of the workload. Scenarios call it `final-availability`.
  public static let finalAvailability = Measure(
    "final-availability", in: .share, better: .higher,
    "Availability in the last quarter of the workload."
  ) {
    !$0.requests.isEmpty && $0.service.hasAvailability ? share($0.service.finalAvailability) : nil
  }

  /// The share of scheduled requests that were answered. Scenarios call it `served-requests`.
  public static let servedRequests = Measure(
    "served-requests", in: .share, better: .higher,
    "The share of scheduled requests that were answered. A refusal by the request's own "
      + "condition is an answer."
  ) { $0.requests.isEmpty ? nil : share($0.requests.servedShare) }

  /// Time without service (see availability), averaged over clients. Scenarios call it `error-time`.
  public static let errorTime = Measure(
    "error-time", in: .time, better: .lower,
    "Time without service (see availability), averaged over clients."
  ) { measures in
    let clients = measures.places.reduce(0) { $0 + $1.clients }
    let sum = measures.places.reduce(0.0) { $0 + $1.errorSeconds * Double($1.clients) }
    return clients > 0 && measures.service.hasAvailability
      ? Int64((sum / Double(clients) * 1e9).rounded()) : nil
  }

  /// Offered load as a share of capacity in the last quarter of the workload, in the most loaded region. Scenarios call
  /// it `final-load`.
  public static let finalLoad = Measure(
    "final-load", in: .load, better: .lower, needs: .capacity,
    "Offered load as a share of capacity in the last quarter of the workload, in the most "
      + "loaded region."
  ) { measures in
    share(measures.capacity?.regions.compactMap { $0.late?.load }.max())
  }

  /// The maximum length of any region's app tier queue. Scenarios call it `queue-depth`.
  public static let queueDepth = Measure(
    "queue-depth", in: .count, better: .lower, needs: .capacity,
    "The maximum length of any region's app tier queue."
  ) { measures in
    measures.capacity?.regions.map { Int64($0.longestQueue) }.max()
  }

  /// Requests that an app tier rejected, on arrival or on leaving the queue (load shedding). Scenarios call it `shed`.
  public static let shed = Measure(
    "shed", in: .count, better: .lower, needs: .capacity,
    "Requests that an app tier rejected, on arrival or on leaving the queue (load shedding)."
  ) { measures in
    measures.capacity?.regions.reduce(0) { $0 + Int64($1.shed + $1.expired) }
  }

  /// Requests that an app tier served after the client had stopped waiting. Scenarios call it `wasted`.
  public static let wasted = Measure(
    "wasted", in: .count, better: .lower, needs: .capacity,
    "Requests that an app tier served after the client had stopped waiting."
  ) { measures in
    measures.capacity?.regions.reduce(0) { $0 + Int64($1.wasted) }
  }

  /// Requests that clients retried. Scenarios call it `retries`.
  public static let retries = Measure(
    "retries", in: .count, better: .lower, needs: .retries,
    "Requests that clients retried."
  ) { measures in
    measures.requests.retries.map { Int64($0.retries) }
  }

  /// Time from the fault that caused the first failover until every client that honours the DNS TTL has switched to
  /// another region. Scenarios call it `failover-time`.
  public static let failoverTime = Measure(
    "failover-time", in: .time, better: .lower, needs: .routing,
    "Time from the fault that caused the first failover until every client that honours the DNS "
      + "TTL has switched to another region. Not measured if the workload ends too early for that."
  ) { measures in
    guard let first = measures.traffic?.episodes.first(where: { $0.honouring != nil }) else {
      return nil
    }
    return first.honouring?.last?.nanoseconds ?? (first.isCutShort ? nil : .max)
  }

  /// Time from the fault that triggered the runbook until its last failover step was verified. Scenarios call it
  /// `runbook-time`.
  public static let runbookTime = Measure(
    "runbook-time", in: .time, better: .lower, needs: .runbook,
    "Time from the fault that triggered the runbook until its last failover step was verified."
  ) { measures in
    guard let runbook = measures.runbook, runbook.log.isTriggered else { return nil }
    return runbook.after(.failedOver)?.nanoseconds ?? .max
  }

  /// Runbook steps that were not verified, for any reason. Scenarios call it `unverified-steps`.
  public static let unverifiedSteps = Measure(
    "unverified-steps", in: .count, better: .lower, needs: .runbook,
    "Runbook steps that were not verified, for any reason."
  ) { measures in
    guard let runbook = measures.runbook, runbook.log.isTriggered else { return nil }
    return Int64(runbook.log.unverified)
  }

  /// The number of times that an older DNS plan overwrote a newer plan. Scenarios call it `record-regressions`.
  public static let recordRegressions = Measure(
    "record-regressions", in: .count, better: .lower, needs: .recordPlans,
    "The number of times that an older DNS plan overwrote a newer plan."
  ) { measures in
    measures.traffic.map { Int64($0.regressions) }
  }

  /// Answered operations per second of simulated time. Scenarios call it `throughput`.
  public static let throughput = Measure(
    "throughput", in: .rate, better: .higher,
    "Answered operations per second of simulated time. A refusal by the operation's own condition is an answer."
  ) { Int64(($0.requests.perSecond * 1e3).rounded()) }

  /// Acknowledged writes that never reached a surviving replica, were rolled back by a failover, or lost conflict
  /// resolution to a write that was acknowledged before they were invoked. Scenarios call it
  /// `lost-acknowledged-writes`.
  public static let lostAcknowledgedWrites = Measure(
    "lost-acknowledged-writes", in: .count, better: .lower,
    "Acknowledged writes that never reached a surviving replica, were rolled back by a failover, or lost conflict "
      + "resolution to a write that was acknowledged before they were invoked. A later write to the key does not hide a loss."
  ) { $0.data.unknownLosses == nil ? Int64($0.lostAcknowledgedWrites) : nil }

  /// Acknowledged writes that lost conflict resolution to a write that had not seen them, and are not lost writes.
  /// Scenarios call it `discarded-writes`.
  public static let discardedWrites = Measure(
    "discarded-writes", in: .count, better: .lower,
    "Acknowledged writes that lost conflict resolution to a write that had not seen them, and are not lost writes. This is "
      + "the routine cost of last-writer-wins."
  ) { $0.data.discardedWrites.map(Int64.init) }

  /// Acknowledged updates that read the same value as another update, so that one of the two missed the other.
  /// Scenarios call it `lost-updates`.
  public static let lostUpdates = Measure(
    "lost-updates", in: .count, better: .lower, needs: .updates,
    "Acknowledged updates that read the same value as another update, so that one of the two "
      + "missed the other. With SQL, every update on a losing branch of a row's versions counts. "
      + "If clients read a counter and write it back, every update that its final value lacks counts."
  ) { measures in
    measures.data.lostUpdates.map { Int64($0) }
  }

  /// Writes that conflicted with a concurrent write. Scenarios call it `conflicts`.
  public static let conflicts = Measure(
    "conflicts", in: .count, better: .lower,
    "Writes that conflicted with a concurrent write. Counted only by strategies that detect "
      + "conflicts. The crdt strategy counts them in the first region, and so only while that "
      + "region is up."
  ) { measures in
    measures.conflicts.map { Int64($0) }
  }

  /// Reads that were rejected as inconsistent, such as a state file that does not match its digest. Scenarios call it
  /// `refused-reads`.
  public static let refusedReads = Measure(
    "refused-reads", in: .count, better: .lower, needs: .refusedReads,
    "Reads that were rejected as inconsistent, such as a state file that does not match its "
      + "digest."
  ) { Int64($0.requests.refusedReads) }

  /// Median service time, from request to response, of all answered operations. Scenarios call it `p50`.
  public static let p50 = Measure(
    "p50", in: .time, better: .lower,
    "Median service time, from request to response, of all answered operations."
  ) { time($0.latency.overall?.service.p50) }

  /// The 95th percentile of service time, from request to response, of all answered operations. Scenarios call it
  /// `p95`.
  public static let p95 = Measure(
    "p95", in: .time, better: .lower,
    "The 95th percentile of service time, from request to response, of all answered operations."
  ) { time($0.latency.overall?.service.p95) }

  /// The 99th percentile of service time, from request to response, of all answered operations. Scenarios call it
  /// `p99`.
  public static let p99 = Measure(
    "p99", in: .time, better: .lower,
    "The 99th percentile of service time, from request to response, of all answered operations. "
      + "A limit on any percentile counts an unanswered request as too slow."
  ) { time($0.latency.overall?.service.p99) }

  /// The maximum service time, from request to response. Scenarios call it `max`.
  public static let max = Measure(
    "max", in: .time, better: .lower,
    "The maximum service time, from request to response."
  ) { time($0.latency.overall?.service.max) }

  /// The 99th percentile of the service time of reads, including read-only transactions. Scenarios call it `read-p99`.
  public static let readP99 = Measure(
    "read-p99", in: .time, better: .lower,
    "The 99th percentile of the service time of reads, including read-only transactions."
  ) { time($0.latency.reads?.service.p99) }

  /// The 99th percentile of the service time of writes. Scenarios call it `write-p99`.
  public static let writeP99 = Measure(
    "write-p99", in: .time, better: .lower,
    "The 99th percentile of the service time of writes."
  ) { time($0.latency.writes?.service.p99) }

  /// The 99th percentile of response time: from an operation's scheduled start to its response, including the wait for
  /// a connection. Scenarios call it `response-p99`.
  public static let responseP99 = Measure(
    "response-p99", in: .time, better: .lower,
    "The 99th percentile of response time: from an operation's scheduled start to its response, "
      + "including any wait for a connection."
  ) { time($0.latency.overall?.response.p99) }

  /// The median service time before the first fault. Scenarios call it `steady-p50`.
  public static let steadyP50 = Measure(
    "steady-p50", in: .time, better: .lower,
    "The median service time before the first fault."
  ) { time($0.steady?.latency?.service.p50) }

  /// The 99th percentile of service time before the first fault. Scenarios call it `steady-p99`.
  public static let steadyP99 = Measure(
    "steady-p99", in: .time, better: .lower,
    "The 99th percentile of service time before the first fault."
  ) { time($0.steady?.latency?.service.p99) }

  /// The 99th percentile of the service time of reads before the first fault. Scenarios call it
  /// `steady-read-p99`.
  public static let steadyReadP99: Measure = Measure(
    "steady-read-p99", in: .time, better: .lower,
    "The 99th percentile of the service time of reads before the first fault."
  ) { time($0.steady?.reads?.service.p99) }

  /// The 99th percentile of the service time of writes before the first fault. Scenarios call it `steady-write-p99`.
  public static let steadyWriteP99 = Measure(
    "steady-write-p99", in: .time, better: .lower,
    "The 99th percentile of the service time of writes before the first fault."
  ) { time($0.steady?.writes?.service.p99) }

  /// The 99th percentile of read staleness: the time since the returned value was overwritten. Scenarios call it
  /// `staleness`.
  public static let staleness = Measure(
    "staleness", in: .time, better: .lower,
    "The 99th percentile of read staleness: the time since the returned value was overwritten."
  ) { $0.data.staleness.judged > 0 ? $0.data.staleness.age.p99 : nil }

  /// The 99th percentile of the number of newer writes that a read missed. Scenarios call it `version-staleness`.
  public static let versionStaleness = Measure(
    "version-staleness", in: .count, better: .lower,
    "The 99th percentile of the number of newer writes that a read missed."
  ) { $0.data.staleness.judged > 0 ? $0.data.staleness.lag.p99 : nil }

  /// The share of reads that returned an overwritten value. Scenarios call it `stale-reads`.
  public static let staleReads = Measure(
    "stale-reads", in: .share, better: .lower,
    "The share of reads that returned an overwritten value."
  ) {
    $0.data.staleness.judged > 0
      ? share(Double($0.data.staleness.stale) / Double($0.data.staleness.judged)) : nil
  }

  /// Dollars per month: usage before the first fault, extrapolated to the offered load and to 730 hours, at the prices
  /// listed in the bill. Scenarios call it `cost`.
  public static let cost = Measure(
    "cost", in: .money, better: .lower, needs: .cost,
    "Dollars per month: usage before the first fault, extrapolated to the offered load and to 730 "
      + "hours, at the prices listed in the bill."
  ) { money($0.bill?.monthly) }

  /// Dollars per million answered operations (see cost). Scenarios call it `cost-per-million`.
  public static let costPerMillion = Measure(
    "cost-per-million", in: .money, better: .lower, needs: .cost,
    "Dollars per million answered operations (see cost)."
  ) { money($0.bill?.perMillionOperations) }

  private static func time(_ milliseconds: Double?) -> Int64? {
    milliseconds.map { Int64(($0 * 1e6).rounded()) }
  }

  private static func share(_ value: Double?) -> Int64? {
    value.map { Int64(($0 * 1e9).rounded()) }
  }

  private static func money(_ dollars: Double?) -> Int64? {
    dollars.map { Int64(($0 * 1e6).rounded()) }
  }
}

extension Measures {
  /// Why a metric has no value; nil if it has one.
  package func unknownReason(of measure: Measure) -> String? {
    guard amount(of: measure) == nil else { return nil }
    let reason =
      switch measure {
      case .rto, .rtoFirst, .rtoP50, .rtoLast:
        recovery.unknownReason ?? recovery.lowerBounds.map { _ in RecoveryTimes.tooSoonReason }
      case .availability, .finalAvailability, .errorTime:
        service.hasAvailability ? nil : recovery.unknownReason
      case .rpo, .lostAcknowledgedWrites, .discardedWrites: data.unknownLosses
      case .rpoExposure: data.exposure.unknownReason
      case .replicationLag: "no acknowledged write was traced to another replica"
      case _ where measure.prerequisite == .isolation && requests.transactionRetries == nil:
        "it needs SQL transactions with an isolation level"
      case _ where measure.prerequisite == .links: "it needs the simulated links of multi-writer"
      case .staleness, .versionStaleness, .staleReads: data.unknownStaleness
      default: String?.none
      }
    return reason ?? "nothing to measure"
  }

  /// The least value that a limit on a metric has to admit, where the metric does not show it: a
  /// percentile with the unanswered requests, or a recovery time that the run was too short to show.
  package func lowerBound(of measure: Measure) -> Int64? {
    let time: Duration? =
      switch measure {
      case .rto: recovery.lowerBounds?.most
      case .rtoFirst: recovery.lowerBounds?.first
      case .rtoP50: recovery.lowerBounds?.half
      case .rtoLast: recovery.lowerBounds?.last
      default: nil
      }
    return time?.nanoseconds ?? latency.duePercentiles[measure]?.amount
  }

  fileprivate var steady: PhaseFigures? { phases.first { $0.phase == .before } }

  fileprivate func recovered(_ client: (ClientTimes) -> Duration?) -> Int64? {
    guard let times = recovery.times else { return nil }
    if let time = times.clients == 0 ? .zero : client(times) { return time.nanoseconds }
    // A longer run can end an outage that has only a lower bound.
    return recovery.lowerBounds.flatMap(client) == nil ? .max : nil
  }
}
