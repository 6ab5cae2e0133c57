// The one line that runs something again.

/// A command as one would type it.
public enum ReplayLine {
  /// The name of the program that runs it: a strategy of somebody's own is only in his.
  @TaskLocal public static var tool = "splitbrain"

  /// `splitbrain run FILE WORDS --seed N`; without a seed, all but that.
  public static func text(_ file: String, _ words: [String], seed: UInt64? = nil) -> String {
    text("run", file, words + (seed.map { ["--seed", "\($0)"] } ?? []))
  }

  /// `splitbrain COMMAND FILE WORDS`.
  package static func text(_ command: String, _ file: String, _ words: [String]) -> String {
    // What begins with a dash would be taken for an option.
    ([tool, command, file.hasPrefix("-") && file != "-" ? "./\(file)" : file] + words).map(quoted)
      .joined(separator: " ")
  }

  /// The words that somebody typed after the program's name.
  package static func text(typed words: [String]) -> String {
    ([tool] + words).map(quoted).joined(separator: " ")
  }

  /// What else to type for a run that broke what it should have kept.
  static let further =
    "  Replace `run` with `why` to find the cause, or `shrink` to minimize the run."

  /// A word in quotes if a shell would see more in it than letters.
  static func quoted(_ word: String) -> String {
    let isPlain = word.allSatisfy {
      ($0.isASCII && ($0.isLetter || $0.isNumber)) || "-_./=%,".contains($0)
    }
    return isPlain && !word.isEmpty
      ? word
      : "'"
        + word.split(separator: "'", omittingEmptySubsequences: false)
        .joined(separator: "'\\''") + "'"
  }
}
