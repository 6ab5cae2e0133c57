// The rules of a product that `splitbrain audit` cannot show by a run. A preset lists those that apply to it.

import Simulation
import Support

/// A part of a schema that some products refuse, or that needs care with them.
package enum SchemaFeature: String, Sendable, CaseIterable {
  case noKey = "no-key"
  case engine, cascade
  case searchPath = "search-path"
  case narrowSequence = "narrow-sequence"
  case counter, partitions, inheritance
  case materializedView = "materialized-view"
  case foreignTable = "foreign-table"
  case temporaryTable = "temporary-table"
  case largeObject = "large-object"
  case rewriteRule = "rule"
  case rowSecurity = "row-security"
  case eventTrigger = "event-trigger"
  case notify
  case unindexedForeignKey = "unindexed-foreign-key"
  case generatedColumn = "generated-column"
  case volatileDefault = "volatile-default"
  case enumeration = "enum"
  case `extension`, tablespace

  /// What happens, and what to do.
  package var advice: String {
    switch self {
    case .noKey: "The product needs a key to identify each row. Add a primary key."
    case .engine: "Only InnoDB tables replicate safely. Change the engine to InnoDB."
    case .cascade:
      "With several primaries, the product does not support foreign keys that change or delete children. Let the application do their work."
    case .searchPath:
      "The apply worker has an empty search_path, so the function fails there, and the link stops. Write each name with its schema, or define the function with SET search_path = public."
    case .narrowSequence:
      "Interleaved keys use up a range faster with each region. Change these columns to bigint."
    case .counter:
      "By their names, these columns are counters. Of two concurrent increments of a row, at most one takes effect."
    case .partitions:
      "Every region needs the same partitions before a row arrives, and each new partition must be added to replication."
    case .inheritance: "Each child table replicates by itself, and needs its own key."
    case .materializedView: "Materialized views are not replicated. Refresh them in every region."
    case .foreignTable: "Foreign tables are not replicated."
    case .temporaryTable: "Temporary tables are not replicated."
    case .largeObject:
      "Large objects are not replicated, although the oid that refers to one is. Use bytea."
    case .rewriteRule: "Rules do not apply to replicated changes."
    case .rowSecurity:
      "Replication stops if its role is subject to row-level security. Give that role BYPASSRLS."
    case .eventTrigger:
      "DDL is not replicated, so an event trigger fires only where its statement runs."
    case .notify: "NOTIFY reaches only the listeners in the region that made the write."
    case .unindexedForeignKey:
      "Each delete of a parent scans these tables, which holds its locks longer. Add an index."
    case .generatedColumn:
      "Each region computes generated columns itself, so their expressions must be the same everywhere."
    case .volatileDefault:
      "These defaults take the clock or the randomness of the writing region. Do not order rows of different regions by them."
    case .enumeration:
      "Add a new label in every region before any region writes it, or replication stops."
    case .extension: "Install these extensions in every region, in the same version."
    case .tablespace: "Create these tablespaces in every region."
    }
  }
}

/// The `audit` section of a preset.
package struct AuditRules: Sendable {
  package enum Database: String, Sendable, CaseIterable { case sqlite, postgres, mysql }

  /// The database whose schemas the product takes.
  package let database: Database?
  package let refuses: [SchemaFeature]
  package let warns: [SchemaFeature]
  /// How to make the product's sequences interleave. Nil if it cannot, or already does.
  package let interleaving: String?
  /// What the product offers for counters.
  package let counters: String?

  init(_ options: inout Options) {
    let database = options.choice(
      "database", default: Database.sqlite, "the database whose schemas the product takes")
    self.database = options.has("database") ? database : nil
    func features(_ key: String, _ about: String) -> [SchemaFeature] {
      (options.setting(key, "list of words", about)?.elements ?? []).compactMap { element in
        if let feature = SchemaFeature(rawValue: element.flow) { return feature }
        options.problems.report(
          element.mark,
          unknownName(element.flow, "schema feature", among: SchemaFeature.allCases.map(\.rawValue))
        )
        return nil
      }
    }
    refuses = features("refuses", "the features of a table with which it cannot replicate")
    warns = features("warns", "the features of a schema that need care")
    interleaving = options.text(
      "interleaving", default: nil, "how to interleave the product's sequences")
    counters = options.text("counters", default: nil, "what the product offers for counters")
    options.finish()
  }
}
