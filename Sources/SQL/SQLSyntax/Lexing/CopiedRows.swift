// Decodes the rows of `COPY`, in its text format or as CSV.

extension Syntax {
  /// The dialect of a CSV text. The defaults are PostgreSQL's.
  package struct CSVFormat: Sendable {
    var delimiter: UInt8 = UInt8(ascii: ",")
    var quote: UInt8 = UInt8(ascii: "\"")
    /// Nil if a quote is escaped by a second quote.
    var escape: UInt8?
    /// The unquoted text that stands for NULL.
    var null: String = ""
  }

  /// The lines that follow `COPY ... FROM stdin`. They are decoded only when they are read.
  package struct CopiedRows: Sendable {
    package enum Header: Sendable {
      case absent, ignored
      /// The first row must name the target columns in their order.
      case match
      /// The first row selects the target columns. PostgreSQL has no such option. Scenarios that release 0.6.0 saved use it.
      case names
    }

    let lines: Lexer
    /// Nil for the text format.
    var csv: CSVFormat?
    package internal(set) var header: Header = .absent

    package var isEmpty: Bool { lines.position == lines.end }

    /// Returns the names in the header and its first byte, or nil if there is no header.
    package func headerRow() throws -> (names: [String], offset: Int)? {
      var lexer = lines
      guard header != .absent, let fields = try row(&lexer) else { return nil }
      let names = fields.map { $0 ?? "" }.map { name in
        header == .names
          ? String(name.drop { $0 == " " }.reversed().drop { $0 == " " }.reversed()) : name
      }
      return (names, lines.position)
    }

    /// Calls `body` with the fields and the first byte of each row after the header. Nil stands for NULL.
    package func each(_ body: ([String?], Int) throws -> Void) throws {
      var lexer = lines
      let columns = try header == .absent ? 0 : row(&lexer)?.count ?? 0
      while case let start = lexer.position, let fields = try row(&lexer) {
        // PostgreSQL refuses a blank line, but a file that people edit may have some.
        if header == .names, columns > 1, fields == [nil] { continue }
        try body(fields, start)
      }
    }

    private func row(_ lexer: inout Lexer) throws -> [String?]? {
      guard lexer.position < lexer.end else { return nil }
      if let csv { return try lexer.csvFields(csv) }
      guard let line = lexer.line() else { return nil }
      return try lexer.copyFields(of: line)
    }
  }
}

extension Lexer {
  /// Reads one row, which can span lines. As in PostgreSQL, quotes can open and close anywhere in a field.
  fileprivate mutating func csvFields(_ format: Syntax.CSVFormat) throws -> [String?] {
    var (fields, contents): ([String?], [UInt8]) = ([], [])
    var openQuote: Int?
    var (start, wasQuoted): (Int, Bool) = (position, false)
    while true {
      let byte: UInt8? = position < end ? bytes[position] : nil
      let next: UInt8? = position + 1 < end ? bytes[position + 1] : nil
      position = min(end, position + 1)
      if let quote = openQuote {
        guard let byte else { throw SQLFailure("this quote is not closed", at: quote) }
        if let next, byte == format.escape ?? format.quote, next == format.quote || next == byte {
          contents.append(next)
          position += 1
        } else if byte == format.quote {
          openQuote = nil
        } else {
          contents.append(byte)
        }
      } else if byte == format.quote {
        (openQuote, wasQuoted) = (position - 1, true)
      } else if let byte, byte != format.delimiter, byte != 10 {
        if byte != 13 || next != 10 { contents.append(byte) }
      } else {
        guard let text = Self.validText(contents) else {
          throw SQLFailure(Self.invalidText, at: start)
        }
        fields.append(!wasQuoted && text == format.null ? nil : text)
        guard byte == format.delimiter else { return fields }
        (contents, start, wasQuoted) = ([], position, false)
      }
    }
  }
}
