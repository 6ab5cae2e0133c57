// A run hands messages from replica to replica as values. Between processes they would travel as bytes, and a field that
// its type's coding leaves out would be lost there alone. And two runs can have the same events with other contents.
// Both show if one run's messages are written in their wire form, and a second run reads them and compares.

import Foundation
import Simulation
import Synchronization

/// The messages that the replicas of one run sent, as JSON, to hold a second run against.
package final class WireRecord: Sendable {
  private let state: Mutex<(messages: [Data], compared: Int)>
  private let most: Int

  /// - Parameter most: How many are kept, from the first on.
  package init(most: Int = .max) {
    self.most = most
    state = Mutex(([], 0))
  }

  /// The record that has these `lines`.
  package init(lines: Data) {
    most = .max
    state = Mutex((lines.split(separator: 0x0A), 0))
  }

  /// A message a line.
  package var lines: Data { state.withLock { Data($0.messages.joined(separator: [0x0A])) } }
  /// How many have been compared.
  package var compared: Int { state.withLock { $0.compared } }

  /// Keeps the next message of the first run; says what is wrong if it cannot be written.
  package func keep(_ message: any Payload) -> String? {
    state.withLock { state in
      guard state.messages.count < most else { return nil }
      do {
        state.messages.append(try JSONEncoder().encode(message))
        return nil
      } catch {
        return "which cannot be encoded: \(error)"
      }
    }
  }

  /// What is wrong with the next message of the second run; nil if it is the first run's, or that one's was not kept.
  package func objection<Message: Payload>(to message: Message) -> String? {
    let kept: Data? = state.withLock { state in
      guard state.compared < state.messages.count else { return nil }
      state.compared += 1
      return state.messages[state.compared - 1]
    }
    guard let kept else { return nil }
    do {
      // Not by their bytes: equal sets are written in any order.
      let first = try JSONDecoder().decode(Message.self, from: kept)
      if first == message { return nil }
      let own = try JSONDecoder().decode(Message.self, from: JSONEncoder().encode(message))
      return own == message
        ? "which is \(message), but was \(first) in another run with the same seed"
        : "which is \(message), but is \(own) after encoding and decoding"
    } catch {
      return "which cannot be decoded: \(error)"
    }
  }
}
