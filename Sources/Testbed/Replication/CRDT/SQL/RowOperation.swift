// The change of one SQL row as a CRDT operation: how its origin derives it from a write, and its effect in each region.

import Histories
import Simulation

extension CRDT {
  /// A transaction's change to one `MergedRow`.
  struct RowOperation {
    /// The change of one column.
    fileprivate struct Step {
      enum Kind: Int64 { case assign, add, cancel }

      let kind: Kind
      /// A position among all columns for `assign`, and otherwise among the delta columns.
      let position: Int
      /// The value or the amount. For `cancel`, each region's sequence number and sum in turn.
      let data: [Datum]
    }

    let key: Key
    private let isDelete: Bool
    private var steps: [Step] = []

    /// - Parameters:
    ///   - write: The row before and after the transaction.
    ///   - row: Its state at the origin.
    ///   - deltas: The delta columns of its table.
    ///   - writesWholeRow: Whether an update also assigns the columns that it leaves unchanged.
    ///   - stampsDelete: Whether a delete sets all columns to NULL, so that its timestamp competes with those of updates.
    init(
      _ write: RowWrite, on row: MergedRow, deltas: [Int], writesWholeRow: Bool, stampsDelete: Bool
    ) {
      key = write.key
      isDelete = !write.after.exists
      if isDelete, stampsDelete {
        steps = row.fields.indices.map { Step(kind: .assign, position: $0, data: [.null]) }
      }
      for (column, new) in write.after.values.enumerated() {
        let old = write.before.exists ? write.before.values[column] : nil
        guard let counter = deltas.firstIndex(of: column) else {
          if new != old || writesWholeRow {
            steps.append(Step(kind: .assign, position: column, data: [new]))
          }
          continue
        }
        guard new != old else { continue }
        var amount = old.flatMap { Datum.integer(0).adding(new, minus: $0) }
        if amount == nil {
          amount = new.adding(0, minus: 0)
          let seen = zip(row.updates, row.shares[counter]).flatMap {
            [.integer($0.sequence), $1.sum]
          }
          steps.append(Step(kind: .cancel, position: counter, data: seen))
          steps.append(Step(kind: .assign, position: column, data: [amount == nil ? new : 0]))
        }
        if let amount { steps.append(Step(kind: .add, position: counter, data: [amount])) }
      }
    }

    init(packed: Datum) {
      var (head, steps): ((key: Int64, isDelete: Int64), [Step]) = ((0, 0), [])
      packed.unpack { key, isDelete, packedSteps in
        head = (key, isDelete)
        while !packedSteps.isAtEnd {
          packedSteps.unpack { kind, position, values in
            var data: [Datum] = [values.datum()]
            while !values.isAtEnd { data.append(values.datum()) }
            steps.append(
              Step(kind: Step.Kind(rawValue: kind) ?? .assign, position: Int(position), data: data))
          }
        }
      }
      (key, isDelete, self.steps) = (Key(head.key), head.isDelete == 1, steps)
    }

    var packed: Datum {
      Datum(
        packing: Int64(key), isDelete ? 1 : 0,
        steps.map { Datum(packing: $0.kind.rawValue, Int64($0.position), $0.data) })
    }

    /// The new values of the columns that it overwrites.
    var assigned: [Int: Datum] {
      Dictionary(
        uniqueKeysWithValues: steps.filter { $0.kind == .assign }.map { ($0.position, $0.data[0]) })
    }

    func apply(to row: inout MergedRow, of call: Int64, in entry: Entry) {
      let origin = entry.origin.index
      for region in row.updates.indices {
        row.updates[region].superseded = max(
          row.updates[region].superseded, entry.seen[Region.ID(region)])
      }
      if entry.sequence > row.updates[origin].sequence {
        row.updates[origin].sequence = entry.sequence
        row.updates[origin].call = call
        row.updates[origin].isDelete = isDelete
      }
      for step in steps {
        switch step.kind {
        case .assign:
          guard entry.version > row.fields[step.position].version else { continue }
          row.fields[step.position] = MergedRow.Field(
            version: entry.version, call: call, value: step.data[0])
        case .add:
          let sum = row.shares[step.position][origin].sum
          row.shares[step.position][origin].sum = sum.adding(step.data[0], minus: 0) ?? sum
        case .cancel:
          for (region, share) in row.shares[step.position].enumerated() {
            guard let sequence = step.data[2 * region].integer, sequence > share.cancelled.sequence
            else { continue }
            row.shares[step.position][region].cancelled = (sequence, step.data[2 * region + 1])
          }
        }
      }
    }
  }
}
