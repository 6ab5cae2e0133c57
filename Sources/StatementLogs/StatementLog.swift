// The transactions in a PostgreSQL statement log.

import SQLSyntax
import Support

/// One execution of a statement.
package struct LoggedStatement: Sendable {
  package var template: StatementTemplate
  package var values: [String?]
  package let line: Int
  /// Whether it failed, or `ROLLBACK TO` undid it.
  package var isUndone: Bool = false
  /// Whether the log lacks its bound parameters.
  package var lacksValues: Bool = false

  package var text: String { template.text(values) }
}

/// The statements of one transaction, without transaction control and settings.
package struct LoggedTransaction: Sendable {
  package var statements: [LoggedStatement] = []
  /// Its first line, and that of its `COMMIT` or `ROLLBACK`.
  package var lines: ClosedRange<Int>
  /// The date and time of its first line, if the log has them.
  package let time: String?
  package let database: String?
  /// The number of its connection.
  package let connection: Int
  /// The level that the log shows for it or for its connection.
  package var isolation: IsolationLevel?
  package var isCommitted: Bool = false
  /// Whether it began before the log.
  package var isPartial: Bool = false
}

/// A log of `log_statement` or `log_min_duration_statement`.
package struct StatementLog: Sendable {
  /// In the order in which they ended.
  package let transactions: [LoggedTransaction]
  /// The number of transactions that were open at the end.
  package let unfinished: Int
  /// The number of lines that are no message of the server.
  package let foreignLines: Int
  /// Whether the file ends inside a message.
  package let isCut: Bool
  package let hasTransactionControl: Bool

  /// - Parameters:
  ///   - bytes: A stderr log, a csvlog or a jsonlog.
  ///   - progress: Receives the share that has been read.
  /// - Throws: `HistoryError` if it is none of these, or has no statement.
  package init(_ bytes: ByteView, progress: (Double) -> Void = { _ in }) throws {
    var (records, assembler): (LogRecords, TransactionAssembler) = (
      LogRecords(bytes), TransactionAssembler()
    )
    var (count, released): (Int, Int) = (0, 0)
    while let record = try records.next() {
      assembler.add(record)
      count += 1
      guard count % 4096 == 0 else { continue }
      bytes.release(released..<records.position)
      released = records.position
      progress(Double(records.position) / Double(bytes.count))
    }
    (transactions, unfinished) = assembler.finish()
    (foreignLines, isCut) = (records.foreignLines, records.isCut)
    hasTransactionControl = assembler.hasTransactionControl
    guard transactions.isEmpty, unfinished == 0 else { return }
    let problem: String =
      count == 0
      ? "this is not a stderr log, csvlog or jsonlog of PostgreSQL" : "the log has no statements"
    throw HistoryError(
      line: 1, column: 1,
      message: problem + "; set log_statement = 'all' on the server, and run the application")
  }
}
