// splitbrain init: a commented scenario to start from.

import ArgumentParser
import Foundation
import Relational
import Splitbrain

struct InitCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Write a commented scenario file to start from.",
    discussion: """
      The starter template runs one strategy through a network partition. The decision template \
      compares active-passive and active-active designs. It has clients, routing, costs and \
      requirements. With --from-schema, the scenario has generated rows and transactions for your \
      own tables. An existing file is never overwritten.

      Examples:
        splitbrain init
        splitbrain run scenario.yaml
        splitbrain init decision.yaml --template decision
        splitbrain decide decision.yaml --html decision.html
        splitbrain init shop.yaml --from-schema schema.sql
      """)

  enum Template: String, ExpressibleByArgument, CaseIterable { case starter, decision }

  @Argument(help: "The file to write.") var name = "scenario.yaml"
  @Option(help: "The kind of scenario to write.") var template = Template.starter
  @Option(
    help: ArgumentHelp("Propose a scenario for this SQL schema.", valueName: "file"),
    completion: .file())
  var fromSchema: String?

  func validate() throws {
    if fromSchema != nil, template != .starter {
      throw ValidationError("--from-schema cannot be combined with --template")
    }
  }

  func run() throws {
    let last = name.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
    guard last.contains(where: { $0.isLetter || $0.isNumber }), !name.hasPrefix("/dev/") else {
      throw ValidationError("expected a file name such as scenario.yaml, found '\(name)'")
    }
    let path = name.hasSuffix(".yaml") || name.hasSuffix(".yml") ? name : name + ".yaml"
    guard !FileManager.default.fileExists(atPath: path) else {
      throw ValidationError("\(path) already exists. Choose another file name")
    }
    let title = URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent
    let (text, next) =
      switch (fromSchema, template) {
      case (let schema?, _):
        (try Self.proposal(for: schema, name: title, at: path), ReplayLine.text(path, []))
      case (nil, .starter):
        (StarterScenario.text(name: title, strategy: Quorum.name), ReplayLine.text(path, []))
      case (nil, .decision):
        (
          DecisionTemplate.text(name: title),
          ReplayLine.text("decide", path, ["--html", "decision.html"])
        )
      }
    try WholeFile.write(text, to: path)
    Terminal.out("Wrote \(path). Next:\n  \(next)\n")
  }

  private static func proposal(for schema: String, name: String, at path: String) throws -> String {
    let (text, database): (String, UserDatabase) = try AuditCommand.read(schema)
    let proposed: ProposedScenario
    do { proposed = try ProposedScenario(database, ddl: text) } catch {
      throw AuditCommand.report(error, in: schema)
    }
    if let obstacle = proposed.obstacle {
      Terminal.error(
        "warning: the scenario is in SQLite's dialect, because dialect: postgresql refuses \(schema) (\(obstacle))"
      )
    }
    let isAccepted: Bool = proposed.runsPostgreSQL || (try? UserDatabase(schema: text)) != nil
    return proposed.text(
      name: name,
      schemaPath: isAccepted && ScenarioInput.isFile(schema)
        ? relativePath(of: schema, from: path) : nil)
  }

  /// The path of a file as seen from the folder of a scenario.
  private static func relativePath(of file: String, from scenario: String) -> String {
    func folder(_ path: String) -> [String] {
      URL(fileURLWithPath: path).deletingLastPathComponent().resolvingSymlinksInPath()
        .pathComponents
    }
    let (target, origin): ([String], [String]) = (folder(file), folder(scenario))
    let shared: Int = zip(target, origin).prefix { $0 == $1 }.count
    let up: [String] = Array(repeating: "..", count: origin.count - shared)
    return (up + target.dropFirst(shared) + [URL(fileURLWithPath: file).lastPathComponent])
      .joined(separator: "/")
  }
}
