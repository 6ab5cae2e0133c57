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

  init(_ image: RowImage, hash: UInt64) {
    self.image = image
    packed = image.packed
    self.hash = hash
  }
}

/// A call of the search.
struct TrialCall {
  /// The position of each argument among its parameter's values.
  let positions: [Int]
  let call: Call
  let client: Int
  /// Nil unless `homes` routes it.
  let home: Region.ID?

  var transaction: Int { call.transaction }
}

/// A call that committed, with its effect.
struct Move {
  struct Write {
    let key: Key
    let before: RowImage
    let after: RowVersion
  }

  let call: TrialCall
  let writes: [Write]
  let next: SearchState

  var changesRows: Bool { writes.contains { $0.before.values != $0.after.image.values } }
}

/// The rows, the responses and the sequences after some calls.
final class SearchState {
  /// The calls that led to a state, the last one first.
  final class Path {
    let call: TrialCall
    let earlier: Path?

    init(_ call: TrialCall, after earlier: Path?) {
      self.call = call
      self.earlier = earlier
    }
  }

  private(set) var rows: [Key: RowVersion] = [:]
  /// For each table, the sum of its rows' hashes.
  private(set) var hashes: [UInt64]
  /// Only those that a rule reads.
  private(set) var responses: [(response: ResponseTables.Response, hash: UInt64)] = []
  /// Equal for states that differ only in the new keys that their calls have used.
  private(set) var fingerprint: UInt64 = 0
  var draws: TrialRegion.Draws = [:]
  /// It starts again after a merge.
  var path: Path?
  /// The number of calls that it has seen.
  var length: Int = 0
  /// The moves of each caller, once they are known.
  var moves: [Caller: [Move]] = [:]

  init(tables: Int) { hashes = Array(repeating: 0, count: tables) }

  /// A copy without the path and the moves.
  init(like other: SearchState) {
    (rows, hashes, responses) = (other.rows, other.hashes, other.responses)
    (fingerprint, draws, length) = (other.fingerprint, other.draws, other.length)
  }

  var calls: [TrialCall] {
    path.map { sequence(first: $0, next: \.earlier).map(\.call).reversed() } ?? []
  }

  func set(_ key: Key, to version: RowVersion) {
    let change: UInt64 = version.hash &- (rows.updateValue(version, forKey: key)?.hash ?? 0)
    hashes[version.image.table] &+= change
    fingerprint &+= change
  }

  func add(_ response: ResponseTables.Response, hash: UInt64) {
    responses.append((response, hash))
    fingerprint &+= hash
  }
}

/// Who makes a call.
struct Caller: Hashable {
  /// Calls of different sides get different new keys.
  let side: Int
  let client: Int
  /// The offset of its values in each sequence.
  let sequenceOffset: Int
}

/// The rows that a database holds, so that a jump to another state loads only the difference.
struct LoadedRows {
  private var versions: [Key: RowVersion] = [:]
  private(set) var registers: [Key: Datum] = [:]

  /// Returns the keys of the rows that change.
  mutating func jump(to state: SearchState) -> [Key] {
    var keys: [Key] = []
    for (key, version) in state.rows where versions[key] !== version {
      keys.append(key)
      registers[key] = version.packed
    }
    if registers.count > state.rows.count {
      for key in versions.keys where state.rows[key] == nil {
        keys.append(key)
        registers[key] = nil
      }
    }
    versions = state.rows
    return keys.sorted()
  }
}
