// What all subcommands share: exit statuses, and the two streams. Whatever is written there arrives, or the
// process ends with the status that says that it did not: a report that is cut off is no report.

import ArgumentParser
import Foundation
import Splitbrain
import Synchronization

enum Status {
  static let failed = ExitCode(1)
  static let unknown = ExitCode(2)
  static let badUsage = ExitCode(64)
  static let badInput = ExitCode(65)
  static let ourBug = ExitCode(70)
  static let cannotMake = ExitCode(73)
  static let cannotWrite = ExitCode(74)

  /// The status of a process that a signal has ended, as shells say it.
  static func ended(by signal: Int32) -> ExitCode { ExitCode(128 + signal) }

  /// The status for a verdict.
  static func of(_ verdict: Validity) -> ExitCode {
    switch verdict {
    case .holds: .success
    case .violated: failed
    case .unknown: unknown
    }
  }

  /// The status for a file that could not be made or written.
  static func of(_ failure: FileFailure) -> ExitCode {
    failure.kind == .make ? cannotMake : cannotWrite
  }
}

extension HistoryFormat: ExpressibleByArgument {
  /// The names of the formats that can be written. `check` detects the format of its input.
  public static var allValueStrings: [String] { written.map(\.rawValue) }
}

extension RunOptions.StoreKind: ExpressibleByArgument {}

/// How many worlds run at a time.
struct CoreOptions: ParsableArguments {
  @Option(help: "Number of parallel runs. Default: one for each core.") var jobs: Int?

  func validate() throws {
    if let jobs, jobs < 1 { throw ValidationError("--jobs must be at least 1") }
  }

  var threads: Int { jobs ?? ProcessInfo.processInfo.activeProcessorCount }
}

/// How worlds run. Nothing here changes what comes out.
struct WorldOptions: ParsableArguments {
  @OptionGroup var cores: CoreOptions
  @Option(help: "Storage engine of the regions. memory is faster and gives the same results.")
  var store = RunOptions.StoreKind.sqlite

  /// The store for replay commands. Nil for the default.
  var chosenStore: RunOptions.StoreKind? { store == .sqlite ? nil : store }

  var run: RunOptions {
    var options = RunOptions()
    options.store = store
    return options
  }
}

enum Terminal {
  /// How many characters a line of the terminal has room for, or COLUMNS says; nil where the output goes elsewhere.
  static var width: Int? { width(of: STDOUT_FILENO) }

  /// The same for any stream.
  static func width(of stream: Int32) -> Int? {
    if let columns = ProcessInfo.processInfo.environment["COLUMNS"].flatMap(Int.init), columns >= 40
    {
      return columns
    }
    var size = winsize()
    guard isatty(stream) == 1, ioctl(stream, UInt(TIOCGWINSZ), &size) == 0,
      size.ws_col >= 40
    else { return nil }
    return Int(size.ws_col)
  }

  /// Makes the streams fit to be written to: before anything else. A reader that went away is an error of
  /// writing, not a signal; and a stream that is closed stays so, since a file that is opened later would
  /// get its number, and our report.
  static func prepare() {
    signal(SIGPIPE, SIG_IGN)
    for stream in [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO] where fcntl(stream, F_GETFD) < 0 {
      // Not for writing, so that writing there fails as it would have.
      _ = open("/dev/null", O_RDONLY)
    }
    // Swift finds the arguments through /proc. Without them, every command would print the help and succeed.
    if CommandLine.arguments.isEmpty {
      error("Error: cannot read the command line. Mount /proc, and try again.")
      exit(Status.badUsage.rawValue)
    }
  }

  static func error(_ text: String) {
    write(Escape.terminal(text, keepsLines: true) + "\n", to: STDERR_FILENO)
  }

  /// Shows findings at their lines where GitHub Actions reads the log.
  static func annotate(_ annotations: [Annotation]) {
    guard ProcessInfo.processInfo.environment["GITHUB_ACTIONS"] == "true", !annotations.isEmpty
    else { return }
    write(WorkflowCommands.text(Repository.placed(annotations)), to: STDERR_FILENO)
  }

  static func out(_ text: String) {
    write(Escape.terminal(text, keepsLines: true), to: STDOUT_FILENO)
  }

  /// Prints a report, in color if that is wanted. Users' text cannot add escape sequences of its own.
  static func out(_ color: ColorChoice, _ report: (_ isColored: Bool) -> String) {
    let plain = report(false)
    guard color.isWanted, !plain.unicodeScalars.contains("\u{1b}") else { return out(plain) }
    let parts = report(true).unicodeScalars.split(
      separator: "\u{1b}", omittingEmptySubsequences: false)
    write(
      parts.map { Escape.terminal(String($0), keepsLines: true) }.joined(separator: "\u{1b}"),
      to: STDOUT_FILENO)
  }

