// What must happen to a log with primaries in some of many runs, or they have not tried what it is for.

extension AsyncPrimary {
  enum Mark: String, CaseIterable {
    case installsState = "a region gets the whole state, since the entries that it lacks are gone"
    case isDeposed = "a primary learns that another has taken over"
    case undoes = "a region takes back writes that the new primary lacks"
    case reapplies = "a write that the new primary lacked is carried out again"
    case handsOver = "a primary hands over to another region"
    case splitsVote = "an election ends without a primary"
    case goesOnAlone = "a primary goes on without acknowledgements"
  }

  package static var knobs: KeyValuePairs<String, [String]> {
    ["retain": ["2", "20"], "batch": ["10"]]
  }

  package var marks: [String] {
    Mark.allCases.filter { mark in
      switch mark {
      case .installsState: true
      case .isDeposed, .undoes, .handsOver: failover != .none
      case .reapplies: failover != .none && failback == .reapply
      case .splitsVote: failover != .none && fencing
      case .goesOnAlone: fallback != nil
      }
    }.map(\.rawValue)
  }
}
