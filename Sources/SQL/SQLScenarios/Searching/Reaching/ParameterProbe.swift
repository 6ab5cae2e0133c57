// Changes one thing about a call at a time, and compares what the engine reports. That shows what
// each parameter is used for, and whether time or chance matters. It also aims at the tests that have
// had only one result.

import Histories
import Relational
import SQLExecution
import Simulation

/// The experiments on the examples of one group.
struct ParameterProbe {
  /// How often a change of a parameter has had each effect.
  private struct Effects {
    var otherRows: Int = 0
    var otherSizes: Int = 0
    var otherResults: Int = 0
    var onlyStored: Int = 0

    var use: SearchedParameter.Use {
      if otherSizes > otherRows { return .amount }
      return otherRows + otherResults == 0 && onlyStored > 0 ? .stored : .key
    }
  }

  /// The most values that a parameter can have, if all of them are to be tried.
  private static let fewValues: Int = 16
  /// The number of other random streams that a call gets, if its tests see random numbers.
  private static let lucks: Int = 32

  private let group: [SearchedTransaction]
  private let runner: CallRunner
  private let findings: Findings
  /// By transaction and place.
  private var effects: [[Int]: Effects] = [:]

  init(_ group: [SearchedTransaction], _ runner: CallRunner, _ findings: Findings) {
    (self.group, self.runner, self.findings) = (group, runner, findings)
  }

  /// Probes the new examples, including those that it finds itself.
  mutating func probeNewExamples(until limit: Int) {
    while runner.work < limit, let example = runner.reach.takeNewExample() {
      guard group.contains(where: { $0 === example.plan.transaction }) else { continue }
      probe(example)
      // A search by a column shows only when the call's own rows exist.
      guard let next = example.move?.next else { continue }
      probe(runner.run(example.plan.with(wait: .zero), by: example.call.caller, on: next))
    }
  }

  /// Gives each parameter the use that the probes have shown.
  func assignUses() {
    for transaction in group {
      for place in transaction.choices where !transaction.domains[place].isCombination {
        transaction.domains[place].use = effects[[transaction.index, place]]?.use ?? .key
      }
    }
  }

  private func run(_ plan: CallPlan, like example: Attempt) -> Attempt {
    runner.run(plan, by: example.call.caller, on: example.state)
  }

  private mutating func probe(_ example: Attempt) {
    let transaction: SearchedTransaction = example.plan.transaction
    // The example's call can have the number of another state.
    let own: Attempt = run(example.plan, like: example)
    transaction.mostWrites = max(transaction.mostWrites, own.writes.count)
    // One example of a long request can need more work than a short search has.
    for place in transaction.choices where !findings.isOver {
      let near: Attempt = run(own.plan.nudged(at: place), like: own)
      note(near, beside: own, in: &effects[[transaction.index, place], default: Effects()])
      for position in aims(from: own, near, at: place) where !findings.isOver {
        _ = run(own.plan.with(position, at: place), like: own)
      }
    }
    guard !findings.isOver else { return }
    probeChance(own)
    ClockProbe(runner).probe(own)
  }

  private func note(_ near: Attempt, beside own: Attempt, in effects: inout Effects) {
    let (rows, nearRows): (Set<Key>, Set<Key>) = (Set(own.trace.rows), Set(near.trace.rows))
    let comparesSize: Bool = own.trace.readings.contains { site, reading in
      reading.condition.kind == .order
        && near.trace.reading(at: site).map { $0.difference != reading.difference } == true
    }
    let arguments: [Datum] = near.call.call.arguments
    let changed: [Datum] = zip(own.writes, near.writes).flatMap { one, other in
      zip(one.after.image.values, other.after.image.values).filter { $0 != $1 }.map(\.1)
    }
    let computes: Bool = changed.contains { $0.size != nil && !arguments.contains($0) }
    if !rows.isSubset(of: nearRows) && !nearRows.isSubset(of: rows)
      || own.call.homeKey != near.call.homeKey
    {
      effects.otherRows += 1
    } else if comparesSize && rows == nearRows
      || computes && own.trace.behavior == near.trace.behavior
    {
      effects.otherSizes += 1
    } else if own.trace.detail != near.trace.detail || !own.trace.hasOperands(of: near.trace) {
      effects.otherResults += 1
    } else if !changed.isEmpty {
      effects.onlyStored += 1
    }
  }

  /// Returns the positions of a parameter that could give a condition its other result. A test's
  /// operands are taken to change as they did from one position to the next.
  private func aims(from own: Attempt, _ near: Attempt, at place: Int) -> [Int] {
    let open: [CallTrace.Reading] = own.trace.readings.filter {
      !runner.reach.sites[$0.site].hasBothResults
    }
    let (start, count) = (own.plan.positions[place], own.plan.transaction.domains[place].count)
    guard !open.isEmpty else { return [] }
    guard count > Self.fewValues else { return (0..<count).filter { $0 != start } }
    let step: Double = Double(near.plan.positions[place] - start)
    let zeros: [Int] = open.compactMap { site, reading in
      guard let difference = reading.difference,
        let other = near.trace.reading(at: site)?.difference
      else { return nil }
      return Int(exactly: (Double(start) - difference * step / (other - difference)).rounded())
    }.filter { (-1...count).contains($0) }
    return ([0, count - 1] + zeros.flatMap { [$0, $0 + 1, $0 - 1] }).distinct.filter {
      (0..<count).contains($0) && $0 != start
    }
  }

  private func earlierRows(of attempt: Attempt) -> [Key] {
    attempt.trace.rows.filter { runner.row($0, in: attempt.state).exists }
  }

  private func probeChance(_ own: Attempt) {
    let transaction: SearchedTransaction = own.plan.transaction
    for luck in 1...Self.lucks {
      let other: Attempt = run(own.plan.with(luck: own.plan.luck + luck), like: own)
      if other.trace.behavior != own.trace.behavior { transaction.usesChance = true }
      if other.changedRows != own.changedRows { transaction.drawsWrites = true }
      let (rows, otherRows) = (earlierRows(of: own), earlierRows(of: other))
      if rows != otherRows { transaction.drawsRows = true }
      let hasSameValues: Bool = zip(own.writes, other.writes).allSatisfy { one, another in
        zip(one.after.image.values, another.after.image.values).allSatisfy {
          $0 == $1 || $0.size == nil && !one.before.exists || runner.isNewKey($0)
        }
      }
      if transaction.usesChance || transaction.drawsWrites || rows != otherRows || !hasSameValues {
        transaction.needsSeed = true
      }
      // A random order shows in no test, so the first few streams are always tried.
      if luck >= 3, other.trace.hasOperands(of: own.trace) { return }
    }
  }
}
