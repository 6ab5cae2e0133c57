// swift-tools-version:6.1
// Dependencies point down only. ARCHITECTURE.md shows the modules and says why.
import PackageDescription

let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")

let package = Package(
  name: "splitbrain",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "Splitbrain", targets: ["Splitbrain"]),
    .library(name: "Checking", targets: ["Checking", "Histories"]),
    .library(name: "Importing", targets: ["Importing"]),
    .library(name: "SplitbrainCommand", targets: ["SplitbrainCommand"]),
    .library(name: "SplitbrainTesting", targets: ["SplitbrainTesting"]),
    .executable(name: "splitbrain", targets: ["SplitbrainTool"]),
    .executable(name: "splitbrain-live", targets: ["SplitbrainLiveTool"]),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.1.0"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.80.0"),
    .package(url: "https://github.com/attaswift/BigInt", from: "6.0.0"),
    .package(url: "https://github.com/jpsim/Yams", from: "6.0.0"),
    .package(url: "https://github.com/swhitty/FlyingFox", from: "0.27.0"),
  ],
  targets: [
    .systemLibrary(
      name: "CSQLite", pkgConfig: "sqlite3",
      providers: [.apt(["libsqlite3-dev"]), .brew(["sqlite"])]),
    .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
    .plugin(name: "HashSources", capability: .buildTool(), exclude: ["hash-sources.sh"]),
    .target(name: "BuildIdentity", plugins: ["HashSources"]),
    .plugin(name: "EmbedFiles", capability: .buildTool(), exclude: ["embed-files.sh"]),
    .target(name: "EmbeddedFiles", plugins: ["EmbedFiles"]),
    .target(name: "Support", dependencies: ["CZlib"]),
    .target(name: "Histories", dependencies: ["Support"]),
    .target(name: "Checking", dependencies: ["Histories", heap]),
    .target(name: "Importing", dependencies: ["Support"]),
    .target(name: "Simulation", dependencies: ["Histories", heap]),
    .target(name: "Storage", dependencies: ["CSQLite", "Histories", "Simulation", "Support"]),
    .target(name: "Replication", dependencies: ["Histories", "Simulation"]),
    .target(name: "Traffic", dependencies: ["Simulation"]),
    .target(name: "Workloads", dependencies: ["Checking", "Histories", "Simulation"]),
    .target(name: "SQLSyntax"),
    .target(name: "SQLSchema", dependencies: ["SQLSyntax"]),
    .target(name: "SchemaImport", dependencies: ["SQLSchema", "SQLSyntax"]),
    .target(
      name: "SQLTypes", dependencies: ["SQLSyntax", .product(name: "BigInt", package: "BigInt")]),
    .target(name: "SQLExecution", dependencies: ["SQLSchema", "SQLSyntax", "SQLTypes"]),
    .target(
      name: "Relational",
      dependencies: [
        "CSQLite", "Checking", "Histories", "SQLExecution", "SQLSchema", "SQLSyntax", "SQLTypes",
        "SchemaImport",
        "Simulation", "Storage", "Workloads",
      ]),
    .target(
      name: "ScenarioFile",
      dependencies: [
        "Checking", "EmbeddedFiles", "Histories", "Relational", "SQLSyntax", "Simulation",
        "Storage", "Support",
        "Traffic", "Workloads", .product(name: "Yams", package: "Yams"),
      ]),
    .target(
      name: "Recordings",
      dependencies: [
        "Histories", "Relational", "SQLSyntax", "Simulation", "Support", "Traffic", "Workloads",
      ]),
    .target(
      name: "Running",
      dependencies: [
        "Checking", "Histories", "Recordings", "Relational", "SQLSyntax", "ScenarioFile",
        "Simulation",
        "Storage", "Support", "Traffic", "Workloads",
      ]),
    .target(
      name: "Analysis",
      dependencies: [
        "Checking", "Histories", "Recordings", "Relational", "SQLSyntax", "ScenarioFile",
        "Simulation",
        "Storage", "Support", "Traffic", "Workloads",
      ]),
    .target(
      name: "Experiments",
      dependencies: [
        "Analysis", "Checking", "Histories", "Recordings", "Relational", "Running", "SQLSyntax",
        "ScenarioFile", "Simulation", "Storage", "Support", "Traffic", "Workloads",
      ]),
    .target(name: "StatementLogs", dependencies: ["SQLSyntax", "Support"]),
    .target(
      name: "Auditing",
      dependencies: [
        "Analysis", "Checking", "EmbeddedFiles", "Experiments", "Histories", "Relational",
        "Running", "SQLExecution",
        "SQLSchema", "SQLSyntax", "SQLTypes", "ScenarioFile", "Simulation", "StatementLogs",
        "Support",
      ]),
    // The standard catalog, and one import for the six modules above.
    .target(
      name: "Scenarios",
      dependencies: [
        "Analysis", "Checking", "Experiments", "Histories", "Recordings", "Relational",
        "Replication", "Running", "ScenarioFile", "Simulation", "Workloads",
      ]),
    .target(
      name: "Reports",
      dependencies: [
        "Analysis", "Auditing", "BuildIdentity", "Checking", "EmbeddedFiles", "Experiments",
        "Histories",
        "Recordings", "Relational", "Running", "SQLSyntax", "ScenarioFile", "Simulation", "Support",
        "Traffic",
        "Workloads",
      ]),
    // What an embedder imports: one name for the parts of the library.
    .target(
      name: "Splitbrain",
      dependencies: [
        "Auditing", "Checking", "Histories", "Importing", "Replication", "Reports", "Scenarios",
        "Simulation",
        "Storage", "Traffic",
      ],
      path: "Sources/Embedding"),
    // What holds a strategy to its promises, for tests.
    .target(
      name: "SplitbrainTesting", dependencies: ["Histories", "Scenarios", "Simulation"],
      path: "Sources/Conformance"),
    // The command line, for a tool of one's own with a catalog of one's own.
    .target(
      name: "SplitbrainCommand",
      // The parts are named besides the umbrella: an incremental build looks at direct ones only.
      dependencies: [
        "Analysis", "Auditing", "Checking", "Experiments", "Histories", "Importing", "Recordings",
        "Relational",
        "Replication", "Reports", "Running", "ScenarioFile", "Scenarios", "Simulation",
        "Splitbrain", "Storage", "Support", "Traffic", "Workloads",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "FlyingFox", package: "FlyingFox"),
        .product(name: "FlyingSocks", package: "FlyingFox"),
      ],
      path: "Sources/Command"),
    .executableTarget(
      name: "SplitbrainTool", dependencies: ["SplitbrainCommand"], path: "Sources/splitbrain"),
    // Runs a scenario on real servers. Only `splitbrain-live` depends on it.
    .target(
      name: "Live",
      dependencies: [
        "Analysis", "Checking", "Experiments", "Histories", "Recordings", "Relational", "Reports",
        "Running", "SQLSchema", "SQLSyntax", "ScenarioFile", "Scenarios", "SchemaImport",
        "Simulation", "SplitbrainCommand",
        "Storage", "Support", "Traffic", "Workloads",
        .product(name: "ArgumentParser", package: "swift-argument-parser"),
        .product(name: "NIOCore", package: "swift-nio"),
        .product(name: "NIOHTTP1", package: "swift-nio"),
        .product(name: "NIOPosix", package: "swift-nio"),
      ]),
    .executableTarget(
      name: "SplitbrainLiveTool", dependencies: ["Live"], path: "Sources/splitbrain-live"),
    .target(name: "TestSupport", path: "Tests/TestSupport"),
    .testTarget(name: "HistoriesTests", dependencies: ["Histories", "TestSupport"]),
    .testTarget(
      name: "CheckingTests", dependencies: ["Checking", "Histories", "TestSupport"],
      exclude: ["Cases"]),
    .testTarget(
      name: "ImportingTests", dependencies: ["Importing", "TestSupport"], exclude: ["Plans"]),
    .testTarget(
      name: "ScenarioFileTests",
      dependencies: [
        "Analysis", "Experiments", "ScenarioFile", "Scenarios", "Simulation", "Traffic",
        "TestSupport",
      ]),
    .testTarget(
      name: "SchemaImportTests",
      dependencies: ["CSQLite", "SQLSyntax", "SchemaImport", "TestSupport"]),
    .testTarget(name: "SimulationTests", dependencies: ["Simulation", "Histories", "TestSupport"]),
    .testTarget(
      name: "TrafficTests",
      dependencies: [
        "Analysis", "Experiments", "Histories", "Reports", "Running", "ScenarioFile", "Scenarios",
        "Simulation", "Traffic", "Workloads", "TestSupport",
      ]),
    .testTarget(
      name: "StorageTests",
      dependencies: ["Histories", "Storage", "Simulation", "Support", "CSQLite", "TestSupport"]),
    .testTarget(
      name: "ReplicationTests",
      dependencies: [
        "Checking", "Histories", "Replication", "Scenarios", "Simulation", "SplitbrainTesting",
        "Storage", "TestSupport",
      ],
      exclude: ["Golden", "Interactions"]),
    // The example strategy, built as another package would build it, so that the tests of the metrics cover one.
    .target(
      name: "ViewstampedExample", dependencies: ["Splitbrain"],
      path: "Examples/Sources/ViewstampedReplication", packageAccess: false),
    .testTarget(
      name: "MetricsTests",
      dependencies: [
        "Analysis", "CSQLite", "Experiments", "Histories", "Recordings", "Reports", "Running",
        "ScenarioFile", "Scenarios", "Simulation", "Splitbrain", "ViewstampedExample",
        "TestSupport",
      ]),
    .testTarget(name: "ExperimentsTests", dependencies: ["Splitbrain", "TestSupport"]),
    .testTarget(
      name: "AuditingTests",
      dependencies: [
        "Auditing", "Reports", "SQLExecution", "SQLSyntax", "SQLTypes", "ScenarioFile",
        "Splitbrain", "StatementLogs", "Support", "TestSupport",
      ], exclude: ["Cases"]),
    // These only run the tool, so they are quick to compile.
    .testTarget(name: "CommandTests", dependencies: ["SplitbrainTool", "TestSupport"]),
    .testTarget(
      name: "RelationalTests",
      dependencies: [
        "Analysis", "Auditing", "Checking", "Experiments", "Histories", "Recordings", "Relational",
        "Running",
        "SQLSyntax", "SQLTypes",
        "ScenarioFile", "Scenarios", "Simulation", "Storage", "TestSupport",
      ]),
    .testTarget(name: "ReportsTests", dependencies: ["Splitbrain", "TestSupport"]),
    .testTarget(
      name: "ScenariosTests",
      dependencies: [
        "Analysis", "Checking", "Experiments", "Histories", "Recordings", "Relational",
        "Replication", "Reports", "Running", "SQLTypes", "ScenarioFile", "Scenarios", "Simulation",
        "Splitbrain", "SplitbrainTool", "Storage", "Traffic", "Workloads", "TestSupport",
      ]),
  ],
  swiftLanguageModes: [.v6]
)

