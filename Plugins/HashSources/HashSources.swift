// A build tool plugin that regenerates the source hash whenever a source file or preset changes.

import Foundation
import PackagePlugin

@main struct HashSources: BuildToolPlugin {
  /// Other files, such as editor backups, do not affect the build and are not hashed.
  private let extensions: Set = ["swift", "c", "h", "modulemap"]

  func createBuildCommands(context: PluginContext, target: Target) throws -> [Command] {
    let root = context.package.directoryURL
    let sources = try FileManager.default
      .subpathsOfDirectory(atPath: root.appending(path: "Sources").path)
      .filter { path in
        let isHidden = path.hasPrefix(".") || path.contains("/.")
        return !isHidden && extensions.contains(URL(filePath: path).pathExtension)
      }
    // `strategy: {preset: NAME}` reads these files, so they affect the results of other scenarios.
    let presets = try FileManager.default
      .contentsOfDirectory(atPath: root.appending(path: "scenarios/presets").path)
      .filter { !$0.hasPrefix(".") && $0.hasSuffix(".yaml") }
    // Relative, sorted paths make the hash independent of the checkout's location.
    let files =
      ["Package.swift"] + sources.sorted().map { "Sources/\($0)" }
      + presets.sorted().map { "scenarios/presets/\($0)" }
    let script = root.appending(path: "Plugins/HashSources/hash-sources.sh")
    let output = context.pluginWorkDirectoryURL.appending(path: "SourceHash.swift")
    // A shell script, because a Swift tool would add its own compilation to every clean build.
    return [
      .buildCommand(
        displayName: "Hashing the sources", executable: URL(filePath: "/bin/sh"),
        arguments: [script.path, root.path, output.path] + files,
        inputFiles: [script] + files.map { root.appending(path: $0) }, outputFiles: [output])
    ]
  }
}
