// What the search for conflicts knows of a transaction before it runs one, and which transactions
// can meet. Those that share no table, rule, trigger or foreign key are searched apart.

import Histories
import Relational
import Simulation

/// One of the workload's transactions. `ParameterProbe` fills in what its calls show.
final class SearchedTransaction {
  /// Its position in the workload.
  let index: Int
  let name: String
  let isReadOnly: Bool
  /// Whether other calls can run between its transactions.
  let hasSeveralTransactions: Bool
  let weight: Int
  var domains: [SearchedParameter]
  /// The tables that it can use and write, also through triggers and foreign keys.
  let uses: Set<Int>
  let writes: Set<Int>
  /// The tables in which it searches other than by a key, and so can miss a new row.
  let scans: Set<Int>
  /// A bit for each table of `uses`, `writes` and `scans`, modulo 64.
  let usedTables: UInt64
  let writtenTables: UInt64
  let scannedTables: UInt64
  /// Whether it takes a lock explicitly.
  let takesLocks: Bool
  /// Whether it can see the locks or the IDs of open transactions, as `SKIP LOCKED` does.
  let observesSessions: Bool
  /// Whether a statement can matter to another call although it uses no shared row, as the release of an advisory lock does.
  let meetsOpenTransactions: Bool
  /// Whether it must overlap other transactions even at serializable.
  let escapesSerialOrder: Bool
  /// Whether an argument depends on the client that makes the call.
  let needsClient: Bool
  /// Whether random numbers change what it does.
  var usesChance: Bool = false
  /// Whether they change the earlier rows that it writes.
  var drawsWrites: Bool = false
  /// Whether they change the rows that it uses, and whether they change anything but its new rows.
  var drawsRows: Bool = false
  var needsSeed: Bool = false
  /// The most rows that a probed call has written.
  var mostWrites: Int = 0
  /// The times after which one of its conditions has had another result, in ascending order.
  var waits: [Duration] = []
  /// For each of those, a time that is not quite enough.
  var shortWaits: [Duration] = []

  init(_ index: Int, of workload: SQLWorkload, _ flow: TableFlow) {
    let transaction: SQLTransaction = workload.transactions[index]
    (self.index, weight) = (index, workload.weight(of: index))
    (name, isReadOnly) = (transaction.name, transaction.isReadOnly)
    hasSeveralTransactions = transaction.hasSeveralTransactions
    domains = SearchedParameter.all(workload.domains(of: index))
    (uses, writes) = flow.footprint(of: index)
    scans = Set(transaction.unobservedTables)
    func bits(_ tables: Set<Int>) -> UInt64 { tables.reduce(0) { $0 | 1 << ($1 % 64) } }
    (usedTables, writtenTables, scannedTables) = (bits(uses), bits(writes), bits(scans))
    (takesLocks, observesSessions) = (workload.takesLocks(index), workload.observesSessions(index))
    meetsOpenTransactions = workload.meetsOpenTransactions(index)
    escapesSerialOrder = workload.escapesSerialOrder(index)
    needsClient = domains.contains { $0.domain.role == .client || $0.domain.role == .region }
  }

  /// Whether a call and its merges cost as much as ten simple ones. It then gets fewer combinations of values.
  var isLarge: Bool { mostWrites >= 12 }

  /// The places of the parameters that have a choice.
  var choices: [Int] { domains.indices.filter { domains[$0].count > 1 } }

  /// Draws a call as clients do.
  func draw(_ random: inout Random) -> CallPlan {
    let positions: [Int] = domains.map {
      $0.count < 2 ? 0 : $0.isCombination ? random.below($0.count) : $0.domain.drawPosition(&random)
    }
    return CallPlan(transaction: self, positions: positions)
  }
}

extension [SearchedTransaction] {
  /// Divides the transactions into groups that cannot affect each other or a common rule.
  func groups(sharing rules: [SearchedRule]) -> [[SearchedTransaction]] {
    func meet(_ one: SearchedTransaction, _ other: SearchedTransaction) -> Bool {
      !one.writes.isDisjoint(with: other.uses) || !other.writes.isDisjoint(with: one.uses)
        || rules.contains { $0.depends(on: one) && $0.depends(on: other) }
    }
    var groups: [[SearchedTransaction]] = []
    for transaction in self {
      let met: [Int] = groups.indices.filter { groups[$0].contains { meet($0, transaction) } }
      let joined: [SearchedTransaction] = met.flatMap { groups[$0] } + [transaction]
      for index in met.reversed() { groups.remove(at: index) }
      groups.append(joined.sorted { $0.index < $1.index })
    }
    return groups.sorted { $0[0].index < $1[0].index }
  }
}
