// How many records each strategy's messages carry the contents of. A value counts as eight bytes, whatever its type; the
// workload's `record` says how large the real ones are, and each that travels adds that to the wire.

import Histories
import Simulation

extension Change {
  /// Whether it brings a value with it.
  var isRecord: Bool { kind == .put || kind == .insert || kind == .append }
}

extension StateTransfer.Piece {
  /// Rows of objects; the others are bookkeeping.
  var records: Int { rows.count { $0[0] < Int64(Objects.tables.count) } }
}

extension AsyncPrimary.Envelope {
  package var records: Int? { message.records }
}

extension AsyncPrimary.Message {
  package var records: Int? {
    switch self {
    case .append(let append): append.entries.reduce(0) { $0 + $1.changes.count(where: \.isRecord) }
    case .state(let state): state.piece.records
    case .copy(let copy): copy.piece?.records ?? 0
    case .forward(let request): request.operation.recordsWritten
    case .answer(_, let outcome, _): outcome.records
    case .reapply(_, let orphans): orphans.reduce(0) { $0 + $1.changes.count(where: \.isRecord) }
    default: 0
    }
  }
}

extension Raft.Message {
  package var records: Int? {
    switch self {
    case .append(let append): append.entries.reduce(0) { $0 + $1.records }
    case .installSnapshot(let install): install.piece.records
    case .propose(let request), .forward(let request, _): request.operation.recordsWritten
    case .response(_, let outcome, _): outcome.records
    case .readIndex(_, _, let hasRecord): hasRecord ? 1 : 0
    case .certify(let writeSet): writeSet.changes.count(where: \.isRecord)
    default: 0
    }
  }
}

extension Raft.Entry {
  var records: Int {
    switch content {
    case .request(let request): request.operation.recordsWritten
    case .writeSet(let writeSet): writeSet.changes.count(where: \.isRecord)
    case .record(let record): record.operation?.recordsWritten ?? 0
    case .nothing, .configuration: 0
    }
  }
}

extension CommitWait.Message {
  package var records: Int? {
    switch content {
    case .raft(_, let message): message.records
    case .begin(let begin): begin.steps.reduce(0) { $0 + $1.recordsWritten }
    case .handOver(let tablet): tablet.rows.count
    case .vote, .wound, .resolve, .outcome, .askSafe, .askLease, .leased, .depart: 0
    case .lock(let request): request.offer?.steps.reduce(0) { $0 + $1.recordsWritten } ?? 0
    case .locked, .unlock, .lostLocks, .inquire: 0
    }
  }
}

extension QuorumMessage {
  package var records: Int? {
    switch content {
    case .store(_, let cells, _), .streamed(_, let cells): cells.count
    case .leaves(let leaves): leaves.cells.count
    // A key that the run has not written has its initial record.
    case .found(_, let cells): max(1, cells.count)
    case .promise, .copy, .accept, .rows: 1
    case .query, .stored, .prepare, .read, .acceptEmpty, .accepted, .hashes, .alike, .ring, .stream,
      .ping, .pong:
      0
    }
  }
}

extension ChainMessage {
  package var records: Int? {
    switch self {
    case .ask(let request): request.operation.recordsWritten
    case .update(let update): update.changes.count(where: \.isRecord)
    case .answer(_, let outcome): outcome.records
    case .inEpoch(_, let message): message.records
    case .install(let install): install.updates.count + (install.rows?.count { $0[0] == 0 } ?? 0)
    case .passed, .settled, .heartbeat, .heard, .freeze, .frozen, .appoint: 0
    }
  }
}

extension CRDT.Message {
  package var records: Int? {
    switch content {
    case .update(let entry): entry.records
    case .answer(let entries, _, _, _): entries.reduce(0) { $0 + $1.records }
    case .state(let snapshot), .delta(let snapshot, _, _): snapshot.items.count
    case .whole(let snapshot, _): snapshot?.items.count ?? 0
    case .consensus(let message): message.records
    case .coordinate: 1
    case .ask, .acknowledge, .missedDelta, .lend, .rebuild: 0
    }
  }
}

extension CRDT.Entry {
  /// The number of values or rows that it carries.
  fileprivate var records: Int {
    switch kind {
    case .remove, .transfer: 0
    case .transaction: value.unpacked?.values.count ?? 0
    default: 1
    }
  }
}
