// Sequences, random values and settings.

import SQLSyntax

extension Builtin {
  static let system: [Builtin] =
    [
      Builtin("nextval(text) bigint", .volatile) {
        .integer(try $0.environment.nextValue(ofSequence: SQLParser.name(in: $0[0].text)))
      },
      Builtin("currval(text) bigint", .volatile) {
        .integer(try $0.environment.currentValue(ofSequence: SQLParser.name(in: $0[0].text)))
      },
      Builtin("lastval() bigint", .volatile) {
        .integer(try $0.environment.currentValue(ofSequence: nil))
      },
      Builtin("setval(text, bigint, boolean?) bigint", .volatile) {
        try $0.environment.setValue(
          ofSequence: SQLParser.name(in: $0[0].text), to: $0[1].integer,
          isUsed: $0[optional: 2]?.isTrue ?? true)
        return $0[1]
      },
      Builtin("pg_get_serial_sequence(text, text) text", .stable) {
        let name = try $0.environment.sequence(
          ofTable: SQLParser.name(in: $0[0].text), column: $0[1].text)
        return name.map {
          .text($0.split(separator: ".").map { "\"\($0)\"" }.joined(separator: "."))
        }
          ?? .null
      },
      Builtin("random() double", .volatile) {
        .float(Double($0.environment.random() >> 11) * 0x1p-53)
      },
      Builtin("gen_random_uuid() uuid", .volatile, randomUUID),
      Builtin("uuid_generate_v4() uuid", .volatile, randomUUID),
      Builtin("gen_random_bytes(integer) bytea", .volatile) { arguments in
        guard (1...1024).contains(arguments[0].integer) else {
          throw SQLFailure("the length of gen_random_bytes is out of range")
        }
        return .bytes(
          (0..<arguments[0].integer).map { _ in
            UInt8(truncatingIfNeeded: arguments.environment.random())
          })
      },
      Builtin("uuidv4() uuid", .volatile, randomUUID),
      Builtin("uuidv7() uuid", .volatile, orderedUUID),
      Builtin("pg_trigger_depth() integer", .stable) {
        .integer(Int64($0.environment.triggerDepth))
      },
      Builtin("pg_notify(text, text) void", .volatile) { _ in .text("") },
    ] + advisoryLocks

  static let settings: [Builtin] = [
    Builtin("current_schema() text", .stable) { _ in .text("public") },
    Builtin("current_setting(text, boolean?) text", .stable) {
      let name: String = $0[0].text.lowercased()
      if let value = fixedSettings[name] { return .text(value) }
      let own: ApplicationSettings = $0.environment.settings
      if let value = own.values[name] { return .text(value) }
      guard ApplicationSettings.isOwn(name), !own.uncertain.contains(name),
        $0[optional: 1]?.isTrue == true
      else {
        throw SQLFailure.unsupported("reading the setting \"\($0[0].text)\"")
      }
      return .null
    },
    Builtin("set_config(text, text, boolean) text", [.volatile, .takesNull]) {
      guard ApplicationSettings.isOwn($0[0].text), !$0[1].isNull else {
        throw SQLFailure.unsupported("changing the setting \"\($0[0].text)\"")
      }
      $0.environment.settings.values[$0[0].text.lowercased()] = $0[1].text
      return $0[1]
    },
  ]

  /// The settings that every modeled server has. Others depend on the server, or on what the connection did before.
  private static let fixedSettings: [String: String] = [
    "timezone": "UTC", "server_encoding": "UTF8", "wal_level": "logical",
    "intervalstyle": "postgres",
    "session_replication_role": "origin", "standard_conforming_strings": "on",
  ]

  private static let randomUUID: Body = { arguments in
    let high = arguments.environment.random() & ~0xf000 | 0x4000
    return try uuid(high: high, low: arguments.environment.random() >> 2)
  }

  /// The clock stands still during a transaction, so a counter follows the time and keeps the values ascending.
  private static let orderedUUID: Body = { arguments in
    let (milliseconds, rest): (Int64, Int64) = arguments.environment.now.quotientAndRemainder(
      dividingBy: 1_000)
    let high: Int64 = milliseconds << 16 | 0x7000 | rest * 4_096 / 1_000
    arguments.environment.orderedUUIDs += 1
    let count: UInt64 = UInt64(arguments.environment.orderedUUIDs) & (1 << 22 - 1)
    return try uuid(
      high: UInt64(truncatingIfNeeded: high),
      low: count << 40 | arguments.environment.random() >> 24)
  }

  /// - Parameter low: The 62 bits after the variant.
  private static func uuid(high: UInt64, low: UInt64) throws -> SQLValue {
    let bits: UInt128 = UInt128(high) << 64 | UInt128(low | 1 << 63)
    let digits = String(bits, radix: 16)
    return try SQLType.Kind.uuid.value(
      from: String(repeating: "0", count: 32 - digits.utf8.count) + digits)
  }
}

/// An application's own settings, such as `app.tenant`, as one transaction sees them.
package struct ApplicationSettings: Sendable {
  /// The values that the transaction has set.
  var values: [String: String] = [:]
  /// The settings whose value depends on the connection, because an earlier transaction has set them.
  var uncertain: Set<String> = []

  package init() {}

  /// Call it after a transaction, and after a part of one was undone.
  package mutating func forgetValues() {
    guard !values.isEmpty else { return }
    uncertain.formUnion(values.keys)
    values = [:]
  }

  static func isOwn(_ name: String) -> Bool {
    let parts: [Substring] = name.split(separator: ".", omittingEmptySubsequences: false)
    return parts.count > 1
      && parts.allSatisfy {
        $0.first?.isNumber == false && $0.allSatisfy { $0 == "_" || $0.isLetter || $0.isNumber }
      }
  }
}
