// What must happen to raft in some of many runs, or they have not tried what it is for: its hard cases (Ongaro, "Consensus:
// Bridging Theory and Practice", sections 3.4, 3.6.2, 3.10, 6.2 and 6.3, chapters 4 and 5).

extension Raft {
  enum Mark: String, CaseIterable {
    case splitsVote = "an election ends without a leader"
    case losesMajority = "a leader steps down after losing its majority"
    case truncates = "a follower truncates conflicting log entries"
    case commitsEarlierTerm = "a leader commits entries of an earlier term"
    case installsState = "a lagging follower installs a snapshot"
    case deduplicates = "a duplicate request in the log is skipped"
    case handsOver = "a leader transfers its leadership"
    case changesMembers = "the membership changes"
    case rebuilds = "a region rebuilds a damaged disk"
    case aborts = "a transaction aborts on a conflict"
  }

  /// Strategies that are built on raft share these. A swarm skips the options that a strategy does not have.
  package static var knobs: KeyValuePairs<String, [String]> {
    [
      "retain": ["2", "20"], "batch": ["10"], "snapshot-rows": ["100"],
      "batch-reads": ["false", "true"], "resend-requests": ["true", "false"],
      "drop-early-reads": ["false", "true"], "transport": ["datagram", "tcp"],
      "etcd-timers": ["false", "true"],
    ]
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
