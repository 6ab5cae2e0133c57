// Different keys may have any homes. A replay states the homes that its trial needs, if the usual rule
// gives those keys others.

import Histories
import ScenarioFile
import Simulation
import Workloads

extension ConflictTrial {
  /// Returns the value of `homes.keys` that keeps the sides apart, or together if they overlap on one
  /// server. Returns nil if the scenario's own homes do that.
  func statedHomes(in scenario: Scenario) -> Setting? {
    guard let homes = scenario.homes, [.merge, .overlap, .schedule].contains(kind) else {
      return nil
    }
    var known: [(side: Int, key: Datum, home: Region.ID)] = []
    var stated: [Setting.Entry] = []
    for step in steps {
      guard let side = step.side, let key = step.homeKey,
        !known.contains(where: { $0.key == key })
      else { continue }
      let usual: Region.ID = homes.home(of: key)
      let taken: [Region.ID] = known.filter { $0.side != side }.map(\.home)
      let wanted: Region.ID? =
        homes.fixesHome(of: key)
        ? nil
        : kind != .merge ? taken.first : ([usual] + homes.regions).first { !taken.contains($0) }
      known.append((side, key, wanted ?? usual))
      guard let wanted, wanted != usual else { continue }
      stated.append(
        Setting.Entry(
          name: HomePlan.text(ofKey: key), value: .word(scenario.topology.name(of: wanted))))
    }
    return stated.isEmpty
      ? nil : Setting(.map((scenario.source["homes"]?["keys"]?.entries ?? []) + stated))
  }
}
