// A value of a history file, EDN or JSON, where it is more than an integer: what the readers of both
// notations make, so that everything behind them knows one kind of value. Other files in JSON are read
// with it too.

/// A value and where it begins.
@usableFromInline package struct DataValue {
  @usableFromInline package enum Kind {
    case null
    case boolean(Bool)
    case integer(Int64)
    /// A number with a fraction or exponent, as written.
    case decimal(String)
    case string(String)
    /// Without its colon.
    case keyword(String)
    case symbol(String)
    /// A vector, list or array.
    case vector([DataValue])
    case set([DataValue])
    case map([(key: DataValue, value: DataValue)])
  }

  @usableFromInline package var kind: Kind
  @usableFromInline package var offset: Int

  @inlinable package init(kind: Kind, offset: Int) { (self.kind, self.offset) = (kind, offset) }

  @inlinable package var integer: Int64? {
    if case .integer(let value) = kind { value } else { nil }
  }

  @inlinable package var isNull: Bool { if case .null = kind { true } else { false } }

  package var boolean: Bool? { if case .boolean(let value) = kind { value } else { nil } }

  /// A name: a keyword, a symbol or a string.
  package var word: String? {
    switch kind {
    case .keyword(let word), .symbol(let word), .string(let word): word
    default: nil
    }
  }

  /// The elements of a vector or list.
  package var elements: [DataValue]? {
    if case .vector(let elements) = kind { elements } else { nil }
  }

  /// The elements of a vector, list or set.
  package var members: [DataValue]? {
    switch kind {
    case .vector(let elements), .set(let elements): elements
    default: nil
    }
  }

  /// What a map has under a name.
  package subscript(name: String) -> DataValue? {
    guard case .map(let pairs) = kind else { return nil }
    return pairs.first { $0.key.word == name }?.value
  }

  /// Whether it holds other values.
  package var isCollection: Bool {
    switch kind {
    case .vector, .set, .map: true
    default: false
    }
  }

  /// The value as EDN. Sets and maps are in the order of their text: equal values have equal texts.
  package var text: String {
    switch kind {
    case .null: "nil"
    case .boolean(let value): value ? "true" : "false"
    case .integer(let value): String(value)
    case .decimal(let text), .symbol(let text): text
    case .string(let text): String(decoding: [UInt8](quoting: text), as: UTF8.self)
    case .keyword(let name): ":\(name)"
    case .vector(let items): "[\(items.map(\.text).joined(separator: " "))]"
    case .set(let items): "#{\(items.map(\.text).sorted().joined(separator: " "))}"
    case .map(let pairs):
      "{\(pairs.map { "\($0.key.text) \($0.value.text)" }.sorted().joined(separator: ", "))}"
    }
  }

  /// The value as JSON, if that can say it.
  private var json: String? {
    switch kind {
    case .null: return "null"
    case .boolean, .integer, .string: return text
    case .decimal(let text): return text.allSatisfy("0123456789+-.eE".contains) ? text : nil
    case .keyword, .symbol, .set: return nil
    case .vector(let items):
      let parts = items.compactMap(\.json)
      return parts.count == items.count ? "[\(parts.joined(separator: ", "))]" : nil
    case .map(let pairs):
      let parts = pairs.compactMap { pair -> String? in
        guard case .string = pair.key.kind, let value = pair.value.json else { return nil }
        return "\(pair.key.text): \(value)"
      }
      let isPlain = parts.count == pairs.count && (pairs.count != 1 || self["edn"] == nil)
      return isPlain ? "{\(parts.joined(separator: ", "))}" : nil
    }
  }

  /// A value of EDN as JSON: what JSON cannot say, such as a keyword, is `{"edn": ":red"}`.
  package static func json(ofEDN text: String) -> String {
    let value = Array(text.utf8).withView { view in
      var reader = EDNReader(ByteScanner(view))
      return try? reader.value()
    }
    let quoted = String(decoding: [UInt8](quoting: text), as: UTF8.self)
    return value?.json ?? "{\"edn\": \(quoted)}"
  }
}

