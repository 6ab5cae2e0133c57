// The work that the playground gives to a child process. It prints its results as lines of JSON.

import ArgumentParser
import Foundation
import Splitbrain
import Synchronization

struct PlayTask {
  enum Kind: String, ExpressibleByArgument, Decodable {
    /// The scorecard, and then the view of each design.
    case run
    /// The conflicts of one design, and their fixes.
    case ask
    /// The messages of one design, for the map.
    case messages
    /// The page of `run --html`.
    case export
  }

  let text: [UInt8]
  let file: String
  /// The file that Save writes.
  let savedAs: String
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
      let chosen = scenarios.firstIndex { PlaygroundUpdate.name(of: $0) == design }
      switch kind {
      case .run: try showAll(scenarios, first: chosen)
      case .ask: try advise(scenarios[chosen ?? 0])
      case .messages:
        Self.send(
          try PlaygroundUpdate.messages(of: scenarios[chosen ?? 0], seed: scenarios[0].seed))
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

  /// - Parameter first: The design whose view comes first. By default, one that broke a rule.
  private func showAll(_ scenarios: [Scenario], first: Int?) throws {
    Self.send(PlaygroundUpdate.designs(scenarios, file: savedAs))
    let runs = try runs(of: scenarios) {
      Self.send(PlaygroundUpdate.scorecard($0, isSearched: false))
    }
    let source = try source()
    for index in ([first ?? PlaygroundUpdate.featuredDesign(among: runs)] + runs.indices).distinct {
      Self.send(
        try PlaygroundUpdate.view(of: runs[index], scenarios[index], among: runs, in: source))
    }
    let searched: [Run] = try ConflictGlance.completing(runs, threads: Self.threads)
    Self.send(PlaygroundUpdate.scorecard(searched, isSearched: true))
  }

  private func advise(_ scenario: Scenario) throws {
    let search: ConflictSearch? = scenario.tableWorkload == nil ? nil : try ConflictSearch(scenario)
    var before: Run = try runs(of: [scenario])[0]
    for conflict in search?.conflicts ?? [] { before.add(conflict.replayed) }
    let found: FixSearch = FixSearch.all(for: [(scenario, before)], threads: Self.threads)[0]
    let source: ScenarioText = try source()
    let fixes: [OfferedFix] = (found.remedy.map { [$0] + $0.alternatives } ?? []).map { remedy in
      OfferedFix(remedy, after: before, in: source) { text in
        let all: [Scenario] = try Scenario.load(
          Array(text.utf8), file: file, catalog: ScenarioInput.catalog)
        return try runs(of: all.filter { $0.variant == scenario.variant })[0]
      }
    }
    Self.send(PlaygroundUpdate.advice(search, fixes, from: found, after: before))
  }

  private func export(_ scenarios: [Scenario]) throws {
    let runs: [Run] = try ConflictGlance.completing(runs(of: scenarios), threads: Self.threads)
    let searches: [FixSearch?] = FixSearch.all(
      for: Array(zip(scenarios, runs)), threads: Self.threads)
    let report = RunReport(
      Array(zip(runs, searches)), replay: ReplayLine.text(savedAs, []), about: scenarios[0].about)
    Self.send(
      PlaygroundUpdate.page(report.html(try RunFigures(repeating: Array(zip(runs, scenarios))))))
  }
}
