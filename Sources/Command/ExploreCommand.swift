// splitbrain explore: every schedule of a few operations.

import ArgumentParser
import Foundation
import Splitbrain

struct ExploreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore",
    abstract:
      "Try every order of messages for a few operations, and show the shortest that breaks something.",
    discussion: """
      splitbrain explore scenarios/catalogue/b28-reads-do-not-write-back.yaml
      splitbrain explore my.yaml --operations 2 --timeouts 1 --crashes 1

      Takes regions, strategy and workload from the scenario; its faults, distances and duration do not matter, since messages \
      may take any time or never arrive. The clients' operations are drawn by the workload, few first; for each such \
      program all states that can be reached are looked at, the nearest first. Where there are too many, --walks follows random \
      schedules, which go on from where none was yet, and reads every region at the end.

      Exit status: 0 if all is as promised, or as the scenario expects; 1 if not; 2 if there were too many states, or \
      if what the scenario expects to break did not.
      """)

  @Argument(help: "The scenario file.", completion: .file(extensions: ["yaml", "yml"]))
  var scenario: String
  @Option(help: "Only this variant.") var variant: String?
  @Option(name: .customLong("set"), help: "Change a setting: path=value. May be repeated.")
  var settings: [String] = []
  @Option(
    help: "The guarantee to judge, such as linearizable; what is expected or promised if not given."
  )
  var check: String?
  @Option(help: "How many clients, each in another region.") var clients = 2
  @Option(help: "How many operations all clients have together.") var operations = 3
  @Option(help: "Try so many different programs of each length.") var programs = 20
  @Option(
    help: "How often regions' timers may go off in one schedule; 0 if not given, with --walks 40.")
  var timeouts: Int?
  @Option(help: "How often a region may crash and start again in one schedule.") var crashes = 0
  @Option(help: "How many messages may come twice in one schedule.") var copies = 0
  @Flag(
    help: """
      Let each region's clock go on for its own timers alone: far fewer states, and nothing that rests on leases holds.
      """)
  var clocksDiffer = false
  @Option(
    help: "Look at no more states than this, for each program; a million take up to a gigabyte.")
  var states = 2_000_000
  @Option(
    help: """
      Where there are too many states: follow so many random schedules with each program, going on from where nobody was yet.
      """)
  var walks: Int?
  @Option(help: "Follow one schedule again, as the report of another time ends with it.")
  var schedule: String?
  @Option(
    help: "Draw the schedule that breaks something: clients, regions and messages, step by step.",
    completion: .file(extensions: ["svg"]))
  var svg: String?
  @OptionGroup var cores: CoreOptions

  func validate() throws {
    let limits = [timeouts ?? 0, crashes, copies]
    if limits.contains(where: { !(0...100).contains($0) }) {
      throw ValidationError("--timeouts, --crashes and --copies must be from 0 to 100")
    }
    let mostClients = Conversation.mostClients
    if !(1...mostClients).contains(clients) || !(2...100).contains(operations) {
      throw ValidationError(
        "--clients must be from 1 to \(mostClients), --operations from 2 to 100")
    }
    if let schedule, ScheduleName(schedule) == nil || walks != nil {
      throw ValidationError(
        "--schedule takes what explore has printed, such as 2.0.q0m1, and no --walks")
    }
    if !(1...10_000).contains(programs) || states < 1
      || !(1...1_000_000_000).contains(walks ?? 1)
    {
      throw ValidationError(
        "--programs must be from 1 to 10000, --states at least 1, --walks from 1 to 1000000000")
    }
  }

  private var bounds: Explorer.Bounds {
    var bounds = Explorer.Bounds()
    (bounds.clients, bounds.operations, bounds.states) = (clients, operations, states)
    bounds.walks = walks
    bounds.schedule = schedule.flatMap(ScheduleName.init)
    bounds.limits.timeouts = timeouts ?? (walks == nil ? 0 : 40)
    bounds.limits.crashes = crashes
    bounds.limits.copies = copies
    bounds.limits.clocksDiffer = clocksDiffer
    return bounds
  }

  func run() throws {
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFiles(["--svg": svg])
    let all = try ScenarioInput.load(scenario, settings, variant: variant)
    Terminal.catchInterrupt()
    var outcomes: [Validity] = []
    var drawing: ScheduleDiagram?
    for scenario in try ScenarioInput.only(variant, of: all) where !Terminal.isInterrupted {
      let survey = try explore(scenario)
      outcomes.append(survey.outcome)
      drawing = drawing ?? ScheduleDiagram(survey)
    }
    if let svg {
      if let drawing {
        try WholeFile.write(drawing.svg, to: svg)
      } else {
        Terminal.error("--svg: there is no schedule to draw")
      }
    }
    if Terminal.isInterrupted {
      throw Status.ended(by: Terminal.interrupts.load(ordering: .relaxed))
    }
    let worst = outcomes.first { $0 == .violated } ?? outcomes.first { $0 == .unknown }
    if let worst { throw Status.of(worst) }
  }

  /// What decides on the programs and their steps.
  private func replay(of variant: String?) -> String {
    var words = settings.flatMap { ["--set", $0] }
    if let variant { words += ["--variant", variant] }
    if let check { words += ["--check", check] }
    if clients != 2 { words += ["--clients", "\(clients)"] }
    if clocksDiffer { words.append("--clocks-differ") }
    return ReplayLine.text("explore", scenario, words)
  }

  private func explore(_ design: Scenario) throws -> ExplorationSurvey {
    let start = Sweep.wallClock()
    do {
      let explorer = try Explorer(design, bounds, check: check)
      let survey = try ExplorationSurvey(explorer, programs: programs, threads: cores.threads) {
        Terminal.isInterrupted
      }
      Terminal.tell(
        survey.text(seconds: Sweep.wallClock() - start, replay: replay(of: design.variant)))
      return survey
    } catch {
      Terminal.error("\(scenario): \(design.title): \(error)")
      throw Status.badInput
    }
  }
}
