// The syntax tree of DDL.

extension Syntax {
  /// A part of the DDL that Splitbrain does not model. It stays with its object, so that dropping the object also drops it.
  package struct Caveat: Sendable {
    package enum Effect: Sendable {
      /// It changes no result, like a comment or a storage option.
      case none
      /// It matters only to SQL in PostgreSQL's dialect, like a session's setting.
      case dialect
      /// It matters only to a translation, because PostgreSQL's dialect models it.
      case translation
      case behavior
    }

    /// The kind of object, such as "trigger" or "statement".
    package var kind: String
    package var name: String
    package let failure: SQLFailure
    package let effect: Effect
    /// The attributes of a composite type.
    package var attributes: [(name: String, type: TypeName)] = []
    /// The names in the conditions of a row-level policy, without their qualifiers.
    package var names: [String] = []

    package init(
      _ kind: String, _ name: String, _ failure: SQLFailure, _ effect: Effect = .behavior
    ) {
      (self.kind, self.name, self.failure, self.effect) = (kind, name, failure, effect)
    }
  }

  package indirect enum Definition: Sendable {
    case createTable(Name, [TableClause], ifNotExists: Bool)
    case alterTable(Name, [TableClause], ifExists: Bool)
    case renameTables([(old: Name, new: Name)])
    case createIndex(table: Name, Constraint, ifNotExists: Bool)
    case renameIndex(Name, to: String, ifExists: Bool)
    case createSequence(Name, SequenceOptions, ifNotExists: Bool)
    case alterSequence(Name, SequenceOptions)
    case createEnum(Name, labels: [String])
    case createDomain(Name, Column, [Constraint])
    case alterType(Name, TypeAction)
    case createFunction(Name, Function)
    case createTrigger(table: Name, Trigger)
    case createView(Name, View)
    case publication(String, PublicationChange)
    /// pglogical's `replication_set_add_table` and `replication_set_remove_table`.
    case replicationSet(ReplicationSet, table: Name, isMember: Bool)
    /// A `DO` block that does nothing if the type, the column or the constraint exists.
    case unlessDuplicate(Definition)
    /// An object of which only the name is known, such as a rule.
    case other(Caveat, table: Name?)
    /// The kind of object is in lower case, such as "table".
    case drop(String, [Name], from: Name?, ifExists: Bool, cascades: Bool)
  }

  /// An element of `CREATE TABLE`, or an action of `ALTER TABLE`.
  package struct TableClause: Sendable {
    package let action: TableAction
    package let range: Range<Int>
    /// Its first words.
    package let summary: String
  }

  package indirect enum TableAction: Sendable {
    case addColumn(Column, [Constraint], ifNotExists: Bool)
    /// MySQL's `MODIFY` and `CHANGE`.
    case replaceColumn(Name, Column, [Constraint])
    case alterColumn(Name, ColumnAction)
    case dropColumn(Name, ifExists: Bool)
    case addConstraint(Constraint)
    /// `UNIQUE USING INDEX` and `PRIMARY KEY USING INDEX`.
    case promoteIndex(Name, Constraint)
    case setDeferral(Name, isDeferrable: Bool, isDeferred: Bool)
    /// In MySQL, a foreign key and an index can have the same name.
    case dropConstraint(Name, isForeignKey: Bool?, ifExists: Bool)
    case dropPrimaryKey
    case validateConstraint(Name)
    case rename(to: Name)
    case setSchema(String)
    case renameColumn(Name, to: Name)
    case renameConstraint(Name, to: String)
    /// `LIKE`, `INHERITS` and `PARTITION OF`.
    case copy(Name, defaults: Bool, checks: Bool, keys: Bool)
    case partitionBy(PartitionKey)
    case partitionOf(Name, PartitionBound)
    case attachPartition(Name, PartitionBound)
    case setReplicaIdentity(ReplicaIdentity)
    case setLogged(Bool)
    case setEngine(String)
    /// MySQL's `AUTO_INCREMENT=N`, which is the least value of the next key.
    case setAutoIncrement(Int64)
    /// MySQL's default collation. `CONVERT TO` also changes the existing columns.
    case setCollation(String, converts: Bool)
    /// Nil stands for all triggers.
    case setTriggerMode(String?, Trigger.Mode)
    /// `TRIGGER ALL` includes the triggers that enforce foreign keys.
    case setForeignKeyChecks(Bool)
    /// SQLite's `WITHOUT ROWID`.
    case omitRowID
    case caveat(Caveat)
  }

  /// What identifies the old row of a replicated update or delete.
  package enum ReplicaIdentity: Equatable, Sendable {
    case primaryKey, full, nothing
    case index(String)
  }

  /// The columns and expressions of `PARTITION BY`.
  package struct PartitionKey: Sendable {
    package enum Method: String, Sendable { case range, list, hash }

    package let method: Method
    package var terms: [Expression]
  }

