// Who is primary when, and changes of primary as those that take over know them. What a new primary lacks of what was acknowledged is lost,
// whether or not somebody overwrites it later: the white box behind a recovery point.

import Histories

/// The promotion or election of a region as primary.
public struct Takeover: Sendable, Hashable {
  /// The new primary.
  public let region: Region.ID
  /// The time of the promotion, counted from boot.
  public let at: Instant
  /// The newest version that the new primary has. It lacks all later writes of earlier epochs.
  public let last: Version
  /// The boundary between epochs. The new primary's versions are above it, and no version of an earlier primary is.
  public let epoch: Version
  /// The promoted shard, whose keys have this remainder when divided by `shards`.
  public let shard: Int
  /// The number of shards, each of which has its own version order.
  public let shards: Int

  /// Whether it has a write of an earlier primary; true of its own and later ones.
  package func has(_ version: Version) -> Bool { version <= last || version > epoch }

  /// Whether it orders the writes of a key.
  package func concerns(_ key: Key) -> Bool { shards == 1 || Int(key.magnitude) % shards == shard }
}

/// A write that a takeover had lost and that was done again since.
@usableFromInline package struct Restored: Sendable, Hashable {
  /// The version of the write.
  package let version: Version
  /// The shard that orders it.
  package let shard: Int

  package init(_ version: Version, shard: Int) {
    self.version = version
    self.shard = shard
  }
}

/// An event in which a region starts or stops acting as primary.
public struct RoleChange: Sendable, Hashable {
  /// The region whose role changed.
  public let region: Region.ID
  /// The time of the change, counted from boot.
  public let at: Instant
  /// Whether the region considers itself the primary after the change.
  public let isPrimary: Bool

  package init(region: Region.ID, at: Instant, isPrimary: Bool) {
    self.region = region
    self.at = at
    self.isPrimary = isPrimary
  }
}

/// What the world knows of changes of primary.
@usableFromInline package struct Succession: Sendable {
  /// Who took itself for the primary from when on, and until when.
  package internal(set) var roles: [RoleChange] = []
  /// The regions that take themselves for the primary, a bit each.
  package internal(set) var primaries: UInt64 = 0
  /// Who took over, and from whom it had which writes.
  @usableFromInline package internal(set) var takeovers: [Takeover] = []
  /// Writes that a takeover had lost and somebody brought back.
  @usableFromInline package internal(set) var restored: [Restored] = []

  /// Nothing yet.
  @usableFromInline package init() {}

  @inlinable var isEmpty: Bool { takeovers.isEmpty && restored.isEmpty }

  @usableFromInline mutating func append(_ other: Succession) {
    takeovers += other.takeovers
    restored += other.restored
  }
}

extension World {
  @usableFromInline mutating func note(_ told: Succession) { succession.append(told) }

  /// Keeps what a region takes itself for, if that is news.
  @inline(__always) mutating func note(isPrimary: Bool, at region: Int) {
    if (succession.primaries &>> region & 1 == 1) != isPrimary {
      changeRole(isPrimary: isPrimary, at: region)
    }
  }

  @inline(never) private mutating func changeRole(isPrimary: Bool, at region: Int) {
    succession.primaries ^= 1 << region
    succession.roles.append(RoleChange(region: Region.ID(region), at: now, isPrimary: isPrimary))
  }
}

extension Node {
  /// Records that this region has become primary, so that reports can attribute lost writes to the promotion.
  ///
  /// - Parameters:
  ///   - last: The newest version that this region has. Later writes of earlier epochs are lost.
  ///   - epoch: A version below all that this primary will assign, and not below any that an earlier primary assigned.
  ///   - shard: The promoted shard, whose keys have this remainder when divided by `shards`.
  ///   - shards: The number of shards.
  public mutating func takeOver(
    after last: Version, epoch: Version, shard: Int = 0, of shards: Int = 1
  ) {
    succession.takeovers.append(
      Takeover(
        region: region, at: trueNow, last: last, epoch: epoch, shard: shard, shards: shards))
  }

  /// Records that a write which was lost in a promotion has been applied again.
  public mutating func restore(_ version: Version, shard: Int = 0) {
    succession.restored.append(Restored(version, shard: shard))
  }
}
