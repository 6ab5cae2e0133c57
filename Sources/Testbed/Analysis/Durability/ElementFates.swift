// Decides the fate of inserts, appends and removes. Nothing overwrites an element, so the survivors' final state shows which writes
// are missing. The journal only adds where each write was stored first.

import Histories
import Recordings
import Simulation

/// The fates of all writes to sets and lists.
struct ElementFates {
  let requests: WriteRequests
  let regions: RegionStates
  /// The journal of row changes; empty for a run on a real system.
  let changes: RowChanges
  let tables: [DataTable]

  private enum Evidence { case visible, missing, cancelled }

  /// Sets the fate of each write to a set or list, and its origin.
  ///
  /// - Parameter elements: The elements that the survivors hold under a key in the end.
  func decide(_ writes: inout [KeyWrite], elements: (Key) throws -> Set<Datum>) rethrows {
    guard writes.contains(where: \.isOfElement) else { return }
    let byElement = WritesByElement(writes)
    var final: [Key: Set<Datum>] = [:]
    var evidence = [Evidence?](repeating: nil, count: writes.count)
    for places in byElement {
      let first = places[places.startIndex]
      let key = writes[first].key
      if !final.keys.contains(key) { final[key] = try elements(key) }
      let isPresent = final[key]?.contains(writes[first].value) == true
      // An insert and a remove cancel out: the final state is the same whether both survived or neither did.
      var lastOpposite = Instant.zero
      for place in places where writes[place].isRemove != isPresent {
        lastOpposite = max(lastOpposite, requests[writes[place].request].returned)
      }
      for place in places where requests[writes[place].request].completion == .ok {
        let isInEffect = writes[place].isRemove != isPresent
        let sent = requests[writes[place].request].sent
        evidence[place] =
          isInEffect
          ? (isPresent ? .visible : .cancelled)
          : lastOpposite >= sent ? .cancelled : .missing
      }
    }
    let dataLosses = lastDataLosses
    // A remove can hide the loss of its insert, but only if a failure or a failover has happened.
    let mayHide = !changes.isEmpty && (regions.hasFailure || !dataLosses.isEmpty)
    let (holders, informed) = findOrigins(&writes, byElement)
    guard mayHide || evidence.contains(.missing) else { return }
    for places in byElement.lazy.filter({ mayHide && $0.count == 2 }).map(Array.init) {
      let (insert, remove) = (writes[places[0]], writes[places[1]])
      guard evidence[places[0]] == .cancelled, !insert.isRemove, remove.isRemove,
        !removes(remove, insertHeldBy: holders[places[0]]),
        fate(ofMissing: insert, holders: 0, dataLosses) > .lostToEarlierWrite
      else { continue }
      evidence[places[0]] = .missing
    }
    for place in writes.indices where evidence[place] == .missing {
      writes[place].fate = fate(ofMissing: writes[place], holders: holders[place], dataLosses)
      // A remove that had seen every insert has come undone. One with a version has lost to the timestamp of an earlier insert.
      if writes[place].fate == .discarded,
        informed.contains(place) || requests[writes[place].request].version != nil
      {
        writes[place].fate = .lostToEarlierWrite
      }
    }
    // The last write of a region that failed for good can be missing, and hide that its earlier ones never left the region either.
    for places in byElement where places.count > 1 {
      guard let last = places.last(where: { evidence[$0] == .missing }),
        writes[last].fate > .lostToEarlierWrite, let region = writes[last].origin?.region,
        !regions.survives(region)
      else { continue }
      let earlier: [Int] = Array(places).reversed().filter {
        $0 < last && evidence[$0] != nil && writes[$0].origin?.region == region
      }
      for place in earlier.prefix(while: { holders[$0] & regions.survivors == 0 }) {
        (evidence[place], writes[place].fate) = (.missing, writes[last].fate)
      }
    }
    decideCancelled(&writes, evidence)
  }

  /// Whether a remove explains the absence of an element: it was executed, and if by a primary, then by one that had the element.
  private func removes(_ remove: KeyWrite, insertHeldBy holders: UInt64) -> Bool {
    guard let (region, at) = remove.origin else { return false }
    guard regions.hasPrimaries else { return true }
    // A former primary that rolls the insert back also deletes its row.
    return holders & region.bit != 0
      && (holders != region.bit || regions.wasPrimary(region, at: at))
  }

