// Runs SQL transactions on quorums. Each row is a register, and the coordinator acts as a client of its own registers:
//
//   1. It runs the transaction on the rows that it has, to learn which rows and tables the transaction needs.
//   2. It reads those from a read quorum, all at once, and runs the transaction again. It repeats this until nothing is missing.
//   3. It writes each changed row by itself. With consensus, a single changed row is a compare-and-set against the version that it read.
//
// Nothing is locked, and a write that fails does not undo the others.

import Histories
import Simulation

extension Quorum: SQLStrategy {
  package var sqlOptions: SQLOptions {
    var options = SQLOptions()
    options.sequences = .interleaved
    options.pinsSequenceValues = true
    options.storesDuplicates = true
    options.registerColumns = (key: 1, value: 3)
    return options
  }

  package var rowMerging: RowMerging? { RowMerging(commitsLocally: false) }

  package var rowVisibility: RowVisibility {
    let byRange = (0..<placement.period).map { range -> [UInt64] in
      let homes = placement.homes(of: range, among: placement.initialMembers)
      return homes.indices.flatMap { read.threshold(homes: homes, center: $0).smallestSets }
        .distinct
    }
    let choices = 0..<byRange.map(\.count).reduce(0, max)
    return .quorums(
      choices.map { choice in byRange.map { $0.isEmpty ? 0 : $0[choice % $0.count] } })
  }

  package func validationErrors(for tables: [SQLTable]) -> [String] {
    conflicts == .siblings
      ? ["conflicts: siblings cannot run SQL, because a row has one value"] : []
  }
}

extension Quorum: RowByRowStrategy {
  package func writesConditionally(rows: Int) -> Bool { hasConsensus && rows == 1 }
}

/// The SQL transactions that a region coordinates.
struct CoordinatedCalls: Sendable, Hashable {
  struct Open: Sendable, Hashable {
    let request: Request
    /// The registers that quorums have returned. Null stands for the initial row.
    var rows: [Key: Datum] = [:]
    var searchedTables: Set<Int> = []
    var rounds: Int = 0
    var unanswered: Int = 0
    /// The client's response after the writes. Nil while the transaction reads.
    var result: Outcome?
    var refusal: Refusal?
    var mayHaveWritten: Bool = false
  }

  struct Response: Sendable, Hashable {
    /// The transaction's number in `open`.
    let call: Int64
    /// The read or write of a register; nil for a search, whose rows the transaction has already.
    let operation: Operation?
    let outcome: Outcome
  }

  /// The client of the requests that a coordinator makes for a transaction. They have the transaction's number in `open`.
  static let client: UInt32 = .max
  /// After this many rounds of reads, a transaction reads whole tables.
  static let mostRounds: Int = 8

  var open: [Int64: Open] = [:]
  /// These responses wait for the end of the input, because their read or write is still changing its state.
  var responses: [Response] = []
}

extension QuorumReplica {
  /// Answers a client, or the transaction that made the request.
  mutating func respond(to request: Request, _ outcome: Outcome, _ node: inout Node<QuorumMessage>)
  {
    guard request.id.client == CoordinatedCalls.client else {
      return node.reply(to: request.id, outcome)
    }
    calls.responses.append(
      .init(call: request.id.number, operation: request.operation, outcome: outcome))
  }

  mutating func respond(
    to requester: Pending.Requester, _ outcome: Outcome, _ node: inout Node<QuorumMessage>
  ) {
    switch requester {
    case .request(let request): respond(to: request, outcome, &node)
    case .search(let call):
      calls.responses.append(.init(call: call, operation: nil, outcome: outcome))
    }
  }

  /// Starts a call, or the final read of all tables.
  mutating func beginCall(_ request: Request, _ node: inout Node<QuorumMessage>) {
    let id = number()
    calls.open[id] = .init(
      request: Request(id: request.id, operation: node.stamped(request.operation)))
    advanceCall(id, &node)
  }

