// From a scenario that shows something to the smallest that still does. Whatever is simpler is run, and kept if it shows
// the same; a change makes other runs of the same seed, so that a few seeds are tried each time.

import Analysis
import Checking
import Foundation
import Histories
import Running
import ScenarioFile
import Simulation

/// Makes a scenario smaller.
package struct Shrinker {
  /// How much there is to read in a run and its scenario: less comes first.
  package struct Size: Sendable, Comparable, CustomStringConvertible {
    package let faults: Int
    /// Of clients; the testbed's own reads at the end are not counted.
    package let operations: Int
    package let regions: Int
    /// How often faults happen, and what is left to chance: where they do, and what clients ask.
    let vagueness: Int
    let duration: Int64
    let text: String

    package static func < (left: Size, right: Size) -> Bool {
      let (one, two) = (left.parts, right.parts)
      if let place = one.indices.first(where: { one[$0] != two[$0] }) {
        return one[place] < two[place]
      }
      return left.text < right.text
    }

    private var parts: [Int64] {
      [faults, operations, regions, vagueness].map(Int64.init) + [duration, Int64(text.utf8.count)]
    }

    package var description: String {
      "\(faults) \(faults == 1 ? "fault" : "faults"), \(operations) "
        + "\(operations == 1 ? "operation" : "operations"), \(regions) \(regions == 1 ? "region" : "regions")"
    }
  }

  /// A scenario that shows it.
  package struct Small: Sendable {
    package fileprivate(set) var scenario: Scenario
    package let seed: UInt64
    package let size: Size
    let history: History
    /// One for each of the history's first rows.
    let turns: [ClientTurn]
    let steppedTurns: [ClientTurn]
    /// The operations that show it.
    let witness: History
    /// Whether nothing else came out otherwise than its file says.
    let isAsExpected: Bool
    /// The guarantees and invariants whose results fail the run.
    let failures: [Check]
  }

  /// What must be shown.
  package let signature: Signature
  /// What it began with.
  package let first: Small
  /// The smallest so far.
  package private(set) var best: Small
  /// How many runs it took.
  package private(set) var runs = 0
  /// Why the run of a candidate did not finish, if one did not.
  package private(set) var failure: String?
  /// Why each invalid candidate is no scenario, such as a fault on a region that it has removed.
  package private(set) var invalidCandidates: [String] = []
  /// Whether nothing that is simpler by one change shows it.
  package private(set) var isSmallest = false

  /// Whether the strategy's options may change too. By default only a swarm's tuning goes, because the rest is the design under test.
  package var simplifiesStrategy = false

  /// Whether the schema, the rows and the transactions stay as they are.
  package var keepsWorkload: Bool = false

  private var kept: [String] {
    (simplifiesStrategy ? [] : ["strategy"]) + (keepsWorkload ? ["workload"] : [])
  }
  private var circumstances: Circumstances
  /// Whether each candidate is tested for a bug of its own. That repeats its run, so it waits until the runs are small.
  private var testsOwnBugs: Bool = false
  private let threads: Int
  private var options = RunOptions.forSearching
  private var tried: Set<String> = []
  private var mostRuns: Int = .max
  /// How many seeds each change is tried with: few as long as that is enough.
  private var seeds = 4
  private static let mostSeeds = 64

  /// - Parameters:
  ///   - check: The name of the check whose anomaly to keep; nil: the first of the run's signatures.
  /// - Returns: nil if a run shows no such thing.
  package init?(
    _ scenario: Scenario, seed: UInt64, check: String?, threads: Int,
    store: RunOptions.StoreKind = .memory
  ) throws {
    options.store = store
    options.recordsTurns = true
    guard
      let (signature, result) = try Runner.findViolation(
        named: check, in: scenario, seed: seed, &options)
    else { return nil }
    self.signature = signature
    // An invariant depends on the rows alone.
    options.checksRecovery = !scenario.invariants.contains { $0.name == signature.check }
    self.threads = threads
    circumstances = try Circumstances(of: signature, in: result.run, scenario)
    first = Small(result, of: scenario, showing: signature, isAsExpected: false)
    best = first
    for length in RunCut.lengths(showing: signature, in: result.run, of: scenario) {
      guard let short = attempt(scenario.cut(to: length), seeds: 1) else { continue }
      best = short
      break
    }
    prepare()
  }

  /// Leaves out what is about other checks, and expects this one to fail.
  private mutating func prepare() {
    let nothing = Setting(.map([]))
    var source: Setting = best.scenario.source
    var expectation: Setting?
    let rule: Int? = best.scenario.invariants.firstIndex { $0.name == signature.check }
    if let rule, var entry = source["invariants"]?.elements[rule] {
      // The default name of an invariant depends on its position.
      entry = entry.with("name", .word(signature.check))
      source = source.with("invariants", Setting(.list([entry])))
    }
    switch signature.kind {
    case .check: expectation = .word("violated")
    case .limit: expectation = source["expect"]?[signature.check]
    case .count: expectation = .word("> 0")
    case .neverRecovered, .lostService: break
    }
    let head = nothing.with("name", .word(first.scenario.name)).with("seed", .word("\(first.seed)"))
    for derivation in [Derivation.bareCounterexample, .counterexample] {
      let rest: Setting = best.scenario.settings(for: derivation, from: source)
      // An invariant of the scenario's own is no guarantee that `expect` knows.
      for expected in [expectation.map { nothing.with(signature.check, $0) } ?? nothing, nothing] {
        let tree = Setting(.map(head.entries + rest.without(["name", "seed"]).entries))
        if let small = attempt(tree.with("expect", expected), seeds: seeds, orLarger: true) {
          best = small
          return
        }
      }
    }
  }

  /// Goes on until nothing simpler shows it, or so many runs are done.
  ///
  /// - Parameter told: Told of the smallest so far after each attempt, and how many runs that took.
  package mutating func shrink(
    runs most: Int, isInterrupted: () -> Bool = { false },
    told: (Small, _ runs: Int) -> Void = { _, _ in }
  ) {
    // Some runs are left for making the result readable.
    mostRuns = most - max(most / 10, min(most / 3, 50))
    defer {
      mostRuns = most
      beginTestingOwnBugs()
      if !isInterrupted() { roundTimes(isInterrupted) }
      if !isInterrupted() { spellOutStatements() }
      expectResults()
    }
    while !isSmallest {
      let size = best.size
      for pass in ShrinkPass.order {
        // Other settings often give a scenario a bug of its own.
        if pass == .settings { beginTestingOwnBugs() }
        var rest = pass.candidates(best, keeping: kept)[...]
        while let candidate = rest.popFirst() {
          guard runs < mostRuns, !isInterrupted() else { return }
          let before = runs
          if let small = attempt(
            candidate(), seeds: pass.isWorthAllSeeds(best) ? Shrinker.mostSeeds : seeds)
          {
            best = small
            if small.size.operations <= ShrinkPass.few { beginTestingOwnBugs() }
            // What has failed a moment ago mostly fails again: it waits for the next round.
            let done = pass.startsOver ? 0 : rest.startIndex - 1
            rest = pass.candidates(best, keeping: kept).dropFirst(done)
          }
          told(best, runs - before)
        }
      }
      guard runs < mostRuns else { return }
      guard best.size == size else { continue }
      isSmallest = seeds >= Shrinker.mostSeeds
      seeds *= 4
      tried = []
    }
  }

  /// Tests the smallest scenario so far, and starts again if one of the untested changes has given it a bug of its own.
  private mutating func beginTestingOwnBugs() {
    guard !testsOwnBugs else { return }
    testsOwnBugs = true
    guard hasOwnBug(best) else { return }
    (best, tried) = (first, [])
    prepare()
  }

  /// A scenario whose test fails counts as having one.
  private mutating func hasOwnBug(_ small: Small) -> Bool {
    do { return try circumstances.hasOwnBug(small.scenario, seed: small.seed) } catch {
      failure = failure ?? error.reasonOfFailure
      return true
    }
  }

  /// Makes `expect:` state what the smallest run violates. That does not change the run.
  private mutating func expectResults() {
    guard !best.failures.isEmpty else { return }
    let source: Setting = best.scenario.source
    let expect: Setting = best.failures.reduce(source["expect"] ?? Setting(.map([]))) {
      $1.verdict.validity == .violated ? $0.with($1.name, .word("violated")) : $0.without([$1.name])
    }
    do { best.scenario = try first.scenario.changed(to: source.with("expect", expect)) } catch {
      invalidCandidates.append(error.reasonOfFailure)
    }
  }

  /// The smallest scenario with an `expect:` that forbids what it shows, so that it fails while the bug exists.
  package var regressionTest: Setting {
    let source: Setting = best.scenario.source
    let isInvariant: Bool = best.scenario.invariants.contains { $0.name == signature.check }
    let demand: Setting? =
      switch signature.kind {
      case .check: isInvariant ? nil : .word("holds")
      case .limit: source["expect"]?[signature.check]
      case .count: .word("== 0")
      case .neverRecovered: .word("< \(best.scenario.duration)")
      case .lostService: .word(">= 100%")
      }
    guard let demand else { return source.without(["expect"]) }
    return source.with("expect", Setting(.map([])).with(signature.check, demand))
  }

  /// Rounds the times of the faults and of the script as far as the anomaly allows: all together, and then each of a few entries.
  private mutating func roundTimes(_ isInterrupted: () -> Bool) {
    let sections: [String] = ["faults", "script"]
    let all: [(section: String, index: Int)] = sections.flatMap { section in
      (best.scenario.source[section]?.elements ?? []).indices.map { (section, $0) }
    }
    for entries in [all] + all.prefix(all.count <= 40 ? all.count : 0).map({ [$0] }) {
      for grain in Setting.grains where !isInterrupted() {
        var tree: Setting = best.scenario.source
        for section in sections {
          guard var list = tree[section]?.elements else { continue }
          for entry in entries where entry.section == section {
            list[entry.index] = list[entry.index].withTimesRounded(to: grain)
          }
          tree = tree.with(section, Setting(.list(list)))
        }
        if tree.document == best.scenario.source.document { break }
        guard let small = attempt(tree, seeds: 8, orLarger: true) else { continue }
        best = small
        break
      }
    }
  }

  /// Gives each SQL statement its own step, so that the script shows how the transactions overlap. Even steps are tried first.
  private mutating func spellOutStatements() {
    let exact: [ClientTurn] = best.steppedTurns
    guard exact.contains(where: { !$0.laterSteps.isEmpty }) else { return }
    let times: [Duration] = Set(exact.flatMap { [$0] + $0.laterSteps }.map(\.at)).sorted()
    func spaced(_ turn: ClientTurn) -> ClientTurn {
      var turn: ClientTurn = turn
      (turn.at, turn.laterSteps) = (
        .milliseconds(100) * (times.firstIndex(of: turn.at) ?? 0), turn.laterSteps.map(spaced)
      )
      return turn
    }
    for turns in [exact.map(spaced), exact] {
      let end: Duration = turns.map { ($0.laterSteps.last ?? $0).at }.max() ?? .zero
      var tree: Setting = best.scenario.scripted(turns, seed: best.seed)
      if end >= best.scenario.duration {
        tree = tree.with("duration", .word("\(end + .milliseconds(100))"))
      }
      let plain: Setting =
        tree["workload"].map { tree.with("workload", $0.without(["statement-delay"])) } ?? tree
      if let small = attempt(plain, seeds: 1, orLarger: true) { return best = small }
    }
  }

  /// Runs a candidate. Returns nil if it is invalid, does not show the violation, or is no smaller.
  private mutating func attempt(_ tree: Setting, seeds: Int, orLarger: Bool = false) -> Small? {
    guard runs < mostRuns, tried.insert(tree.document).inserted else { return nil }
    let scenario: Scenario
    do { scenario = try first.scenario.changed(to: tree) } catch {
      invalidCandidates.append(error.reasonOfFailure)
      return nil
    }
    // An outage without `for` is shorter to write, but it is a permanent failure.
    guard
      scenario.faults.count(where: \.isPermanent)
        <= best.scenario.faults.count(where: \.isPermanent)
    else { return nil }
    let (signature, circumstances, limit) = (signature, circumstances, orLarger ? nil : best.size)
    if let limit, let script = scenario.script, limit <= Size(scenario, operations: script.count) {
      return nil
    }
    let seeds = [best.seed] + (1..<UInt64(seeds)).filter { $0 != best.seed }
    let mustBeAsExpected = best.isAsExpected
    // An explanation names the operations worth retaining. In a short script, trying each operation costs less than explaining.
    var options: RunOptions = options
    options.explainsRules = best.size.operations > ShrinkPass.few
    var found: Small?
    Sweep(seeds.prefix(mostRuns - runs).map { Job(scenario: scenario, seed: $0) }, options).run(
      threads: threads, isInterrupted: { found != nil },
      keeping: { result -> Result<Small?, any Error> in
        let isAsExpected = result.run.verdict == .holds
        guard result.run.shows(signature), isAsExpected || !mustBeAsExpected else {
          return .success(nil)
        }
        let small = Small(result, of: scenario, showing: signature, isAsExpected: isAsExpected)
        guard limit.map({ small.size < $0 }) ?? true else { return .success(nil) }
        return Result { try circumstances.hold(in: result.run, scenario) ? small : nil }
      },
      each: { _, result in
        runs += 1
        switch result.flatMap({ $0 }) {
        case .success(let shown): found = shown
        case .failure(let error): failure = failure ?? error.reasonOfFailure
        }
      })
    guard let found, !testsOwnBugs || !hasOwnBug(found) else { return nil }
    return found
  }
}

