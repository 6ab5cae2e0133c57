// swift-tools-version:6.2
// Dependencies point down only. ARCHITECTURE.md shows the modules and says why.
import PackageDescription

let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let arguments = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")

/// A dependency that only builds with the trait SQL have.
func withSQL(_ name: String) -> Target.Dependency {
  .byName(name: name, condition: .when(traits: ["SQL"]))
}

/// Gives each target the folder Sources/GROUP/NAME.
func group(_ name: String, _ targets: Target...) -> [Target] {
  for target in targets { target.path = "Sources/\(name)/\(target.name)" }
  return targets
}

let plugins: [Target] = [
  .plugin(name: "HashSources", capability: .buildTool(), exclude: ["hash-sources.sh"]),
  .plugin(name: "EmbedFiles", capability: .buildTool(), exclude: ["embed-files.sh"]),
]

let checker = group(
  "Checker",
  .systemLibrary(name: "CZlib", providers: [.apt(["zlib1g-dev"])]),
  .target(name: "Support", dependencies: ["CZlib"]),
  .target(name: "Histories", dependencies: ["Support"]),
  .target(name: "Checking", dependencies: ["Histories", heap]))

let testbed = group(
  "Testbed",
  .systemLibrary(
    name: "CSQLite", pkgConfig: "sqlite3", providers: [.apt(["libsqlite3-dev"]), .brew(["sqlite"])]),
  .target(name: "BuildIdentity", plugins: ["HashSources"]),
  .target(name: "EmbeddedFiles", plugins: ["EmbedFiles"]),
  .target(name: "Importing", dependencies: ["Support"]),
  .target(name: "Simulation", dependencies: ["Histories", heap]),
  .target(name: "Storage", dependencies: ["CSQLite", "Histories", "Simulation", "Support"]),
  .target(name: "Replication", dependencies: ["Histories", "Simulation"]),
  .target(name: "ProcessNodes", dependencies: ["Histories", "Simulation"]),
  .target(name: "Traffic", dependencies: ["Simulation"]),
  .target(name: "Workloads", dependencies: ["Checking", "Histories", "Simulation"]),
  .target(
    name: "ScenarioFile",
    dependencies: [
      "Checking", "EmbeddedFiles", "Histories", "Simulation", "Storage", "Support", "Traffic",
      "Workloads", .product(name: "Yams", package: "Yams"),
    ]),
  .target(
    name: "Recordings",
    dependencies: ["Histories", "Simulation", "Support", "Traffic", "Workloads"]),
  .target(
    name: "Running",
    dependencies: [
      "Checking", "Histories", "Recordings", "ScenarioFile", "Simulation", "Storage", "Support",
      "Traffic", "Workloads",
    ]),
  .target(
    name: "Analysis",
    dependencies: [
      "Checking", "Histories", "Recordings", "ScenarioFile", "Simulation", "Storage", "Support",
      "Traffic", "Workloads",
    ]),
  .target(
    name: "Experiments",
    dependencies: [
      "Analysis", "Checking", "Histories", "Recordings", "Running", "ScenarioFile", "Simulation",
      "Storage", "Support", "Traffic", "Workloads",
    ]),
  .target(
    name: "Reports",
    dependencies: [
      "Analysis", "BuildIdentity", "Checking", "EmbeddedFiles", "Experiments", "Histories",
      "Recordings", "Running", "ScenarioFile", "Simulation", "Support", "Traffic", "Workloads",
    ]))

let sql = group(
  "SQL",
  .target(name: "SQLSyntax", dependencies: ["Support"]),
  .target(name: "SQLSchema", dependencies: ["SQLSyntax"]),
  .target(name: "SchemaImport", dependencies: ["SQLSchema", "SQLSyntax"]),
  .target(
    name: "SQLTypes",
    dependencies: [
      "SQLSyntax", "Support",
      .product(name: "BigInt", package: "BigInt", condition: .when(traits: ["SQL"])),
    ]),
  .target(name: "SQLExecution", dependencies: ["SQLSchema", "SQLSyntax", "SQLTypes", "Support"]),
  .target(
    name: "Relational",
    dependencies: [
      "CSQLite", "Checking", "Histories", "SQLExecution", "SQLSchema", "SQLSyntax", "SQLTypes",
      "SchemaImport", "Simulation", "Storage", "Support", "Workloads",
    ]),
  .target(
    name: "SQLScenarios",
    dependencies: [
      "Analysis", "Checking", "EmbeddedFiles", "Histories", "Recordings", "Relational", "Running",
      "SQLExecution", "SQLSyntax", "SQLTypes", "ScenarioFile", "Simulation", "Support", "Workloads",
    ]),
  .target(
    name: "SQLRepairs",
    dependencies: [
      "Analysis", "Experiments", "Histories", "Relational", "Running", "SQLScenarios", "SQLSyntax",
      "ScenarioFile", "Simulation", "Support", "Workloads",
    ]),
  .target(
    name: "WorkerFunctions",
    dependencies: [
      "Histories", "Relational", "SQLExecution", "SQLSyntax", "SQLTypes", "Simulation", "Support",
      .product(name: "FlyingSocks", package: "FlyingFox"),
    ]))

