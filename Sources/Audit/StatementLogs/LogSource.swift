// The first step of reading a log. It splits a file into entries, and takes them out of a platform's JSON or of CSV.

import Support

/// The entries of a file in any of the supported forms.
struct LogSource {
  enum Content {
    /// One line of a stderr log, perhaps with a platform's prefix.
    case line([UInt8])
    /// The start of a line that the next entry continues.
    case part([UInt8])
    case fields([Envelope.Field: String])
    /// Lines that hold no message, such as those of a cluster's operator.
    case other(LineFate)
  }

  struct Entry {
    let content: Content
    /// Its first line in the file.
    let line: Int
    /// Equal for the lines of one JSON object.
    let number: Int
  }

  static let cut: LineFate = .gap(
    "the end of the log", "the file ends inside a message; remove that message")
  static let foreign: LineFate = .gap(
    "lines that are no message of PostgreSQL",
    "they could be a part of a statement; remove them, or use the server's own log file")

  /// The columns of a csvlog.
  private static let columns: [Envelope.Field: Int] = [
    .time: 0, .database: 2, .process: 3, .session: 5, .lineNumber: 6, .transaction: 9, .level: 11,
    .message: 13, .detail: 14, .context: 18, .statement: 19,
  ]

  private let bytes: ByteView
  private(set) var position: Int = 0
  private var (line, count): (Int, Int) = (1, 0)
  /// Whether the entries are the elements of a JSON array.
  private var isInList: Bool = false
  private var hasText: Bool = false
  /// The position of `@message` in a CSV export of CloudWatch Logs Insights.
  private var messageColumn: Int?

  init(_ bytes: ByteView) { self.bytes = bytes }

  /// Returns the next entries, or nil at the end.
  mutating func next() throws -> [Entry]? {
    guard position < bytes.count else { return nil }
    let first: Int = line
    count += 1
    if !hasText, let contents = try insightsRow() ?? json() ?? csv() {
      return contents.map { Entry(content: $0.content, line: $0.line ?? first, number: count) }
    }
    var end: Int = position
    while end < bytes.count, bytes[unchecked: end] != 10 { end += 1 }
    var text: [UInt8] = Array(bytes[position..<end])
    if text.last == 13 { text.removeLast() }
    (position, line) = (min(end + 1, bytes.count), line + 1)
    hasText = hasText || LogRecords.marker(in: text[...]) != nil && !text.contains(34)
    // A statement without its end could run with another meaning.
    let isWhole: Bool =
      end < bytes.count
      || [";", "COMMIT", "commit"].contains { text.suffix($0.count).elementsEqual($0.utf8) }
    return [Entry(content: isWhole ? .line(text) : .other(Self.cut), line: first, number: count)]
  }

  private typealias Found = (content: Content, line: Int?)

  private mutating func advance(to end: Int) {
    (line, position) = (line + bytes[position..<end].count { $0 == 10 }, end)
  }

  private func skippingSpace(from start: Int) -> Int {
    var end: Int = start
    while end < bytes.count, bytes[unchecked: end] <= 32 { end += 1 }
    return end
  }

  // MARK: JSON

  /// Reads one object, or the text that opens or closes a list of them.
  private mutating func json() throws -> [Found]? {
    let start: Int = skippingSpace(from: position)
    guard start < bytes.count, start == position || isInList || count == 1 else { return nil }
    let next: UInt8? = bytes[skippingSpace(from: start + 1)..<bytes.count].first
    let opensList: Bool = bytes[start] == 91 && (next == 123 || next == 93)
    if opensList || isInList && (bytes[start] == 44 || bytes[start] == 93) {
      isInList = bytes[start] != 93
      advance(to: skippingSpace(from: start + 1))
      return []
    }
    guard bytes[start] == 123, next == 34 else { return nil }
    advance(to: start)
    let first: Int = line
    guard let end = endOfObject(at: start) else {
      advance(to: bytes.count)
      return [(.other(Self.cut), first)]
    }
    let text: [UInt8] = Array(bytes[start..<end])
    advance(to: skippingSpace(from: end))
    do {
      let object: DataValue = try DataValue.json(text)
      guard let list = Envelope.lists.lazy.compactMap({ object[$0]?.elements }).first else {
        // A download is a whole file in one string, whose own lines are counted.
        let isFile = object["LogFileData"] != nil
        return Self.contents(of: object).enumerated().map { ($1, isFile ? first + $0 : first) }
      }
      var (offset, line): (Int, Int) = (0, first)
      return list.flatMap { entry -> [Found] in
        (line, offset) = (line + text[offset..<entry.offset].count { $0 == 10 }, entry.offset)
        return Self.contents(of: entry).map { ($0, line) }
      }
    } catch let error as HistoryError {
      throw HistoryError(
        line: first + error.line - 1, column: error.column, message: "this is not valid JSON")
    }
  }

