// The array type for the event loop's state. `Array` checks for unique ownership before every
// write, which takes a tenth of the loop's time. A noncopyable array needs no such check.
// swift-collections has a similar type, but it would lengthen every clean build.

/// A growable array with one owner. Every access is bounds-checked, even in optimized builds.
@usableFromInline package struct UniqueArray<Element: ~Copyable>: ~Copyable {
  @usableFromInline var start = UnsafeMutablePointer<Element>.allocate(capacity: 4)
  @usableFromInline var capacity = 4
  @usableFromInline package var count = 0

  @inlinable package init() {}

  @inlinable init(count: Int, of make: () -> Element) {
    for _ in 0..<count { append(make()) }
  }

  @inlinable deinit {
    start.deinitialize(count: count)
    start.deallocate()
  }

  @inlinable var isEmpty: Bool { count == 0 }
  @inlinable var indices: Range<Int> { 0..<count }

  @inlinable package subscript(index: Int) -> Element {
    @inline(__always) unsafeAddress { UnsafePointer(address(of: index)) }
    @inline(__always) unsafeMutableAddress { address(of: index) }
  }

  @inlinable @inline(__always) func address(of index: Int) -> UnsafeMutablePointer<Element> {
    precondition(UInt(bitPattern: index) < UInt(bitPattern: count), "index out of range")
    return start + index
  }

  @inlinable @inline(__always) package mutating func append(_ element: consuming Element) {
    if count == capacity { grow() }
    (start + count).initialize(to: element)
    count &+= 1
  }

  @inlinable @inline(__always) mutating func removeLast() -> Element {
    let last = address(of: count &- 1)
    count &-= 1
    return last.move()
  }

  @inlinable @inline(__always) mutating func removeFirst(_ removed: Int) {
    precondition(removed >= 0 && removed <= count, "fewer elements than are removed")
    start.deinitialize(count: removed)
    count -= removed
    if count > 0 { start.moveInitialize(from: start + removed, count: count) }
  }

  /// Removes all elements, and retains the capacity.
  @inlinable mutating func removeAll() { removeFirst(count) }

  @inlinable @inline(never) mutating func grow() {
    capacity *= 2
    let wider = UnsafeMutablePointer<Element>.allocate(capacity: capacity)
    wider.moveInitialize(from: start, count: count)
    start.deallocate()
    start = wider
  }
}

extension UniqueArray {
  mutating func reverse() {
    var elements = UnsafeMutableBufferPointer(start: start, count: count)
    elements.reverse()
  }

  @inline(__always) mutating func sort(by precedes: (Element, Element) -> Bool) {
    var elements = UnsafeMutableBufferPointer(start: start, count: count)
    elements.sort(by: precedes)
  }
}
