// The command line, and which mutants it asks for.

import Foundation

/// What the command line asks for.
struct Options {
  var package = "."
  /// Ends of paths; nothing for all files.
  var files: [String] = []
  var count: Int?
  var seed: UInt64 = 1
  var jobs = ProcessInfo.processInfo.activeProcessorCount
  var isAgain = false
  var subject = Subject.checking

  init(_ arguments: [String]) throws {
    var rest = arguments.dropFirst()
    while let argument = rest.popFirst() {
      switch argument {
      case "--files":
        files = rest.popFirst()?.split(whereSeparator: { ", ".contains($0) }).map(String.init) ?? []
      case "--count": count = rest.popFirst().flatMap(Int.init)
      case "--seed": seed = rest.popFirst().flatMap(UInt64.init) ?? seed
      case "--jobs": jobs = rest.popFirst().flatMap(Int.init) ?? jobs
      case "--again": isAgain = true
      case "--module":
        let name = rest.popFirst() ?? ""
        guard let subject = Subject.all.first(where: { $0.module == name }) else {
          let names = Subject.all.map(\.module).joined(separator: " and ")
          throw Failure("no mutants in `\(name)`; there are some in \(names)")
        }
        self.subject = subject
      default: package = argument
      }
    }
  }

  /// The mutants to run, in random order: what has been run when one loses patience is a fair sample.
  func choose(_ all: [Mutant], before: String?) -> [Mutant] {
    var mutants = all
    if !files.isEmpty {
      mutants = mutants.filter { one in files.contains { one.file.hasSuffix($0) } }
    }
    if isAgain, let before {
      let names = Set(
        before.split(separator: "\n").map { $0.split(separator: "\t") }
          .filter { ["survived", "not met"].contains($0[0]) }.map { String($0[1]) })
      mutants = mutants.filter { names.contains($0.name) }
    }
    var generator = Shuffling(state: seed)
    return Array(mutants.shuffled(using: &generator).prefix(count ?? .max))
  }
}

/// SplitMix64.
private struct Shuffling: RandomNumberGenerator {
  var state: UInt64
  mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ mixed >> 30) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ mixed >> 27) &* 0x94D0_49BB_1331_11EB
    return mixed ^ mixed >> 31
  }
}
