// Recognizes the commit at which `fault --at-commit` aims, from the statements that the server has completed.

import Foundation
import SQLSyntax
import Synchronization

/// The actions that wait for a commit on any connection.
final class CommitTriggers: Sendable {
  /// Blocks until its fault is in effect.
  typealias Action = @Sendable () -> Void

  private let armed: Mutex<[(text: String, action: Action)]> = Mutex([])
  /// The statements of each prepared transaction, which another connection can commit.
  fileprivate let prepared: Mutex<[String: Set<SentStatement>]> = Mutex([:])

  func arm(at text: String, _ action: @escaping Action) {
    armed.withLock { $0.append((text, action)) }
  }

  func disarmAll() { armed.withLock { $0 = [] } }

  /// Disarms and returns the actions whose text is in one of some statements.
  fileprivate func take(matching statements: Set<SentStatement>) -> [Action] {
    armed.withLock { armed in
      let hits = Set(armed.map(\.text).filter { text in statements.contains { $0.contains(text) } })
      defer { armed.removeAll { hits.contains($0.text) } }
      return armed.filter { hits.contains($0.text) }.map(\.action)
    }
  }
}

/// One statement of a request. The request is split only when that matters.
struct SentStatement: Hashable {
  let request: String
  let index: Int

  var tokens: [Lexeme] { request.sqlStatements.dropFirst(index).first?.tokens ?? [] }

  /// A statement includes the comments before it, and its semicolon. The last one also includes the comments after it.
  func contains(_ text: String) -> Bool {
    guard strstr(request, text) != nil else { return false }
    let ends = request.sqlStatements.dropLast().map { $0.range.upperBound + 1 }
    let bounds = [0] + ends + [request.utf8.count]
    guard index + 1 < bounds.count else { return true }
    let bytes = Array(request.utf8)[bounds[index]..<bounds[index + 1]]
    return strstr(String(decoding: bytes, as: UTF8.self), text) != nil
  }
}

/// The statements of a connection's present transaction.
struct OpenTransaction {
  private let triggers: CommitTriggers
  private var statements: Set<SentStatement> = []
  /// The statements of SQL's PREPARE, by their names.
  private var named: [String: SentStatement] = [:]

  init(_ triggers: CommitTriggers) { self.triggers = triggers }

  /// Takes a statement with its command tag. If the statement is a commit, returns the actions that it triggers.
  mutating func complete(_ statement: SentStatement, tag: String) -> [CommitTriggers.Action]? {
    guard tag != "PREPARE" else {
      named[statement.tokens.dropFirst().first?.text ?? ""] = statement
      return nil
    }
    statements.insert(statement)
    switch tag {
    case "COMMIT": return end(commits: true)
    case "ROLLBACK": if !statement.tokens.contains(where: { $0.key == "to" }) { statements = [] }
    case "PREPARE TRANSACTION":
      triggers.prepared.withLock { $0[statement.tokens.last?.text ?? ""] = statements }
      statements = []
    case "COMMIT PREPARED":
      let name = statement.tokens.last?.text ?? ""
      statements.formUnion(triggers.prepared.withLock { $0.removeValue(forKey: name) } ?? [])
      return end(commits: true)
    default:
      if !named.isEmpty, case let tokens = statement.tokens, tokens.count > 1,
        tokens[0].key == "execute", let executed = named[tokens[1].text]
      {
        statements.insert(executed)
      }
    }
    return nil
  }

  /// Returns the actions that the end of the transaction triggers.
  mutating func end(commits: Bool) -> [CommitTriggers.Action] {
    defer { statements = [] }
    return commits ? triggers.take(matching: statements) : []
  }
}