  /// Prints the contents of a file, such as CSV. They are unchanged if stdout is redirected to a file.
  static func document(_ text: String) {
    var status = stat()
    let isFile = fstat(STDOUT_FILENO, &status) == 0 && status.st_mode & S_IFMT == S_IFREG
    if isFile { write(text, to: STDOUT_FILENO) } else { out(text) }
  }

  /// Replaces the current line of stderr, which must be a terminal.
  static func status(_ line: String) {
    write("\r\u{1b}[K" + Escape.terminal(line), to: STDERR_FILENO)
  }

  /// The same of what people read: on a terminal no word is broken.
  static func tell(_ text: String) { out(TextTable.fitted(text, to: width)) }

  /// Writes all of it, or says in one line why not and ends the process.
  private static func write(_ text: String, to stream: Int32) {
    var text = text
    let reason: Int32? = text.withUTF8 { bytes in
      var rest = bytes[...]
      while let start = UnsafeBufferPointer(rebasing: rest).baseAddress, !rest.isEmpty {
        let count = Foundation.write(stream, start, rest.count)
        if count > 0 {
          rest = rest.dropFirst(count)
        } else if errno == EAGAIN {
          var slot = pollfd(fd: stream, events: Int16(POLLOUT), revents: 0)
          poll(&slot, 1, -1)
        } else if errno != EINTR {
          return errno
        }
      }
      return nil
    }
    guard let reason else { return }
    // A reader such as `head` closes the pipe on purpose.
    if stream != STDERR_FILENO, reason != EPIPE {
      let complaint = "splitbrain: stdout cannot be written: \(String(cString: strerror(reason)))\n"
      _ = complaint.utf8CString.withUnsafeBufferPointer {
        Foundation.write(STDERR_FILENO, $0.baseAddress, $0.count - 1)
      }
    }
    PartialFiles.removeAll()
    _exit(Status.cannotWrite.rawValue)
  }

  /// The signal that asked the process to end, once `catchInterrupt` was called: Ctrl-C, a polite request to end,
  /// or a terminal that was closed; 0: none.
  static let interrupts = Atomic(Int32(0))

  static func catchInterrupt() {
    for number in [SIGINT, SIGTERM, SIGHUP] {
      let before = signal(number) { number in
        // The second one means it.
        if Terminal.interrupts.exchange(number, ordering: .relaxed) > 0 { _exit(128 + number) }
      }
      // Under nohup the closing of the terminal is nothing.
      if number == SIGHUP, isIgnored(before) { signal(number, SIG_IGN) }
      // Whoever started us may have blocked them, as threads of an event loop do.
      var one = sigset_t()
      sigemptyset(&one)
      sigaddset(&one, number)
      pthread_sigmask(SIG_UNBLOCK, &one, nil)
    }
  }

  private static func isIgnored(_ handler: (@convention(c) (Int32) -> Void)?) -> Bool {
    unsafeBitCast(handler, to: Int.self) == unsafeBitCast(SIG_IGN, to: Int.self)
  }

  static var isInterrupted: Bool { interrupts.load(ordering: .relaxed) > 0 }

  /// Says how far it came, if somebody ended it, and ends.
  static func endIfInterrupted(after finished: Int, of planned: Int) throws {
    guard isInterrupted else { return }
    error("interrupted: \(finished) of \(planned) runs finished")
    throw Status.ended(by: interrupts.load(ordering: .relaxed))
  }

  /// The bytes of a file that the user named, `-` being stdin; exits with 65 if there are none to be had.
  static func read(_ path: String) throws -> [UInt8] {
    FileGuard.recordInput(path)
    do {
      if path == "-" { return [UInt8](try FileHandle.standardInput.readToEnd() ?? Data()) }
      return [UInt8](try Data(contentsOf: URL(fileURLWithPath: path), options: .mappedIfSafe))
    } catch {
      let exists = FileManager.default.fileExists(atPath: path)
      Self.error("\(path):1:1: \(exists ? "cannot read the file" : "no such file")")
      throw Status.badInput
    }
  }
}

extension Terminal {
  /// Prints the warnings of some designs. One that several share is printed once.
  static func warn(of scenarios: [Scenario]) {
    let warnings: [[String]] = scenarios.map { $0.warnings }
    for warning in warnings.flatMap({ $0 }).distinct {
      let own = zip(scenarios, warnings).filter { $1.contains(warning) }.map { $0.0 }
      let names = own.count == scenarios.count && own.count > 1 ? [own[0].name] : own.map(\.title)
      error("\(names.joined(separator: ", ")): \(warning)")
    }
  }
}
