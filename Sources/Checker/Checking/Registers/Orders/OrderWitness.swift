// A few operations that have no order, out of a history that has none. First those that a contradiction rests on:
// the paths of its cycle, and of the reasons of each derived edge on them. Then, one after another, each that is
// not needed is left out: what is left is still a violation by itself, and without any of it none.
//
// The steps of the explanation are the derived edges, each after those it uses, and at last the cycle.

import Histories

struct OrderWitness {
  private let model: OrderModel
  private let read: ReadSources
  private let history: History
  private let facts: Facts
  /// For one such try; whoever needs more is kept.
  private let budget: Budget

  /// - Parameter deadline: when to be content with what is left.
  init(
    _ model: OrderModel, _ read: ReadSources, _ facts: Facts, _ deadline: (@Sendable () -> Bool)?
  ) {
    budget = Budget(steps: OrderModel.trySteps, deadline: deadline)
    self.model = model
    self.read = read
    history = read.history
    self.facts = facts
  }

  /// The anomaly behind a finding that is broken.
  func anomaly(_ finding: OrderFinding, _ table: SessionTable) -> Anomaly {
    var rows = table.rows.map(Int.init) + read.open.map { Int($0.row) }
    if case .broken(let order, let contradiction, _) = finding {
      rows = Evidence(order, contradiction).nodes.map { Int(table.rows[$0]) }
    }
    rows = SharedWrites(read).shrink(rows, budget) {
      let (few, table) = part($0)
      return model.judge(few, table, budget).isBroken
    }
    let (few, small) = part(rows)
    let found = model.judge(few, small, budget)
    var steps = [Reason.noOrder(explains: nil)]
    var name = "no-order"
    if case .broken(let order, let contradiction, let viewer) = found {
      name = self.name(contradiction, order)
      let who = viewer.map {
        history.processes[rows[Int(small.rows[small.nodes(of: $0).lowerBound])]]
      }
      steps = reasons(order, contradiction, who) { .row(rows[Int(small.rows[$0])]) }
    }
    return Anomaly(name, inOrder: rows, of: history, because: steps)
  }

  private func part(_ rows: [Int]) -> (ReadSources, SessionTable) {
    let read = ReadSources(history.part(rows), facts)
    return (read, SessionTable(read, splitsWrites: model == .consistentPrefix))
  }

  /// By the names of the paper's table 2, where it has one.
  private func name(_ contradiction: Contradiction, _ order: HappensBefore) -> String {
    let isInitial = if case .initial = contradiction { true } else { false }
    switch model {
    case .sequential, .consistentPrefix: return "no-order"
    case .weakCausal where order.derived.isEmpty, .causalConvergence where order.derived.isEmpty:
      return isInitial ? "write-co-init-read" : "cyclic-co"
    case .weakCausal: return "write-co-read"
    case .causalConvergence: return "cyclic-cf"
    case .causalMemory, .pram: return isInitial ? "write-hb-init-read" : "cyclic-hb"
    }
  }

  private func reasons(
    _ order: HappensBefore, _ contradiction: Contradiction, _ viewer: Int32?,
    _ operation: (Int) -> Term
  ) -> [Reason] {
    func viewed(_ reason: Reason) -> Reason {
      viewer.map { .inView(of: .process($0), reason: reason) } ?? reason
    }
    let evidence = Evidence(order, contradiction)
    let edges: [Reason] = evidence.edges.map { edge in
      let (read, target) = (operation(Int(edge.read)), operation(Int(edge.target)))
      let saw = Int(order.table.sources[Int(edge.read)])
      return switch edge.rule {
      case .overwritten:
        viewed(.overwrittenBefore(write: operation(Int(edge.source)), read: read, saw: target))
      case .missed: .readBefore(read: read, saw: saw < 0 ? nil : operation(saw), write: target)
      }
    }
    return switch contradiction {
    case .initial(let write, let read):
      edges + [viewed(.sawNothingAfter(write: operation(write), read: operation(read)))]
    case .cycle: edges + [viewed(.circular(members: evidence.cycle.dropLast().map(operation)))]
    case .gaveUp: edges
    }
  }
}
