// What a network loses for a while. Schedules of which every message is lost or not by itself are noise; what breaks designs are
// regions that hear from some and not from others, as in Jepsen's partitions.

import Histories

/// Which links lose everything that is sent.
@usableFromInline struct LossyLinks {
  /// By sender, a bit for each receiver.
  @usableFromInline let receivers: [UInt64]

  /// None, those of one region, or a quarter of all.
  @inlinable init(_ regions: Int, _ random: inout Random) {
    let kind = random.below(4)
    let alone = random.below(regions)
    receivers = (0..<regions).map { region in
      switch kind {
      case 0: 0
      case 1: region == alone ? .max : 1 << UInt64(alone)
      default: random.next() & random.next()
      }
    }
  }

  @inlinable func lose(from sender: Region.ID, to receiver: Region.ID) -> Bool {
    receivers[sender.index] >> UInt64(receiver.raw) & 1 == 1
  }
}
