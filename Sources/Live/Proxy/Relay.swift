// One connection through the proxy: two sockets, and a delay line for each direction.
//
// A TCP stream cannot lose bytes. During a partition, bytes that the proxy has already acknowledged wait in the delay line, and
// the sender retransmits all others.

import Foundation
import NIOCore
import NIOPosix
import Simulation

/// Used only on the proxy's event loop.
final class Relay: @unchecked Sendable {
  /// The proxy stops reading from a program or its server while it holds this many bytes for the other.
  private static let window: Int = 1 << 20

  /// The bytes that travel in one direction.
  private final class Line: @unchecked Sendable {
    /// In the order of arrival. Nil bytes are the end of the stream.
    var queue: CircularBuffer<(due: Instant, bytes: ByteBuffer?, progress: ClientTrace.Progress?)> =
      []
    /// The bytes that have been read, and that the receiver's socket has not taken yet.
    var backlog: Int = 0
    /// On the socket that the bytes come from.
    var filter: PacketFilter?
    var receiver: (any Channel)?
    var timer: Scheduled<Void>?
    /// The partition that holds the queue, and when the last one ended.
    var heldBy: Int?
    var released = Instant.zero
    var lastSent: Instant?
  }

  private enum Direction: CaseIterable { case out, back }

  private final class Reader: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    let receive: (ByteBuffer?) -> Void