  /// The rows that a partition accepts.
  package enum PartitionBound: Sendable {
    /// `MINVALUE` and `MAXVALUE` are read as columns.
    case range(from: [Expression], to: [Expression])
    case list([Expression])
    case hash(modulus: Int64, remainder: Int64)
    /// `DEFAULT`.
    case others
  }

  package enum ColumnAction: Sendable {
    case setDefault(Expression?)
    case setNotNull(Bool)
    case setType(TypeName, collation: String?, using: Expression?)
    case setIdentity(Identity?)
    case restart(Int64)
    case dropExpression
  }

  package enum TypeAction: Sendable {
    case rename(to: String)
    case addLabel(String, beside: (label: String, isBefore: Bool)?)
    case renameLabel(String, to: String)
    case addCheck(Constraint)
    case dropCheck(String)
    case setDefault(Expression?)
    case setNotNull(Bool)
  }

  package struct Column: Sendable {
    /// MySQL's `FIRST` and `AFTER`.
    package enum Place: Sendable {
      case first
      case after(Name)
    }

    package var name: Name
    package var type: TypeName
    package var isNotNull = false
    package var defaultValue: Expression?
    package var generated: Expression?
    /// The bytes of `STORED` or `VIRTUAL` after the generated value, or the place for them.
    package var storage: Range<Int> = 0..<0
    /// MySQL's `AUTO_INCREMENT` is one too.
    package var identity: Identity?
    package var collation: String?
    package var place: Place?
    package var caveats: [Caveat] = []
    /// The bytes of its whole definition.
    package var range: Range<Int> = 0..<0
  }

  package struct Identity: Sendable {
    package let isAlways: Bool
    package var options = SequenceOptions()

    package static func byDefault(startingAt start: Int64) -> Identity {
      var identity: Identity = Identity(isAlways: false)
      identity.options.start = start
      return identity
    }
  }

  package struct SequenceOptions: Sendable {
    package var name: Name?
    package var type: TypeName?
    package var start: Int64?
    package var restart: Int64?
    package var increment: Int64?
    package var minimum: Int64?
    package var maximum: Int64?
    /// `OWNED BY table.column`.
    package var owner: Name?

    package init() {}
  }

  /// A constraint or an index.
  package struct Constraint: Sendable {
    /// The raw value names it in messages.
    package enum Kind: String, Sendable {
      case primaryKey = "primary key"
      case foreignKey = "foreign key"
      case unique, index, check, exclusion
    }

    /// A column or an expression of a key.
    package struct Term: Sendable {
      package var expression: Expression
      package var collation: String?
      package var isDescending: Bool = false
      /// The operator after `WITH` in an exclusion constraint.
      package var `operator`: String?

      package init(_ expression: Expression) { self.expression = expression }

      package init(column name: Name) {
        expression = Expression(.column(name.parts), at: name.offset)
      }
    }

    package var name: String?
    /// Whether the server would have chosen the name.
    package var hasDefaultName: Bool = false
    package var kind: Kind
    package var terms: [Term] = []
    /// The condition of a check, a partial index or an exclusion constraint.
    package var condition: Expression?
    package var reference: Reference?
    /// Whether `CREATE INDEX` made it.
    package var isIndex: Bool = false
    /// Whether it is a part of a column's definition.
    package var isInline: Bool = false
    package var isDeferrable = false
    package var isDeferred = false
    /// Whether `NOT VALID` exempts the rows that its table has when it is added.
    package var skipsValidation: Bool = false
    /// The bytes of SQLite's `AUTOINCREMENT`.
    package var autoincrement: Range<Int>?
    /// SQLite's `ON CONFLICT`, in lower case.
    package var resolution: String?
    package var caveats: [Caveat] = []
    /// Why it cannot be enforced at all. Later statements can still drop it by its name.
    package var failure: SQLFailure?
    package let offset: Int

    package init(_ kind: Kind, at offset: Int) { (self.kind, self.offset) = (kind, offset) }

    package var isUnique: Bool { kind == .primaryKey || kind == .unique }
    /// The terms that are plain columns.
    package var columnNames: [String] { terms.compactMap(\.expression.columnName) }
  }

  package struct Reference: Sendable {
    package enum Action: String, Sendable, CaseIterable {
      case noAction = "no action"
      case setNull = "set null"
      case setDefault = "set default"
      case restrict, cascade
    }

    package var table: Name
    package var columns: [Name] = []
    package var onDelete = Action.noAction
    package var onUpdate = Action.noAction
  }

  package struct View: Sendable {
    package let columns: [String]
    package var query: Result<Query, SQLFailure>
    /// The names in its text, in lower case.
    package let names: Set<String>
  }
}
