// A call of a schedule that has started and not ended.

import Histories
import Relational
import Simulation

struct OpenRequest {
  let number: Int
  let site: Int
  @Shared var progress: CallProgress
  /// Nil between its transactions.
  var transaction: SteppedTransaction?
  /// Whether its connection has kept an advisory lock after a transaction.
  var holdsLocks: Bool = false
  /// The rows that its open transaction has written or locked.
  private(set) var heldRows: [Key] = []
  /// The sequences from which its open transaction has drawn, as they were before its first value and after its last.
  private(set) var draws: (before: TrialRegion.Draws, after: TrialRegion.Draws) = ([:], [:])
  /// Whether another call has drawn between two of those values.
  private(set) var hasGapInDraws: Bool = false
  /// The content of its tables when its open transaction began.
  var firstContent: UInt64?
  /// Whether another site has committed since the last statement of its open transaction.
  var hasNews: Bool = false
  /// A hash of all that can have changed the replies of its open transaction.
  private var observed: Digest = Digest()

  init(number: Int, site: Int, progress: CallProgress) {
    self.number = number
    self.site = site
    _progress = Shared(wrappedValue: progress)
  }

  var client: Int { progress.call.caller.client }
  var searched: SearchedTransaction { progress.call.plan.transaction }
  var isWaiting: Bool { transaction?.progress == .waitingForLock }
  var hasSession: Bool { transaction != nil || holdsLocks }
  var hasSent: Bool { progress.count > 0 || transaction != nil }

  mutating func noteDraws(
    from sequences: [String], before: TrialRegion.Draws, after: TrialRegion.Draws
  ) {
    for name in sequences {
      if let last = draws.after[name] {
        hasGapInDraws = hasGapInDraws || last.count != before[name]?.count
      } else {
        draws.before[name] = before[name]
      }
      draws.after[name] = after[name]
    }
    progress.accesses.sequences += sequences
  }

  /// Notes the committed rows on which a round trip has run, and the rows and locks that it got.
  mutating func observe(_ access: StatementAccess, on state: SearchState) {
    heldRows += access.heldRows
    progress.accesses.searches += access.searches
    let tables: UInt64 =
      access.takesSnapshot ? .max : access.searchedTables & searched.scannedTables
    observed.mix(
      Int64(
        bitPattern: searched.uses.reduce(0) {
          tables & 1 << ($1 % 64) == 0 ? $0 : $0 &+ state.hashes[$1]
        }))
    observed.mix(state.draws.total)
    observed.mix(Int64(access.heldRows.count * 2 + (access.holdsMore ? 1 : 0)))
    // A row that no commit has written has the hash 0.
    for key in access.readRows {
      observed.mix(Int64(key) &+ Int64(bitPattern: state.rows[key]?.hash ?? 0))
    }
    for key in access.heldRows { observed.mix(Int64(bitPattern: state.rows[key]?.hash ?? 0)) }
  }

  /// Equal for two requests that go on in the same way, apart from their new keys.
  func hash(_ runner: CallRunner) -> UInt64 {
    var digest: Digest = observed
    let next: Call? = progress.next
    let flags: Int = (isWaiting ? 1 : 0) + (hasNews ? 2 : 0) + (progress.writes.isEmpty ? 0 : 4)
    for number in [
      next?.transaction ?? -1, progress.call.plan.luck, searched.needsClient ? client : -1, flags,
    ] {
      digest.mix(Int64(number))
    }
    for value in next?.arguments ?? [] where !runner.isNewKey(value) {
      value.eachWord { digest.mix($0) }
    }
    return digest.short.scrambled
  }
}

extension UInt64 {
  /// A value whose bits each depend on all bits of this one. Only such hashes can be added up.
  var scrambled: UInt64 {
    var random: Random = Random(seed: self)
    return random.next()
  }
}
