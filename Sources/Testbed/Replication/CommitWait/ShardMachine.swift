// What the records of a shard's log do to its tables: the same in every region, whoever leads. The
// participant's and the coordinator's halves of two-phase commit are in here as far as they are durable
// (Corbett et al., "Spanner", section 4.2.1); who logs what when is in TwoPhaseCommit.swift.

import Histories
import Simulation

extension CommitWait {
  /// The words of a shard's log.
  enum Kind: Int64 {
    /// No later record has a timestamp up to this one: reads up to it may go ahead.
    case tick = 1
    /// A participant's promise: it keeps its locks until it hears from the coordinator; `extra` is
    /// a `Roles`. The promise of a coordinator has the call too.
    case prepare = 2
    /// A coordinator's decision, with its own part; timestamp 0: aborted, `extra` says why. For a SQL transaction, the
    /// call follows that part.
    case decide = 3
    /// A participant has heard the decision.
    case resolve = 4
    /// A tablet goes to the shard `extra`, comes from it with its rows, is gone for good: the record's
    /// number is the tablet's.
    case leave = 5
    case arrive = 6
    case clear = 7
  }

  /// Why a transaction was aborted.
  enum Reason: Int64, Codable {
    case aborted = 0
    case conditionFailed = 1

    var refusal: Refusal { self == .conditionFailed ? .conditionFailed : .aborted }
  }

  /// What came of a transaction.
  enum Verdict: Hashable, Codable {
    case committed(at: Int64)
    case aborted(Reason)
  }

  /// The shards of a transaction, as a promise records them.
  struct Roles {
    /// The most shards that `packed` can name as participants.
    static let mostShards: Int = 55

    let coordinator: Int
    /// Empty, except in the promise of the coordinator.
    let participants: [Int]

    init(coordinator: Int, participants: [Int]) {
      self.coordinator = coordinator
      self.participants = participants
    }

    /// The low byte has the coordinator. Each further bit stands for one shard.
    init(packed: Int64) {
      coordinator = Int(packed & 0xff)
      participants =
        packed >> 8 == 0 ? [] : (0..<Self.mostShards).filter { packed >> (8 + $0) & 1 == 1 }
    }

    var packed: Int64 { participants.reduce(Int64(coordinator)) { $0 | 1 << (8 + $1) } }
  }

  /// A transaction that a shard has promised to commit if its coordinator says so.
  struct Prepared {
    let id: Request.ID
    let timestamp: Int64
    let roles: Roles
    let steps: [Operation]
    let call: Operation?
  }

  struct Machine: RaftMachine {
    let shard: Int
    let tablets: Tablets
    var tables: [Table] { Tables.state }

    func carryOut(_ record: Raft.Record, on store: any Store) {
      let id = record.id
      switch Kind(rawValue: record.kind) {
      case .tick: Self.advance(to: record.timestamp, store)
      case .prepare:
        guard Self.verdict(on: id, store) == nil else { return }
        let rows = (record.operation ?? .transaction([])).rows
        for (step, row) in rows.enumerated() {
          store.put(
            Tables.prepared, [id.number, Int64(step)],
            [Int64(id.client), record.timestamp, record.extra] + row)
        }
        Self.advance(to: record.timestamp, store)
      case .decide:
        guard Self.verdict(on: id, store) == nil else { return }
        Self.forgetPromise(of: id, store)
        guard let steps = record.operation?.steps, steps.last?.isCall == true else {
          return Self.settle(record, record.operation, store)
        }
        Self.settle(record, .transaction(steps.dropLast()), store)
      case .resolve:
        guard let prepared = Self.prepared(id.number, store) else { return }
        Self.forgetPromise(of: id, store)
        // A commit is never older than the prepares that it counted. A newer prepare comes from a copy of
        // the request that followed a moved tablet, and the tablet already has its writes.
        let isCopy = prepared.timestamp > record.timestamp
        Self.settle(record, isCopy ? nil : .transaction(prepared.steps), store)
      case .leave: leave(record, store)
      case .arrive: arrive(record, store)
      case .clear: clear(record, store)
      case nil: break
      }
    }

    private static func forgetPromise(of id: Request.ID, _ store: any Store) {
      for row in store.rows(Tables.prepared, prefix: [id.number]) {
        store.delete(Tables.prepared, [row[0], row[1]])
      }
    }

    private static func settle(
      _ record: Raft.Record, _ operation: Operation?, _ store: any Store
    ) {
      store.put(
        Tables.outcomes, [record.id.number],
        [record.timestamp, record.timestamp == 0 ? record.extra : 0])
      guard record.timestamp > 0 else { return }
      advance(to: record.timestamp, store)
      guard let operation else { return }
      // Its keys are locked since it was tried, so it comes to the same.
      var attempt = Attempt(store)
      guard attempt.perform(operation) != nil else { return }
      if attempt.changes.isEmpty { return }
      store.put(Tables.clock, [1], [max(record.timestamp, newestChange(store))])
      let version = Version(record.timestamp, 0)
      for (step, change) in attempt.changes.enumerated() {
        Objects.apply(change, version, to: store)
        store.put(
          Tables.versions, [change.key, -record.timestamp, -Int64(step)],
          [change.kind.rawValue] + Row(change.value))
      }
    }

    static func advance(to timestamp: Int64, _ store: any Store) {
      if timestamp > newest(store) { store.put(Tables.clock, [0], [timestamp]) }
    }

    /// The newest timestamp that the log has come to.
    static func newest(_ store: any Store) -> Int64 { store.get(Tables.clock, [0])?[0] ?? 0 }

    /// The newest timestamp of a transaction that changed anything.
    static func newestChange(_ store: any Store) -> Int64 {
      store.get(Tables.clock, [1])?[0] ?? 0
    }

    static func verdict(on id: Request.ID, _ store: any Store) -> Verdict? {
      guard let row = store.get(Tables.outcomes, [id.number]) else { return nil }
      return row[0] > 0
        ? .committed(at: row[0]) : .aborted(Reason(rawValue: row[1]) ?? .aborted)
    }

    static func prepared(_ number: Int64, _ store: any Store) -> Prepared? {
      let rows = store.rows(Tables.prepared, prefix: [number])
      guard let first = rows.first,
        case .transaction(let steps) = Operation(rows: rows.map { $0[5...] })
      else { return nil }
      let call: Operation? = steps.last?.isCall == true ? steps.last : nil
      return Prepared(
        id: Request.ID(number: number, client: UInt32(truncatingIfNeeded: first[2])),
        timestamp: first[3], roles: Roles(packed: first[4]),
        steps: call == nil ? steps : steps.dropLast(), call: call)
    }

    /// All that are prepared, oldest request first.
    static func prepared(_ store: any Store) -> [Prepared] {
      store.rows(Tables.prepared).filter { $0[1] == 0 }.compactMap { prepared($0[0], store) }
    }
  }
}

extension CommitWait.Machine {
  /// By key of a prepared transaction: the timestamp below which none of these commits.
  static func promises(_ store: any Store) -> [Int64: Int64] {
    store.rows(CommitWait.Tables.prepared).reduce(into: [:]) { promises, row in
      // Shared locks on predicates are common, and must not delay snapshot reads.
      if row[5] == Raft.Code.readRegister.rawValue, Key(row[6]).isPredicate { return }
      promises[row[6]] = min(promises[row[6]] ?? .max, row[3])
    }
  }
}
