// The command line, for this tool and for those that add a strategy or a checker of their own. One file a subcommand, no
// logic: what they do is in the library.

import ArgumentParser
import Foundation
import Splitbrain

/// The root command of the `splitbrain` tool.
public struct SplitbrainCommand: ParsableCommand {
  /// The command's name, help text and subcommands.
  public static let configuration = CommandConfiguration(
    commandName: "splitbrain",
    abstract: "Test multi-region replication designs against partitions and outages.",
    discussion: """
      The same scenario and seed always produce the same run. The program splitbrain-live runs a \
      scenario, or your own tests, on real PostgreSQL or etcd servers.
      """,
    version: ToolVersion.text,
    groupedSubcommands: [
      CommandGroup(
        name: "Getting started",
        subcommands: [
          PlayCommand.self, RunCommand.self, InitCommand.self, ListCommand.self,
          ExplainCommand.self,
        ]),
      CommandGroup(
        name: "Design evaluation",
        subcommands: [
          CompareCommand.self, DecideCommand.self, CurveCommand.self, PresetsCommand.self,
          RunbookCommand.self,
        ]),
      CommandGroup(
        name: "Existing system",
        subcommands: [CheckCommand.self, AuditCommand.self, ImportCommand.self]),
      CommandGroup(
        name: "Bug finding",
        subcommands: [
          SweepCommand.self, ExploreCommand.self, WhyCommand.self, ShrinkCommand.self,
          CatalogueCommand.self,
        ]),
      CommandGroup(
        name: "Saved results",
        subcommands: [ResultsCommand.self, MergeCommand.self, ServeCommand.self]),
      CommandGroup(name: "Scenario file", subcommands: [ValidateCommand.self, SchemaCommand.self]),
    ])

  /// The first screen. It describes the first commands, and only names the others.
  private static var overview: String {
    let described: [String] = [
      "init", "run", "play", "compare", "sweep", "curve", "decide", "audit", "check", "explain",
    ]
    let others: [String] = configuration.subcommands.compactMap { $0.configuration.commandName }
      .filter { !described.contains($0) }
    let more: [String] = TextTable.broken(
      "More: " + others.joined(separator: ", "), width: 80, indent: 2)
    return """
      Splitbrain runs your SQL in simulated regions, cuts the network between them,
      and shows which rule breaks, which writes are lost, and what a fix costs.

      Start
        splitbrain init shop.yaml    Write an example with three designs
        splitbrain run shop.yaml     Test a primary, a CRDT and a quorum, with fixes
        splitbrain play shop.yaml    Edit it in a browser, and watch it break

      Ask more of the same file
        compare   Comparisons: run the designs side by side on many seeds
        sweep     Chaos runs: inject random faults, and shrink the first failure
        curve     Benchmarks: find each design's highest throughput
        decide    Choose active-passive or active-active by RTO, RPO and cost

      Bring your own system
        audit     Find what breaks if a schema or a query log runs in two regions
        check     Test a recorded history for consistency

      Look it up
        explain NAME    Define any word in a report or a scenario
        help [COMMAND]  List all commands, or show the options of one
        --version       Show the version

      \(more.joined(separator: "\n"))

      Exit status: 0 passed, 1 failed, 2 unknown, 64 and above an error.
      """
  }

  public init() {}

  /// Runs the command in the process's arguments, with the standard catalog.
  public static func main() { main(catalog: .standard) }

  /// Runs the command in the process's arguments, with a custom catalog for all subcommands. If the command fails, the
  /// process exits with its status.
  public static func main(catalog: Catalog) {
    let name: String = CommandLine.arguments.first?.parts(separatedBy: "/").last ?? ""
    ReplayLine.$tool.withValue(name.isEmpty ? ReplayLine.tool : name) {
      ScenarioInput.$catalog.withValue(catalog.withProcessNodes) { carryOut() }
    }
  }

