// Turns the calls of the search for conflicts into the steps of a trial, which the simulator replays.

import Histories
import Relational
import ScenarioFile
import Simulation
import Workloads

/// The steps of one trial, in the order in which they are added.
struct TrialSteps {
  private let runner: CallRunner
  private(set) var all: [ConflictTrial.Step] = []
  var turns: [Int] = []
  /// False if a jump has no SQL.
  private(set) var canReplay: Bool = true
  /// The time that the steps have skipped so far.
  private var skipped: Duration = .zero

  /// Begins with the steps that lead to a state.
  init(to state: SearchState, _ runner: CallRunner) {
    self.runner = runner
    for step in state.steps {
      switch step {
      case .call(let call, let trace, let writes):
        add(call, trace, writes: writes, .before, waited: skipped + call.plan.wait)
      case .jump(let jump):
        var turn: ClientTurn = ClientTurn(at: .zero, client: 0)
        (turn.sql, canReplay) = (jump.sql, canReplay && jump.sql != nil)
        all.append(
          ConflictTrial.Step(.before, jump.transaction, turn, needsClient: false, isReadOnly: false)
        )
      }
    }
  }

  mutating func add(_ move: Move, _ phase: ConflictTrial.Phase) {
    add(move.call, move.trace, writes: move.writes, phase, waited: move.next.waited)
  }

  /// Lets the last step go on after the merge, when it has run some transactions.
  mutating func resumeLast(after transactions: Int) {
    all[all.count - 1].transactionsApart = transactions
  }

  /// - Parameters:
  ///   - waited: The time that the call's side has waited by then. Sides wait at the same time.
  ///   - pause: The number of statements after which the call lets the other sides run.
  mutating func add(
    _ call: TrialCall, _ trace: CallTrace, writes: [Move.Write], _ phase: ConflictTrial.Phase,
    waited: Duration,
    pause: Int? = nil
  ) {
    add(call, phase, waited: waited)
    var step: ConflictTrial.Step = all.removeLast()
    step.turn.call?.pauses = pause.map { [NamedCall.Pause(after: $0, until: .zero)] } ?? []
    step.changes = writes.filter { $0.before.exists || $0.after.image.exists }.map {
      let row: RowImage = runner.initialRow($0.key)
      return row.exists ? runner.region.rows.name(of: $0.key) : runner.tables[row.table].name
    }.sorted()
    step.pauses = trace.pauses
    all.append(step)
  }

  /// Adds a call without a prediction of what it does.
  mutating func add(_ call: TrialCall, _ phase: ConflictTrial.Phase, waited: Duration) {
    let searched: SearchedTransaction = call.plan.transaction
    let transaction: SQLTransaction = runner.workload.transactions[call.transaction]
    var named: NamedCall = NamedCall(
      name: searched.name, arguments: transaction.namedArguments(call.call.arguments))
    (named.skip, skipped) = (max(.zero, waited - skipped), max(waited, skipped))
    named.randomSeed = searched.needsSeed ? Int(call.call.randomSeed) : nil
    var turn: ClientTurn = ClientTurn(at: .zero, client: call.caller.client)
    turn.call = named
    var step: ConflictTrial.Step = ConflictTrial.Step(
      phase, searched.name, turn, needsClient: searched.needsClient, isReadOnly: searched.isReadOnly
    )
    step.usesClock = !searched.waits.isEmpty || call.plan.wait > .zero
    step.homeKey = call.homeKey
    all.append(step)
  }
}
