/// The kind of value that a column or an expression has.
enum Category {
  case integer, fraction, boolean, text, uuid, timestamp, date, time, json, array, blob
  /// A value that is stored as text but does not compare as text, such as an interval.
  case opaque
  case unknown

  var isTemporal: Bool { self == .timestamp || self == .date || self == .time }
}

/// A source type and its SQLite equivalent.
struct ColumnType {
  /// The declared type in the output, which determines SQLite's affinity.
  var name: String
  var category: Category
  var isSerial: Bool = false
  var isUnsigned: Bool = false
  /// Nil if the collation is the table's default.
  var ignoresCase: Bool?
  var enumeration: UserType?
  /// The domains that constrain the value, innermost first.
  var domains: [UserType] = []
  /// The part of the type's meaning that the output loses.
  var loss: String?

  init(_ name: String, _ category: Category) {
    self.name = name
    self.category = category
  }

  init(reading cursor: inout Cursor, schema: Schema) throws {
    cursor.accept("national")
    let path = try cursor.path()
    var word = path[path.count - 1].lowercased()
    cursor.accept("precision")
    if cursor.accept("varying") { word = word == "bit" ? "varbit" : "varchar" }
    while word == "interval",
      cursor.accept(anyOf: "year", "month", "day", "hour", "minute", "second", "to") != nil
    {}
    let arguments = cursor.key == "(" ? try cursor.group().filter { $0.key != "," } : []
    _ = cursor.accept("with", "time", "zone") || cursor.accept("without", "time", "zone")
    let builtIn = Self.builtIn(word, arguments: arguments.map(\.text), dialect: schema.dialect)
    if path.count > 1 || builtIn == nil, let type = schema.find(path, in: schema.types) {
      self = type.base ?? ColumnType("TEXT", .text)
      if type.base == nil { enumeration = type } else { domains.append(type) }
    } else if let builtIn {
      self = builtIn
    } else {
      self.init("TEXT", .opaque)
      loss = "The type \(schema.name(path)) is not known. Its values are stored as text."
    }
    while let flag = cursor.accept(anyOf: "unsigned", "signed", "zerofill") {
      isUnsigned = flag != "signed"
    }
    while cursor.key == "[" || cursor.key == "array" {
      cursor.skip()
      let isConstrained = enumeration != nil || !domains.isEmpty || loss != nil
      self = ColumnType("ARRAY TEXT", .array)
      if isConstrained { loss = "The elements of the array are not checked against their type." }
    }
  }

  private static func builtIn(
    _ word: String, arguments: [String], dialect: SQLDialect
  ) -> ColumnType? {
    var type = ColumnType("TEXT", .text)
    switch word {
    case "serial", "bigserial", "smallserial", "serial2", "serial4", "serial8":
      type = ColumnType("BIGINT", .integer)
      type.isSerial = true
    case "tinyint" where arguments == ["1"], "bool", "boolean":
      return ColumnType("BOOLEAN", .boolean)
    case "bit" where dialect == .mysql:
      let isFlag = arguments.isEmpty || arguments == ["1"]
      return isFlag ? ColumnType("BOOLEAN", .boolean) : ColumnType("BIGINT", .integer)
    case "bigint", "int8", "oid", "signed", "unsigned": return ColumnType("BIGINT", .integer)
    case "int", "integer", "int2", "int4", "smallint", "tinyint", "mediumint", "year":
      return ColumnType("INT", .integer)
    case "real", "float", "float4", "float8", "double": return ColumnType("REAL", .fraction)
    case "numeric", "decimal", "dec", "fixed", "money": return ColumnType("NUMERIC", .fraction)
    case "varchar", "nvarchar", "char", "nchar", "character", "bpchar":
      if let length = arguments.first.flatMap({ UInt32($0) }) { type.name = "VARCHAR(\(length))" }
    case "text", "tinytext", "mediumtext", "longtext", "name": break
    case "citext": type.ignoresCase = true
    case "enum" where dialect == .mysql:
      type.enumeration = UserType()
      type.enumeration?.labels = arguments
    case "set" where dialect == .mysql:
      type.loss = "The members of a SET are not checked. Its values are stored as text."
    case "uuid": return ColumnType("UUID TEXT", .uuid)
    case "timestamp", "timestamptz", "datetime": return ColumnType("TIMESTAMP TEXT", .timestamp)
    case "date": return ColumnType("DATE TEXT", .date)
    case "time", "timetz": return ColumnType("TIME TEXT", .time)
    case "json", "jsonb": return ColumnType("JSON TEXT", .json)
    case "bytea", "blob", "tinyblob", "mediumblob", "longblob", "binary", "varbinary":
      return ColumnType("BLOB", .blob)
    case "interval", "inet", "inet4", "inet6", "cidr", "macaddr", "macaddr8", "xml", "tsvector",
      "tsquery", "hstore", "ltree", "bit", "varbit", "point", "line", "box", "polygon", "circle",
      "geometry", "geography", "vector", "int4range", "int8range", "numrange", "tsrange",
      "tstzrange", "daterange", "regclass":
      type.category = .opaque
    default: return nil
    }
    return type
  }
}
