// The JSON lines that the tool exchanges with its worker, on standard input and standard output. docs/python.md lists them.

import Foundation
import Simulation
import Support

struct WorkerMessage: Decodable {
  enum Kind: String, Decodable { case returned, raised, clock, random, sleep, place }

  let kind: Kind
  /// Of `raised`: the exception's class and message, the name of the refusal that it is, and the lines of its traceback.
  let error: String?
  let refusal: String?
  let traceback: [String]?
  /// Of `sleep`.
  let seconds: Double?
  /// Of `place`.
  let file: String?
  let line: Int?
  let caller: String?
}

final class WorkerChannel {
  let descriptor: Int32 = STDIN_FILENO
  private var partialLine: Data = Data()
  private var messages: [WorkerMessage] = []
  private let decoder: JSONDecoder = JSONDecoder()

  var hasMessage: Bool { !messages.isEmpty }

  func send(_ kind: String, _ members: [(String, JSON)] = []) {
    let line: String = JSON.object([("kind", .string(kind))] + members).line + "\n"
    // A worker that has gone is noticed at the next read.
    try? FileHandle.standardOutput.write(contentsOf: Array(line.utf8))
  }

  /// Returns the first message that passes a test, or nil if none arrives in time.
  func receive(within patience: Duration, where isWanted: (WorkerMessage) -> Bool = { _ in true })
    throws -> WorkerMessage?
  {
    while true {
      if let index = messages.firstIndex(where: isWanted) { return messages.remove(at: index) }
      guard !waitForInput([descriptor], atMost: patience).isEmpty else { return nil }
      try readLines()
    }
  }

  private func readLines() throws {
    let bytes: Data = FileHandle.standardInput.availableBytes
    guard !bytes.isEmpty else { throw Obstacle("its worker has ended") }
    var lines: [Data] = (partialLine + bytes).split(
      separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    partialLine = Data(lines.removeLast())
    for line in lines {
      guard let message = try? decoder.decode(WorkerMessage.self, from: line) else {
        throw Obstacle(
          "its worker has sent an invalid message: \(String(decoding: line.prefix(200), as: UTF8.self))"
        )
      }
      messages.append(message)
    }
  }
}
