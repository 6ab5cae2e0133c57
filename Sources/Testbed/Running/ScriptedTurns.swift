// Where in its stream of chance each operation of a client begins: written down from a run, or played from a script.

import ScenarioFile
import Simulation
import Workloads

/// Writes down what clients begin.
struct TurnRecorder {
  private(set) var turns: [ClientTurn] = []
  /// By client: its stream as of its last turn, and how many numbers came before.
  private var streams: [(random: Random, drawn: Int)]
  private let start: Instant

  /// - Parameter streams: By client, before anything was drawn.
  init(_ streams: [Random], start: Instant) {
    self.streams = streams.map { ($0, 0) }
    self.start = start
  }

  mutating func note(_ scripted: ClientTurn, at now: Instant) {
    turns.append(scripted)
    turns[turns.count - 1].at = now - start
  }

  mutating func note(_ client: Int, drawingFrom random: Random, arrival: Int?, at now: Instant) {
    if let arrival {
      return turns.append(ClientTurn(at: now - start, client: client, arrival: arrival))
    }
    let more = streams[client].random.catchUp(with: random)
    streams[client].drawn += more
    turns.append(ClientTurn(at: now - start, client: client, draw: streams[client].drawn))
  }
}

/// Hands out a script's turns.
struct TurnPlayer {
  /// Those that have begun, in that order.
  private(set) var turns: [ClientTurn] = []
  private let streams: [Random]
  /// By client, the last one first.
  private var left: [[ClientTurn]]

  /// - Parameter streams: By client, before anything was drawn.
  init(_ script: [ClientTurn], _ streams: [Random]) {
    self.streams = streams
    left = streams.map { _ in [] }
    for turn in script.reversed() { left[turn.client].append(turn) }
  }

  /// Adds a turn after a client's others.
  mutating func append(_ turn: ClientTurn) { left[turn.client].insert(turn, at: 0) }

  /// A client's next operation, or what it is drawn from: an open-loop arrival, or else a position in its own stream.
  mutating func next(of client: Int) -> (step: KeyValueStep?, arrival: Int?, random: Random) {
    let turn = left[client].removeLast()
    turns.append(turn)
    var random = streams[client]
    for _ in 0..<turn.draw { _ = random.next() }
    return (turn.step, turn.arrival, random)
  }
}
