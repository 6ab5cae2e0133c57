// The log and what belongs to it as rows of a region's database.

import Splitbrain

enum LogRows {
  private static let first = Objects.tables.count

  /// A row for each step of an entry. `whole` is 1 if the steps are one transaction.
  static let entries = Table(
    first, "log", key: ["number", "step"],
    columns: [
      "whole", "kind", "key", Column("a", .any), Column("b", .any), "client", "request", "region",
    ])
  /// The last request of each client that was carried out.
  static let clients = Table(first + 1, "clients", key: ["client"], columns: ["request"])
  /// One row: how far things are.
  static let meta = Table(
    first + 2, "meta", key: ["name"], columns: ["view", "normal", "committed"])

  static func put(_ entry: LogEntry, number: Int, in store: any Store) {
    let (steps, isWhole): ([Operation], Bool) =
      if case .transaction(let steps) = entry.request.operation { (steps, true) } else {
        ([entry.request.operation], false)
      }
    for (step, operation) in steps.enumerated() {
      store.put(
        entries, [Int64(number), Int64(step)],
        [isWhole ? 1 : 0] + operation.columns + [
          Int64(entry.request.id.client), entry.request.id.number, Int64(entry.region.index),
        ])
    }
  }

  static func remove(number: Int, from store: any Store) {
    for row in store.rows(entries, prefix: [Int64(number)]) {
      store.delete(entries, row[..<2])
    }
  }

  /// The whole log.
  static func log(in store: any Store) -> [LogEntry] {
    var log: [LogEntry] = []
    var steps: [Operation] = []
    let rows = store.rows(entries)
    for (place, row) in rows.enumerated() {
      steps.append(Operation(columns: row[3...6]))
      guard place + 1 == rows.count || rows[place + 1][0] != row[0] else { continue }
      let request = Request(
        id: Request.ID(number: row[8], client: UInt32(row[7])),
        operation: row[2] == 1 ? .transaction(steps) : steps[0])
      log.append(LogEntry(request: request, region: Region.ID(Int(row[9]))))
      steps = []
    }
    return log
  }
}

extension Operation {
  /// Kind, key and two values; a transaction is stored step by step.
  fileprivate var columns: Row {
    switch self {
    case .read(let key, let type): [0, Int64(key), Int64(type.rawValue), 0]
    case .write(let key, let value): [1, Int64(key)] + Row(value) + [0]
    case .compareAndSet(let key, let expected, let new): [2, Int64(key)] + Row(expected) + Row(new)
    case .increment(let key, let amount, nil): [3, Int64(key), amount, 0]
    case .increment(let key, let amount, let floor?): [4, Int64(key), amount, floor]
    case .insert(let key, let element): [5, Int64(key)] + Row(element) + [0]
    case .remove(let key, let element): [6, Int64(key)] + Row(element) + [0]
    case .append(let key, let element): [7, Int64(key)] + Row(element) + [0]
    case .transaction: [-1, 0, 0, 0]
    }
  }

  fileprivate init(columns all: Row) {
    let (key, value) = (Key(all[1]), all[datum: 2])
    switch all[0] {
    case 1: self = .write(key, value)
    case 2: self = .compareAndSet(key, expected: value, new: all[datum: 3])
    case 3: self = .increment(key, by: all[2], floor: nil)
    case 4: self = .increment(key, by: all[2], floor: all[3])
    case 5: self = .insert(key, value)
    case 6: self = .remove(key, value)
    case 7: self = .append(key, value)
    default: self = .read(key, DataType(rawValue: UInt8(all[2])) ?? .register)
    }
  }
}
