// Splits CSV (RFC 4180) into records and cells.

/// Reads the records of a CSV file one after another.
struct CSVRecords {
  struct Cell {
    /// Without quotes, and without the blanks around it.
    var bytes: [UInt8] = []
    let offset: Int

    var text: String { String(decoding: bytes, as: UTF8.self) }
  }

  private(set) var scanner: ByteScanner
  let separator: UInt8

  init(_ scanner: ByteScanner, separator: UInt8) {
    (self.scanner, self.separator) = (scanner, separator)
  }

  /// Returns the cells of the next record, or nil at the end of the file.
  mutating func next() throws -> [Cell]? {
    guard !scanner.isAtEnd else { return nil }
    scanner.release()
    var cells: [Cell] = []
    repeat { cells.append(try cell()) } while scanner.accept(separator)
    _ = scanner.accept(0x0A)
    return cells
  }

  private var isAtCellEnd: Bool {
    scanner.isAtEnd || scanner.byte == separator || scanner.byte == 0x0A
  }

  private mutating func skipBlanks() {
    while !isAtCellEnd, Self.isBlank(scanner.byte) { scanner.position += 1 }
  }

  private static func isBlank(_ byte: UInt8) -> Bool {
    byte == 0x20 || byte == 0x09 || byte == 0x0D
  }

  private mutating func cell() throws -> Cell {
    // Files that were concatenated have a byte order mark before each header.
    _ = scanner.acceptWord("\u{FEFF}")
    skipBlanks()
    var cell = Cell(offset: scanner.position)
    let quote = UInt8(ascii: "\"")
    guard scanner.accept(quote) else {
      while !isAtCellEnd { scanner.position += 1 }
      cell.bytes = Array(scanner.bytes[cell.offset..<scanner.position])
      while cell.bytes.last.map(Self.isBlank) == true { cell.bytes.removeLast() }
      return cell
    }
    while !scanner.accept(quote) || scanner.byte == quote {
      guard !scanner.isAtEnd else {
        throw scanner.fail(at: cell.offset, "this quoted cell has no closing quote")
      }
      cell.bytes.append(scanner.byte)
      scanner.position += 1
    }
    skipBlanks()
    guard isAtCellEnd else {
      throw scanner.fail("text follows the closing quote; write a quote inside a cell as \"\"")
    }
    return cell
  }
}
