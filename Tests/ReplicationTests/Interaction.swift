// Replicas driven step by step from a text, with what must happen in each step: for what no promise speaks of, and for orders of
// messages that random faults hardly ever bring about. After the interaction tests of etcd's raft.
//
//     # A follower hands a write to its leader.
//     {kind: raft, preferred: r0}
//     run 5s
//     ask r1 write 0 7
//       r1 > r0 propose
//       no answers
//     run 1s
//       1x r1 answers 1: ok
//
// The first line is a scenario's `strategy`, and perhaps `regions=5` (3) and `seed=2`. `Stage.perform` has the steps. An indented
// line is about what happened in the step before it: some event has these words, in which `*` is anything; or `no` event has,
// or so many. A strategy bug or a broken invariant fails unless a line expects it.

import Histories
import Scenarios
import Simulation

struct Interaction {
  struct Malformed: Error { let line: Substring }

  struct Step {
    let text: Substring
    var expected: [Substring] = []
  }

  private let strategy: any Strategy
  private let topology: Topology
  private let seed: UInt64
  /// What is wrong with the options; if anything is, these are the only events.
  private let refusals: [String]
  /// The first is the start of all regions.
  private(set) var steps: [Step]

  /// The text of each interaction of a file: they are parted by empty lines.
  static func texts(in file: String) -> [String] {
    file.utf8.split(separator: 0x0A, omittingEmptySubsequences: false)
      .filter { $0.first != UInt8(ascii: "#") }.split(whereSeparator: \.isEmpty)
      .map { String(decoding: Array($0.joined(separator: [0x0A])), as: UTF8.self) }
  }

  init(_ text: String) throws {
    let lines = text.utf8.split(separator: 0x0A).map(Substring.init)
    guard let end = lines[0].lastIndex(of: "}") else { throw Malformed(line: lines[0]) }
    var numbers: [Substring: Int] = ["regions": 3, "seed": 1]
    for word in lines[0][end...].dropFirst().split(separator: " ") {
      let parts = word.split(separator: "=")
      guard parts.count == 2, let number = Int(parts[1]),
        numbers.updateValue(number, forKey: parts[0]) != nil
      else { throw Malformed(line: lines[0]) }
    }
    topology = Topology((0..<numbers["regions", default: 0]).map { "r\($0)" })
    seed = UInt64(numbers["seed", default: 0])

    let problems = Problems()
    guard let setting = SettingParser.parse(lines[0][...end].utf8, problems),
      case .scalar(let name, _) = setting["kind"]?.content,
      let kind = Catalog.standard.strategies.first(where: { $0.name == name })
    else { throw Malformed(line: lines[0]) }
    var options = Options(setting, topology: topology, problems: problems, alsoKnown: ["kind"])
    strategy = kind.init(&options)
    options.finish()
    refusals = problems.all.map { "fails: \($0.message)" }

    steps = [Step(text: "start")]
    for line in lines.dropFirst() {
      if line.hasPrefix(" ") {
        steps[steps.count - 1].expected.append(line.drop { $0 == " " })
      } else {
        steps.append(Step(text: line))
      }
    }
  }

  /// What happens in each step.
  ///
  /// - Parameter fraction: What is added to the values that clients write.
  func events(fraction: Double = 0) throws -> [[String]] {
    func play(_ strategy: some Strategy) throws -> [[String]] {
      let stage = Stage(strategy, topology, seed: seed)
      return try steps.map { try stage.perform($0.text, fraction: fraction) }
    }
    return refusals.isEmpty ? try play(strategy) : [refusals] + steps.dropFirst().map { _ in [] }
  }

  /// The first thing that is not as expected, in words; nil if all is.
  func problem(with events: [[String]]) -> String? {
    for (number, (step, events)) in zip(steps, events).enumerated() {
      let place = "step \(number), `\(step.text)`"
      for line in step.expected {
        let (counts, words) = Self.demand(of: line)
        let count = events.count { $0.has(words) }
        guard counts.contains(count) else { return "\(place): \(count) events for `\(line)`" }
      }
      let failure = events.first { event in
        event.hasPrefix("fails")
          && !step.expected.contains { $0.hasPrefix("fails") && event.has($0) }
      }
      if let failure { return "\(place): \(failure)" }
    }
    return nil
  }

  /// How many events must have which words.
  private static func demand(of line: Substring) -> (ClosedRange<Int>, Substring) {
    let first = line.prefix { $0 != " " }
    let count = first == "no" ? 0 : first.last == "x" ? Int(first.dropLast()) : nil
    return count.map { ($0...$0, line.dropFirst(first.count + 1)) } ?? (1...Int.max, line)
  }
}

extension String {
  /// Whether these words are in it, `*` standing for anything. They neither begin nor end within a word or a number.
  func has(_ words: Substring) -> Bool {
    func isWithinWord(_ bytes: [UInt8], _ place: Int) -> Bool {
      place > 0 && place < bytes.count
        && bytes[place - 1...place].allSatisfy {
          $0 | 0x20 >= 0x61 && $0 | 0x20 <= 0x7A || $0 >= 0x30 && $0 <= 0x39
        }
    }
    let bytes = Array(utf8)
    var from = 0
    for piece in words.utf8.split(separator: UInt8(ascii: "*")) {
      let (piece, length) = (Array(piece), piece.count)
      let found = stride(from: from, through: bytes.count - length, by: 1).first { place in
        bytes[place] == piece[0] && bytes[place..<place + length].elementsEqual(piece)
          && !isWithinWord(bytes, place) && !isWithinWord(bytes, place + length)
      }
      guard let found else { return false }
      from = found + length
    }
    return true
  }
}
