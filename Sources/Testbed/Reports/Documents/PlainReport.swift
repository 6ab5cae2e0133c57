// A report that has only a form for the terminal.

/// Prose, the commands that replay its failures, and its verdict.
package struct PlainReport {
  /// Lines that a terminal can wrap. The last one ends in a newline.
  package let prose: String
  /// They are never wrapped, so that they can be pasted.
  package let replays: [String]
  private let conclusion: Conclusion

  package init(_ prose: String, replays: [String] = [], _ conclusion: Conclusion) {
    (self.prose, self.replays, self.conclusion) = (prose, replays, conclusion)
  }

  /// The lines after the prose.
  func footer(_ style: TextStyle) -> String {
    (replays.map { "replay: \($0)" } + [conclusion.line(style)]).map { $0 + "\n" }.joined()
  }

  package var text: String { prose + footer(TextStyle()) }
}
