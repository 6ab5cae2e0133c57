// Sets and dictionaries hold values of several types, so equality must agree with the hash across types.

import SQLTypes
import Testing

@Suite struct ValueEqualityTests {
  @Test func equalValuesHaveEqualHashes() throws {
    let kinds: [SQLType.Kind] = [
      .boolean, .bigint, .double, .numeric, .text, .char, .citext, .bytea, .jsonb,
    ]
    var values =
      try kinds.flatMap { try [$0.value(from: "0"), $0.value(from: "1")] } + [.null, .opaque(1)]
    values += values.map { .list([$0]) }
    for left in values {
      for right in values {
        #expect(left != right || left.hashValue == right.hashValue, "\(left) and \(right)")
        #expect(left.compare(right).signum() == -right.compare(left).signum())
      }
    }
  }
}
