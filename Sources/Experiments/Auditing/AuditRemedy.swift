// What to do about each hazard that an audit demonstrates.

extension Audit.Finding {
  /// Nil unless the outcome is a hazard.
  package var remedy: String? {
    guard outcome.isHazard else { return nil }
    guard outcome == .replicationStops else { return prevention }
    return prevention + " Alert on apply errors, because a stopped link blocks every later change."
  }

  private var prevention: String {
    if test.kind == .noPrimaryKey {
      return "Add a primary key, such as a UUID, so that a replicated change can find its row."
    }
    switch worst.race {
    case .countedKeys:
      return "Use UUID keys, or give each region its own sequence offset or range."
    case .sameKey:
      return "If two regions can choose the same key, add the region to the key, or insert each "
        + "key in one home region."
    case .randomKeys, .inserts:
      return "The keys differ, so the conflict comes from a trigger or another constraint. Fix "
        + "that hazard, or insert into this table in one region."
    case .updates where outcome == .diverges, .updateAndDelete where outcome == .diverges:
      return "Write each row in one home region, or use conflict resolution that picks the same "
        + "winner in every region."
    case .updates:
      return "Update each row in one home region, or record changes as inserts into an "
        + "append-only table."
    case .updateAndDelete:
      return "Delete a row in the region that updates it, or mark it as deleted and purge it later."
    case .duplicateInserts where outcome == .writeDiscarded:
      return "Both clients are told that they own the value, and one row is then replaced. Claim "
        + "unique values in one region or through consensus before you confirm them."
    case .duplicateInserts, .duplicateUpdates:
      return "Route all writes of a unique value to one region, add the region to the index, or "
        + "use consensus for this table."
    case .orphan where outcome == .silentlyViolated:
      return "Replicated changes skip foreign keys and cascades. Mark parents as deleted instead "
        + "of deleting them, or write a parent and its children in one region."
    case .orphan:
      return "Write a parent and its children in one region, or mark parents as deleted instead "
        + "of deleting them."
    case .increments:
      return "Both regions can spend the last unit. Update the row in one region, split the "
        + "amount between the regions (escrow), or use consensus."
    case .columns:
      return "Write the columns of this CHECK together and in one region. Merging by column can "
        + "combine two valid rows into an invalid one."
    case .firing:
      return "The trigger's own writes conflict. Let it insert rows with UUID keys, compute "
        + "totals when they are read, or fire it in one region."
    case .guarded:
      return "A trigger sees only its own region's rows. Send the writes that it guards to one "
        + "region, or use consensus."
    }
  }
}