/// Reads the values of a notation. What differs between EDN and JSON is how values are separated and
/// what a scalar looks like; collections are read in one place.
@usableFromInline package protocol NotationReader {
  var scanner: ByteScanner { get set }
  /// How many collections are open.
  var depth: Int { get set }

  init(_ scanner: ByteScanner)

  /// Puts the cursor somewhere. Generic code that changes `scanner` in place calls a coroutine for it, which is not inlined.
  mutating func move(to position: Int)

  /// Steps over blanks, line ends, and what else means nothing.
  mutating func skipSpace() throws

  /// Steps over what may stand before a value without changing it.
  mutating func skipTags() throws

  /// Whether a collection has another element; if so, the cursor is on it, else behind the end.
  /// - Parameter opened: where the collection begins, to complain if it has no end.
  mutating func another(isFirst: Bool, close: UInt8, opened: Int) throws -> Bool

  /// A name that stands here, as its bytes, and steps over it; nil if it is not a name.
  mutating func name() throws -> Range<Int>?

  /// Steps from a map's key to its value.
  mutating func skipToMapValue(opened: Int) throws

  /// Steps over an integer with no sign and nothing behind it, as most values are. May leave it to `scalar`.
  mutating func plainInteger() -> Int64?

  /// Steps over nil, as the notation writes it. May leave it to `scalar`.
  mutating func plainNull() -> Bool

  /// What mostly stands between two elements of a vector: one byte or two.
  static var separator: StaticString { get }

  /// The value that stands here and is no collection.
  mutating func scalar() throws -> DataValue.Kind

  /// What a map is that begins at a place.
  func meaning(of pairs: [(key: DataValue, value: DataValue)], at offset: Int) throws
    -> DataValue.Kind
}

extension NotationReader {
  @usableFromInline package func meaning(
    of pairs: [(key: DataValue, value: DataValue)], at offset: Int
  ) throws
    -> DataValue.Kind
  { .map(pairs) }

  /// Steps over a character if it comes next.
  @inlinable @inline(__always) package mutating func accept(_ character: Unicode.Scalar) -> Bool {
    guard scanner.byte == UInt8(ascii: character) else { return false }
    move(to: scanner.position &+ 1)
    return true
  }

  /// The value that stands here.
  @inlinable @inline(__always) package mutating func value() throws -> DataValue {
    let start = scanner.position
    if let integer = plainInteger() { return DataValue(kind: .integer(integer), offset: start) }
    if plainNull() { return DataValue(kind: .null, offset: start) }
    return try otherValue()
  }

  @usableFromInline mutating func otherValue() throws -> DataValue {
    try skipTags()
    let offset = scanner.position
    guard !scanner.isAtEnd else { throw scanner.fail("expected a value") }
    switch scanner.byte {
    case UInt8(ascii: "["): return DataValue(kind: .vector(try items("]")), offset: offset)
    case UInt8(ascii: "{"):
      return DataValue(kind: try meaning(of: try pairs(), at: offset), offset: offset)
    case UInt8(ascii: "]"), UInt8(ascii: ")"), UInt8(ascii: "}"):
      throw scanner.fail("unmatched closing bracket")
    default: return DataValue(kind: try scalar(), offset: offset)
    }
  }

  /// The elements of a collection that begins here.
  package mutating func items(_ close: Unicode.Scalar) throws -> [DataValue] {
    let opened = try enter()
    var items: [DataValue] = []
    while try another(isFirst: items.isEmpty, close: UInt8(ascii: close), opened: opened) {
      // Pairs and steps are allocated once, most lists twice; doubling from one would do it five times.
      if items.count == 0 || items.count == 4 { items.reserveCapacity(items.isEmpty ? 4 : 30) }
      items.append(try value())
    }
    depth -= 1
    return items
  }

  private mutating func pairs() throws -> [(key: DataValue, value: DataValue)] {
    let opened = try enter()
    var pairs: [(key: DataValue, value: DataValue)] = []
    while try another(isFirst: pairs.isEmpty, close: UInt8(ascii: "}"), opened: opened) {
      let key = try value()
      try skipToMapValue(opened: opened)
      pairs.append((key, try value()))
    }
    depth -= 1
    return pairs
  }

  /// Steps into a collection; deep nesting is an attack or an accident, and would end the stack.
  private mutating func enter() throws -> Int {
    depth += 1
    guard depth < 200 else { throw scanner.fail("nested too deeply") }
    scanner.position += 1
    return scanner.position - 1
  }
}
