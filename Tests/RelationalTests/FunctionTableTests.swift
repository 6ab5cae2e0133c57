// The table of PostgreSQL's functions.

import SQLTypes
import Testing

@Suite struct FunctionTableTests {
  /// Parsing a signature traps on a type that does not exist.
  @Test func everySignatureCanBeParsed() {
    for entry in Builtin.groups.flatMap(\.entries) {
      #expect((0...7).contains { entry.parameters(count: $0) != nil }, "\(entry.signature)")
    }
  }
}
