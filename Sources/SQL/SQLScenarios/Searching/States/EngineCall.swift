// What the search for conflicts sends to an engine, and what the engine logs about it.

import Histories
import Relational
import SQLExecution
import Simulation

/// A transaction, with all that decides its result apart from the rows.
struct EngineCall {
  let call: Call
  let sequences: (draws: TrialRegion.Draws, offset: Int, stride: Int)
  let mostSteps: Int

  /// Returns a hash of the call, and of what it can see of the state that has its sequences.
  ///
  /// - Parameter tables: A bit for each table that it can use, modulo 64.
  func hash(on state: SearchState, tables: UInt64) -> UInt64 {
    var digest: Digest = Digest()
    digest.mix(Int64(bitPattern: state.versions(in: tables)))
    digest.mix(Int64(call.transaction))
    digest.mix(call.number)
    digest.mix(call.randomSeed)
    digest.mix(call.now ?? 0)
    digest.mix(Int64(sequences.offset))
    digest.mix(Int64(sequences.stride))
    digest.mix(Int64(mostSteps))
    for value in call.arguments { value.eachWord { digest.mix($0) } }
    return digest.short.scrambled
  }
}

/// A copy of an engine's log after a transaction or a round trip.
struct EngineLog {
  let readings: [CallLog.Reading]
  let statements: [Int]
  let evaluations: Int

  init(_ log: CallLog) {
    (readings, statements, evaluations) = (log.readings, log.statements, log.count)
  }
}
