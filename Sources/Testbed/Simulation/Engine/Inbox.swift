// What waits at a server.

/// What waits at a server: small integers, the values are in slabs.
@usableFromInline struct Input: Sendable {
  @usableFromInline enum Kind: UInt8, Sendable { case start, message, request, timer, command }
  @usableFromInline let kind: Kind
  @usableFromInline let peer: UInt8
  /// Where the message that brought it is in the world's trace, plus one; 0 if it is not kept.
  var traced: Int32 = 0
  @usableFromInline let payload: Int64

  init(_ kind: Kind, peer: UInt8 = 0, payload: Int64) {
    self.kind = kind
    self.peer = peer
    self.payload = payload
  }
}

/// First come, first served. What was taken goes by the half, so that a long queue costs no more.
struct Inbox: ~Copyable {
  private var inputs = UniqueArray<Input>()
  private var taken = 0

  var count: Int { inputs.count - taken }
  var isEmpty: Bool { count == 0 }
  /// All that wait, in order.
  var waiting: [Input] { (taken..<inputs.count).map { inputs[$0] } }

  @inline(__always) mutating func append(_ input: Input) { inputs.append(input) }

  @inline(__always) mutating func removeFirst() -> Input {
    let first = inputs[taken]
    taken += 1
    if taken * 2 >= inputs.count {
      inputs.removeFirst(taken)
      taken = 0
    }
    return first
  }
}
