// Encodes answers with the keys that the command line prints for them.

import Foundation

extension Run: Encodable {
  /// Encodes the keys of `splitbrain run --format json`.
  public func encode(to encoder: any Encoder) throws {
    try JSONReport.object(self).encode(with: encoder)
  }
}

extension SweepResults: Encodable {
  /// Encodes the keys of `splitbrain results --format json`.
  public func encode(to encoder: any Encoder) throws {
    try file.read { try ResultsReport($0).json() }.encode(with: encoder)
  }
}

extension Curve: Encodable {
  /// Encodes the keys of `splitbrain curve --format json`.
  public func encode(to encoder: any Encoder) throws { try report.json.encode(with: encoder) }
}

extension ConflictSearch: Encodable {
  /// Encodes the keys of `splitbrain explore --format json`.
  public func encode(to encoder: any Encoder) throws {
    try ConflictReport(self, file: scenario.fileName, words: []).json.encode(with: encoder)
  }
}

extension JSON {
  /// Goes through the printed text, because parts of a value can be text already.
  fileprivate func encode(with encoder: any Encoder) throws {
    try JSONDecoder().decode(AnyJSON.self, from: Data(line.utf8)).encode(to: encoder)
  }
}

private struct AnyJSON: Codable {
  /// Nil for null.
  let value: (any Encodable)?

  init(from decoder: any Decoder) throws {
    let container = try decoder.singleValueContainer()
    let types: [any Codable.Type] = [
      String.self, Bool.self, Int64.self, UInt64.self, Double.self, [AnyJSON].self,
      [String: AnyJSON].self,
    ]
    var decoded: (any Encodable)?
    for type in types where decoded == nil && !container.decodeNil() {
      decoded = try? container.decode(type)
    }
    value = decoded
  }

  func encode(to encoder: any Encoder) throws {
    var container = encoder.singleValueContainer()
    guard let value else { return try container.encodeNil() }
    try container.encode(value)
  }
}
