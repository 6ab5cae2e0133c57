// Runs a command of the user's, with the variables that lead it to the servers.

import Foundation
import Simulation
import SplitbrainCommand

/// A running program, which the janitor kills if the tool ends first.
final class UserProgram {
  /// Inherited variables with these prefixes would lead libpq to another server, or make it refuse ours.
  private static let withheld: [String] = [
    "PGHOST", "PGSERVICE", "PGSSL", "PGGSS", "PGREQUIRE", "PGCHANNELBINDING",
    "PGTARGETSESSIONATTRS",
  ]

  private let workspace: Workspace
  private let id: pid_t
  private var waitStatus: Int32?

  static func variable(of region: String) -> String {
    "DATABASE_URL_" + String(region.uppercased().map { $0.isLetter || $0.isNumber ? $0 : "_" })
  }

  /// Returns the variables for a default port, and a port for each region.
  static func variables(port: Int, regionPorts: [Int], _ cluster: PostgresCluster) -> [String:
    String]
  {
    func url(_ port: Int) -> String {
      "postgresql://\(UserRole.name):\(cluster.userPassword)@127.0.0.1:\(port)/\(ApplicationDatabase.name)"
    }
    return [
      "DATABASE_URL": url(port), "PGHOST": "127.0.0.1", "PGPORT": "\(port)",
      "PGUSER": UserRole.name,
      "PGPASSWORD": cluster.userPassword, "PGDATABASE": ApplicationDatabase.name,
      "PGSSLMODE": "disable",
    ].merging(zip(cluster.servers, regionPorts).map { (variable(of: $0.name), url($1)) }) { $1 }
  }

  init(_ command: [String], variables: [String: String], _ cluster: PostgresCluster) throws {
    var environment = LiveCommand.environment.filter {
      !Self.withheld.contains(where: $0.key.hasPrefix)
    }
    // The program then finds `splitbrain-live`, psql and pgbench, even if they are not installed.
    let tool = Bundle.main.executableURL?.deletingLastPathComponent().path
    environment["PATH"] = [environment["PATH"] ?? "/usr/bin:/bin", tool, cluster.programs.path]
      .compactMap(\.self).joined(separator: ":")
    workspace = cluster.testbed.workspace
    id = try workspace.startInForeground(
      command, environment: environment.merging(variables) { $1 })
  }

  /// The exit status as a shell reports it. Nil while the program runs.
  var status: Int? {
    waitStatus = waitStatus ?? workspace.exitStatus(of: id)
    return waitStatus.map { Int($0 & 0x7f == 0 ? $0 >> 8 : 128 + ($0 & 0x7f)) }
  }

  /// If a signal is ending the tool, gives the program five seconds to clean up.
  func passOnInterruption() {
    guard let interruption = CommandSupport.interruption else { return }
    for tick in 0..<100 where status == nil {
      // Ctrl-C in a terminal has reached the program already, so the signal is repeated only after a second.
      if tick == 20 {
        for member in ProcessTree().family(of: id) { kill(member, interruption.rawValue - 128) }
      }
      usleep(50_000)
    }
  }
}
