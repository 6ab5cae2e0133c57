// Why no test can find a mutant, by somebody who has read it: Tools/Mutation/Explained/MODULE.txt. A line has a mutant's name, a
// tab, one of the kinds, a colon and the reason; lines that begin with # say nothing.

import Foundation

struct Explanations {
  enum Kind: String, CaseIterable {
    /// The same result for every input.
    case same
    /// No input gets to where it would make a difference.
    case unreachable
    /// The same result by more or less work; so a budget may end at another point.
    case slower
    /// Another result that is as right: another witness, another run.
    case other
  }

  private(set) var kinds: [String: Kind] = [:]

  /// None where there is no file.
  init(_ url: URL) throws {
    let text = (try? String(contentsOf: url, encoding: .utf8)) ?? ""
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    for (place, line) in lines.enumerated() where !line.isEmpty && !line.hasPrefix("#") {
      let fields = line.split(separator: "\t")
      let words = fields.last?.split(separator: ": ", maxSplits: 1) ?? []
      guard fields.count == 2, words.count == 2, let kind = Kind(rawValue: String(words[0])) else {
        let known = Kind.allCases.map(\.rawValue).joined(separator: ", ")
        throw Failure(
          "\(url.path):\(place + 1): expected a name, a tab, one of \(known), and `: why`")
      }
      kinds[String(fields[0])] = kind
    }
  }

  func explains(_ mutant: Mutant) -> Bool { kinds[mutant.name] != nil }

  /// The names that no mutant has: their code has changed, and whoever changed it must think again.
  func stale(among mutants: [Mutant]) -> [String] {
    Set(kinds.keys).subtracting(mutants.map(\.name)).sorted()
  }
}
