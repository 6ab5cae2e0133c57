// What `explore` prints of a schedule that breaks something, and follows when it is given it: "3.17.q0m2t1".

import Simulation

/// A schedule, with the program that its clients carry out.
package struct ScheduleName: Sendable {
  /// How many operations the program has, and which of those with as many it is.
  let operations: Int
  let program: UInt64
  let steps: WrittenSchedule

  init(operations: Int, program: UInt64, steps: WrittenSchedule) {
    (self.operations, self.program, self.steps) = (operations, program, steps)
  }

  /// Nil if it is none.
  package init?(_ text: String) {
    let parts = text.split(separator: ".", omittingEmptySubsequences: false)
    guard parts.count == 3, let operations = Int(parts[0]), (2...100).contains(operations),
      let program = UInt64(parts[1]), let steps = WrittenSchedule(parts[2])
    else { return nil }
    self.init(operations: operations, program: program, steps: steps)
  }

  package var text: String { "\(operations).\(program).\(steps.text)" }
}
