// In a history a value may be a name, a structure or nothing at all, and checkers that took each for an integer have added
// names up and passed them. So values have a type of their own there, without arithmetic.

/// A value in a history. Equal values have equal ids, and that is all that an id tells: who counts, adds up or asks which
/// is greater calls `History.number(of:)`.
public struct ValueID: Sendable, Hashable, BitwiseCopyable {
  /// Plain integers are themselves, all else is numbered by the history's `ValueDictionary`.
  @usableFromInline package var code: Int64

  /// The id of an integer that is not among the lowest 2^32, which stand for other values.
  @inlinable public init(_ value: some BinaryInteger) { code = Int64(value) }

  /// The key that it is, where it stands at an even place of a map.
  package var account: Key { Key(truncatingIfNeeded: code) }

  @inlinable public static func == (left: ValueID, right: ValueID) -> Bool {
    left.code == right.code
  }

  @inlinable public func hash(into hasher: inout Hasher) { hasher.combine(code) }
}

extension ValueID: ExpressibleByIntegerLiteral {
  @inlinable public init(integerLiteral value: Int64) { code = value }
}
