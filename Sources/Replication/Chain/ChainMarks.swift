// What must happen to a chain in some of many runs, or they have not tried what it is for.

extension Chain {
  enum Mark: String, CaseIterable {
    case waits = "an update arrives out of order"
    case sendsAgain = "an update is retransmitted"
    case asksTail = "a read of a key with an update in flight goes to the tail"
  }

  package static var knobs: KeyValuePairs<String, [String]> { ["retry": ["100ms"]] }

  package var marks: [String] {
    Mark.allCases.filter { $0 != .asksTail || reads == .clean }.map(\.rawValue)
  }
}
