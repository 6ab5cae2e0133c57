// Chooses the entry that a call means, by sections 10.2 and 10.3 of PostgreSQL's manual.

import SQLSyntax
import Synchronization

/// An entry of the table, with the types that it has in one call.
package struct Overload: Sendable {
  package let builtin: Builtin
  /// The types that the arguments are converted to.
  package let arguments: [SQLType.Kind]
  package let result: SQLType.Kind
  private let parameters: [Builtin.Parameter]

  package static func isAggregate(_ name: String) -> Bool {
    Builtin.byName[name]?.first?.traits.contains(.aggregate) == true
  }

  package static func returnsSet(_ name: String) -> Bool {
    Builtin.byName[name]?.first?.traits.contains(.set) == true
  }

  private struct Call: Hashable {
    let name: String
    let given: [SQLType.Kind]
  }

  /// An operator has dozens of candidates, and an application uses the same few again and again.
  private static let resolved: Mutex<[Call: Overload]> = Mutex([:])

  /// Resolves a function, or an operator if the name is a symbol.
  package init(_ name: String, _ given: [SQLType.Kind]) throws {
    let call: Call = Call(name: name, given: given)
    if let known = Self.resolved.withLock({ $0[call] }) {
      self = known
      return
    }
    let new: Overload = try Overload(choosing: name, given)
    Self.resolved.withLock { all in
      if all.count > 4_096 { all = [:] }
      all[call] = new
    }
    self = new
  }

  private init(choosing name: String, _ given: [SQLType.Kind]) throws {
    let isOperator = name.first?.isLetter == false
    let call =
      "the \(isOperator ? "operator" : "function") \(name)(\(given.map(\.description).joined(separator: ", ")))"
    let all = Builtin.byName[name] ?? []
    var candidates = all.compactMap { Overload($0, given) }
    let known = given.filter { $0 != .unknown }
    let assumed = given.map { $0 == .unknown ? known.first ?? $0 : $0 }
    if isOperator,
      let exact = candidates.first(where: { $0.parameters == assumed.map { .exactly($0) } })
    {
      candidates = [exact]
    }
    func keepBest(_ matches: (Builtin.Parameter, SQLType.Kind) -> Bool) {
      let scores = candidates.map { zip($0.parameters, given).count { matches($0, $1) } }
      candidates = zip(candidates, scores).filter { $1 == scores.max() }.map(\.0)
    }
    keepBest { $0 == .exactly($1) }
    keepBest { parameter, kind in
      guard case .exactly(let own) = parameter else { return false }
      return own == kind || own.isPreferred && own.category == kind.category
    }
    // If the category of one literal cannot be chosen, the other literals rule out nothing.
    let unknowns = given.indices.filter { given[$0] == .unknown }
    if unknowns.allSatisfy({ Self.preferred(candidates, forUnknownAt: $0) != nil }) {
      for index in unknowns {
        candidates = Self.preferred(candidates, forUnknownAt: index) ?? candidates
      }
    }
    if candidates.count > 1, !known.isEmpty, known.allSatisfy({ $0 == known[0] }) {
      let fitting = candidates.filter { Overload($0.builtin, assumed) != nil }
      if fitting.count == 1 { candidates = fitting }
    }
    guard let chosen = candidates.first else {
      throw SQLFailure("\(call) does not exist or is not supported")
    }
    guard candidates.count == 1 else { throw SQLFailure("\(call) is ambiguous; add a cast") }
    guard !chosen.builtin.traits.contains(.refused) else { throw SQLFailure.unsupported(call) }
    self = chosen
  }

  /// A literal is a string if any candidate takes one. Otherwise it has the preferred type of the only category, if there is one.
  private static func preferred(_ candidates: [Overload], forUnknownAt index: Int) -> [Overload]? {
    let kinds = candidates.map { candidate -> SQLType.Kind in
      if case .exactly(let kind) = candidate.parameters[index] { kind } else { .unknown }
    }
    var kept = Array(zip(candidates, kinds))
    if kinds.contains(where: \.isString) { kept.removeAll { !$1.isString } }
    guard kept.allSatisfy({ $1.category == kept[0].1.category }) else { return nil }
    if kept.contains(where: \.1.isPreferred) { kept.removeAll { !$1.isPreferred } }
    return kept.map(\.0)
  }

  /// Returns nil if the arguments cannot be converted implicitly.
  private init?(_ builtin: Builtin, _ given: [SQLType.Kind]) {
    guard let all = builtin.parameters(count: given.count) else { return nil }
    var variables: [SQLType.Kind] = []
    for (parameter, kind) in zip(all, given) where kind != .unknown {
      switch (parameter, kind) {
      case (.exactly(let own), _): if !kind.converts(to: own) { return nil }
      case (_, .opaque), (_, .array(.opaque)), (.scalar, .array): return nil
      case (.any, _), (.scalar, _): break
      case (.composite, .enumeration), (.composite, .array): variables.append(kind)
      case (.common(true), .array(let element)), (.same(true), .array(let element)),
        (.range, .rangeOf(let element)):
        variables.append(element)
      case (.composite, _), (.range, _), (.common(true), _), (.same(true), _), (.common, .array),
        (.same, .array):
        return nil
      case (.common, _), (.same, _): variables.append(kind)
      }
    }
    let converts = all.contains { if case .common = $0 { true } else { false } }
    let variable =
      converts
      ? SQLType.Kind.common(of: variables)
      : variables.allSatisfy { $0 == variables[0] } ? variables.first : nil
    var kinds: [SQLType.Kind] = []
    for (parameter, kind) in zip(all, given + [.unknown]) {
      switch parameter {
      case .exactly(let own): kinds.append(own)
      case .any, .scalar: kinds.append(kind == .unknown ? .text : kind)
      case .range:
        // The type of an element does not determine that of a range.
        guard let variable, given.contains(.rangeOf(variable)) else { return nil }
        kinds.append(.rangeOf(variable))
      case .common, .same, .composite:
        guard let variable, variable.isComparable || parameter != .composite else { return nil }
        kinds.append(
          parameter == .common(isArray: true) || parameter == .same(isArray: true)
            ? .array(variable) : variable)
      }
    }
    (self.builtin, parameters) = (builtin, all.dropLast())
    (arguments, result) = (kinds.dropLast(), kinds[given.count])
  }
}
