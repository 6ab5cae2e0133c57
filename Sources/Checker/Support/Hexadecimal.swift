// Bytes as hexadecimal text.

/// Returns two lowercase digits for each byte.
package func hexadecimal(_ bytes: some Sequence<UInt8>) -> String {
  var digits: [UInt8] = []
  digits.reserveCapacity(2 * bytes.underestimatedCount)
  func append(_ digit: UInt8) {
    digits.append(digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10)
  }
  for byte in bytes {
    append(byte >> 4)
    append(byte & 15)
  }
  return String(decoding: digits, as: UTF8.self)
}
