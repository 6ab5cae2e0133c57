// What must happen to replicas that merge in some of many runs, or they have not tried what they are for.

extension CRDT {
  enum Mark: String, CaseIterable {
    case waits = "an operation waits for a causal dependency"
    case sendsAgain = "anti-entropy resends lost updates"
    case sendsAll = "a region receives the full state"
    case rebuilds = "a region rebuilds a damaged disk"
  }

  package static var knobs: KeyValuePairs<String, [String]> {
    ["anti-entropy": ["100ms"], "compact-log": ["false"]]
  }

  package var marks: [String] {
    Mark.allCases.filter { mark in
      switch mark {
      case .waits: exchange == .operation && delivery == .causal
      case .sendsAgain: exchange == .operation && resync
      case .sendsAll: exchange == .delta
      case .rebuilds: true
      }
    }.map(\.rawValue)
  }
}
