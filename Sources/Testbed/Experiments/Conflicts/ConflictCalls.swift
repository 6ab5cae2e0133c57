// The calls of a counterexample as values, and as a scenario that needs no Swift function.

import Analysis
import Histories
import Running
import ScenarioFile
import Simulation

extension ConflictSearch {
  /// One call of a counterexample, as its run sent it.
  public struct Call: Sendable, CustomStringConvertible {
    /// The name of the transaction, or `script` for a script's own SQL.
    public let transaction: String
    /// The region of its client.
    public let region: String
    /// The value of each parameter.
    public let params: [String: Datum]
    /// Its statements, with their values in place of the names. `COMMIT` stands between two transactions.
    public let statements: [String]
    /// Empty unless it is a function.
    package let locatedStatements: [LocatedStatement]
    /// The reason why its last transaction has failed, if it has.
    package let failure: String?

    public var description: String {
      let values: [String] = params.map { "\($0.key)=\($0.value)" }.sorted()
      return "\(transaction)(\(values.joined(separator: ", "))) in \(region)"
    }
  }

  /// One round trip of a counterexample.
  package struct Statement: Sendable {
    /// The position of its call among the conflict's calls.
    package let call: Int
    package let sql: String
    package let result: String?
    /// Nil unless a function has sent it.
    package let place: SourcePlace?
  }

  /// Gives each conflict its calls, and replaces its scenario, which has no script at first, by its counterexample.
  package mutating func readCounterexamples() throws {
    for index in pairs.indices {
      let own: Scenario = try scenario.changed(by: pairs[index].overrides)
      var traced: Scenario = own
      traced.keepsStatements = true
      let run: Run = try Runner.run(traced, seed: own.seed, .forTrials).run
      let requests: [SentRequest] = (run.sql as? any CallFindings)?.sentRequests ?? []
      pairs[index].calls = requests.map {
        Call(
          transaction: $0.name, region: $0.region, params: $0.params, statements: $0.statements,
          locatedStatements: $0.locatedStatements, failure: $0.failure)
      }
      pairs[index].statements = requests.enumerated().flatMap { call, request in
        request.roundTrips.map { (call, $0) }
      }
      .sorted { ($0.1.time, $0.1.order) < ($1.1.time, $1.1.order) }
      .map { Statement(call: $0, sql: $1.sql, result: $1.result, place: $1.place) }
      // A worker's rule cannot be written as SQL, so its counterexample retains the functions.
      let hasWorker: Bool = own.catalog.code.supplier != nil
      pairs[index].scenario = hasWorker ? own : try own.withoutFunctions(sending: requests)
    }
  }
}

extension ConflictSearch.Conflict {
  /// The statements of its functions, also under a design that runs each call whole, and so has no round trips.
  package var allStatements: [ConflictSearch.Statement] {
    guard statements.isEmpty else { return statements }
    return calls.enumerated().flatMap { position, call in
      call.locatedStatements.map {
        ConflictSearch.Statement(call: position, sql: $0.sql, result: nil, place: $0.place)
      }
    }
  }
}

extension Scenario {
  /// The parameter that tells the calls of a function apart, once it is SQL.
  private static let callNumber: String = "call_number"

  private static let aboutLiteralCalls: String =
    "Each call sends what its Swift function sent, whatever it reads here. Test a fix on the function, and not on this file."

  /// Returns the scenario with each function replaced by the statements that its calls have sent.
  ///
  /// - Parameter requests: One for each turn of the script.
  fileprivate func withoutFunctions(sending requests: [SentRequest]) throws -> Scenario {
    let entries: [Setting] = source["workload"]?["transactions"]?.elements ?? []
    let functions: [String] = entries.filter { $0["code"] != nil }.compactMap {
      $0["name"]?.scalarText
    }
    var (tree, literal): (Setting, Scenario) = (source, self)
    if let workload = source["workload"], !functions.isEmpty {
      func bodies(of name: String) -> [[String]] {
        requests.filter { $0.name == name }.map(\.statements).distinct
      }
      let turns: [Setting] = zip(source["script"]?.elements ?? [], requests).map { turn, request in
        guard functions.contains(request.name) else { return turn }
        return Self.turn(turn, sending: request.statements, among: bodies(of: request.name))
      }
      let written: [Setting] = entries.map { entry in
        guard entry["code"] != nil, let name = entry["name"]?.scalarText else { return entry }
        return Self.entry(entry, sending: bodies(of: name))
      }
      tree = tree.with("workload", workload.with("transactions", Setting(list: written)))
        .with("script", Setting(list: turns)).with("about", .word(Self.aboutLiteralCalls))
      literal = try changed(to: tree)
    }
    literal.savesClosureRules = false
    return literal
  }

  private static func turn(_ turn: Setting, sending statements: [String], among all: [[String]])
    -> Setting
  {
    var own: Setting =
      statements.contains("COMMIT") ? turn : turn.without(["continue-at", "later-skips"])
    if Int(turn["pause-after"]?.scalarText ?? "") ?? 0 > statements.count {
      own = own.without(["pause-after", "resume-at"])
    }
    guard all.count > 1, let place = all.firstIndex(of: statements) else { return own }
    return own.with("params", (turn["params"] ?? [:]).with(callNumber, .word("\(place + 1)")))
  }

  private static func entry(_ entry: Setting, sending bodies: [[String]]) -> Setting {
    func text(_ statements: [String], indent: String) -> String {
      (statements.isEmpty ? ["SELECT 1"] : statements).map { "\(indent)\($0);\n" }.joined()
    }
    let plain: Setting = entry.without(["code"])
    guard bodies.count > 1 else {
      return plain.with("sql", Setting(.scalar(text(bodies.first ?? [], indent: ""), quoted: true)))
    }
    let branches: [String] = bodies.enumerated().map { place, body in
      "\(place == 0 ? "IF" : "ELSIF") :\(callNumber) = \(place + 1) THEN\n"
        + text(body, indent: "  ")
    }
    let numbers: Setting = ["range": [1, .word("\(bodies.count)")]]
    return plain.with("params", (entry["params"] ?? [:]).with(callNumber, numbers))
      .with("sql", Setting(.scalar(branches.joined() + "END IF;\n", quoted: true)))
  }
}
