// One of several equal parts of a sweep, as test runners and batch systems count them. Seeds go round: part 3 of 8 has every
// eighth from the third on, so that parts take equally long, and all of them together have the same runs whatever their number.

import Histories

/// Part `index` of `count`, counted from 1.
package struct Shard: Sendable, Hashable, CustomStringConvertible {
  package let index: Int
  package let count: Int

  /// All of it.
  package static let whole = Shard(index: 1, count: 1)

  private init(index: Int, count: Int) { (self.index, self.count) = (index, count) }

  package var description: String { "\(index)/\(count)" }

  /// What stands in place of a shard: why it is none.
  package struct Problem: Error, CustomStringConvertible {
    package let description: String
  }

  /// Reads "3/8"; "auto", where a batch system says both numbers; or "auto/8", where it says the first.
  ///
  /// - Parameter environment: The process's.
  package init(_ text: String, _ environment: [String: String]) throws(Problem) {
    let parts = text.split(separator: "/", omittingEmptySubsequences: false)
    let count = parts.count == 2 ? Int(parts[1]) : nil
    guard parts.count == (text == "auto" ? 1 : 2), text == "auto" || (count ?? 0) > 0 else {
      throw Problem(description: "expected a shard such as 3/8, auto or auto/8, found \(text)")
    }
    if parts[0] != "auto" {
      guard let index = Int(parts[0]), let count, (1...count).contains(index) else {
        throw Problem(
          description: "shard \(text) does not exist. Shards are numbered from 1 to \(count ?? 1)")
      }
      self.init(index: index, count: count)
      return
    }
    for engine in Engine.all {
      guard let number = environment[engine.index].flatMap(Int.init) else { continue }
      if let shard = try engine.slurmArray(environment)?.shard(number, of: count) {
        self = shard
      } else {
        self = try engine.shard(number, of: count, environment)
      }
      return
    }
    let names = Engine.all.map(\.name).joined(separator: ", ")
    throw Problem(
      description: "--shard \(text): found no task index in the environment variables of \(names)")
  }

  /// Which seeds of a range are in this part.
  package func has(_ offset: Int) -> Bool { offset % count == index - 1 }
}

/// A batch system, and the variables in which it numbers the tasks of one job.
private struct Engine {
  let name: String
  let index: String
  /// The number of the first task.
  var first = 0
  /// How many tasks there are; nil if it does not say.
  var count: String?

  static let all = [
    Engine(name: "Slurm", index: "SLURM_ARRAY_TASK_ID", first: 1, count: "SLURM_ARRAY_TASK_COUNT"),
    Engine(
      name: "AWS Batch", index: "AWS_BATCH_JOB_ARRAY_INDEX", count: "AWS_BATCH_JOB_ARRAY_SIZE"),
    Engine(name: "Kubernetes", index: "JOB_COMPLETION_INDEX"),
    Engine(name: "GitLab", index: "CI_NODE_INDEX", first: 1, count: "CI_NODE_TOTAL"),
    Engine(name: "CircleCI", index: "CIRCLE_NODE_INDEX", count: "CIRCLE_NODE_TOTAL"),
  ]

  /// Returns nil unless this is Slurm and it reports the array's range.
  func slurmArray(_ environment: [String: String]) -> SlurmArray? {
    func value(_ name: String) -> Int? {
      environment["SLURM_ARRAY_TASK_\(name)"].flatMap { UInt32($0) }.map { Int($0) }
    }
    guard name == "Slurm", let first = value("MIN"), let count = value("COUNT") else { return nil }
    let step = max(value("STEP") ?? 1, 1)
    return SlurmArray(
      first: first, last: value("MAX") ?? first + (count - 1) * step, step: step, count: count)
  }

  func shard(
    _ number: Int, of count: Int?, _ environment: [String: String]
  ) throws(Shard.Problem) -> Shard {
    let told = self.count.flatMap { environment[$0] }.flatMap(Int.init)
    guard let total = count ?? told else {
      throw Shard.Problem(
        description: "\(name) does not report the number of tasks. Pass --shard auto/8")
    }
    // Some tasks of an array run again are fewer than the array had, and would have other seeds.
    let place = number - first + 1
    guard place >= 1, place <= total else {
      throw Shard.Problem(
        description:
          "\(index) is \(number), which is out of range for \(total) tasks numbered from \(first). "
          + "Pass --shard auto/N, where N is the total number of tasks")
    }
    return try Shard("\(place)/\(total)", [:])
  }
}

/// The tasks of a Slurm job array. They may be a whole sweep, or some shards that are run again.
private struct SlurmArray {
  let first: Int
  let last: Int
  let step: Int
  let count: Int

  /// Returns nil if the task's number is the shard's number.
  ///
  /// - Parameter total: The number of shards, if the user gave it.
  func shard(_ task: Int, of total: Int?) throws(Shard.Problem) -> Shard? {
    let isRegular = last - first == (count - 1) * step && (task - first).isMultiple(of: step)
    // Any two numbers have a constant step, so they are no evidence of a whole array.
    let looksWhole = first <= 1 && (step == 1 || count > 2)
    if isRegular, total.map({ $0 == count }) ?? looksWhole {
      return try Shard("\((task - first) / step + 1)/\(count)", [:])
    }
    guard let total else {
      throw Shard.Problem(
        description:
          "the Slurm array has \(count) of the tasks from \(first) to \(last), so the number of shards is unknown. "
          + "Pass --shard auto/N, where N is the total number of shards")
    }
    guard first == 0, last < total else { return nil }
    return try Shard("\(task + 1)/\(total)", [:])
  }
}