// The Makefile sets the variables below. Without them, the package has no unsafe flags, which SwiftPM refuses in a dependency.

// SPLITBRAIN_TESTS="A B" leaves out all test targets but ATests and BTests, because SwiftPM links all tests into one program.
if let modules = Context.environment["SPLITBRAIN_TESTS"], !modules.isEmpty {
  let wanted = modules.split { $0 == " " || $0 == "," }.map { "\($0)Tests" }
  package.targets.removeAll { $0.isTest && !wanted.contains($0.name) }
}

// SPLITBRAIN_TEST_INDEX=FOLDER indexes only the tests, for a build with --disable-index-store. SwiftPM cannot link them without it.
if let folder = Context.environment["SPLITBRAIN_TEST_INDEX"] {
  for target in package.targets where target.isTest {
    target.swiftSettings = [
      .unsafeFlags(["-index-store-path", folder, "-index-ignore-system-modules"])
    ]
  }
}

// SPLITBRAIN_WHOLE_MODULE=1 compiles each module of the debug build in one piece. That is less work, but an edit repeats all of it.
// The compiler does not verify its own intermediate code in that build.
if Context.environment["SPLITBRAIN_WHOLE_MODULE"] == "1" {
  let flags = [
    "-wmo", "-num-threads", "2", "-no-emit-module-separately-wmo", "-disable-batch-mode",
    "-Xfrontend", "-disable-llvm-verify", "-Xfrontend", "-sil-verify-none",
  ]
  for target in package.targets where [.regular, .test].contains(target.type) {
    target.swiftSettings =
      (target.swiftSettings ?? []) + [.unsafeFlags(flags, .when(configuration: .debug))]
  }
}

