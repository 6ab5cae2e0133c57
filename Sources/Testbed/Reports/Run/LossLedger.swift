// Every acknowledged write that is gone, a line each: who wrote it, where and when, and who took over without it.

import Analysis
import Histories
import Simulation

/// The losses of a run as CSV, with times in seconds from the first operation.
package enum LossLedger {
  package static func text(_ run: Run) -> String {
    let history = run.history
    func seconds(_ at: Int64) -> String {
      fixed(Duration(nanoseconds: at - run.start.nanoseconds).seconds, 6)
    }
    let rows = run.measures.data.losses.map { loss -> [String] in
      let row = loss.row
      return [
        String(row), String(history.processes[row]), history.regionName(of: row) ?? "",
        history.functions[row].name,
        history.writtenKeys(of: row).map { history.name(of: $0) }.joined(separator: "; "),
        history.shapes[row] == .scalar ? history.name(ofValue: history.values[row]) : "",
        seconds(history.calls[row]), seconds(history.returns[row]),
        loss.takeover.map { run.topology.name(of: $0.region) } ?? "",
        loss.takeover.map { seconds($0.at.nanoseconds) } ?? "",
        loss.isOverwritten ? "yes" : "no",
      ]
    }
    let head = [
      "row", "process", "region", "operation", "key", "value", "called", "acknowledged",
      "taken-over-by", "taken-over-at", "overwritten",
    ]
    return ([head] + rows).map(CSV.line).joined()
  }
}

extension History {
  /// The keys that an operation changes. The column `keys` has none for a transaction.
  fileprivate func writtenKeys(of row: Int) -> [Key] {
    if functions[row] == .transfer { return [keys[row], receiver(of: row)] }
    guard shapes[row] == .steps else { return [keys[row]] }
    return steps(of: row).filter { $0.function != .read }.map(\.key).distinct
  }
}
