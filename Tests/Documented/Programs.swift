// The Swift blocks of the last release's docs. `make examples` compiles them, and nothing calls them.

import Boards
import Foundation
import Gossip
import Splitbrain
import SplitbrainTesting
import Testing

typealias MyStrategy = Gossip
typealias MyChecker = NoRollback

// MARK: README.md

func readme() async throws {
  let seats = try Scenario(
    regions: ["us-east-1", "eu-west-1", "ap-southeast-1"], strategy: .crdt(),
    invariants: [.init(name: "one guest", sql: "SELECT count(*) FROM bookings", expect: "<= 1")],
    workload: .sql(
      schema: "CREATE TABLE bookings (id text PRIMARY KEY)",
      transactions: [
        .init(name: "book", params: ["id": .uuid]) { db, params in
          guard try db.rows("SELECT id FROM bookings").isEmpty else { return }
          try db.execute("INSERT INTO bookings VALUES (:id)", params)
        }
      ]))
  let search = try await seats.searchConflicts()
  print(search.conflicts[0].calls)  // Two regions book at the same time.
}

// MARK: docs/library.md

struct SoldOut: Error {}

@Sendable func buy(_ db: SimulatedDatabase, _ params: [String: Datum]) throws {
  let left: Int = try db.rows("SELECT units FROM stock WHERE id = 1")[0].int("units")
  guard try left >= params.int("units") else { throw SoldOut() }
  try db.execute("UPDATE stock SET units = units - :units WHERE id = 1", params)
}

func shop() throws -> Scenario {
  try Scenario(
    name: "shop", regions: ["us-east-1", "eu-west-1", "ap-southeast-1"],
    strategy: .crdt(deltaColumns: ["stock.units"]),
    duration: .seconds(10),
    faults: [.isolate("us-east-1", at: .zero, for: .seconds(5))],
    invariants: [
      .init(name: "not oversold", sql: "SELECT units FROM stock") { rows in
        try rows.allSatisfy { try $0.int("units") >= 0 }
      }
    ],
    network: .init(preset: .aws),
    workload: .sql(
      schema: "CREATE TABLE stock (id integer PRIMARY KEY, units integer)",
      data: "INSERT INTO stock VALUES (1, 20)",
      rate: .perSecond(20),
      transactions: [.init(name: "buy", params: ["units": .range(1...2)], function: buy)]))
}

func neverOversold() async throws {
  try await shop().sweep(seeds: 1...10).scorecard.require("not oversold")
}

func findTheCalls() async throws {
  let conflict = try #require(await shop().searchConflicts().conflicts.first)
  for call in conflict.calls { print(call.transaction, call.region, call.params, call.statements) }
  #expect(conflict.transactions == ["buy"])
}

func findTheFix() async throws {
  let run = try await shop().run(seed: 1)
  let fix = try #require(await run.fix())
  #expect(fix.changes == ["strategy.coordinated=[buy]"])
}

func neverOversoldWithTheFix() async throws {
  let fixed = try shop().with(strategy: .crdt(coordinated: ["buy"], deltaColumns: ["stock.units"]))
  let scorecard = try await fixed.sweep(seeds: 1...10).scorecard
  try scorecard.require("not oversold", "converged")
  #expect(scorecard.designs[0][.rto].median ?? .infinity < 10)
}

func bothSidesSellTheLastUnit() async throws {
  let cluster = try TestCluster(shop())
  try cluster.execute("UPDATE stock SET units = 1", in: "us-east-1")
  try cluster.advance(by: .seconds(1))
  try cluster.inject(.isolate("us-east-1"))
  try cluster.call("buy", params: ["units": 1], in: "us-east-1")
  try cluster.call("buy", params: ["units": 1], in: "eu-west-1")
  try cluster.heal()
  try cluster.advance(by: .seconds(5))
  #expect(try cluster.query("SELECT units FROM stock", in: "eu-west-1") == [[-1]])
  #expect(try await cluster.scenario.run().scorecard.verdict(on: "not oversold") == .violated)
}

func compareDesigns() async throws {
  let base = try Scenario(
    name: "orders", regions: ["us-east-1", "us-west-2", "eu-west-1"], strategy: .raft(),
    failures: ["region"], machine: .init(cpu: .milliseconds(2)), network: .init(preset: .aws),
    requirements: .init(rpo: .zero, steadyWriteP99: .seconds(1), survive: .region),
    workload: .register(keys: 50, rate: .perSecond(10)))
  let standby: StrategySetting = .asyncPrimary(failover: .automatic, lag: .milliseconds(500))
  let comparison = try Comparison(
    [
      "active-passive": base.with(strategy: standby),
      "last writer wins": base.with(strategy: .crdt(lag: .milliseconds(500))),
      "consensus": base,
    ], seeds: 1...3)

  for entry in comparison.decision.entries {
    let failed = entry.cells.filter { $0.verdict == .violated }.compactMap(\.failure)
    print(entry.candidate.name, "fails in", failed)
    for finding in entry.findings {
      print(" ", finding.requirement.text, finding.evidence?.level.rawValue ?? "not met")
    }
  }
  print("Recommended:", comparison.decision.winner?.name ?? "none")
  try comparison.html.write(toFile: "decision.html", atomically: true, encoding: .utf8)

  let highest = try MaxRate(of: base, seeds: 1...1)
  print("Requests per second:", highest.allRegions.perSecond ?? .nan)
  print("After the worst loss:", highest.afterWorstLoss?.perSecond ?? .nan)
}

