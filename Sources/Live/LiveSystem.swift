// What a run needs of a real database: servers to start, sessions that execute operations, and an operator's commands.

import Histories
import Recordings
import Relational
import SQLScenarios
import ScenarioFile
import Simulation

/// The surroundings of a system in one run.
struct Testbed: Sendable {
  let plan: LivePlan
  /// The simulated run of the same scenario and seed.
  let prediction: Recording
  let workspace: Workspace
  let proxy: Proxy
  /// Set if the clients are a program of the user's.
  var application: ApplicationDatabase?

  var scenario: Scenario { plan.scenario }
  var topology: Topology { scenario.topology }

  /// A server for each region, not yet started.
  func makeServers() -> [Server] {
    topology.regions.enumerated().map { Server($1, number: $0, in: workspace) }
  }

  /// The region that leads when the simulated load begins.
  var firstPrimary: Region.ID {
    let roles = prediction.roles.filter { $0.isPrimary && $0.at <= prediction.load.lowerBound }
    return roles.last?.region ?? Region.ID(0)
  }
}

/// A cluster with a server in each region. Its methods block, and are called from several threads.
protocol LiveSystem: Sendable {
  /// The product and its version.
  var name: String { get }
  var servers: [Server] { get }
  /// The primary that was promoted last. Nil if the system has no promotions.
  var promotedPrimary: Region.ID? { get }

  /// Starts the servers, and waits until they replicate.
  func launch() throws
  /// The port on which a region's server takes clients.
  func clientPort(of region: Region.ID) -> Int
  /// The server to which a region's clients send an operation.
  func server(for operation: Operation, from region: Region.ID) -> Region.ID
  /// Opens a session through a port of the proxy. No operation has been sent if this throws.
  func connect(port: Int, isAbandoned: () -> Bool) throws -> any Session
  /// Whether a region's server considers itself the primary or leader. Nil if it does not respond.
  func isPrimary(_ region: Region.ID) -> Bool?
  /// Executes an operator's command to make a region the primary.
  func obey(_ command: Command, in region: Region.ID) throws
  /// Executes an operator's action on a link.
  func obey(_ order: LinkOrder) throws
  /// Does what an operator must do regularly for a region's server.
  func tend(_ region: Region.ID)
  /// Waits until the surviving servers have nothing left to replicate. Returns the work that is stuck.
  func settle(_ survivors: [Region.ID]) throws -> [String]
  /// What the calls of a SQL workload did, and the survivors' final rows.
  func record(of workload: SQLWorkload, _ survivors: [Region.ID]) throws -> SQLRecord?
}

extension LiveSystem {
  var promotedPrimary: Region.ID? { nil }
  func server(for operation: Operation, from region: Region.ID) -> Region.ID { region }
  func obey(_ command: Command, in region: Region.ID) throws {
    throw LiveError.failed("\(name) has no promotion")
  }
  func obey(_ order: LinkOrder) throws { throw LiveError.failed("\(name) has no links to change") }
  func tend(_ region: Region.ID) {}
  func record(of workload: SQLWorkload, _ survivors: [Region.ID]) throws -> SQLRecord? { nil }
}

/// A system against which a user's program can run.
protocol PostgresSystem: LiveSystem {
  var cluster: PostgresCluster { get }

  /// Waits until each server has the commits so far of the servers that it can reach. Throws if one cannot catch up.
  func awaitReplication() throws
}

/// A client's connection. One thread uses it at a time, and it closes when it is released.
protocol Session: AnyObject, Sendable {
  /// False if the server has closed the connection.
  var isOpen: Bool { get }
  /// Returns `fail` only if the operation certainly had no effect, and `info` as soon as the client abandons it.
  func perform(_ operation: Operation, isAbandoned: () -> Bool) -> Outcome
}

extension Datum {
  /// The value of a register or an element as text that retains its type.
  var stored: String {
    switch self {
    case .null: "n"
    case .integer(let integer): "i\(integer)"
    case .real(let real): "r\(real)"
    case .text(let text): "t\(text)"
    case .blob(let bytes): "b" + bytes.map(String.init).joined(separator: ".")
    }
  }

  init(stored text: some StringProtocol) {
    let rest = String(text.dropFirst())
    self =
      switch text.first {
      case "i": Int64(rest).map(Datum.integer) ?? .null
      case "r": Double(rest).map(Datum.real) ?? .null
      case "t": .text(rest)
      case "b": .blob(rest.split(separator: ".").compactMap { UInt8($0) })
      default: .null
      }
  }
}
