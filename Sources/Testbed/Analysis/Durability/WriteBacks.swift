// Counts the lost updates of clients that read a number and write it back with an amount added. To
// the store, each write-back is a plain write that replaced its predecessor in the normal way, so
// only the numbers show that it had not seen that predecessor.

import Histories
import Recordings
import Simulation

/// The increments and transfers that were made of reads and writes.
struct WriteBacks {
  /// A value that a key had, or may have had.
  private struct Node {
    /// The history row of an acknowledged write-back; nil for any other write.
    let row: Int?
    /// The write whose value it read; nil for the initial value and for a blind write.
    let parent: Int?
    /// The first node of its chain of parents.
    let root: Int
    /// The number of acknowledged write-backs in that chain.
    let length: Int
  }

  private let clients: ClientRecord
  private var nodes: [Node] = []
  /// Of the writes with one value, the one with the longest chain. The count is thus a lower bound.
  private var byValue: [KeyAndValue: Int] = [:]

  /// Nil if no client wrote a number back.
  init?(_ clients: ClientRecord) {
    guard clients.history.functions.contains(where: { $0 == .increment || $0 == .transfer }) else {
      return nil
    }
    self.clients = clients
    for request in clients.writes where request.completion != .fail {
      guard case .write(let key, let value) = request.operation else { continue }
      add(request, writing: value, to: key)
    }
    guard nodes.contains(where: { $0.parent != nil }) else { return nil }
  }

  /// The number of acknowledged operations whose amount is missing from a final value.
  var lostUpdates: Int {
    // Under a blind write, or without a final read, the longest chain stands for the final value.
    var ends: [Int: Int] = [:]
    func extend(_ ends: inout [Int: Int], to node: Int) {
      let root = nodes[node].root
      if nodes[node].length > ends[root].map({ nodes[$0].length }) ?? -1 { ends[root] = node }
    }
    for node in nodes.indices { extend(&ends, to: node) }
    var finals: [Int: Int] = [:]
    for (key, reads) in clients.finalValues {
      for (_, answer) in reads {
        let values: [Datum] =
          switch answer {
          case .value(let value): [value ?? 0]
          case .values(let siblings): siblings.isEmpty ? [0] : siblings
          default: []
          }
        for node in values.compactMap({ byValue[KeyAndValue(key: key, value: $0)] }) {
          extend(&finals, to: node)
        }
      }
    }
    var isIncluded = nodes.map { _ in false }
    for end in ends.merging(finals, uniquingKeysWith: { $1 }).values {
      for node in sequence(first: end, next: { nodes[$0].parent }) { isIncluded[node] = true }
    }
    return Set(zip(nodes, isIncluded).compactMap { $1 ? nil : $0.row }).count
  }

  private mutating func add(_ request: WriteRequest, writing value: Datum, to key: Key) {
    let written = KeyAndValue(key: key, value: value)
    guard let amount = amount(of: request.row, for: key), let sum = value.integer else {
      _ = addRoot(written)
      return
    }
    let read = KeyAndValue(key: key, value: .integer(sum &- amount))
    let parent = byValue[read] ?? addRoot(read)
    let isAcknowledged = clients.history.completions[request.row] == .ok
    let node = Node(
      row: isAcknowledged ? request.row : nil, parent: parent, root: nodes[parent].root,
      length: nodes[parent].length + (isAcknowledged ? 1 : 0))
    if byValue[written].map({ (nodes[$0].root, nodes[$0].length) < (node.root, node.length) })
      ?? true
    {
      byValue[written] = nodes.count
    }
    nodes.append(node)
  }

  private mutating func addRoot(_ value: KeyAndValue) -> Int {
    byValue[value] = nodes.count
    nodes.append(Node(row: nil, parent: nil, root: nodes.count, length: 0))
    return nodes.count - 1
  }

  /// What an operation adds to a key; nil if it is neither an increment nor a transfer.
  private func amount(of row: Int, for key: Key) -> Int64? {
    let history = clients.history
    guard row >= 0, let amount = history.number(of: history.values[row]) else { return nil }
    return switch history.functions[row] {
    case .increment: amount
    case .transfer: history.keys[row] == key ? -amount : amount
    default: nil
    }
  }
}
