// The order in which a server of logical replication committed its own transactions and those of other regions. pg_waldump reads it
// from the WAL, so the server need not run.

import Foundation
import Simulation

/// The commit records of one server since the program started.
struct CommitOrder {
  typealias Start = (file: String, position: UInt64)

  struct Record {
    let transaction: UInt32
    let position: UInt64
    /// The commit timestamp at the transaction's origin. Two regions can commit in the same microsecond.
    let timestamp: String

    /// The timestamp in seconds since 1970.
    var time: Double {
      var parts = tm()
      let digits = timestamp.split { !$0.isNumber }.map { Int32($0.prefix(4)) ?? 0 }
      guard digits.count == 6 else { return 0 }
      (parts.tm_year, parts.tm_mon, parts.tm_mday) = (digits[0] - 1900, digits[1] - 1, digits[2])
      (parts.tm_hour, parts.tm_min) = (digits[3], digits[4])
      return Double(timegm(&parts)) + (Double(timestamp.suffix(8)) ?? 0) / 1e6
    }
  }

  /// The server's own transactions, in order.
  private(set) var own: [Record] = []
  /// The transactions that it has applied, by their timestamps, with their positions here and at their origins.
  private(set) var applied: [String: [(here: UInt64, origin: UInt64)]] = [:]

  /// Whether it has applied one of another server's own transactions.
  func hasApplied(_ index: Int, of other: CommitOrder) -> Bool {
    let record = other.own[index]
    let next = index + 1 < other.own.count ? other.own[index + 1].position : .max
    return applied[record.timestamp, default: []].contains {
      record.position <= $0.origin && $0.origin <= next
    }
  }

  static func start(on control: PostgresConnection) throws -> Start {
    let row = try control.run(
      "SELECT pg_walfile_name(redo_lsn), pg_current_wal_insert_lsn() FROM pg_control_checkpoint()")[
        0]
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

  init(of server: Server, from start: Start, _ cluster: PostgresCluster) throws {
    let folder = server.dataFolder + "/pg_wal"
    let last = try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0.count == 24 }
      .max()
    // pg_waldump reports the end of the WAL as an invalid record.
    let output = try cluster.testbed.workspace.run([
      "/bin/sh", "-c", "error=$(\"$@\" 2>&1 > commits) || echo \"$error\"", "sh",
      cluster.program("pg_waldump"), "--rmgr=Transaction", "--path", folder,
      start.file, last ?? start.file,
    ])
    guard output.isEmpty || output.contains("error in WAL record at") else {
      throw LiveError.failed("the WAL of \(server.name) cannot be read: \(output)")
    }
    for line in Workspace.read(cluster.testbed.workspace.path("commits")).components(
      separatedBy: "\n")
    {
      guard let local = line.text(after: "desc: COMMIT ", before: " UTC") else { continue }
      let origin = line.text(after: ", at ", before: " UTC")
      let record = Record(
        transaction: UInt32(clamping: atol(line.text(after: "tx: ", before: ",") ?? "")),
        position: Self.position(line.text(after: "lsn: ", before: ",") ?? ""),
        timestamp: Self.timestamp(origin ?? local))
      guard record.position >= start.position else { continue }
      if origin == nil {
        own.append(record)
      } else {
        let source = Self.position(line.text(after: ", lsn ", before: ",") ?? "")
        applied[record.timestamp, default: []].append((record.position, source))
      }
    }
  }
}

extension String {
  /// The text between the first occurrence of a marker and the next occurrence of another.
  func text(after opening: String, before closing: String) -> String? {
    withCString { whole in
      guard let start = strstr(whole, opening).map({ $0 + opening.utf8.count }),
        let end = strstr(start, closing)
      else { return nil }
      return String(
        decoding: UnsafeRawBufferPointer(start: start, count: end - start), as: UTF8.self)
    }
  }
}
