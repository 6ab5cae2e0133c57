// Everything that can be plugged in, each named once. What is not in the catalog does not exist for
// scenarios, `splitbrain list` or the conformance suite; a Tidy test finds what was forgotten.

import Checking
import Histories
import Replication
import Simulation

/// What scenarios can be made of. A program of one's own adds to `standard` and loads scenarios with
/// the result, or hands it to the whole command line.
public struct Catalog: Sendable {
  /// The `strategy: {kind: ...}` of a scenario.
  public let strategies: [any Strategy.Type]
  /// The `workload: {kind: ...}` of a scenario.
  public let workloads: [any Workload.Type]
  /// The entries of a scenario's `faults`.
  public let faults: [any Fault.Type]
  /// Checkers besides those that the library's workloads name. Their names are guarantees that scenarios can
  /// expect and strategies can promise: then they judge, whatever the workload.
  public let checkers: [any Checker.Type]
  /// What scenarios can expect or require, and reports tell: the library's figures, then those that were added.
  public private(set) var figures = Measure.standard
  /// The `--input` of `check`, besides the library's formats.
  public private(set) var readers: [any HistoryReader.Type] = []
  /// The `--format` of `run`, besides the library's.
  public private(set) var reports: [any Report.Type] = []

  /// A catalog of these alone; `standard.adding(...)` keeps ours.
  public init(
    strategies: [any Strategy.Type], workloads: [any Workload.Type],
    faults: [any Fault.Type] = Faults.all, checkers: [any Checker.Type] = []
  ) {
    self.strategies = strategies
    self.workloads = workloads
    self.faults = faults
    self.checkers = checkers
  }

  /// What the library has.
  public static let standard = Catalog(
    strategies: [
      AsyncPrimary.self, CRDT.self, Quorum.self, Raft.self, Chain.self,
      Certification.self, CommitWait.self,
    ],
    workloads: [
      RegisterWorkload.self, CounterWorkload.self, SetWorkload.self, SharedSetWorkload.self,
      ListWorkload.self, BankWorkload.self, ListAppendWorkload.self,
      ReadWriteRegisterWorkload.self, HermitageWorkload.self, UniqueIDsWorkload.self,
      UniquenessWorkload.self, StockWorkload.self, OrdersWorkload.self, IndexWorkload.self,
      CausalReverseWorkload.self, LongForkWorkload.self, MonotonicWorkload.self,
      PredicateSkewWorkload.self, QueueWorkload.self, LockWorkload.self, StateLockWorkload.self,
      RetryWorkload.self, ProfilesWorkload.self,
    ], checkers: Checkers.unassigned)

  /// The same with more in it. What has the name of something that is there takes its place; but a figure
  /// must have a name of its own, of small letters, digits and hyphens.
  public func adding(
    strategies: [any Strategy.Type] = [], workloads: [any Workload.Type] = [],
    faults: [any Fault.Type] = [], checkers: [any Checker.Type] = [],
    figures: [Measure] = [], readers: [any HistoryReader.Type] = [], reports: [any Report.Type] = []
  ) -> Catalog {
    func merged<Kind>(_ old: [Kind], _ new: [Kind], _ name: (Kind) -> String) -> [Kind] {
      let names = new.map(name)
      return old.filter { !names.contains(name($0)) } + new
    }
    var more = Catalog(
      strategies: merged(self.strategies, strategies) { $0.name },
      workloads: merged(self.workloads, workloads) { $0.name },
      faults: merged(self.faults, faults) { $0.name },
      checkers: merged(self.checkers, checkers) { $0.name })
    more.readers = merged(self.readers, readers) { $0.name }
    more.reports = merged(self.reports, reports) { $0.name }
    more.figures = self.figures
    if let objection = more.objection(toFigures: figures) { preconditionFailure(objection) }
    more.figures += figures
    return more
  }

  /// `expect:` has figures beside guarantees, and their names are those of columns and metrics.
  func objection(toFigures added: [Measure]) -> String? {
    var names = Set(
      guarantees.map(\.rawValue) + RunCheck.allCases.map(\.rawValue) + ["runs", "checks"])
    for name in (figures + added).map(\.name) {
      guard name.wholeMatch(of: /[a-z][a-z0-9-]*/) != nil else {
        return "the name of figure '\(name)' is not of small letters, digits and hyphens"
      }
      guard names.insert(name).inserted else { return "the name of figure '\(name)' is taken" }
    }
    return nil
  }

  /// The figure of that name.
  package func figure(named name: String) -> Measure? { figures.first { $0.name == name } }

  /// All that a scenario can expect to hold: the library's guarantees, then those of `checkers`.
  public var guarantees: [Guarantee] { Guarantee.all + ownGuarantees }

  /// What is judged by `checkers` alone, on whatever workload.
  var ownGuarantees: [Guarantee] {
    checkers.map { Guarantee(rawValue: $0.name) }.filter { !Guarantee.all.contains($0) }
  }

  /// The guarantee of that name.
  func guarantee(named name: String) -> Guarantee? {
    guarantees.first { $0.rawValue == name }
      // By the other names that `check` knows it by.
      ?? IsolationModel.named(name).flatMap { model in
        guarantees.first { IsolationModel.named($0.rawValue)?.name == model.name }
      }
  }

  /// Who judges a guarantee.
  func checker(of guarantee: Guarantee) -> (any Checker.Type)? {
    checkers.first { $0.name == guarantee.rawValue } ?? Checkers.named(guarantee.rawValue)
  }
}
