// A trap ends the process: an index out of range in somebody's strategy, a fatalError, an overflow. What can
// still be done is to say which run it was: one line with strategy, seed, region and what that worked on, from
// a signal handler, before whoever handled the signal until now does what they do (Swift's backtrace).
//
// A handler may do next to nothing: it allocates nothing and takes no lock. So all text is made beforehand, and
// each thread has a pointer to its own.

import Foundation
import Simulation
import Support

/// What is told if code traps on this thread while a run is under way.
package struct TrapNotice {
  /// The status with which a process ends after a trap in a run, in place of the signal; nil: the signal.
  /// Set it before the first run.
  package static func endWith(status: Int32) { endStatus = status }

  private let sheet: UnsafeMutablePointer<TrapSheet>

  /// - Parameters:
  ///   - run: Which run it is, in words.
  ///   - regions: Their names.
  package init(_ run: String, regions: [String]) {
    _ = TrapNotice.handlers
    sheet = .allocate(capacity: 1)
    sheet.initialize(
      to: TrapSheet(
        head: TrapText("splitbrain: crashed: \(run)"),
        regions: TrapText.all(regions), mark: nil))
    pthread_setspecific(slot, sheet)
  }

  /// From now on it can be told what the world is doing.
  func watch(_ mark: UnsafePointer<WorkMark>) { sheet.pointee.mark = mark }

  /// The world is about to go.
  func unwatch() { sheet.pointee.mark = nil }

  /// The run is over.
  package func withdraw() {
    pthread_setspecific(slot, nil)
    sheet.pointee.free()
    sheet.deinitialize(count: 1)
    sheet.deallocate()
  }

  /// Puts the handler before those that there are; once.
  private static let handlers: Void = {
    pthread_key_create(&slot, nil)
    for (place, number) in trapSignals.enumerated() {
      var action = sigaction()
      action.sa_flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER
      action.setHandler { number, info, context in
        tellOfTrap()
        passOn(number, info, context)
      }
      sigaction(number, &action, earlier + place)
    }
  }()
}

/// Text for a signal handler.
private struct TrapText {
  let bytes: UnsafeMutableRawPointer
  let count: Int

  init(_ text: String) {
    let utf8 = Array(Escape.terminal(text).utf8)
    count = utf8.count
    bytes = .allocate(byteCount: max(1, count), alignment: 1)
    utf8.withUnsafeBytes { source in
      if let base = source.baseAddress { bytes.copyMemory(from: base, byteCount: count) }
    }
  }

  static func all(_ texts: [String]) -> UnsafeMutableBufferPointer<TrapText> {
    let buffer = UnsafeMutableBufferPointer<TrapText>.allocate(capacity: texts.count)
    _ = buffer.initialize(from: texts.map { TrapText($0) })
    return buffer
  }

  func say() { _ = write(STDERR_FILENO, bytes, count) }
}

private struct TrapSheet {
  let head: TrapText
  let regions: UnsafeMutableBufferPointer<TrapText>
  var mark: UnsafePointer<WorkMark>?

  func free() {
    head.bytes.deallocate()
    for region in regions { region.bytes.deallocate() }
    regions.deallocate()
  }
}

private let trapSignals = [SIGILL, SIGTRAP, SIGABRT, SIGBUS, SIGFPE, SIGSEGV]
// Written before the first handler can run, and never after.
nonisolated(unsafe) private var slot = pthread_key_t()
nonisolated(unsafe) private var endStatus: Int32?
nonisolated(unsafe) private let earlier = UnsafeMutablePointer<sigaction>.allocate(capacity: 8)

private func say(_ text: StaticString) {
  _ = write(STDERR_FILENO, text.utf8Start, text.utf8CodeUnitCount)
}

/// One line on the run of this thread, if it carries one out.
private func tellOfTrap() {
  guard let place = pthread_getspecific(slot) else { return }
  let sheet = place.assumingMemoryBound(to: TrapSheet.self)
  say("\n")
  sheet.pointee.head.say()
  if let mark = sheet.pointee.mark, mark.pointee.work != .none {
    say(", region ")
    say(sheet, mark.pointee.region)
    say(" at ")
    say(mark.pointee.at)
    switch mark.pointee.work {
    case .none: break
    case .start: say(", on startup")
    case .message:
      say(", on a message from ")
      say(sheet, mark.pointee.sender)
    case .request: say(", on a client's request")
    case .timer: say(", on a timer")
    case .command: say(", on an operator's command")
    }
  }
  say("\n")
}

private func say(_ sheet: UnsafeMutablePointer<TrapSheet>, _ region: UInt8) {
  let regions = sheet.pointee.regions
  if Int(region) < regions.count { regions[Int(region)].say() }
}

/// Milliseconds, in decimal.
private func say(_ instant: Instant) {
  withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 24) { digits in
    var rest = UInt64(bitPattern: max(0, instant.nanoseconds)) / 1_000_000
    var place = 24
    repeat {
      place -= 1
      digits[place] = UInt8(truncatingIfNeeded: 48 + rest % 10)
      rest /= 10
    } while rest > 0
    if let base = digits.baseAddress { _ = write(STDERR_FILENO, base + place, 24 - place) }
  }
  say("ms")
}

/// Does what would have been done without us.
private func passOn(
  _ number: Int32, _ info: UnsafeMutablePointer<siginfo_t>?, _ context: UnsafeMutableRawPointer?
) {
  var place = 0
  while place < trapSignals.count, trapSignals[place] != number { place += 1 }
  guard place < trapSignals.count else { return }
  let isOfRun = pthread_getspecific(slot) != nil
  if let handler = earlier[place].handler { handler(number, info, context) }
  if isOfRun, let endStatus { _exit(endStatus) }
  // The fault happens again when the handler returns; a signal that was raised is raised again.
  sigaction(number, earlier + place, nil)
  if number == SIGABRT { raise(number) }
}

extension sigaction {
  fileprivate typealias Handler =
    @convention(c) (
      Int32, UnsafeMutablePointer<siginfo_t>?, UnsafeMutableRawPointer?
    ) -> Void

  /// What was installed, unless it is the default or nothing.
  fileprivate var handler: Handler? {
    #if os(Linux)
      let action = __sigaction_handler
    #else
      let action = __sigaction_u
    #endif
    let address = withUnsafeBytes(of: action) { $0.loadUnaligned(as: UInt.self) }
    guard address > 1 else { return nil }
    return unsafeBitCast(address, to: Handler.self)
  }

  fileprivate mutating func setHandler(_ handler: @escaping Handler) {
    #if os(Linux)
      __sigaction_handler = .init(sa_sigaction: handler)
    #else
      __sigaction_u = .init(__sa_sigaction: handler)
    #endif
  }
}
