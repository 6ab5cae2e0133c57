// Replays the journal to find when each version of a row reached each region. A version arrives when the region stores it, or declines
// it because it lost a conflict. A version that is never sent arrives with the version that replaced it at its origin.

import Histories
import Recordings
import ScenarioFile
import Simulation

/// Every version of every row, in the order of creation.
struct RowVersions {
  struct RowVersion {
    let at: Instant
    let key: Key
    let origin: Region.ID
    /// A hash of the value. Metadata such as timestamps can differ between regions without any lag.
    fileprivate let value: UInt32
    fileprivate let row: Int32
    /// The previous version with the same content.
    fileprivate let earlier: Int32
    /// The position in the journal of the change that created it.
    fileprivate let birth: Int32
    /// The regions that have processed it on their present disks, a bit each.
    fileprivate var holders: UInt64 = 0
    /// When its origin replaced or lost it, and what took its place.
    fileprivate var replacedAt: Instant = .never
    fileprivate var successor: Int32 = RowVersions.none
    /// If rows merge, its origin's next version of the row.
    fileprivate var nextOwn: Int32 = RowVersions.none
  }

  private static let none: Int32 = -1
  /// The hash of a row that does not exist.
  private static let absent: UInt32 = 0

  private(set) var versions: [RowVersion] = []
  private let regions: Int
  /// By version and region.
  private var arrivals: [Instant] = []
  /// By the same positions: when a region first had a copy of the version with other metadata.
  private var agreements: [IntegerKey: Instant] = [:]
  /// The positions at which a version arrived only through the final reads.
  private var repaired: Set<Int> = []
  private let changes: RowChanges
  private var equalWrites: EqualWrites
  /// By row and region.
  private var held: [Int32] = []
  /// The newest version with each content.
  private var byContent: [Int32] = []
  /// The same by row and SQL transaction, because a region that merges a change stores other content. Nil without SQL.
  private var byWriter: [IntegerPair: Int32]?
  /// By row and region, the region's last own version. Nil unless rows merge, in which case only a
  /// later version of the same region brings an earlier one along.
  private var lastOwn: [IntegerKey: Int32]?
  /// When clients removed each element. Other deletes only collect tombstones or make room for a snapshot.
  private var removes: [KeyAndValue: [ClosedRange<Instant>]] = [:]

  /// When a version reached a region; `.never` if it did not. A version stops travelling when either region fails permanently.
  func arrival(of version: Int, in region: Int) -> Instant { arrivals[version * regions + region] }

  /// - Parameter end: The changes after this instant are no arrivals.
  init(_ recording: Recording, _ scenario: Scenario, until end: Instant) {
    regions = scenario.topology.count
    changes = recording.simulation?.rowChanges ?? RowChanges()
    equalWrites = EqualWrites(recording.clients.writes, timeout: scenario.workload.load.timeout)
    guard let simulation = recording.simulation, regions > 1 else { return }
    byWriter = recording.callRecord == nil ? nil : [:]
    lastOwn = byWriter != nil && scenario.strategy.capabilities.merging != nil ? [:] : nil
    if simulation.dataTables.contains(where: { $0.elementColumn != nil }) {
      noteRemoves(recording.clients.writes, timeout: scenario.workload.load.timeout)
    }
    // For each change, the version that its row had before it.
    var before: [Int32] = []
    var wiped: Set<Int> = []
    for change in changes {
      guard change.at <= end else {
        noteRepair(change)
        continue
      }
      switch change.kind {
      case .put, .delete:
        before.append(store(change, at: before.count))
        continue
      case .undo(let position):
        undo(changes[Int(position)], to: before[Int(position)], at: change.at)
      case .wipe:
        wiped.insert(change.region.index)
        wipe(change.region, at: change.at)
      }
      before.append(Self.none)
    }
    for change in simulation.declinedRows where change.at <= end {
      let named = change.value.integer.map { byWriter?[Self.name(change.row, $0)] ?? Self.none }
      guard let version = (named ?? byContent[change.content]).position else { continue }
      let place = version * regions + change.region.index
      if change.at >= versions[version].at { arrivals[place] = min(arrivals[place], change.at) }
    }
    resolve(lostAt: scenario.topology.ids.map(recording.permanentFailure), wiped: wiped)
  }

