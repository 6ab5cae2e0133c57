/// A piece of SQLite text, with the facts needed to combine it with other pieces.
struct SQL: ExpressibleByStringInterpolation {
  /// SQLite's operator precedence, lowest first.
  enum Precedence: Comparable {
    case or, and, not, comparison, bits, sum, product, concat, sign, atom
  }

  struct StringInterpolation: StringInterpolationProtocol {
    var result: SQL = SQL(text: "")

    init(literalCapacity: Int, interpolationCount: Int) {}
    mutating func appendLiteral(_ literal: String) { result.text += literal }
    mutating func appendInterpolation(_ text: String) { result.text += text }
    mutating func appendInterpolation(_ part: SQL) { result.append(part) }
  }

  var text: String
  var precedence: Precedence = .atom
  var category: Category = .unknown
  /// An upper estimate of the entries that the text needs on SQLite's parser stack, which has 100.
  var depth: Int = 0
  /// The height of the expression tree, which SQLite limits to 1,000.
  var height: Int = 0
  /// The value of a string literal.
  var string: String?
  /// The value of a condition that is known at translation time.
  var truth: Bool?
  /// The elements of an ARRAY constructor.
  var elements: [SQL]?
  /// The column, if the text is a plain reference.
  var column: OutputColumn?
  /// The sequence, if the text is a plain call of nextval.
  var sequence: String?

  init(text: String, _ category: Category = .unknown) {
    self.text = text
    self.category = category
  }

  init(stringLiteral text: String) { self.init(text: text) }

  init(stringInterpolation: StringInterpolation) {
    self = stringInterpolation.result
    depth += 6
    height += 1
  }

  init(string: String) throws {
    guard !string.utf8.contains(0) else { throw Unsupported("A string contains a NUL character.") }
    self.init(text: Self.quote(string, with: "'"), .text)
    self.string = string
  }

  init(truth: Bool) {
    self.init(text: truth ? "1" : "0", .boolean)
    self.truth = truth
  }

  init(list: [SQL]) {
    self.init(text: "")
    for (index, item) in list.enumerated() { append(index == 0 ? "" : ", ", item) }
  }

  /// Joins two operands, with parentheses where SQLite needs them.
  init(_ left: SQL, _ symbol: String, _ right: SQL, _ precedence: Precedence, _ category: Category)
  {
    let isAssociative = precedence != .comparison && left.precedence == precedence
    let (left, right) = (isAssociative ? left : left.above(precedence), right.above(precedence))
    self.init(text: "\(left.text) \(symbol) \(right.text)", category)
    self.precedence = precedence
    depth = max(left.depth, right.depth + 3)
    height = max(left.height, right.height) + 1
  }

  static func name(_ name: String) -> String { quote(name, with: "\"") }

  private static func quote(_ text: String, with mark: Unicode.Scalar) -> String {
    var result = String.UnicodeScalarView()
    result.append(mark)
    for scalar in text.unicodeScalars {
      if scalar == mark { result.append(mark) }
      result.append(scalar == "\0" ? "\u{FFFD}" : scalar)
    }
    result.append(mark)
    return String(result)
  }

  /// Appends text at the same level of nesting.
  mutating func append(_ parts: SQL...) {
    for part in parts {
      text += part.text
      depth = max(depth, part.depth)
      height = max(height, part.height)
    }
  }

  /// Returns the text as an operand of an operator with the given precedence.
  func above(_ limit: Precedence) -> SQL {
    guard precedence <= limit else { return self }
    var result = self
    (result.text, result.precedence, result.depth) = ("(\(text))", .atom, depth + 1)
    return result
  }

  func typed(_ category: Category, _ precedence: Precedence? = nil) -> SQL {
    var result = self
    (result.category, result.precedence) = (category, precedence ?? self.precedence)
    return result
  }

  func and(_ other: SQL) -> SQL {
    if truth == true || other.truth == false { return other }
    if truth == false || other.truth == true { return self }
    return SQL(self, "AND", other, .and, .boolean)
  }

  func or(_ other: SQL) -> SQL {
    if truth == false || other.truth == true { return other }
    if truth == true || other.truth == false { return self }
    return SQL(self, "OR", other, .or, .boolean)
  }

  var negated: SQL {
    if let truth { return SQL(truth: !truth) }
    return ("NOT \(above(.not))" as SQL).typed(.boolean, .not)
  }

  /// A condition that holds if this one is false or NULL.
  var isNotTrue: SQL {
    truth == nil ? ("coalesce(\(self), 0)" as SQL).negated : negated
  }

  /// Returns the text unless it exceeds SQLite's limits.
  func checked() throws -> SQL {
    guard depth <= 72, height <= 400 else { throw Unsupported.tooComplex }
    return self
  }
}
