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
    var all: [WorkerError] = []
    var last: [Int32: Int] = [:]
    for line in LogLine.ofWorkers(of: link, in: server) {
      // pglogical reports a missing slot as FATAL. 57P01 is an operator who stops the worker.
      if line.level == "ERROR" || line.level == "FATAL" && line.state != "57P01" {
        last[line.process] = all.count
        all.append(
          WorkerError(
            time: line.time, state: line.state, message: String(line.text.prefix { $0 != "\n" })))
      } else if line.level == "CONTEXT", let index = last[line.process],
        let match = line.text.firstMatch(of: /(?:finished at|commit before) ([0-9A-F]+\/[0-9A-F]+)/)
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