  /// Hands the responses to their transactions.
  mutating func resumeCalls(_ node: inout Node<QuorumMessage>) {
    while let response = calls.responses.popLast() {
      let id = response.call
      guard var call = calls.open.removeValue(forKey: id) else { continue }
      call.note(response)
      if call.unanswered == 0, let outcome = call.outcome(afterTimeout: strategy.outcomeOfTimeout) {
        node.reply(to: call.request.id, outcome)
        continue
      }
      calls.open[id] = call
      if call.unanswered == 0 { advanceCall(id, &node) }
    }
  }

  private mutating func advanceCall(_ id: Int64, _ node: inout Node<QuorumMessage>) {
    guard let open = calls.open[id] else { return }
    let view = QuorumView(node.store, tables.cells, showing: open.rows)
    guard let sql = view.sql else { return endCall(id, .fail(.unsupported), &node) }
    guard let call = Call(open.request.operation) else {
      if !read(sql.tables.indices.map { DataAccess(.scan, in: $0) }, for: id, &node) {
        endCall(id, .ok(.value(nil), nil), &node)
      }
      return
    }
    let (execution, number) = sql.execute(call, on: view)
    guard !read(sql.accesses(of: call, execution), for: id, &node) else { return }
    guard execution.failure == nil else { return endCall(id, .fail(.conditionFailed), &node) }
    let result = Outcome.ok(.value(.integer(Int64(number))), nil)
    guard !execution.writes.isEmpty else { return endCall(id, result, &node) }
    calls.open[id]?.result = result
    let isConditional = strategy.writesConditionally(rows: execution.writes.count)
    for write in execution.writes {
      let operation: Operation =
        isConditional
        ? .compareAndSet(write.key, expected: view.register(write.key), new: write.value)
        : .write(write.key, write.value)
      submit(request(operation, for: id), &node)
    }
  }

  /// Starts the reads of the data that a transaction has not read yet. Returns false if there is none.
  private mutating func read(
    _ accesses: [DataAccess], for id: Int64, _ node: inout Node<QuorumMessage>
  ) -> Bool {
    guard let open = calls.open[id] else { return false }
    let missing = accesses.filter {
      !open.searchedTables.contains($0.table) && $0.row.flatMap { open.rows[$0] } == nil
    }
    let searched = missing.filter { $0.row == nil || open.rounds >= CoordinatedCalls.mostRounds }
      .map(\.table).distinct
    calls.open[id]?.rounds += 1
    calls.open[id]?.searchedTables.formUnion(searched)
    for key in missing.filter({ !searched.contains($0.table) }).compactMap(\.row).distinct {
      submit(request(.read(key, .register), for: id), &node)
    }
    for search in searched.flatMap(strategy.placement.searches) {
      beginSearch(search, for: id, &node)
    }
    return !missing.isEmpty
  }

  private mutating func request(_ operation: Operation, for id: Int64) -> Request {
    calls.open[id]?.unanswered += 1
    return Request(
      id: Request.ID(number: id, client: CoordinatedCalls.client), operation: operation)
  }

  private mutating func endCall(_ id: Int64, _ outcome: Outcome, _ node: inout Node<QuorumMessage>)
  {
    if let call = calls.open.removeValue(forKey: id) { node.reply(to: call.request.id, outcome) }
  }
}

extension CoordinatedCalls.Open {
  fileprivate mutating func note(_ response: CoordinatedCalls.Response) {
    unanswered -= 1
    switch (response.outcome, response.operation) {
    case (.ok, nil): break
    case (.ok(.value(let value), _), let read?): rows[read.keys[0]] = value ?? .null
    case (.ok, _): mayHaveWritten = true
    case (.fail(let reason), _): refusal = reason == .conditionFailed ? .aborted : reason
    case (.info, _):
      mayHaveWritten = true
      refusal = .notServing
    }
  }

  /// Returns nil if the transaction goes on.
  fileprivate func outcome(afterTimeout: Outcome) -> Outcome? {
    refusal.map { mayHaveWritten ? afterTimeout : .fail($0) } ?? result
  }
}

extension DataAccess {
  /// Nil if any row of the table can matter.
  fileprivate var row: Key? {
    switch kind {
    case .read(let key), .write(let key), .changeUnique(_, let key): key
    case .scan, .checkUnique: nil
    }
  }
}
