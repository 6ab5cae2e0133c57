// splitbrain init: a commented scenario to start from.

import ArgumentParser
import Foundation
import Splitbrain

struct InitCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "init", abstract: "Write a commented scenario file to start from.",
    discussion: """
      The templates tickets, balance, cart and usernames test a rule on SQL tables under a primary, \
      a CRDT and a quorum. The starter template runs registers through a network partition. \
      The templates tpcc, smallbank, tatp and tpcb are standard benchmarks, with a folder of SQL \
      files. The decision template \
      compares active-passive and active-active designs. It has clients, routing, costs and \
      requirements. With --from-schema, the scenario has generated rows and transactions for your \
      own tables, or with --log those of your application. An existing file is never overwritten.

      Examples:
        splitbrain init
        splitbrain run scenario.yaml
        splitbrain init money.yaml --template balance
        splitbrain init decision.yaml --template decision
        splitbrain decide decision.yaml --html decision.html
        splitbrain init shop.yaml --from-schema schema.sql
      """)

  enum Template: String, ExpressibleByArgument, CaseIterable {
    case tickets, starter, balance, cart, usernames, decision, tpcc, smallbank, tatp, tpcb
  }

  @Argument(help: "The file to write.") var name = "scenario.yaml"
  @Option(
    name: .customLong("template"),
    help: .init(
      "The kind of scenario to write. Default: the template with that name, or tickets.",
      valueName: "template"))
  var chosen: Template?
  @Option(
    help: ArgumentHelp("Propose a scenario for this SQL schema.", valueName: "file"),
    completion: .file())
  var fromSchema: String?
  @OptionGroup var log: LogOptions
  @Flag(help: "With --log, write its exact script instead of a workload.") var replay: Bool = false

  /// `init balance` means the template, and `init balance.yaml` only a file.
  private var template: Template {
    guard fromSchema == nil else { return chosen ?? .starter }
    let hasSQL: Bool = ScenarioInput.catalog.tableWorkload != nil
    return chosen ?? Template(rawValue: name) ?? (hasSQL ? .tickets : .starter)
  }

  func validate() throws {
    if fromSchema != nil, template != .starter {
      throw ValidationError("--from-schema cannot be combined with --template")
    }
    if log.log != nil, fromSchema == nil { throw ValidationError("--log needs --from-schema") }
    if log.data != nil, fromSchema == nil { throw ValidationError("--data needs --from-schema") }
    if replay, log.log == nil { throw ValidationError("--replay needs --log") }
    if replay, log.redact {
      throw ValidationError(
        "--replay cannot be combined with --redact, because a script needs the logged values")
    }
  }

  func run() throws {
    let last = name.split(separator: "/", omittingEmptySubsequences: false).last ?? ""
    guard last.contains(where: { $0.isLetter || $0.isNumber }), !name.hasPrefix("/dev/") else {
      throw ValidationError("expected a file name such as scenario.yaml, found '\(name)'")
    }
    let path = name.hasSuffix(".yaml") || name.hasSuffix(".yml") ? name : name + ".yaml"
    guard !NewFiles.exists(path) else {
      throw ValidationError("\(path) already exists. Choose another file name")
    }
    let title = URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent
    let (text, rows): (String, String?) =
      try fromSchema.map { try proposal(for: $0, name: title, at: path) }
      ?? (template.text(name: title), nil)
    let next =
      switch template {
      case .starter: ReplayLine.text(log.log == nil || replay ? "run" : "decide", path, [])
      case .balance, .cart, .usernames: ReplayLine.text(path, ["--html", "report.html"])
      case .tickets, .tpcc, .smallbank, .tatp, .tpcb: ReplayLine.text(path, [])
      case .decision: ReplayLine.text("decide", path, ["--html", "decision.html"])
      }
    guard text.utf8.count <= Limits.fileBytes else {
      throw ValidationError(
        "the scenario would exceed the limit of \(Limits.fileBytes / 1_000_000) MB. Use a part of the log"
      )
    }
    let folder: String = path.lastIndex(of: "/").map { String(path[...$0]) } ?? ""
    let files: [(path: String, text: String)] = template.shipped?.companions ?? []
    if !files.isEmpty {
      let own: String = folder + template.rawValue
      guard !NewFiles.exists(own) else {
        throw ValidationError("\(own) already exists. Write the scenario into another folder")
      }
      try NewFiles.makeFolder(own)
    }
    let rowsFile: String = Self.rowsFile(ofScenario: title)
    let beside: [(path: String, text: String)] = files + (rows.map { [(rowsFile, $0)] } ?? [])
    try NewFiles.write(
      beside.map { (folder + $0.path, $0.text) } + [(path, Self.editorLines + text)])
    if rows != nil { Terminal.out("Wrote \(rowsFile), with the rows that the log needs.\n") }
    let others: String =
      files.isEmpty ? "" : ", and \(files.count) files in \(template.rawValue)/ beside it"
    Terminal.out("Wrote \(path)\(others). Next:\n  \(next)\n")
  }

  /// The file beside a scenario for the rows that its log needs.
  static func rowsFile(ofScenario name: String) -> String { name + "-rows.sql" }

  private static let editorLines: String = """
    # yaml-language-server: $schema=splitbrain.schema.json
    # For completion in your editor, run `splitbrain schema > splitbrain.schema.json`.

    """
}

extension InitCommand.Template {
  var shipped: ShippedScenario? {
    ShippedScenario.named("templates/\(rawValue)")
      ?? ShippedScenario.named("benchmarks/\(rawValue)")
  }

  /// The template as a scenario with some name.
  func text(name: String) throws -> String {
    if self == .starter { return StarterScenario.text(name: name, strategy: Quorum.name) }
    if self == .decision { return DecisionTemplate.text(name: name) }
    guard ScenarioInput.catalog.tableWorkload != nil, let file = shipped else {
      throw ValidationError("the template \(rawValue) needs the package trait SQL")
    }
    return String(decoding: file.bytes, as: UTF8.self).replacing(
      "\nname: \(file.name)\n", with: "\nname: \(Setting.word(name).flow)\n")
  }
}
