// What must happen to commit-wait in some of many runs, or they have not tried what it is for; and to the raft of each shard.

extension CommitWait {
  enum Mark: String, CaseIterable {
    case wounds = "an older transaction wounds a younger one to take its locks"
    case inherits = "a new leader inherits prepared transactions"
    case waits = "a commit waits out the clock uncertainty"
    case moves = "a tablet moves to another shard"
  }

  package static var knobs: KeyValuePairs<String, [String]> { Raft.knobs }

  package var marks: [String] {
    let own = Mark.allCases.filter { $0 == .wounds || $0 == .waits || shards > 1 }
    // Its transactions are records to raft, which knows nothing of what they are.
    let ofGroups = Raft.Mark.allCases.filter { $0 != .deduplicates && $0 != .aborts }
    return own.map(\.rawValue) + ofGroups.map(\.rawValue)
  }
}
