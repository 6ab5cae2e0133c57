// Reads the errors of a link's workers from the log of its subscriber.

import Foundation
import Simulation

/// An error of an apply worker or a copy.
struct WorkerError {
  /// In seconds since 1970.
  let time: Double
  let state: String
  let message: String
  /// The LSN of the transaction that it was applying.
  var position: String?

  /// Whether it is about a change, as opposed to the connection.
  var isAboutChange: Bool { ["0A", "21", "22", "23", "42", "P0"].contains(state.prefix(2)) }

  static func all(of link: ReplicationLink, in server: Server) -> [WorkerError] {
    var (workers, all): (Set<Substring>, [WorkerError]) = ([], [])
    var last: [Substring: Int] = [:]
    for line in Workspace.read(server.log).utf8.split(separator: 10) {
      // The prefix has the time, the process and the SQLSTATE.
      let fields: [Substring] = line.split(separator: UInt8(ascii: "|"), maxSplits: 3).map(
        Substring.init)
      guard fields.count == 4, let time = Double(fields[0]) else { continue }
      if fields[3].hasPrefix("LOG:"), strstr(String(fields[3]), link.subscription) != nil {
        workers.insert(fields[1])
      }
      guard workers.contains(fields[1]) else { continue }
      // pglogical reports a missing slot as FATAL. 57P01 is an operator who stops the worker.
      if fields[3].hasPrefix("ERROR:") || fields[3].hasPrefix("FATAL:") && fields[2] != "57P01" {
        last[fields[1]] = all.count
        all.append(
          WorkerError(
            time: time, state: String(fields[2]),
            message: String(fields[3].dropFirst(6).drop { $0 == " " })))
      } else if let index = last[fields[1]],
        let match = fields[3].firstMatch(of: /(?:finished at|commit before) ([0-9A-F]+\/[0-9A-F]+)/)
      {
        all[index].position = String(match.1)
      }
    }
    return all
  }
}

extension ReplicationLink {
  /// The name of its subscription.
  var subscription: String { "from_\(from.index)_to_\(to.index)" }
}
