// The values among which the search for conflicts chooses for a parameter. Parameters that are
// drawn together are one choice, so the search cannot make a call that no client would draw.

import Histories
import Relational

/// One parameter of a searched transaction.
///
/// The first of the parameters that are drawn together counts as a key, and chooses the position
/// for all of them. The others have nothing to choose.
struct SearchedParameter {
  /// What calls were seen to do with it.
  enum Use {
    /// It selects rows, or decides a condition by equality.
    case key
    /// Its size matters.
    case amount
    /// It is only copied into rows.
    case stored
  }

  /// The bound on the positions of lists with different lengths. It prevents an overflow.
  private static let mostPositions: Int = 1 << 30

  let domain: ParameterDomain
  var use: Use = .key
  /// The number of its positions. Zero unless a call chooses one for it.
  let count: Int
  /// The place of the parameter whose position selects its value.
  let chooser: Int
  /// The parameters whose values its position selects, starting with itself.
  private let members: [ParameterDomain]

  /// Returns the parameters of one transaction.
  static func all(_ domains: [ParameterDomain]) -> [SearchedParameter] {
    let together: [Int] = domains.indices.filter { domains[$0].role == .together }
    return domains.enumerated().map { place, domain in
      guard domain.role == .together else {
        return SearchedParameter(
          domain: domain, count: domain.count, chooser: place, members: [domain])
      }
      guard place == together[0] else {
        return SearchedParameter(
          domain: domain, count: 0, chooser: together[0], members: [])
      }
      let members: [ParameterDomain] = together.map { domains[$0] }
      return SearchedParameter(
        domain: domain, count: period(of: members), chooser: place, members: members)
    }
  }

  /// A shorter list starts again, so the combinations repeat after the least common multiple.
  private static func period(of lists: [ParameterDomain]) -> Int {
    func divisor(_ one: Int, _ other: Int) -> Int { other == 0 ? one : divisor(other, one % other) }
    return lists.reduce(1) { min($0 / divisor($0, $1.count) * $1.count, mostPositions) }
  }

  /// Whether its position selects a combination of values that are drawn together.
  var isCombination: Bool { count > 0 && domain.role == .together }

  /// The positions of the largest and the smallest value of each member.
  var extremes: [Int] {
    members.flatMap { member -> [Int] in
      let values: [Datum] = (0..<member.count).map(member.value)
      return [values.max(), values.min()].compactMap { $0.flatMap(member.position) }
    }
  }

  /// Returns the values that a position selects, before their formats are applied.
  func values(at position: Int) -> [Datum] { members.map { $0.value(at: position) } }

  /// Whether it takes its values from those that the keys of other calls have.
  var sharesValues: Bool { count > 0 && use != .amount }

  /// Returns a position that selects a value.
  func position(of value: Datum) -> Int? {
    members.lazy.compactMap { $0.position(of: value) }.first
  }
}
