// How a strategy replaces its primary, observed in a pilot run. A swarm aims faults at elections with this, and needs no
// knowledge of the protocol.

import Analysis
import Running
import ScenarioFile
import Simulation

/// The elections of a pilot run.
struct Elections: Sendable {
  /// The kinds of messages that a region received last before it became the primary. Never empty.
  let winningMessages: [String]
  /// The shortest time that a failover took. Nil if no primary was replaced.
  let milliseconds: Int?

  /// Returns nil if no message made a region the primary.
  init?(in run: Run, of pilot: Scenario, milliseconds: Int?) throws {
    self.milliseconds = milliseconds
    let promotions = run.roles.filter(\.isPrimary)
    guard let end = promotions.last?.at,
      let (trace, _) = try SimulatedRun.messages(
        of: pilot, seed: run.seed, during: .zero..<end + .milliseconds(1))
    else { return nil }
    let kinds = promotions.compactMap { promotion in
      let arrivals = trace.messages
        .filter { $0.kind == .message && $0.to == .region(promotion.region) }
        .flatMap { message in message.received.map { (at: $0, label: message.label) } }
      // Without a recent message, a timer caused the promotion.
      return arrivals.filter { $0.at <= promotion.at && promotion.at - $0.at < .milliseconds(50) }
        .max { $0.at < $1.at }.map { MessageKind(label: $0.label).words }
    }
    winningMessages = kinds.filter { !$0.isEmpty }.distinct
    guard !winningMessages.isEmpty else { return nil }
  }
}
