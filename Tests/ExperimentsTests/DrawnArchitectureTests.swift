// Invariances of decisions on drawn architectures, and their capacity against closed forms.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

/// A primary with a standby, each of whose resources has a drawn load after the loss of a region.
private struct Architecture {
  var rate: Double
  var writeShare: Double
  /// The real load of each resource, as a share of its capacity.
  var cores: Double
  var link: Double
  var tier: Double
  var depth: String

  init(_ seed: Int) {
    var random = Random(seed: UInt64(seed), stream: "architecture")
    let loads = [0.2, 0.4, 0.6, 0.7, 1.5]
    rate = random.pick([1_500, 2_000, 3_000])
    writeShare = random.pick([0.2, 0.5])
    cores = random.pick(loads)
    link = random.pick(loads)
    tier = random.pick(loads)
    depth = random.pick(["endpoint", "database"])
  }

  var isOverloaded: Bool { max(cores, link, tier) > 1 }

  var text: String {
    let request = "\(Int(cores / rate * 1e6))us"
    return """
      regions: [us-east-1, us-west-2]
      network: {preset: aws, bandwidth: \(Int(rate * writeShare * 20_000 * 8 / link))bps}
      machine: {cores: 1, read: \(request), write: \(request), apply: 1us, send: 1us, message: 1us}
      places: [{name: east, near: us-east-1, clients: 30}]
      workload:
        {kind: register, keys: 100000, rate: \(Int(rate))/s, record: 20kB, timeout: 5s, sessions: false,
         mix: {read: \(100 - Int(writeShare * 100)), write: \(Int(writeShare * 100))}}
      duration: \(rate > 100 ? 1 : 60)s
      traffic: {provider: route53, policy: failover, ttl: 5s, health-check: {interval: 10s, checkers: 1, depth: \(depth)}}
      capacity: {rate: \(Int(rate / tier / 2 * 60))/m}
      cost:
        {storage: 10GB, resolvers: 10, compute: {price: 0.05, instances: {us-east-1: 2, us-west-2: 2}}}
      requirements: {rto: 3m, rpo: 20s, survive: region}
      failures: [region]
      operator: {takes: 5s}
      strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 1s, lease: 5s, lag: 500ms}

      """
  }
}

@Suite struct DrawnArchitectureTests {
  private static let seeds = 1...SampleSize.of(quick: 3, full: 40)

  @Test(.slow, arguments: seeds)
  func capacityDecidesAtAnyScale(seed: Int) throws {
    var design = Architecture(seed)
    let real = try decide(design.text)
    #expect(real.verdict == (design.isOverloaded ? .violated : .holds), "\(design)")
    design.rate /= 100
    let small = try decide(design.text)
    #expect(small.verdict == real.verdict, "\(design)")
    #expect(small.flaws.isEmpty == real.flaws.isEmpty, "\(design)")
    #expect(small.findings.map(\.verdict) == real.findings.map(\.verdict), "\(design)")
  }

  @Test(.slow, arguments: seeds)
  func aSampleShowsTheRealUtilization(seed: Int) throws {
    var design = Architecture(seed)
    design.tier = 0.5
    let entry = try decide(design.text)
    let cell = try #require(entry.cells.first { $0.failure?.places == ["us-east-1"] })
    let found = try #require(cell.samples.first?.evidence.busiest?.utilisation)
    #expect(abs(found / max(design.cores, design.link) - 1) < 0.15, "\(design)")
  }

  @Test(.slow, arguments: seeds)
  func lessCapacityNeverTurnsAFailureIntoAPass(seed: Int) throws {
    let resources = [\Architecture.cores, \.link, \.tier]
    var design = Architecture(seed)
    design[keyPath: resources[seed % 3]] = 1.2
    #expect(try decide(design.text).verdict == .violated, "\(design)")
    design[keyPath: resources[seed / 3 % 3]] *= 10
    #expect(try decide(design.text).verdict == .violated, "\(design)")
  }

  @Test(.slow, arguments: seeds)
  func aDesignNeverLosesToItselfWithIdleInstances(seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: "bill")
    let presets = ["aurora-global-database", "postgres-streaming", "dynamodb-global-tables-mrec"]
    let text = """
      regions: [us-east-1, us-west-2]
      network: {preset: aws}
      strategy: {preset: \(random.pick(presets))}
      workload: {kind: register, keys: 100, rate: 40/s, record: \(random.pick([1, 30]))kB}
      duration: 4s
      capacity: {rate: 25/s}
      requirements: {steady-p99: 5s}
      cost:
        storage: \(random.pick([10, 50_000]))GB
        compute: {price: \(random.pick([0.02, 0.5])), instances: {us-east-1: 2, us-west-2: 2}}
      variants:
        - {name: idle, cost.compute.instances.us-west-2: \(3 + random.below(3))}
        - {name: lean}
      """
    var comparison = Comparison(try load(text), seeds: 1, firstSeed: UInt64(seed))
    comparison.run(.forDecisions, threads: 1)
    #expect(Decision(comparison.candidates).winner?.name == "lean", "\(text)")
  }

  @Test(.slow, arguments: seeds)
  func followingTheRemediesMakesEveryResultKnown(seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: "remedy")
    let presets = [
      "aurora-global-database", "rds-postgres-multi-az", "dynamodb-global-tables-mrec",
    ]
    let limits = ["rpo: 10s", "throughput: 5/s", "cost: 9000", "staleness: 20s", "survive: region"]
    let text = """
      regions: [us-east-1, us-west-2]
      network: {preset: aws}
      strategy: {preset: \(random.pick(presets))}
      workload: {kind: register, keys: \(random.pick([20, 1_000_000])), rate: 10/s, record: 1kB}
      traffic: {provider: route53, policy: latency, ttl: 5s}
      duration: 5s
      requirements: {rto: 6m, \(random.shuffled(limits).prefix(2).joined(separator: ", "))}
      """
    let remedies = [
      ("Add failures: [region]", "failures=[region]"), ("Add operator:", "operator={takes: 10s}"),
      ("Set operator.promotion", "operator.promotion=10s"), ("Set strategy.lag", "strategy.lag=1s"),
      ("Set machine.cpu", "machine.cpu=100us"), ("Add cost:", "cost.provider=aws"),
      ("Raise duration", "duration=8m"), ("set storage:", "cost.storage=1GB"),
      ("set resolvers:", "cost.resolvers=10"),
      ("set compute:", "cost.compute={price: 0.1, instances: {us-east-1: 2, us-west-2: 2}}"),
    ]
    var settings: [String] = []
    while case let obstacles = try decide(text, settings).findings.compactMap(\.obstacle),
      !obstacles.isEmpty
    {
      let next = remedies.filter { obstacles.joined().contains($0.0) && !settings.contains($0.1) }
      try #require(!next.isEmpty, "\(obstacles) after \(settings) in \(text)")
      settings += next.map(\.1)
    }
  }
}
