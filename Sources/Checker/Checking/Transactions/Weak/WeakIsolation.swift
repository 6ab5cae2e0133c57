// Read committed, read atomic and causal consistency of transactions over registers whose written values
// are unique: near-linear, without any search (AWDIT, PLDI 2025; CommitOrder.swift has the axioms). Lists are judged
// as registers (ListTransactions.swift).
//
// The order of each session counts for all three, as in Biswas and Enea, "On the Complexity of Checking Transactional
// Consistency", 2019; real time counts for none. Without sessions the names are those of Adya and Cerone
// (IsolationModel.swift).

import Histories

/// Nobody reads what was aborted or overwritten in its own transaction, and later reads of a transaction
/// see no older state than earlier ones of it.
package struct SessionReadCommitted: Checker {
  package static let name = "session-read-committed"
  package static let summary =
    "transactions read committed values and never go back in time; uses session order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    WeakJudge(history, facts, budget, .readCommitted).verdict(Self.name)
  }
}

/// A transaction sees all of another, or nothing.
package struct SessionReadAtomic: Checker {
  package static let name = "session-read-atomic"
  package static let summary =
    "transactions see all or none of each other's writes; uses session order"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    WeakJudge(history, facts, budget, .readAtomic).verdict(Self.name)
  }
}

/// Who sees a transaction sees all that happened before it.
package struct SessionCausal: Checker {
  package static let name = "session-causal"
  package static let aliases = ["causal", "causal-consistency", "transactional-causal-consistency"]
  package static let summary =
    "a reader that sees a transaction also sees everything that happened before it"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    WeakJudge(history, facts, budget, .causal).verdict(Self.name)
  }
}

/// One judgement.
struct WeakJudge {
  private let history: History
  private let lists: ListTransactions?
  private let model: WeakModel
  private let facts: Facts
  private let budget: Budget
  private let countsSessions: Bool
  private let doubt: String?

  /// - Parameter countsSessions: Whether a transaction knows of those that its session did before it.
  init(
    _ history: History, _ facts: Facts, _ budget: Budget, _ model: WeakModel,
    countsSessions: Bool = true
  ) {
    self.countsSessions = countsSessions
    doubt = history.unjudgedExpectation
    let history = history.asTransactions
    self.history = history
    let isOfLists = history.steps.contains { $0.function == .append || $0.shape == .list }
    lists = isOfLists ? ListTransactions(history) : nil
    self.facts = facts
    self.budget = budget
    self.model = model
  }

  func verdict(_ name: String) -> Verdict {
    if countsSessions, let reason = HistoryEvidence.sessions.reason(missingFrom: history) {
      return Verdict(checker: name, judged: 0, anomalies: [], unknown: reason)
    }
    let table = TransactionTable(history, lists, countsSessions: countsSessions, facts)
    var findings = table.findings
    if let foreign = table.foreign {
      return findings.verdict(
        name, judged: table.answers,
        unknown:
          "only transactions of reads, writes and appends can be checked, not \(foreign.name)"
      )
    }
    if let row = table.unreadable {
      return findings.verdict(
        name, judged: table.answers,
        unknown:
          """
          \(history.reference(to: row)) read or wrote a value that fits neither a register nor a \
          list
          """
      )
    }
    let isComplete = findings.count > 0 || judge(table, &findings)
    let ambiguous = table.ambiguousReads
    return findings.verdict(
      name, judged: table.answers,
      unknown: !isComplete
        ? """
        time limit reached: \(count(table.answers, "read")) returned committed values, but the \
        search for a commit order did not finish
        """
        : ambiguous == 0
          ? doubt ?? lists.flatMap { history.valueOutOfNowhere(facts) ?? $0.doubt }
          : """
          \(count(ambiguous, "read")) returned a value that several transactions wrote, but \
          written values must be unique
          """,
      summary: table.answers == 0
        ? "no transaction read anything"
        : "\(count(table.answers, "read")) of \(count(table.count, "transaction")) fit one order")
  }

  /// Judges the commit order; false if it was too late to.
  private func judge(_ table: TransactionTable, _ findings: inout Findings) -> Bool {
    guard !budget.isLate else { return false }
    let told = ToldOrder(lists, table)
    func witness(_ graph: CommitGraph) -> WeakWitness {
      WeakWitness(history, table, graph, model, told)
    }
    var order = CommitOrder(table)
    let happened = CommitGraph(table, [])
    switch model {
    case .readCommitted: order.readCommitted()
    case .readAtomic: order.readAtomic()
    case .causal:
      guard !happened.hasCycle else {
        findings.add(witness(happened).anomaly())
        return true
      }
      guard order.causal(happened.order, budget) else { return false }
    }
    if let missed = order.missed.first {
      findings.add(witness(happened).missedWrite(missed))
      return true
    }
    guard !budget.isLate else { return false }
    let graph = CommitGraph(table, order.edges + told.edges)
    if graph.hasCycle { findings.add(witness(graph).anomaly()) }
    return true
  }
}

/// What reads of lists tell of the commit order.
struct ToldOrder {
  private(set) var edges: [CommitEdge] = []
  private var grounds: [Int64: (reader: Int, key: Key)] = [:]

  init(_ lists: ListTransactions?, _ table: TransactionTable) {
    guard let lists else { return }
    var places = [Int32](repeating: -1, count: lists.registers.count)
    for (place, row) in table.rows.enumerated() { places[Int(row)] = Int32(place) }
    for fact in lists.told {
      let (source, target) = (places[fact.before], places[fact.after])
      guard source >= 0, target >= 0 else { continue }
      edges.append(CommitEdge(source: source, target: target))
      grounds[Int64(source) << 32 | Int64(target)] = (Int(places[fact.witness]), fact.key)
    }
  }

  /// Who shows that one transaction appended before another, and to which list.
  func ground(_ source: Int, _ target: Int) -> (reader: Int, key: Key)? {
    grounds[Int64(source) << 32 | Int64(target)]
  }
}
