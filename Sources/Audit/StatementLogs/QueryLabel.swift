// The name that a framework gives a query in a comment.

import SQLSyntax

/// Reads the comments of sqlc, sqlcommenter and Rails.
enum QueryLabel {
  /// Each list of keys gives a name if the comment has them all. The first that does is used.
  private static let forms: [[Substring]] = [
    ["controller", "action"], ["job"], ["route"], ["controller"], ["action"], ["name"],
  ]

  /// - Parameter tokens: The tokens of the text. Its comments are before the first or after the last.
  static func find(in source: [UInt8], around tokens: [Lexeme]) -> String? {
    guard let first = tokens.first, let last = tokens.last(where: { $0.kind != .terminator }) else {
      return nil
    }
    let comments: [UInt8] = source[..<first.offset] + [10] + source[last.range.upperBound...]
    guard comments.count > 8 else { return nil }
    var values: [Substring: String] = [:]
    for pair in String(decoding: comments, as: UTF8.self).split(whereSeparator: {
      ",*\n".contains($0)
    }) {
      guard let sign = pair.firstIndex(where: { $0 == "=" || $0 == ":" }),
        let key = pair[..<sign].split(separator: " ").last,
        let value = pair[sign...].dropFirst().split(whereSeparator: { " '".contains($0) }).first
      else { continue }
      values[key] = decoded(value)
    }
    return forms.first { $0.allSatisfy(values.keys.contains) }.map {
      String($0.compactMap { values[$0] }.joined(separator: "#").prefix(60))
    }
  }

  /// sqlcommenter writes its values as in a URL, and doubles the percent signs for some drivers.
  private static func decoded(_ value: Substring) -> String {
    let parts: [Substring] = value.split(separator: "%", omittingEmptySubsequences: false)
    let bytes: [UInt8] = parts.dropFirst().flatMap { part -> [UInt8] in
      UInt8(part.prefix(2), radix: 16).map { [max($0, 32)] + part.dropFirst(2).utf8 }
        ?? Array(part.utf8)
    }
    return parts[0] + String(decoding: bytes, as: UTF8.self)
  }
}
