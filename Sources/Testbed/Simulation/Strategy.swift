// The interface between a replication strategy and the testbed. A new strategy needs one folder in
// Replication and one line in the Catalog. The help, the listing, the schema, the conformance suite
// and the benchmark are derived from this interface.

import Histories

/// A replication algorithm with its options.
public protocol Strategy: Sendable {
  associatedtype Member: Replica

  /// The `kind` in a scenario.
  static var name: String { get }
  /// One line for `splitbrain list strategies`.
  static var summary: String { get }

  /// Reads the strategy's options, and reports errors through `options`.
  init(_ options: inout Options)

  /// Returns the tables and views of each region's database.
  func schema(in topology: Topology) -> Schema
  /// Returns the guarantees that the strategy promises with its options. Runs check them by default.
  ///
  /// They must hold under packet loss, duplication, reordering, partitions, and crashes with recovery. Declare any
  /// dependence on clocks in `clockAssumption`.
  func promises(in topology: Topology) -> Set<Guarantee>
  /// The promises that depend on bounded clock error; nil if none does.
  var clockAssumption: ClockAssumption? { get }
  /// Returns the staleness bound of reads, if the strategy promises bounded staleness.
  func mostStale(in topology: Topology) -> StalenessLimit?
  /// Returns the regions that store a key once replication has quiesced. The default is all regions.
  ///
  /// Call it as `replicas(of:in:)`. It has nothing to do with a scenario's `homes`.
  func homes(of key: Key, in topology: Topology) -> [Region.ID]
  /// The shard of a key, if keys with the same replicas can become unavailable separately, as when each shard has its own leader.
  /// Recovery time is probed for each shard that the workload uses. The default is one shard.
  func shard(of key: Key, in topology: Topology) -> Int
  /// The region that votes but has no clients and no data for them, if there is one.
  var witness: Region.ID? { get }
  /// Returns one message for each option that is valid but probably unintended.
  func warnings(in topology: Topology) -> [String]
  /// The typical delay between acknowledging a write and sending it to other regions. It is nil, the default, if
  /// replication is synchronous or the delay is not specified.
  var shippingLag: Duration? { get }
  /// Returns whether the promises still hold after one region loses its disk. The default is false.
  func survivesDiskLoss(in topology: Topology) -> Bool
  /// The coverage marks, which are rare cases that testing should reach, such as "an election ends without a leader".
  /// Replicas report them with `node.reach`. The default is empty.
  var marks: [String] { get }
  /// Tuning options that change no promise, with values that make rare cases common, such as `["retain": ["2", "20"]]`.
  /// A swarm draws the options that a scenario does not set (Zhou et al., "FoundationDB", 2021, section 4). The default
  /// is empty.
  static var knobs: KeyValuePairs<String, [String]> { get }
  /// Returns whether the strategy can execute the operation as one request.
  func supports(_ operation: Operation) -> Bool
  /// Returns a new replica that has only its configuration. The simulator then calls `start`.
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member
  /// Returns the type-erased replicas for the simulator. Use the default implementation.
  ///
  /// This is a protocol requirement so that the compiler specializes it for the replica's type, which is three times
  /// faster.
  func makeCluster() -> Cluster
  /// Model-checks the strategy. The default implementation does so if the replica is `Hashable`, and otherwise returns
  /// nil.
  func explore(_ plan: ExplorationPlan) -> Exploration?
}

/// Promises that hold only while the error of every wall clock is within a bound.
public struct ClockAssumption: Sendable {
  /// The maximum difference between a clock reading and the true time.
  package let bound: Duration
  /// The guarantees that are not promised if a clock exceeds the bound.
  public let guarantees: Set<Guarantee>

  public init(bound: Duration, guarantees: Set<Guarantee>) {
    self.bound = bound
    self.guarantees = guarantees
  }
}

/// The staleness bound that a strategy promises for reads.
public struct StalenessLimit: Sendable, Hashable {
  /// The maximum time since the value that a read returns was overwritten.
  package let age: Duration
  /// The maximum number of newer writes that a read may miss.
  package let versions: Int

  public init(age: Duration, versions: Int) {
    self.age = age
    self.versions = versions
  }
}

extension Strategy {
  public var clockAssumption: ClockAssumption? { nil }
  public func mostStale(in topology: Topology) -> StalenessLimit? { nil }
  public func homes(of key: Key, in topology: Topology) -> [Region.ID] {
    topology.ids.filter { $0 != witness }
  }
  /// Returns the regions that store a key. A strategy states them in `homes(of:in:)`.
  package func replicas(of key: Key, in topology: Topology) -> [Region.ID] {
    homes(of: key, in: topology)
  }
  public func shard(of key: Key, in topology: Topology) -> Int { 0 }
  public var witness: Region.ID? { nil }
  public func warnings(in topology: Topology) -> [String] { [] }
  public var shippingLag: Duration? { nil }
  public func survivesDiskLoss(in topology: Topology) -> Bool { false }
  public var marks: [String] { [] }
  public static var knobs: KeyValuePairs<String, [String]> { [:] }

