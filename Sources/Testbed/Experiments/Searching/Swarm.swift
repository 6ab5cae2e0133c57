// A scenario as one of many: for each seed other faults, and other regions, distances, clients, machines and options of the
// strategy, as far as its file lets them be set. What is drawn is a list of settings, so that whatever shows can be run again
// by itself.

import Histories
import Running
import ScenarioFile
import Simulation
import Workloads

/// What is drawn for one run.
struct Variation: Sendable, Hashable {
  /// What the run's own chance comes from.
  var seed: UInt64
  var regions: [String]
  /// Which of the swarm's workloads; 0 is the file's.
  var workload: Int
  /// Entries of `faults`.
  var faults: [String]
  /// For each of the swarm's knobs a change as `--set` has it; nil leaves it as the file has it.
  var knobs: [String?]
}

/// Draws variations of a scenario, or of one of a file's variants.
struct Swarm: Sendable {
  let scenario: Scenario
  /// Sets of regions that it can have; the first is its own.
  private let regions: [[String]]
  /// The changes for each workload that it can have; the first is its own. A guarantee that the file expects to hold must hold.
  /// Its other expectations are about its own faults, so their guarantees are only checked.
  private let workloads: [[String]]
  /// What else can be set in this scenario: for each knob, a change for each of its values.
  let knobs: [[String]]
  /// The faults beyond the fault model that it can have.
  private let beyond: [FaultMix.Kind]
  /// The kinds of messages that its strategy was seen to send.
  private let messages: [String]
  /// How its strategy elects a primary. Nil if the strategy holds no elections.
  let elections: Elections?

  /// What a scenario gets besides its own: names that networks know which know names.
  private static let spareRegions = [
    "us-east-1", "eu-west-1", "ap-southeast-1", "us-west-2", "sa-east-1", "eu-central-1",
    "ap-northeast-1",
  ]

  private static let knobs = [
    ("network.scale", ["0.1", "1", "3"]), ("workload.keys", ["1", "3", "20"]),
    ("workload.clients-per-region", ["1", "3", "10"]),
    ("workload.think", ["10ms", "50ms", "300ms"]),
    ("machine.sync", ["100us", "2ms", "20ms"]), ("clocks.skew", ["0s", "50ms", "1s"]),
  ]

  /// - Parameter settings: What somebody has set, as `--set` has it: that is not drawn, but for faults.
  init(_ scenario: Scenario, keeping settings: [String] = []) {
    func isOpen(_ path: String) -> Bool { !settings.contains { $0.hasPrefix(path + "=") } }
    self.scenario = scenario
    // Its own faults are not drawn, and may be about regions that are not.
    func allows(_ changes: String...) -> Bool {
      (try? scenario.changed(by: ["expect={}", "faults=[]"] + changes)) != nil
    }
    let own = scenario.topology.regions
    let all = own + Swarm.spareRegions.filter { !own.contains($0) }
    let others = (2...7).filter { $0 != own.count && $0 <= all.count }.map { Array(all.prefix($0)) }
    regions = [own] + others.filter { isOpen("regions") && allows(Swarm.setting(of: $0)) }

    // A design that is expected to break its schema in one run may break it anywhere in another.
    let isSafe = !scenario.guaranteesAskedFor.contains { scenario.wanted($0) == .violated }
    let ofSchema = scenario.tableWorkload == nil || isSafe ? [] : Guarantee.ofSchema
    // A promise is stricter than an expectation, which no longer applies once a fault breaks the strategy's assumptions.
    let promises = scenario.strategy.promises(in: scenario.topology)
    let judged = (scenario.guaranteesAskedFor + ofSchema).distinct.map { guarantee in
      let mustHold = scenario.wanted(guarantee) == .holds && !promises.contains(guarantee)
      return "\(Setting.word(guarantee.rawValue).flow): \(mustHold ? "holds" : "judged")"
    }
    func expect(_ entries: [String]) -> String { "expect={\(entries.joined(separator: ", "))}" }
    workloads =
      [[expect(judged)]]
      + Swarm.otherWorkloads(scenario).filter { isOpen("workload.kind") && allows($0) }.map {
        workload in
        [expect(judged.filter { allows(workload, expect([$0])) }), workload]
      }

    let strategy = scenario.source["strategy"].map {
      EmbeddedPreset.resolved($0, in: scenario.topology, Problems())
    }
    let open = type(of: scenario.strategy.strategy).knobs.filter { strategy?[$0.key] == nil }
    knobs = (Swarm.knobs + open.map { ("strategy.\($0.key)", $0.value) })
      .filter { isOpen($0.0) }
      .map { path, values in values.map { "\(path)=\($0)" }.filter { allows($0) } }
      .filter { !$0.isEmpty }

    var random = Random(seed: 0, stream: "swarm")
    let mix = Swarm.mix(own, scenario.duration)
    beyond = FaultMix.beyond.filter { allows("faults=[\($0(mix, &random))]") }
    (messages, elections) = Swarm.pilot(of: scenario)
  }