  private func fate(ofMissing write: KeyWrite, holders: UInt64, _ dataLosses: [Region.ID: Instant])
    -> WriteFate
  {
    guard !changes.isEmpty else { return regions.hasPrimaries ? .rolledBack : .stranded }
    if let (region, at) = write.origin {
      if regions.wasPrimary(region, at: at) { return .rolledBack }
      let isDestroyed = !regions.survives(region) || dataLosses[region] ?? .zero >= at
      if isDestroyed, !write.isRemove || holders & regions.survivors & ~region.bit == 0 {
        return .stranded
      }
    }
    // An observed-remove set ignores the remove of an insert that its region has not seen. That is its rule for conflicts.
    return write.isRemove ? .discarded : .lostToEarlierWrite
  }

  /// When each region last lost data in a crash or with its disk.
  private var lastDataLosses: [Region.ID: Instant] {
    var losses: [Region.ID: Instant] = [:]
    for change in changes where change.losesData { losses[change.region] = change.at }
    return losses
  }

  /// Sets where each write was stored first. Returns the regions that stored each, a bit each, and the removes whose region had
  /// stored all acknowledged inserts of their element.
  private func findOrigins(_ writes: inout [KeyWrite], _ byElement: WritesByElement)
    -> (holders: [UInt64], informed: Set<Int>)
  {
    // By content. There are no more contents than changes.
    var authors = [Int32](repeating: -1, count: changes.count)
    var holders = [UInt64](repeating: 0, count: writes.count)
    var informed: Set<Int> = []
    for change in changes
    where (change.kind == .put || change.kind == .delete)
      && tables[Int(change.table)].elementColumn != nil
    {
      // A replica that installs a snapshot deletes rows without an author. A remove can delete them again later.
      if authors[change.content] < 0 {
        let places = byElement.places(of: KeyAndValue(key: change.key, value: change.detail))
        let author = places?.first {
          let request = requests[writes[$0].request]
          guard writes[$0].origin == nil, request.sent <= change.at else { return false }
          // A remove that found nothing stores nothing, and must not claim the row of a later insert.
          let isOver = request.completion == .ok && request.returned < change.at
          return writes[$0].isRemove ? change.kind == .delete || !isOver : change.kind == .put
        }
        if let author { writes[author].origin = (change.region, change.at) }
        // A later delete may only collect a tombstone, and says nothing about what the remove had seen.
        if let author, writes[author].isRemove,
          change.at <= requests[writes[author].request].returned,
          places?.allSatisfy({
            writes[$0].isRemove || holders[$0] & change.region.bit != 0
              || requests[writes[$0].request].completion != .ok
          }) == true
        {
          informed.insert(author)
        }
        authors[change.content] = Int32(author ?? -1)
      }
      if let author = authors[change.content].position { holders[author] |= change.region.bit }
    }
    return (holders, informed)
  }

  /// A write that left no trace shares the fate of the writes around it in the same region: it is lost if the one before it and
  /// the one after it are.
  private func decideCancelled(_ writes: inout [KeyWrite], _ evidence: [Evidence?]) {
    guard evidence.contains(.cancelled) else { return }
    var order: [Region.ID: [(at: Instant, place: Int)]] = [:]
    for (place, write) in writes.enumerated() where evidence[place] != nil {
      let request = requests[write.request]
      order[write.origin?.region ?? request.region, default: []]
        .append((write.origin?.at ?? request.returned, place))
    }
    for places in order.values {
      var (previous, between) = (WriteFate.survived, [Int]())
      for (_, place) in places.sorted(by: <) {
        if evidence[place] == .cancelled {
          between.append(place)
          continue
        }
        let fate = writes[place].fate
        if fate == previous, fate > .lostToEarlierWrite {
          for place in between { writes[place].fate = fate }
        }
        (previous, between) = (fate, [])
      }
    }
  }
}

extension RowChange {
  /// Whether a crash or a damaged disk destroyed data.
  var losesData: Bool { kind != .put && kind != .delete }
}
