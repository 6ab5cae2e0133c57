// Chooses the layouts in which a design lets a group of transactions do more than its calls do one after another.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The layouts of one scenario.
struct DesignLayouts {
  private static let mostSites: Int = 3
  private static let mostClientsOfSite: Int = 3
  /// The most clients among which one with the same rows is sought.
  private static let mostPartners: Int = 48

  /// Nil unless the strategy merges rows.
  let merger: RowMerger?
  /// Whether some transaction runs below serializable.
  let overlapsTransactions: Bool
  /// One client of each site. They are as far apart as the design allows.
  let distantClients: [Int]
  private let clientRegions: [Region.ID]
  private let standbys: LaggingStandbys?
  private let regionCount: Int
  private let judge: any TrialJudge

  init(of scenario: Scenario, _ workload: SQLWorkload, judge: any TrialJudge) {
    let regions: [Region.ID] = scenario.clientRegions
    merger = RowMerger(of: scenario, workload)
    overlapsTransactions = workload.levels.contains { $0 != .serializable }
    let apart: [Int] = scenario.acrossBoundaries(regions.distinct).compactMap(regions.firstIndex)
    // Two clients of one region can miss each other, unless that region commits by itself.
    let all: [Int] = merger?.commitsLocally == true ? apart : (apart + regions.indices).distinct
    distantClients = Array(all.prefix(Self.mostSites))
    clientRegions = regions
    standbys = scenario.strategy.capabilities.sql?.laggingStandbys(in: scenario.topology)
    (regionCount, self.judge) = (scenario.topology.count, judge)
  }

  /// The callers of two calls that can miss each other, or nil if the design has only one client.
  var distantCallers: (first: Caller, second: Caller)? {
    guard distantClients.count > 1 else { return nil }
    return (
      Caller(side: 0, client: distantClients[0], sequenceOffset: 0),
      Caller(side: 1, client: distantClients[1], sequenceOffset: merger?.sequenceSpacing ?? 0)
    )
  }

  var separation: ConflictTrial.Separation { merger == nil ? .failover : .merge }

  /// The clients of the region that has the data, or else of one that accepts writes.
  var clientsOfServer: [Int] {
    let primary: Region.ID? = standbys.map(\.primary).flatMap {
      clientRegions.contains($0) ? $0 : nil
    }
    return clients(in: primary ?? judge.writingRegion)
  }

  private func clients(in region: Region.ID?) -> [Int] {
    Array(
      clientRegions.indices.filter { clientRegions[$0] == region }.prefix(Self.mostClientsOfSite))
  }

  /// Returns the layouts of a group. Those with the simplest counterexamples come first.
  func layouts(for group: [SearchedTransaction], _ rules: [SearchedRule], _ runner: CallRunner)
    -> [Layout]
  {
    let profiles: ClientProfiles = ClientProfiles(group, runner)
    let needsOverlap: Bool =
      overlapsTransactions || group.contains(where: \.escapesSerialOrder)
      || Self.searchesDrawnValues(group, runner)
    var usual: [Layout] = usualLayouts(splitting: needsOverlap)
    for index in usual.indices where profiles.canDiffer {
      let own: Layout = usual[index]
      let sharesSite: Bool = own.clients.count == 1 || own.splitsTransactions
      let all: [Int] = own.clients.map { $0[0] } + (sharesSite ? own.clients[0] : [])
      usual[index].areClientsAlike = all.allSatisfy { profiles.areAlike($0, all[0]) }
    }
    var others: [Layout] = layoutsWithStandby(for: group, rules, runner)
    for index in others.indices { others[index].areClientsAlike = !profiles.canDiffer }
    return usual + usual.flatMap { withOtherPartners($0, profiles) } + others
  }

  /// Whether a transaction searches rows that have values from a sequence or from the clock. Those values are not in the order of the
  /// commits, even at serializable.
  private static func searchesDrawnValues(_ group: [SearchedTransaction], _ runner: CallRunner)
    -> Bool
  {
    guard !runner.workload.levels.isEmpty else { return false }
    let numbered: [Int] = runner.reach.examples(of: group).filter { example in
      example.move.map { $0.next.draws.total != example.state.draws.total } == true
    }.flatMap(\.writes).map(\.after.image.table)
    let drawn: Set<Int> = Set(numbered + runner.clockColumns.map { $0[0] })
    return group.contains { !$0.scans.isDisjoint(with: drawn) }
  }

