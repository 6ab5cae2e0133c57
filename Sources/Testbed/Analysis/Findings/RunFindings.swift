// The verdict of one run, as data. It is the same whether the run is in memory, in a results file or in a folder.
//
// Everything that passes or fails a run is a view of this value:
//   - `outcome` is the exit status, to which `RequirementRule` adds the requirements of all designs.
//   - `violations` is what `shrink` and `why` look for.
//   - `DesignScore` adds up several, for the scorecard, `require` and the reports of sweeps.

import Checking
import Histories
import ScenarioFile

/// The rules, promises, limits, lost service and gaps of a run.
package struct RunFindings: Sendable {
  /// Why a guarantee matters to the user. The most important role comes first.
  package enum Role: String, Sendable, CaseIterable, Comparable {
    /// One of the scenario's `invariants`.
    case invariant
    /// The rule of the application that a built-in workload models.
    case workload
    /// The scenario expects or requires something of it.
    case named
    /// Convergence, or a constraint of the schema.
    case schema
    case promised
    /// It was checked, but the strategy does not promise it, and the scenario does not name it.
    case other

    package static func < (left: Role, right: Role) -> Bool {
      allCases.firstIndex(of: left) ?? 0 < allCases.firstIndex(of: right) ?? 0
    }
  }

  /// The result of a limit in `expect:`, or of a requirement.
  package struct Limit: Sendable {
    /// The name of its metric or guarantee.
    package let name: String
    /// As the scenario states it, such as "rto <= 30s".
    package let text: String
    package let verdict: Validity
    /// The measured value, or why the verdict is unknown.
    package let detail: String?

    package init(name: String, text: String, verdict: Validity, detail: String?) {
      (self.name, self.text, self.verdict, self.detail) = (name, text, verdict, detail)
    }
  }

  /// What happened to the clients, besides the metrics.
  package struct Service: Sendable, Codable {
    /// Nil if no client lost service, apart from `clientsInLostRegions`.
    package var loss: LostService?
    /// The clients that never recovered because they cannot leave a region that is down.
    package var clientsInLostRegions: Int = 0
    /// The RTO without those clients. Nil if there are none, or if it is `never` or unknown.
    package var otherRecoverySeconds: Double?
    /// Why the RTO is unknown, or what a reader must know about an RTO of `never`.
    package var remark: String?

    package init(loss: LostService? = nil, clientsInLostRegions: Int = 0) {
      self.loss = loss
      self.clientsInLostRegions = clientsInLostRegions
    }
  }

  /// The facts that are neither checks nor metrics.
  package struct Context: Sendable {
    /// Such as "15 s in 3 regions, with us-east-1 isolated for 7 s".
    package var setting: String = ""
    package var faults: Int = 0
    package var acknowledgedWrites: Int?
    package var clients: Int = 0
    package var clientsNeverRecovered: Int = 0
    package var service: Service = Service()
    /// What the simulation takes for granted, a sentence each.
    package var assumptions: [String] = []
    /// What else a reader must know to understand the results, a sentence each.
    package var remarks: [String] = []
    /// Whether one of the remarks says why the lost writes cannot be counted.
    package var explainsUnknownWrites: Bool = false
    /// The ledger of gaps.
    package var gaps: [InputGap] = []

    package init() {}
  }

  /// The metrics that the scorecard's table shows.
  package static let shownMetrics: [Measure] = [
    .lostAcknowledgedWrites, .discardedWrites, .lostUpdates, .availability, .writeP99, .rto,
    .throughput, .staleReads,
  ]

  /// The start of the remark on a run whose lost writes cannot be counted.
  package static let unknownWrites: String = "the fate of some writes is unknown"

  package private(set) var checks: [CheckRecord]
  /// They do not change `outcome`.
  package var requirements: [Limit] = []
  /// The metrics by name. A metric that is unknown has no entry.
  package var values: [String: Double]
  package var context: Context
  /// Nil if its source does not say.
  package var seed: UInt64?
  /// Whether a swarm drew the run's faults.
  package private(set) var isDrawn: Bool = false
  /// Whether a drawn fault broke an assumption of the strategy.
  package private(set) var isOutsideFaultModel: Bool = false
  /// False after an internal error or a strategy bug.
  package let isBugFree: Bool

  package init(
    checks: [CheckRecord], isBugFree: Bool, context: Context, values: [String: Double]
  ) {
    (self.checks, self.isBugFree) = (checks, isBugFree)
    (self.context, self.values) = (context, values)
  }

  package subscript(measure: Measure) -> Double? {
    get { values[measure.name] }
    set { values[measure.name] = newValue }
  }

  /// Whether every promise and expectation was met.
  package var outcome: Validity {
    Self.outcome(of: checks.map(\.outcome), isBugFree: isBugFree)
  }

  static func outcome(of checks: [Validity], isBugFree: Bool) -> Validity {
    isBugFree ? checks.max() ?? .unknown : .unknown
  }

  /// The names of the checks with an outcome.
  package func checks(with outcome: Validity) -> [String] {
    checks.filter { $0.outcome == outcome }.map(\.name)
  }

  /// The worst verdict on a requirement.
  package var requirementsVerdict: Validity { requirements.map(\.verdict).max() ?? .holds }

  /// The worse of the outcome and the requirements.
  package var worst: Validity { max(outcome, requirementsVerdict) }

  /// The invariants and guarantees.
  package var rules: [CheckRecord] { checks.filter { $0.subject == .guarantee } }

  /// The limits of `expect:`, and the steps of a runbook.
  package var expectedLimits: [Limit] {
    checks.filter { $0.subject == .figure && !$0.isWaived }.map {
      Limit(
        name: $0.name, text: "\($0.name) \($0.expectation)", verdict: $0.outcome,
        detail: $0.detail)
    }
  }

  package var limits: [Limit] { expectedLimits + requirements }

  /// False if the run proves nothing, because it lacked evidence or had an internal error.
  package var isConclusive: Bool {
    isBugFree && check(.evidence)?.verdict ?? .holds == .holds
  }

  /// The assumptions of the strategy that the run broke.
  package var brokenAssumptions: [String] {
    (check(.assumptions)?.reading.message ?? "").split(separator: BrokenAssumption.separator)
      .map(String.init)
  }

  package var neverRecovered: Bool { context.clientsNeverRecovered > 0 || self[.rto] == .infinity }

  /// Whether all lost service ended. It is unknown if the run was too short to show that.
  package var serviceReturned: Validity {
    guard !neverRecovered else { return .violated }
    return switch context.service.loss?.ending {
    case .never: .violated
    // The faults of a swarm go on until the load ends.
    case .unknown: isDrawn ? .holds : .unknown
    case .ended, nil: .holds
    }
  }

  /// Lets some checks fail nothing. Their verdicts remain.
  package mutating func waive(where isWaived: (CheckRecord) -> Bool) {
    for index in checks.indices where isWaived(checks[index]) { checks[index].waive() }
  }

  /// Marks the run as one of a swarm. The scenario's limits are for its own faults, and one run may
  /// have nothing to check. The swarm's report says if that is so in every run.
  package mutating func markAsDrawn() {
    waive {
      $0.subject == .figure || $0.outcome == .unknown && ($0.subject == .evidence || $0.isEmpty)
    }
    requirements = []
    isDrawn = true
    isOutsideFaultModel = brokenAssumptions.contains {
      BrokenAssumption(rawValue: $0)?.isFromFault != false
    }
  }

  private func check(_ name: RunCheck) -> CheckRecord? {
    checks.first { $0.subject != .guarantee && $0.name == name.rawValue }
  }
}

extension Guarantee {
  /// Whether a workload exists to test it. That includes the guarantees of checkers from other packages.
  var isRuleOfWorkload: Bool {
    guard !Guarantee.ofSchema.contains(self), self != .noLostUpdates, self != .noErrors else {
      return false
    }
    return isApplicationRule || Guarantee.ofApplications.contains(self)
      || !Guarantee.all.contains(self)
  }

  package func role(isNamed: Bool, isPromised: Bool) -> RunFindings.Role {
    if isRuleOfWorkload { return .workload }
    if isNamed { return .named }
    return Guarantee.ofSchema.contains(self) ? .schema : isPromised ? .promised : .other
  }
}
