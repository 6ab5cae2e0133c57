// Follows each connection of a log through BEGIN, savepoints, errors and COMMIT.

import SQLSyntax

/// Groups the statements of a log into transactions.
struct TransactionAssembler {
  private struct Connection {
    let number: Int
    var database: String?
    /// The default of its transactions, if it has set one.
    var isolation: IsolationLevel?
    var open: LoggedTransaction?
    var savepoints: [(name: String, count: Int)] = []
    /// Whether an error has aborted the open transaction.
    var isAborted: Bool = false
    /// The last text that was logged before it ran, with its line.
    var running: (sql: String, line: Int)?
    /// The transactions that the last message ended.
    var ended: [Int] = []
    /// The single statements so far, as long as they could belong to a transaction that began before the log.
    var early: [Int]? = []
    /// The same, after a `COMMIT` or `ROLLBACK` has followed them.
    var partial: (members: [Int], line: Int, commits: Bool)?
  }

  /// Statements that read and change no rows of tables.
  private static let inert: Set<String> = [
    "set", "show", "reset", "deallocate", "discard", "listen", "unlisten", "notify", "vacuum",
    "analyze", "checkpoint", "prepare", "fetch", "move", "close", "comment", "grant",
    "revoke",
  ]

  private var lifter: StatementLifter = StatementLifter()
  private var connections: [String: Connection] = [:]
  private var closed: [Connection] = []
  private var transactions: [LoggedTransaction] = []
  private(set) var hasTransactionControl: Bool = false

  mutating func add(_ record: LogRecord) {
    var connection: Connection =
      connections.removeValue(forKey: record.process) ?? Connection(number: record.line)
    defer { connections[record.process] = connection }
    connection.database = record.database ?? connection.database
    if record.level == "LOG", let message = LogMessage(record.message) {
      connection.running = message.hasSucceeded ? nil : (message.sql, record.line)
      run(message.sql, record, on: &connection)
    } else if record.level == "ERROR" {
      fail(record, on: &connection)
    } else if record.message.hasPrefix("there is no transaction in progress") {
      (connection.early, connection.partial) = (nil, nil)
    } else if record.level == "FATAL" || record.message.hasPrefix("disconnection: ")
      || record.message.hasPrefix("connection authorized: ")
    {
      end(&connection, at: record.line, commits: false)
      if connection.partial != nil { closed.append(connection) }
      let name: Substring? = record.message.split(separator: " ").first {
        $0.hasPrefix("database=")
      }
      connection = Connection(
        number: record.line, database: name.map { String($0.dropFirst(9)) }, early: nil)
    }
  }

  private mutating func run(
    _ sql: String, _ record: LogRecord, on connection: inout Connection, hasFailed: Bool = false
  ) {
    let parameters: [String?] = hasFailed ? [] : LogMessage.parameters(in: record.detail)
    // The statements of one message share a transaction, unless they say otherwise.
    var isImplicit: Bool = false
    connection.ended = []
    func begin() {
      connection.open =
        connection.open
        ?? LoggedTransaction(
          lines: record.line...record.line, time: record.time, database: connection.database,
          connection: connection.number, isolation: connection.isolation)
    }
    for lifted in lifter.statements(in: sql, parameters: parameters) {
      let (verb, words): (String, [String]) = (lifted.template.verb, lifted.words)
      switch verb {
      case "begin", "start":
        begin()
        (connection.early, isImplicit, hasTransactionControl) = (nil, false, true)
        if let level = Self.level(in: lifted) { connection.open?.isolation = level }
      case "set" where !hasFailed && lifted.template.shape.contains("isolation"):
        let isDefault: Bool = ["characteristics", "default_transaction_isolation"].contains(
          where: lifted.template.names.contains)
        if isDefault {
          connection.isolation = Self.level(in: lifted)
        } else {
          connection.open?.isolation = Self.level(in: lifted)
        }
      case "savepoint":
        connection.savepoints.append(
          (words[words.count - 1], connection.open?.statements.count ?? 0))
      case _ where verb == "release" || verb == "rollback" && words.contains("to"):
        guard !hasFailed,
          let index = connection.savepoints.lastIndex(where: { $0.name == words.last })
        else { continue }
        if verb == "rollback", let count = connection.open?.statements.count {
          for undone in min(connection.savepoints[index].count, count)..<count {
            connection.open?.statements[undone].isUndone = true
          }
          connection.isAborted = false
        }
        connection.savepoints.removeSubrange((verb == "rollback" ? index + 1 : index)...)
      case "commit", "end", "rollback", "abort":
        let commits: Bool = (verb == "commit" || verb == "end") && !hasFailed
        if connection.open == nil, let members = connection.early.take() {
          connection.partial = (members, record.line, commits)
        }
        end(&connection, at: record.line, commits: commits)
        if words.last == "chain", !words.contains("no") { begin() }
      case _ where Self.inert.contains(verb) && words.dropFirst().first != "constraints": break
      case "explain" where !lifted.template.names.contains("analyze"): break
      default:
        isImplicit = isImplicit || connection.open == nil
        begin()
        connection.open?.statements.append(
          LoggedStatement(
            template: lifted.template, values: lifted.values, line: record.line,
            isUndone: hasFailed || connection.isAborted, lacksValues: lifted.lacksValues))
      }
    }
    guard isImplicit else { return }
    end(&connection, at: record.line, commits: !hasFailed)
    connection.early? += connection.ended
  }

  private static func level(in statement: StatementLifter.Lifted) -> IsolationLevel? {
    guard statement.template.shape.contains("isolation") else { return nil }
    let text: String = statement.template.text(statement.values).lowercased()
    return text.contains("serializable")
      ? .serializable : text.contains("repeatable") ? .repeatableRead : .readCommitted
  }

  private mutating func end(_ connection: inout Connection, at line: Int, commits: Bool) {
    defer { (connection.savepoints, connection.isAborted) = ([], false) }
    guard var transaction = connection.open.take(), !transaction.statements.isEmpty else { return }
    transaction.lines = transaction.lines.lowerBound...line
    transaction.isCommitted = commits && !connection.isAborted
    connection.ended.append(transactions.count)
    transactions.append(transaction)
  }

  /// `log_statement` has logged a failed statement already. A log of durations names it only in the error.
  private mutating func fail(_ record: LogRecord, on connection: inout Connection) {
    if let (sql, line) = connection.running.take(), record.statement ?? sql == sql {
      for index in connection.ended { transactions[index].isCommitted = false }
      if connection.partial?.line == line { connection.partial?.commits = false }
      for index in (connection.open?.statements.indices ?? 0..<0).reversed() {
        guard connection.open?.statements[index].line == line else { break }
        connection.open?.statements[index].isUndone = true
      }
    } else if let sql = record.statement {
      run(sql, record, on: &connection, hasFailed: true)
    }
    connection.isAborted = connection.open != nil
  }

  /// Returns the transactions that ended, and the number of the others.
  mutating func finish() -> (ended: [LoggedTransaction], open: Int) {
    for case (let members, let line, let commits)? in (closed + connections.values).map(\.partial) {
      guard let first = members.first else { continue }
      for member in members.dropFirst() {
        transactions[first].statements += transactions[member].statements
        transactions[member].statements = []
      }
      transactions[first].lines = transactions[first].lines.lowerBound...line
      transactions[first].isCommitted =
        commits && members.allSatisfy { transactions[$0].isCommitted }
      transactions[first].isPartial = true
    }
    transactions.removeAll { $0.statements.isEmpty }
    transactions.sort { $0.lines.upperBound < $1.lines.upperBound }
    return (transactions, connections.values.count { $0.open != nil })
  }
}
