// What must happen to replicas that merge in some of many runs, or they have not tried what they are for.

extension CRDT {
  enum Mark: String, CaseIterable {
    case waits = "an operation waits for one that it depends on"
    case sendsAgain = "a region gets from another what was lost on its way"
    case sendsAll = "a region gets the whole state, since nobody knows what it lacks"
    case rebuilds = "a region whose disk was damaged has everything again"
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