extension Shrinker.Small {
  init(_ result: RunResult, of scenario: Scenario, showing signature: Signature, isAsExpected: Bool)
  {
    self.init(
      scenario: scenario, seed: result.run.seed,
      size: Shrinker.Size(scenario, operations: scenario.script?.count ?? result.turns.count),
      history: result.run.history, turns: result.turns, steppedTurns: result.steppedTurns,
      witness: result.run.anomaly(of: signature)?.operations ?? History(),
      isAsExpected: isAsExpected,
      failures: result.run.checks.filter { $0.subject == .guarantee && $0.outcome == .violated })
  }

  /// Its file, which expects what it shows.
  package var document: String { document(scenario.source) }

  /// Returns some settings of this scenario as a file. Beside each turn of its script stands what came of it.
  package func document(_ source: Setting) -> String {
    let tree = source.with("seed", .word("\(seed)"))
    guard let script = scenario.script, scenario.tableWorkload == nil else { return tree.document }
    let entries = scenario.scripted(script, seed: seed)["script"]?.elements ?? []
    var rows = Array(turns.indices)
    let lines = zip(script, entries).map { turn, entry in
      let row = rows.firstIndex { turns[$0] == turn }.map { rows.remove(at: $0) }
      let what = row.map(history.label(of:)) ?? "never started"
      return "  - \(entry.flow)  # \(what.prefix { !$0.isNewline })\n"
    }
    return tree.without(["script"]).document + "script:\n" + lines.joined()
  }
}

extension Shrinker.Size {
  init(_ scenario: Scenario, operations: Int) {
    let drawn = scenario.source["faults"]?.elements.flatMap(\.entries).count(where: \.isAnyRegion)
    let drawnCalls: Int? =
      scenario.tableWorkload == nil ? 0 : scenario.script?.count { $0.sql == nil && $0.call == nil }
    self.init(
      faults: scenario.faults.count, operations: operations, regions: scenario.topology.count,
      vagueness: scenario.faults.reduce(drawn ?? 0) { $0 + $1.windows.count }
        + (scenario.script == nil ? operations + 1 : drawnCalls ?? 0),
      duration: scenario.duration.nanoseconds, text: scenario.source.document)
  }
}
