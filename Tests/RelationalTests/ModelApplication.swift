// A drawn application with two descriptions: its SQL, and a model in plain Swift. The model has its
// own merge and its own exhaustive search, so it shares no code with the search for conflicts.

import Simulation

/// Two items, each with a number, a status and the rows of a log.
struct ModelApplication {
  struct State: Hashable {
    var numbers: [Int]
    var statuses = [0, 0]
    /// The IDs of each item's rows in the log.
    var logs: [[Int]] = [[], []]
  }

  /// A condition or a rule about one item.
  struct Predicate {
    let sql: String
    let holds: (State, Int) -> Bool
  }

  enum Effect: Equatable {
    case add(Int)
    case setStatus(Int)
    case log, clearLog
  }

  struct Transaction {
    let name: String
    let conditions: [Predicate]
    let effects: [Effect]
  }

  private(set) var transactions: [Transaction] = []
  private(set) var rules: [Predicate] = []
  private let start: Int
  private let hasCounter: Bool

  private static let rows = "(SELECT count(*) FROM log WHERE item = items.id)"

  /// Draws transactions, and keeps the rules that no serial order of them breaks.
  init(seed: UInt64) {
    var random = Random(seed: seed, stream: "application")
    (start, hasCounter) = (random.pick([1, 2, 3]), random.below(3) > 0)
    let (start, most, rows) = (start, random.pick([1, 2]), Self.rows)
    let conditions =
      [
        Predicate(sql: "n > 0") { $0.numbers[$1] > 0 },
        Predicate(sql: "n = 0") { $0.numbers[$1] == 0 },
        Predicate(sql: "n < 4") { $0.numbers[$1] < 4 },
        Predicate(sql: "\(rows) < \(most)") { $0.logs[$1].count < most },
        Predicate(sql: "\(rows) = 0") { $0.logs[$1].isEmpty },
        Predicate(sql: "(SELECT count(*) FROM log) < 3") { state, _ in state.logs.joined().count < 3
        },
        Predicate(sql: "(SELECT min(s) = max(s) FROM items)") { state, _ in
          Set(state.statuses).count == 1
        },
      ] + (0...2).map { status in Predicate(sql: "s = \(status)") { $0.statuses[$1] == status } }
    let effects: [Effect] = [
      .add(1), .add(-1), .setStatus(0), .setStatus(1), .setStatus(2), .log, .log, .clearLog,
    ]
    let candidates = [
      Predicate(sql: "n >= 0") { $0.numbers[$1] >= 0 },
      Predicate(sql: "n <= 4") { $0.numbers[$1] <= 4 },
      Predicate(sql: "\(rows) <= \(most)") { $0.logs[$1].count <= most },
      Predicate(sql: "(SELECT count(*) FROM log) <= 3") { state, _ in state.logs.joined().count <= 3
      },
      Predicate(sql: "s <> 2 OR \(rows) = 0") { $0.statuses[$1] != 2 || $0.logs[$1].isEmpty },
      Predicate(sql: "s <> 0 OR \(rows) = 0") { $0.statuses[$1] != 0 || $0.logs[$1].isEmpty },
      Predicate(sql: "s <> 2 OR n = 0") { $0.statuses[$1] != 2 || $0.numbers[$1] == 0 },
      Predicate(sql: "n + \(rows) = \(start)") { $0.numbers[$1] + $0.logs[$1].count == start },
      Predicate(sql: "(SELECT sum(s) FROM items) < 4") { state, _ in state.statuses.reduce(0, +) < 4
      },
    ]
    // An application is worth a test only if one of its rules can break somehow.
    while rules.isEmpty {
      transactions = (1...3 + random.below(2)).map { number in
        let own = random.shuffled(effects)
        let isPair = random.below(2) == 0 && Self.column(of: own[0]) != Self.column(of: own[1])
        return Transaction(
          name: "t\(number)",
          conditions: Array(random.shuffled(conditions).prefix(1 + random.below(2))),
          effects: Array(own.prefix(isPair ? 2 : 1)))
      }
      let states = states(depth: 9)
      let (near, all) = (self.states(depth: 2), transactions)
      guard all.allSatisfy({ own in near.contains { run(own, 0, $0, id: 0) ?? $0 != $0 } }) else {
        continue
      }
      let serial = candidates.filter { rule in states.allSatisfy { Self.holds(rule, $0) } }
      rules = serial.filter { rule in
        near.contains { state in
          all.contains { own in
            let unguarded = Transaction(name: "", conditions: [], effects: own.effects)
            return run(unguarded, 0, state, id: 0).map { !Self.holds(rule, $0) } ?? false
          }
        }
      }
    }
  }

  private static func column(of effect: Effect) -> Int {
    switch effect {
    case .add: 0
    case .setStatus: 1
    case .log, .clearLog: 2
    }
  }

