// A format of history files of one's own, an operation a line, in the order of their calls:
//
//     10 25 post 7        called at 10, answered at 25
//     30 42 read 7 8

import Splitbrain

/// `check --input board-log`.
public enum BoardLog: HistoryReader {
  public static let name = "board-log"

  public static func history(of bytes: [UInt8]) throws(HistoryError) -> History {
    var history = History()
    let lines = String(decoding: bytes, as: UTF8.self).split(
      omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    for (number, line) in lines.enumerated() where !line.isEmpty {
      let words = line.split(separator: " ")
      let posts = words.dropFirst(3).compactMap { Int($0) }.map { ValueID($0) }
      guard words.count == 3 + posts.count, let call = Int64(words[0]), let end = Int64(words[1]),
        words[2] == "read" || words[2] == "post" && posts.count == 1
      else {
        throw HistoryError(
          line: number + 1, column: 1,
          message: "expected two timestamps, then `post N` or `read N...`")
      }
      let isRead = words[2] == "read"
      let (value, extra) = isRead ? history.store(posts) : (posts[0], 0)
      history.append(
        Entry(
          process: Int32(number), function: isRead ? .read : .append, key: 0,
          shape: isRead ? .list : .scalar, value: value, extra: extra, call: call, return: end))
    }
    return history
  }
}
