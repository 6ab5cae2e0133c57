// A commit of the program, and whether it wrote anything that lasts.

import Foundation
import SQLSyntax
import Simulation

extension ProgramLog {
  /// A transaction that began to commit without an error.
  struct Commit {
    /// The first words of the statements that neither read nor write.
    static let controlWords: Set<String> = [
      "begin", "start", "commit", "end", "savepoint", "release", "rollback", "set", "reset", "show",
      "lock",
    ]

    let region: Region.ID
    /// 0 if the log does not show the ID.
    var transaction: UInt32
    let database: String
    /// The start of the commit, in seconds since 1970.
    var time: Double
    var acknowledgement: ClientTrace.Acknowledgement
    /// Its statements, and the lines with their parameters.
    var lines: [LogLine]
    /// Whether its statements name only temporary targets.
    var isTemporary: Bool = false
    /// Nil if the server crashed before it wrote the record.
    var record: CommitOrder.Record?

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

    func mentions(_ text: String) -> Bool { lines.contains { $0.text.mentions(text) } }

    /// Whether a commit timestamp lies between its start and its acknowledgement.
    func spans(_ timestamp: Double) -> Bool {
      if case .received(let end) = acknowledgement, timestamp > end { return false }
      return time <= timestamp + 1e-6
    }

    /// The name of the transaction in its last PREPARE TRANSACTION or COMMIT PREPARED, whose first two words are given.
    func preparedName(after words: [String]) -> String? {
      requests.last?.sqlStatements.last { $0.tokens.prefix(2).map(\.key) == words }?.tokens.last?
        .text
    }

    /// Whether it changed only catalogs, and did so inside a routine. That routine may have used a temporary table.
    var hasOnlyHiddenDDL: Bool {
      record?.changes.map(\.kind) == [.schema]
        && requests.flatMap(\.sqlStatements).map { $0.tokens[0].key }.allSatisfy(
          Self.controlWords.union(["select", "call", "do"]).contains)
    }

    /// A row lock, a temporary table, `nextval` and a savepoint that was rolled back give a transaction an ID too.
    fileprivate func hasWritten(unloggedTables: Set<String>) -> Bool {
      guard let record else { return !isTemporary && !SQLParser.onlyLocksRows(requests) }
      let isInWAL = record.changes.contains {
        $0.kind == .schema ? !isTemporary : $0.kind != .sequence || mentions("setval")
      }
      return isInWAL
        || !isTemporary && unloggedTables.contains(where: mentions)
          && !SQLParser.onlyLocksRows(requests)
    }
  }

  /// Gives each commit its record in its server's WAL, and removes the commits that wrote nothing.
  ///
  /// A server can reuse an ID after a crash or a failover, so the record's timestamp must fit too.
  mutating func keepWrites(_ orders: [CommitOrder], unloggedTables: Set<String>) {
    var unclaimed = orders.map { Dictionary(grouping: $0.discarded + $0.own, by: \.transaction) }
    for (index, commit) in commits.enumerated().reversed() {
      let records = unclaimed[commit.region.index][commit.transaction]
      guard let place = records?.firstIndex(where: { commit.spans($0.time) }) else { continue }
      commits[index].record = unclaimed[commit.region.index][commit.transaction]?.remove(at: place)
    }
    // A cursor WITH HOLD can get its ID after the log's last line about the transaction.
    let claimed = Set(commits.compactMap { $0.record?.timestamp })
    var writes = unclaimed.map { records in
      records.values.joined().filter { $0.mayBeOfCursor && !claimed.contains($0.timestamp) }
        .sorted { $0.time < $1.time }
    }
    for (index, commit) in commits.enumerated().reversed() where commit.transaction == 0 {
      guard let place = writes[commit.region.index].lastIndex(where: { commit.spans($0.time) })
      else { continue }
      let record = writes[commit.region.index].remove(at: place)
      commits[index].record = record
      commits[index].transaction = record.transaction
    }
    let byEffect = Dictionary(grouping: commits) {
      $0.transaction != 0 && $0.hasWritten(unloggedTables: unloggedTables)
    }
    commits = byEffect[true] ?? []
    ineffective += byEffect[false] ?? []
  }

  /// Whether the same server has later answered a statement of a commit, with the same values, in a transaction that wrote nothing.
  /// A client that retries then concludes that its first attempt has succeeded.
  func isConfirmedByRetry(_ commit: Commit) -> Bool {
    let own = Set(
      commit.statements.filter { statement in
        statement.sqlStatements.contains {
          !Commit.controlWords.contains($0.tokens[0].key) && $0.tokens.count > 2
        }
      })
    return commit.record != nil
      && ineffective.contains {
        $0.time > commit.time && $0.region == commit.region && $0.isAcknowledged
          && !own.isDisjoint(with: $0.statements)
      }
  }
}

extension CommitOrder.Record {
  fileprivate var mayBeOfCursor: Bool {
    !changes.contains { $0.kind == .marker } && changes.contains { $0.kind != .schema }
  }
}
