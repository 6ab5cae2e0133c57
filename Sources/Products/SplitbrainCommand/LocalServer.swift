// The HTTP server of `serve`. It listens on the loopback address only. It also checks the Host header, so that a web page cannot
// read the results through a DNS name that resolves to 127.0.0.1.

import FlyingFox
import FlyingSocks
import Foundation
import Synchronization

/// Answers GET and HEAD requests on 127.0.0.1.
struct LocalServer: HTTPHandler {
  typealias Answer = (type: String, body: Data)

  /// The reason why the server could not start or continue.
  struct Failure: Error {
    let reason: String
  }

  private static let failure = Mutex<Failure?>(nil)

  /// Returns the content for a decoded path, or nil if there is none.
  let answer: @Sendable (_ path: String) -> Answer?

  /// Serves requests until `isStopped` returns true.
  ///
  /// - Parameters:
  ///   - port: 0 selects a free port.
  ///   - onListening: Called with the port once clients can connect.
  func run(
    port: UInt16, onListening: @escaping @Sendable (UInt16) -> Void, isStopped: () -> Bool
  ) throws {
    let server = HTTPServer(
      address: try sockaddr_in.inet(ip4: "127.0.0.1", port: port), timeout: 600,
      logger: DisabledLogger.disabled, handler: self)
    Task {
      do { try await server.run() } catch SocketError.failed(_, _, let message) {
        Self.failure.withLock { $0 = Failure(reason: message) }
      } catch { Self.failure.withLock { $0 = Failure(reason: "\(error)") } }
    }
    Task {
      try await server.waitUntilListening(timeout: 600)
      if case .ip4(_, let port) = await server.listeningAddress { onListening(port) }
    }
    while !isStopped() {
      if let failure = Self.failure.withLock({ $0 }) { throw failure }
      Thread.sleep(forTimeInterval: 0.05)
    }
  }

  func handleRequest(_ request: HTTPRequest) async -> HTTPResponse {
    // Any port is accepted, because SSH and containers forward ports.
    let local = /(?i)(localhost|127\.0\.0\.1|\[::1\])(:[0-9]+)?/
    guard request.headers[.host]?.wholeMatch(of: local) != nil else {
      return response(to: request, .forbidden)
    }
    guard [.GET, .HEAD].contains(request.method) else {
      return response(to: request, .methodNotAllowed)
    }
    let path = request.target.path().removingPercentEncoding
    // Reading a large folder must not block the threads that serve other connections.
    let found: Answer? = await withCheckedContinuation { continuation in
      DispatchQueue.global().async { continuation.resume(returning: path.flatMap(answer)) }
    }
    return response(to: request, found == nil ? .notFound : .ok, found)
  }

  private func response(
    to request: HTTPRequest, _ status: HTTPStatusCode, _ content: Answer? = nil
  ) -> HTTPResponse {
    let (type, body) = content ?? ("text/plain", Data("\(status.code) \(status.phrase)\n".utf8))
    let headers: HTTPHeaders = [
      .contentType: type, .contentLength: "\(body.count)", .cacheControl: "no-store",
      HTTPHeader("X-Content-Type-Options"): "nosniff",
      HTTPHeader("Content-Security-Policy"):
        "default-src 'self' 'unsafe-inline'; frame-ancestors 'none'",
    ]
    return HTTPResponse(
      statusCode: status, headers: headers, body: request.method == .HEAD ? Data() : body)
  }
}