func extendTheCatalog() async throws {
  let mine = Catalog.standard.adding(strategies: [MyStrategy.self], checkers: [MyChecker.self])
  let scenarios = try Scenario.load(path: "my.yaml", catalog: mine)
  _ = scenarios
}

// MARK: docs/library-reference.md

func cancel() async throws {
  let task = Task { try await shop().sweep(seeds: 1...100_000) }
  task.cancel()  // task.value throws CancellationError
}

func sweepToAFile() async throws {
  let results = try await shop().sweep(seeds: 1...1_000, to: "shop.db")
  _ = results
}

func misspell() async throws {
  _ = try shop().setting("workload.rat", to: "5/s")  // throws, and names this line
}

func query() async throws {
  let rows = try await shop().run().query("SELECT units FROM stock", in: "eu-west-1")
  let units: Int64? = rows[0][0].integer
  _ = units
}

func derive() async throws {
  let scenario = try Scenario(
    regions: ["us-east-1", "eu-west-1", "us-west-2"],
    strategy: .raft(electionTimeout: .seconds(2)),
    network: .init(preset: .aws),
    workload: .register(mix: ["read": 9, "write": 1]))
  let merging = try scenario.with(strategy: .crdt())  // no option of raft remains
  let contended = try scenario.setting("workload.keys", to: 5)  // the mix remains
  _ = (merging, contended)
}

func checkAFile() async throws {
  var check = HistoryCheck()
  check.models = ["serializable"]
  let report = try check.run(path: "history.edn")
  print(report.result.validity, report.text)
}

func checkAHistory() async throws {
  var history = History()
  history.append(.write(1, process: 0, during: 0...10))
  history.append(.read(nil, process: 1, during: 20...30))
  print(try history.check("linearizable").validity)  // violated
}

func useBothDurations(since start: ContinuousClock.Instant) async throws {
  let elapsed: Swift.Duration = start.duration(to: .now)
  _ = elapsed
}

// MARK: docs/own-strategy.md

let cells = Table(0, "cells", key: ["key"], columns: ["time", Column("value", .any)])

public struct OwnGossip: Strategy, Replica, Hashable {
  public struct Cell: Payload {
    let key: Key, time: Int64, value: Datum
    public var label: String { "cell" }
    public var bytes: Int { 24 }
  }
  public static let name = "gossip", summary = "last-writer-wins registers"
  public init(_ options: inout Options) {}
  public func makeReplica(for region: Region.ID, in topology: Topology) -> OwnGossip { self }
  public func promises(in topology: Topology) -> Set<Guarantee> { [.converged, .readYourWrites] }
  public func schema(in topology: Topology) -> Schema {
    Schema(tables: [cells], views: [.init("items", "SELECT key, value FROM cells")])
  }
  public func supports(_ operation: Operation) -> Bool {
    switch operation {
    case .read(_, .register), .write: true
    default: false
    }
  }

  public func start(_ node: inout Node<Cell>) { wake(TimerID(0), &node) }
  public func handle(_ request: Request, _ node: inout Node<Cell>) {
    let old = node.store.get(cells, [Int64(request.operation.keys[0])])
    guard case .write(let key, let value) = request.operation else {
      return node.reply(to: request.id, .ok(.value(old?[datum: 1]), nil))
    }
    let time = max(node.wallClock.nanoseconds, (old?[0] ?? 0) + 1)
    receive(Cell(key: key, time: time, value: value), from: node.region, &node)
    node.reply(to: request.id, .ok(.done, nil))
  }
  public func receive(_ cell: Cell, from sender: Region.ID, _ node: inout Node<Cell>) {
    let old = node.store.get(cells, [Int64(cell.key)])
    if let old, (old[0], old[datum: 1]) >= (cell.time, cell.value) { return }
    node.store.put(cells, [Int64(cell.key)], [cell.time] + Row(cell.value))
  }
  public func wake(_ timer: TimerID, _ node: inout Node<Cell>) {
    for row in node.store.rows(cells) {
      node.broadcast(Cell(key: Key(row[0]), time: row[1], value: row[datum: 2]))
    }
    node.wake(timer, after: .milliseconds(200))
  }
}

func conforms(mine: Catalog) throws { try Conformance("{kind: gossip}", catalog: mine).check() }
