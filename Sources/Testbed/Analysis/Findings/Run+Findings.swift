// Collects the findings of a run that is in memory.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Support

extension RunFindings {
  /// Collects the checks and metrics, which the requirements are then checked against.
  init(checksOf run: Run) {
    self.init(
      checks: run.checks.map(CheckRecord.init), isBugFree: run.isBugFree,
      context: run.context,
      values: run.measures.all.reduce(into: [:]) { $0[$1.name] = run.value(of: $1) })
    seed = run.seed
  }
}

extension Run {
  /// The run's whole verdict. Every report, assertion and search reads it from here.
  package var findings: RunFindings {
    var findings: RunFindings = RunFindings(checksOf: self)
    findings.requirements = requirementResults.map(\.limit)
    return findings
  }

  /// Whether the checks went as expected and all requirements are met.
  package var hasPassed: Bool { findings.worst == .holds }

  /// Whether the simulator has run each SQL transaction in one step.
  package var runsCallsWhole: Bool {
    isSimulated && origin.first?.tableWorkload?.runsCallsWhole == true
  }

  /// The facts that are neither checks nor metrics.
  package var context: RunFindings.Context {
    var context = RunFindings.Context()
    context.setting = setting
    context.gaps = gaps
    context.faults = faults.count
    context.acknowledgedWrites = measures.requests.acknowledgedWrites
    context.clients = measures.places.reduce(0) { $0 + $1.clients }
    context.clientsNeverRecovered =
      measures.recovery.times == nil && hasUnreadableKeys
      ? context.clients : measures.recovery.strandedClients
    context.service = service
    let statedDelay: Double? = origin.first?.source["workload"]?["statement-delay"]?.seconds
    if runsCallsWhole, let statedDelay, statedDelay > 0 {
      context.assumptions = ["Its calls run whole, so they leave out statement-delay."]
    }
    if measures.database.emulatesCounters {
      context.assumptions.append(
        "Clients read a counter and write it back, because this model has no counters.")
    }
    context.remarks = [
      nondeterminism.map { "\($0)." }, excusedStop, lateFault, abortedClient, failingTransaction,
      lostDisk, foreignWrites, splitTransactions,
      resumedLinks,
      lateRepair, hiddenData,
    ]
    .compactMap(\.self)
    context.explainsUnknownWrites = hiddenData != nil
    return context
  }

  /// False for a run on real servers, which has no digest and cannot be replayed.
  package var isSimulated: Bool { !digest.isEmpty }

  /// Names the node that does not repeat this run; nil if none was found.
  package var nondeterminism: String? {
    checks.first { $0.name == RunCheck.nodeDeterminism.rawValue }?.verdict.explanation
  }

  /// Homes order only the writes that run in their row's home. The others still merge.
  private var foreignWrites: String? {
    guard origin.first?.strategy.capabilities.commitsLocally == true,
      let counts = sql?.foreignWrites, case let tables = counts.filter({ $0.foreign > 0 }),
      !tables.isEmpty
    else { return nil }
    let (foreign, all): (Int, Int) = (
      tables.map(\.foreign).reduce(0, +), counts.map(\.all).reduce(0, +)
    )
    return
      "\(grouped(foreign)) of \(grouped(all)) writes changed a row whose home is another region ("
      + tables.map { "\($0.table) \(grouped($0.foreign))" }.joined(separator: ", ") + ")."
  }

  /// The products behind a quorum's presets refuse such a transaction, or do not isolate it.
  private var splitTransactions: String? {
    guard let scenario = origin.first, let preset = scenario.presetUse?.name,
      scenario.strategy.capabilities.ring != nil,
      let name = sql?.transactionsOfSeveralRows.first
    else { return nil }
    return
      "\(name) changes several rows, which \(preset) cannot do as one transaction. The model writes each by itself."
  }

  private var excusedStop: String? {
    checks.first { $0.name == RunCheck.excusedStop.rawValue }.map {
      "A node stopped outside of its fault model: \($0.verdict.explanation)."
    }
  }

  private var hiddenData: String? {
    guard hidesData, let reason = measures.data.unknownLosses else { return nil }
    return "\(RunFindings.unknownWrites), because \(reason)."
  }

  /// Whether a repetition shows this run. A node that is not deterministic gives another one.
  package var isRepeatable: Bool { nondeterminism == nil }

  private var service: RunFindings.Service {
    var service = RunFindings.Service(
      loss: measures.service.lost, clientsInLostRegions: measures.recovery.tiedClients)
    service.otherRecoverySeconds = measures.recovery.timesWithoutTied.flatMap { times in
      (times.clients == 0 ? .zero : times.most).map { ($0.seconds * 1e6).rounded() / 1e6 }
    }
    if !faults.isEmpty, measures.service.hasAvailability,
      let reason = measures.recovery.unknownReason
    {
      service.remark = "the RTO is unknown, because \(reason)."
    } else if measures.recovery.strandedClients > 0, measures.recovery.hasLastingFault {
      service.remark = "a fault had not ended when the load stopped, so clients may recover later."
    } else if let survivors = minorityWithNewPrimary {
      service.remark =
        "the promoted standby cannot serve, because \(survivors) of \(topology.count) servers are no majority."
    }
    return service
  }

