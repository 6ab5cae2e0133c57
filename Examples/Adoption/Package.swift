// swift-tools-version:6.2
// An application that has GRDB, Hummingbird and its own target Storage, and tests with Splitbrain. `make test-adoption` builds it.
import PackageDescription

let package = Package(
  name: "adoption",
  platforms: [.macOS(.v15)],
  dependencies: [
    .package(name: "splitbrain", path: "../..", traits: [.defaults, "Optimized"]),
    .package(url: "https://github.com/groue/GRDB.swift", from: "7.9.0"),
    .package(url: "https://github.com/hummingbird-project/hummingbird", from: "2.0.0"),
  ],
  targets: [
    .target(name: "Storage"),
    .testTarget(
      name: "AdoptionTests",
      dependencies: [
        "Storage", .product(name: "GRDB", package: "GRDB.swift"),
        .product(name: "Hummingbird", package: "hummingbird"),
        .product(
          name: "Splitbrain", package: "splitbrain", moduleAliases: ["Storage": "SplitbrainStorage"]
        ),
      ]),
  ]
)
