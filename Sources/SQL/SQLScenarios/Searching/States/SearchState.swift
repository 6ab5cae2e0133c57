// A state of the user's tables in the search for conflicts. It holds only the rows that differ from
// the initial data, so its size does not depend on that data.

import Histories
import Relational
import Simulation

/// One version of a row. States share their versions.
final class RowVersion {
  let image: RowImage
  let packed: Datum
  /// The hash of this version, less that of the row's initial version.
  let hash: UInt64
  /// The same with its new keys, which `hash` leaves out.
  let exactHash: UInt64
  /// Also tells two writes of the same values apart.
  let hashWithWriter: UInt64

  init(_ image: RowImage, at key: Key, hash: UInt64) {
    self.image = image
    packed = image.packed
    self.hash = hash
    let withKey: UInt64 = (hash &+ UInt64(truncatingIfNeeded: key)).scrambled
    exactHash = hash == 0 ? 0 : withKey
    hashWithWriter = (withKey &+ UInt64(bitPattern: image.writer)).scrambled
  }
}

/// The rows, the responses and the sequences after some calls.
final class SearchState {
  /// The steps that led to a state, the last one first.
  final class Path {
    enum Step {
      case call(TrialCall, CallTrace, writes: [Move.Write])
      case jump(Jump)
    }

    let step: Step
    let earlier: Path?

    init(_ step: Step, after earlier: Path?) { (self.step, self.earlier) = (step, earlier) }
  }

  private(set) var rows: [Key: RowVersion] = [:]
  /// For each table, the sum of its rows' hashes.
  private(set) var hashes: [UInt64]
  private var exactHashes: [UInt64]
  /// Only those that a rule reads.
  private(set) var responses: [(response: ResponseTables.Response, hash: UInt64)] = []
  /// Equal for states that differ only in the new keys that their calls have used.
  private(set) var fingerprint: UInt64 = 0
  var draws: TrialRegion.Draws = [:] { didSet { drawsHash = nil } }
  private var drawsHash: UInt64?
  /// Nil for the states of a schedule.
  var path: Path?
  /// Whether `path` leads to it from the initial data.
  var isSerial: Bool = true
  /// The last jump on the way to it.
  var jump: Jump?
  /// The time that its calls have waited.
  private(set) var waited: Duration = .zero
  /// The time that requests have paused. A replay simulates it.
  var paused: Duration = .zero
  /// The states between the transactions that have led to it from the last whole call.
  var passing: [SearchState] = []
  /// At least the number of calls that it has seen.
  var length: Int = 0
  /// The moves of each caller, once they are known.
  var moves: [Caller: [Move]] = [:]

  init(tables: Int) {
    hashes = Array(repeating: 0, count: tables)
    exactHashes = hashes
  }

  /// A copy without the path and the moves.
  init(like other: SearchState) {
    (rows, hashes, exactHashes, responses) = (
      other.rows, other.hashes, other.exactHashes, other.responses
    )
    (fingerprint, draws, length) = (other.fingerprint, other.draws, other.length)
    (isSerial, jump, waited, paused) = (false, other.jump, other.waited, other.paused)
    drawsHash = other.drawsHash
  }

  /// A copy with the tables of another state, as a standby has them.
  convenience init(like other: SearchState, withRowsOf source: SearchState) {
    self.init(like: other)
    fingerprint = fingerprint &- hashes.reduce(0, &+) &+ source.hashes.reduce(0, &+)
    (rows, hashes, exactHashes) = (source.rows, source.hashes, source.exactHashes)
  }

  /// A copy that follows another by one step.
  convenience init(after other: SearchState, by step: Path.Step) {
    self.init(like: other)
    (path, isSerial) = (Path(step, after: other.path), other.isSerial)
  }

  var steps: [Path.Step] {
    path.map { sequence(first: $0, next: \.earlier).map(\.step).reversed() } ?? []
  }

  var calls: [TrialCall] {
    steps.compactMap { if case .call(let call, _, _) = $0 { call } else { nil } }
  }

  /// The time that SQL has seen last, in nanoseconds. Calls follow each other closely, unless they wait.
  var time: Int64 { (waited + paused).nanoseconds + 1_000_000_000 + Int64(length) * 1_000_000 }

  /// Returns a hash of some tables and of the sequences. A transaction on those tables can see nothing else, apart from the time.
  func content(of tables: Set<Int>) -> UInt64 { hashOfDraws &+ rowContent(of: tables) }

  /// The same, but it also tells equal rows of different writers apart.
  ///
  /// - Parameter tables: A bit for each, modulo 64.
  func versions(in tables: UInt64) -> UInt64 {
    rows.values.reduce(hashOfDraws) {
      tables & 1 << ($1.image.table % 64) == 0 ? $0 : $0 &+ $1.hashWithWriter
    }
  }

  private var hashOfDraws: UInt64 {
    let hash: UInt64 =
      drawsHash
      ?? draws.reduce(0) { sum, sequence in
        var digest: Digest = Digest()
        Datum.text(sequence.key).eachWord { digest.mix($0) }
        digest.mix(sequence.value.start &+ sequence.value.count)
        return sum &+ digest.short.scrambled
      }
    drawsHash = hash
    return hash
  }

  func rowContent(of tables: Set<Int>) -> UInt64 { tables.reduce(0) { $0 &+ exactHashes[$1] } }

  func wait(until total: Duration) {
    // The clock would overflow after 292 years.
    let bounded: Duration = min(total, Duration.longest * 200)
    fingerprint &+= UInt64(truncatingIfNeeded: (bounded - waited).nanoseconds)
    waited = bounded
  }

  func set(_ key: Key, to version: RowVersion) {
    // The initial version of a row has the hash 0.
    let old: RowVersion? = rows.updateValue(version, forKey: key)
    let change: UInt64 = version.hash &- (old?.hash ?? 0)
    exactHashes[version.image.table] &+= version.exactHash &- (old?.exactHash ?? 0)
    hashes[version.image.table] &+= change
    fingerprint &+= change
  }

  /// Removes the responses that came after an earlier state.
  func removeResponses(since earlier: SearchState) {
    while responses.count > earlier.responses.count { fingerprint &-= responses.removeLast().hash }
  }

  func add(_ response: ResponseTables.Response, hash: UInt64) {
    responses.append((response, hash))
    fingerprint &+= hash
  }
}

extension TrialRegion.Draws {
  /// The number of values that all sequences have issued.
  var total: Int64 { values.reduce(0) { $0 &+ $1.count } }

  /// Returns the sequences that have changed since an earlier state.
  func advanced(since earlier: TrialRegion.Draws) -> [String] {
    // Two copies of one dictionary have the same order, and need no hashing.
    guard !elementsEqual(earlier, by: { $0.value == $1.value && $0.key == $1.key }) else {
      return []
    }
    return compactMap { name, own in earlier[name].map { $0 == own } == true ? nil : name }
  }
}
