// What platforms put around the messages of a PostgreSQL server. A new platform is one entry in one of the two tables.

import Support

/// Text that a platform puts before every line.
struct LineWrapper {
  /// They are removed in this order, so several can be combined. In a pattern, `#` stands for digits, `_` for spaces, and `*` for
  /// other characters, up to the next one of the pattern. Parentheses enclose the name of the stream.
  static let all: [LineWrapper] = [
    // docker compose logs, with and without colours
    LineWrapper("\u{1B}[*m(*)_| \u{1B}[0m"), LineWrapper("\u{1B}[*m(*)_|\u{1B}[0m "),
    LineWrapper("(*)_| "),
    LineWrapper("[pod/(*)] "),  // kubectl logs --prefix
    LineWrapper("#-#-#T* app[(*)]: [*] ", isSyslog: true),  // Heroku
    LineWrapper("*_# #:#:# * (*): ", isSyslog: true),  // syslog and journalctl
    LineWrapper("#-#-#T* * (*]): ", isSyslog: true),  // the same, with ISO times
    LineWrapper("#-#-#T* "),  // docker logs -t, kubectl logs --timestamps, exports of CloudWatch
    LineWrapper("stderr F "), LineWrapper("stdout F "),  // the log files of Kubernetes
    LineWrapper("stderr P ", isPartial: true), LineWrapper("stdout P ", isPartial: true),
  ]
  /// PostgreSQL numbers each message that it sends to syslog, and each piece of it.
  static let piece: LineWrapper = LineWrapper("[(#-#)] ")

  private let pattern: [UInt8]
  let isSyslog: Bool
  /// Whether the text goes on in the next line of the file.
  let isPartial: Bool

  private init(_ pattern: String, isSyslog: Bool = false, isPartial: Bool = false) {
    (self.pattern, self.isSyslog, self.isPartial) = (Array(pattern.utf8), isSyslog, isPartial)
  }

  /// Returns the rest of a line, and the part in parentheses. Returns nil if the line does not start with the pattern.
  func match(_ line: ArraySlice<UInt8>) -> (rest: ArraySlice<UInt8>, name: ArraySlice<UInt8>)? {
    var (position, name): (Int, (start: Int, end: Int)) = (
      line.startIndex, (line.startIndex, line.startIndex)
    )
    func skip(while isPart: (UInt8) -> Bool) -> Bool {
      let start: Int = position
      while position < line.endIndex, isPart(line[position]) { position += 1 }
      return position > start
    }
    for (index, symbol) in pattern.enumerated() {
      switch Unicode.Scalar(symbol) {
      case "(": name.start = position
      case ")": name.end = position
      case "#": guard skip(while: \.isDigit) else { return nil }
      case "_": guard skip(while: { $0 == 32 }) else { return nil }
      case "*":
        let next: UInt8? = pattern[(index + 1)...].first { $0 != 41 && $0 != 95 }
        guard skip(while: { $0 > 32 && $0 != next }) else { return nil }
      default:
        guard position < line.endIndex, line[position] == symbol else { return nil }
        position += 1
      }
    }
    return (line[position...], line[name.start..<name.end])
  }
}

/// A JSON object in which a platform delivers one entry of the log.
struct Envelope {
  /// A part of a message that has its own member.
  enum Field {
    /// Lines as the server writes them to stderr.
    case text
    case level, message, detail, statement, context
    case time, process, session, lineNumber, transaction, database
  }

  /// The first that fits is used.
  static let all: [Envelope] = [
    // jsonlog
    Envelope([
      .level: "error_severity", .message: "message", .detail: "detail", .statement: "statement",
      .context: "context", .time: "timestamp", .process: "pid", .session: "session_id",
      .lineNumber: "line_num", .transaction: "vxid", .database: "dbname",
    ]),
    // CloudNativePG
    Envelope(
      in: "record",
      [
        .level: "error_severity", .message: "message", .detail: "detail", .statement: "query",
        .context: "context", .time: "log_time", .process: "process_id", .session: "session_id",
        .lineNumber: "session_line_num", .transaction: "virtual_transaction_id",
        .database: "database_name",
      ]),
    // Azure Database for PostgreSQL
    Envelope(
      in: "properties",
      [
        .level: "errorLevel", .message: "message", .detail: "detail", .statement: "statement",
        .time: "timestamp", .process: "processId",
      ]),
    Envelope([.text: "LogFileData"]),  // aws rds download-db-log-file-portion
    Envelope([.text: "textPayload"]),  // Cloud SQL
    Envelope([.text: "log"]),  // Docker's log files, and Fluent Bit
    Envelope([.text: "MESSAGE"]),  // journalctl -o json
    Envelope([.text: "message"]),  // CloudWatch Logs, for RDS and Aurora
  ]
  /// The members that hold lists of entries.
  static let lists: [String] = ["events", "logEvents", "records", "entries"]

  private let container: String?
  private let members: [Field: String]

  private init(in container: String? = nil, _ members: [Field: String]) {
    (self.container, self.members) = (container, members)
  }

  /// Returns nil unless the entry has this form.
  func fields(of entry: DataValue) -> [Field: String]? {
    guard let object = container.map({ entry[$0] }) ?? entry,
      let required = members[.text] ?? members[.level], object[required]?.word != nil
    else { return nil }
    var fields: [Field: String] = [:]
    for (field, name) in members {
      fields[field] = object[name]?.word
      if let number = object[name]?.integer { fields[field] = "\(number)" }
    }
    return fields
  }
}

extension UInt8 {
  var isDigit: Bool { self &- 48 < 10 }
}
