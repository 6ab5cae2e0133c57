// Replicas make, read and write millions of short rows. As arrays each was an allocation.

/// Columns of a table: a whole row, its key, or what follows the key. Written and used like an array of integers:
/// `store.put(table, [key], [value, version])`. Up to 14 columns stand in the value itself; only more are allocated.
public struct Row: Sendable {
  @usableFromInline typealias Pair = SIMD2<Int64>
  @inlinable static var inlineCapacity: Int { 14 }

  @usableFromInline var inline = (Pair(), Pair(), Pair(), Pair(), Pair(), Pair(), Pair())
  /// All columns, if and only if they are more than `inline` holds.
  @usableFromInline var spilled: [Int64]?
  @usableFromInline var width = 0

  @inlinable public init() {}

  /// Lends the columns.
  @inlinable @inline(__always) package func withColumns<Result>(
    _ body: (UnsafeBufferPointer<Int64>) throws -> Result
  ) rethrows -> Result {
    if width > Self.inlineCapacity, let spilled { return try spilled.withUnsafeBufferPointer(body) }
    return try withUnsafePointer(to: inline) {
      try body(
        UnsafeBufferPointer(
          start: UnsafeRawPointer($0).assumingMemoryBound(to: Int64.self), count: width))
    }
  }

  /// Inlined, so that a literal or a single column is a few stores.
  @inlinable @inline(__always) mutating func append(columns: UnsafeBufferPointer<Int64>) {
    guard width &+ columns.count <= Self.inlineCapacity else { return spill(columns) }
    guard let first = columns.baseAddress else { return }
    let old = width
    withUnsafeMutablePointer(to: &inline) {
      (UnsafeMutableRawPointer($0) + 8 &* old).copyMemory(
        from: first, byteCount: 8 &* columns.count)
    }
    width &+= columns.count
  }

  @usableFromInline @inline(never) mutating func spill(_ columns: UnsafeBufferPointer<Int64>) {
    if spilled == nil { spilled = withColumns(Array.init) }
    spilled?.append(contentsOf: columns)
    width += columns.count
  }
}

extension Row: RandomAccessCollection, MutableCollection, RangeReplaceableCollection {
  @inlinable public var startIndex: Int { 0 }
  @inlinable public var endIndex: Int { width }

  @inlinable public subscript(column: Int) -> Int64 {
    @inline(__always) get {
      precondition(column >= 0 && column < width, "the row has no such column")
      return withColumns { $0[column] }
    }
    set { replaceSubrange(column..<column + 1, with: CollectionOfOne(newValue)) }
  }

  @inlinable public mutating func append(_ column: Int64) {
    withUnsafePointer(to: column) { append(columns: UnsafeBufferPointer(start: $0, count: 1)) }
  }

  @inlinable public mutating func append(contentsOf columns: some Sequence<Int64>) {
    if columns.withContiguousStorageIfAvailable({ append(columns: $0) }) != nil { return }
    for column in columns { append(column) }
  }

  @inlinable public mutating func replaceSubrange(
    _ range: Range<Int>, with columns: some Collection<Int64>
  ) {
    var changed = Row(self[..<range.lowerBound])
    changed += columns
    changed += self[range.upperBound...]
    self = changed
  }

  @inlinable public func withContiguousStorageIfAvailable<Result>(
    _ body: (UnsafeBufferPointer<Int64>) throws -> Result
  ) rethrows -> Result? { try withColumns(body) }
}

extension Row: ExpressibleByArrayLiteral, Hashable, CustomStringConvertible {
  /// Inlined, so that the compiler can do without the literal's array.
  @inlinable @inline(__always) public init(arrayLiteral columns: Int64...) {
    columns.withUnsafeBufferPointer { append(columns: $0) }
  }

  public static func == (left: Row, right: Row) -> Bool {
    left.withColumns { left in right.withColumns { $0.elementsEqual(left) } }
  }

  public func hash(into hasher: inout Hasher) {
    hasher.combine(width)
    withColumns { hasher.combine(bytes: UnsafeRawBufferPointer($0)) }
  }

  public var description: String { Array(self).description }
}

extension Row: Codable {
  public init(from decoder: any Decoder) throws { self.init(try [Int64](from: decoder)) }

  public func encode(to encoder: any Encoder) throws { try Array(self).encode(to: encoder) }
}
