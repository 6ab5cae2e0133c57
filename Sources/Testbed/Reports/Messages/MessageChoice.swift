// Which of a run's messages explain an anomaly. Thousands pass while its operations are under way; these are shown:
//
// - those that its operations' requests caused, one after another, until their answers left, and what was replied to them;
// - those that an answer goes back to;
// - those of rare kinds, such as votes: heartbeats and other operations' messages are many, what changes who leads is not.

import Experiments
import Histories
import Simulation

/// The messages to show, and how many of which kind are left out.
struct MessageChoice {
  /// More than fit a picture that anybody reads.
  private static let most = 90
  /// Of a rare kind: more are heartbeats of a long time.
  private static let mostOfKind = 12

  /// Places among all messages, in the order in which they were sent.
  let shown: [Int]
  /// By kind, the most frequent first.
  let leftOut: [(kind: String, count: Int)]

  init(_ messages: RunMessages, of rows: [Int]) {
    let all = messages.all
    var chosen = Set<Int>()
    var children: [Int: [Int]] = [:]
    for (place, message) in all.enumerated() {
      if let cause = message.cause { children[cause, default: []].append(place) }
    }
    for row in rows {
      Self.follow(messages.requests[row]?.places ?? [], among: all, children, &chosen)
    }
    let last = chosen.map { all[$0].sent }.max() ?? .zero
    let window = all.indices.filter {
      all[$0].kind == .message && all[$0].sent >= messages.since && all[$0].sent <= last
    }
    let kinds = window.map { Self.kind(of: all[$0]) }
    let counts = Dictionary(kinds.map { ($0, 1) }, uniquingKeysWith: +)
    let rare = zip(window, kinds).filter { place, kind in
      let count = counts[kind] ?? 0
      return !chosen.contains(place) && count * 50 <= window.count && count <= Self.mostOfKind
    }.map(\.0)
    let room = max(0, Self.most - chosen.count)
    shown = (chosen.sorted().prefix(Self.most) + rare.prefix(room)).sorted()
    let isShown = Set(shown)
    let others = zip(window, kinds).filter { !isShown.contains($0.0) }.map { ($0.1, 1) }
    leftOut = Dictionary(others, uniquingKeysWith: +)
      .map { ($0.key, $0.value) }.sorted { ($1.1, $0.0) < ($0.1, $1.0) }
  }

  /// What an operation's requests caused until their answers left.
  ///
  /// - Parameter children: What each message caused.
  private static func follow(
    _ roots: [Int], among all: [TracedMessage], _ children: [Int: [Int]],
    _ chosen: inout Set<Int>
  ) {
    guard let final = roots.last else { return }
    let client = all[final].from
    // Where the client asks something else, after it has tired of waiting, too.
    let end =
      all[(final + 1)...].firstIndex { $0.kind == .request && $0.from == client } ?? all.endIndex
    for root in roots {
      // A client asks one thing at a time: the next answer that it gets is to this. What had it sent may be another's message,
      // or a change of leader.
      let answer = all[root..<end].firstIndex { $0.kind == .answer && $0.to == client }
      let until = answer.map { all[$0].sent } ?? .never
      var (reached, next) = ([root], 0)
      while next < reached.count {
        reached += (children[reached[next]] ?? []).filter { all[$0].sent <= until }
        next += 1
      }
      // Timers are followed, since what is sent again goes back to one, and not drawn.
      let sent = reached.filter { all[$0].kind != .timer }
      let caused = Set(sent.prefix(most) + [answer].compactMap { $0 })
      chosen.formUnion(caused)
      for place in caused where all[place].kind == .message {
        chosen.formUnion((children[place] ?? []).filter { all[$0].to == all[place].from }.prefix(1))
      }
      // An answer may go back to what another request had sent.
      var cause = answer.flatMap { all[$0].cause }
      while let place = cause, !chosen.contains(place) {
        if all[place].kind != .timer { chosen.insert(place) }
        cause = all[place].cause
      }
    }
  }

  /// The words of a label before its first number: "append" of "append term 1 entries 75...75".
  static func kind(of message: TracedMessage) -> String {
    let label = message.label
    guard let number = label.utf8.firstIndex(where: { (48...57).contains($0) }),
      let end = label[..<number].lastIndex(of: " ")
    else { return label }
    return String(label[..<end])
  }
}
