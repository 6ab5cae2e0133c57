// Shows the progress and the errors of work that reads a schema or a log.

#if SQL
  import AuditReports
  import Foundation
  import Splitbrain
  import Synchronization

  extension LogOptions {
    /// Runs work that reads SQL, with a progress bar on a terminal. Exits with 65 if an input cannot be used.
    ///
    /// - Parameter sarif: The file that then gets the error too.
    static func reading<Result>(
      sarif: String? = nil,
      _ work: (_ progress: @escaping @Sendable (String, Double) -> Void) throws -> Result
    ) throws -> Result {
      let bar: StageBar = StageBar()
      do {
        defer { bar.end() }
        return try work(bar.show)
      } catch let error as AuditError {
        Terminal.error(error.description)
        if sarif != nil { try Repository.write([error.annotation], to: sarif) }
        throw Status.badInput
      }
    }
  }

  /// One line on a terminal, which appears after a second.
  private final class StageBar: Sendable {
    private let isTerminal: Bool = isatty(STDERR_FILENO) == 1
    private let state: Mutex<(next: Double, isShown: Bool)> = Mutex((Sweep.wallClock() + 1, false))

    @Sendable func show(_ stage: String, _ share: Double) {
      guard isTerminal else { return }
      state.withLock { state in
        guard case let now = Sweep.wallClock(), now >= state.next else { return }
        state = (now + 0.1, true)
        Terminal.status("\(RunBar.bar(share)) \(stage)")
      }
    }

    func end() { if state.withLock({ $0.isShown }) { Terminal.status("") } }
  }
#endif
