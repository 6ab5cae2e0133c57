// The fewest transactions that no order of versions explains, and why, case by case. Transactions are left
// out as long as the rest still has no order; fewer transactions never say more than all, so that what is left is a
// violation by itself.

import Histories

struct PolygraphWitness {
  private let question: OrderQuery
  private let history: History
  private let facts: Facts
  private var rows: [Int] = []
  private var isSmallest = true
  /// How many transactions may be looked at in all tries together.
  private static let patience = 3_000_000
  private static let mostShown = 12
  private static let mostOrders = 4

  /// How many transactions a reader has to compare; 0 where they are so few that a glance tells.
  var compared: Int { rows.count > 4 ? rows.count : 0 }

  /// Whether it is few enough transactions to say why, case by case.
  var isTold: Bool { isSmallest && rows.count <= PolygraphWitness.mostShown }

  /// Shrinks a history that violates a question.
  init(
    _ history: History, _ facts: Facts, _ question: OrderQuery, _ budget: Budget
  ) {
    self.question = question
    self.history = history
    self.facts = facts
    var work = 0
    var isLate = false
    let all = (0..<history.count).filter { row in
      history.shapes[row] == .steps && history.completions[row] != .fail
    }
    func isEnough(_ fewer: [Int]) -> Bool? {
      work += fewer.count + 100
      isLate = work >= PolygraphWitness.patience || budget.isLate
      return isLate ? nil : isViolated(fewer)
    }
    let near = neighbours(in: all, isEnough)
    rows = needed(of: near, isEnough)
    isSmallest = !isLate
    // Violations overlap: which of them is left, and how large it is, depends on who is left out first.
    for piles in 2...PolygraphWitness.mostOrders where !isLate && !isTold {
      let order = (0..<piles).flatMap { stride(from: $0, to: near.count, by: piles) }
      let other = needed(of: order.map { near[$0] }) { isEnough($0.sorted()) }
      if !isLate, other.count < rows.count { rows = other.sorted() }
    }
  }

  private func isViolated(_ rows: [Int]) -> Bool {
    guard rows.count > 1 else { return false }
    let instance = OrderInstance(history.part(rows), facts)
    var budget = Budget(steps: 2_000_000)
    return instance.answer(question, &budget) == .violated
  }

  func anomaly() -> Anomaly {
    let part = history.part(rows)
    let shown = Transactions(part).rows.prefix(PolygraphWitness.mostShown).map(Int.init)
    guard isTold else {
      let reason = Reason.noOrder(explains: nil, unshown: rows.count - shown.count)
      return Anomaly(question.anomaly, inOrder: shown, of: part, because: [reason])
    }
    var cases = CaseAnalysis(OrderInstance(part, facts), question, shown.map(Term.row))
    return Anomaly(question.anomaly, inOrder: shown, of: part, because: cases.reasons())
  }
}
