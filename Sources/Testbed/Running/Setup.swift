// The starting state of a workload, written through one region, one operation after another.

import Histories
import Simulation
import Workloads

struct Setup {
  private let clients: Clients
  private let client: Int
  private var left: ArraySlice<Operation>

  var isDone: Bool { left.isEmpty }

  /// Begins at once.
  init(
    _ operations: [Operation], at region: Region.ID, _ clients: Clients,
    _ world: inout some ClientHost & ~Copyable
  ) {
    self.clients = clients
    client = clients.add(.setup, at: region)
    left = operations[...]
    wake(&world)
  }

  func wake(_ world: inout some ClientHost & ~Copyable) {
    guard let operation = left.first else { return }
    let intent = Intent(function: .write, key: 0, procedure: Procedure(.single(operation)))
    clients.begin(intent, for: client, &world)
  }

  mutating func ended(_ ending: Clients.Ending, _ world: inout some ClientHost & ~Copyable) {
    switch ending.completion {
    case .ok:
      left.removeFirst()
      clients.wake(client, to: .retry, after: .zero, &world)
    case .fail: clients.wake(client, to: .retry, after: .milliseconds(200), &world)
    // An unknown outcome must not be tried again: it would count twice.
    case .info: break
    }
  }
}