  private mutating func noteRemoves(_ requests: WriteRequests, timeout: Duration) {
    for request in requests {
      request.operation.forEachStep { step in
        guard case .remove(let key, let element) = step else { return }
        let end = request.completion == .ok ? request.returned : request.sent + timeout
        removes[KeyAndValue(key: key, value: element), default: []].append(request.sent...end)
      }
    }
  }

  private static func name(_ row: Int, _ writer: Int64) -> IntegerPair {
    IntegerPair(Int64(row), writer)
  }

  private mutating func noteRepair(_ change: RowChange) {
    guard change.kind == .put, change.content < byContent.count,
      let version = byContent[change.content].position
    else { return }
    repaired.insert(version * regions + change.region.index)
  }

  /// Returns the version that the change replaces.
  private mutating func store(_ change: RowChange, at position: Int) -> Int32 {
    while held.count <= change.row * regions {
      held.append(contentsOf: repeatElement(Self.none, count: regions))
    }
    while byContent.count <= change.content { byContent.append(Self.none) }
    let place = change.row * regions + change.region.index
    let old = held[place]
    let writer: Int64? = byWriter == nil ? nil : RowImage.writer(ofPacked: change.value)
    var new =
      writer.map { byWriter?[Self.name(change.row, $0)] ?? Self.none }
      ?? sent(change, over: old)
    if new == Self.none, change.kind == .put || isRemove(change) {
      new = create(change, at: position, writer == nil ? nil : RowImage(packed: change.value))
      if let last = lastOwn?.updateValue(new, forKey: IntegerKey(place)),
        versions[Int(last)].holders & change.region.bit != 0
      {
        versions[Int(last)].nextOwn = new
      }
    }
    held[place] = new
    if let version = new.position {
      versions[version].holders |= change.region.bit
      let slot = version * regions + change.region.index
      arrivals[slot] = min(arrivals[slot], change.at)
    }
    if old != new { replace(old, by: new, in: change.region, at: change.at) }
    // A SQL version names its transaction, so a copy needs no recognizing by its value.
    if byWriter == nil { noteAgreements(on: change.row, in: change.region.index, at: change.at) }
    return old
  }

  /// Compares a region's row with those of the others. Equal values of two writes are no arrival.
  private mutating func noteAgreements(on row: Int, in region: Int, at now: Instant) {
    let (own, value) = (held[row * regions + region], value(of: row, in: region))
    for other in 0..<regions {
      let theirs = held[row * regions + other]
      guard theirs != own, self.value(of: row, in: other) == value else { continue }
      if let own = birth(of: own), let theirs = birth(of: theirs),
        equalWrites.explain(own, and: theirs)
      {
        continue
      }
      for (version, target) in [(own, other), (theirs, region)] where version != Self.none {
        let slot = IntegerKey(Int(version) * regions + target)
        agreements[slot] = agreements[slot] ?? now
      }
    }
  }

  private func birth(of version: Int32) -> RowChange? {
    version.position.map { changes[Int(versions[$0].birth)] }
  }

  /// The version that a change copies. A row without a version number can return to an earlier content, so it is the oldest one that
  /// the region has neither processed nor skipped.
  private func sent(_ change: RowChange, over old: Int32) -> Int32 {
    var (found, next) = (Self.none, byContent[change.content])
    if next == old { return old }
    while let version = next.position, versions[version].holders & change.region.bit == 0 {
      let isSkipped = next < old && versions[Int(old)].origin == versions[version].origin
      if isSkipped, found != Self.none { break }
      (found, next) = (next, versions[version].earlier)
    }
    return found
  }

  private func isRemove(_ change: RowChange) -> Bool {
    removes[KeyAndValue(key: change.key, value: change.detail)]?.contains { $0.contains(change.at) }
      ?? false
  }

