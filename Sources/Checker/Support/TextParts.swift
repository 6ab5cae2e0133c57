// Small operations on text for the modules that are compiled without optimization. There, the
// generic algorithms of the standard library take hundreds of instructions for each character.

extension String {
  /// Returns the parts between separators, including the empty ones.
  package func parts(separatedBy separator: Character, maxSplits: Int = .max) -> [String] {
    split(separator: separator, maxSplits: maxSplits, omittingEmptySubsequences: false).map {
      String($0)
    }
  }

  /// The words between ASCII spaces and line ends.
  package var spacedWords: [String] {
    Array(utf8).split { $0 <= 32 }.map { String(decoding: $0, as: UTF8.self) }
  }

  /// The value of each of `spacedWords`, or nil for a word that is not a whole number.
  package var spacedIntegers: [Int?] { spacedWords.map { Int($0) } }

  /// The text without spaces and tabs at its ends.
  package var withoutOuterSpaces: String {
    func isSpace(_ scalar: Unicode.Scalar) -> Bool {
      scalar == "\t" || scalar.properties.generalCategory == .spaceSeparator
    }
    var rest: Substring.UnicodeScalarView = self[...].unicodeScalars.drop(while: isSpace)
    while rest.last.map(isSpace) == true { rest = rest.dropLast() }
    return String(rest)
  }

  /// Whether it has only ASCII letters, digits, and the scalars of `punctuation`.
  package func isAlphanumeric(allowing punctuation: String) -> Bool {
    unicodeScalars.allSatisfy {
      ("a"..."z").contains($0) || ("A"..."Z").contains($0) || ("0"..."9").contains($0)
        || punctuation.unicodeScalars.contains($0)
    }
  }

  /// Whether it matches `[a-z][a-z0-9-]*`.
  package var isLowercaseName: Bool {
    func isLetter(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "a") < 26 }
    return utf8.first.map(isLetter) == true
      && utf8.allSatisfy { isLetter($0) || $0 &- UInt8(ascii: "0") < 10 || $0 == UInt8(ascii: "-") }
  }

  /// Returns a name such as `writesFollowReads` as `writes-follow-reads`.
  package var camelCaseHyphenated: String {
    var result: String = ""
    for character in self {
      if character.isUppercase {
        result += "-" + character.lowercased()
      } else {
        result.append(character)
      }
    }
    return result
  }

  /// Whether one of its lines is exactly `line`.
  package func hasLine(_ line: String) -> Bool {
    utf8.split(separator: UInt8(ascii: "\n")).contains { $0.elementsEqual(line.utf8) }
  }
}
