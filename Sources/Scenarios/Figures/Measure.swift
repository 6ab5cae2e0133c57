// The figures that a run gives, each with its name, its unit and what it means. Expectations, requirements, tables, JSON
// and `explain` know them from here: a new one is a case, and the compiler asks for its unit, direction, definition and amount.

import Histories
import Simulation

/// A figure of a run; raw values are its names in scenarios and JSON.
public enum Measure: String, Sendable, Hashable, CaseIterable {
  case rto
  case rtoFirst = "rto-first"
  case rtoP50 = "rto-p50"
  case rtoLast = "rto-last"
  case rpo
  case availability
  case finalAvailability = "final-availability"
  case servedRequests = "served-requests"
  case errorTime = "error-time"
  case finalLoad = "final-load"
  case queueDepth = "queue-depth"
  case shed, wasted, retries
  case failoverTime = "failover-time"
  case runbookTime = "runbook-time"
  case unverifiedSteps = "unverified-steps"
  case recordRegressions = "record-regressions"
  case throughput
  case lostAcknowledgedWrites = "lost-acknowledged-writes"
  case lostUpdates = "lost-updates"
  case conflicts
  case refusedReads = "refused-reads"
  case p50, p95, p99, max
  case readP99 = "read-p99"
  case writeP99 = "write-p99"
  case responseP99 = "response-p99"
  case steadyP50 = "steady-p50"
  case steadyP99 = "steady-p99"
  case steadyWriteP99 = "steady-write-p99"
  case staleness
  case versionStaleness = "version-staleness"
  case staleReads = "stale-reads"
  case cost
  case costPerMillion = "cost-per-million"

  /// What its amounts count.
  public enum Unit: Sendable, Hashable {
    /// Nanoseconds.
    case time
    /// Parts per billion.
    case share
    /// Parts per billion, and there may be more than all.
    case load
    case count
    /// A thousandth of one a second.
    case rate
    /// A millionth of a US dollar.
    case money

    /// How many of it make one of what people count in: a second, all, one, one a second, a dollar.
    var scale: Double {
      switch self {
      case .time, .share, .load: 1e9
      case .count: 1
      case .rate: 1e3
      case .money: 1e6
      }
    }

    /// What people count in, as JSON names it.
    public var name: String {
      switch self {
      case .time: "s"
      case .share, .load: "share"
      case .count: "count"
      case .rate: "1/s"
      case .money: "USD"
      }
    }
  }

  /// What its numbers count.
  public var unit: Unit {
    switch self {
    case .rto, .rtoFirst, .rtoP50, .rtoLast, .rpo, .errorTime, .failoverTime, .runbookTime, .p50,
      .p95, .p99, .max, .readP99, .writeP99, .responseP99, .steadyP50, .steadyP99, .steadyWriteP99,
      .staleness:
      .time
    case .availability, .finalAvailability, .servedRequests, .staleReads: .share
    case .finalLoad: .load
    case .throughput: .rate
    case .cost, .costPerMillion: .money
    case .lostAcknowledgedWrites, .lostUpdates, .conflicts, .refusedReads, .versionStaleness,
      .recordRegressions, .unverifiedSteps, .queueDepth, .shed, .wasted, .retries:
      .count
    }
  }

  /// Whether more of it is better: a requirement is then the least that it may be.
  public var isBetterHigher: Bool {
    switch self {
    case .availability, .finalAvailability, .servedRequests, .throughput: true
    // No default: a new figure has to say.
    case .rto, .rtoFirst, .rtoP50, .rtoLast, .rpo, .errorTime, .finalLoad, .queueDepth, .shed,
      .wasted,
      .retries, .failoverTime, .runbookTime, .unverifiedSteps, .recordRegressions,
      .lostAcknowledgedWrites, .lostUpdates, .conflicts, .refusedReads, .p50, .p95, .p99, .max,
      .readP99,
      .writeP99, .responseP99, .steadyP50, .steadyP99, .steadyWriteP99, .staleness,
      .versionStaleness,
      .staleReads, .cost, .costPerMillion:
      false
    }
  }

  /// Whether it is measured from a fault.
  package var isOfFaults: Bool {
    switch self {
    case .rto, .rtoFirst, .rtoP50, .rtoLast, .rpo: true
    default: false
    }
  }