  /// A string ends at the end of its line at the latest, so that a damaged line cannot swallow the next ones.
  private func endOfObject(at start: Int) -> Int? {
    var (index, depth, isQuoted): (Int, Int, Bool) = (start, 0, false)
    while index < bytes.count {
      switch Unicode.Scalar(bytes[unchecked: index]) {
      case "\\": index += 1
      case "\"": isQuoted.toggle()
      case "\n" where isQuoted || bytes[index + 1..<bytes.count].first == 123: return index
      case "{" where !isQuoted: depth += 1
      case "}" where !isQuoted:
        depth -= 1
        if depth == 0 { return index + 1 }
      default: break
      }
      index += 1
    }
    return nil
  }

  private static func contents(of entry: DataValue) -> [Content] {
    guard let fields = Envelope.all.lazy.compactMap({ $0.fields(of: entry) }).first else {
      // CloudNativePG's instance manager writes to the same stream.
      let isOfOperator: Bool = entry["logging_pod"] != nil && entry["record"] == nil
      return [.other(isOfOperator ? .irrelevant("messages of the cluster's operator") : foreign)]
    }
    guard let text = fields[.text] else { return [.fields(fields)] }
    // Docker cuts a line after 16 KiB, and keeps the line break only in its last part.
    if entry["stream"] != nil, text.utf8.last != 10, (16384...16390).contains(text.utf8.count) {
      return [.part(Array(text.utf8))]
    }
    return lines(of: text)
  }

  private static func lines(of text: String) -> [Content] {
    text.utf8.dropLast(text.utf8.last == 10 ? 1 : 0)
      .split(separator: 10, omittingEmptySubsequences: false).map { .line(Array($0)) }
  }

  // MARK: CSV

  /// Reads the header or a row of an export of CloudWatch Logs Insights.
  private mutating func insightsRow() -> [Found]? {
    guard
      messageColumn != nil
        || count == 1 && bytes[0..<min(5, bytes.count)].contains(UInt8(ascii: "@"))
    else { return nil }
    let record = CSVRecords.verbatimRecord(in: bytes, at: position)
    guard let column = messageColumn else {
      messageColumn = record?.cells.firstIndex { $0?.hasSuffix("@message") == true }
      guard let record, messageColumn != nil else { return nil }
      advance(to: record.end)
      return []
    }
    advance(to: record?.end ?? bytes.count)
    guard let cells = record?.cells else { return [(.other(Self.cut), nil)] }
    guard column < cells.count || cells == [nil] else { return [(.other(Self.foreign), nil)] }
    return Self.lines(of: cells[min(column, cells.count - 1)] ?? "").map { ($0, nil) }
  }

  /// Reads a row that starts with a time, its zone, and a comma before a quoted or empty field.
  private mutating func csv() -> [Found]? {
    let head = bytes[position..<min(position + 40, bytes.count)]
    guard let comma = head.firstIndex(of: 44), comma - position > 24, comma + 1 < bytes.count,
      bytes[position + 4] == 45, bytes[position + 19] == 46, !head[..<comma].contains(91),
      [34, 44].contains(bytes[comma + 1])
    else { return nil }
    let record = CSVRecords.verbatimRecord(in: bytes, at: position)
    advance(to: record?.end ?? bytes.count)
    guard let values = record?.cells, values.count > 20 else {
      return [(.other(position == bytes.count ? Self.cut : Self.foreign), nil)]
    }
    return [(.fields(Self.columns.compactMapValues { values[$0] }), nil)]
  }
}
