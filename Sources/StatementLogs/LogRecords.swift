// Splits a PostgreSQL server log into messages. The format and the line prefix are detected.

import Support

/// One message of the server, with its details.
struct LogRecord {
  /// Its first line, counted from 1.
  let line: Int
  /// Identifies the connection.
  let process: String
  let level: String
  var message: String
  var detail: String = ""
  /// For an error, the statement that failed.
  var statement: String?
  var database: String?
  /// The text that has its time.
  var stamp: [UInt8] = []

  /// The date and time in `stamp`, such as `2026-12-28 19:35:50.342 +01`, without the name of a zone.
  var time: String? {
    let text = stamp.drop { $0 &- 48 > 9 }.prefix(33).prefix {
      $0 &- 48 < 10 || "-:. +".utf8.contains($0)
    }
    return text.count < 19 ? nil : String(decoding: text, as: UTF8.self)
  }
}

/// Reads the messages of a stderr log, a csvlog or a jsonlog.
struct LogRecords {
  private enum Format { case text, csv, json }

  private static let levels: [[UInt8]] = [
    "LOG", "DETAIL", "ERROR", "STATEMENT", "FATAL", "PANIC", "WARNING", "NOTICE", "HINT", "CONTEXT",
    "INFO", "DEBUG", "QUERY", "LOCATION",
  ].map { Array($0.utf8) }

  private let bytes: ByteView
  private var format: Format?
  private(set) var position: Int = 0
  private var line: Int = 1
  /// The lines that are no message of the server.
  private(set) var foreignLines: Int = 0
  /// Whether the file ends inside a message.
  private(set) var isCut: Bool = false

  init(_ bytes: ByteView) { self.bytes = bytes }

  mutating func next() throws -> LogRecord? {
    while position < bytes.count {
      let range: Range<Int> = position..<end(ofLineAt: position)
      format = format ?? format(of: range)
      let start: Int = position
      let record: LogRecord? =
        switch format {
        case .text: try text()
        case .csv: csv()
        case .json: try json(range)
        case nil: nil
        }
      if let record { return record }
      guard position == start else { continue }
      if !bytes[range].allSatisfy({ $0 <= 32 }) { foreignLines += 1 }
      advance(past: range.upperBound)
    }
    return nil
  }

  private func end(ofLineAt start: Int) -> Int {
    var end: Int = start
    while end < bytes.count, bytes[unchecked: end] != 10 { end += 1 }
    return end
  }

  private mutating func advance(past end: Int) {
    (position, line) = (min(end + 1, bytes.count), line + 1)
  }

  private func format(of range: Range<Int>) -> Format? {
    if bytes[range].starts(with: "{\"".utf8) { return .json }
    if startsCSV(at: range.lowerBound) { return .csv }
    return marker(in: range) == nil ? nil : .text
  }

  // MARK: stderr

  /// The bytes of the severity in `LOG:  `.
  private func marker(in line: Range<Int>) -> Range<Int>? {
    guard line.count > 5, bytes[line.lowerBound] != 9 else { return nil }
    for colon in line.dropLast(2)
    where bytes[unchecked: colon] == 58 && bytes[colon + 1] == 32 && bytes[colon + 2] == 32 {
      for level in Self.levels
      where colon - level.count >= line.lowerBound
        && bytes[colon - level.count..<colon].elementsEqual(level)
      { return colon - level.count..<colon }
    }
    return nil
  }

  private mutating func text() throws -> LogRecord? {
    let start: Int = position
    guard let level = marker(in: start..<end(ofLineAt: start)) else { return nil }
    let prefix: LinePrefix = LinePrefix(Array(bytes[start..<level.lowerBound]))
    var record: LogRecord = LogRecord(
      line: line, process: prefix.process ?? "", level: bytes.text(level),
      message: message(from: level.upperBound + 3))
    if prefix.process == nil, LogMessage(record.message) != nil {
      throw HistoryError(
        line: record.line, column: 1,
        message: "the line has no process ID; set log_line_prefix = '%m [%p] %q%u@%d '")
    }
    (record.database, record.stamp) = (prefix.database, prefix.bytes)
    while let next = marker(in: position..<end(ofLineAt: position)),
      case let name = bytes.text(next),
      ["DETAIL", "STATEMENT", "HINT", "CONTEXT", "QUERY", "LOCATION"].contains(name)
    {
      let text: String = message(from: next.upperBound + 3)
      if name == "DETAIL" { record.detail = text }
      if name == "STATEMENT" { record.statement = text }
    }
    // A statement without its end could run with another meaning.
    if position == bytes.count, bytes[position - 1] != 10, record.level == "LOG",
      ![";", "COMMIT", "commit"].contains(where: record.message.hasSuffix)
    {
      isCut = true
      return nil
    }
    return record
  }

