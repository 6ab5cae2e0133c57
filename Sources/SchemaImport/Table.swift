/// A table, or the columns of a query.
final class Table {
  /// SQLite's default limit on the columns of a table or an index.
  static let maximumColumns: Int = 2000

  var name: String
  let position: Position
  /// The name in the output, unique among tables, views and indexes.
  var outputName: String = ""
  private(set) var columns: [Column] = []
  var constraints: [Constraint] = []
  /// The columns copied from a parent table, which a definition of the same name refines.
  var inherited: Set<ObjectIdentifier> = []
  /// The foreign keys that refer to this table.
  var referrers: [Reference] = []
  var triggers: [Trigger] = []
  var notes: [Note] = []
  /// Whether MySQL compares the table's text columns without regard to case by default.
  var defaultIgnoresCase: Bool = true
  private let dialect: SQLDialect
  private var columnByKey: [String: Column] = [:]

  init(name: String, position: Position, dialect: SQLDialect) {
    self.name = name
    self.position = position
    self.dialect = dialect
  }

  /// The schema's name with its dot. Empty in the default schema.
  var qualifier: String { name.firstIndex(of: ".").map { String(name[...$0]) } ?? "" }

  var primaryKey: Constraint? { constraints.first { $0.kind == .primaryKey } }

  func find(_ name: String) -> Column? { columnByKey[fold(name)] }

  func column(_ name: String) throws -> Column {
    guard let column = find(name) else { throw Unsupported("The column \(name) does not exist.") }
    return column
  }

  func constraint(_ name: String) -> Constraint? {
    constraints.last { fold($0.name) == fold(name) }
  }

  /// Returns an index or a key. In MySQL, a foreign key can have the same name.
  func index(_ name: String) -> Constraint? {
    constraints.last { ($0.isUnique || $0.kind == .index) && fold($0.name) == fold(name) }
  }

  /// Whether a translated key makes exactly these columns unique in all rows.
  func hasUniqueKey(on columns: [Column]) -> Bool {
    let wanted = Set(columns.map(ObjectIdentifier.init))
    return constraints.contains { key in
      key.isUnique && key.failure == nil && key.condition == nil && key.parts.count == wanted.count
        && columns.count == wanted.count && Set(key.columns.map(ObjectIdentifier.init)) == wanted
    }
  }

  func add(_ column: Column) throws {
    guard find(column.name) == nil else { throw Unsupported("The column already exists.") }
    guard columns.count < Self.maximumColumns else {
      throw Unsupported("SQLite allows \(Self.maximumColumns) columns in a table.")
    }
    columns.append(column)
    columnByKey[fold(column.name)] = column
  }

  /// Moves a column behind another, or to the front.
  func move(_ column: Column, after other: Column?) {
    guard column !== other else { return }
    columns.removeAll { $0 === column }
    columns.insert(column, at: columns.firstIndex { $0 === other }.map { $0 + 1 } ?? 0)
  }

  /// Drops a column and the constraints on it. MySQL only shortens a key of several columns.
  func drop(_ column: Column) {
    columns.removeAll { $0 === column }
    defer { columnByKey[fold(column.name)] = nil }
    constraints.removeAll { constraint in
      if dialect == .mysql, constraint.kind != .foreignKey, constraint.parts.count > 1 {
        constraint.parts.removeAll { $0.column === column }
        if constraint.parts.isEmpty { return true }
      }
      let expressions = constraint.parts.map(\.expression) + [constraint.condition ?? []]
      return constraint.parts.contains { $0.column === column }
        || expressions.contains { !references(to: column, in: $0).isEmpty }
    }
  }

  /// Renames a column, also in the table's expressions.
  func rename(_ column: Column, to name: String) throws {
    if let other = find(name), other !== column { throw Unsupported("The name \(name) is in use.") }
    func renamed(_ tokens: Tokens) -> Tokens {
      var result = Array(tokens)
      for index in references(to: column, in: result[...]) {
        (result[index].kind, result[index].text, result[index].key) = (.quotedName, name, "")
      }
      return result[...]
    }
    for constraint in constraints {
      constraint.condition = constraint.condition.map(renamed)
      for index in constraint.parts.indices {
        constraint.parts[index].expression = renamed(constraint.parts[index].expression)
      }
    }
    for other in columns { other.definition.generator = other.definition.generator.map(renamed) }
    for index in triggers.indices {
      triggers[index].condition = triggers[index].condition.map(renamed)
    }
    columnByKey[fold(column.name)] = nil
    column.name = name
    columnByKey[fold(name)] = column
  }

  /// Returns the indices of the tokens that name a column, as opposed to a function or a type.
  func references(to column: Column? = nil, in tokens: Tokens) -> [Int] {
    tokens.indices.filter { index in
      guard tokens[index].isName, let found = find(tokens[index].text) else { return false }
      let isCall = index + 1 < tokens.endIndex && tokens[index + 1].key == "("
      let isType = index > tokens.startIndex && tokens[index - 1].key == "::"
      return (column == nil || found === column) && !isCall && !isType
    }
  }

  private func fold(_ name: String) -> String { dialect == .mysql ? name.lowercased() : name }
}

final class Column {
  /// The attributes that MySQL's MODIFY replaces and that LIKE copies.
  struct Definition {
    var type: ColumnType = ColumnType("TEXT", .unknown)
    var isNotNull: Bool = false
    var defaultValue: Tokens?
    /// The sequence of a serial, identity or AUTO_INCREMENT column.
    var sequence: String?
    /// The expression of a generated column.
    var generator: Tokens?
    var notes: [Note] = []
  }

  var name: String
  let position: Position
  var definition: Definition = Definition()
  /// The name in the output, unique in the table without regard to case.
  var outputName: String

  init(name: String, position: Position) {
    self.name = name
    self.position = position
    outputName = name
  }
}

/// A constraint or an index.
final class Constraint {
  /// The raw value is the kind of an omission.
  enum Kind: String {
    case primaryKey = "primary key"
    case foreignKey = "foreign key"
    case uniqueIndex = "unique index"
    case unique, index, check, exclusion
  }

  /// A column or an expression in a key.
  struct Part {
    var column: Column?
    var expression: Tokens = []
    var isDescending: Bool = false
  }

  var kind: Kind
  let position: Position
  /// The given name, or the name that the server would choose.
  var name: String = ""
  var isNamed: Bool = false
  var parts: [Part] = []
  /// The condition of a check or of a partial index.
  var condition: Tokens?
  var reference: Reference?
  var notes: [Note] = []
  /// The reason why the constraint cannot be translated. Migrations can still drop it by name.
  var failure: String?

  init(_ kind: Kind, position: Position) {
    self.kind = kind
    self.position = position
  }

  var columns: [Column] { parts.compactMap(\.column) }
  var isUnique: Bool { kind == .primaryKey || kind == .unique || kind == .uniqueIndex }
}

/// The parent side of a foreign key.
final class Reference {
  var parentName: String = ""
  /// Whether DROP TABLE ... CASCADE removed the foreign key.
  var isDropped: Bool = false
  var columnNames: [String] = []
  /// Set as soon as the parent exists, so that the foreign key follows later renames.
  weak var parent: Table?
  var columns: [Column] = []
  /// The ON DELETE and ON UPDATE clauses.
  var actions: String = ""
  var isDeferrable: Bool = false
  var isDeferred: Bool = false

  func bind(to table: Table) {
    parent = table
    table.referrers.append(self)
    columns = columnNames.compactMap(table.find)
  }
}
