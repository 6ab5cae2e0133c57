// The work that the playground gives to a child process. It prints its results as lines of JSON.

import ArgumentParser
import Foundation
import Splitbrain
import Synchronization

struct PlayTask {
  enum Kind: String, ExpressibleByArgument, Decodable {
    /// The scorecard, and then the view of each design.
    case run
    /// The conflicts of one design, and their fix.
    case ask
    /// The page of `run --html`.
    case export
  }

  let text: [UInt8]
  let file: String
  let design: String?

  private static let threads: Int = ProcessInfo.processInfo.activeProcessorCount

  /// Ends the process with a message when it exceeds a limit.
  static func enforceLimits(seconds: Int, megabytes: Int) {
    let end = Sweep.wallClock() + Double(seconds)
    Thread.detachNewThread {
      while Sweep.wallClock() < end, peakMegabytes <= megabytes {
        Thread.sleep(forTimeInterval: 0.02)
      }
      let limit =
        peakMegabytes > megabytes
        ? "\(megabytes) MB (--memory-limit)" : "\(seconds) s (--time-limit)"
      send(
        PlaygroundUpdate.failure(
          "The run was stopped at the limit of \(limit). Use a shorter duration, a smaller load or fewer rows."
        )
      )
      _exit(Status.unknown.rawValue)
    }
  }

  private static var peakMegabytes: Int {
    var usage = rusage()
    // 0 is RUSAGE_SELF, whose Swift type depends on the C library.
    getrusage(0, &usage)
    #if canImport(Darwin)
      return usage.ru_maxrss >> 20
    #else
      return usage.ru_maxrss >> 10
    #endif
  }

  /// Two threads print, and their lines must not mix.
  private static let output: Mutex<FileHandle> = Mutex(.standardOutput)

  private static func send(_ update: JSON) {
    let line = Data((update.line + "\n").utf8)
    output.withLock { try? $0.write(contentsOf: line) }
  }

  func run(_ kind: Kind) throws {
    do {
      let scenarios = try Scenario.load(text, file: file, catalog: ScenarioInput.catalog)
      try NodeOptions.requirePrograms(of: scenarios)
      let chosen = scenarios.firstIndex { PlaygroundUpdate.name(of: $0) == design } ?? 0
      switch kind {
      case .run: try showAll(scenarios, first: chosen)
      case .ask: try advise(scenarios[chosen])
      case .export: try export(scenarios)
      }
    } catch let error as ScenarioError {
      Self.send(PlaygroundUpdate.errors(error))
    } catch {
      Self.send(PlaygroundUpdate.failure("\(error)"))
    }
    Self.send(PlaygroundUpdate.done)
  }

  private func source() throws -> ScenarioText {
    try ScenarioText(String(decoding: text, as: UTF8.self))
  }

  /// Runs every design with the file's seed, as `run` does.
  private func runs(of scenarios: [Scenario], progress: ([Run]) -> Void = { _ in }) throws -> [Run]
  {
    var options = RunOptions()
    options.store = .memory
    var runs: [Run] = []
    try Sweep(scenarios.map { Job(scenario: $0, seed: scenarios[0].seed) }, options).run(
      threads: Self.threads, isInterrupted: { false },
      each: { _, result in
        runs.append(try result.get().run)
        progress(runs)
      })
    return runs
  }

  private func showAll(_ scenarios: [Scenario], first: Int) throws {
    Self.send(PlaygroundUpdate.designs(scenarios))
    let runs = try runs(of: scenarios) {
      Self.send(PlaygroundUpdate.scorecard($0, isComplete: $0.count == scenarios.count))
    }
    let source = try source()
    for index in ([first] + runs.indices).distinct {
      Self.send(try PlaygroundUpdate.view(of: runs[index], scenarios[index], in: source))
    }
  }

  private func advise(_ scenario: Scenario) throws {
    guard scenario.tableWorkload != nil else {
      return Self.send(
        PlaygroundUpdate.failure("Only a workload of kind sql has transactions to coordinate."))
    }
    let search = try ConflictSearch(scenario)
    // If this seed shows no harm, the fix is that of a conflict's script.
    var remedy: Remedy?
    for changes in [["expect={}"]] + search.conflicts.prefix(1).map(\.overrides) where remedy == nil
    {
      let harmed = try scenario.changed(by: changes)
      remedy = Remedy.all(for: [(harmed, try runs(of: [harmed])[0])])[0]
    }
    Self.send(PlaygroundUpdate.advice(search, remedy, in: try source()))
  }

  private func export(_ scenarios: [Scenario]) throws {
    let runs = try runs(of: scenarios)
    let remedies = Remedy.all(for: Array(zip(scenarios, runs)))
    let report = RunReport(
      Array(zip(runs, remedies)), replay: ReplayLine.text(file, []), about: scenarios[0].about)
    Self.send(
      PlaygroundUpdate.page(report.html(try RunFigures(repeating: Array(zip(runs, scenarios))))))
  }
}
