// Who took itself for the primary from when until when, from the changes of role that a run has.

import Analysis
import Simulation

/// A time in which a region took itself for the primary, counted from the first operation.
struct PrimaryPeriod {
  let region: Region.ID
  let from: Duration
  let until: Duration
}

extension Run {
  /// Those that did not end before the first operation, by when they ended.
  ///
  /// - Parameter end: When those that never did are to end.
  func primaryPeriods(until end: Duration) -> [PrimaryPeriod] {
    var since: [Region.ID: Duration] = [:]
    var periods: [PrimaryPeriod] = []
    func close(_ region: Region.ID, at time: Duration) {
      guard let begin = since.removeValue(forKey: region), time > .zero else { return }
      periods.append(PrimaryPeriod(region: region, from: max(.zero, begin), until: time))
    }
    for change in roles {
      let at = change.at - start
      if change.isPrimary { since[change.region] = at } else { close(change.region, at: at) }
    }
    for region in topology.ids { close(region, at: end) }
    return periods
  }
}

extension Run {
  /// The periods of the load in which a region is primary beside another, although there should be only one.
  var splitBrains: [PrimaryPeriod] {
    let periods: [PrimaryPeriod] = hasOnePrimary ? primaryPeriods(until: loadEnded - start) : []
    return periods.flatMap { one in
      periods.filter { $0.region != one.region }.map {
        PrimaryPeriod(
          region: one.region, from: max(one.from, $0.from), until: min(one.until, $0.until))
      }
    }.filter { $0.from < min($0.until, loadEnded - start) }
  }
}
