// A connection to PostgreSQL whose every wait can be abandoned.

import Foundation

struct PostgresError: Error, CustomStringConvertible {
  /// The SQLSTATE of an error that rolled the transaction back. Nil if the connection failed or was abandoned.
  let state: String?
  let description: String

  /// The first two characters of the SQLSTATE.
  var stateClass: String { String(state?.prefix(2) ?? "") }
}

/// Used by one thread at a time.
final class PostgresConnection: @unchecked Sendable {
  typealias Rows = [[String?]]
  /// Groups of single statements, which are sent without waiting for results. An error skips the rest of its group.
  typealias Pipeline = [[String]]

  private let pq: LibPQ
  private let handle: OpaquePointer?
  private var hasFailed = false

  init(_ pq: LibPQ, _ address: String, isAbandoned: () -> Bool) throws {
    (self.pq, handle) = (pq, pq.connectStart(address))
    _ = pq.setNoticeProcessor(handle, { _, _ in }, nil)
    // The values of PostgresPollingStatusType.
    let (failed, reading, writing, ok): (Int32, Int32, Int32, Int32) = (0, 1, 2, 3)
    var status = writing
    while status != ok {
      guard status != failed else { throw failure() }
      try wait(for: status == reading ? POLLIN : POLLOUT, isAbandoned)
      status = pq.connectPoll(handle)
    }
  }

  deinit { pq.finish(handle) }

  /// An idle connection has nothing to read unless the server has closed it.
  var isOpen: Bool {
    var slot = pollfd(fd: pq.socket(handle), events: Int16(POLLIN), revents: 0)
    return !hasFailed && poll(&slot, 1, 0) == 0
  }

  /// Runs a transaction in one round trip, and returns the rows of its last query. The transaction fails with an error in its last
  /// two groups. An earlier group can only be followed by a ROLLBACK TO, which clears its error.
  func query(_ pipeline: Pipeline, isAbandoned: () -> Bool) throws -> Rows {
    guard pq.enterPipelineMode(handle) == 1 else { throw failure() }
    for group in pipeline {
      for sql in group where pq.sendQueryParams(handle, sql, 0, nil, nil, nil, nil, 0) != 1 {
        throw failure()
      }
      guard pq.pipelineSync(handle) == 1 else { throw failure() }
    }
    var (rows, errors): (Rows, [PostgresError?]) = ([], [])
    for group in pipeline {
      var first: PostgresError?
      for _ in group {
        let error: PostgresError? = try receive(isAbandoned) { rows = self.rows(of: $0) }
        first = first ?? error
      }
      errors.append(first)
      guard let sync = try nextResult(isAbandoned) else { throw failure() }
      defer { pq.clear(sync) }
      guard pq.resultStatus(sync) == Status.pipelineSync else { throw failure() }
    }
    guard pq.exitPipelineMode(handle) == 1 else { throw failure() }
    if let error = errors.suffix(2).compactMap(\.self).first { throw error }
    return rows
  }

  /// Runs statements as one transaction, within the default deadline. Returns the rows of the last query.
  @discardableResult func run(_ sql: String) throws -> Rows {
    var rows: Rows = []
    try complete(pq.sendQuery(handle, sql)) { rows = self.rows(of: $0) }
    return rows
  }

  /// Runs each statement that a query returns.
  func runEach(_ query: String) throws {
    for case let statement? in try run(query).joined() { try run(statement) }
  }

  /// Runs exactly one statement, and returns the server's error message if it fails.
  func rejection(of sql: String) throws -> String? {
    do {
      try complete(pq.sendQueryParams(handle, sql, 0, nil, nil, nil, nil, 0)) { _ in }
      return nil
    } catch let error as PostgresError where error.state != nil {
      return error.description
    }
  }

  /// Returns the name and the type of each result column of a statement, without running it.
  func resultColumns(of sql: String) throws -> [(name: String, type: String)] {
    var columns: [(name: String, type: String)] = []
    try complete(pq.sendPrepare(handle, "", sql, 0, nil)) { _ in }
    try complete(pq.sendDescribePrepared(handle, "")) { result in
      columns = (0..<pq.nfields(result)).map {
        (Self.text(pq.fname(result, $0)) ?? "", "\(pq.ftype(result, $0)), \(pq.fmod(result, $0))")
      }
    }
    return try columns.map { ($0.name, try value("SELECT format_type(\($0.type))") ?? "text") }
  }

  /// The first column of the first row.
  func value(_ sql: String) throws -> String? { try run(sql).first?.first ?? nil }

  // MARK: Results

  /// Values of ExecStatusType.
  private enum Status {
    static let tuples: Int32 = 2
    static let pipelineSync: Int32 = 10
    static let pipelineAborted: Int32 = 11
  }

  /// Waits for a command, within the default deadline, and throws its error.
  ///
  /// - Parameters:
  ///   - status: What the function that sent the command returned.
  ///   - read: Reads each result that has columns.
  private func complete(_ status: Int32, read: (OpaquePointer) -> Void) throws {
    guard status == 1 else { throw failure() }
    let deadline = Deadline()
    if let error = try receive({ deadline.hasPassed }, read: read) { throw error }
  }

  /// Receives the results of one command. Returns the error with which the server rolled it back, and throws any other.
  private func receive(_ isAbandoned: () -> Bool, read: (OpaquePointer) -> Void) throws
    -> PostgresError?
  {
    var error: PostgresError?
    while let result = try nextResult(isAbandoned) {
      defer { pq.clear(result) }
      let status: Int32 = pq.resultStatus(result)
      if status <= Status.tuples || status == Status.pipelineAborted {
        if pq.nfields(result) > 0 { read(result) }
        continue
      }
      func field(_ code: Unicode.Scalar) -> String? {
        Self.text(pq.resultErrorField(result, Int32(code.value)))
      }
      // After FATAL, or an error of libpq itself, the transaction may have committed.
      guard field("V") == "ERROR", let state = field("C") else { throw failure() }
      error = PostgresError(state: state, description: field("M") ?? state)
    }
    return error
  }

  private func nextResult(_ isAbandoned: () -> Bool) throws -> OpaquePointer? {
    while pq.isBusy(handle) == 1 {
      try wait(for: POLLIN, isAbandoned)
      guard pq.consumeInput(handle) == 1 else { throw failure() }
    }
    return pq.getResult(handle)
  }

  private func rows(of result: OpaquePointer) -> Rows {
    (0..<pq.ntuples(result)).map { row in
      (0..<pq.nfields(result)).map {
        pq.getisnull(result, row, $0) == 1 ? nil : Self.text(pq.getvalue(result, row, $0))
      }
    }
  }

  private func wait(for events: Int32, _ isAbandoned: () -> Bool) throws {
    var slot = pollfd(fd: pq.socket(handle), events: Int16(events), revents: 0)
    guard slot.fd >= 0 else { throw failure() }
    while poll(&slot, 1, 20) <= 0 {
      if isAbandoned() { throw failure("PostgreSQL did not respond in time") }
    }
  }

  private func failure(_ reason: String? = nil) -> PostgresError {
    hasFailed = true
    let message = Self.text(pq.errorMessage(handle))?.split(separator: "\n").first.map(String.init)
    return PostgresError(state: nil, description: reason ?? message ?? "the connection failed")
  }

  private static func text(_ pointer: LibPQ.Text) -> String? { pointer.map { String(cString: $0) } }
}
