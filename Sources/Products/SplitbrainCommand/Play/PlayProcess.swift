// The server's side of one task of the playground: it starts the child process, and keeps its output until the page fetches it.

import Foundation
import Splitbrain

/// `changed` guards all mutable state.
final class PlayProcess: @unchecked Sendable {
  private let process: Process
  private let changed: NSCondition = NSCondition()
  private var lines: [String] = []
  private var hasEnded: Bool = false

  init(arguments: [String], input text: String) throws {
    let (input, output) = (Pipe(), Pipe())
    process = OwnProcess.make(arguments: arguments)
    (process.standardInput, process.standardOutput) = (input, output)
    try process.run()
    Thread.detachNewThread { [self] in
      try? input.fileHandleForWriting.write(contentsOf: Data(text.utf8))
      try? input.fileHandleForWriting.close()
      collect(output.fileHandleForReading)
    }
  }

  private func collect(_ output: FileHandle) {
    var pending: [UInt8] = []
    while case let data = output.availableData, !data.isEmpty {
      let searched = pending.count
      pending += data
      guard let end = pending[searched...].lastIndex(of: 10) else { continue }
      let complete = pending[..<end].split(separator: 10).map {
        String(decoding: $0, as: UTF8.self)
      }
      pending.removeSubrange(...end)
      update { lines += complete }
    }
    try? output.close()
    update { hasEnded = true }
  }

  private func update(_ change: () -> Void) {
    changed.withLock {
      change()
      changed.broadcast()
    }
  }

  /// Waits for output, and returns all that has not been returned. It is empty once the process has ended.
  func nextLines() -> [String] {
    changed.withLock {
      while lines.isEmpty, !hasEnded { changed.wait() }
      defer { lines = [] }
      return lines
    }
  }

  func cancel() {
    changed.withLock {
      if !hasEnded, process.isRunning { kill(process.processIdentifier, SIGKILL) }
    }
  }
}
