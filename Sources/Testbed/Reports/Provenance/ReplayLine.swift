// The one line that runs something again.

import Running
import Support
import Synchronization

/// Formats the shell commands that replay runs.
package enum ReplayLine {
  /// The program's name in replay commands. A custom strategy can be replayed only by the tool that contains it.
  @TaskLocal package static var tool = "splitbrain"

  /// The arguments of `--node` that this process was given.
  package static let nodeDefinitions: Mutex<[String]> = Mutex([])

  /// The same with their option.
  package static var nodeFlags: [String] {
    nodeDefinitions.withLock { $0.flatMap { ["--node", $0] } }
  }

  /// Returns `--node NAME=COMMAND` with that placeholder, for each node whose command this process does not know.
  static func placeholders(for nodes: [String]) -> [String] {
    let known: [String] = nodeDefinitions.withLock { $0 }
    return nodes.filter { name in !known.contains { $0.hasPrefix(name + "=") } }
      .flatMap { ["--node", "\($0)=COMMAND"] }
  }

  /// Returns `splitbrain run FILE WORDS --seed N`. It omits `--seed` if the seed is nil.
  package static func text(_ file: String, _ words: [String], seed: UInt64? = nil) -> String {
    text("run", file, words + (seed.map { ["--seed", "\($0)"] } ?? []))
  }

  /// `splitbrain COMMAND FILE WORDS`.
  package static func text(_ command: String, _ file: String, _ words: [String]) -> String {
    // What begins with a dash would be taken for an option.
    joined(
      [tool, command, file.utf8.first == UInt8(ascii: "-") && file != "-" ? "./\(file)" : file]
        + (command == "results" ? [] : nodeFlags) + words)
  }

  /// The shared flags of a command. Those that are nil are left out.
  package static func flags(
    _ settings: [String], variant: String? = nil, store: RunOptions.StoreKind? = nil
  ) -> [String] {
    settings.flatMap { ["--set", $0] } + (variant.map { ["--variant", $0] } ?? [])
      + (store.map { ["--store", $0.rawValue] } ?? [])
  }

  /// The words that somebody typed after the program's name.
  package static func text(typed words: [String]) -> String {
    joined([tool] + words)
  }

  /// Arguments as they are typed into a shell.
  static func joined(_ words: [String]) -> String {
    arguments(words).map(Escape.shell).joined(separator: " ")
  }

  /// Attaches a variant's name to its option if the name would be taken for an option itself: `--variant=-1 region`.
  package static func arguments(_ words: [String]) -> [String] {
    var result: [String] = []
    var isVariant = false
    for word in words {
      if isVariant, word.utf8.first == UInt8(ascii: "-") {
        result[result.count - 1] += "=" + word
      } else {
        result.append(word)
      }
      isVariant = !isVariant && word == "--variant"
    }
    return result
  }
}