let audit = group(
  "Audit",
  .target(name: "StatementLogs", dependencies: ["SQLSyntax", "Support"]),
  .target(
    name: "Auditing",
    dependencies: [
      "Analysis", "Checking", "EmbeddedFiles", "Experiments", "Histories", "Relational", "Running",
      "SQLExecution", "SQLScenarios", "SQLSchema", "SQLSyntax", "SQLTypes", "ScenarioFile",
      "Simulation", "StatementLogs", "Support",
    ]),
  .target(
    name: "AuditReports",
    dependencies: [
      "Auditing", "Checking", "Histories", "Reports", "SQLSyntax", "ScenarioFile", "Simulation",
      "Support",
    ]))

let live: Target = .target(
  name: "Live",
  dependencies: [
    "Analysis", "Checking", "Experiments", "Histories", "Recordings", "Relational", "Reports",
    "Running", "SQLScenarios", "SQLSchema", "SQLSyntax", "SQLTypes", "ScenarioFile", "Scenarios",
    "SchemaImport", "Simulation", "SplitbrainCommand", "Storage", "Support", "Traffic", "Workloads",
    arguments, .product(name: "NIOCore", package: "swift-nio"),
    .product(name: "NIOHTTP1", package: "swift-nio"),
    .product(name: "NIOPosix", package: "swift-nio"),
  ], exclude: ["README.md"])

let products = group(
  "Products",
  .target(
    name: "Scenarios",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "ProcessNodes", "Recordings",
      "Replication", "Running", "ScenarioFile", "Simulation", "Workloads", withSQL("Relational"),
      withSQL("SQLRepairs"), withSQL("SQLScenarios"),
    ]),
  .target(
    name: "Splitbrain",
    dependencies: [
      "Checking", "Histories", "Replication", "Reports", "Scenarios", "Simulation", "Storage",
      "Traffic", withSQL("Auditing"), withSQL("Relational"), withSQL("SQLScenarios"),
    ]),
  .target(name: "SplitbrainTesting", dependencies: ["Histories", "Scenarios", "Simulation"]),
  // The parts are named besides the umbrella, because an incremental build looks only at direct dependencies.
  .target(
    name: "SplitbrainCommand",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Importing", "ProcessNodes", "Recordings",
      "Replication", "Reports", "Running", "ScenarioFile", "Scenarios", "Simulation", "Splitbrain",
      "Storage",
      "Support", "Traffic", "Workloads", withSQL("AuditReports"), withSQL("Auditing"),
      withSQL("Relational"), withSQL("WorkerFunctions"), arguments,
      .product(name: "FlyingFox", package: "FlyingFox"),
      .product(name: "FlyingSocks", package: "FlyingFox"),
    ]),
  .executableTarget(name: "SplitbrainTool", dependencies: ["SplitbrainCommand"]),
  .executableTarget(name: "SplitbrainLiveTool", dependencies: ["Live"]))

