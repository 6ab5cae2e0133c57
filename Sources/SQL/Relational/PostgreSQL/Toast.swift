// Estimates which values of a row PostgreSQL stores out of line (TOAST), after `heap_toast_insert_or_update`.
//
// A row above the threshold has its largest values compressed, and then moved out of line, until it fits. Every column is assumed
// to have the default storage, a number to take 8 bytes, and any other value the bytes of its text.

import Histories

enum Toast {
  /// TOAST_TUPLE_THRESHOLD, less the row's header.
  private static let mostBytes: Int = 2032 - 24
  private static let pointerBytes: Int = 18
  /// Shorter values stay in line.
  private static let leastExternalBytes: Int = 64

  /// Returns the columns that are out of line, in ascending order.
  static func externalColumns(of row: [Datum]) -> [Int] {
    var total: Int = row.reduce(0) { $0 + size(of: $1) }
    guard total > mostBytes else { return [] }
    var (sizes, external): ([Int], [Int]) = (row.map(size), [])
    func largestFirst() -> [Int] {
      sizes.indices.filter { sizes[$0] >= leastExternalBytes }.sorted {
        (sizes[$1], $0) < (sizes[$0], $1)
      }
    }
    func resize(_ column: Int, to size: Int) {
      total += size - sizes[column]
      sizes[column] = size
    }
    func moveOut(_ column: Int) {
      resize(column, to: pointerBytes)
      external.append(column)
    }
    for column in largestFirst() where total > mostBytes {
      // PostgreSQL stores the compressed form only if it saves a quarter.
      let compressed: Int = compressedSize(of: bytes(of: row[column]))
      if compressed * 4 <= sizes[column] * 3 { resize(column, to: compressed) }
      if sizes[column] > mostBytes { moveOut(column) }
    }
    for column in largestFirst() where total > mostBytes { moveOut(column) }
    return external.sorted()
  }

  private static func size(of value: Datum) -> Int {
    switch value {
    case .null: 0
    case .integer, .real: 8
    case .text(let text): text.utf8.count + (text.utf8.count < 127 ? 1 : 4)
    case .blob(let bytes): bytes.count + (bytes.count < 127 ? 1 : 4)
    }
  }

  private static func bytes(of value: Datum) -> [UInt8] {
    switch value {
    case .text(let text): Array(text.utf8)
    case .blob(let bytes): bytes
    default: []
    }
  }

  /// Counts the output of pglz, but tries only the latest earlier occurrence of each 4 bytes as a match.
  private static func compressedSize(of bytes: [UInt8]) -> Int {
    let (window, longestMatch, longestShortMatch, header): (Int, Int, Int, Int) = (4095, 273, 17, 8)
    var latest: [UInt32: Int] = [:]
    var (position, bits): (Int, Int) = (0, 0)
    // A larger result is out of line anyway.
    while position < bytes.count, bits / 8 <= mostBytes {
      var length: Int = 0
      let prefix: UInt32 = bytes[position...].prefix(4).reduce(0) { $0 << 8 | UInt32($1) }
      if let start = latest.updateValue(position, forKey: prefix), position - start <= window {
        while length < longestMatch, position + length < bytes.count,
          bytes[start + length] == bytes[position + length]
        {
          length += 1
        }
      }
      // Each literal or match also takes a control bit.
      bits += length < 4 ? 9 : length <= longestShortMatch ? 17 : 25
      position += length < 4 ? 1 : length
    }
    return header + bits / 8
  }
}