  func yaml(coordinated: [String] = []) -> String {
    let entries = transactions.map { transaction in
      let condition = transaction.conditions.map(\.sql).joined(separator: " AND ")
      let writes = transaction.effects.map { effect in
        switch effect {
        case .add(let amount): "UPDATE items SET n = n + \(amount) WHERE id = :item"
        case .setStatus(let status): "UPDATE items SET s = \(status) WHERE id = :item"
        case .log: "INSERT INTO log VALUES (:id, :item)"
        case .clearLog: "DELETE FROM log WHERE item = :item"
        }
      }
      let sql =
        ["SELECT \(condition) AS ok FROM items WHERE id = :item", "ABORT UNLESS :ok"] + writes
      return
        "    - {name: \(transaction.name), params: {id: serial, item: {range: [1, 2]}}, sql: \"\(sql.joined(separator: "; "))\"}"
    }
    let invariants = rules.enumerated().map {
      "  - {name: r\($0), when: always, sql: \"SELECT id FROM items WHERE NOT (\($1.sql))\"}"
    }
    let options =
      (hasCounter ? ", delta-columns: [items.n]" : "")
      + (coordinated.isEmpty ? "" : ", coordinated: [\(coordinated.joined(separator: ", "))]")
    return """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {kind: crdt\(options)}
      duration: 3s
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE items (id int PRIMARY KEY, n int, s int); CREATE TABLE log (id int PRIMARY KEY, item int)
        data: INSERT INTO items VALUES (1, \(start), 0), (2, \(start), 0)
        transactions:
      \(entries.joined(separator: "\n"))
      invariants:
      \(invariants.joined(separator: "\n"))
      """
  }

  // MARK: The model

  private static func holds(_ rule: Predicate, _ state: State) -> Bool {
    rule.holds(state, 0) && rule.holds(state, 1)
  }

  private func run(_ transaction: Transaction, _ item: Int, _ state: State, id: Int) -> State? {
    guard transaction.conditions.allSatisfy({ $0.holds(state, item) }) else { return nil }
    var next = state
    for effect in transaction.effects {
      switch effect {
      case .add(let amount): next.numbers[item] += amount
      case .setStatus(let status): next.statuses[item] = status
      case .log: next.logs[item].append(id)
      case .clearLog: next.logs[item] = []
      }
    }
    return next
  }

  private func states(depth: Int) -> Set<State> {
    var all: Set<State> = [State(numbers: [start, start])]
    var level = all
    for _ in 0..<depth {
      let next = level.flatMap { state in
        transactions.flatMap { own in
          [0, 1].compactMap { run(own, $0, state, id: state.logs[$0].count) }
        }
      }
      level = Set(next).subtracting(all)
      all.formUnion(level)
    }
    return all
  }

  private struct Side {
    var states: [State]
    var isCoordinated = false
  }

  private func sides(from state: State, calls: Int, firstID: Int, coordinated: [String]) -> [Side] {
    var (all, level) = ([Side](), [Side(states: [state])])
    for call in 0..<calls {
      level = level.flatMap { side in
        transactions.flatMap { own in
          [0, 1].compactMap { run(own, $0, side.states[call], id: firstID + call) }.map {
            Side(
              states: side.states + [$0],
              isCoordinated: side.isCoordinated || coordinated.contains(own.name))
          }
        }
      }
      all += level
    }
    return all
  }

  /// The later side wins each column that it has changed. The rows of the log are a set.
  private func merge(_ sides: [Side]) -> State {
    var merged = sides[0].states[0]
    for side in sides {
      for (old, new) in zip(side.states, side.states.dropFirst()) {
        for item in [0, 1] {
          let change = new.numbers[item] - old.numbers[item]
          if change != 0 {
            merged.numbers[item] = hasCounter ? merged.numbers[item] + change : new.numbers[item]
          }
          if new.statuses[item] != old.statuses[item] { merged.statuses[item] = new.statuses[item] }
          merged.logs[item].removeAll {
            old.logs[item].contains($0) && !new.logs[item].contains($0)
          }
          merged.logs[item] += new.logs[item].filter { !old.logs[item].contains($0) }
        }
      }
    }
    return merged
  }

  /// The rules that break after up to three calls, with two sides of up to two calls, or with three
  /// sides of one call. Only one side can have coordinated calls.
  func brokenRules(coordinated: [String] = []) -> Set<String> {
    var merged: Set<State> = []
    for state in states(depth: 3) {
      func own(_ calls: Int, _ side: Int) -> [Side] {
        sides(from: state, calls: calls, firstID: 100 * side, coordinated: coordinated)
      }
      let (second, third) = (own(2, 2), own(1, 3))
      for left in own(2, 1) {
        for right in second where !(left.isCoordinated && right.isCoordinated) {
          merged.insert(merge([left, right]))
          for last in third where left.states.count + right.states.count == 4 {
            if [left, right, last].count(where: \.isCoordinated) < 2 {
              merged.insert(merge([left, right, last]))
            }
          }
        }
      }
    }
    return Set(
      rules.indices.filter { rule in merged.contains { !Self.holds(rules[rule], $0) } }.map {
        "r\($0)"
      })
  }
}
