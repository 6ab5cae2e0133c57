// What must happen to a chain in some of many runs, or they have not tried what it is for.

extension Chain {
  enum Mark: String, CaseIterable {
    case waits = "an update arrives out of order"
    case sendsAgain = "an update is retransmitted"
    case asksTail = "a read of a key with an update in flight goes to the tail"
    case failsOver = "the chain is rebuilt with other members"
    case copiesState = "a region that returns to the chain copies the whole state"
  }

  package static var knobs: KeyValuePairs<String, [String]> { ["retry": ["100ms"]] }

  package var marks: [String] {
    Mark.allCases.filter { mark in
      switch mark {
      case .waits, .sendsAgain: true
      case .asksTail: reads == .clean
      case .failsOver, .copiesState: failoverAfter != nil
      }
    }.map(\.rawValue)
  }
}
