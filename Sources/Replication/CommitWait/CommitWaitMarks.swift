// What must happen to commit-wait in some of many runs, or they have not tried what it is for; and to the raft of each shard.

extension CommitWait {
  enum Mark: String, CaseIterable {
    case wounds = "an older transaction needs the locks of a younger one"
    case inherits = "a new leader finds transactions that are prepared"
    case waits = "a commit waits until its timestamp is past"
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
