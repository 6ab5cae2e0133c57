// The order in which a server committed its own transactions and those of other regions, and what they changed. This comes from the
// WAL, so the server need not run.

import Foundation
import Simulation

/// The commit records of one server since the program started.
struct CommitOrder {
  typealias Start = (file: String, position: UInt64)

  struct Change: Hashable {
    enum Kind: String {
      case insert, update, delete
      /// The creation or removal of a lasting file, as by CREATE INDEX, TRUNCATE or DROP TABLE.
      case file
      /// A change to the catalogs of one database.
      case schema
      /// The mark of the tool's own transaction.
      case marker
      case sequence, other
    }

    let kind: Kind
    /// The database's OID and the file's number, such as `5/16384`. Empty if the change is to no table.
    let file: String

    init(_ word: Substring) {
      let parts = word.split(separator: ":")
      kind = Kind(rawValue: String(parts[0])) ?? .other
      file = parts.dropFirst().joined()
    }
  }

  struct Record {
    let transaction: UInt32
    let position: UInt64
    /// The commit timestamp at the transaction's origin. Two regions can commit in the same microsecond.
    let timestamp: String
    /// The position at its origin, if logical replication has applied the transaction here.
    let origin: UInt64?
    let changes: Set<Change>

    /// The timestamp in seconds since 1970.
    var time: Double {
      timestamp.withCString { text in
        var parts = tm()
        parts.tm_year = atoi(text) - 1900
        parts.tm_mon = atoi(text + 5) - 1
        parts.tm_mday = atoi(text + 8)
        parts.tm_hour = atoi(text + 11)
        parts.tm_min = atoi(text + 14)
        return Double(timegm(&parts)) + atof(text + 17) / 1e6
      }
    }

    var changesSchema: Bool { changes.contains { $0.kind == .schema } }
    var changesOnlySchema: Bool {
      changesSchema && changes.allSatisfy { [.schema, .file, .sequence].contains($0.kind) }
    }
  }

  /// The server's own transactions, in order. A standby shares those of its primary.
  private(set) var own: [Record] = []
  /// The transactions that it has applied, by their timestamps.
  private(set) var applied: [String: [Record]] = [:]
  /// The timestamps of both kinds, and both kinds by the files that they changed.
  private(set) var timestamps: Set<String> = []
  private(set) var byFile: [String: [Record]] = [:]
  /// The transactions that the server had before it was rebuilt.
  let discarded: [Record]

  /// Whether it has applied one of another server's own transactions.
  func hasApplied(_ index: Int, of other: CommitOrder) -> Bool {
    let record = other.own[index]
    let next = index + 1 < other.own.count ? other.own[index + 1].position : .max
    return applied[record.timestamp, default: []].contains {
      (record.position...next).contains($0.origin ?? 0)
    }
  }

  static func start(on control: PostgresConnection) throws -> Start {
    // The checkpoint keeps the setup's WAL from being read.
    try control.run("CHECKPOINT")
    let query =
      "SELECT pg_walfile_name(redo_lsn), pg_current_wal_insert_lsn() FROM pg_control_checkpoint()"
    let row = try control.run(query)[0]
    return (row[0] ?? "", position(row[1] ?? ""))
  }

  /// Reads an LSN such as `0/1A2B3C`.
  static func position(_ text: String) -> UInt64 {
    text.split(separator: "/").reduce(0) { $0 << 32 | (UInt64($1, radix: 16) ?? 0) }
  }

  /// Returns the digits of a timestamp, down to microseconds. The log omits trailing zeros, and pg_waldump does not.
  static func timestamp(_ text: String) -> String {
    String((text.filter { $0 != "." } + "000000").prefix(25))
  }

  init(of region: Region.ID, from start: Start, _ cluster: PostgresCluster) throws {
    var known: [String: Set<Change>] = [:]
    func records(in folder: String) throws -> [Record] {
      var seen: Set<String> = []
      return try cluster.summarizeWAL(in: folder, from: start.file).compactMap { fields in
        let position = Self.position(fields[1])
        guard position >= start.position, seen.insert(fields[1] + fields[2]).inserted else {
          return nil
        }
        guard fields[2].utf8.count == 26 else {
          throw LiveError.failed("the commit at \(fields[1]) has no timestamp")
        }
        let changes = known[fields[4]] ?? Set(fields[4].split(separator: " ").map(Change.init))
        known[fields[4]] = changes
        return Record(
          transaction: UInt32(clamping: atol(fields[0])), position: position,
          timestamp: Self.timestamp(fields[2]),
          origin: fields[3].isEmpty ? nil : Self.position(fields[3]), changes: changes)
      }
    }
    discarded = try cluster.savedWAL(of: region).flatMap(records)
    for record in try records(in: cluster.servers[region.index].dataFolder + "/pg_wal") {
      if record.origin == nil {
        own.append(record)
      } else {
        applied[record.timestamp, default: []].append(record)
      }
      timestamps.insert(record.timestamp)
      for change in record.changes { byFile[change.file, default: []].append(record) }
    }
  }
}
