// One region's server process, which faults can kill, restart and pause.

import Foundation
import Synchronization

/// A database server that listens on 127.0.0.1.
final class Server: Sendable {
  enum Interruption { case shutdown, crash, pause }

  private struct State {
    var command: [String] = []
    var id: pid_t?
    /// Whether the operator wants it to run, and what faults have done to it.
    var (isWanted, isCrashed, isLost, isPaused) = (false, false, false, false)
    /// The processes of the last crash, which must be gone before the next start.
    var killed: [pid_t] = []
    var observer: @Sendable (Interruption) -> Void = { _ in }
  }

  /// The server's region.
  let name: String
  let dataFolder: String
  let log: String
  private let workspace: Workspace
  private let state = Mutex(State())

  init(_ name: String, number: Int, in workspace: Workspace) {
    (self.name, self.workspace) = (name, workspace)
    (dataFolder, log) = (workspace.path("node-\(number)"), workspace.path("node-\(number).log"))
  }

  /// Nil while it is down.
  var processID: pid_t? { state.withLock(\.id) }
  var isResponsive: Bool { state.withLock { $0.id != nil && !$0.isPaused } }
  var logSize: Int {
    var status = stat()
    return stat(log, &status) == 0 ? Int(status.st_size) : 0
  }
  var isLost: Bool { state.withLock(\.isLost) }

  /// Sets the function that is called just before each interruption.
  func observe(_ observer: @escaping @Sendable (Interruption) -> Void) {
    state.withLock { $0.observer = observer }
  }

  private func announce(_ interruption: Interruption) {
    let observer = state.withLock { $0.observer }
    observer(interruption)
  }

  // MARK: The operator

  /// Starts the server, as soon as no fault has it down. Without a command, it repeats the last one.
  func start(_ command: [String]? = nil) throws {
    try state.withLock { state in
      (state.command, state.isWanted) = (command ?? state.command, true)
      try launch(&state)
    }
  }

  /// Asks the server to shut down, and waits until it has.
  func stop(with signal: Int32) throws {
    announce(.shutdown)
    state.withLock { state in
      state.isWanted = false
      if let id = state.id { kill(id, signal) }
    }
    try Deadline(in: .seconds(180)).require("the server of \(name) to shut down") {
      state.withLock { state in
        if let id = state.id, workspace.exitStatus(of: id) != nil { state.id = nil }
        return state.id == nil
      }
    }
  }

  private func launch(_ state: inout State) throws {
    guard state.isWanted, !state.isCrashed, state.id == nil else { return }
    if let main = state.killed.first {
      try Deadline().require("the server of \(name) to exit") {
        workspace.exitStatus(of: main) != nil
      }
      ProcessTree.awaitExit(of: state.killed)
      state.killed = []
    }
    state.id = try workspace.start(state.command, log: log)
    if state.isPaused, let id = state.id { ProcessTree.stop(id) }
  }

  // MARK: Faults

  /// Kills every process of the server. The operating system still stores what they had written.
  func crash(isPermanent: Bool) {
    announce(.crash)
    state.withLock { state in
      (state.isCrashed, state.isLost) = (true, state.isLost || isPermanent)
      state.killed += state.id.take().map(ProcessTree.end) ?? []
    }
  }

  func restart() throws {
    try state.withLock { state in
      state.isCrashed = false
      try launch(&state)
    }
  }

  func setPaused(_ isPaused: Bool) {
    if isPaused { announce(.pause) }
    state.withLock { state in
      state.isPaused = isPaused
      guard let id = state.id else { return }
      if isPaused { ProcessTree.stop(id) } else { ProcessTree.resume(id) }
    }
  }

  /// Throws if the server has exited by itself.
  func checkRunning() throws {
    try state.withLock { state in
      guard state.isWanted, let id = state.id, workspace.exitStatus(of: id) != nil else { return }
      state.id = nil
      throw LiveError.failed("the server of \(name) exited: \(Workspace.tail(log))")
    }
  }
}

/// Returns the descriptor of a new stream socket.
func streamSocket(_ family: Int32) -> Int32 {
  #if os(Linux)
    socket(family, Int32(SOCK_STREAM.rawValue), 0)
  #else
    socket(family, SOCK_STREAM, 0)
  #endif
}

/// A port on 127.0.0.1 that stays reserved while its server is down, so that no other program takes it.
final class ReservedPort: Sendable {
  let number: Int
  private let descriptor: Int32
  private let address: sockaddr_in

  init() throws {
    let socket = streamSocket(AF_INET)
    var (address, size, yes) = (sockaddr_in(), socklen_t(MemoryLayout<sockaddr_in>.size), Int32(1))
    (address.sin_family, address.sin_addr.s_addr) = (sa_family_t(AF_INET), inet_addr("127.0.0.1"))
    let isBound = withUnsafeMutablePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        bind(socket, $0, size) == 0 && getsockname(socket, $0, &size) == 0
      }
    }
    guard isBound else { throw LiveError.system("reserve a port") }
    self.address = address
    number = Int(UInt16(bigEndian: address.sin_port))
    // Linux lets a server share the port with a socket that does not listen. Other systems do not.
    setsockopt(socket, SOL_SOCKET, SO_REUSEADDR, &yes, 4)
    #if os(Linux)
      descriptor = socket
    #else
      close(socket)
      descriptor = -1
    #endif
  }

  deinit { close(descriptor) }

  /// Whether a server accepts connections on the port.
  var isListening: Bool {
    let socket = streamSocket(AF_INET)
    defer { close(socket) }
    return withUnsafePointer(to: address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(socket, $0, socklen_t(MemoryLayout<sockaddr_in>.size)) == 0
      }
    }
  }
}
