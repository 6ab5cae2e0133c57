/// The objects that exist after the statements read so far.
final class Schema {
  let dialect: SQLDialect
  let tables: Namespace<Table> = Namespace()
  let views: Namespace<View> = Namespace()
  let types: Namespace<UserType> = Namespace()
  let functions: Namespace<Function> = Namespace()
  /// Omissions that belong to no table.
  var notes: [Note] = []
  /// The schema or database whose name is dropped from the names of its objects.
  var defaultSchema: String?
  /// The schema of unqualified names, as set by `SET search_path` or `USE`.
  var currentSchema: String?

  init(dialect: SQLDialect) {
    self.dialect = dialect
    defaultSchema = dialect == .postgres ? "public" : nil
  }

  /// Returns the name of an object, qualified unless it is in the default schema.
  func name(_ path: [String]) -> String {
    let owner = path.count > 1 ? path[path.count - 2] : currentSchema
    let name = path.last ?? ""
    guard let owner, let defaultSchema, owner != defaultSchema else { return name }
    return "\(owner).\(name)"
  }

  /// Returns the form in which names are compared. MySQL ignores case.
  func fold(_ name: String) -> String { dialect == .mysql ? name.lowercased() : name }

  func key(_ path: [String]) -> String { fold(name(path)) }

  func find<Object>(_ path: [String], in namespace: Namespace<Object>) -> Object? {
    namespace[key(path)] ?? (path.count == 1 ? namespace[fold(path[0])] : nil)
  }

  func table(_ path: [String]) throws -> Table {
    guard let table = find(path, in: tables) else {
      throw Unsupported("The table \(name(path)) does not exist or was not translated.")
    }
    return table
  }
}

/// Objects by name, in the order of their creation.
final class Namespace<Object: AnyObject> {
  private var slots: [Object?] = []
  private var slotByKey: [String: Int] = [:]
  private var keyByObject: [ObjectIdentifier: String] = [:]

  var all: [Object] { slots.compactMap { $0 } }

  var isEmpty: Bool { slotByKey.isEmpty }

  subscript(key: String) -> Object? { slotByKey[key].flatMap { slots[$0] } }

  /// Adds an object, and replaces any object of the same name.
  func insert(_ object: Object, as key: String) {
    if let old = self[key] { remove(old) }
    slotByKey[key] = slots.count
    keyByObject[ObjectIdentifier(object)] = key
    slots.append(object)
  }

  func remove(_ object: Object) {
    guard let key = keyByObject.removeValue(forKey: ObjectIdentifier(object)),
      let slot = slotByKey.removeValue(forKey: key)
    else { return }
    slots[slot] = nil
  }

  func rename(_ object: Object, to key: String) throws {
    if let other = self[key], other !== object { throw Unsupported("The name \(key) is in use.") }
    guard let old = keyByObject.updateValue(key, forKey: ObjectIdentifier(object)) else { return }
    let slot = slotByKey.removeValue(forKey: old)
    slotByKey[key] = slot
  }
}

/// A PostgreSQL enum or domain, or the values of a MySQL ENUM column.
final class UserType {
  var labels: [String] = []
  /// The current label for each former label. Defaults follow a rename.
  var renamedLabels: [String: String] = [:]
  /// The underlying type of a domain. Nil for an enum.
  var base: ColumnType?
  var isNotNull: Bool = false
  var defaultValue: Tokens?
  var checks: [(name: String, condition: Tokens)] = []
}

final class View {
  let name: String
  let position: Position
  var columnNames: [String] = []
  /// A word such as "materialized".
  var modifier: String?
  var query: Tokens = []
  /// The value of `Schema.currentSchema` at the definition.
  var home: String?
  /// The columns of the view, once it is translated.
  var result: Table?

  init(name: String, position: Position) {
    self.name = name
    self.position = position
  }
}

/// A PostgreSQL trigger function.
final class Function {
  var language: String = ""
  var source: String = ""
  /// A dropped function takes its triggers with it.
  var isDropped: Bool = false
}

struct Trigger {
  var name: String
  let position: Position
  var isBefore: Bool = false
  /// "insert", "update" or "delete".
  var events: [String] = []
  /// The columns of UPDATE OF.
  var columns: [Column] = []
  var condition: Tokens?
  /// The body of a MySQL trigger.
  var body: Tokens = []
  var function: Function?
  /// The value of `Schema.currentSchema` at the definition.
  var home: String?
  /// MySQL's FOLLOWS or PRECEDES clause.
  var order: (side: String, other: String)?
  var isEnabled: Bool = true
  /// The reason why the trigger cannot be translated, if its header already shows it.
  var failure: String?
}
