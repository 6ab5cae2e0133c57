// What strategies that decide by majority have in common where there are two regions: a majority of two is both,
// so that each stops without the other, and a third that only votes is what helps.

import Simulation

extension Options {
  /// The region that votes and has no data, if there is one.
  mutating func witness() -> Region.ID? {
    let about =
      "a region that votes in elections but has no data, log or clients (default: none)"
    guard let setting = setting("witness", "region", about), let region = region(setting) else {
      return nil
    }
    if topology.count < 3 {
      reject("witness", "witness: needs at least two other regions with data; add a region")
    }
    return region
  }
}

extension Strategy {
  /// What to say of two regions that fence.
  func majorityOfTwo(_ topology: Topology) -> String {
    """
    a majority of two regions needs both. If \(topology.regions[0]) or \(topology.regions[1]) \
    fails, the other takes no writes, even if it is promoted. Add a third region, with data or \
    as the witness
    """
  }
}
