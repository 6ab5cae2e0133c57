// The program's statements and commits, from the logs of all servers.
//
// A statement is logged before it runs, when its transaction may have no ID yet. At the level DEBUG5, PostgreSQL also logs the start
// of every commit, and that line has the ID. This needs no trigger or extension, so it works in any database and for any statement.

import Foundation
import Simulation

struct ProgramLog {
  /// The settings of the program's roles. Only a superuser can change them.
  static let settings: [String] = ["SET log_statement = 'all'", "SET log_min_messages = debug5"]

  private struct Session {
    /// Nil if the program has bypassed the proxy.
    var trace: ClientTrace?
    var position: ClientTrace.Position = ClientTrace.Position()
    var temporaryTables: TemporaryTables = TemporaryTables()
    /// A backend that exits drops its temporary tables in a transaction of its own.
    var isExiting: Bool = false
    /// The statements of the present transaction, or of the request that began it.
    var lines: [LogLine] = []
    /// Its last commit.
    var commit: (index: Int, virtualTransaction: String)?
    /// The last message, to which lines such as DETAIL belong.
    var isStatement: Bool = false
    var isExported: Bool = false

    func transaction(endingAt line: LogLine, _ fields: LogLine.Session, in region: Region.ID)
      -> Commit
    {
      Commit(
        region: region, transaction: fields.transaction, database: fields.database, time: line.time,
        acknowledgement: trace?.acknowledgement(ofCommitAt: line.time, position) ?? .unknown,
        lines: lines)
    }

    /// A cursor WITH HOLD runs during the commit, and COMMIT PREPARED commits another transaction.
    func canCommitWithoutID(_ fields: LogLine.Session) -> Bool {
      lines.last?.session?.virtualTransaction == fields.virtualTransaction
        && lines.contains { $0.text.mentions("hold") || $0.text.mentions("prepared") }
    }
  }

  private static let supplements: Set<String> = ["DETAIL", "HINT", "QUERY", "CONTEXT", "STATEMENT"]

  /// In the order of time.
  var commits: [Commit] = []
  /// The transactions that wrote nothing, and those that failed on a duplicate key. Either can be the retry of a commit.
  var ineffective: [Commit] = []
  /// The first phases of two-phase commits, by their names.
  private var prepared: [String: [Commit]] = [:]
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
    joinPhases()
    commits.sort { $0.time < $1.time }
  }

  /// Gives each COMMIT PREPARED the ID and the statements of its transaction, which another server may have prepared.
  private mutating func joinPhases() {
    for (index, commit) in commits.enumerated() where commit.transaction == 0 {
      guard let name = commit.preparedName(after: ["commit", "prepared"]),
        let start = commit.lines.last?.time
      else { continue }
      // The statement itself commits, before the line that ends its own transaction.
      commits[index].time = start
      let earlier = prepared[name, default: []].filter { $0.time <= start }
      guard let first = earlier.max(by: { $0.time < $1.time }) else { continue }
      commits[index].transaction = first.transaction
      commits[index].lines = first.lines + commit.lines
    }
  }

  private mutating func read(
    _ log: [LogLine], of region: Region.ID, _ traces: [Int32: [ClientTrace]]
  ) {
    var sessions: [Int32: Session] = [:]
    var found: [Commit?] = []
    for line in log {
      guard let fields = line.session else { continue }
      var session = sessions.removeValue(forKey: line.process) ?? Session()
      defer { sessions[line.process] = session }
      // A later backend can have the same process ID.
      if line.level != "DEBUG",
        let trace = traces[line.process]?.last(where: { $0.opened < line.time }),
        trace !== session.trace
      {
        session = Session(trace: trace)
      }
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
        session.isExiting = false
        if !isSupplement { session.position.statements += 1 }
      } else if isCommit, !session.isExiting,
        fields.transaction != 0 || session.canCommitWithoutID(fields)
      {
        var commit = session.transaction(endingAt: line, fields, in: region)
        commit.isTemporary = session.temporaryTables.areOnlyTargets(of: commit)
        session.commit = (found.count, fields.virtualTransaction)
        found.append(commit)
      } else if isCommit,
        session.lines.last?.session?.virtualTransaction == fields.virtualTransaction
      {
        ineffective.append(session.transaction(endingAt: line, fields, in: region))
      } else if line.level == "ERROR" {
        if line.text.hasPrefix("duplicate key") {
          var refused = session.transaction(endingAt: line, fields, in: region)
          refused.acknowledgement = .received(by: line.time)
          ineffective.append(refused)
        }
        session.position.noteError()
        // A deferred constraint or a serialization failure has stopped the commit.
        if let commit = session.commit, commit.virtualTransaction == fields.virtualTransaction {
          found[commit.index] = nil
        }
      } else if line.text.hasPrefix("PrepareTransaction(") {
        let phase = session.transaction(endingAt: line, fields, in: region)
        prepared[phase.preparedName(after: ["prepare", "transaction"]) ?? "", default: []].append(
          phase)
      } else if line.level == "DEBUG", line.text.hasPrefix("shmem_exit(") {
        session.isExiting = true
      }
    }
    commits += found.compactMap(\.self)
  }
}
