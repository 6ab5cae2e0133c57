// What a protocol has been through in a run, seen from outside: which kinds of messages met regions in which state, which
// marks were reached after which, how the primary changed. Lines of code say little of a distributed system, whose runs all
// pass the same ones (Meng et al., "Greybox Fuzzing of Distributed Systems", 2023, section 1).

import Histories
import Recordings
import Simulation

/// The features of one run.
package struct Coverage: Sendable {
  /// Something that happened, and when it first did.
  package struct Feature: Sendable {
    /// Equal for the same thing in any run, on any machine.
    package let id: UInt32
    /// From the first operation.
    package let milliseconds: Int
    /// The regions that it is about: a message's two ends, or one region twice.
    package let sender: Int
    package let receiver: Int
  }

  package let features: [Feature]
  /// What the run cost, in events: the same on every machine, as seconds are not.
  package let cost: Int
  /// The kinds of messages that there were; not kept in files.
  package var kinds: [String] = []
}

extension Coverage {
  /// As a file of results keeps it.
  package var text: String {
    ([cost] + features.flatMap { [Int($0.id), $0.milliseconds, $0.sender, $0.receiver] })
      .map(String.init).joined(separator: " ")
  }

  package init(_ text: String) {
    let numbers = text.split(separator: " ").compactMap { Int($0) }
    cost = numbers.first ?? 0
    features = stride(from: 1, to: numbers.count - 3, by: 4).map {
      Feature(
        id: UInt32(truncatingIfNeeded: numbers[$0]), milliseconds: numbers[$0 + 1],
        sender: numbers[$0 + 2], receiver: numbers[$0 + 3])
    }
  }
}

/// Watches a world while clients work.
final class CoverageRecorder {
  private var features: [Coverage.Feature] = []
  private var seen: Set<UInt32> = []
  private var kinds: Set<String> = []
  private var start = Instant.zero
  private var end = Instant(nanoseconds: .max)
  /// How many regions a majority can do without, up to two: what is the same in a larger cluster is another case.
  private var tolerated = 0

  func observe(_ world: inout World) {
    start = world.now
    tolerated = min(2, (world.topology.count - 1) / 2)
    world.observeDelivery = { [self] label, sender, receiver, world in
      let kind = MessageKind(label: label)
      let name = Self.number(of: kind.words)
      let primaries = world.succession.primaries
      let state = [
        name, Int(primaries >> sender.raw & 1), Int(primaries >> receiver.raw & 1),
        min(2, primaries.nonzeroBitCount), min(1, world.crashes(of: receiver)),
        Self.bucket(world.succession.roles.count),
      ]
      let known = features.count
      note(.message, state, at: world.now, sender.index, receiver.index)
      if features.count > known { kinds.insert(kind.words) }
    }
  }

  func coverage(of run: Recording) -> Coverage {
    end = run.load.upperBound
    noteRoles(of: run)
    noteFaults(of: run)
    noteMarks(of: run)
    noteOperations(of: run)
    // Setting up and judging take their time, and so do reads of large sets.
    let cost = 2_000 + (run.simulation?.events ?? 0) + run.clients.history.pool.count / 16
    return Coverage(features: features, cost: cost, kinds: kinds.sorted())
  }

  /// The how-manieth change of primary, and of that region.
  private func noteRoles(of run: Recording) {
    for (count, role) in run.roles.prefix(12).enumerated() {
      let again = run.roles[..<count].count { $0.region == role.region }
      note(.role, [count, again], at: role.at, role.region.index, role.region.index)
    }
  }

  /// A fault that did something begins and ends, with or without a new primary in between.
  private func noteFaults(of run: Recording) {
    for fault in run.faults where fault.effect > 0 {
      let (begin, end) = (start + (fault.at - .zero), start + (fault.until - .zero))
      let (old, new) = (run.lastPrimary(at: begin), run.lastPrimary(at: end))
      for (side, at) in [begin, end].enumerated() {
        note(.fault, [Self.number(of: fault.kind), side, old == new ? 0 : 1], at: at, old, new)
      }
    }
  }

  /// A mark, and each that was reached before it.
  private func noteMarks(of run: Recording) {
    let marks = (run.simulation?.marks ?? [:]).sorted { ($0.value, $0.key) < ($1.value, $1.key) }
    for (place, (mark, at)) in marks.enumerated() {
      let primary = run.lastPrimary(at: at)
      for (earlier, _) in marks[...place] {
        note(.mark, [Self.number(of: earlier), Self.number(of: mark)], at: at, primary, primary)
      }
    }
  }

  /// How a read or a write ended, and who was primary when it was asked.
  private func noteOperations(of run: Recording) {
    let history = run.clients.history
    var (changes, primaries, newest) = (0, 0, 0)
    for row in 0..<history.count {
      let at = Instant(nanoseconds: history.calls[row])
      while changes < run.roles.count, run.roles[changes].at <= at {
        primaries ^= 1 << run.roles[changes].region.index
        if run.roles[changes].isPrimary { newest = run.roles[changes].region.index }
        changes += 1
      }
      let region = Int(history.regions[row])
      let state = [
        history.isReadOnly(row) ? 0 : 1, Int(history.completions[row].rawValue),
        primaries >> region & 1, region == newest ? 1 : 0, min(2, primaries.nonzeroBitCount),
        Self.bucket(changes),
      ]
      note(.operation, state, at: at, newest, region)
    }
  }

  private enum Subject: Int64 { case message, role, fault, mark, operation }

  private func note(_ subject: Subject, _ parts: [Int], at: Instant, _ sender: Int, _ receiver: Int)
  {
    guard start <= at, at < end else { return }
    var digest = Digest()
    digest.mix(subject.rawValue)
    digest.mix(Int64(tolerated))
    for part in parts { digest.mix(Int64(part)) }
    let id = UInt32(truncatingIfNeeded: digest.short)
    guard seen.insert(id).inserted else { return }
    features.append(
      Coverage.Feature(
        id: id, milliseconds: Int((at - start).nanoseconds / 1_000_000), sender: sender,
        receiver: receiver))
  }

  /// 0, 1, 2 to 3, 4 to 7, more.
  private static func bucket(_ count: Int) -> Int {
    min(4, Int.bitWidth - count.leadingZeroBitCount)
  }

  private static func number(of name: String) -> Int {
    var random = Random(seed: 0, stream: name)
    return Int(truncatingIfNeeded: random.next())
  }
}

extension Recording {
  /// The region that became the primary last; the first if none has.
  fileprivate func lastPrimary(at instant: Instant) -> Int {
    roles.last { $0.isPrimary && $0.at <= instant }?.region.index ?? 0
  }
}
