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

  /// The same with more in it. What has the name of something that is there takes its place.
  public func adding(
    strategies: [any Strategy.Type] = [], workloads: [any Workload.Type] = [],
    faults: [any Fault.Type] = [], checkers: [any Checker.Type] = []
  ) -> Catalog {
    func merged<Kind>(_ old: [Kind], _ new: [Kind], _ name: (Kind) -> String) -> [Kind] {
      let names = new.map(name)
      return old.filter { !names.contains(name($0)) } + new
    }
    return Catalog(
      strategies: merged(self.strategies, strategies) { $0.name },
      workloads: merged(self.workloads, workloads) { $0.name },
      faults: merged(self.faults, faults) { $0.name },
      checkers: merged(self.checkers, checkers) { $0.name })
  }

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