// SPLITBRAIN_TUNED_BUILD=1 makes the optimized build quicker, and its simulation faster.
if Context.environment["SPLITBRAIN_TUNED_BUILD"] == "1" {
  func add(_ flags: [String], where isChosen: (Target) -> Bool) {
    for target in package.targets where isChosen(target) {
      target.swiftSettings =
        (target.swiftSettings ?? []) + [.unsafeFlags(flags, .when(configuration: .release))]
    }
  }
  // These modules parse, plan and print. No run spends measurable time in them, and optimizing them is a quarter of the build.
  let unoptimized = [
    "Importing", "SchemaImport", "SQLSchema", "ScenarioFile", "Experiments", "Reports",
    "Splitbrain", "SplitbrainCommand", "Live", "ViewstampedExample",
  ]
  add(["-Onone"]) { unoptimized.contains($0.name) }
  // The executor's objects belong to one transaction, and the checks take a twentieth of its time.
  add(["-enforce-exclusivity=unchecked"]) { $0.name == "SQLExecution" }
  // Copies rows and messages directly instead of through value witnesses. Other compilers may not know this flag.
  #if compiler(>=6.3) && compiler(<6.4)
    let simulating = [
      "Simulation", "Storage", "Replication", "Workloads", "Recordings", "Running", "Analysis",
      "SQLExecution",
    ]
    add(["-Xfrontend", "-disable-type-layout"]) { simulating.contains($0.name) }
  #endif
}
