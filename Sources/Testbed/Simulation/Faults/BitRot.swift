// A disk that goes bad where it lies. A region's server loses power, and before it is back something on its disk
// is no longer what was written. The checksums of its file system tell when it boots; nobody can say what else is
// wrong, so the disk is replaced by an empty one. What a region may do that has lost all it promised is the
// question: "Redundancy Does Not Imply Fault Tolerance" (Ganesan et al., FAST 2017) found eight systems in
// which one such fault on one node harms the whole.

/// A region's server loses power, and its data with it.
package protocol DiskDamaging: Fault {
  /// What becomes of the disk.
  static var damage: DiskDamage { get }
  var choice: RegionChoice { get }
  init(_ choice: RegionChoice)
}

extension DiskDamaging {
  package static var concernsChecks: Bool { true }

  package init(_ options: inout Options) {
    self.init(
      options.regions(Self.name, or: [.any, .primary, .minority], many: true, Self.summary))
  }

  package func actions(
    in window: Range<Instant>, on topology: Topology, _ random: inout Random, _ tags: inout Tags
  ) -> [TimedAction] {
    let aims = choice.aims(in: topology, &random, &tags)
    // It is off by then; a primary goes by the number it is remembered under.
    let damage = aims.map { TimedAction(window.lowerBound, .damage($0.undo, Self.damage)) }
    let off = window.act(on: aims, { .crash($0) }, { .restart($0) })
    return off.prefix(aims.count) + damage + off.dropFirst(aims.count)
  }
}

/// One bit is another.
package struct BitRot: DiskDamaging {
  package static let name = "bit-rot"
  package static let summary =
    "Disk corruption: a region's server loses power and restarts with an empty disk; `for` is "
    + "the downtime"
  package static let example = "{at: 10s, for: 2s, bit-rot: us}"
  package static let damage = DiskDamage.flippedBit
  package let choice: RegionChoice
  package init(_ choice: RegionChoice) { self.choice = choice }
}

/// One write has gone where another belongs.
package struct MisdirectedWrite: DiskDamaging {
  package static let name = "misdirected-write"
  package static let summary =
    "A misdirected write corrupts a region's disk, and the server restarts with an empty disk; "
    + "`for` is the downtime"
  package static let example = "{at: 10s, for: 2s, misdirected-write: us}"
  package static let damage = DiskDamage.misdirectedWrite
  package let choice: RegionChoice
  package init(_ choice: RegionChoice) { self.choice = choice }
}