  private mutating func create(_ change: RowChange, at position: Int, _ image: RowImage?) -> Int32 {
    var hash = Digest()
    if let image {
      for value in image.values { value.eachWord { hash.mix($0) } }
    } else {
      change.value.eachWord { hash.mix($0) }
      change.detail.eachWord { hash.mix($0) }
    }
    let version = RowVersion(
      at: change.at, key: change.key, origin: change.region,
      value: change.kind == .delete ? Self.absent : UInt32(truncatingIfNeeded: hash.short) | 1,
      row: Int32(change.row), earlier: byContent[change.content], birth: Int32(position))
    let number = Int32(versions.count)
    versions.append(version)
    for _ in 0..<regions { arrivals.append(.never) }
    byContent[change.content] = number
    if let image { byWriter?[Self.name(change.row, image.writer)] = number }
    return number
  }

  private func value(of row: Int, in region: Int) -> UInt32 {
    held[row * regions + region].position.map { versions[$0].value } ?? Self.absent
  }

  private mutating func replace(_ old: Int32, by new: Int32, in region: Region.ID, at now: Instant)
  {
    guard let version = old.position, versions[version].origin == region else { return }
    (versions[version].replacedAt, versions[version].successor) = (now, new)
  }

  /// A crash has taken a change back.
  private mutating func undo(_ change: RowChange, to old: Int32, at now: Instant) {
    let place = change.row * regions + change.region.index
    if let version = held[place].position, held[place] != old {
      versions[version].holders &= ~change.region.bit
      let slot = version * regions + change.region.index
      if arrivals[slot] == change.at { arrivals[slot] = .never }
      replace(held[place], by: Self.none, in: change.region, at: now)
    }
    held[place] = old
    replace(old, by: Self.none, in: change.region, at: .never)
  }

  /// A region has lost its disk, and with it the versions that it had yet to send.
  private mutating func wipe(_ region: Region.ID, at now: Instant) {
    for place in stride(from: region.index, to: held.count, by: regions) {
      replace(held[place], by: Self.none, in: region, at: now)
      held[place] = Self.none
    }
    for version in versions.indices { versions[version].holders &= ~region.bit }
  }

  /// Fills in the arrivals that the journal does not show, from the newest version to the oldest.
  private mutating func resolve(lostAt: [Instant], wiped: Set<Int>) {
    for number in versions.indices.reversed() {
      let version = versions[number]
      for region in 0..<regions {
        let slot = number * regions + region
        if arrivals[slot] == .never {
          let arrival = impliedArrival(of: number, in: region, wasWiped: wiped.contains(region))
          // A version that a read could repair had outlived its origin.
          arrivals[slot] =
            repaired.contains(slot) ? arrival : min(arrival, lostAt[version.origin.index])
        }
        arrivals[slot] = min(arrivals[slot], lostAt[region])
      }
    }
    // A region that lost its disk lacks what it did not get again.
    for region in wiped where lostAt[region] == .never {
      for (place, version) in held.enumerated() where lostAt[place % regions] == .never {
        let row = place / regions
        if version > held[row * regions + region],
          versions[Int(version)].value != value(of: row, in: region)
        {
          arrivals[Int(version) * regions + region] = .never
        }
      }
    }
  }

  private func impliedArrival(of number: Int, in region: Int, wasWiped: Bool) -> Instant {
    let version = versions[number]
    // A region that copies a whole database does not say which versions are merged in its rows.
    if let next = version.nextOwn.position, !wasWiped { return arrival(of: next, in: region) }
    let successor =
      version.successor > number ? arrival(of: Int(version.successor), in: region) : .zero
    let agreement = agreements[IntegerKey(number * regions + region)] ?? .never
    return min(agreement, max(version.replacedAt, successor))
  }
}

extension Recording {
  /// When a region failed permanently; `.never` if it did not.
  fileprivate func permanentFailure(of region: Region.ID) -> Instant {
    guard lostRegions.contains(region) else { return .never }
    let untilEnd = downtimes.filter {
      $0.region == region && $0.window.upperBound == load.upperBound
    }
    return untilEnd.map(\.window.lowerBound).min() ?? .never
  }
}

extension RowImage {
  /// Returns the writer of a packed row, without reading its values. Returns nil for any other value.
  package static func writer(ofPacked row: Datum) -> Int64? {
    var writer: Int64?
    row.unpack { _, own, _ in writer = own }
    return writer
  }
}
