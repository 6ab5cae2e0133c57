// What can have mutants in it, and the tests that must find them.

/// A module whose tests are put to the test.
struct Subject: Sendable {
  let module: String
  /// Its folder in Sources.
  let group: String
  /// Files that decide nothing.
  var leftAlone: Set<String> = []
  /// Parts of the names of tests that do not say whether the module is right: those about the brute force, and those that
  /// find any change at all.
  let notJudging: [String]
  /// Whether a test runs once for each of several things, by its name.
  let isRepeated: @Sendable (String) -> Bool
  /// The environment variable that chooses among these things, with commas between.
  let variable: String
  /// A test that prints a line for each of them, and what to set so that it does.
  let listing: (test: String, variable: String, value: String)
  /// What such a line begins with, before the thing's name.
  let mark: String

  var tests: String { "\(module)Tests" }
  var sources: String { "Sources/\(group)/\(module)" }

  static let all = [checking, replication]

  static let checking = Subject(
    module: "Checking", group: "Checker",
    leftAlone: [
      "Sources/Checker/Checking/Witnesses/Prose.swift",
      "Sources/Checker/Checking/Witnesses/ReasonProse.swift",
    ], notJudging: ["mutants("],
    isRepeated: { $0.hasSuffix("(twin:)") || $0.hasSuffix("(checker:)") },
    variable: "SPLITBRAIN_CHECKERS", listing: ("TwinTests/agree", "SPLITBRAIN_TWINS", "100"),
    mark: "twin ")

  /// Judged by all its tests but golden traces, which would find every mutant that sends another message, right or wrong.
  static let replication = Subject(
    module: "Replication", group: "Testbed",
    notJudging: ["GoldenTests"],
    isRepeated: { $0.contains(/ConformanceTests.(keepsItsPromises|isTheSame|serves)/) },
    variable: "SPLITBRAIN_STRATEGY",
    listing: ("keepsItsPromisesUnderFaults", "SPLITBRAIN_SWARM", "1"), mark: "swarm ")

  /// What follows the package's own manifest: it leaves the module's tests and all that they need, the module with the
  /// runtime of its mutants.
  var manifest: String {
    """

    var names = ["\(tests)"]
    var next = 0
    while next < names.count {
      for target in package.targets where target.name == names[next] {
        for case .byNameItem(let name, _) in target.dependencies where !names.contains(name) {
          names.append(name)
        }
      }
      next += 1
    }
    names += ["EmbedFiles", "HashSources"]
    package.products = []
    package.targets.removeAll { !names.contains($0.name) }
    for target in package.targets where target.name == "\(module)" {
      target.dependencies.append("CMutants")
    }
    package.targets.append(.target(name: "CMutants"))

    """
  }
}
