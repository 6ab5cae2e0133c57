// The equalities by which a join looks rows up in an index that its statement builds.

import SQLTypes

/// `term = value`, where the term uses the row of one source, and the value uses other rows.
struct JoinKey: Sendable {
  let slot: Int
  /// The slots that the value depends on.
  let dependencies: [Int]
  let term: BoundExpression.Evaluation
  let value: BoundExpression.Evaluation

  /// Returns the keys of one `=`, which has at most one for each side.
  ///
  /// - Parameters:
  ///   - sides: Both sides as they are written.
  ///   - compared: Both sides in the types in which they are compared.
  static func all(of sides: [BoundExpression], as compared: [BoundExpression]) -> [JoinKey] {
    guard sides.allSatisfy({ !$0.isVolatile && !$0.slots.isEmpty }),
      compared[0].type.kind.isInterchangeable(with: compared[1].type.kind),
      compared[0].type.hasCanonicalText || compared[0].type.kind == .numeric
    else { return [] }
    return [(0, 1), (1, 0)].filter { sides[$0.0].slots.count == 1 }.map { own, other in
      JoinKey(
        slot: sides[own].slots[0], dependencies: sides[other].slots, term: compared[own].evaluate,
        value: compared[other].evaluate)
    }
  }

  /// Whether it can find the rows of a slot while some slots have no row yet.
  func finds(_ wanted: Int, pending: [Int]) -> Bool {
    slot == wanted && !dependencies.contains(where: pending.contains)
  }
}
