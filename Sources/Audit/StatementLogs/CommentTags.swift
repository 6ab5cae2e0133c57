// Reads the keys and values in a statement's comments.
//
//   sqlcommenter   /*route='%2Fit\'s%2F*',framework='flask'*/
//   Rails          /*controller:orders,action:create*/
//   sqlc           -- name: AddOrder :exec
//
// A quoted value ends at its closing quote, and a backslash escapes a quote inside it. Any other
// value is one word. The text from a value to the next comma, star or line break is ignored.

/// The tags of some comments. Of two with the same key, the later one counts.
struct CommentTags {
  private static let quote: UInt8 = UInt8(ascii: "'")

  /// The values as they are written, without the quotes around them. The keys are in lower case.
  private(set) var written: [String: Substring] = [:]
  private var rest: ArraySlice<UInt8>

  init(_ comments: [UInt8]) {
    rest = comments[...]
    while !rest.isEmpty {
      let head: ArraySlice<UInt8> = take { !Self.separatesTags($0) && !Self.endsKey($0) }
      guard let sign = rest.popFirst(), Self.endsKey(sign) else { continue }
      _ = take { $0 == UInt8(ascii: " ") }
      let value: ArraySlice<UInt8> = takeQuotedValue() ?? takeWord()
      _ = take { !Self.separatesTags($0) }
      guard let key = head.split(separator: UInt8(ascii: " ")).last, !value.isEmpty else {
        continue
      }
      written[String(decoding: key, as: UTF8.self).lowercased()] = Substring(
        decoding: value, as: UTF8.self)
    }
  }

  /// sqlcommenter writes its values as in a URL, and doubles the percent signs for some drivers.
  static func decoded(_ value: Substring) -> String {
    let unescaped: Substring = value.replacing("\\'", with: "'")
    let parts: [Substring] = unescaped.split(separator: "%", omittingEmptySubsequences: false)
    let bytes: [UInt8] = parts.dropFirst().flatMap { part -> [UInt8] in
      UInt8(part.prefix(2), radix: 16).map { [max($0, 32)] + part.dropFirst(2).utf8 }
        ?? Array(part.utf8)
    }
    return parts[0] + String(decoding: bytes, as: UTF8.self)
  }

  private static func separatesTags(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: ",") || byte == UInt8(ascii: "*") || byte == UInt8(ascii: "\n")
  }

  private static func endsKey(_ byte: UInt8) -> Bool {
    byte == UInt8(ascii: "=") || byte == UInt8(ascii: ":")
  }

  private mutating func take(while isTaken: (UInt8) -> Bool) -> ArraySlice<UInt8> {
    let taken: ArraySlice<UInt8> = rest.prefix(while: isTaken)
    rest = rest[taken.endIndex...]
    return taken
  }

  /// Whether a line or a block comment ends at a position.
  private func endsComment(at index: Int) -> Bool {
    rest[index] == UInt8(ascii: "\n")
      || rest[index] == UInt8(ascii: "*") && rest[index...].dropFirst().first == UInt8(ascii: "/")
  }

  /// Returns nil unless a quote opens here, and closes in the same comment and line.
  private mutating func takeQuotedValue() -> ArraySlice<UInt8>? {
    guard rest.first == Self.quote else { return nil }
    for index in rest.indices.dropFirst() {
      if endsComment(at: index) { break }
      guard rest[index] == Self.quote, rest[index - 1] != UInt8(ascii: "\\") else { continue }
      let value: ArraySlice<UInt8> = rest[(rest.startIndex + 1)..<index]
      rest = rest[(index + 1)...]
      return value
    }
    return nil
  }

  private mutating func takeWord() -> ArraySlice<UInt8> {
    _ = take { $0 == Self.quote }
    let end: Int? = rest.indices.first { endsComment(at: $0) || " ,".utf8.contains(rest[$0]) }
    let word: ArraySlice<UInt8> = rest[..<(end ?? rest.endIndex)]
    rest = rest[word.endIndex...]
    return word
  }
}
