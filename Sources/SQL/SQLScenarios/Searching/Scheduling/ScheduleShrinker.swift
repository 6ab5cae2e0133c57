// Removes from a schedule the calls, the waits and the changes of turn that its violation does not need.

import Simulation

struct ScheduleShrinker {
  /// The work that may go into one schedule.
  private static let mostWork: Int = 60_000

  private let scheduler: Scheduler
  private let isViolation: (SchedulePosition) -> Bool

  init(_ scheduler: Scheduler, isViolation: @escaping (SchedulePosition) -> Bool) {
    self.scheduler = scheduler
    self.isViolation = isViolation
  }

  func shrink(_ position: SchedulePosition) -> SchedulePosition {
    precondition(isViolation(position), "only a violation can be shrunk")
    let limit: Int = scheduler.runner.work + Self.mostWork
    var best: SchedulePosition = position
    var hasShrunk: Bool = true
    while hasShrunk {
      hasShrunk = false
      let steps: [ScheduleStep] = best.steps
      for candidate in Self.simplifications(of: steps) where scheduler.runner.work < limit {
        guard let found = violation(in: candidate),
          Self.size(of: found.steps) < Self.size(of: steps)
        else { continue }
        best = found
        hasShrunk = true
        break
      }
    }
    return best
  }

  /// Takes those of some steps that are possible, and then ends the open requests.
  private func violation(in steps: [ScheduleStep]) -> SchedulePosition? {
    var position: SchedulePosition = scheduler.start
    for step in steps {
      guard let next = scheduler.take(step, at: position) else { continue }
      if isViolation(next) { return next }
      position = next
    }
    while let request = position.requests.first(where: { !$0.isWaiting }),
      let next = scheduler.take(.advance(request.number), at: position)
    {
      if isViolation(next) { return next }
      position = next
    }
    return nil
  }

  /// The numbers of calls, of waits and other events, and of the turns that the calls take.
  private static func size(of steps: [ScheduleStep]) -> (Int, Int, Int) {
    let numbers: [Int?] = steps.map(\.number)
    let events: Int = steps.count { $0.number == nil || $0.withoutWait != nil }
    let turns: Int = zip(numbers, numbers.dropFirst()).count { $0 != $1 }
    return (Set(numbers.compactMap(\.self)).count, events, turns)
  }

  private static func simplifications(of steps: [ScheduleStep]) -> [[ScheduleStep]] {
    let numbers: [Int] = steps.compactMap(\.number).distinct
    var all: [[ScheduleStep]] = numbers.reversed().map { number in
      steps.filter { $0.number != number }
    }
    for (index, step) in steps.enumerated() {
      if step.number == nil { all.append(Array(steps[..<index] + steps[(index + 1)...])) }
      if let plain = step.withoutWait {
        all.append(Array(steps[..<index]) + [plain] + steps[(index + 1)...])
      }
    }
    // Joins two turns of one call, at the time of the first or of the second.
    for second in steps.indices.dropFirst() where steps[second].number != steps[second - 1].number {
      guard let number = steps[second].number,
        let firstEnd = steps[..<second].lastIndex(where: { $0.number == number })
      else { continue }
      let firstStart: Int = steps[...firstEnd].lastIndex { $0.number != number }.map { $0 + 1 } ?? 0
      let secondEnd: Int = steps[second...].firstIndex { $0.number != number } ?? steps.count
      let own: [ScheduleStep] = Array(steps[firstStart...firstEnd] + steps[second..<secondEnd])
      let between: [ScheduleStep] = Array(steps[(firstEnd + 1)..<second])
      for middle in [own + between, between + own] {
        all.append(Array(steps[..<firstStart]) + middle + steps[secondEnd...])
      }
    }
    return all
  }
}

extension ScheduleStep {
  /// The same step without the time that passes before it. Nil if none passes.
  fileprivate var withoutWait: ScheduleStep? {
    guard case .start(let plan, let client, let number) = self, plan.wait > .zero else {
      return nil
    }
    return .start(plan.with(wait: .zero), client: client, number: number)
  }
}
