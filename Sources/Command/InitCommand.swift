// splitbrain init: a commented scenario to start from.

import ArgumentParser
import Foundation
import Splitbrain

struct InitCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Write a commented scenario file to start from.",
    discussion: """
      The starter template runs one strategy through a network partition. The decision template \
      compares active-passive and active-active designs. It has clients, routing, costs and \
      requirements. An existing file is never overwritten.

      Examples:
        splitbrain init
        splitbrain run scenario.yaml
        splitbrain init decision.yaml --template decision
        splitbrain decide decision.yaml --html decision.html
      """)

  enum Template: String, ExpressibleByArgument, CaseIterable { case starter, decision }

  @Argument(help: "The file to write.") var name = "scenario.yaml"
  @Option(help: "The kind of scenario to write.") var template = Template.starter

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
      switch template {
      case .starter:
        (StarterScenario.text(name: title, strategy: Quorum.name), ReplayLine.text(path, []))
      case .decision:
        (
          DecisionTemplate.text(name: title),
          ReplayLine.text("decide", path, ["--html", "decision.html"])
        )
      }
    try WholeFile.write(text, to: path)
    Terminal.out("Wrote \(path). Next:\n  \(next)\n")
  }
}
