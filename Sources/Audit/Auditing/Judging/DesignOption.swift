// What an audit's runs show of each option of a strategy. They have two transactions, and no fault.

import ScenarioFile
import Simulation

/// An option that a preset or the user has set.
package struct DesignOption: Sendable {
  package enum Role: Sendable, Equatable {
    case tested
    case irrelevant(String)
    /// A client can read from a replica that lacks its own write.
    case staleReads
    case unknown
  }

  /// The options that take part in running and replicating a transaction.
  private static let tested: Set<String> = [
    "acknowledge", "apply-by-column", "batch", "batch-reads", "binary-values", "certify",
    "certify-foreign-keys", "clock", "clock-uncertainty", "commit-visibility", "commit-wait",
    "deferrable-keys-on-apply", "delete_missing", "delete_origin_differs", "delta-columns",
    "foreign-keys-on-apply", "forwarding", "full-identity-uses-key", "granularity", "home",
    "insert-match", "insert_exists", "kind", "lag", "leaders", "max-lag", "members",
    "multiple_unique_conflicts", "no-primary-key", "on-error", "pin-functions", "preferred",
    "primary",
    "reads", "replica-identity-full", "replica-triggers", "row-locks", "send-unchanged-toast",
    "sequences", "shards", "shows", "skip-unchanged-rows", "tombstone-lifetime", "tombstones",
    "triggers-on-apply", "truncate-referenced-tables", "unsupported", "update_deleted",
    "update_exists", "update_missing", "update_origin_differs", "variant", "witness",
  ]
  private static let irrelevant: KeyValuePairs<String, Set<String>> = [
    "options for failures, which `decide` tests": [
      "backtrack-by-entry", "check-quorum", "deduplicate", "demote-after", "drop-early-reads",
      "durability", "election-jitter", "election-timeout", "empty-primary", "etcd-timers",
      "failback",
      "failover", "fallback", "fencing", "heartbeat", "lease", "max-retained-log", "minority-reads",
      "old-primary", "pre-vote", "promises", "promote-empty", "promote-max-lag",
      "promote-only-synchronous", "rebuild-before-voting", "request-timeout", "resend-requests",
      "retain", "retransmit", "snapshot-rows", "switch-over-only-synchronous",
      "tcp-connect-round-trips",
      "tcp-connect-timeout", "tcp-timeout", "transport",
    ],
    "options for changes of the schema, which --migration tests": [
      "atomic-copy", "ddl", "drop-needs-cascade", "new-tables", "replicate-ddl-command",
    ],
    "limits of stale reads; the option reads decides whether there are any": [
      "max-age", "staleness",
    ],
  ]
  /// The values of `reads` under which a read waits for the client's earlier writes.
  private static let freshReads: Set<String> = [
    "primary", "session", "global", "leased", "log", "index", "lease", "leader", "synced", "strong",
  ]

  package let name: String
  package let role: Role

  /// - Parameter writesLocally: Whether a client's writes are made in its own region, where its reads then find them.
  package init(_ name: String, value: String, writesLocally: Bool) {
    self.name = name
    if name == "reads", !writesLocally, !Self.freshReads.contains(value) {
      role = .staleReads
    } else {
      let reason: String? = Self.irrelevant.first { $1.contains(name) }?.key
      role = Self.tested.contains(name) ? .tested : reason.map(Role.irrelevant) ?? .unknown
    }
  }
}

extension AuditDesign {
  /// The preset's options, with the user's changes.
  var statedOptions: [DesignOption] {
    var values: [(name: String, value: String)] = []
    for case .map(let entries)? in [
      EmbeddedPreset.named(name)?.strategy, template.source["strategy"],
    ].map(\.?.content) {
      for entry in entries where entry.name != "preset" {
        values.removeAll { $0.name == entry.name }
        values.append((entry.name, entry.value.flow))
      }
    }
    return values.map {
      DesignOption($0, value: $1, writesLocally: options.sequences != .replicated)
    }
  }
}