  /// The number of surviving servers, if they are at most half, and have promoted one that clients could never use.
  private var minorityWithNewPrimary: Int? {
    let outages: [RegionLoss] = measures.recovery.outages.filter { !$0.isSurvived }
    let lost: Set<Region.ID> = Set(outages.flatMap { topology.entries(named: $0.region) })
    let isStuck: Bool =
      measures.recovery.strandedClients > measures.recovery.tiedClients
      && brokenAssumptions.contains(.forcedByRunbook)
    let isPromoted: Bool = roles.contains { $0.isPrimary && !lost.contains($0.region) }
    return isStuck && isPromoted && 2 * lost.count >= topology.count
      ? topology.count - lost.count : nil
  }

  private var setting: String {
    let regions = "\(topology.count) region\(topology.count == 1 ? "" : "s")"
    let events =
      faults.count > 2
      ? "\(grouped(faults.count)) faults" : faults.map(\.synopsis).joined(separator: " and ")
    return "\(Self.length(loadEnded - start)) in \(regions), "
      + (faults.isEmpty ? "without faults" : "with \(events)")
  }

  /// A length of time without trailing zeros, such as "15 s".
  fileprivate static func length(_ time: Duration) -> String {
    let seconds = time.seconds
    return seconds < 120 && seconds == seconds.rounded() ? "\(Int(seconds)) s" : timeText(seconds)
  }

  private var lateFault: String? {
    faults.first(where: \.isLate).map { "the load ended before \($0.kind) took effect." }
  }

  /// The real pgbench would have stopped there, so its results would differ.
  private var abortedClient: String? {
    for count in sql?.transactions ?? [] {
      guard
        let (reason, calls) = count.failures.first(where: {
          count.abortingReasons.contains($0.reason)
        })
      else { continue }
      return
        "\(grouped(calls)) call\(calls == 1 ? "" : "s") of \(count.name.oneLine) failed at \(reason.oneLine)."
    }
    return nil
  }

  /// A transaction that mostly fails has tested little, and the design can be the cause.
  private var failingTransaction: String? {
    for count in sql?.transactions ?? [] {
      let failed = count.constraintFailures
      let all = count.failures.map(\.count).reduce(count.committed + count.unknown, +)
      if failed > 2, 3 * failed > all {
        return
          "\(grouped(failed)) of \(grouped(all)) calls of \(count.name.oneLine) failed on a constraint."
      }
    }
    return nil
  }

  private var lostDisk: String? {
    let diverged = checks.contains {
      $0.name == Guarantee.converged.rawValue && $0.verdict.validity == .violated
    }
    guard diverged, !measures.database.regionsWithoutData.isEmpty else { return nil }
    let names = measures.database.regionsWithoutData.map(topology.name).joined(separator: " and ")
    return "the regions diverge because \(names) lost a disk, and no copy has restored the data."
  }

  /// Real clients may never read the rows that the final reads repaired.
  private var lateRepair: String? {
    let converged = checks.contains {
      $0.name == Guarantee.converged.rawValue && $0.verdict.validity == .holds
    }
    guard converged, measures.database.rowsRepairedByReads > 0 else { return nil }
    return "the regions converged only because the final reads of the run repaired stale rows."
  }

  /// A link that is still stopped is a violation, but one that has resumed would go unmentioned.
  private var resumedLinks: String? {
    let stops = measures.database.linkLog?.events.count { $0.kind == .stopped } ?? 0
    guard stops > 0, sql?.stoppedLinks.isEmpty != false else { return nil }
    return "replication stopped \(stops == 1 ? "once" : "\(grouped(stops)) times"), and resumed."
  }
}

extension FaultReport {
  private static let states: [String: String] = [
    "isolate": "isolated", "outage": "down", "crash": "crashed", "pause": "paused",
  ]

  /// Such as "us-east-1 isolated for 7 s".
  fileprivate var synopsis: String {
    var subject = kind == "partition" ? "a partition" : "the fault \(kind)"
    if let state = Self.states[kind],
      let target = SettingParser.parse(Array(text.utf8), Problems())?[kind]?.scalarText
    {
      let choices = ["any": "a region", "primary": "the primary", "minority": "a minority"]
      subject = "\(choices[target] ?? target) \(state)"
    }
    if isPermanent { return "\(subject) for good" }
    if occurrences > 1 { return "\(subject) \(grouped(occurrences)) times" }
    return until > at ? "\(subject) for \(Run.length(until - at))" : subject
  }
}
