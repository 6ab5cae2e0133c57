// Fields of one operation that mean nothing here. They are left out, and told (LeftOut.swift); but a slip of the pen, or an
// answer that stands in one of them, would be taken for nothing.

/// Those of one operation.
struct StrangeFields {
  /// Fields for which others may be meant.
  enum Meant: String, CaseIterable {
    case value, key, process

    /// What others call a process.
    private static let processes: Set<String> = [
      "client", "client-id", "client_id", "proc", "session", "thread", "worker",
    ]

    /// Nil if a name is none of these, nearly.
    init?(_ name: String) {
      let near = Self.allCases.first { FunctionNames.isSlip(name, for: $0.rawValue) }
      guard let meant = Self.processes.contains(name) ? .process : near else { return nil }
      self = meant
    }
  }

  /// The last one's name, and where it stands.
  private(set) var last: (name: Range<Int>, place: Int)?
  private var value: Int?
  private var key: Int?
  private var process: Int?

  mutating func add(_ name: Range<Int>, at place: Int, meaning field: Meant?) {
    last = (name, place)
    switch field {
    case .value: value = place
    case .key: key = place
    case .process: process = place
    case nil: break
    }
  }

  /// One that is meant for a field which is not there, and where it stands.
  func slip(isThere: (Meant) -> Bool) -> (field: Meant, place: Int)? {
    guard last != nil else { return nil }
    for (field, place) in [(Meant.value, value), (.key, key), (.process, process)] {
      if let place, !isThere(field) { return (field, place) }
    }
    return nil
  }
}