  public func explore(_ plan: ExplorationPlan) -> Exploration? { nil }

  @inlinable public func makeCluster() -> Cluster { makeCluster { makeReplica(for: $0, in: $1) } }

  /// Returns a cluster whose replicas are created by `make`, which can give them shared state.
  @inlinable package func makeCluster(of make: @escaping (Region.ID, Topology) -> Member) -> Cluster
  {
    let replicas = StableBox(ReplicaHosts<Member>(make: make))
    return Cluster(
      strategy: self, replica: { replicas.pointer.pointee.hosts[$0].replica },
      boot: { replicas.pointer.pointee.boot($0, &$1) },
      work: { replicas.pointer.pointee.work($0, &$1) },
      release: { replicas.pointer.pointee.release($0, &$1) },
      crash: { replicas.pointer.pointee.crash($0) },
      insert: { message, uses in
        (message as? Member.Message).map {
          replicas.pointer.pointee.messages.insert($0, uses: uses)
        }
      },
      discard: { replicas.pointer.pointee.messages.discard($0) },
      payload: { replicas.pointer.pointee.messages.peek($0) },
      isPrimary: { replicas.pointer.pointee.isPrimary($0) },
      unfinished: { replicas.pointer.pointee.unfinished($0) },
      tallies: { replicas.pointer.pointee.tallies },
      marks: { replicas.pointer.pointee.marks },
      linkLog: { replicas.pointer.pointee.linkLog },
      clockReadings: { replicas.pointer.pointee.hosts[$0].node.clockReadings },
      clockError: { replicas.pointer.pointee.hosts[$0].node.clockError })
  }
}

extension Strategy where Member: Hashable {
  @inlinable public func explore(_ plan: ExplorationPlan) -> Exploration? {
    StateSpace(self, plan).explore()
  }
}

/// The replicas of a run, with their replica and message types erased.
public struct Cluster {
  let capabilities: StrategyCapabilities
  /// A copy of a region's replica.
  let replica: (Int) -> (any Replica)?
  /// Creates a region's replica and starts it.
  let boot: (Int, inout World) -> Void
  /// Runs a region's waiting inputs as one batch.
  let work: (Int, inout World) -> Void
  /// Releases the effects of a region's last batch.
  let release: (Int, inout World) -> Void
  /// Discards a region's replica and its unreleased effects.
  let crash: (Int) -> Void
  /// Stores a message for a number of deliveries, and returns its slot.
  let insert: (any Payload, Int) -> Int?
  /// Cancels one delivery of a message.
  let discard: (Int) -> Void
  /// Returns the message that is stored in a slot.
  let payload: (Int) -> (any Payload)?
  let isPrimary: (Int) -> Bool
  let unfinished: (Int) -> String?
  let tallies: () -> [Int?]
  let marks: () -> [String: Instant]
  let linkLog: () -> LinkLog
  let clockReadings: (Int) -> Int
  let clockError: (Int) -> Duration

  @usableFromInline init(
    strategy: any Strategy, replica: @escaping (Int) -> (any Replica)?,
    boot: @escaping (Int, inout World) -> Void, work: @escaping (Int, inout World) -> Void,
    release: @escaping (Int, inout World) -> Void, crash: @escaping (Int) -> Void,
    insert: @escaping (any Payload, Int) -> Int?,
    discard: @escaping (Int) -> Void, payload: @escaping (Int) -> (any Payload)?,
    isPrimary: @escaping (Int) -> Bool, unfinished: @escaping (Int) -> String?,
    tallies: @escaping () -> [Int?], marks: @escaping () -> [String: Instant],
    linkLog: @escaping () -> LinkLog, clockReadings: @escaping (Int) -> Int,
    clockError: @escaping (Int) -> Duration
  ) {
    capabilities = StrategyCapabilities(of: strategy)
    self.replica = replica
    self.boot = boot
    self.work = work
    self.release = release
    self.crash = crash
    self.insert = insert
    self.discard = discard
    self.payload = payload
    self.isPrimary = isPrimary
    self.unfinished = unfinished
    self.tallies = tallies
    self.marks = marks
    self.linkLog = linkLog
    self.clockReadings = clockReadings
    self.clockError = clockError
  }
}
