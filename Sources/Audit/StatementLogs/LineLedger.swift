// Accounts for every line of a log. A line that no step has claimed is a gap.

/// What has become of some lines of a log.
package struct LineFate: Hashable, Sendable {
  /// If a message has several statements, the last kind in this order counts.
  package enum Kind: Comparable, Sendable { case irrelevant, tested, gap }

  package static let tested: LineFate = LineFate(kind: .tested, subject: "", reason: "")

  package let kind: Kind
  /// For a gap, what was not tested. It has no logged value.
  package let subject: String
  package let reason: String
  /// For a gap in a transaction that only reads, its tables. It matters only if several regions write one of them.
  package var readTables: [Int] = []

  package static func irrelevant(_ reason: String) -> LineFate {
    LineFate(kind: .irrelevant, subject: "", reason: reason)
  }

  package static func gap(_ subject: String, _ reason: String) -> LineFate {
    LineFate(kind: .gap, subject: subject, reason: reason)
  }
}

/// The messages of a log, each with its fate.
package struct LineLedger: Sendable {
  /// All lines with one fate.
  package struct Total: Sendable {
    package let fate: LineFate
    /// The first of them, in the file.
    package let line: Int
    package var count: Int
  }

  private var fates: [LineFate] = [
    .gap("a part of the log", "no step of the audit has accounted for it; please report this")
  ]
  private var numbers: [LineFate: Int32] = [:]
  private var messages: [(line: Int32, size: Int32, fate: Int32)] = []

  /// Adds a message, and returns its position.
  ///
  /// - Parameter size: The number of its lines.
  mutating func open(line: Int, size: Int) -> Int {
    messages.append((Int32(clamping: line), Int32(clamping: size), 0))
    return messages.count - 1
  }

  package mutating func record(_ fate: LineFate, at position: Int) {
    let old: Int = Int(messages[position].fate)
    guard old == 0 || fates[old].kind < fate.kind else { return }
    if numbers[fate] == nil {
      numbers[fate] = Int32(fates.count)
      fates.append(fate)
    }
    messages[position].fate = numbers[fate] ?? 0
  }

  /// Adds lines that belong to no message. Without any, the fate concerns the whole log.
  package mutating func record(_ fate: LineFate, line: Int, size: Int) {
    record(fate, at: open(line: line, size: size))
  }

  /// The line of the file in which a message starts.
  package func line(at position: Int) -> Int { Int(messages[position].line) }

  /// In the order of their first lines.
  package var totals: [Total] {
    var all: [Total?] = fates.map { _ in nil }
    for (line, size, fate) in messages {
      let earlier: Total? = all[Int(fate)]
      all[Int(fate)] = Total(
        fate: fates[Int(fate)], line: min(Int(line), earlier?.line ?? .max),
        count: (earlier?.count ?? 0) + Int(size))
    }
    return all.compactMap(\.self).sorted { $0.line < $1.line }
  }
}
