// What happened in one run, as data. Every report opens with it, whether the run is in memory, in a results file or in a folder.

import Checking
import Histories
import ScenarioFile

/// The verdict and value of each rule, the losses, the recovery and the assumptions of a run.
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

  /// The result of one invariant or guarantee.
  package struct Rule: Sendable {
    package let name: String
    package let role: Role
    package let verdict: Validity
    /// The message says what was found, or why the verdict is unknown.
    package let reading: Reading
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
  }

  /// The facts that are neither checks nor metrics. Releases before 0.6.0 did not store them.
  package struct Context: Sendable, Decodable {
    /// Such as "15 s in 3 regions, with us-east-1 isolated for 7 s".
    package var setting: String = ""
    package var faults: Int = 0
    package var acknowledgedWrites: Int?
    package var clients: Int = 0
    package var clientsNeverRecovered: Int = 0
    /// Nil for a run of a release before 0.7.0.
    package var service: Service?
    /// What the simulation takes for granted, a sentence each.
    package var assumptions: [String] = []
    /// What else a reader must know to understand the results, a sentence each.
    package var remarks: [String] = []
    /// The ledger of gaps. Nil for a run of a release before 0.7.0.
    package var gaps: [InputGap]?

    package init() {}
  }

  /// The metrics that belong to the findings.
  package static let metrics: [Measure] = [
    .lostAcknowledgedWrites, .discardedWrites, .lostUpdates, .availability, .writeP99, .rto,
    .throughput,
  ]

  package private(set) var rules: [Rule] = []
  /// False if the run proves nothing, because it lacked evidence or had an internal error.
  package private(set) var isConclusive: Bool
  /// The assumptions of the strategy that the run broke.
  package private(set) var brokenAssumptions: [String] = []
  /// A metric that is unknown has no entry.
  package var values: [Measure: Double] = [:]
  package var context: Context
  /// Nil if its source does not say.
  package var seed: UInt64?

  package init(
    checks: [CheckRecord], isBelievable: Bool, context: Context, value: (Measure) -> Double?
  ) {
    self.context = context
    isConclusive = isBelievable
    for measure in Self.metrics { values[measure] = value(measure) }
    for check in checks {
      if check.subject == .guarantee {
        var reading: Reading = check.reading
        // JSON has six decimals. A run that is read from it must show the same digits.
        reading.seconds = reading.seconds.map { ($0 * 1e6).rounded() / 1e6 }
        rules.append(
          Rule(name: check.name, role: check.role, verdict: check.overall, reading: reading))
      } else if check.name == RunCheck.evidence.rawValue, check.verdict != .holds {
        isConclusive = false
      } else if check.name == RunCheck.assumptions.rawValue {
        brokenAssumptions = check.reading.message.split(separator: BrokenAssumption.separator).map(
          String.init)
      }
    }
  }
}

/// The part of a check that files store, and that findings need.
package struct CheckRecord: Sendable {
  package let name: String
  package let subject: Check.Subject
  package let role: RunFindings.Role
  package let verdict: Validity
  package let reading: Reading

  /// The verdict on the whole run. `verdict` covers only its end, unless the scenario says `when: always`.
  package var overall: Validity {
    reading.course == .healed ? .violated : reading.course == .sampled ? .unknown : verdict
  }

  package init(_ check: Check) {
    name = check.name
    subject = check.subject
    role = check.role
    verdict = check.verdict.validity
    let conclusion = check.subject == .guarantee ? check.verdict.anomalies.first?.conclusion : nil
    let own = verdict == .unknown ? nil : check.verdict.reading
    let message = verdict == .holds ? "" : conclusion ?? check.verdict.explanation
    reading = own ?? Reading(value: nil, distance: 0, message: message)
  }

  /// Reads a stored check. Without a role, it is of a release before 0.6.0, and its name and basis give the role.
  package init(
    name: String, subject: Check.Subject, role: String?, basis: String?, verdict: String,
    reading: Reading
  ) {
    self.name = name
    self.subject = subject
    self.verdict = Validity(rawValue: verdict) ?? .unknown
    self.reading = reading
    let guarantee = Guarantee(rawValue: name)
    let basis = basis.flatMap(Check.Basis.init)
    self.role =
      role.flatMap(RunFindings.Role.init)
      ?? guarantee.role(
        isNamed: basis == .expected && !Guarantee.ofSchema.contains(guarantee),
        isPromised: basis == .promised)
  }
}

extension Guarantee {
  /// Whether a workload exists to test it. That includes the guarantees of checkers from other packages.
  var isRuleOfWorkload: Bool {
    guard !Guarantee.ofSchema.contains(self), self != .noLostUpdates else { return false }
    return isApplicationRule || Guarantee.ofApplications.contains(self)
      || !Guarantee.all.contains(self)
  }

  func role(isNamed: Bool, isPromised: Bool) -> RunFindings.Role {
    if isRuleOfWorkload { return .workload }
    if isNamed { return .named }
    return Guarantee.ofSchema.contains(self) ? .schema : isPromised ? .promised : .other
  }
}
