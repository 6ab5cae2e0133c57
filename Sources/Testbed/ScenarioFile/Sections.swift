// The keys at the top of a scenario.

import Simulation

/// The single values at the top of a scenario.
struct Head {
  let name: String
  let about: String
  let seed: UInt64
  let duration: Duration
  let settle: Duration
  let hasRandomFaults: Bool

  init(_ top: inout Options, stem: String) {
    name = top.text("name", default: nil, "the scenario's name (default: the file name)") ?? stem
    about = top.text("about", default: nil, "a description of the scenario") ?? ""
    seed = UInt64(
      top.integer("seed", default: 1, in: 0...Int.max, "the seed for all randomness in the run"))
    duration = top.duration(
      "duration", default: .seconds(30), in: .milliseconds(1)...Limits.duration,
      "duration of the workload and the faults")
    settle = top.duration(
      "settle", default: .seconds(60), in: .milliseconds(1)...Limits.duration,
      "how long to wait for regions that make no progress after faults are healed; at least 30s is used"
    )
    hasRandomFaults = top.flag(
      "random-faults", default: false,
      "whether a swarm drew the faults. One fault with an effect is then enough evidence, a fault outside the fault model "
        + "excuses expectations, and RTO and RPO exposure are measured more coarsely")
  }
}

/// The trees at the top of a scenario.
struct Sections {
  let regions: Setting?
  let network: Setting?
  let machine: Setting?
  let clocks: Setting?
  let strategy: Setting?
  let workload: Setting?
  let places: Setting?
  let traffic: Setting?
  let homes: Setting?
  let capacity: Setting?
  let script: Setting?
  let faults: Setting?
  let invariants: Setting?
  let expect: Setting?
  let cost: Setting?
  let requirements: Setting?
  let runbook: Setting?
  let failures: Setting?
  let standbyOperator: Setting?

  init(_ top: inout Options) {
    regions = top.setting("regions", "regions", "the region names (1 to \(Topology.most) regions)")
    network = top.setting("network", "network", "latencies and other link properties")
    machine = top.setting("machine", "machine", "CPU and disk settings of each region's server")
    clocks = top.setting("clocks", "clocks", "initial clock skew and drift")
    strategy = top.setting("strategy", "strategy", "the replication strategy and its options")
    workload = top.setting("workload", "workload", "the clients' operations and load")
    places = top.setting(
      "places", "places", "client locations (default: clients are in the regions)")
    traffic = top.setting("traffic", "traffic", "how clients are routed to regions")
    homes = top.setting(
      "homes", "homes", "with a SQL workload, the home region that runs the calls on each key")
    capacity = top.setting("capacity", "capacity", "the capacity of each region's app tier")
    script = top.setting(
      "script", "script",
      "an explicit schedule of client operations, instead of a random load; shrink writes one. A script of SQL runs beside the workload's transactions if it has DDL, or if the workload sets rate or think"
    )
    _ = top.setting(
      "procedure", "procedure",
      "the steps of an operator, beside the writes of script; audit --migration --out writes one")
    faults = top.setting("faults", "faults", "the faults to inject, and their timing")
    invariants = top.setting(
      "invariants", "invariants", "SQL queries that are checked on every region's database")
    expect = top.setting(
      "expect", "expect", "expected results, checked in addition to the strategy's guarantees")
    cost = top.setting("cost", "cost", "the cost model: prices, storage and instances")
    runbook = top.setting(
      "runbook", "runbook", "the manual or automated steps to follow when a region fails")
    requirements = top.setting(
      "requirements", "requirements",
      "the requirements that a design must meet to be recommended by splitbrain decide")
    failures = top.setting(
      "failures", "failures",
      "the kinds of failure that decide and compare run each design through, at each of its places")
    standbyOperator = top.setting(
      "operator", "operator", "a person who promotes a standby when a manual failover is needed")
    _ = top.setting(
      "cell", "text",
      "run one cell of the failure matrix instead of the scenario's faults, such as "
        + "region:us-east-1; replay commands set it")
  }
}
