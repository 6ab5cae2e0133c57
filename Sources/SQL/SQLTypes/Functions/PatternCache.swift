// Translates PostgreSQL's regular expressions into Swift's, as far as the two agree.

import SQLSyntax

/// The regular expressions that one thread has compiled.
package final class PatternCache {
  private var compiled: [[UInt8]: Regex<AnyRegexOutput>] = [:]

  package init() {}

  /// - Parameter needsRange: Whether the extent of the match matters. PostgreSQL takes the longest match, and Swift the first.
  func regex(_ pattern: String, ignoresCase: Bool, needsRange: Bool) throws -> Regex<AnyRegexOutput>
  {
    let key = Array("\(ignoresCase) \(needsRange) \(pattern)".utf8)
    if let known = compiled[key] { return known }
    guard let source = Self.translated(pattern, needsRange: needsRange),
      let regex = try? Regex(source)
    else {
      throw SQLFailure.unsupported("the regular expression \"\(pattern.prefix(60))\"")
    }
    let result = regex.matchingSemantics(.unicodeScalar).dotMatchesNewlines().asciiOnlyDigits()
      .ignoresCase(ignoresCase)
    if compiled.count >= 1_000 { compiled = [:] }
    compiled[key] = result
    return result
  }

  /// Returns nil for a feature whose meaning could differ.
  private static func translated(_ pattern: String, needsRange: Bool) -> String? {
    var rest = pattern.unicodeScalars[...]
    var (result, previous): (String, Unicode.Scalar) = ("", "(")
    guard rest.count <= 1_000, rest.count(where: { $0 == "(" }) <= 30 else { return nil }
    while let character = rest.popFirst() {
      let part: String?
      switch character {
      case "\\": part = escape(&rest)
      case "[": part = bracket(&rest)
      case "$": part = "\\z"
      case "(" where rest.starts(with: "?:".unicodeScalars):
        rest.removeFirst(2)
        part = "(?:"
      case "|": part = needsRange ? nil : "|"
      case "(", ")", ".", "^": part = String(character)
      case "*", "+", "?", "{":
        let bound =
          character == "{" ? rest.prefix { ("0"..."9").contains($0) || $0 == "," } : rest.prefix(0)
        rest.removeFirst(bound.count)
        let counts = bound.split(separator: ",").map { Int(String($0)) ?? .max }
        let isBound = bound.first != "," && counts.max() ?? .max <= 255 && rest.popFirst() == "}"
        let isPlain =
          !"(|^$*+?{".unicodeScalars.contains(previous) && !(needsRange && previous == ")")
        part =
          !isPlain
          ? nil : character != "{" ? String(character) : isBound ? "{\(String(bound))}" : nil
      default: part = literal(character)
      }
      guard let part else { return nil }
      (result, previous) = (result + part, character)
    }
    return result
  }

  private static func literal(_ character: Unicode.Scalar) -> String {
    "\\u{\(String(character.value, radix: 16))}"
  }

  private static func escape(_ rest: inout Substring.UnicodeScalarView) -> String? {
    guard let letter = rest.popFirst() else { return nil }
    if "dDsSwWnrt".unicodeScalars.contains(letter) { return "\\\(letter)" }
    return letter.properties.isAlphabetic || ("0"..."9").contains(letter) ? nil : literal(letter)
  }

  private static func bracket(_ rest: inout Substring.UnicodeScalarView) -> String? {
    let classes = [
      "[:alpha:]": "[:alpha:]", "[:alnum:]": "[:alpha:]0-9", "[:digit:]": "0-9", "[:space:]": "\\s",
      "[:upper:]": "[:upper:]", "[:lower:]": "[:lower:]",
    ]
    let negation = rest.first == "^" ? String(rest.removeFirst()) : ""
    var members = ""
    while members.isEmpty || rest.first != "]" {
      if let named = classes[String(rest.prefix(9))] {
        rest.removeFirst(9)
        members += named
        continue
      }
      guard let character = rest.popFirst(),
        character != "[" || !":.=".unicodeScalars.contains(rest.first ?? ":")
      else {
        return nil
      }
      let isRange = character == "-" && !members.isEmpty && rest.first != "]"
      guard let member = isRange ? "-" : character == "\\" ? escape(&rest) : literal(character)
      else { return nil }
      members += member
    }
    rest.removeFirst()
    return "[\(negation)\(members)]"
  }
}
