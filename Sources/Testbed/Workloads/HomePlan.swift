// The `homes` of a scenario. Each key has a home region, and the calls on that key run there.

import Histories
import Simulation

/// Which parameter selects the region of a transaction's calls.
package struct HomePlan: Sendable {
  /// One entry of `by`. In `rows`, its two names are a table and a column.
  package struct Route: Sendable {
    package let transaction: String
    package let parameter: String
    /// Where the scenario has the two names.
    package let transactionMark: Mark
    package let parameterMark: Mark
  }

  package private(set) var routes: [Route] = []
  /// The entries of `rows`: a table, and the column that selects a row's home.
  package private(set) var rows: [Route] = []
  /// The share of the routed calls that come from their home. Nil if the parameters decide.
  package let local: Ratio?
  /// How long a home must be unreachable before its keys move. Nil if they never move.
  package let failover: Duration?
  /// The regions that can be a home. A witness has no data, and is not among them.
  package let regions: [Region.ID]
  package let mark: Mark
  /// The homes that the scenario states, by the text of their key.
  private var stated: [String: Region.ID] = [:]
  private let topology: Topology
  /// For each target, how often all tries of `draw` have missed it. It is nil once a draw has hit it.
  private var misses: [Target: Int?] = [:]

  /// What `local` asks of one draw.
  private struct Target: Hashable {
    let kind: Int
    let region: Region.ID
    let isLocal: Bool
  }

  /// A target that this many draws have missed, and none has hit, is out of reach.
  private static let mostMisses: Int = 8

  /// Reads `homes: {by: {transfer: payer}, local: 90%, failover: 30s}`.
  package init(_ options: inout Options, witness: Region.ID? = nil) {
    let by: Setting? = options.setting(
      "by", "parameter per transaction",
      "for each routed transaction, the parameter that selects its region. An integer selects the "
        + "region at that index, modulo the number of regions, and other values are hashed. "
        + "The name of a region sends all its calls there")
    let share: Ratio = options.ratio(
      "local", default: .never, "the share of the routed calls that come from their home region")
    options.describeDefault(of: "local", as: "randomness decides")
    local = options.has("local") ? share : nil
    failover = options.duration(
      "failover", in: .zero...Duration.seconds(86_400),
      "the time after which the keys of an unreachable home move to the next region, without "
        + "fencing (default: they never move)")
    let keys: Setting? = options.setting(
      "keys", "region per key", "the homes of single keys, such as {7: eu-west-1}")
    let columns: Setting? = options.setting(
      "rows", "column per table",
      "for some tables, the column that selects a row's home (default: the columns that the parameters of by select)"
    )
    options.finish()
    topology = options.topology
    regions = options.topology.ids.filter { $0 != witness }
    mark = options.mark
    if let keys { read(keys, options.problems) }
    routes = Self.routes(
      by, "by: expected transactions with a parameter each, such as by: {transfer: payer}",
      of: "parameter", options.problems)
    rows = Self.routes(
      columns, "rows: expected tables with a column each, such as rows: {stock: warehouse}",
      of: "column", options.problems)
  }

  private static func routes(
    _ setting: Setting?, _ expected: String, of kind: String, _ problems: Problems
  ) -> [Route] {
    guard let setting else { return [] }
    guard case .map(let entries) = setting.content, !entries.isEmpty else {
      problems.report(setting.mark, expected)
      return []
    }
    return entries.compactMap { entry in
      guard case .scalar(let name, _) = entry.value.content else {
        problems.report(
          entry.value.mark,
          "\(entry.name): expected the name of one \(kind), found \(entry.value.kind)")
        return nil
      }
      return Route(
        transaction: entry.name, parameter: name, transactionMark: entry.mark,
        parameterMark: entry.value.mark)
    }
  }

  private mutating func read(_ keys: Setting, _ problems: Problems) {
    guard case .map(let entries) = keys.content else {
      return problems.report(keys.mark, "keys: expected a map, found \(keys.kind)")
    }
    let names: [String] = regions.map(topology.name)
    for entry in entries {
      let name: String = entry.value.scalarText ?? entry.value.flow
      guard let index = names.firstIndex(of: name) else {
        problems.report(entry.value.mark, unknownName(name, "region with data", among: names))
        continue
      }
      stated[entry.name] = regions[index]
    }
  }

  /// Returns a key as `keys` names it.
  package static func text(ofKey value: Datum) -> String {
    if case .text(let text) = value { text } else { value.integer.map { "\($0)" } ?? "\(value)" }
  }

  /// Whether `keys` states the home of a key, or the key is the name of a region.
  package func fixesHome(of value: Datum) -> Bool {
    let text: String = Self.text(ofKey: value)
    return stated[text] != nil || isRegion(text)
  }

  /// Returns the parameter that selects a transaction's region, or nil if it is not routed.
  package func parameter(of transaction: String) -> String? {
    routes.first { $0.transaction == transaction }?.parameter
  }

  /// Returns the home of a key. The name of a region is at home in that region.
  package func home(of value: Datum) -> Region.ID {
    if !stated.isEmpty, let home = stated[Self.text(ofKey: value)] { return home }
    if let whole = value.integer {
      let count: Int64 = Int64(regions.count)
      return regions[Int((whole % count + count) % count)]
    }
    if case .text(let text) = value,
      let own = regions.first(where: { topology.name(of: $0) == text })
    {
      return own
    }
    var digest: Digest = Digest()
    digest.mix(Row(value))
    var hash: Random = Random(seed: digest.short)
    return hash.pick(regions)
  }

  /// Repeats a draw until its home is the client's region, or is not, as `local` asks.
  ///
  /// - Parameter kind: Tells apart the draws whose keys differ, such as those of two transactions.
  package mutating func draw<Drawn>(
    for region: Region.ID, kind: Int = 0, _ random: inout Random,
    _ draw: (inout Random) -> (Drawn, home: Region.ID?)
  ) -> (Drawn, home: Region.ID?) {
    var drawn: (Drawn, home: Region.ID?) = draw(&random)
    guard let local, drawn.home != nil else { return drawn }
    let target: Target = Target(kind: kind, region: region, isLocal: random.chance(local))
    var isHit: Bool { (drawn.home == region) == target.isLocal }
    let missed: Int? = misses[target, default: 0]
    // A region can be the home of no key.
    let tries: Int = missed == Self.mostMisses ? 0 : 64 * regions.count
    for _ in 0..<tries {
      if isHit { break }
      drawn = draw(&random)
    }
    if let missed {
      misses.updateValue(isHit ? nil : min(missed + 1, Self.mostMisses), forKey: target)
    }
    return drawn
  }

  /// Returns the home of an operation's first key.
  package func home(of intent: Intent) -> Region.ID {
    home(of: .integer(Int64(intent.steps.first?.keys.first ?? intent.key)))
  }

  /// Draws the next operation of a workload other than SQL. A draw that is not used leaves no trace in the workload.
  ///
  /// - Parameter region: The client's region.
  package mutating func next(
    of workload: inout any Workload, for client: Int, in region: Region.ID,
    _ supports: (Operation) -> Bool,
    _ random: inout Random
  ) -> Intent {
    guard local != nil else { return workload.next(for: client, supports, &random) }
    let ((intent, after), _) = draw(for: region, &random) { [workload, plan = self] random in
      var trial: any Workload = workload
      let intent: Intent = trial.next(for: client, supports, &random)
      return ((intent, trial), plan.home(of: intent))
    }
    workload = after
    return intent
  }

  /// Whether a name is that of a region which can be a home.
  package func isRegion(_ name: String) -> Bool {
    regions.contains { topology.name(of: $0) == name }
  }

  /// The regions that take the keys of a home, in the order in which they do.
  package func successors(of home: Region.ID) -> [Region.ID] {
    let index: Int = regions.firstIndex(of: home) ?? 0
    return Array(regions[(index + 1)...] + regions[..<index])
  }
}
