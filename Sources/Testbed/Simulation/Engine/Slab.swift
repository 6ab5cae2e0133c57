// Where messages wait while their tickets travel: the queue moves integers, the slab keeps values.

/// Values under small integers, each for a number of uses.
@usableFromInline struct Slab<Element>: ~Copyable {
  @usableFromInline var elements = UniqueArray<Element?>()
  @usableFromInline var uses = UniqueArray<Int32>()
  @usableFromInline var free = UniqueArray<Int32>()

  @inlinable init() {}

  /// Keeps a value until it was taken `uses` times.
  @inlinable @inline(__always) mutating func insert(_ element: consuming Element, uses count: Int)
    -> Int
  {
    if !free.isEmpty {
      let slot = free.removeLast()
      // A free slot holds nil, which needs no release.
      elements.address(of: Int(slot)).initialize(to: element)
      uses[Int(slot)] = Int32(count)
      return Int(slot)
    }
    elements.append(element)
    uses.append(Int32(count))
    return elements.count - 1
  }

  /// Takes a value out; the last use frees its slot.
  @inlinable mutating func take(_ slot: Int) -> Element? {
    if uses[slot] == 1 {
      uses[slot] = 0
      free.append(Int32(slot))
      return elements[slot].take()
    }
    uses[slot] -= 1
    return elements[slot]
  }

  /// Gives up one use: the message was lost on its way.
  @inlinable mutating func discard(_ slot: Int) {
    if uses[slot] == 1 { _ = take(slot) } else { uses[slot] -= 1 }
  }

  /// Looks at a value without using it up.
  @inlinable func peek(_ slot: Int) -> Element? { elements[slot] }
}
