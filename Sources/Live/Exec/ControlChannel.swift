// The Unix socket on which `exec` takes the requests of `fault`. Only its owner can open it.
//
// A connection carries one request. The reply is a byte with the exit status, and then a message.

import ArgumentParser
import Foundation

enum ControlChannel {
  typealias Reply = (status: ExitCode, message: String)

  /// The environment variable with the socket's path.
  static let variable: String = "SPLITBRAIN_CONTROL"

  /// Answers each request on a thread of its own, until the process ends.
  static func listen(at path: String, answer: @escaping @Sendable (String) -> Reply) throws {
    let mask = umask(0o177)
    defer { umask(mask) }
    let listener = try open(path, "listen") {
      bind($0, $1, $2) == 0 && Foundation.listen($0, 64) == 0
    }
    Thread.detachNewThread {
      while case let client = accept(listener.fileDescriptor, nil, nil),
        client >= 0 || errno == EINTR
      {
        guard client >= 0 else { continue }
        Thread.detachNewThread {
          let socket = FileHandle(fileDescriptor: client, closeOnDealloc: true)
          let reply = answer(String(decoding: (try? socket.readToEnd()) ?? Data(), as: UTF8.self))
          try? socket.write(contentsOf: [UInt8(reply.status.rawValue)] + Array(reply.message.utf8))
          shutdown(client, Int32(SHUT_WR))
        }
      }
    }
  }

  static func send(_ request: String, to path: String) throws -> Reply {
    let socket = try open(path, "reach `splitbrain-live exec`") { connect($0, $1, $2) == 0 }
    try socket.write(contentsOf: Data(request.utf8))
    shutdown(socket.fileDescriptor, Int32(SHUT_WR))
    var slot = pollfd(fd: socket.fileDescriptor, events: Int16(POLLIN), revents: 0)
    try Deadline(in: .longest).require("a reply") { poll(&slot, 1, 100) > 0 }
    guard let reply = try? socket.readToEnd(), let status = reply.first else {
      throw LiveError.failed("the run ended before the fault was in effect")
    }
    return (ExitCode(Int32(status)), String(decoding: reply.dropFirst(), as: UTF8.self))
  }

  /// An address holds only about 100 bytes, so the socket is named from within its folder.
  private static func open(
    _ path: String, _ action: String, attach: (Int32, UnsafePointer<sockaddr>, socklen_t) -> Bool
  ) throws -> FileHandle {
    let url = URL(fileURLWithPath: path)
    let socket = streamSocket(AF_UNIX)
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    withUnsafeMutableBytes(of: &address.sun_path) {
      $0.copyBytes(from: url.lastPathComponent.utf8.prefix(100))
    }
    let previous = FileManager.default.currentDirectoryPath
    defer { _ = chdir(previous) }
    try withUnsafePointer(to: address) {
      try $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        guard chdir(url.deletingLastPathComponent().path) == 0,
          attach(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
        else { throw LiveError.system("\(action) at \(path)") }
      }
    }
    return FileHandle(fileDescriptor: socket, closeOnDealloc: true)
  }
}
