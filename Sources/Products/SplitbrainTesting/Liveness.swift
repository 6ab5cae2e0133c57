// A strategy that never answers breaks no promise, nor does one that stops for good at its first lost message. So after the
// faults comes a calm, at the end of which it must serve as it does without them: the global stabilization time of Dwork,
// Lynch and Stockmeyer, "Consensus in the Presence of Partial Synchrony", 1988, section 1.2.

import Histories
import Scenarios
import Simulation

extension Conformance {
  /// When it must have recovered, and until when it is watched.
  private static let recovered = Duration.seconds(22)
  private static let end = Duration.seconds(30)
  /// Few and patient: a strategy that is slow, or overloaded, is not stuck.
  private static let clients = "clients-per-region: 1, think: 200ms, timeout: \(timeout)"
  fileprivate static let timeout: Duration = .seconds(5)

  /// Makes one run without faults, and one with them for each seed. Promises are checked in them too.
  @discardableResult
  package func checkLiveness(_ workload: String, seeds: Range<UInt64>) throws -> [Run] {
    var usual: Service?
    var options = RunOptions()
    options.store = .memory
    return try ([seeds.lowerBound] + seeds).map { seed in
      let text = text(
        workload, regions: regions ?? 3, seed: seed, clients: Self.clients, duration: Self.end
      ) { drawn, random in
        usual == nil ? [] : (drawn + harshFaults(&random)).map(Self.ending)
      }
      let run = try run(text, seed: seed, options)
      let service = Service(run, from: usual == nil ? .zero : Self.recovered)
      if let lack = service.lack(beside: usual)
        ?? (run.unfinished.isEmpty ? nil : "the strategy does not quiesce")
      {
        let when =
          usual == nil
          ? "without any fault" : "\(Self.recovered - Self.faultsEnd) after the last fault"
        throw ConformanceFailure(
          what: "\(when) \(lack)", witness: run.unfinished, seed: seed, scenario: text)
      }
      usual = usual ?? service
      return run
    }
  }

  /// Restarts so brief that messages of the life before still arrive, and so much loss that every kind of message meets it.
  private func harshFaults(_ random: inout Random) -> [String] {
    let restarts =
      "{every: \(100 + random.below(500))ms, for: \(1 + random.below(20))ms, crash: any}"
    let loss = "{at: 1s, for: 7s, lose: \(10 + random.below(40))%}"
    return (regions == 1 ? [restarts] : [restarts, loss]).filter { _ in random.chance(.percent(50))
    }
  }

  /// A fault that does not come again in the calm.
  private static func ending(_ fault: String) -> String {
    guard fault.contains("every:"), !fault.contains("until:") else { return fault }
    return fault.replacing("every:", with: "until: \(faultsEnd - .seconds(1)), every:")
  }
}

/// What clients got from some moment of a run on.
private struct Service {
  private struct Count {
    var asked: Int = 0
    var served: Int = 0
    /// The operations whose outcome is unknown, and those of them that got no response.
    var uncertain: Int = 0
    var unanswered: Int = 0
    /// Fewer may all have been refused with good reason.
    var isStarved: Bool { served == 0 && (asked >= 12 || unanswered >= 2) }

    mutating func add(_ completion: Completion, timedOut: Bool) {
      asked += 1
      if completion == .ok { served += 1 }
      if completion == .info { uncertain += 1 }
      if completion == .info, timedOut { unanswered += 1 }
    }
  }

  private var (all, reads, updates) = (Count(), Count(), Count())
  private var regions: [Count]

  init(_ run: Run, from: Duration) {
    let history = run.history
    regions = Array(repeating: Count(), count: run.topology.count)
    // A region's one client pauses briefly after a response, so a long wait for its next operation shows a timeout.
    let end: Int64 = run.loadEnded.nanoseconds
    var nextCalls = [Int64?](repeating: nil, count: run.topology.count)
    for row in (0..<history.count).reversed()
    where (from.nanoseconds..<end).contains(history.calls[row]) {
      let entry = history[row]
      let timedOut: Bool =
        nextCalls[Int(entry.region)].map { $0 - entry.call >= Conformance.timeout.nanoseconds }
        ?? (end - entry.call > Duration.seconds(1).nanoseconds)
      nextCalls[Int(entry.region)] = entry.call
      let isRead =
        entry.function == .transaction
        ? history.steps(of: row).allSatisfy { $0.function == .read } : entry.function == .read
      if isRead {
        reads.add(entry.completion, timedOut: timedOut)
      } else {
        updates.add(entry.completion, timedOut: timedOut)
      }
      all.add(entry.completion, timedOut: timedOut)
      regions[Int(entry.region)].add(entry.completion, timedOut: timedOut)
    }
  }

  /// What is wrong with it; nil if nothing is.
  ///
  /// - Parameter usual: The service without faults. Passive regions may refuse all; which they are may have changed since.
  func lack(beside usual: Service?) -> String? {
    if reads.isStarved { return "none of \(reads.asked) reads succeeded" }
    if updates.isStarved { return "none of \(updates.asked) updates succeeded" }
    if all.unanswered > 1 + all.asked / 20 {
      return "\(all.unanswered) of \(all.asked) operations got no response"
    }
    if all.uncertain > 1 + all.asked / 2 {
      return "\(all.uncertain) of \(all.asked) operations had an unknown outcome"
    }
    let idle = regions.indices.filter { regions[$0].served == 0 && regions[$0].asked > 0 }
    guard let usual, idle.count > usual.regions.count(where: { $0.served == 0 }) else { return nil }
    return "no operation succeeded in \(idle.map { "r\($0)" }.joined(separator: ", "))"
  }
}
