/// A 1-based position in the source. Columns count Unicode scalars.
struct Position {
  var line: Int = 1
  var column: Int = 1
}

struct Token {
  enum Kind { case word, quotedName, string, number, blob, symbol, terminator, clientCommand }

  var kind: Kind
  /// The text without quotes and escapes. PostgreSQL's unquoted words are in lower case.
  var text: String
  /// The lower-case text of a word or a symbol. Empty for literals and quoted names.
  var key: String
  let position: Position
  /// Byte offsets in the source.
  let range: Range<Int>
  /// For an opening bracket, the distance to the closing bracket. Otherwise zero.
  var span: Int = 0

  var isName: Bool { kind == .word || kind == .quotedName }
}

typealias Tokens = ArraySlice<Token>
