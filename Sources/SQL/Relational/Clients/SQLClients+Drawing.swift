// Chooses the next request of a SQL client: its transaction, its arguments, and its home, which is the region that the
// scenario's `homes` selects for it. A client first takes its turns in the scenario's script, and then draws random requests.

import Histories
import Simulation
import Workloads

extension SQLClients {
  /// The limit on the total time that a script skips: 200 years (`longest` is one year). SQL's clock overflows after 292.
  private static let maxSkippedTime: Duration = Duration.longest * 200

  /// Returns a client's next request.
  mutating func draw(for client: Int, _ application: SQLApplication, _ random: inout Random)
    -> PendingCall
  {
    if let turn = script.takeTurn(of: client) {
      if let time = turn.call?.skip { skip(time) }
      return draw(turn.transaction, as: turn.call, client: client, application, &random)
    }
    guard let mix = application.mix else {
      // The workload has only the script's transactions, so the client repeats the first one.
      return draw(0, as: nil, client: client, application, &random)
    }
    let entry: Int = mix.position(for: owner(of: client), &random)
    return draw(entry, as: nil, client: client, application, &random)
  }

  /// Lets time pass for SQL, without simulating it.
  mutating func skip(_ time: Duration) { skipped = min(skipped + time, Self.maxSkippedTime) }

  /// Returns a request for a given entry. The arguments of `scripted` override the random ones.
  mutating func draw(
    _ entry: Int, as scripted: NamedCall?, client: Int, _ application: SQLApplication,
    _ random: inout Random
  ) -> PendingCall {
    func candidate(_ random: inout Random) -> ([Datum], home: Region.ID?) {
      let values: [Datum] = drawArguments(
        of: entry, as: scripted, client: client, application, &random)
      return (values, self.home(of: entry, values, in: application))
    }
    let owner: Int = owner(of: client)
    let drawn: ([Datum], home: Region.ID?)
    // `routing` lists only the clients of the load, and not the extra clients that a script adds.
    if var routing, owner < routing.clients.count {
      // With `homes.local`, this draws several candidates to find a suitable home.
      drawn = routing.homes.draw(for: routing.clients[owner], kind: entry, &random, candidate)
      if routing.homes.local != nil { self.routing = routing }
    } else {
      drawn = candidate(&random)
    }
    let (arguments, home) = drawn
    return PendingCall(
      entry: entry, transaction: entry, arguments: arguments, scripted: scripted,
      home: relaysCalls ? home : nil)
  }

  /// Returns the client that owns a connection. In an open loop, a client opens extra connections with higher numbers.
  private func owner(of client: Int) -> Int { regions.isEmpty ? client : client % regions.count }

  /// Draws a value for each parameter. The client's pgbench variables override those values, and the script overrides both.
  private mutating func drawArguments(
    of entry: Int, as scripted: NamedCall?, client: Int, _ application: SQLApplication,
    _ random: inout Random
  ) -> [Datum] {
    let parameters: [SQLParameter] = application.parameters[entry]
    // A workload that is built without a scenario has no regions.
    let region: String = regions.isEmpty ? "" : regions[owner(of: client)]
    var caller: SQLParameter.Caller = SQLParameter.Caller(
      client: client, region: region, serial: serial)
    var arguments: [Datum] = parameters.map { $0.draw(for: &caller, &random) }
    serial = caller.serial
    if !pgbenchVariables.isEmpty, let variables = pgbenchVariables[client] {
      for (index, parameter) in parameters.enumerated() {
        guard let name = parameter.remembered?.name, let value = variables[name] else { continue }
        arguments[index] = value
      }
    }
    guard let scripted else { return arguments }
    let names: [String] = application.transactions[entry].parameters
    for argument in scripted.arguments {
      if let index = names.firstIndex(of: argument.name) { arguments[index] = argument.value }
    }
    return arguments
  }

  /// Returns the value that selects a call's home, or nil if `homes` does not route the call.
  func homeKey(of transaction: Int, _ arguments: [Datum], in application: SQLApplication) -> Datum?
  {
    guard let name = routing?.homes.parameter(of: application.transactions[transaction].name) else {
      return nil
    }
    // `homes` names either a parameter or a fixed region.
    if let argument = application.transactions[transaction].value(ofKey: name, arguments) {
      return argument
    }
    return .text(name)
  }

  /// Returns the region that runs a call, or nil if `homes` does not route the call.
  func home(of transaction: Int, _ arguments: [Datum], in application: SQLApplication) -> Region.ID?
  {
    homeKey(of: transaction, arguments, in: application).flatMap { routing?.homes.home(of: $0) }
  }

  /// Draws a sample of one call for each client and entry. Returns true if no call has its home outside its client's region.
  func drawOnlyLocalCalls(of application: SQLApplication) -> Bool {
    guard let routing else { return true }
    var trial: SQLClients = self
    var random: Random = Random(seed: 0)
    let entries: [Int] = application.weights.indices.filter { application.weights[$0] > 0 }
    for (client, region) in routing.clients.enumerated() {
      for entry in entries {
        let call: PendingCall = trial.draw(entry, as: nil, client: client, application, &random)
        if let home = home(of: entry, call.arguments, in: application), home != region {
          return false
        }
      }
    }
    return true
  }
}
