// The words of an `Interaction`: steps are read from them, and answers told in them.

import Histories
import Simulation

struct StepWords {
  /// One of each kind.
  static let operations: [Substring] = [
    "read 0", "read 0 counter", "read 0 set", "read 0 list", "write 0 1", "cas 0 1 2", "add 0 1",
    "add 0 -1 floor 0", "insert 0 1", "remove 0 1", "append 0 1", "txn read 0 and read 1",
    "txn read 0 and write 1 1", "txn txn read 0",
  ]

  let malformed: Interaction.Malformed
  private var words: ArraySlice<Substring>
  private let regions: Int
  /// What is added to the values that clients write.
  private let fraction: Double

  init(_ step: Substring, regions: Int, fraction: Double = 0) {
    malformed = Interaction.Malformed(line: step)
    words = step.split(separator: " ")[...]
    (self.regions, self.fraction) = (regions, fraction)
  }

  mutating func next() throws -> Substring { try need(words.popFirst()) }

  /// Whether that word comes next; it is taken then.
  mutating func take(_ word: Substring) -> Bool { words.first == word && words.popFirst() != nil }

  mutating func rest() -> Substring {
    defer { words = [] }
    return words.joined(separator: " ")[...]
  }

  mutating func number() throws -> Int64 {
    let word = try next()
    return try need(Int64(word))
  }

  private mutating func value() throws -> Datum {
    fraction == 0 ? .integer(try number()) : .real(Double(try number()) + fraction)
  }

  mutating func region() throws -> Int {
    let word = try next()
    return try need((0..<regions).first { word == "r\($0)" })
  }

  mutating func duration() throws -> Duration {
    let word = try next()
    let count = try need(Int64(word.prefix { !$0.isLetter }))
    let unit = try need(Quantity.durationUnits.first { $0.0 == word.drop { !$0.isLetter } })
    return Duration(nanoseconds: count * unit.1)
  }

  mutating func command() throws -> Command {
    switch try next() {
    case "promote": .promote
    case "switch-over": .switchOver
    case "fail-over": .failOver
    case "add-member": .addMember(Region.ID(try region()))
    case "remove-member": .removeMember(Region.ID(try region()))
    case "move-tablet": .moveTablet(Int(try number()), further: Int(try number()))
    default: throw malformed
    }
  }

  /// As in `operations`.
  mutating func operation() throws -> Operation {
    let verb = try next()
    if verb == "txn" {
      var steps = [try operation()]
      while take("and") { steps.append(try operation()) }
      return .transaction(steps)
    }
    let key = Key(try number())
    return switch verb {
    case "read":
      .read(key, take("counter") ? .counter : take("set") ? .set : take("list") ? .list : .register)
    case "write": .write(key, try value())
    case "cas": .compareAndSet(key, expected: try value(), new: try value())
    case "add": .increment(key, by: try number(), floor: take("floor") ? try number() : nil)
    case "insert": .insert(key, try value())
    case "remove": .remove(key, try value())
    case "append": .append(key, try value())
    default: throw malformed
    }
  }

  private func need<Thing>(_ thing: Thing?) throws -> Thing {
    guard let thing else { throw malformed }
    return thing
  }
}

extension Outcome {
  var words: String {
    switch self {
    case .ok(let answer, let version):
      "ok \(answer.words), \(version.map { "version \($0.words)" } ?? "no version")"
    case .fail(let refusal): refusal.rawValue
    case .info: "unknown"
    }
  }
}

extension Answer {
  fileprivate var words: String {
    switch self {
    case .done: "done"
    case .value(let value): value?.description ?? "nothing"
    case .values(let values): "\(values)"
    case .steps(let answers): answers.map(\.words).joined(separator: " and ")
    }
  }
}

extension Version {
  var words: String { self == .initial ? "initial" : "\(major)/\(minor)" }
}
