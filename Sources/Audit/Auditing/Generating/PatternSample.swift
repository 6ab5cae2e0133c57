// Writes a text that matches a pattern of a CHECK constraint.

/// Finds one match of a pattern. The caller verifies it, so rare syntax may give a text that does not match.
struct PatternSample {
  private var rest: Substring
  /// Chooses among the members of a class, so that samples differ.
  private let number: Int

  /// A text for a LIKE or GLOB pattern.
  static func like(_ pattern: String, _ letter: String) -> String {
    var (text, rest): (String, Substring) = ("", pattern[...])
    while let character = rest.popFirst() {
      if character == "[", let close = rest.firstIndex(of: "]") {
        text += rest.first == "^" ? letter : String(rest.prefix(1))
        rest = rest[close...].dropFirst()
      } else {
        text += "%_*?".contains(character) ? letter : String(character)
      }
    }
    return text
  }

  /// A text for a regular expression.
  static func regular(_ pattern: String, _ number: Int) -> String {
    var sample: PatternSample = PatternSample(rest: pattern.prefix(500), number: number)
    return sample.alternatives()
  }

  private mutating func alternatives() -> String {
    var branches: [String] = [""]
    while let character = rest.popFirst(), character != ")" {
      if character == "|" {
        branches.append("")
      } else {
        let unit: String = atom(character)
        branches[branches.count - 1] += String(
          String(repeating: unit, count: repetitions()).prefix(300))
      }
    }
    return branches[number % branches.count]
  }

  private mutating func atom(_ character: Character) -> String {
    switch character {
    case "^", "$": return ""
    case ".": return choice(from: "a", through: "z")
    case "(":
      if rest.hasPrefix("?") { rest = rest.dropFirst(2) }
      return alternatives()
    case "[":
      let members: [Character] = Array(rest.prefix { $0 != "]" })
      rest = rest.dropFirst(members.count + 1)
      guard let first = members.first, first != "^", first != "[" else {
        return choice(from: "a", through: "z")
      }
      if first == "\\" {
        return members.dropFirst().first == "d"
          ? choice(from: "0", through: "9") : choice(from: "a", through: "z")
      }
      return members.count > 2 && members[1] == "-"
        ? choice(from: first, through: members[2]) : String(first)
    case "\\":
      let escaped: Character = rest.popFirst() ?? "\\"
      let classes: [Character: String] = [
        "d": choice(from: "0", through: "9"), "w": choice(from: "a", through: "z"),
        "S": choice(from: "a", through: "z"), "s": " ", "A": "", "Z": "",
      ]
      return classes[escaped] ?? String(escaped)
    default: return String(character)
    }
  }

  private func choice(from first: Character, through last: Character) -> String {
    guard let low = first.asciiValue, let high = last.asciiValue, low <= high else {
      return String(first)
    }
    return String(Unicode.Scalar(low + UInt8(number % (Int(high - low) + 1))))
  }

  private mutating func repetitions() -> Int {
    if rest.first.map("*+?".contains) == true { rest = rest.drop(while: "*+?".contains) }
    guard rest.first == "{", let close = rest.firstIndex(of: "}") else { return 1 }
    defer { rest = rest[close...].dropFirst() }
    return min(300, max(1, Int(rest.dropFirst().prefix(while: \.isNumber)) ?? 1))
  }
}
