// Runs a simulation for an async caller. It gets a thread of its own, because it would block one of the cooperative pool.

import Foundation
import Synchronization

/// Work that a task waits for, and can cancel.
final class Background: Sendable {
  static var threads: Int { ProcessInfo.processInfo.activeProcessorCount }

  private let cancellation: Atomic<Bool> = Atomic(false)

  var isCancelled: Bool { cancellation.load(ordering: .relaxed) }

  /// Returns options whose runs stop when the task is cancelled.
  func watching(_ base: RunOptions = RunOptions()) -> RunOptions {
    var options: RunOptions = base
    options.isCancelled = { self.isCancelled }
    return options
  }

  /// Returns the result of the work. After a cancellation, it waits until the work has stopped, and throws `CancellationError`.
  static func run<Value: Sendable>(_ work: @escaping @Sendable (Background) throws -> Value)
    async throws -> Value
  {
    try Task.checkCancellation()
    let background = Background()
    let result: Result<Value, any Error> = await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        Workers.start { continuation.resume(returning: Result { try work(background) }) }
      }
    } onCancel: {
      background.cancellation.store(true, ordering: .relaxed)
    }
    try Task.checkCancellation()
    return try result.get()
  }
}
