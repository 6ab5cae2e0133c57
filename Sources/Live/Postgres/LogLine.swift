// Splits a server's log into lines and fields. A log of statements is large and this module is not optimized, so libc does the scanning.

import Foundation
import Simulation

/// A line of the log, with its continuation lines.
struct LogLine {
  /// A `log_line_prefix` that also describes sessions. Its part after the last bar is a prefix that `audit` reads.
  static let sessionPrefix: String = "%n|%p|%e|%q@%u|%x|%v|%m [%p] vxid=%v %u@%d "
  /// The user fields of the sessions that are not the program's.
  private static let toolFields: [String] = [
    "@postgres|", "@\(ApplicationDatabase.reader)|", "@[unknown]|",
  ]

  struct Session {
    /// 0 until the transaction writes.
    let transaction: UInt32
    let virtualTransaction: String
    let database: String
    /// The line without the tool's own fields.
    let original: String
  }

  /// In seconds since 1970, rounded down to a millisecond.
  let time: Double
  let process: Int32
  /// The SQLSTATE.
  let state: String
  let session: Session?
  /// Such as `ERROR` or `DETAIL`.
  let level: String
  let text: String

  /// Returns the lines after a byte offset: either those of the program's sessions, or all others.
  static func all(in server: Server, from offset: Int = 0, sessions: Bool) -> [LogLine] {
    let file = FileHandle(forReadingAtPath: server.log)
    try? file?.seek(toOffset: UInt64(offset))
    guard var data = try? file?.readToEnd() else { return [] }
    data.append(0)
    return data.withUnsafeMutableBytes { bytes in
      guard var start = bytes.bindMemory(to: CChar.self).baseAddress else { return [] }
      var lines: [LogLine] = []
      var next = start
      while let end = strchr(next, 10) {
        next = end + 1
        if next.pointee == 9 { continue }
        end.pointee = 0
        if let line = LogLine(start, isOfSession: sessions) { lines.append(line) }
        start = next
      }
      return lines
    }
  }

  /// Returns the lines of a link's workers, each of which names its subscription when it starts.
  static func ofWorkers(of link: ReplicationLink, in server: Server) -> [LogLine] {
    var workers: Set<Int32> = []
    return all(in: server, sessions: false).filter {
      if $0.level == "LOG", strstr($0.text, link.subscription) != nil { workers.insert($0.process) }
      return workers.contains($0.process)
    }
  }

  private static func isOfProgram(_ fields: UnsafeMutablePointer<CChar>) -> Bool {
    fields.pointee == 0x40 && !toolFields.contains { strncmp(fields, $0, $0.utf8.count) == 0 }
  }

  private init?(_ line: UnsafeMutablePointer<CChar>, isOfSession: Bool) {
    var rest = line
    func field(until separator: String = "|") -> UnsafeMutablePointer<CChar>? {
      guard let end = strstr(rest, separator) else { return nil }
      defer { rest = end + separator.utf8.count }
      end.pointee = 0
      return rest
    }
    guard let time = field(), let process = field(), let state = field(),
      Self.isOfProgram(rest) == isOfSession
    else { return nil }
    // pglogical's workers also have the fields of a session.
    if rest.pointee == 0x40 {
      guard field() != nil, let transaction = field(), let virtual = field(),
        case let original = String(cString: rest), field(until: "@") != nil,
        let database = field(until: ":  "), let space = strrchr(database, 0x20)
      else { return nil }
      space.pointee = 0
      level = String(cString: space + 1)
      session = Session(
        transaction: UInt32(clamping: atol(transaction)),
        virtualTransaction: String(cString: virtual), database: String(cString: database),
        original: original)
    } else {
      guard let word = field(until: ":  ") else { return nil }
      level = String(cString: word)
      session = nil
    }
    self.time = atof(time)
    self.process = atoi(process)
    self.state = String(cString: state)
    text = String(cString: rest)
  }
}
