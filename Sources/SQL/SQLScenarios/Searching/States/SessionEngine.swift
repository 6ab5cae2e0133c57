// The engine on which the search for conflicts has open transactions. Whole transactions run on another engine, so they can use any
// state without disturbing a snapshot here.

import Relational
import Simulation

/// Answers the last event of a history. It runs no event until it needs an answer that it has not given before.
final class SessionEngine {
  /// Each kind of event sets only its own part.
  struct Answer {
    var roundTrip: RoundTrip?
    /// After a release, whether the client still has advisory locks.
    var holdsLocks: Bool = false
    var runnableCall: Int64?
    var pause: Duration = .zero
  }

  /// The result of a round trip.
  final class RoundTrip {
    let transaction: SteppedTransaction
    let reply: TrialRegion.Reply
    let draws: TrialRegion.Draws
    let log: EngineLog

    fileprivate init(_ sent: SteppedTransaction, _ call: EngineCall, on region: TrialRegion) {
      var own: SteppedTransaction = sent
      region.log.mostSteps = call.mostSteps
      (reply, draws) = region.send(&own, sequences: call.sequences)
      (transaction, log) = (own, EngineLog(region.log))
    }

    fileprivate var rowCount: Int {
      switch reply {
      case .open(_, let access), .waiting(let access): access.readRows.count + access.heldRows.count
      case .ended(let outcome): outcome.reads.count + outcome.execution.writes.count
      case .aborted: 0
      }
    }
  }

  /// The number of round trips that have really run.
  private(set) var roundTripCount: Int = 0

  private let region: TrialRegion
  private let mostAnswers: Int
  private var loaded: LoadedRows = LoadedRows()
  /// The hash of the history whose sessions the region has.
  private var present: UInt64?
  private var answers: [UInt64: Answer] = [:]
  /// Only round trips count. Each has about one small answer of another kind after it.
  private var size: Int = 0

  init(_ region: TrialRegion, mostAnswers: Int) {
    (self.region, self.mostAnswers) = (region, mostAnswers)
  }

  func answer(to history: SessionHistory) -> Answer {
    if let known = answers[history.hash] { return known }
    restore(history.earlier)
    let answer: Answer = run(lastEventOf: history)
    answers[history.hash] = answer
    size += answer.roundTrip.map { SearchEngines.size(ofAnswerWithRows: $0.rowCount) } ?? 0
    // Unlike whole transactions, round trips recur within one search, so the latest ones matter most.
    if size >= mostAnswers { (answers, size) = ([:], 0) }
    return answer
  }

  private func restore(_ history: SessionHistory?) {
    var missing: [SessionHistory] = []
    var rest: SessionHistory? = history
    while let own = rest, own.hash != present {
      missing.append(own)
      rest = own.earlier
    }
    if rest == nil { region.closeSessions() }
    for own in missing.reversed() { _ = run(lastEventOf: own) }
  }

  private func run(lastEventOf history: SessionHistory) -> Answer {
    present = history.hash
    switch history.event {
    case .roundTrip(let transaction, let call, _, _):
      loaded.load(history.rows, into: region)
      roundTripCount += 1
      return Answer(roundTrip: RoundTrip(transaction, call, on: region))
    case .release(let transaction, _):
      loaded.load(history.rows, into: region)
      region.release(transaction.call)
      return Answer(holdsLocks: region.holdsLocks(client: transaction.client))
    case .wakeUp: return Answer(runnableCall: region.nextRunnable())
    case .deadlockTimeout: return Answer(pause: region.resolveDeadlock())
    }
  }
}
