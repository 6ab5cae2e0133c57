// The program's statements and commits, from the logs of all servers.
//
// A statement is logged before it runs, when its transaction may have no ID yet. At the level DEBUG5, PostgreSQL also logs the start
// of every commit, and that line has the ID. This needs no trigger or extension, so it works in any database and for any statement.

import Foundation
import Simulation

struct ProgramLog {
  /// The settings of the program's role. Only a superuser can change them.
  static let settings: [String] = ["SET log_statement = 'all'", "SET log_min_messages = debug5"]

  /// A transaction that had an ID, and began to commit without an error.
  struct Commit {
    let region: Region.ID
    let transaction: UInt32
    let database: String
    /// The start of the commit, in seconds since 1970.
    let time: Double
    let acknowledgement: ClientTrace.Acknowledgement
    /// Its statements, and the lines with their parameters.
    fileprivate let lines: [LogLine]

    var isAcknowledged: Bool { if case .received = acknowledgement { true } else { false } }

    /// The SQL as the program sent it.
    var requests: [String] { lines.filter { $0.level == "LOG" }.map(Self.body) }

    /// The same with the parameters as comments.
    var statements: [String] {
      lines.reduce(into: []) { statements, line in
        let body = Self.body(of: line)
        statements.append(line.level == "LOG" ? body : "\(statements.popLast() ?? "") -- \(body)")
      }
    }

    private static func body(of line: LogLine) -> String {
      let text = line.text.replacingOccurrences(of: "\n\t", with: "\n")
      return String(text[(text.range(of: ": ")?.upperBound ?? text.startIndex)...])
    }
  }

  private struct Session {
    /// The statements of the present transaction, or of the request that began it.
    var lines: [LogLine] = []
    /// The index of its last commit.
    var commit: Int?
    /// The last message, to which lines such as DETAIL belong.
    var isStatement: Bool = false
    var isExported: Bool = false
  }

  private static let supplements: Set<String> = ["DETAIL", "HINT", "QUERY", "CONTEXT", "STATEMENT"]

  /// In the order of time.
  private(set) var commits: [Commit] = []
  private var exported: [(time: Double, text: String)] = []

  /// The lines of a log with `log_statement = all`, as if one server had written it.
  var lines: [String] { exported.sorted { $0.time < $1.time }.map(\.text) }

  /// Reads each server's log from the offset at which the program started.
  init(_ servers: [Server], from offsets: [Int], _ traces: [ClientTrace]) {
    let byProcess = Dictionary(grouping: traces, by: \.process)
    for (index, server) in servers.enumerated() {
      read(
        LogLine.all(in: server, from: offsets[index], sessions: true), of: Region.ID(index),
        byProcess)
    }
    commits.sort { $0.time < $1.time }
  }

  private mutating func read(
    _ log: [LogLine], of region: Region.ID, _ traces: [Int32: [ClientTrace]]
  ) {
    var sessions: [Int32: Session] = [:]
    var found: [Commit?] = []
    for line in log {
      guard let fields = line.session, fields.user == UserRole.name else { continue }
      var session = sessions.removeValue(forKey: line.process) ?? Session()
      defer { sessions[line.process] = session }
      let isSupplement = Self.supplements.contains(line.level)
      let isCommit = line.level == "DEBUG" && line.text.hasPrefix("CommitTransaction(")
      if !isSupplement {
        session.isStatement =
          line.level == "LOG"
          && ["statement: ", "execute ", "fastpath "].contains(where: line.text.hasPrefix)
        session.isExported =
          session.isStatement || ["WARNING", "ERROR", "FATAL"].contains(line.level)
          || line.text.hasPrefix("disconnection: ")
      }
      if session.isExported {
        exported.append((isSupplement ? exported.last?.time ?? 0 : line.time, fields.original))
      }
      if session.isStatement {
        if session.lines.last?.session?.virtualTransaction != fields.virtualTransaction {
          session.lines = []
        }
        session.lines.append(line)
      } else if isCommit, fields.transaction != 0 {
        // Without a trace, the program has bypassed the proxy.
        let trace = traces[line.process]?.last { $0.opened < line.time }
        session.commit = found.count
        found.append(
          Commit(
            region: region, transaction: fields.transaction, database: fields.database,
            time: line.time,
            acknowledgement: trace?.acknowledgement(ofCommitAt: line.time) ?? .unknown,
            lines: session.lines))
      } else if line.level == "ERROR", let index = session.commit,
        found[index]?.transaction == fields.transaction
      {
        // A deferred constraint or a serialization failure has stopped the commit.
        found[index] = nil
      }
    }
    commits += found.compactMap(\.self)
  }
}
