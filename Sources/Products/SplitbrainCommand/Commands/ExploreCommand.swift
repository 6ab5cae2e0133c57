// splitbrain explore: every schedule of a few operations, or the conflicts among SQL transactions.

import ArgumentParser
import Foundation
import Splitbrain

struct ExploreCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "explore",
    abstract: "Model-check a strategy, or find the SQL transactions that conflict.",
    discussion: """
      Uses the scenario's regions, strategy and workload. Its network faults, crashes, latencies and \
      duration are ignored, because any message may be delayed or lost. A setting that the search cannot \
      model, such as clock skew, is refused. The workload generates short client \
      programs, and a breadth-first search visits every reachable state of each. The report shows \
      the shortest schedule that violates a guarantee.

      If there are too many states, --walks follows random schedules instead. They favor \
      unvisited states, and end with a read in every region.

      With a SQL workload, it runs each transaction against itself and each other one, and reports the \
      smallest sets that break an invariant, a constraint, or an isolation model that expect: names. \
      That is a search, and not a proof. The options from --check to --svg do not apply to it.

      Examples:
        splitbrain explore usernames --variant crdt
        splitbrain explore b28-reads-do-not-write-back --variant unsafe
        splitbrain explore scenario.yaml --set strategy.linearizable=true --walks 50

      Exit status: 0 if all guarantees and expectations hold; 1 if one is violated, or transactions \
      conflict; 2 if the state limit was reached, an expected violation was not found, or a rule or a \
      transaction could not be tested.
      """)

  @Argument(
    help: "A scenario file, or the name of a built-in scenario.",
    completion: .scenario)
  var scenario: String
  @Option(
    help: "The seed of the client programs and random schedules. Default: the scenario's seed.")
  var seed: UInt64?
  @OptionGroup var output: ReportOptions
  @Option(help: "Run only this variant.") var variant: String?
  @OptionGroup var overrides: OverrideOptions
  @OptionGroup var nodes: NodeOptions
  @Option(
    help: "The guarantee to check. Default: those that are expected or promised."
  )
  var check: String?
  @Option(help: "Number of clients, each in a different region.") var clients = 2
  @Option(help: "Total number of operations over all clients.") var operations = 3
  @Option(help: "Number of client programs to try for each length.") var programs = 20
  @Option(
    help: "Maximum timer expiries in one schedule. Default: 0, or 40 with --walks.")
  var timeouts: Int?
  @Option(help: "Maximum crashes and restarts in one schedule.") var crashes = 0
  @Option(help: "Maximum duplicated messages in one schedule.") var copies = 0
  @Flag(
    help: """
      Advance each region's clock only for its own timers. This leaves far fewer states, but \
      guarantees that rely on leases no longer hold.
      """)
  var clocksDiffer = false
  @Option(
    help: "Maximum states for each program. A million states need up to 1 GB of memory.")
  var states = 2_000_000
  @Option(
    help: """
      Follow this many random schedules for each program instead of visiting every state.
      """)
  var walks: Int?
  @Option(help: "Replay the schedule that an earlier report printed.")
  var schedule: String?
  @Option(
    help: "Write a sequence diagram of the failing schedule to this SVG file.",
    completion: .file(extensions: ["svg"]))
  var svg: String?
  @Flag(
    help:
      "Also print every counterexample, and what each search reached. With --worker, search for a fix."
  )
  var details = false
  @OptionGroup var cores: CoreOptions
  @OptionGroup var workers: WorkerOptions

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
        "--schedule needs a printed schedule, such as 2.0.q0m1, and cannot be used with --walks")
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

  func run() throws { try workers.attaching(run(for:)) }

  private func run(for worker: WorkerSearch?) throws {
    var outputs = OutputPaths(reading: [scenario])
    try outputs.tryFiles(["--svg": svg])
    let all = try ScenarioInput.load(
      scenario, overrides.settings, variant: variant, needsPrograms: false)
    Terminal.catchInterrupt()
    var outcomes: [Validity] = []
    var designs: [SearchedDesign] = []
    var drawing: ScheduleDiagram?
    for var scenario in all where !Terminal.isInterrupted {
      scenario.seed = seed ?? scenario.seed
      guard scenario.tableWorkload == nil else {
        outcomes.append(try searchConflicts(scenario, for: worker, &designs))
        continue
      }
      let survey = try explore(scenario, &designs)
      outcomes.append(survey.outcome)
      drawing = drawing ?? ScheduleDiagram(survey)
    }
    if !designs.isEmpty {
      let document: Document = SearchReport(all[0].name, designs).document
      output.print(json: "", markdown: document.markdown) {
        document.text(.report(width: $0.width, isColored: $0.isColored, showsDetails: details))
      }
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
    var words = ReplayLine.flags(overrides.settings, variant: variant)
    if let seed { words += ["--seed", "\(seed)"] }
    if let check { words += ["--check", check] }
    if clients != 2 { words += ["--clients", "\(clients)"] }
    if clocksDiffer { words.append("--clocks-differ") }
    return ReplayLine.text("explore", scenario, words)
  }

  private func searchConflicts(
    _ design: Scenario, for worker: WorkerSearch?, _ designs: inout [SearchedDesign]
  ) throws -> Validity {
    let isDefault =
      [clients, operations, programs, crashes, copies, states] == [2, 3, 20, 0, 0, 2_000_000]
    guard isDefault, !clocksDiffer, check == nil, timeouts == nil, walks == nil, schedule == nil,
      svg == nil
    else {
      throw ValidationError("the options from --check to --svg do not apply to a SQL workload")
    }
    let memory: ConflictMemory = ConflictMemory()
    var search: ConflictSearch
    do {
      search = try ConflictSearch(
        design, for: .expectations, sharing: memory, isInterrupted: { Terminal.isInterrupted })
      try search.readCounterexamples()
    } catch {
      Terminal.error("\(scenario): \(design.title): \(error)")
      throw Status.badInput
    }
    if let worker {
      try worker.report(search, withFix: details)
    } else {
      try add(search, sharing: memory, to: &designs)
    }
    for complaint in search.complaints { Terminal.error(complaint) }
    if !search.complaints.isEmpty { throw Status.ourBug }
    return search.verdict
  }

  /// JSON has a line for each design as soon as it is searched. The other formats have one report in the end.
  private func add(
    json: @autoclosure () -> JSON, _ design: @autoclosure () -> SearchedDesign,
    to designs: inout [SearchedDesign]
  ) {
    if output.format == .json { Terminal.out(json().line + "\n") } else { designs.append(design()) }
  }

  private func add(
    _ search: ConflictSearch, sharing memory: ConflictMemory, to designs: inout [SearchedDesign]
  ) throws {
    let counters: CounterAdvice? = try CounterAdvice(after: search, sharing: memory) {
      Terminal.isInterrupted
    }
    let report = ConflictReport(
      search, counters: counters, file: scenario,
      words: ReplayLine.flags(overrides.settings, variant: search.scenario.variant))
    let showsAll: Bool = details || output.format == .markdown
    add(
      json: report.json, report.design(.report(width: Terminal.width, showsDetails: showsAll)),
      to: &designs)
  }

  private func explore(_ design: Scenario, _ designs: inout [SearchedDesign]) throws
    -> ExplorationSurvey
  {
    let start = Sweep.wallClock()
    do {
      let explorer = try Explorer(design, bounds, check: check)
      let survey = try ExplorationSurvey(explorer, programs: programs, threads: cores.threads) {
        Terminal.isInterrupted
      }
      let (seconds, replay) = (Sweep.wallClock() - start, replay(of: design.variant))
      add(
        json: survey.json(seconds: seconds, replay: replay),
        survey.design(seconds: seconds, replay: replay), to: &designs)
      return survey
    } catch {
      Terminal.error("\(scenario): \(design.title): \(error)")
      throw Status.badInput
    }
  }
}
