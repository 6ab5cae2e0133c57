// Facts about primaries that follow from the changes of role.

import Simulation

extension [RoleChange] {
  /// The regions that are primaries after the last change.
  package var primaries: Set<Region.ID> {
    Set(map(\.region)).filter { region in last { $0.region == region }?.isPrimary == true }
  }

  /// The regions that are still primaries, although another region has taken over all their shards.
  package func replacedPrimaries(after takeovers: [Takeover]) -> [Region.ID] {
    let primaries = primaries
    let takeovers = takeovers.filter { primaries.contains($0.region) }
    let newest = Dictionary(grouping: takeovers, by: \.shard).values.compactMap { ofShard in
      ofShard.max { $0.epoch < $1.epoch }?.region
    }
    return Set(takeovers.map(\.region)).subtracting(newest).sorted()
  }
}

extension Succession {
  package var replacedPrimaries: [Region.ID] { roles.replacedPrimaries(after: takeovers) }

  /// Each time in a period that a region became a primary or took over a shard. One promotion can appear as both.
  package func promotions(during period: Range<Instant>) -> [RoleChange] {
    roles.filter { $0.isPrimary && period.contains($0.at) }
      + takeovers.filter { period.contains($0.at) }.map {
        RoleChange(region: $0.region, at: $0.at, isPrimary: true)
      }
  }
}
