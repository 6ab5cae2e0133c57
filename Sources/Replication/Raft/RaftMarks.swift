// What must happen to raft in some of many runs, or they have not tried what it is for: its hard cases (Ongaro, "Consensus:
// Bridging Theory and Practice", sections 3.4, 3.6.2, 3.10, 6.2 and 6.3, chapters 4 and 5).

extension Raft {
  enum Mark: String, CaseIterable {
    case splitsVote = "an election ends without a leader"
    case losesMajority = "a leader steps down because no majority answers"
    case truncates = "a region throws away entries that another leader replaced"
    case commitsEarlierTerm = "a leader commits entries of an earlier term"
    case installsState = "a region gets the whole state, since the entries that it lacks are gone"
    case deduplicates = "the log has a request twice"
    case handsOver = "a leader hands over to another region"
    case changesMembers = "the members change"
    case rebuilds = "a region whose disk was damaged has everything again"
    case aborts = "a transaction aborts, since what it depends on has changed"
  }

  package static var knobs: KeyValuePairs<String, [String]> {
    ["retain": ["2", "20"], "batch": ["10"], "snapshot-rows": ["100"]]
  }

  package var marks: [String] {
    Mark.allCases.filter { mark in
      switch mark {
      case .losesMajority: checkQuorum
      case .rebuilds: rebuildsBeforeVoting
      case .aborts: certifies != nil
      default: true
      }
    }.map(\.rawValue)
  }
}
