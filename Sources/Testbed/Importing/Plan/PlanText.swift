// From the bytes of a file to a tree of JSON values that know where they stand. Says what a file is
// that people often take for a plan.

import Support

/// The text of a plan file.
struct PlanText {
  /// As UTF-8, without a byte order mark.
  let bytes: [UInt8]

  /// The remedy for every file that is not a plan in JSON.
  static let recipe =
    "run terraform plan -out=PLANFILE, then terraform show -json PLANFILE > plan.json"

  init(_ file: [UInt8]) throws {
    if let compression = Compression(of: file) {
      // A saved plan is a zip archive with an entry of this name.
      let isPlan = compression.name == "zip" && file.contains(Array("tfplan".utf8))
      throw Complaint(
        offset: 0,
        message: isPlan
          ? "this is a binary plan file; convert it with terraform show -json PLANFILE > plan.json"
          : compression.advice)
    }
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
    if let kind = Self.otherOutput(String(decoding: bytes[start...].prefix(20_000), as: UTF8.self))
    {
      throw Complaint(offset: start, message: kind)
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

  /// Recognizes Terraform's other formats by the start of a file, and returns an error message for them.
  private static func otherOutput(_ head: String) -> String? {
    let lines = head.split(whereSeparator: \.isNewline)
    if head.hasPrefix("{") {
      let isLog = head.dropFirst().drop(while: \.isWhitespace).hasPrefix("\"@")
      return isLog
        ? "this is the log of terraform plan -json, which lacks the values; \(recipe)" : nil
    }
    if head.hasPrefix("[command]") {
      return "the setup-terraform action added this line to the output of terraform show -json; "
        + "remove it, or set terraform_wrapper: false"
    }
    let phrases = [
      "will perform the following", "Refreshing state", "execution plan", "No changes.",
    ]
    if phrases.contains(where: { head.contains($0) }) {
      return "this is the text output of terraform plan; \(recipe)"
    }
    let blocks = [
      "resource \"", "provider \"", "module \"", "variable \"", "terraform {", "locals {",
    ]
    if lines.contains(where: { line in blocks.contains(where: line.hasPrefix) }) {
      return "this is Terraform source code (HCL), not a plan; \(recipe)"
    }
    return nil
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
