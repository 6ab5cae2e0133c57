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
      requirements. With --from-schema, the scenario has generated rows and transactions for your \
      own tables, or with --log those of your application. An existing file is never overwritten.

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
  @OptionGroup var log: LogOptions
  @Flag(help: "With --log, write its exact script instead of a workload.") var replay: Bool = false

  func validate() throws {
    if fromSchema != nil, template != .starter {
      throw ValidationError("--from-schema cannot be combined with --template")
    }
    if log.log != nil, fromSchema == nil { throw ValidationError("--log needs --from-schema") }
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
    guard !FileManager.default.fileExists(atPath: path) else {
      throw ValidationError("\(path) already exists. Choose another file name")
    }
    let title = URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent
    let (text, next) =
      switch (fromSchema, template) {
      case (let schema?, _):
        (
          try LogOptions.reading { try proposal(for: schema, name: title, at: path, progress: $0) },
          ReplayLine.text(log.log == nil || replay ? "run" : "decide", path, [])
        )
      case (nil, .starter):
        (StarterScenario.text(name: title, strategy: Quorum.name), ReplayLine.text(path, []))
      case (nil, .decision):
        (
          DecisionTemplate.text(name: title),
          ReplayLine.text("decide", path, ["--html", "decision.html"])
        )
      }
    guard text.utf8.count <= Limits.fileBytes else {
      throw ValidationError(
        "the scenario would exceed the limit of \(Limits.fileBytes / 1_000_000) MB. Use a part of the log"
      )
    }
    try WholeFile.write(text, to: path)
    Terminal.out("Wrote \(path). Next:\n  \(next)\n")
  }

  private func proposal(
    for file: String, name: String, at path: String, progress: (String, Double) -> Void
  ) throws -> String {
    let schema: AuditSchema = try AuditSchema(
      SchemaSource(paths: [file]), reading: log.log == nil ? .detected : .postgreSQL)
    let schemaPath: String? =
      schema.source.isOneFile && ScenarioInput.isFile(file)
      ? Self.relativePath(of: file, from: path) : nil
    if let omission = schema.omissions.first(where: \.affectsBehavior) {
      let place: (path: String, line: Int) = schema.source.position(ofLine: omission.line)
      Terminal.error(
        "warning: parts of the schema are left out, such as at \(place.path):\(place.line): \(omission.reason)"
      )
    }
    guard let logPath = log.log else {
      do {
        return try ProposedScenario(schema).draft.text(name: name, schemaPath: schemaPath)
      } catch {
        throw schema.source.error(error)
      }
    }
    let workload: LoggedWorkload = try LoggedWorkload(
      schema, log: logPath, data: log.data, redacts: log.redact, progress: progress)
    for note in workload.coverage.notes { Terminal.error("warning: \(note)") }
    for gap in workload.damages { Terminal.error("warning: \(logPath):\(gap.line): \(gap.text)") }
    for problem in workload.coverage.problems {
      Terminal.error(
        "warning: \(logPath):\(problem.line): left out, with \(problem.count - 1) more like it: \(problem.reason)"
      )
    }
    let dataPath: String? = log.data.map { Self.relativePath(of: $0, from: path) }
    guard !replay else {
      return workload.script(name: name, schemaPath: schemaPath, dataPath: dataPath)
    }
    let rowsFile: URL = URL(fileURLWithPath: path).deletingLastPathComponent()
      .appendingPathComponent(name + "-rows.sql")
    let (draft, rows, marked): (ScenarioDraft, String?, Int) = workload.draft(
      dataPath: dataPath, rowsPath: rowsFile.lastPathComponent)
    if let rows {
      guard !FileManager.default.fileExists(atPath: rowsFile.path) else {
        throw ValidationError("\(rowsFile.relativePath) already exists. Choose another file name")
      }
      try WholeFile.write(rows, to: rowsFile.path)
      Terminal.out("Wrote \(rowsFile.lastPathComponent), with the rows that the log has created.\n")
    }
    if marked > 0 {
      Terminal.error(
        "warning: review the statements that are marked CHECK (\(marked)). The log does not explain a value in them"
      )
    }
    return draft.text(name: name, schemaPath: schemaPath)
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