let tests: [Target] = [
  .target(name: "TestSupport", path: "Tests/TestSupport/Common"),
  // A target of its own, so that the tests of the lower modules do not wait for the whole testbed.
  .target(
    name: "ScenarioHarness", dependencies: ["Histories", "Scenarios", "Simulation"],
    path: "Tests/TestSupport/Scenarios"),
  .testTarget(name: "HistoriesTests", dependencies: ["Histories", "Support", "TestSupport"]),
  .testTarget(
    name: "CheckingTests", dependencies: ["Checking", "Histories", "TestSupport"],
    exclude: ["Cases"]),
  .testTarget(
    name: "ImportingTests", dependencies: ["Importing", "TestSupport"], exclude: ["Plans"]),
  .testTarget(
    name: "ScenarioFileTests",
    dependencies: [
      "Analysis", "Experiments", "ScenarioFile", "Scenarios", "Simulation", "Traffic",
      "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "SchemaImportTests",
    dependencies: ["CSQLite", "SQLSyntax", "SchemaImport", "Support", "TestSupport"]),
  .testTarget(name: "SimulationTests", dependencies: ["Simulation", "Histories", "TestSupport"]),
  .testTarget(
    name: "TrafficTests",
    dependencies: [
      "Analysis", "Experiments", "Histories", "Reports", "Running", "ScenarioFile", "Scenarios",
      "Simulation", "Traffic", "Workloads", "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "StorageTests",
    dependencies: ["Histories", "Storage", "Simulation", "Support", "CSQLite", "TestSupport"]),
  .testTarget(
    name: "ReplicationTests",
    dependencies: [
      "Checking", "Experiments", "Histories", "Replication", "Scenarios", "Simulation",
      "SplitbrainTesting", "Storage", "ScenarioHarness", "TestSupport",
    ],
    exclude: ["Golden", "Interactions"]),
  .testTarget(
    name: "WorkloadsTests",
    dependencies: [
      "Checking", "Histories", "Replication", "Scenarios", "Simulation", "Workloads",
      "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "RunningTests",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Recordings", "Reports", "Running",
      "ScenarioFile", "Scenarios", "Simulation", "Storage", "ScenarioHarness", "TestSupport",
    ]),
  // The example strategy, built as another package would build it, so that the tests of the metrics cover one.
  .target(
    name: "ViewstampedExample", dependencies: ["Splitbrain"],
    path: "Examples/Sources/ViewstampedReplication", packageAccess: false),
  .testTarget(
    name: "MetricsTests",
    dependencies: [
      "Analysis", "CSQLite", "Checking", "Experiments", "Histories", "Recordings", "Reports",
      "Running", "ScenarioFile", "Scenarios", "Simulation", "Splitbrain", "Traffic",
      "ViewstampedExample", "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "ExperimentsTests",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Importing", "Reports", "Running",
      "ScenarioFile", "Scenarios", "Simulation", "Splitbrain", "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "AuditingTests",
    dependencies: [
      "AuditReports", "Auditing", "Relational", "Reports", "SQLScenarios", "SQLExecution",
      "SQLSyntax",
      "SQLTypes", "ScenarioFile",
      "Splitbrain", "StatementLogs", "Support", "TestSupport",
    ], exclude: ["Cases"]),
  // These run the tool, and some compare its answers with the library's.
  .testTarget(
    name: "CommandTests",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Reports", "ScenarioFile", "Scenarios",
      "Simulation", "Splitbrain", "SplitbrainCommand", "SplitbrainTool", "Storage",
      "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "RelationalTests",
    dependencies: [
      "Analysis", "Auditing", "Checking", "Experiments", "Histories", "Recordings", "Relational",
      "Reports", "Running", "SQLExecution", "SQLRepairs", "SQLScenarios", "SQLSchema", "SQLSyntax",
      "SQLTypes", "ScenarioFile", "Scenarios", "Simulation", "Splitbrain", "Storage",
      "WorkerFunctions",
      "ScenarioHarness", "TestSupport",
    ]),
  .testTarget(
    name: "ReportsTests",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Reports", "Running", "ScenarioFile",
      "Scenarios", "Simulation", "Splitbrain", "ScenarioHarness", "TestSupport",
    ]),
  // The catalog, the shipped scenarios, the library's products, the docs and the rules for all sources.
  .testTarget(
    name: "ScenariosTests",
    dependencies: [
      "Analysis", "Checking", "Experiments", "Histories", "Reports", "Running", "SQLTypes",
      "ScenarioFile", "Scenarios", "Simulation", "Splitbrain", "SplitbrainTool", "ScenarioHarness",
      "TestSupport",
    ]),
]

let package = Package(
  name: "splitbrain",
  platforms: [.macOS(.v15)],
  products: [
    .library(name: "Splitbrain", targets: ["Splitbrain"]),
    .library(name: "Checking", targets: ["Checking", "Histories"]),
    .library(name: "SplitbrainCommand", targets: ["SplitbrainCommand"]),
    .library(name: "SplitbrainTesting", targets: ["SplitbrainTesting"]),
    .executable(name: "splitbrain", targets: ["SplitbrainTool"]),
    .executable(name: "splitbrain-live", targets: ["SplitbrainLiveTool"]),
  ],
  traits: [
    .trait(name: "SQL", description: "SQL workloads and audits"), .default(enabledTraits: ["SQL"]),
    .trait(name: "Optimized", description: "Optimizes the simulation in debug builds too"),
  ],
  dependencies: [
    .package(url: "https://github.com/apple/swift-argument-parser", from: "1.5.0"),
    .package(url: "https://github.com/apple/swift-collections", from: "1.1.0"),
    .package(url: "https://github.com/apple/swift-nio", from: "2.80.0"),
    .package(url: "https://github.com/attaswift/BigInt", from: "6.0.0"),
    // `SettingParser` imports CYaml, which is not a product of Yams. FlyingFox is below 1.0.
    .package(url: "https://github.com/jpsim/Yams", .upToNextMinor(from: "6.2.0")),
    .package(url: "https://github.com/swhitty/FlyingFox", .upToNextMinor(from: "0.27.0")),
  ],
  targets: [plugins, checker, testbed, sql, audit, [live], products, tests].flatMap(\.self),
  swiftLanguageModes: [.v6]
)

/// These modules parse, plan and print. No run spends measurable time in them, and optimizing them is a quarter of the build.
let unoptimized: [String] = [
  "Importing", "SchemaImport", "SQLSchema", "SQLRepairs", "ScenarioFile", "Experiments", "Reports",
  "AuditReports", "Splitbrain", "SplitbrainCommand", "Live", "ViewstampedExample",
]
/// Compiles a module of a debug build in one piece.
let wholeModule: [String] = [
  "-wmo", "-num-threads", "2", "-no-emit-module-separately-wmo", "-disable-batch-mode",
]
/// The compiler emits the code that a module's files share only once, and neither verifies nor hashes its intermediate code.
let quickCompilation: [String] = [
  "-enable-single-module-llvm-emission", "-disable-llvm-verify", "-sil-verify-none",
  "-disable-incremental-llvm-codegen",
].flatMap { ["-Xfrontend", $0] }

/// Leaves out a pass that runs even without optimization, and takes a third of the time of some modules.
#if compiler(>=6.3) && compiler(<6.4)
  let withoutSlowPass: [String] = [
    "-Xllvm", "-sil-disable-pass=mandatory-redundant-load-elimination",
  ]
#else
  let withoutSlowPass: [String] = []
#endif

for target in checker + testbed + sql
where target.type == .regular && !unoptimized.contains(target.name) {
  target.swiftSettings = [
    .unsafeFlags(["-O"] + wholeModule, .when(configuration: .debug, traits: ["Optimized"]))
  ]
}
// A package that depends on this one neither edits nor debugs it. The Makefile has flags of its own.
if Context.environment["SPLITBRAIN_TUNED_BUILD"] == nil {
  let flags: [String] =
    wholeModule + quickCompilation + withoutSlowPass + ["-Xfrontend", "-gnone"]
  for target in package.targets where target.type == .regular {
    target.swiftSettings =
      (target.swiftSettings ?? []) + [
        .unsafeFlags(flags, .when(platforms: [.linux], configuration: .debug))
      ]
  }
}

// The Makefile sets the variables below.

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
if Context.environment["SPLITBRAIN_WHOLE_MODULE"] == "1" {
  let flags: [String] = wholeModule + quickCompilation
  for target in package.targets where [.regular, .test].contains(target.type) {
    target.swiftSettings =
      (target.swiftSettings ?? []) + [.unsafeFlags(flags, .when(configuration: .debug))]
  }
}

// SPLITBRAIN_TUNED_BUILD=1 makes every build quicker, and the simulation of the optimized one faster.
if Context.environment["SPLITBRAIN_TUNED_BUILD"] == "1" {
  func add(
    _ flags: [String], to build: BuildConfiguration = .release, where isChosen: (Target) -> Bool
  ) {
    for target in package.targets where isChosen(target) {
      target.swiftSettings =
        (target.swiftSettings ?? []) + [.unsafeFlags(flags, .when(configuration: build))]
    }
  }
  add(quickCompilation) { $0.type == .regular }
  // SPLITBRAIN_CHECKING_BUILD=1 is for CI. `Auditing` takes longer to optimize than its tests gain from it.
  let isForChecks: Bool = Context.environment["SPLITBRAIN_CHECKING_BUILD"] == "1"
  let plain: [String] = unoptimized + (isForChecks ? ["Auditing"] : [])
  add(["-Onone"]) { plain.contains($0.name) }
  let simulating: [String] = [
    "Simulation", "Storage", "Replication", "Traffic", "Workloads", "Recordings", "Running",
    "Analysis", "SQLExecution", "Relational", "SQLScenarios",
  ]
  // The objects of these modules belong to one run. The debug build still checks them.
  add(["-enforce-exclusivity=unchecked"]) { simulating.contains($0.name) }
  // Copies rows and messages directly instead of through value witnesses. Other compilers may not know this flag.
  #if compiler(>=6.3) && compiler(<6.4)
    add(["-Xfrontend", "-disable-type-layout"]) { simulating.contains($0.name) }
    add(withoutSlowPass, to: .debug) { [.regular, .test].contains($0.type) }
    add(withoutSlowPass) { plain.contains($0.name) }
  #endif
}