  /// - Parameter splitting: Whether other calls can run between the statements of a transaction.
  private func usualLayouts(splitting: Bool) -> [Layout] {
    guard let merger, regionCount > 1, distantClients.count > 1 else {
      return [
        Layout(
          kind: .oneServer, clients: [clientsOfServer], splitsTransactions: splitting)
      ]
    }
    let sites: [[Int]] = distantClients.map { first in
      [first] + clients(in: clientRegions[first]).filter { !distantClients.contains($0) }
    }
    let whole: Layout = Layout(kind: .merge(merger), clients: sites)
    var split: Layout = whole
    split.splitsTransactions = true
    return splitting ? [whole, split] : [whole]
  }

  private func layoutsWithStandby(
    for group: [SearchedTransaction], _ rules: [SearchedRule], _ runner: CallRunner
  ) -> [Layout] {
    var all: [Layout] = []
    let hasRequests: Bool = runner.reach.examples(of: group).contains {
      $0.trace.transactionCount > 1
    }
    // In the layouts of a merge, each call stays at its site.
    let meetsStandby: Bool = merger == nil || runner.region.routesToOtherRegion
    if meetsStandby, hasRequests || group.contains(where: \.isReadOnly) {
      all += layoutsBesideStandbys(usesOtherRegion: runner.region.routesToOtherRegion)
    }
    // After a failover the tables are those of a serial run, so only the responses can show a lost call.
    let judgesResponses: Bool = rules.contains { $0.responses != nil }
    if merger == nil, regionCount > 1, distantClients.count > 1, judgesResponses {
      let isDeclared: Bool = standbys?.failsOver == true && judge.mayInjectAnyFailure
      all.append(
        Layout(
          kind: .failover(isDeclared ? .declared : .undeclared),
          clients: distantClients.prefix(2).map { [$0] },
          isPromised: isDeclared))
    }
    return all
  }

  /// Returns a layout for each way in which the clients of a region meet the standbys.
  private func layoutsBesideStandbys(usesOtherRegion: Bool) -> [Layout] {
    guard let standbys else { return [] }
    let failover: Layout.Failover =
      merger != nil || !judge.mayLose(standbys.primary)
      ? .none : standbys.failsOver ? .declared : judge.hasOperator ? .undeclared : .none
    let regions: [Region.ID] = clientRegions.distinct
    var layouts: [Layout] = []
    // A failover takes away the clients of the primary's region, so those come last.
    for region in regions.filter({ $0 != standbys.primary })
      + regions.filter({ $0 == standbys.primary })
    {
      let other: Region.ID? = usesOtherRegion ? Region.ID((region.index + 1) % regionCount) : nil
      guard let standby = Layout.Standby(standbys, own: region, other: other),
        !layouts.contains(where: { $0.standby == standby })
      else { continue }
      let kind: Layout.Kind = .standby(standby, region == standbys.primary ? .none : failover)
      layouts.append(Layout(kind: kind, clients: [clients(in: region)]))
    }
    return layouts
  }

  /// If a client's number selects its rows, the usual clients may never meet, or all act alike. Returns the layout with the client
  /// that shares the most rows with the first one, and with a client that acts otherwise.
  private func withOtherPartners(_ layout: Layout, _ profiles: ClientProfiles) -> [Layout] {
    guard profiles.canDiffer else { return [] }
    let first: Int = layout.clients[0][0]
    let needsOtherSite: Bool = layout.clients.count > 1 && !layout.splitsTransactions
    let known: [Int] =
      needsOtherSite
      ? layout.clients.dropFirst().map { $0[0] } : Array(layout.clients[0].dropFirst())
    let possible: [Int] = clientRegions.indices.filter { client in
      let isNear: Bool = clientRegions[client] == clientRegions[first]
      return client != first && (merger?.commitsLocally != true || isNear != needsOtherSite)
    }
    let partners: [Int] = known + possible.prefix(Self.mostPartners)
    let closest: Int? = partners.max {
      profiles.sharedRows($0, first) < profiles.sharedRows($1, first)
    }
    let unlike: Int? =
      layout.areClientsAlike ? partners.first { !profiles.areAlike($0, first) } : nil
    return [closest, unlike].compactMap(\.self).distinct.filter { !known.contains($0) }.map {
      partner in
      var other: Layout = layout
      other.clients = needsOtherSite ? [[first], [partner]] : [[first, partner]]
      other.areClientsAlike = false
      return other
    }
  }
}
