// A workload of one's own: boards to which people post, and which they read again to see their post.

import Splitbrain

/// `kind: boards`.
public struct BoardWorkload: Workload {
  public static let name = "boards"
  public static let summary = "each client posts to a board, then reads the board"
  public static let guarantees: [Guarantee] = [.list, .noRollback, .converged]

  private var boards: KeyChooser
  private var lastPost: Int64 = 0
  /// The board to which each client has posted, until he has read it.
  private var posted: [Int: Key] = [:]

  public init(_ options: inout Options) { boards = KeyChooser(&options, default: 2) }

  public var facts: Facts { Facts() }

  public var needs: [(name: String, operation: Operation)] { [("append", .append(0, 1))] }

  public mutating func next(
    for client: Int, _ supports: (Operation) -> Bool, _ random: inout Random
  ) -> Intent {
    if let board = posted.removeValue(forKey: client) { return read(board) }
    let board = boards.drawToChange(&random)
    posted[client] = board
    lastPost += 1
    return Intent(
      function: .append, key: board, value: .integer(lastPost),
      procedure: Procedure(.single(.append(board, .integer(lastPost)))))
  }

  public func finalReads(_ supports: (Operation) -> Bool) -> [Intent] {
    boards.worthReading.map(read)
  }

  private func read(_ board: Key) -> Intent {
    Intent(function: .read, key: board, procedure: Procedure(.single(.read(board, .list))))
  }
}
