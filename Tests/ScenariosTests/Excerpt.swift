// The output that a transcript shows for one command. A line `...` stands for any number of omitted lines.

/// All of a command's output, or parts of it.
struct Excerpt {
  static let omission: String = "..."

  /// The runs of lines between the omissions. The first starts the output, and the last ends it. Either can be empty.
  private let parts: [[String]]

  init(_ lines: [String]) {
    parts = lines.split(separator: Self.omission, omittingEmptySubsequences: false).map(Array.init)
  }

  /// Returns the same excerpt of an output. It equals this excerpt exactly if this one is current.
  ///
  /// Each part retains its number of lines, and moves to the lines that are most like it. An output that is too short for the
  /// parts is returned whole.
  func taken(from output: [String]) -> [String] {
    var unplaced: Int = parts.map(\.count).reduce(0, +)
    guard parts.count > 1, unplaced <= output.count else { return output }
    var taken: [[String]] = []
    var next: Int = 0
    for (number, part) in parts.enumerated() {
      let latest: Int = output.count - unplaced
      let start: Int =
        switch number {
        case 0: 0
        case parts.count - 1: latest
        default: Self.bestStart(of: part, among: next...latest, in: output)
        }
      next = start + part.count
      unplaced -= part.count
      taken.append(Array(output[start..<next]))
    }
    return Array(taken.joined(separator: [Self.omission]))
  }

  /// Returns the first exact match, or else the first position at which the lines share the most words.
  private static func bestStart(
    of part: [String], among starts: ClosedRange<Int>, in output: [String]
  ) -> Int {
    func sharedWords(at start: Int) -> Int {
      zip(part, output[start...])
        .map { Set($0.split(separator: " ")).intersection($1.split(separator: " ")).count }
        .reduce(0, +)
    }
    return starts.first { output[$0...].starts(with: part) }
      ?? starts.max { sharedWords(at: $0) < sharedWords(at: $1) } ?? starts.lowerBound
  }
}