  private static func carryOut() {
    Terminal.prepare()
    OwnProcess.endWithParent()
    OutputPaths.protectFiles()
    TrapNotice.endWith(status: Status.ourBug.rawValue)
    var command: any ParsableCommand.Type = self
    var words: [String] = CommandLine.arguments
    words.removeFirst()
    if words == ["--version"] { return Terminal.out(ToolVersion.text + "\n") }
    do {
      try suggest(words, &command)
      var parsed = try parse(words, onlyAs: command) ?? parseAsRoot()
      command = type(of: parsed)
      try parsed.run()
    } catch {
      leave(error, command)
    }
  }

  /// Parses a command line without the other subcommands, which is quicker. Returns nil for an
  /// error or a request for help, because their messages need the whole tree of commands.
  private static func parse<Command: ParsableCommand>(
    _ words: [String], onlyAs command: Command.Type
  ) -> (any ParsableCommand)? {
    guard words.first == command.configuration.commandName,
      let parsed = try? SingleCommandRoot<Command>.parseAsRoot(words), type(of: parsed) == command
    else { return nil }
    return parsed
  }

  /// A command that there is not is told with the nearest that there is.
  ///
  /// - Parameter command: The last of those that there are.
  private static func suggest(
    _ words: [String], _ command: inout any ParsableCommand.Type
  ) throws {
    for word in words.first == "help" ? words.dropFirst() : words[...] {
      let below = command.configuration.subcommands
      guard !below.isEmpty, !word.hasPrefix("-"), word != "help" else { return }
      let names = below.compactMap { $0.configuration.commandName }
      guard let place = names.firstIndex(of: word) else {
        throw ValidationError(unknownName(word, "command", among: names))
      }
      command = below[place]
    }
  }

  /// What to type for a command, below the tool's own name.
  private static func names(
    to command: any ParsableCommand.Type, below: any ParsableCommand.Type = Self.self
  ) -> [String] {
    for next in below.configuration.subcommands {
      let name = next.configuration.commandName ?? ""
      if next == command { return [name] }
      let rest = names(to: command, below: next)
      if !rest.isEmpty { return [name] + rest }
    }
    return []
  }

  /// Says what ended a command, and ends with its status.
  private static func leave(_ error: any Error, _ command: any ParsableCommand.Type) -> Never {
    let isVerdict: Bool =
      (error as? ExitCode).map { $0.rawValue < Status.badUsage.rawValue } == true
    if !isVerdict { NewFiles.removeEmptyFolders() }
    switch error {
    case let failure as FileFailure:
      Terminal.error(failure.description)
      exit(withError: Status.of(failure))
    case let error as ValidationError where command != self:
      // Thrown while it ran: the usage that helps is that of the subcommand.
      let name = names(to: command).joined(separator: " ")
      Terminal.error(
        "Error: \(error.message)\nUsage: \(usageString(for: command))\n"
          + "  See 'splitbrain help \(name)' for more information.")
      exit(withError: Status.badUsage)
    case let status as ExitCode:
      exit(withError: status)
    default: break
    }
    // What the parser of arguments says: help that was asked for, or what is wrong with them.
    switch exitCode(for: error) {
    case .success:
      let message = fullMessage(for: error)
      let showsOverview: Bool = message == helpMessage() && CommandLine.arguments.last != "help"
      Terminal.out((showsOverview ? overview : message) + "\n")
    case .validationFailure:
      Terminal.error(fullMessage(for: error))
      exit(withError: Status.badUsage)
    default:
      Terminal.error("internal error in splitbrain: \(error)")
      exit(withError: Status.ourBug)
    }
    exit()
  }
}

/// A root command with one subcommand.
private struct SingleCommandRoot<Command: ParsableCommand>: ParsableCommand {
  /// The parser looks for `--generate-completion-script` only in a root without a supercommand.
  static var configuration: CommandConfiguration {
    CommandConfiguration(
      commandName: "splitbrain", _superCommandName: "", subcommands: [Command.self])
  }
}