  /// What it means, in a sentence or two.
  public var definition: String {
    switch self {
    case .rto:
      "Recovery time: for each client that a fault kept from writing, the time from the fault's beginning until a write "
        + "was answered that it asked afterwards, or another one who fares as it does; the 95th percentile over these "
        + "clients. A write that is answered late counts, too, if it took more than twice as long as 99 % had before the "
        + "first fault."
    case .rtoFirst: "Recovery time (see rto) of the first client that could write again."
    case .rtoP50: "Recovery time (see rto) by which half of the clients could write again."
    case .rtoLast: "Recovery time (see rto) of the last client."
    case .rpo:
      "Recovery point: how far back what was lost reaches. At a change of primary, from when the oldest write that the new "
        + "one lacks had been acknowledged until the old one stopped serving; of a region that did not come back, until it "
        + "was lost, of the writes that no other region has. Of other losses, until the next beginning or end of a fault. "
        + "The longest of the run."
    case .availability:
      "1 less the share of time without service, on average over clients. A client is without service while a request "
        + "that it asked then would fail or time out, as the requests of others at its place tell that ask the same region. "
        + "Who waits for an answer that a short fault swallowed loses more of his own time: see rto and served-requests."
    case .finalAvailability: "Availability in the last quarter of the load."
    case .servedRequests:
      "The share of the requests that were due which were answered. Who waited a time-out's length for a free client was "
        + "not."
    case .errorTime:
      "How long a client was without service (see availability), on average over clients."
    case .finalLoad:
      "What came in the last quarter as a share of what could be served, in the region where it is largest."
    case .queueDepth: "The longest queue before any region's replicas."
    case .shed: "Requests that an app tier turned away, at once or when it was their turn."
    case .wasted: "Requests that an app tier served although nobody waited for the answer any more."
    case .retries: "Requests that clients sent again."
    case .failoverTime:
      "From the fault behind the first failover until every client that honours the records' time to live asked another "
        + "region; not measured if the load stopped before they can have."
    case .runbookTime:
      "From the fault that called for the runbook until its last step of the way there was verified."
    case .unverifiedSteps: "Steps of the runbook that were not verified, whatever the reason."
    case .recordRegressions: "How often an older record plan was applied over a newer one."
    case .throughput: "Operations that succeeded in a second of simulated time."
    case .lostAcknowledgedWrites:
      "Writes that were acknowledged and that the final reads, or the primary that took over, do not have."
    case .lostUpdates:
      "Acknowledged updates that started from the same value as another one: one of the two did not see the other."
    case .conflicts:
      "Writes that met a concurrent one which their author had not seen, of strategies that notice."
    case .refusedReads:
      "Reads that were refused: what they found did not fit together, as a state and its digest."
    case .p50:
      "Service time, from call to answer, which half of all answered operations did not exceed."
    case .p95:
      "Service time, from call to answer, which 95 % of all answered operations did not exceed."
    case .p99:
      "Service time, from call to answer, which 99 % of all answered operations did not exceed."
    case .max: "The longest service time, from call to answer."
    case .readP99: "The 99th percentile of the service time of reads."
    case .writeP99: "The 99th percentile of the service time of operations that change something."
    case .responseP99:
      "The 99th percentile of response time: from when an operation was due to its answer, the wait for a free client "
        + "included."
    case .steadyP50: "The median service time before the first fault."
    case .steadyP99: "The 99th percentile of service time before the first fault."
    case .steadyWriteP99:
      "The 99th percentile of the service time of what changes something, before the first fault."
    case .staleness: "The 99th percentile of how long ago what reads returned had been replaced."
    case .versionStaleness: "The 99th percentile of how many newer writes reads missed."
    case .staleReads: "The share of reads that returned what had been replaced."
    case .cost:
      "Dollars a month: what was used before the first fault, for 730 hours, at the prices that the bill names."
    case .costPerMillion: "Dollars for a million acknowledged operations (see cost)."
    }
  }

  /// An amount in what people count in; infinite for what never came.
  public func value(_ amount: Int64) -> Double {
    amount == .max ? .infinity : Double(amount) / unit.scale
  }

  /// An amount for people.
  public func text(_ amount: Int64) -> String { text(value(amount)) }

  /// The same with enough digits to tell it from another amount.
  func text(_ amount: Int64, besides limit: Int64) -> String {
    let text = text(amount)
    guard amount != limit, text == self.text(limit), amount != .max else { return text }
    return unit == .time ? "\(Duration(nanoseconds: amount))" : "\(value(amount)) \(unit.name)"
  }

