// The log records and the state machine of the Raft group of `coordinated`.

import Histories
import Simulation

extension CRDT {
  /// The result of one coordinated call.
  struct Decision: Hashable {
    let id: Request.ID
    /// The number by which the answer identifies the execution. Nil if the transaction rolled back.
    /// For a plain write it is the value, by which a tracer is found in the log of a follower.
    let execution: Int64?
    /// The updates that the call saw, and its own effect.
    let seen: VersionVector
    /// Empty if it changed nothing.
    let effect: [Entry]
    /// The local operations that the call saw, except those that every region or an earlier record has.
    let dependencies: [Entry]

    var outcome: Outcome {
      execution.map { .ok(.value(.integer($0)), nil) } ?? .fail(.conditionFailed)
    }

    /// The record's `timestamp` is the number of effects so far.
    func record(_ log: OperationLog, _ origin: Region.ID) -> Raft.Record {
      let rows = [seen.components(log.origins.count)] + (effect + dependencies).map(log.row)
      let packed = Datum(
        packing: Int64(effect.count), 0, rows.map { Datum(packing: 0, 0, $0.data) })
      return Raft.Record(
        kind: 0, id: id, timestamp: seen[origin], extra: execution ?? -1,
        operation: .write(0, packed))
    }
  }

  /// The state of the group: each client's last call, and the number of effects.
  struct DecisionMachine: RaftMachine {
    private static let head: Table = Table(7, "effects", key: ["id"], columns: ["count"])
    /// All tables of the group, with the ordinals that Raft uses.
    static let groupTables: [Table] = [
      Raft.Tables.log, Raft.Tables.meta, Raft.Tables.sessions, head,
    ]

    var tables: [Table] { [Raft.Tables.sessions, Self.head] }

    func carryOut(_ record: Raft.Record, on store: any Store) {
      let client: Row = [Int64(record.id.client)]
      if !Self.hasDecided(record.id, in: store) {
        store.put(Raft.Tables.sessions, client, [record.id.number, record.timestamp])
      }
      store.put(Self.head, [0], [record.timestamp])
    }

    /// Whether this call, or a later one of its client, is committed.
    static func hasDecided(_ id: Request.ID, in store: any Store) -> Bool {
      store.integer(in: Raft.Tables.sessions, at: [Int64(id.client)]).map { $0 >= id.number }
        ?? false
    }

    static func effects(in store: any Store) -> Int64 { store.integer(in: head, at: [0]) ?? 0 }
  }
}

extension CRDT.Decision {
  init(_ record: Raft.Record, _ log: CRDT.OperationLog) {
    let packed: Datum = if case .write(_, let value)? = record.operation { value } else { .null }
    let (effects, _, data) = packed.unpacked ?? (0, 0, [])
    let rows = data.compactMap(\.unpacked).map { Row(data: $0.values) }
    let entries = rows.dropFirst().compactMap(log.entry)
    self.init(
      id: record.id, execution: record.extra < 0 ? nil : record.extra,
      seen: VersionVector(rows.first ?? []),
      effect: Array(entries.prefix(Int(effects))),
      dependencies: Array(entries.dropFirst(Int(effects))))
  }
}