  /// Reads a message with its continuation lines, each of which starts with an added tab.
  private mutating func message(from first: Int) -> String {
    var (text, start): ([UInt8], Int) = ([], first)
    while true {
      let end: Int = end(ofLineAt: start)
      text += bytes[start..<end]
      advance(past: end)
      guard position < bytes.count, bytes[position] == 9 else { break }
      text.append(10)
      start = position + 1
    }
    if text.last == 13 {
      text = text.indices.filter { !text[$0...].starts(with: [13, 10]) }.dropLast().map { text[$0] }
    }
    // With log_error_verbosity = verbose, the SQLSTATE comes first.
    let hasCode: Bool =
      text.dropFirst(5).starts(with: [58, 32]) && text.first.map { $0 &- 48 < 10 } == true
    return String(decoding: text.dropFirst(hasCode ? 7 : 0), as: UTF8.self)
  }

  // MARK: csvlog

  /// Whether a line starts with a time, its zone, and a comma before a quoted or empty field.
  private func startsCSV(at start: Int) -> Bool {
    let head = bytes[start..<min(start + 40, bytes.count)]
    guard let comma = head.firstIndex(of: 44), comma - start > 24, comma + 1 < bytes.count else {
      return false
    }
    return bytes[start + 4] == 45 && bytes[start + 19] == 46 && !head[..<comma].contains(91)
      && [34, 44].contains(bytes[comma + 1])
  }

  private mutating func csv() -> LogRecord? {
    guard startsCSV(at: position) else { return nil }
    let first: Int = line
    var (fields, isQuoted): ([[UInt8]], Bool) = ([[]], false)
    var isComplete: Bool = false
    while position < bytes.count, !isComplete {
      let byte: UInt8 = bytes[unchecked: position]
      position += 1
      if byte == 10 { line += 1 }
      if byte == 34 {
        if !isQuoted, position > 1, bytes[position - 2] == 34 {
          fields[fields.count - 1].append(34)
        }
        isQuoted.toggle()
      } else if isQuoted || byte != 44 && byte != 10 {
        fields[fields.count - 1].append(byte)
      } else if byte == 44 {
        fields.append([])
      } else {
        isComplete = true
      }
    }
    guard fields.count > 20, !isQuoted else {
      if isComplete { foreignLines += line - first } else { isCut = true }
      return nil
    }
    func field(_ index: Int) -> String? {
      fields[index].isEmpty ? nil : String(decoding: fields[index], as: UTF8.self)
    }
    return LogRecord(
      line: first, process: field(3) ?? "", level: field(11) ?? "", message: field(13) ?? "",
      detail: field(14) ?? "", statement: field(19), database: field(2), stamp: fields[0])
  }

  // MARK: jsonlog

  private mutating func json(_ range: Range<Int>) throws -> LogRecord? {
    guard !range.isEmpty, bytes[range.lowerBound] == 123 else { return nil }
    let first: Int = line
    advance(past: range.upperBound)
    let value: DataValue
    do { value = try DataValue.json(Array(bytes[range])) } catch let error as HistoryError {
      isCut = range.upperBound == bytes.count
      if isCut { return nil }
      throw HistoryError(line: first, column: error.column, message: "the line is not valid JSON")
    }
    guard let process = value["pid"]?.integer, let level = value["error_severity"]?.word else {
      foreignLines += 1
      return nil
    }
    return LogRecord(
      line: first, process: "\(process)", level: level, message: value["message"]?.word ?? "",
      detail: value["detail"]?.word ?? "", statement: value["statement"]?.word,
      database: value["dbname"]?.word, stamp: Array((value["timestamp"]?.word ?? "").utf8))
  }
}