  /// A value as `value(_:)` gives it, for people: times in the unit that suits them.
  public func text(_ value: Double) -> String {
    switch unit {
    case .time: timeText(value)
    case .share, .load: percentText(value)
    case .count: value.isFinite ? grouped(Int(value.rounded())) : "never"
    case .rate: (value < 1_000 ? fixed(value, 1) : grouped(Int(value.rounded()))) + " /s"
    case .money: value < 10 ? "$\(fixed(value, 3))" : "$\(grouped(Int(value.rounded())))"
    }
  }
}

extension Measures {
  /// A measure in its unit (see `Measure.Unit`); nil if there was nothing to measure, `.max` for what never came.
  public func amount(of measure: Measure) -> Int64? {
    /// Of milliseconds.
    func time(_ milliseconds: Double?) -> Int64? {
      milliseconds.map { Int64(($0 * 1e6).rounded()) }
    }
    func share(_ value: Double?) -> Int64? { value.map { Int64(($0 * 1e9).rounded()) } }
    func money(_ dollars: Double?) -> Int64? { dollars.map { Int64(($0 * 1e6).rounded()) } }
    func recovered(_ client: (ClientTimes) -> Duration?) -> Int64? {
      recovery.times.map { $0.clients == 0 ? 0 : client($0)?.nanoseconds ?? .max }
    }
    let steady = phases.first { $0.phase == .before }
    switch measure {
    case .rto: return recovered(\.most)
    case .rtoFirst: return recovered(\.first)
    case .rtoP50: return recovered(\.half)
    case .rtoLast: return recovered(\.last)
    case .rpo:
      return acknowledgedWrites > 0 ? Int64((recovery.rpoSeconds * 1e9).rounded()) : nil
    case .availability: return wasAsked ? share(availability) : nil
    case .finalAvailability: return wasAsked ? share(finalAvailability) : nil
    case .servedRequests: return wasAsked ? share(servedRequests) : nil
    case .errorTime:
      let clients = places.reduce(0) { $0 + $1.clients }
      let sum = places.reduce(0.0) { $0 + $1.errorSeconds * Double($1.clients) }
      return clients > 0 ? Int64((sum / Double(clients) * 1e9).rounded()) : nil
    case .finalLoad: return share(capacity?.regions.compactMap { $0.late?.load }.max())
    case .queueDepth: return capacity?.regions.map { Int64($0.longestQueue) }.max()
    case .shed: return capacity?.regions.reduce(0) { $0 + Int64($1.shed + $1.expired) }
    case .wasted: return capacity?.regions.reduce(0) { $0 + Int64($1.wasted) }
    case .retries: return retries.map { Int64($0.retries) }
    case .failoverTime:
      guard let first = traffic?.episodes.first(where: { $0.honouring != nil }) else { return nil }
      return first.honouring?.last?.nanoseconds ?? (first.isCutShort ? nil : .max)
    case .runbookTime:
      guard let runbook, runbook.log.isTriggered else { return nil }
      return runbook.after(.failedOver)?.nanoseconds ?? .max
    case .unverifiedSteps:
      guard let runbook, runbook.log.isTriggered else { return nil }
      return Int64(runbook.log.unverified)
    case .recordRegressions: return traffic.map { Int64($0.regressions) }
    case .throughput: return Int64((operationsPerSecond * 1e3).rounded())
    case .lostAcknowledgedWrites:
      return acknowledgedWrites > 0 ? Int64(lostAcknowledgedWrites) : nil
    case .lostUpdates: return lostUpdates.map { Int64($0) }
    case .conflicts: return conflicts.map { Int64($0) }
    case .refusedReads: return Int64(refusedReads)
    case .p50: return time(overall?.service.p50)
    case .p95: return time(overall?.service.p95)
    case .p99: return time(overall?.service.p99)
    case .max: return time(overall?.service.max)
    case .readP99: return time(latencies.first { $0.name == "read" }?.latency.service.p99)
    case .writeP99: return time(writes?.service.p99)
    case .responseP99: return time(overall?.response.p99)
    case .steadyP50: return time(steady?.latency?.service.p50)
    case .steadyP99: return time(steady?.latency?.service.p99)
    case .steadyWriteP99: return time(steady?.writes?.service.p99)
    case .staleness: return staleness.judged > 0 ? staleness.age.p99 : nil
    case .versionStaleness: return staleness.judged > 0 ? staleness.lag.p99 : nil
    case .staleReads:
      return staleness.judged > 0
        ? share(Double(staleness.stale) / Double(staleness.judged)) : nil
    case .cost: return money(bill?.monthly)
    case .costPerMillion: return money(bill?.perMillionOperations)
    }
  }
}
