// Recognizes the transactions that change only temporary tables. The WAL cannot show that, because such tables are in the catalogs too.

import SQLSyntax

/// The temporary tables, views and sequences of one session.
struct TemporaryTables {
  private enum Effect { case none, temporary, lasting }

  private static let harmless: Set<String> = ProgramLog.Commit.controlWords.union([
    "table", "values", "declare", "fetch", "close", "analyze",
  ])
  /// The words between a statement's verb and the name of its target.
  private static let modifiers: Set<String> = [
    "into", "from", "only", "table", "view", "sequence", "if", "not", "exists", "or", "replace",
    "local", "global", "temp", "temporary", "pg_temp", ".",
  ]

  private var names: Set<String> = []

  /// Takes a committed transaction. Returns whether its statements name a temporary target, and no other.
  mutating func areOnlyTargets(of commit: ProgramLog.Commit) -> Bool {
    guard !names.isEmpty || commit.mentions("temp") else { return false }
    let effects = commit.requests.map(\.sqlStatements).flatMap { statements in
      statements.isEmpty ? [Effect.lasting] : statements.map { effect(of: $0.tokens[...]) }
    }
    return effects.contains(.temporary) && !effects.contains(.lasting)
  }

  private mutating func effect(of tokens: ArraySlice<Lexeme>) -> Effect {
    let verb = tokens.first?.key ?? ""
    switch verb {
    case "select", "with":
      let write = tokens.indices.dropFirst().first {
        ["into", "update", "delete"].contains(tokens[$0].key)
          && !["for", "key"].contains(tokens[$0 - 1].key)
      }
      return write.map { effect(onTarget: tokens[($0 + 1)...], creates: verb == "select") } ?? .none
    case "create" where tokens.prefix(3).contains { $0.key == "index" }:
      return effect(onTarget: tokens.drop { $0.key != "on" }.dropFirst())
    case "create", "insert", "update", "delete", "merge", "copy", "alter":
      return effect(onTarget: tokens.dropFirst(), creates: verb == "create")
    case "drop", "truncate":
      let effects = tokens.dropFirst().split { $0.key == "," }.map { effect(onTarget: $0) }
      if verb == "drop" { names.subtract(tokens.map(\.text)) }
      return effects.contains(.lasting) ? .lasting : .temporary
    case "discard":
      names = []
      return .temporary
    default: return Self.harmless.contains(verb) ? .none : .lasting
    }
  }

  private mutating func effect(onTarget tokens: ArraySlice<Lexeme>, creates: Bool = false) -> Effect
  {
    var words = Array(tokens.map(\.key).prefix(while: Self.modifiers.contains))
    // A table can be called `temp`.
    if words.last == "temp", words.contains("table") || names.contains("temp") {
      words.removeLast()
    }
    let rest = tokens.dropFirst(words.count)
    guard let name = rest.first, name.isName, rest.dropFirst().first?.key != "." else {
      return .lasting
    }
    if words.contains("pg_temp")
      || !words.contains(".") && words.contains(where: { $0.hasPrefix("temp") }) && creates
    {
      names.insert(name.text)
    }
    return names.contains(name.text) ? .temporary : .lasting
  }
}
