// From the bytes of a file to a tree of JSON values that know where they stand. Says what a file is
// that people often take for a plan.

import Support

/// The text of a plan file.
struct PlanText {
  /// As UTF-8, without a byte order mark.
  let bytes: [UInt8]

  init(_ file: [UInt8]) throws {
    if UTF16Text.isMarked(file) {
      guard let text = UTF16Text.decoded(file) else {
        throw Complaint(offset: 0, message: "the file starts as UTF-16 but is not valid UTF-16")
      }
      bytes = text
    } else {
      bytes = file.starts(with: [0xEF, 0xBB, 0xBF]) ? Array(file.dropFirst(3)) : file
      if let place = Self.firstInvalid(bytes) {
        throw Complaint(offset: place, message: "this byte is not UTF-8; is this a JSON file?")
      }
    }
  }

  /// The whole of it as one value.
  func value() throws -> DataValue {
    guard let start = bytes.firstIndex(where: { ![0x20, 0x09, 0x0A, 0x0D].contains($0) }) else {
      throw Complaint(
        offset: 0, message: "the file is empty; create it with terraform show -json PLANFILE")
    }
    guard bytes[start] == UInt8(ascii: "{") else {
      throw Complaint(
        offset: start,
        message:
          """
          expected `{`: the input must be the JSON object that terraform show -json PLANFILE \
          writes
          """
      )
    }
    return try DataValue.json(bytes)
  }

  /// The first byte that does not belong to a scalar in UTF-8.
  private static func firstInvalid(_ bytes: [UInt8]) -> Int? {
    if String(validating: bytes, as: UTF8.self) != nil { return nil }
    var decoder = UTF8.ForwardParser()
    var iterator = bytes.makeIterator()
    var place = 0
    while true {
      switch decoder.parseScalar(from: &iterator) {
      case .valid(let scalar): place += scalar.count
      case .error: return place
      case .emptyInput: return nil
      }
    }
  }
}
