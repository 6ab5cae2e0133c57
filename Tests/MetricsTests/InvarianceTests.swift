// The invariance table of docs/metrics.md. Each case draws a design and an incident, applies one line of the table, and compares both
// runs with the closed forms. SPLITBRAIN_DESIGNS sets the number of cases.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct InvarianceTests {
  /// A line of the table.
  enum Change: CaseIterable {
    case workload, keys, mix, runLength, clientsElsewhere, laterPromotion, failureForm, transport

    var designs: [Design] {
      switch self {
      case .laterPromotion: Design.all.filter(\.isPromoted)
      case .transport: Design.transports
      default: Design.all
      }
    }
  }

  /// Every line with every design that it applies to.
  static let pairs = Change.allCases.flatMap { change in change.designs.map { (change, $0) } }
  static let count =
    ProcessInfo.processInfo.environment["SPLITBRAIN_DESIGNS"].flatMap { Int($0) } ?? pairs.count

  /// Rare cases: a multi-home partition longer than the lag, and increments that meet a rollback or a resumed primary.
  static let rare = [144, 1_079, 1_410].filter { $0 >= count && SampleSize.includesSlowTests }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 90, optimizedOneIn: 11, of: 0..<count) + rare)
  func metricsFollowTheClosedForms(number: Int) throws {
    let (change, design) = Self.pairs[number % Self.pairs.count]
    var random = Random(seed: UInt64(number), stream: "invariance")
    var before = Self.draw(design, for: change, &random)
    var after = Self.apply(change, to: before, &random)
    // Paxos rounds on three keys preempt each other until the workload fails, and no closed form covers that.
    if design.strategy.contains("paxos") {
      (before.keys, after.keys) = (max(30, before.keys), max(30, after.keys))
    }
    let seed = UInt64(number + 1)
    let (first, second) = (try run("\(before)", seed: seed), try run("\(after)", seed: seed))
    expectClosedForms(first, of: before, "\(design), before the change of \(change)")
    expectClosedForms(second, of: after, "\(design), after the change of \(change)")
    // The same arrivals meet the same failure, so these changes do not even have a sampling error.
    if change == .runLength {
      #expect(first.lost == second.lost && first["rpo"] == second["rpo"], "seed \(seed):\n\(after)")
      for metric in ["rto", "rpo-exposure"] {
        #expect(first[metric] == second[metric], "seed \(seed):\n\(after)")
      }
    }
  }

  private func expectClosedForms(_ run: Run, of incident: Incident, _ name: String) {
    let note: Comment = "\(name), seed \(run.seed):\n\(incident)"
    #expect(run.verdict != .violated && run.isBugFree, note)
    let (lost, rpo) = (run.lost, run["rpo"])
    if incident.design.acknowledgement == .replicated {
      #expect(lost == 0 && rpo == 0 && run["discarded-writes"] == 0, note)
    } else {
      // Arrivals are a Poisson process. 4.5 standard deviations fail once in 150,000 runs.
      let (least, most) = (incident.lostWrites, incident.lostWrites + incident.slack.writes)
      #expect(
        (least - 4.5 * least.squareRoot() - 1)...(most + 4.5 * most.squareRoot() + 2) ~= lost, note)
      // The oldest lost write comes an exponential time after the other regions fell behind.
      #expect(
        (incident.rpo - 12 / incident.lossRate)...(incident.rpo + incident.slack.seconds) ~= rpo,
        note)
    }
    #expect(incident.exposure ~= run["rpo-exposure"], note)
    let recovery = run.measures.places.map { place in
      place.recovery.flatMap { $0.clients == 0 ? nil : $0.most?.seconds ?? .infinity }
    }
    #expect(incident.recoveryAtFailure ~= recovery[0] ?? .nan, note)
    if let expected = incident.recoveryElsewhere {
      #expect(expected ~= recovery[1] ?? .nan, note)
    } else {
      #expect(recovery[1] == nil && recovery[2] == nil, note)
      #expect(run["rto"] == recovery[0], note)
    }
  }

  private static func draw(_ design: Design, for change: Change, _ random: inout Random) -> Incident
  {
    var incident = Incident(design)
    incident.keys = random.pick([3, 30, 1_000])
    incident.ratePerClient = random.pick([1.5, 2.5])
    incident.promotion = random.pick([1, 2, 3.5])
    if design.hasLag, change != .transport { incident.lag = random.pick([0.5, 1, 2]) }
    if design.acknowledgement != .replicated {
      incident.partition = random.pick(incident.lag > 0 ? [0, 0, 2] : [2, 3])
    }
    incident.workload = random.pick(workloads(of: incident).filter { $0 != .readModifyWrite })
    return incident
  }

  private static func apply(_ change: Change, to before: Incident, _ random: inout Random)
    -> Incident
  {
    var after = before
    switch change {
    case .workload:
      after.workload = random.pick(
        workloads(of: before).filter { $0 != before.workload && $0 != .readModifyWrite })
    case .keys: after.keys = before.keys == 3 ? 100_000 : 3
    case .mix:
      if workloads(of: before).contains(.readModifyWrite), random.chance(.percent(50)) {
        // Many keys, so that hardly any compare-and-set fails.
        (after.workload, after.keys) = (.readModifyWrite, 10_000)
      } else {
        after.writeShare = random.pick([0.2, 0.9])
      }
    case .runLength: (after.duration, after.settle) = (25, random.pick([1, 200]))
    case .clientsElsewhere: after.otherClients = 60
    case .laterPromotion: (after.form, after.promotion) = (.unreachable, before.promotion + 4)
    case .failureForm: after.form = random.pick([.unreachable, .frozen])
    case .transport:
      after.design = random.pick(Design.transports.filter { $0.strategy != before.design.strategy })
    }
    return after
  }

  /// The workloads that a design offers.
  private static func workloads(of incident: Incident) -> [Incident.Workload] {
    Incident.Workload.allCases.filter { workload in
      var other = incident
      other.workload = workload
      return (try? scenarios("\(other)")) != nil
    }
  }
}
