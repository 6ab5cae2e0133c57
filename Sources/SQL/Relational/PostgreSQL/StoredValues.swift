// How SQLite and the replicas store the values of PostgreSQL's types. Each form is exact, and readable in reports.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation

extension SQLType {
  /// A double has 15 exact decimal digits.
  private static let mostDigitsOfReal = 15

  /// Whether it is a `numeric` that is stored as the nearest double.
  var isStoredAsReal: Bool { kind == .numeric && precision ?? .max <= Self.mostDigitsOfReal }

  /// The type of its column in SQLite.
  var storageClass: String {
    switch kind {
    case .boolean, .smallint, .integer, .bigint: "INT"
    case .real, .double: "REAL"
    case .bytea: "BLOB"
    default: isStoredAsReal ? "NUMERIC" : "TEXT"
    }
  }

  /// Whether its stored form is a text, although its values are not.
  var needsParsing: Bool { storageClass == "TEXT" && !kind.isString && kind != .uuid }

  private var unitsPerWhole: Double { (0..<scale).reduce(1) { units, _ in units * 10 } }

  /// Returns the stored form of a value that fits the type.
  func datum(of value: SQLValue) throws -> Datum {
    switch value {
    case .null: .null
    case .boolean(let truth): .integer(truth ? 1 : 0)
    case .integer(let whole) where kind.range != nil: .integer(whole)
    case .float(0) where value.float.sign == .minus: throw SQLFailure.unsupported("storing -0")
    case .float(let float): .real(float)
    case .bytes(let bytes): .blob(bytes)
    case .padded where precision != nil: .text(value.trimmed)
    case .numeric(let number) where isStoredAsReal:
      Datum.real(Double(number.unscaled ?? 0) / unitsPerWhole).canonical
    default: .text(try kind.text(of: value))
    }
  }

  /// Returns a value for a program. Integers, reals, blobs and NULL keep their type, and other values are text.
  func returned(_ value: SQLValue) throws -> Datum {
    switch value {
    case .boolean(let truth): .text("\(truth)")
    case .float(let float): .real(float)
    case .numeric: .text(try kind.text(of: value))
    default: try datum(of: value)
    }
  }

  /// Reads a stored value or a drawn parameter.
  package func value(of datum: Datum) throws -> SQLValue {
    switch datum {
    case .null: return .null
    case .blob(let bytes): return .bytes(bytes)
    case .text(let text):
      return kind == .char ? try fitted(.padded(text)) : try kind.value(from: text)
    case .integer(let whole) where kind == .boolean: return .boolean(whole != 0)
    case .integer(let whole) where kind.range != nil: return try kind.checked(whole)
    case .integer(let whole): return try value(of: Double(whole), text: "\(whole)")
    case .real(let real): return try value(of: real, text: "\(real)")
    }
  }

  private func value(of number: Double, text: @autoclosure () -> String) throws -> SQLValue {
    if kind == .real || kind == .double { return .float(number) }
    guard isStoredAsReal, let units = Int64(exactly: (number * unitsPerWhole).rounded()) else {
      return try kind.value(from: text())
    }
    return .numeric(ExactNumber(units, scale: scale))
  }

  /// Returns a parameter's value as SQL of this type.
  func literal(of datum: Datum) -> String {
    guard let value = try? value(of: datum), !value.isNull, let text = try? kind.text(of: value)
    else {
      return kind == .unknown ? "NULL" : "NULL::\(sqlName)"
    }
    if kind == .integer, value.integer >= 0 { return text }
    return Datum.text(text).literal + (kind == .unknown ? "" : "::\(sqlName)")
  }

  package var sqlName: String {
    if let element { return element.sqlName + "[]" }
    guard case .enumeration(let name, _) = kind else { return description }
    return name.split(separator: ".").map { String($0).quotedName }.joined(separator: ".")
  }
}

extension TableModel {
  func data(of row: [SQLValue]) throws -> [Datum] {
    try row.indices.map { column in
      if case .integer(let whole) = row[column], integerRanges[column] != nil {
        return .integer(whole)
      }
      return try type(ofColumn: column).datum(of: row[column])
    }
  }

  func row(from data: [Datum]) throws -> [SQLValue] {
    try data.indices.map { try value(of: data[$0], inColumn: $0) }
  }

  /// Returns a row whose other columns are NULL.
  func row(from data: [Datum], columns: [Int]) throws -> [SQLValue] {
    var row: [SQLValue] = Array(copying: .null, count: data.count)
    for column in columns { row[column] = try value(of: data[column], inColumn: column) }
    return row
  }

  func value(of datum: Datum, inColumn column: Int) throws -> SQLValue {
    if case .integer(let whole) = datum, column < integerRanges.count,
      integerRanges[column]?.contains(whole) == true
    {
      return .integer(whole)
    }
    return try type(ofColumn: column).value(of: datum)
  }
}

extension PreparedQuery {
  /// Returns the values of some of its rows as SQL literals.
  func literals(of rows: ArraySlice<[SQLValue]>) throws -> [[String]] {
    try rows.map { row in
      try zip(fields, row).map { field, value in
        if case .boolean(let truth) = value { return "\(truth)" }
        let isNumber = field.type.kind == .numeric && !value.isNull
        return isNumber ? value.numeric.description : try field.type.datum(of: value).literal
      }
    }
  }
}

extension SQLError {
  /// Gives an error its line and column, and the nearest valid name.
  package init(_ error: any Error, in text: String) {
    if let own = error as? SQLError {
      self = own
      return
    }
    guard let failure = error as? SQLFailure else {
      self.init("\(error)")
      return
    }
    let near = failure.unknown.flatMap { unknown in
      unknown.candidates.first { $0.lowercased() == unknown.name.lowercased() }
        ?? nearest(unknown.name, among: unknown.candidates)
    }
    self.init(
      at: min(failure.offset ?? 0, text.utf8.count), in: text,
      failure.message + (near.map { "; did you mean \"\($0)\"?" } ?? ""))
  }
}
