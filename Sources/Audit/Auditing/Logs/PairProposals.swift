// Proposes two transactions of two types that may collide when they run on the same rows.
//
// They are logged transactions that use the same values, a transaction beside a copy of itself, and logged transactions of which one
// takes over the other's values.

import SQLExecution
import SQLTypes
import StatementLogs
import Support

/// Two transactions to try on one version of the database.
struct PairProposal {
  /// A sample with the statements to run in its place.
  typealias Side = (type: TypeProfile, sample: Trace, statements: [LoggedStatement])

  let sides: [Side]
  let version: Int
}

/// The proposals for two types, or for the same one twice.
struct PairProposals {
  /// The positions of two samples, the number of values that they share, and the number of commits between them.
  private typealias Pair = (one: Int, other: Int, shared: Int, distance: Int)

  private let first: TypeProfile
  private let second: TypeProfile
  private let replay: LogReplay
  private var pairs: [Pair] = []
  private var statements: LogStatements { replay.statements }

  init(_ first: TypeProfile, _ second: TypeProfile, _ replay: LogReplay) {
    (self.first, self.second, self.replay) = (first, second, replay)
    let sets: [[Set<RootedValue>]] = [first, second].map { $0.rootedValues.map(Set.init) }
    for (left, one) in first.samples.enumerated() {
      for (right, other) in second.samples.enumerated() where first !== second || left < right {
        pairs.append(
          (
            left, right, sets[0][left].intersection(sets[1][right]).count,
            abs(one.entry.version - other.entry.version)
          ))
      }
    }
  }

  var all: [PairProposal] {
    let alike = pairs.sorted { ($1.shared, $0.distance) < ($0.shared, $1.distance) }.prefix(8)
    let near = pairs.sorted { $0.distance < $1.distance }.prefix(4)
    let unlike = pairs.sorted { ($0.shared, $0.distance) < ($1.shared, $1.distance) }.prefix(2)
    let copies: [PairProposal] = (first === second ? first.samples.prefix(3) : []).map { sample in
      PairProposal(
        sides: [side(first, sample), (first, sample, copy(of: sample, first))],
        version: sample.entry.version)
    }
    return Self.distinct(
      (alike + near).map(asLogged) + copies + (near + unlike + alike.prefix(2)).flatMap(adapted))
  }

  private static func distinct(_ all: [PairProposal]) -> [PairProposal] {
    var seen: Set<[[String?]]> = []
    return all.filter { proposal in
      let samples: [String?] =
        ["\(proposal.version)"] + proposal.sides.map { "\($0.sample.entry.transaction.end)" }
      return seen.insert([samples] + proposal.sides.flatMap { $0.statements.map(\.values) })
        .inserted
    }
  }

  private func side(_ type: TypeProfile, _ sample: Trace) -> PairProposal.Side {
    (type, sample, sample.entry.transaction.statements)
  }

  private func asLogged(_ pair: Pair) -> PairProposal {
    let (one, other): (Trace, Trace) = (first.samples[pair.one], second.samples[pair.other])
    return PairProposal(
      sides: [side(first, one), side(second, other)],
      version: min(one.entry.version, other.entry.version))
  }

  private func adapted(_ pair: Pair) -> [PairProposal] {
    let (one, other): (Trace, Trace) = (first.samples[pair.one], second.samples[pair.other])
    return variants(of: other, second, towards: first.rootedValues[pair.one]).map {
      PairProposal(sides: [side(first, one), (second, other, $0)], version: one.entry.version)
    }
      + variants(of: one, first, towards: second.rootedValues[pair.other]).map {
        PairProposal(sides: [(first, one, $0), side(second, other)], version: other.entry.version)
      }
  }

