// Transactions that append to lists, as transactions over registers, so that the axioms of weak isolation judge both.
// A list is a register that holds its last element; whoever read the list read all its elements, each of which is
// a register of its own that is written once. What the longest read of a list tells of the order of its appends,
// and that those which it does not show came later, is told to the commit order besides.

import Histories

struct ListTransactions {
  /// The same rows, over registers.
  private(set) var registers = History()
  /// Appends to one list that came one after the other, and the row that shows it.
  private(set) var told: [(before: Int, after: Int, witness: Int, key: Key)] = []

  /// Why lists are more than registers can stand for, in words; nil if they are not.
  private(set) var doubt: String?

  private var elements: [Element: Key] = [:]
  /// The list of each register that stands for an element.
  private var lists: [Key: Key] = [:]
  /// What anybody appended; other elements tell nothing of who came first.
  private var appended: Set<Element> = []
  /// The keys of the lists, and the last one that was given to an element: those after them, round the end of the range.
  private let taken: Set<Key>
  private var last: Key
  /// The keys that are registers after all.
  private let written: Set<Key>

  private struct Element: Hashable {
    var key: Key
    var value: ValueID
  }

  init(_ history: History) {
    taken = Set(history.steps.lazy.map(\.key))
    last = taken.max() ?? 0
    written = Set(history.steps.lazy.filter { $0.function == .write }.map(\.key))
    for step in history.steps where step.function == .append {
      appended.insert(Element(key: step.key, value: step.value))
    }
    registers = History(namesOf: history)
    registers.evidence = history.evidence
    for row in 0..<history.count {
      var entry = history[row]
      if history.functions[row] == .transaction {
        var steps: [Step] = []
        translate(history, row, &steps)
        entry.shape = .steps
        (entry.value, entry.extra) = registers.store(steps: steps)
      }
      registers.append(entry)
    }
    tellOrders(history)
  }

  /// The register of one element of a list.
  private mutating func register(_ key: Key, _ value: ValueID) -> Key {
    let element = Element(key: key, value: value)
    if let known = elements[element] { return known }
    repeat { last &+= 1 } while taken.contains(last)
    (elements[element], lists[last]) = (last, key)
    return last
  }

  /// The list that a register stands for, or for an element of which.
  func list(of register: Key) -> Key { lists[register] ?? register }

  private mutating func translate(_ history: History, _ row: Int, _ steps: inout [Step]) {
    var own: [Key: [ValueID]] = [:]
    for step in history.steps(of: row) {
      if step.function == .append, step.shape == .scalar {
        own[step.key, default: []].append(step.value)
        steps.append(Step(function: .write, key: step.key, shape: .scalar, value: step.value))
        steps.append(
          Step(
            function: .write, key: register(step.key, step.value), shape: .scalar,
            value: step.value))
        continue
      }
      let isList = step.shape == .list && (step.extra == 0 || !written.contains(step.key))
      guard step.function == .read, isList else {
        steps.append(step)
        continue
      }
      let list = history.list(of: step).filter {
        appended.contains(Element(key: step.key, value: $0))
      }
      let mine = own[step.key] ?? []
      let others = list.suffix(mine.count).elementsEqual(mine) ? list.dropLast(mine.count) : list
      for value in others {
        steps.append(
          Step(function: .read, key: register(step.key, value), shape: .scalar, value: value))
      }
      steps.append(
        list.last.map { Step(function: .read, key: step.key, shape: .scalar, value: $0) }
          ?? Step(function: .read, key: step.key, shape: .none, value: 0))
    }
  }

  private mutating func tellOrders(_ history: History) {
    let transactions = Transactions(history)
    let lists = ListAppend(transactions)
    // Only the longest read of a list tells its order: others must agree with it.
    var findings = IsolationFindings(transactions)
    lists.addAnomalies(to: &findings)
    let odd = findings.names.first(where: ["duplicate-elements", "incompatible-order"].contains)
    doubt = (lists.repeated == nil ? odd : "duplicate-appends").map {
      "\($0): the lists do not determine a single append order"
    }
    let (starts, unseen) = lists.unseen()
    let witnesses = longestReads(transactions, lists)
    for key in transactions.keys.indices {
      guard lists.length(key) > 0, let witness = witnesses[key] else { continue }
      func tell(_ before: Int, _ after: Int) {
        let rows = [before, after].map {
          Int(transactions.rows[Int(lists.writes.writers[$0])])
        }
        guard rows[0] != rows[1] else { return }
        told.append((rows[0], rows[1], witness, transactions.keys[key]))
      }
      var last: Int?
      for place in 0..<lists.length(key) {
        guard let write = lists.write(key, at: place), lists.mayHaveHappened(write) else {
          continue
        }
        if let last { tell(last, write) }
        last = write
      }
      guard let last else { continue }
      for write in unseen[Int(starts[key])..<Int(starts[key + 1])] { tell(last, Int(write)) }
    }
  }

  /// The row of the longest read of each key.
  private func longestReads(_ transactions: Transactions, _ lists: ListAppend) -> [Int?] {
    var rows = [Int?](repeating: nil, count: transactions.keys.count)
    for node in 0..<transactions.count where transactions.completion(node) == .ok {
      for place in transactions.steps(node) {
        let list = transactions.list(place)
        let key = Int(transactions.stepKeys[place])
        guard !list.isEmpty, list.lowerBound == Int(lists.longest[key]) else { continue }
        rows[key] = rows[key] ?? Int(transactions.rows[node])
      }
    }
    return rows
  }
}
