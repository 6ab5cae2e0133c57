// Generated values and names in PostgreSQL's dialect.

import Histories
import SQLExecution
import SQLSchema
import SQLTypes

extension UserDatabase {
  /// Returns the text of a value that the declared type of a column accepts: the given value if it fits, and otherwise another.
  package func text(like value: Datum, inColumn column: Int, of table: Int) -> String? {
    guard let type = model?.tables[table].type(ofColumn: column), !value.isNull else { return nil }
    let number: String = value.literal.filter(\.isNumber).suffix(2).description
    if type.kind == .inet || type.kind == .cidr {
      return "10.0.0.\(Int(number) ?? 0)" + (type.kind == .cidr ? "/32" : "")
    }
    let others: [Datum] = [number, "0", "{}", "\(number) days", "[\(number),)", "(,)"].map(
      Datum.text)
    return ([value] + others).lazy.compactMap {
      try? type.kind.text(of: type.fitted(type.value(of: $0)))
    }.first
  }

  /// The name of a table as SQL, with its schema.
  package func sqlName(ofTable table: Int) -> String {
    guard let declared = model?.declared.tables[table] else { return tables[table].name.quotedName }
    let schema: String = String(declared.qualifier.dropLast())
    return (schema.isEmpty ? "" : schema.quotedName + ".") + declared.unqualifiedName.quotedName
  }

  /// Whether a column takes an explicit value only with `OVERRIDING SYSTEM VALUE`.
  package func isAlwaysGenerated(column: Int, of table: Int) -> Bool {
    model?.declared.tables[table].columns[column].identity?.isAlways == true
  }

  /// The most characters that a column can hold, if its type has a limit.
  package func longestText(inColumn column: Int, of table: Int) -> Int? {
    let type: SQLType? = model?.tables[table].type(ofColumn: column)
    return type?.kind == .varchar || type?.kind == .char ? type?.precision : nil
  }
}
