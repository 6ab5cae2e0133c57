// The ways in which a live run ends early, and the one way to wait, which notices Ctrl-C.

import Foundation
import Histories
import Simulation
import SplitbrainCommand

/// Foundation has a type of the same name.
typealias Operation = Histories.Operation

enum LiveError: Error, CustomStringConvertible {
  /// A server or library is not installed. The text says how to install it.
  case missing(String)
  /// The real system cannot run a part of the scenario.
  case refused([Problem])
  /// A server or the proxy did not do what it was asked to.
  case failed(String)

  var description: String {
    switch self {
    case .missing(let text), .failed(let text): text
    case .refused(let problems): problems.map(\.message).joined(separator: "\n")
    }
  }

  /// A failed system call.
  static func system(_ action: String, _ code: Int32 = errno) -> LiveError {
    .failed("cannot \(action): \(String(cString: strerror(code)))")
  }
}

/// A limit in real time on waiting for a server.
struct Deadline {
  private let end: ContinuousClock.Instant

  /// The default is generous, because a loaded machine must not fail a run.
  init(in duration: Duration = .seconds(90)) { end = .now + .nanoseconds(duration.nanoseconds) }

  /// Also true after Ctrl-C.
  var hasPassed: Bool { .now >= end || CommandSupport.interruption != nil }

  /// Polls a condition. Returns false if the deadline passes first, and throws after Ctrl-C.
  func wait(every pause: Duration = .milliseconds(20), until isDone: () throws -> Bool) throws
    -> Bool
  {
    while try !isDone() {
      if let interruption = CommandSupport.interruption { throw interruption }
      if hasPassed { return false }
      Thread.sleep(forTimeInterval: pause.seconds)
    }
    return true
  }

  /// Polls a condition, and throws if the deadline passes first.
  func require(_ what: String, until isDone: () throws -> Bool) throws {
    guard try wait(until: isDone) else { throw LiveError.failed("timed out waiting for \(what)") }
  }
}
