// As much of HTTP as a browser on the same machine needs to read a folder: GET and HEAD, one request a connection. It listens
// on the loopback address alone, and answers only who asks for that: a page from elsewhere whose name leads here gets nothing.

import Foundation

/// Serves answers on 127.0.0.1.
final class LocalServer: Sendable {
  typealias Answer = (type: String, body: Data)
  private static let mostBytes = 16_384
  /// Who is slower has no browser.
  private static let patience = 5

  /// The port that it listens on.
  let port: UInt16
  private let listener: Int32
  private let answer: @Sendable (_ address: String) -> Answer?
  /// So many requests at a time; others wait.
  private let slots = DispatchSemaphore(value: 64)

  /// - Parameter port: 0 for any that is free.
  /// - Throws: If it cannot be had.
  init(port: UInt16, answer: @escaping @Sendable (_ address: String) -> Answer?) throws {
    #if canImport(Darwin)
      let listener = socket(AF_INET, SOCK_STREAM, 0)
    #else
      let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    #endif
    var yes: Int32 = 1
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
    var address = sockaddr_in()
    address.sin_family = sa_family_t(AF_INET)
    address.sin_port = port.bigEndian
    address.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    var length = socklen_t(MemoryLayout<sockaddr_in>.size)
    let isBound = withUnsafeMutablePointer(to: &address) { pointer in
      pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { general in
        bind(listener, general, length) == 0 && listen(listener, 128) == 0
          && getsockname(listener, general, &length) == 0
      }
    }
    guard isBound else {
      let reason = String(cString: strerror(errno))
      close(listener)
      throw LocalServerError(text: "cannot listen on port \(port): \(reason)")
    }
    (self.listener, self.answer) = (listener, answer)
    self.port = UInt16(bigEndian: address.sin_port)
  }

  deinit { close(listener) }

  /// Answers until it is told to stop.
  func run(isStopped: () -> Bool) {
    while !isStopped() {
      var slot = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
      guard poll(&slot, 1, 200) > 0 else { continue }
      let connection = accept(listener, nil, nil)
      guard connection >= 0 else { continue }
      slots.wait()
      DispatchQueue.global().async { [self] in
        serve(connection)
        close(connection)
        slots.signal()
      }
    }
  }

  private func serve(_ connection: Int32) {
    var patience = timeval(tv_sec: Self.patience, tv_usec: 0)
    for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
      setsockopt(
        connection, SOL_SOCKET, option, &patience, socklen_t(MemoryLayout<timeval>.size))
    }
    guard let head = head(of: connection) else { return }
    send(reply(to: head), to: connection)
  }

  /// The request's lines until the empty one; nil if there are too many, or none comes in time.
  private func head(of connection: Int32) -> String? {
    let deadline = Date() + Double(Self.patience)
    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 4_096)
    while bytes.count < Self.mostBytes, Date() < deadline {
      let count = recv(connection, &buffer, buffer.count, 0)
      guard count > 0 else { return nil }
      bytes += buffer[..<count]
      // The head ends with an empty line; what follows is a body, which nothing here takes.
      if let end = bytes.firstRange(of: [13, 10, 13, 10]) {
        return String(decoding: bytes[..<end.lowerBound], as: UTF8.self)
      }
    }
    return nil
  }

  /// The whole reply to a request's head.
  private func reply(to head: String) -> Data {
    let lines = head.components(separatedBy: "\r\n")
    let words = lines[0].split(separator: " ", omittingEmptySubsequences: false)
    let hosts = lines.dropFirst().compactMap { line -> Substring? in
      let parts = line.split(separator: ":", maxSplits: 1)
      guard parts.count == 2, parts[0].lowercased() == "host" else { return nil }
      return parts[1].drop { $0 == " " }
    }
    guard words.count == 3, words[2].hasPrefix("HTTP/1.") else { return text("400 Bad Request") }
    guard hosts == ["127.0.0.1:\(port)"] || hosts == ["localhost:\(port)"] else {
      return text("403 Forbidden")
    }
    guard ["GET", "HEAD"].contains(words[0]) else { return text("405 Method Not Allowed") }
    let path = words[1].prefix { $0 != "?" }
    guard let address = String(path).removingPercentEncoding, let found = answer(address) else {
      return text("404 Not Found")
    }
    return whole("200 OK", found, hasBody: words[0] == "GET")
  }

  private func text(_ status: String) -> Data {
    whole(status, ("text/plain", Data((status + "\n").utf8)), hasBody: true)
  }

  private func whole(_ status: String, _ answer: Answer, hasBody: Bool) -> Data {
    let head = [
      "HTTP/1.1 \(status)", "Content-Type: \(answer.type)", "Content-Length: \(answer.body.count)",
      "Connection: close", "Cache-Control: no-store", "X-Content-Type-Options: nosniff",
      "Content-Security-Policy: default-src 'self' 'unsafe-inline'; frame-ancestors 'none'",
    ]
    return Data((head.joined(separator: "\r\n") + "\r\n\r\n").utf8)
      + (hasBody ? answer.body : Data())
  }

  private func send(_ data: Data, to connection: Int32) {
    data.withUnsafeBytes { bytes in
      var sent = 0
      while sent < bytes.count, let start = bytes.baseAddress {
        let count = write(connection, start + sent, bytes.count - sent)
        guard count > 0 else { return }
        sent += count
      }
    }
  }
}

/// Why nobody can be served.
struct LocalServerError: Error {
  let text: String
}