  /// The statements of a transaction with other random values, as another client would send them.
  private func copy(of trace: Trace, _ type: TypeProfile) -> [LoggedStatement] {
    var random: Set<String> = []
    for statement in trace.entry.transaction.statements {
      for (slot, place) in statements[statement.template].columns.enumerated() {
        guard let place, let value = statement.values[slot], value.utf8.count >= 16,
          type.freshColumns.contains(place),
          statement.template.slots[slot].use != .compared,
          statements.schema.identifying[place.table].contains(place.column)
        else { continue }
        random.insert(value)
      }
    }
    return replacing(trace) { _, value in
      random.contains(value) ? value.dropLast() + (value.last == "5" ? "6" : "5") : nil
    }
  }

  /// The statements of a transaction with all values of another one, and with each of them alone.
  private func variants(of trace: Trace, _ type: TypeProfile, towards model: [RootedValue])
    -> [[LoggedStatement]]
  {
    let wanted: [ColumnPlace: String] = Dictionary(model.map { ($0.root, $0.value) }) {
      first, _ in first
    }
    let fresh: Set<ColumnPlace> = Set(type.freshColumns.map(statements.root))
    // A name that a transaction looks for, perhaps as in `upper(email) = upper($1)`, is the same name wherever else it has it.
    let sought: Set<String> = Set(
      trace.entry.transaction.statements.prefix(50).flatMap { statement in
        statement.values.enumerated().prefix(50).compactMap { slot, value -> String? in
          guard let value, value.utf8.count > 3 || value.utf8.count > 1 && Int(value) == nil,
            value.utf8.count < 200,
            statements[statement.template].columns[slot] == nil
              || statement.template.slots[slot].use == .compared && Int(value) == nil
          else { return nil }
          return value.lowercased()
        }
      })
    func isSought(_ value: String) -> Bool {
      value.utf8.count < 200 && sought.contains(value.lowercased())
    }
    var own: [RootedValue] = []
    let (all, checks): ([LoggedStatement], Int) = (
      trace.entry.transaction.statements, trace.entry.checks.count
    )
    let inside: Set<String?> = Set(all.dropFirst(checks).prefix(50).flatMap(\.values))
    for statement in all.dropFirst(checks).prefix(50) + all.prefix(checks) {
      for (slot, place) in statements[statement.template].columns.enumerated() {
        guard let place, let value = statement.values[slot], inside.contains(value),
          case let root = statements.root(of: place),
          let other = wanted[root], other != value, !own.contains(where: { $0.root == root })
        else { continue }
        let isKey: Bool = statements.schema.tables[root.table].key == [root.column]
        let values: [String?] = type.dependences.values[SlotRole(statement.template, slot)] ?? []
        let isConstant: Bool =
          Set(values).count == 1 && !isKey
          && (values.count > 2 || !statements.schema.identifying[root.table].contains(root.column))
        let selects: Bool =
          statement.template.slots[slot].use == .compared || isSought(value)
        let isLinked: Bool =
          root != place || statements.schema.identifying[root.table].contains(root.column)
        let isNewName: Bool =
          values.count < 3 && statement.template.slots[slot].use == .inserted && isSought(value)
        if !isConstant || isNewName, selects || isLinked && !fresh.contains(root) {
          own.append(RootedValue(root: root, value: value))
        }
      }
    }
    let choices: [[RootedValue]] =
      own.isEmpty ? [] : [own] + (own.count > 1 ? own.prefix(4).map { [$0] } : [])
    return choices.map { chosen in
      replacing(trace) { root, value in
        let rooted: RootedValue? =
          chosen.first { $0.value == value && root == $0.root }
          ?? (isSought(value) ? chosen.first { $0.value.lowercased() == value.lowercased() } : nil)
        return rooted.flatMap { wanted[$0.root] }
      }
    }
  }

  private func replacing(
    _ trace: Trace, _ change: (_ root: ColumnPlace?, _ value: String) -> String?
  ) -> [LoggedStatement] {
    trace.entry.transaction.statements.map { logged in
      var statement: LoggedStatement = logged
      statement.values = zip(statements[logged.template].columns, logged.values).map {
        place, value in
        value.map { change(place.map(statements.root), $0) ?? $0 }
      }
      return statement
    }
  }
}
