// What must happen to a chain in some of many runs, or they have not tried what it is for.

extension Chain {
  enum Mark: String, CaseIterable {
    case waits = "an update arrives before the one that it follows"
    case sendsAgain = "an update is sent again"
    case asksTail = "a region asks the tail, since its key has an update under way"
  }

  package static var knobs: KeyValuePairs<String, [String]> { ["retry": ["100ms"]] }

  package var marks: [String] {
    Mark.allCases.filter { $0 != .asksTail || reads == .clean }.map(\.rawValue)
  }
}