    init(_ receive: @escaping (ByteBuffer?) -> Void) { self.receive = receive }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
      receive(unwrapInboundIn(data))
    }
    func channelInactive(context: ChannelHandlerContext) { receive(nil) }
    func errorCaught(context: ChannelHandlerContext, error: any Error) {
      context.close(promise: nil)
    }
  }

  private let proxy: Proxy
  private(set) var destination: Proxy.Destination
  private let (out, back) = (Line(), Line())
  private var isClosed = false
  /// Whether the connection has ended, although the client has not noticed yet.
  private var isSevered: Bool = false
  private var replication: ReplicationPhase = ReplicationPhase()

  private var isOfClient: Bool { destination.route?.isOfClient == true }

  /// When the next bytes are due that no partition holds.
  var nextDelivery: Instant? {
    [out, back].filter { $0.heldBy == nil }.compactMap { $0.queue.first?.due }.min()
  }

  init(_ accepted: any Channel, to destination: Proxy.Destination, _ proxy: Proxy) throws {
    (self.proxy, self.destination) = (proxy, destination)
    (out.filter, back.receiver) = (PacketFilter(accepted), accepted)
    try accepted.pipeline.syncOperations.addHandler(Reader { self.receive($0, going: .out) })
    update()
    ClientBootstrap(group: proxy.loop)
      .channelOption(.tcpOption(.tcp_nodelay), value: 1)
      .channelInitializer { channel in
        channel.eventLoop.makeCompletedFuture {
          try channel.pipeline.syncOperations.addHandler(Reader { self.receive($0, going: .back) })
        }
      }
      .connect(to: try SocketAddress(ipAddress: "127.0.0.1", port: destination.port))
      .whenComplete { result in
        guard case .success(let channel) = result else { return self.receive(nil, going: .back) }
        (self.back.filter, self.out.receiver) = (PacketFilter(channel), channel)
        if self.isClosed { channel.close(promise: nil) } else { self.update() }
      }
  }

  private func line(_ direction: Direction) -> (line: Line, links: [Link.ID]) {
    direction == .out ? (out, destination.route?.out ?? []) : (back, destination.route?.back ?? [])
  }

  private func receive(_ bytes: ByteBuffer?, going direction: Direction) {
    guard !isClosed, !isSevered || direction == .out && bytes == nil else { return }
    guard direction == .back, var answers = bytes,
      let commit = destination.client?.noteResponses(in: answers)
    else { return enqueue(bytes, going: direction) }
    // The client gets no answer to this commit, and loses its connection once the faults are in effect.
    isSevered = true
    enqueue(answers.readSlice(length: commit.length), going: .back)
    Thread.detachNewThread { [self] in
      for action in commit.actions { action() }
      proxy.loop.execute { self.enqueue(nil, going: .back) }
    }
  }

  private func enqueue(_ bytes: ByteBuffer?, going direction: Direction) {
    guard !isClosed else { return }
    if destination.route == nil, direction == .out, let bytes {
      destination.route = destination.identify(String(buffer: bytes))
      update()
    }
    let (line, links) = line(direction)
    let now = proxy.clock.now
    // In lockstep, the messages of one transaction are sent at one instant, and arrive together.
    var delay = now == line.lastSent ? .zero : proxy.delay(over: links, isOfClient: isOfClient)
    // The kernel has answered the SYN at once, so the first bytes wait for the round trip of TCP's handshake.
    if direction == .out, line.lastSent == nil, proxy.mode != .lockstep {
      delay = delay + proxy.delay(over: links + self.line(.back).links, isOfClient: isOfClient)
    }
    if direction == .back, let lag = destination.lag, let bytes, replication.isStreaming(bytes) {
      delay = delay + proxy.draw(lag)
    }
    let progress = direction == .back ? destination.client?.scanned : nil
    line.queue.append((max(now + delay, line.queue.last?.due ?? now), bytes, progress))
    changeBacklog(of: line, by: bytes?.readableBytes ?? 0)
    line.lastSent = now
    if let fault = line.heldBy { proxy.count(1, for: fault) }
    deliver(line)
  }

  /// Applies the proxy's present mode and partitions.
  func update() {
    for (line, links) in Direction.allCases.map(line) where !isClosed {
      if let filter = line.filter { proxy.update(filter, for: links, isOfClient: isOfClient) }
      let fault = proxy.cut(links)
      if let fault, line.heldBy == nil { proxy.count(line.queue.count, for: fault) }
      if fault == nil, line.heldBy != nil { line.released = proxy.clock.now }
      line.heldBy = fault
      deliver(line)
    }
  }

  private func deliver(_ line: Line) {
    line.timer.take()?.cancel()
    guard line.heldBy == nil, let receiver = line.receiver else { return }
    while let (due, bytes, progress) = line.queue.first {
      let now = proxy.clock.now
      guard due <= now || proxy.skipsLag && destination.lag != nil else {
        guard proxy.mode != .lockstep else { return }
        line.timer = proxy.loop.scheduleTask(in: .nanoseconds((due - now).nanoseconds)) {
          self.deliver(line)
        }
        return
      }
      line.queue.removeFirst()
      guard let bytes else { return close() }
      proxy.note(lateness: now - max(due, line.released))
      if line === out { destination.client?.noteRequests(in: bytes) }
      receiver.writeAndFlush(bytes).whenSuccess { [self] in
        changeBacklog(of: line, by: -bytes.readableBytes)
        if let progress { noteDelivery(progress, to: receiver) }
      }
    }
  }

  private func noteDelivery(_ progress: ClientTrace.Progress, to client: any Channel) {
    // A client that gave up during a partition answers with a reset, which on loopback has arrived when the write returns.
    if back.released != .zero, let options = client.syncOptions {
      let error = try? options.getOption(
        ChannelOptions.socketOption(NIOBSDSocket.Option(rawValue: SO_ERROR)))
      if error == SocketOptionValue(ECONNRESET) { return close() }
    }
    destination.client?.delivered = progress
  }

  private func changeBacklog(of line: Line, by count: Int) {
    let wasFull = line.backlog >= Self.window
    line.backlog += count
    guard destination.client != nil, wasFull != (line.backlog >= Self.window) else { return }
    guard let sender = line === out ? back.receiver : out.receiver else { return }
    _ = sender.setOption(ChannelOptions.autoRead, value: wasFull)
  }

  /// Drops the bytes in flight, and ends the connection. A client behind a partition notices only when that heals.
  func sever() {
    guard !isSevered else { return }
    guard isOfClient, back.heldBy != nil else { return close() }
    isSevered = true
    for line in [out, back] { line.queue = [] }
    enqueue(nil, going: .back)
  }

  func close() {
    isClosed = true
    for line in [out, back] {
      line.queue = []
      if let filter = line.filter { proxy.update(filter, for: [], isOfClient: isOfClient) }
      guard let channel = line.receiver else { continue }
      // A peer that is blocked in a write would never read the rest.
      _ = channel.setOption(ChannelOptions.autoRead, value: true)
      // The empty write completes after the earlier ones.
      channel.writeAndFlush(ByteBuffer()).whenComplete { _ in channel.close(promise: nil) }
    }
    proxy.forget(self)
  }
}
