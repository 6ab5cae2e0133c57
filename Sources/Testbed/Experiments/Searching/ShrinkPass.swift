// What the shrinker tries, in its order: first what makes later runs short.

import Histories
import Simulation

/// One way to make scenarios simpler.
enum ShrinkPass {
  /// The strategy without the tuning options that a swarm draws.
  case tuning
  /// A script with shorter pauses.
  case idleTime
  /// Fewer faults, or once and at a named region what came often and anywhere.
  case faults
  /// Fewer clients, keys and operations of a load that is drawn.
  case load
  /// Some of the operations that the run had, as a script.
  case operations
  /// Any setting left out, or any number another.
  case settings

  /// The passes of one round. The first two are cheap, and come again once the load has become a short script.
  static let order: [ShrinkPass] = [
    .tuning, .idleTime, .faults, .load, .operations, .tuning, .idleTime, .settings,
  ]

  /// Whether its first candidates are worth another try as soon as one has succeeded.
  var startsOver: Bool { [.faults, .load, .operations].contains(self) }

  /// Operations that make a run of a millisecond.
  static let few = 16

  /// Smaller numbers make an anomaly rarer, after which nothing more can be taken out: so that is tried hard before.
  func isWorthAllSeeds(_ small: Shrinker.Small) -> Bool {
    startsOver && small.size.operations <= Self.few
  }

  /// Trees that are simpler by one change, the boldest first; each is made when its turn comes.
  ///
  /// - Parameter kept: The sections that must stay as they are.
  func candidates(_ small: Shrinker.Small, keeping kept: [String]) -> [() -> Setting] {
    let trees: [Setting]
    switch self {
    case .tuning: trees = small.withLessTuning
    case .idleTime: trees = small.scenario.withLessIdleTime
    case .faults: trees = small.simplerFaults
    case .load:
      let fewerRows: Setting? = small.scenario.tableWorkload?.withoutUnusedRows(
        in: small.scenario.source, small.scenario.invariants)
      trees = [fewerRows].compactMap(\.self) + small.lighterLoads
    case .settings:
      // A long script has thousands of numbers, and none is worth a run.
      let tree = small.scenario.source
      trees = tree.simpler(keeping: kept + (small.size.operations > Self.few ? ["script"] : []))
    case .operations:
      return small.fewerRows.map { rows in
        { small.scenario.scripted(rows.map { small.turns[$0] }, seed: small.seed) }
      }
    }
    return trees.map { tree in { tree } }
  }
}

extension Setting.Entry {
  var isAnyRegion: Bool { value.flow == RegionChoice.Word.any.rawValue }
}

extension Shrinker.Small {
  /// So many fit into a scenario's file.
  private static let mostTurns = 5_000

  /// The source without all options that have a value which a swarm draws, and then without each.
  fileprivate var withLessTuning: [Setting] {
    guard let strategy = scenario.source["strategy"] else { return [] }
    let drawn: [String] = type(of: scenario.strategy.strategy).knobs.filter { name, values in
      strategy[name].map { values.contains($0.flow) } == true
    }.map(\.key)
    return (drawn.isEmpty ? [] : [drawn] + drawn.map { [$0] }).map {
      scenario.source.with("strategy", strategy.without($0))
    }
  }

  fileprivate var simplerFaults: [Setting] {
    let tree = scenario.source
    guard let faults = tree["faults"]?.elements else { return [] }
    let plainer = faults.replacingOne { fault in
      let windows = scenario.faults.first { $0.text == fault.flow }?.windows ?? []
      let once = windows.prefix(windows.count > 1 ? 32 : 0).map { window in
        let at = Setting.Entry(name: "at", value: .word("\(window.lowerBound - Instant.zero)"))
        return Setting(.map([at] + fault.without(["every", "from", "until"]).entries))
      }
      return once
        + fault.entries.filter(\.isAnyRegion).flatMap { entry in
          scenario.topology.regions.map { fault.with(entry.name, .word($0)) }
        }
    }
    return [tree.without(["faults"])]
      + (faults.shorter() + plainer).map { tree.with("faults", Setting(.list($0))) }
  }

  fileprivate var lighterLoads: [Setting] {
    guard scenario.script == nil else { return [] }
    let counts = [size.operations / 2, size.operations * 3 / 4].map { "operations=\($0)" }
    return (["clients-per-region=1", "keys=1"] + counts).map {
      scenario.source.changed(by: ["workload.\($0)"], Problems())
    }
  }

  /// Rows to keep: those of the witness and what is near them; all but those of a kind; all but a stretch.
  fileprivate var fewerRows: [[Int]] {
    let rows = Array(turns.indices)
    let calls = Set(witness.calls)
    let shown = rows.filter { calls.contains(history.calls[$0]) }
    let keys = Set(shown.map { history.keys[$0] })
    let ofKeys = rows.filter { keys.contains(history.keys[$0]) }
    let near = [0, 2, 8, 32].map { reach in
      ofKeys.filter { row in shown.contains { abs($0 - row) <= reach } }
    }
    func withoutEach(_ kind: (Int) -> some Hashable) -> [[Int]] {
      rows.map(kind).distinct.prefix(16).map { one in
        rows.filter { kind($0) != one || calls.contains(history.calls[$0]) }
      }
    }
    let kinds = withoutEach { history.functions[$0] } + withoutEach { history.regions[$0] }
    return (near + [ofKeys] + kinds + rows.shorter(mostParts: 64) + [rows]).filter {
      !$0.isEmpty && $0.count <= Self.mostTurns
    }
  }
}