  /// Blind writes of registers cover what was lost or done twice; sets and counters keep it in sight.
  private static func otherWorkloads(_ scenario: Scenario) -> [String] {
    guard scenario.workload.name == RegisterWorkload.name, scenario.invariants.isEmpty else {
      return []
    }
    let load = (scenario.source["workload"] ?? Setting(.map([]))).without(["mix"])
    // A read takes as long as its set is large, and the final ones tell what is lost.
    return [["kind=set", "mix={insert: 99, read: 1}"], ["kind=counter"]].map {
      "workload=\(load.changed(by: $0, Problems()).flow)"
    }
  }

  /// Returns the kinds of messages and the elections of a short run in which the primary is lost twice.
  private static func pilot(of scenario: Scenario) -> ([String], Elections?) {
    let faults = "[{at: 500ms, for: 5s, isolate: primary}, {at: 7s, for: 2s, crash: primary}]"
    let pilot = try? scenario.changed(by: [
      "expect={}", "duration=11s", "workload.operations=100", "faults=\(faults)",
    ])
    var options = RunOptions.forDecisions
    (options.recordsCoverage, options.probesRecovery) = (true, false)
    guard let pilot, let result = try? Runner.run(pilot, seed: 2, options) else { return ([], nil) }
    let kinds = result.coverage?.kinds ?? []
    return (kinds.filter { !$0.isEmpty }, Elections(in: result.run, of: pilot))
  }

  private static func setting(of regions: [String]) -> String {
    "regions=[\(regions.joined(separator: ", "))]"
  }

  private static func mix(_ regions: [String], _ duration: Duration) -> FaultMix {
    let milliseconds = max(40, Int(duration.nanoseconds / 1_000_000))
    return FaultMix(regions, duration: duration) { random in
      let begin = milliseconds / 10 + random.below(milliseconds * 6 / 10)
      return "at: \(begin)ms, for: \(milliseconds / 40 + random.below(milliseconds * 3 / 10))ms"
    }
  }

  /// What a seed draws.
  ///
  /// - Parameters:
  ///   - faultsAlone: Whether all else stays as the file has it.
  ///   - withFailovers: Whether to draw chains of failovers, if the strategy holds elections. Nil lets the seed decide.
  func variation(_ seed: UInt64, faultsAlone: Bool = false, withFailovers: Bool? = nil) -> Variation
  {
    // Other faults would break a chain of failovers, so one run in five has such chains and little else.
    var focus = Random(seed: seed, stream: "swarm/failovers")
    let target = withFailovers ?? (focus.below(5) == 0) ? elections : nil
    let faultsAlone = faultsAlone || target != nil && focus.below(2) == 0

    var random = Random(seed: seed, stream: "swarm")
    let regions = faultsAlone ? self.regions[0] : random.pick(self.regions)
    let mix = Swarm.mix(regions, scenario.duration)
    // In every other run all that is promised must hold.
    let more = kinds(besidesThoseOf: mix, staysInModel: random.below(2) == 0)
    let workload = faultsAlone || random.below(2) == 0 ? 0 : random.below(workloads.count)
    let faults =
      if let target, regions.count > 2 {
        mix.failoverChains(target, &focus) + mix.faults(&random, share: random.pick([0, 0, 10]))
      } else {
        mix.faults(&random, more: more, share: random.pick([10, 25, 50]))
      }
    return Variation(
      seed: seed, regions: regions, workload: workload, faults: faults,
      knobs: knobs.map { !faultsAlone && random.below(2) == 0 ? random.pick($0) : nil })
  }

  /// The kinds of faults that this scenario can have besides those that all can.
  func kinds(besidesThoseOf mix: FaultMix, staysInModel: Bool) -> [FaultMix.Draw] {
    mix.ofProtocols(messages) + (staysInModel ? [] : beyond.map { kind in { kind(mix, &$0) } })
  }

  /// A variation as a scenario, and as `--set` has it. Of settings that do not go together the later ones are left out.
  func scenario(_ variation: Variation) -> (scenario: Scenario, changes: [String]) {
    let regions = variation.regions == regions[0] ? [] : [Swarm.setting(of: variation.regions)]
    let head = workloads[variation.workload] + regions
    var rest =
      ["faults=[\(variation.faults.joined(separator: ", "))]"] + variation.knobs.compactMap { $0 }
    while !rest.isEmpty {
      if let drawn = try? scenario.changed(by: head + rest) { return (drawn, head + rest) }
      rest.removeLast()
    }
    return (scenario, [])
  }
}
