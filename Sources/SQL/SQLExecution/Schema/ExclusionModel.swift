// EXCLUDE constraints. Two rows conflict if every operator of the constraint is true for their terms.

import SQLSyntax
import SQLTypes

package struct ExclusionModel: Sendable {
  package let timing: ConstraintTiming
  let terms: RowLookup
  /// The plain columns that are compared with `=`. The search for conflicting rows uses them.
  let candidates: RowLookup
  /// Each compares one term of the rows in the slots 0 and 1.
  let operators: [BoundExpression]
  /// The position of a range that is compared with `&&`.
  let overlapTerm: Int?

  package var equalColumns: [Int] { candidates.columns }

  package var violation: SQLFailure {
    SQLFailure(
      "conflicting key value violates exclusion constraint \"\(timing.name)\"",
      condition: .exclusion, cause: .constraint, subject: timing.name)
  }
}

extension DatabaseSchema {
  func addExclusion(_ constraint: Syntax.Constraint, where condition: RowExpression?, to table: Int)
    throws
  {
    let terms: [RowExpression] = try constraint.terms.map {
      try expression($0.expression, of: table, as: nil)
    }
    let binder = Binder(self)
    let operators: [BoundExpression] = try constraint.terms.enumerated().map { index, term in
      try SQLFailure.locating(at: term.expression.offset) {
        let sides: [BoundExpression] = [0, 1].map { slot in
          var side = BoundExpression(slot: slot, index: index, terms[index].type)
          side.offset = term.expression.offset
          return side
        }
        let test: BoundExpression = try binder.apply(term.operator ?? "=", sides)
        guard test.type.kind == .boolean else {
          throw SQLFailure("the operator of an exclusion constraint must return a boolean")
        }
        return test
      }
    }
    let equal: [Int] = zip(constraint.terms, terms).compactMap {
      $0.operator == "=" ? $1.column : nil
    }
    let overlapTerm: Int? = terms.indices.first { index in
      guard case .rangeOf = terms[index].type.kind else { return false }
      return constraint.terms[index].operator == "&&"
    }
    tables[table].indexedColumns += equal.prefix(1)
    tables[table].exclusions.append(
      ExclusionModel(
        timing: constraint.timing, terms: RowLookup(terms: terms, predicate: condition),
        candidates: tables[table].lookup(by: equal), operators: operators, overlapTerm: overlapTerm)
    )
  }
}

extension SQLSession {
  /// Returns another row of the table that conflicts with a row.
  func rival(of row: [SQLValue], in table: Int, _ exclusion: ExclusionModel, isStored: Bool = true)
    throws -> TableRow?
  {
    guard let terms = try key(of: row, in: exclusion.terms),
      let values = try key(of: row, in: exclusion.candidates)
    else { return nil }
    let identity: [Int] = schema.tables[table].key
    func conflicts(_ other: [SQLValue]) throws -> Bool {
      try (!isStored || identity.contains { other[$0] != row[$0] })
        && exclude(terms: terms, other, exclusion)
    }
    return try settledRows(of: table, matching: exclusion.candidates, values, where: conflicts)
      .first { try conflicts($0.values) }
  }

  /// Whether two rows conflict.
  func exclude(_ row: [SQLValue], _ other: [SQLValue], _ exclusion: ExclusionModel) throws -> Bool {
    guard let terms = try key(of: row, in: exclusion.terms) else { return false }
    return try exclude(terms: terms, other, exclusion)
  }

  private func exclude(terms: [SQLValue], _ other: [SQLValue], _ exclusion: ExclusionModel) throws
    -> Bool
  {
    guard let others = try key(of: other, in: exclusion.terms) else { return false }
    let frame: Frame = Frame(self, slots: 2)
    (frame.rows[0].values, frame.rows[1].values) = (terms, others)
    return try exclusion.operators.allSatisfy { try $0.evaluate(frame).isTrue }
  }

  /// Returns the first exclusion constraint that a stored row violates, with the other row.
  ///
  /// - Parameters:
  ///   - row: The row.
  ///   - old: Its previous version. A constraint whose columns are unchanged is not checked.
  ///   - table: Its table.
  ///   - includesDeferrable: Whether to check the DEFERRABLE constraints too.
  package func violatedExclusion(
    by row: [SQLValue], replacing old: [SQLValue]? = nil, in table: Int,
    includesDeferrable: Bool = true
  ) throws -> (exclusion: ExclusionModel, rival: [SQLValue])? {
    for exclusion in schema.tables[table].exclusions
    where (includesDeferrable || !exclusion.timing.isDeferrable)
      && exclusion.terms.columns.contains(where: { old?[$0] != row[$0] })
    {
      if let other = try rival(of: row, in: table, exclusion) { return (exclusion, other.values) }
    }
    return nil
  }
}
