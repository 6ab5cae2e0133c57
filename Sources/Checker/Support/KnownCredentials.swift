// Reports must not print the passwords and tokens in a scenario's data. A query can copy such a value into a column with a
// harmless name, so `KnownCredentials` recognizes a credential by its value.

/// The texts in the credential columns of the initial rows.
package struct KnownCredentials: Sendable, Hashable {
  /// The minimum length of a credential in bytes. A shorter text could be an ordinary word.
  private static let minLength: Int = 6
  /// The number of hash digits in a reference, which is enough to distinguish all credentials.
  private static let referenceDigits: Int = 12

  /// The credentials as SQL string literals, without the enclosing quotes.
  private let texts: Set<ArraySlice<UInt8>>
  /// The distinct lengths of `texts`.
  private let lengths: Set<Int>

  package init(_ values: [String] = []) {
    let long: [String] = values.filter { $0.utf8.count >= Self.minLength }
    texts = Set(long.map { Self.contents(of: Self.literal($0)) })
    lengths = Set(texts.map(\.count))
  }

  private static func literal(_ text: String) -> String {
    let hasQuote: Bool = text.utf8.contains(UInt8(ascii: "'"))
    return "'\(hasQuote ? text.replacing("'", with: "''") : text)'"
  }

  private static func contents(of literal: String) -> ArraySlice<UInt8> {
    Array(literal.utf8).dropFirst().dropLast()
  }

  /// Whether a SQL literal contains a credential.
  private func hasCredential(in literal: String) -> Bool {
    let isString: Bool = literal.utf8.first == UInt8(ascii: "'")
    guard isString, !texts.isEmpty else { return false }
    let bytes: ArraySlice<UInt8> = Self.contents(of: literal)
    return lengths.contains { length in
      let starts: Range<Int> = bytes.indices.dropLast(length - 1)
      return starts.contains { texts.contains(bytes[$0..<$0 + length]) }
    }
  }

  /// Returns a SQL literal for a report. It is masked if it contains a credential, or if `name` is a name such as `password`.
  package func shown(_ literal: String, named name: String, digits: Int = 4) -> String {
    if hasCredential(in: literal) { return Credentials.placeholder(for: literal, digits: digits) }
    return Credentials.shown(literal, named: name, digits: digits)
  }

  /// Returns a row of literals with its credentials masked. Values beyond `columns` have no name.
  package func shown(_ row: [String], columns: [String]) -> [String] {
    row.indices.map { shown(row[$0], named: $0 < columns.count ? columns[$0] : "") }
  }

  /// Returns the placeholder that stands for a text in a printed script, or nil if the text is not a credential.
  package func reference(to text: String) -> String? {
    guard !texts.isEmpty else { return nil }
    let literal: String = Self.literal(text)
    guard texts.contains(Self.contents(of: literal)) else { return nil }
    return Credentials.placeholder(for: literal, digits: Self.referenceDigits)
  }

  /// Returns the credential that a reference stands for, or nil if there is none.
  package func text(of reference: String) -> String? {
    guard reference.hasPrefix("<secret ") else { return nil }
    let values: [String] = texts.map {
      String(decoding: $0, as: UTF8.self).replacing("''", with: "'")
    }
    return values.first { self.reference(to: $0) == reference }
  }
}
