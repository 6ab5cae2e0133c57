// A scenario's script gives each client a list of turns, and each turn starts one request. `ClientScript` holds the turns that
// the clients of a SQL workload have not taken yet.

import Simulation
import Workloads

struct ClientScript: Sendable {
  /// The position of a transaction, and the script's call of it. The call is nil if the script has the SQL itself.
  typealias Turn = (transaction: Int, call: NamedCall?)

  /// The remaining turns of each client. In a turn that is nil, the client draws a random transaction.
  private var turns: [Int: ArraySlice<Turn?>] = [:]
  /// The time of each round trip, for the transactions that the script spreads over several steps.
  var stepTimes: [Int: [Duration]] = [:]

  mutating func append(_ turn: Turn?, for client: Int) { turns[client, default: []].append(turn) }

  mutating func removeAllTurns() { turns = [:] }

  /// Removes and returns a client's next turn. Returns nil if the client should draw a random transaction.
  mutating func takeTurn(of client: Int) -> Turn? {
    guard !turns.isEmpty, let turn = turns[client]?.popFirst() else { return nil }
    return turn
  }

  /// Returns the earliest time of each round trip of a call, or an empty list if the script sets no times.
  func times(of transaction: SQLTransaction, for call: PendingCall) -> [Duration] {
    let pauses: [NamedCall.Pause] = (call.scripted?.pauses ?? []).filter {
      $0.applies(afterTransactions: call.earlierTransactions)
    }
    guard let lastPause = pauses.map(\.statements).max() else {
      return stepTimes[call.transaction, default: []]
    }
    let statementCount: Int = max(lastPause, transaction.splits)
    // BEGIN and COMMIT add two round trips to those of the statements.
    let roundTrips: Range<Int> = 0..<statementCount + 2
    // Only the round trips after a pause must wait.
    return roundTrips.map { index in
      pauses.filter { index > $0.statements }.map(\.until).max() ?? .zero
    }
  }
}
