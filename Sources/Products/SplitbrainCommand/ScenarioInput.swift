// Loads a scenario file as every subcommand does: all its problems on stderr, exit 65.

import ArgumentParser
import Foundation
import Splitbrain

enum ScenarioInput {
  /// What scenarios are made of, in this process.
  @TaskLocal static var catalog = Catalog.standard

  /// Standard input, which is read once. One byte past the limit shows that it is too long.
  static let standardInput =
    (try? FileHandle.standardInput.read(upToCount: Limits.fileBytes + 1)) ?? Data()

  /// Reads a scenario. Every command reads `--variant` and `--set` through this function.
  ///
  /// - Parameters:
  ///   - path: The path of a file, the name of a built-in scenario, or - for standard input.
  ///   - variants: The variants to select, and to apply the settings to. If empty, all.
  ///   - needsPrograms: Whether `--node` must define the programs that the selected variants name.
  ///   - complain: Told what is wrong with the file, besides the user.
  static func read(
    _ path: String, _ settings: [String], strategies: [String] = [], variants: [String],
    needsPrograms: Bool = true,
    complain: (ScenarioError) throws -> Void = { _ in }, edit: Scenario.Edit = { $1 }
  ) throws -> (selected: [Scenario], all: [Scenario]) {
    let settings = try expanded(settings, variant: variants.count == 1 ? variants[0] : nil)
    do {
      let bytes: [UInt8] =
        if path == "-" { Array(standardInput) } else if let shipped = try builtIn(path) {
          Array(shipped.bytes)
        } else { try Scenario.contents(ofFile: path) }
      let all = try Scenario.decode(
        bytes, file: path == "-" ? "stdin" : path, catalog: catalog, overrides: settings,
        to: variants, strategies: strategies, edit: edit)
      let named = try variants.distinct.map { try variant(named: $0, in: all) }
      let selected: [Scenario] = variants.isEmpty ? all : named
      if needsPrograms { try NodeOptions.requirePrograms(of: selected) }
      return (selected, all)
    } catch let error as ScenarioError {
      Terminal.error(error.description)
      Terminal.annotate(error.annotations)
      try complain(error)
      throw Status.badInput
    }
  }

  /// The selected variants, for a command that takes at most one `--variant`.
  static func load(
    _ path: String, _ settings: [String], variant: String? = nil, needsPrograms: Bool = true,
    complain: (ScenarioError) throws -> Void = { _ in }, edit: Scenario.Edit = { $1 }
  ) throws -> [Scenario] {
    try read(
      path, settings, variants: variant.map { [$0] } ?? [], needsPrograms: needsPrograms,
      complain: complain, edit: edit
    )
    .selected
  }

  /// The arguments of `--set` without references to results files.
  static func expanded(_ settings: [String], variant: String?) throws -> [String] {
    try settings.flatMap { try expanded($0, variant: variant) }
  }

  /// `@results.db:6` stands for the settings that a sweep used for seed 6.
  private static func expanded(_ setting: String, variant: String?) throws -> [String] {
    guard setting.hasPrefix("@") else { return [setting] }
    guard let colon = setting.lastIndex(of: ":"), let seed = UInt64(setting[colon...].dropFirst())
    else {
      throw ValidationError(
        "--set \(setting): expected a results file and a seed, such as @swarm.db:6")
    }
    let file: ResultsFile = try ResultsInput.open(String(setting[..<colon].dropFirst()))
    let names: [String] = file.plan.designs.map(\.variant)
    guard let name = variant ?? (names == [""] ? "" : nil) else {
      throw ValidationError(
        "--set \(setting): add --variant, with one of \(names.joined(separator: ", "))")
    }
    guard let run = try ResultsInput.carryOut(on: file.path, { try file.replay(of: name, seed) })
    else {
      throw ValidationError("--set \(setting): the file has no such run")
    }
    return run.settings
  }

  /// Whether a path names a file. A folder, such as one of `run --out`, does not hide a built-in scenario.
  static func isFile(_ path: String) -> Bool {
    var isFolder: ObjCBool = false
    return FileManager.default.fileExists(atPath: path, isDirectory: &isFolder)
      && !isFolder.boolValue
  }

  /// Whether a path names standard input or a pipe, which a second process cannot read again.
  static func isStream(_ path: String) -> Bool {
    path == "-" || path == "/dev/stdin" || path.hasPrefix("/dev/fd/")
  }

  /// Returns the built-in scenario that an argument names, or nil if it is to be read as a file.
  static func builtIn(_ path: String) throws -> ShippedScenario? {
    guard !isFile(path) else { return nil }
    if let shipped = ShippedScenario.named(path) {
      if path == shipped.path { Terminal.error("\(path): no such file, using the built-in copy") }
      return shipped
    }
    guard !path.contains("/"), !path.contains("."), !FileManager.default.fileExists(atPath: path)
    else { return nil }
    Terminal.error(ShippedScenario.missing(path, "a file or a built-in scenario").description)
    throw Status.badInput
  }

  private static func variant(named name: String, in scenarios: [Scenario]) throws -> Scenario {
    if let scenario = scenarios.first(where: { $0.variant == name }) { return scenario }
    let names = scenarios.compactMap(\.variant)
    guard !names.isEmpty else { throw ValidationError("this scenario has no variants") }
    throw ValidationError(unknownName(name, "variant of this scenario", among: names))
  }
}
