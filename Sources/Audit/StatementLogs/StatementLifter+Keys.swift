// Gives an insert a slot for a key that the server has generated.

import SQLSyntax

extension StatementLifter {
  /// Returns nil unless the template inserts one row, has `RETURNING`, and leaves the column to its default.
  ///
  /// - Parameter written: The column's name as SQL.
  package mutating func insert(
    _ template: StatementTemplate, withColumn column: String, written: String
  )
    -> (template: StatementTemplate, slot: Int)?
  {
    let sql: String = template.text { ":p\($0) " }
    guard case .query(let query)? = SQLParser.statement(sql, dialect: .postgres)?.kind,
      case .write(let write) = query.body,
      !write.returning.isEmpty, case .values(let rows)? = write.rows?.body, rows.count == 1,
      let names = write.columns, names.count == rows[0].count
    else { return nil }
    var bytes: [UInt8] = Array(sql.utf8)
    if let place = names.firstIndex(where: { $0.last == column }) {
      guard case .defaultValue = rows[0][place].kind else { return nil }
      bytes.replaceSubrange(rows[0][place].offset..<rows[0][place].offset + 7, with: ":key".utf8)
    } else {
      guard
        let open = Lexeme.all(in: sql, dialect: .postgres).drop(while: { $0.key != "values" })
          .dropFirst().first
      else { return nil }
      bytes.insert(contentsOf: ":key, ".utf8, at: open.range.upperBound)
      bytes.insert(contentsOf: "\(written), ".utf8, at: names[0].offset)
    }
    // The lifter makes a template from literals, so each parameter becomes a literal of its kind.
    let samples: [StatementTemplate.Slot.Kind: String] = [
      .integer: "1", .bigint: "10000000000", .numeric: "1.5",
    ]
    let parameters: [Lexeme] = Lexeme.all(
      in: String(decoding: bytes, as: UTF8.self), dialect: .postgres
    ).filter { $0.kind == .parameter }
    for parameter in parameters.reversed() {
      let sample: String? = Int(parameter.text.dropFirst()).flatMap {
        samples[template.slots[$0].kind]
      }
      bytes.replaceSubrange(parameter.range, with: (sample ?? "$1").utf8)
    }
    guard let slot = parameters.firstIndex(where: { $0.text == "key" }),
      let lifted = statements(in: String(decoding: bytes, as: UTF8.self), parameters: [""])
        .first,
      lifted.template.slots.count == parameters.count
    else { return nil }
    return (lifted.template, slot)
  }
}
