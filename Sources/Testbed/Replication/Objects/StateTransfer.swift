// Pipelined transfer of a snapshot between two regions (after Ongaro, "Consensus: Bridging Theory and
// Practice", chapter 5, figure 5.3).
//
// The sender copies the rows as of a position in its log and sends one piece as a probe, because the receiver
// may be down. Each cumulative acknowledgement that shows progress refills a window of pieces in flight. After
// a timeout the sender probes again at the last acknowledged row.
//
// The receiver buffers pieces in memory, in any order. It installs all rows in one transaction, so a crash
// during the transfer leaves the previous state intact.

import Simulation

enum StateTransfer {
  /// Maximum number of unacknowledged pieces.
  static let window = 32

  /// Consecutive rows of a snapshot.
  struct Piece: Sendable, Hashable, Codable {
    /// Number of rows before this piece.
    let offset: Int
    /// A table's number, then a row of it.
    let rows: [Row]
    /// Number of rows in the whole snapshot.
    let total: Int
  }

  /// The sender's side.
  struct Outgoing<Place: Hashable>: Hashable {
    /// The last entry that the state holds.
    let last: Place
    private let rows: [Row]
    private let pieceSize: Int
    /// Highest row count acknowledged since the last probe.
    private var acknowledged = 0
    /// Row count of the latest acknowledgement. It is below `acknowledged` if acknowledgements were
    /// reordered or the receiver restarted.
    private var reported = 0
    /// Offset of the next piece to send.
    private var nextOffset = 0

    init(_ rows: [Row], asOf last: Place, pieceSize: Int) {
      self.rows = rows
      self.last = last
      self.pieceSize = pieceSize
    }

    /// Starts the transfer, or resumes it after a timeout. Returns the first piece that the receiver lacks.
    mutating func probe() -> Piece {
      acknowledged = reported
      nextOffset = reported
      return nextPiece()
    }

    /// Records that the receiver has the first `count` rows. Returns the pieces that now fit into the
    /// window, or nil if the acknowledgement shows no progress.
    mutating func acknowledge(_ count: Int) -> [Piece]? {
      reported = count
      guard count > acknowledged else { return nil }
      acknowledged = count
      nextOffset = max(nextOffset, count)
      let end = min(rows.count, count + window * pieceSize)
      var pieces: [Piece] = []
      while nextOffset < end { pieces.append(nextPiece()) }
      return pieces
    }

    private mutating func nextPiece() -> Piece {
      defer { nextOffset += pieceSize }
      let slice = rows.dropFirst(nextOffset).prefix(pieceSize)
      return Piece(offset: nextOffset, rows: Array(slice), total: rows.count)
    }
  }

  /// The receiver's side.
  struct Incoming<Place: Hashable>: Hashable {
    /// The last entry that the snapshot holds, or nil if no transfer is in progress.
    private(set) var last: Place?
    private var total = 0
    private var rows: [Row] = []
    /// Pieces that arrived ahead of a missing piece, by offset.
    private var early: [Int: [Row]] = [:]

    init() {}

    /// Number of rows received without a gap.
    var count: Int { rows.count }

    /// Text for `unfinished`. It changes with every new piece.
    var progress: String {
      "has \(early.values.reduce(count) { $0 + $1.count }) of \(total) snapshot rows"
    }

    /// Stores a piece of the snapshot as of `place`. Returns all rows once the snapshot is complete.
    mutating func take(_ piece: Piece, asOf place: Place) -> [Row]? {
      if last != place {
        self = Incoming()
        (last, total) = (place, piece.total)
      }
      if piece.offset >= count { early[piece.offset] = piece.rows }
      while let next = early.removeValue(forKey: count) { rows += next }
      guard count == total else { return nil }
      defer { self = Incoming() }
      return rows
    }
  }
}
