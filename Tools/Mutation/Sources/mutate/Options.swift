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
  /// Parts of the names of tests; nothing for all tests.
  var tests: [String] = []
  var seconds = Double.infinity
  var isAgain = false
  var resumes = false
  /// Whether those that are explained are run, to refute that; else the others are.
  var doubts = false
  var subject = Subject.checking

  init(_ arguments: [String]) throws {
    var rest = arguments.dropFirst()
    func list() -> [String] {
      rest.popFirst()?.split(whereSeparator: { ", ".contains($0) }).map(String.init) ?? []
    }
    func number<Number: LosslessStringConvertible>(_ option: String) throws -> Number {
      guard let number = rest.popFirst().flatMap(Number.init) else {
        throw Failure("\(option) needs a number")
      }
      return number
    }
    while let argument = rest.popFirst() {
      switch argument {
      case "--files": files = list()
      case "--tests": tests = list()
      case "--count": count = try number(argument) as Int
      case "--seed": seed = try number(argument)
      case "--jobs": jobs = try number(argument)
      case "--seconds": seconds = try number(argument)
      case "--resume": resumes = true
      case "--explained": doubts = true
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
  func choose(_ all: [Mutant]) -> [Mutant] {
    var mutants = all
    if !files.isEmpty {
      mutants = mutants.filter { one in files.contains { one.file.hasSuffix($0) } }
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
