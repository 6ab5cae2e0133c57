// The order of texts and blobs by their bytes, which is that of SQLite and of PostgreSQL's collation C.

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Returns a negative number, zero or a positive number. Unlike the order of `String`, it does not normalize.
@usableFromInline package func compareBytes(_ left: String, _ right: String) -> Int {
  var (left, right): (String, String) = (left, right)
  return left.withUTF8 { left in right.withUTF8 { compareBytes(left, $0) } }
}

package func compareBytes(_ left: [UInt8], _ right: [UInt8]) -> Int {
  left.withUnsafeBufferPointer { left in right.withUnsafeBufferPointer { compareBytes(left, $0) } }
}

/// A prefix comes first.
private func compareBytes(_ left: UnsafeBufferPointer<UInt8>, _ right: UnsafeBufferPointer<UInt8>)
  -> Int
{
  guard let first = left.baseAddress, let second = right.baseAddress, first != second,
    case let sign = memcmp(first, second, min(left.count, right.count)), sign != 0
  else { return (left.count - right.count).signum() }
  return Int(sign.signum())
}

extension String {
  /// Compares bytes, whereas `==` ignores the Unicode form. Copies of one string compare at once.
  @inlinable package func hasSameBytes(as other: String) -> Bool {
    utf8.count == other.utf8.count && compareBytes(self, other) == 0
  }
}
