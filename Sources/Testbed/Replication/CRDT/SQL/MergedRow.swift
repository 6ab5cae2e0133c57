// One row of a SQL table as a CRDT, made of the same three types that the built-in workloads use:
//
//   - Its existence is an element of an observed set. An insert or an update adds it, and a delete removes it.
//   - Each column is a last-writer-wins register. A delete leaves the values, so a write that wins against it restores the whole row.
//   - A delta column also has a counter. Its value is the register plus what each region has added. An insert, or a change from or to
//     NULL, writes the register and cancels the additions that it has seen.

import Histories
import Simulation

extension CRDT {
  /// The replicated state of a row.
  struct MergedRow {
    /// A region's last update of the row.
    struct Update {
      var sequence: Int64 = 0
      var call: Int64 = 0
      var isDelete: Bool = false
      /// The region's last update that a later update of this row had seen.
      var superseded: Int64 = 0

      /// Whether no other update has seen this one.
      var isConcurrent: Bool { sequence > superseded }
    }

    struct Field {
      var version: Version = .initial
      var call: Int64 = 0
      var value: Datum
    }

    /// What one region has added to a delta column.
    struct Share {
      var sum: Datum = 0
      /// The sum at the last of the region's updates that has been cancelled.
      var cancelled: (sequence: Int64, sum: Datum) = (0, 0)
    }

    /// By region.
    var updates: [Update]
    /// By column.
    var fields: [Field]
    /// By delta column, and then by region.
    var shares: [[Share]]

    /// The updates that no other update has seen.
    var concurrent: [Update] { updates.filter(\.isConcurrent) }

    var hasConflict: Bool { updates.count(where: \.isConcurrent) > 1 }

    /// The update that decides whether the row exists.
    ///
    /// - Parameter policy: Nil if the latest update does, whether or not it is a delete.
    private func winner(_ policy: SetPolicy?) -> Update? {
      let concurrent = updates.lazy.filter(\.isConcurrent)
      guard let policy else {
        return concurrent.first { $0.call == fields[0].call } ?? concurrent.first
      }
      return concurrent.first { $0.isDelete == (policy == .removeWins) } ?? concurrent.first
    }

    /// The values that SQL sees. Empty if the row does not exist.
    func values(in table: SQLTable, deltas: [Int], _ policy: SetPolicy?) -> [Datum] {
      // Without causal delivery, an update can arrive before the insert that gives the row its key.
      guard winner(policy)?.isDelete == false, !fields[table.key[0]].value.isNull else { return [] }
      var values = fields.map(\.value)
      for (column, shares) in zip(deltas, shares) {
        values[column] = table.columns[column].rounded(
          shares.reduce(values[column]) { $0.adding($1.sum, minus: $1.cancelled.sum) ?? $0 })
      }
      return values
    }

    func authorship(_ policy: SetPolicy?) -> RowAuthorship {
      let overruled = winner(policy).map { winner in
        concurrent.filter { $0.isDelete != winner.isDelete }.map { ($0.call, winner.call) }
      }
      return RowAuthorship(
        columns: fields.map(\.call), regions: updates.map(\.call), overruled: overruled ?? [])
    }

    /// Takes the least upper bound with another copy.
    mutating func join(_ other: MergedRow) {
      for (region, update) in other.updates.enumerated() {
        let isNewer = update.sequence > updates[region].sequence
        let superseded = max(updates[region].superseded, update.superseded)
        if isNewer { updates[region] = update }
        updates[region].superseded = superseded
        for counter in shares.indices {
          let share = other.shares[counter][region]
          if isNewer { shares[counter][region].sum = share.sum }
          if share.cancelled.sequence > shares[counter][region].cancelled.sequence {
            shares[counter][region].cancelled = share.cancelled
          }
        }
      }
      for (column, field) in other.fields.enumerated() where field.version > fields[column].version
      {
        fields[column] = field
      }
    }
  }
}

// MARK: Storage

extension CRDT.MergedRow {
  var packed: Datum {
    var data: [Datum] = []
    data.reserveCapacity(4 * (updates.count + fields.count) + 3 * shares.count * updates.count)
    for update in updates {
      data.append(.integer(update.sequence))
      data.append(.integer(update.call))
      data.append(.integer(update.isDelete ? 1 : 0))
      data.append(.integer(update.superseded))
    }
    for field in fields {
      data.append(.integer(field.version.major))
      data.append(.integer(field.version.minor))
      data.append(.integer(field.call))
      data.append(field.value)
    }
    for column in shares {
      for share in column {
        data.append(share.sum)
        data.append(.integer(share.cancelled.sequence))
        data.append(share.cancelled.sum)
      }
    }
    return Datum(packing: Int64(updates.count), Int64(fields.count), data)
  }

  init(packed: Datum) {
    var row: CRDT.MergedRow = CRDT.MergedRow(updates: [], fields: [], shares: [])
    packed.unpack { regions, columns, values in
      row.updates.reserveCapacity(Int(regions))
      for _ in 0..<regions {
        row.updates.append(
          Update(
            sequence: values.integer(), call: values.integer(), isDelete: values.integer() == 1,
            superseded: values.integer()))
      }
      row.fields.reserveCapacity(Int(columns))
      for _ in 0..<columns {
        let version = Version(values.integer(), values.integer())
        row.fields.append(Field(version: version, call: values.integer(), value: values.datum()))
      }
      while !values.isAtEnd, regions > 0 {
        var column: [Share] = []
        column.reserveCapacity(Int(regions))
        for _ in 0..<regions {
          column.append(Share(sum: values.datum(), cancelled: (values.integer(), values.datum())))
        }
        row.shares.append(column)
      }
    }
    self = row
  }
}
