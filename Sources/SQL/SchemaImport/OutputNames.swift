// Allocates names that SQLite can tell apart. SQLite ignores case, and PostgreSQL does not.

import SQLSyntax

struct OutputNames {
  private var taken: Set<String> = []
  private var nextSuffix: [String: Int] = [:]

  func isTaken(_ name: String) -> Bool { taken.contains(Self.key(name)) }

  /// Returns the name, with a numeric suffix if it is taken.
  mutating func claim(_ name: String) -> String {
    var candidate = name
    while !taken.insert(Self.key(candidate)).inserted {
      let suffix = nextSuffix[Self.key(name), default: 2]
      nextSuffix[Self.key(name)] = suffix + 1
      candidate = "\(name)_\(suffix)"
    }
    return candidate
  }

  /// Claims the name of a schema object. `audit.log` becomes `audit_log`.
  mutating func claimObject(_ name: String) -> String {
    let flat = Self.flattened(name)
    // SQLite reserves its prefix.
    let isReserved = (flat + "_").lowercased().utf8.starts(with: "sqlite_".utf8)
    return claim(isReserved ? "_\(flat)" : flat)
  }

  static func flattened(_ name: String) -> String {
    String(
      decoding: name.utf8.map { $0 == UInt8(ascii: ".") ? UInt8(ascii: "_") : $0 }, as: UTF8.self)
  }

  private static func key(_ name: String) -> String { SQLDialect.sqlite.name(name).lowercased() }
}
