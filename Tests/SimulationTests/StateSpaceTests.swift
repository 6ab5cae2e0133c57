// Exploring, beside what can be counted or shown by hand on systems of a few lines.

import Histories
import Testing

@testable import Simulation

/// A counter in one region, for which others ask it. What it keeps on disk, and whether it looks at what comes twice, is up
/// to its options.
private struct Tally: Strategy {
  static let name = "tally"
  static let summary = "counts in the first region"
  static let table = Table(0, "items", key: ["key"], columns: ["value"])

  var isDurable = true
  var isCareful = true

  init(_ options: inout Options) {}
  init(isDurable: Bool = true, isCareful: Bool = true) {
    (self.isDurable, self.isCareful) = (isDurable, isCareful)
  }

  func schema(in topology: Topology) -> Schema { Schema(tables: [Self.table], views: []) }
  func promises(in topology: Topology) -> Set<Guarantee> { [] }
  func supports(_ operation: Operation) -> Bool { true }
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member {
    Member(isDurable: isDurable, isCareful: isCareful)
  }

  enum Message: Payload {
    case ask(Request)
    case answer(Request.ID, Outcome)
    var label: String { if case .ask = self { "ask" } else { "answer" } }
    var bytes: Int { 0 }
  }

  struct Member: Replica, Hashable {
    let isDurable: Bool
    let isCareful: Bool
    var sum: Int64 = 0
    var known: Set<Request.ID> = []

    mutating func start(_ node: inout Node<Message>) {
      sum = node.store.get(Tally.table, [0])?[0] ?? 0
    }

    mutating func handle(_ request: Request, _ node: inout Node<Message>) {
      if node.region == Region.ID(0) {
        node.reply(to: request.id, outcome(request, node))
      } else {
        node.send(.ask(request), to: Region.ID(0))
      }
    }

    mutating func receive(
      _ message: Message, from sender: Region.ID, _ node: inout Node<Message>
    ) {
      switch message {
      case .ask(let request): node.send(.answer(request.id, outcome(request, node)), to: sender)
      case .answer(let id, let outcome): node.reply(to: id, outcome)
      }
    }

    private mutating func outcome(_ request: Request, _ node: Node<Message>) -> Outcome {
      guard case .increment(_, let amount, _) = request.operation else {
        return .ok(.value(.integer(sum)), nil)
      }
      if !isCareful || known.insert(request.id).inserted { sum += amount }
      if isDurable { node.store.put(Tally.table, [0], [sum]) }
      return .ok(.done, nil)
    }
  }
}

@Suite struct StateSpaceTests {
  private static let add = Operation.increment(0, by: 1, floor: nil)
  private static let read = Operation.read(0, .counter)

  private func explore(
    _ strategy: Tally, _ programs: [[Operation]], regions: [Int]? = nil,
    _ limits: ExplorationPlan.Limits = ExplorationPlan.Limits(), walks: Int? = nil,
    objection: @escaping (Conversation) -> String? = { _ in nil }
  ) throws -> Exploration {
    let plan = ExplorationPlan(
      topology: Topology(["a", "b"]),
      clients: programs.enumerated().map {
        ExplorationPlan.Client(region: Region.ID(regions?[$0] ?? 0), program: $1)
      }, limits: limits, walks: walks.map { ExplorationPlan.Walks(seed: 1, count: $0) },
      objection: { conversation, _ in objection(conversation) })
    return try #require(strategy.explore(plan))
  }

  /// The values that reads returned, in the order in which they did.
  private static func reads(_ conversation: Conversation) -> [Datum?] {
    conversation.events.compactMap { event -> Datum?? in
      guard case .answer(_, .ok(.value(let value), _)) = event else { return nil }
      return .some(value)
    }
  }

  /// To read a 2 takes two additions and a read, whatever else a random schedule had in it.
  @Test func aRandomScheduleIsReducedToWhatItTakes() throws {
    let found = try explore(
      Tally(), [.init(repeating: Self.add, count: 6), .init(repeating: Self.read, count: 6)],
      walks: 1_000
    ) { Self.reads($0).contains { $0 ?? 0 >= 2 } ? "two" : nil }
    guard case .violation(let violation) = found.ending else {
      Issue.record("\(found.ending)")
      return
    }
    #expect(violation.steps.count == 3 && Self.reads(violation.conversation) == [2])
  }

  /// Where every question is answered at once, a state is an order of questions: i of one client and j of the other
  /// in (i + j choose i) ways.
  @Test(arguments: [(1, 1, 5), (2, 2, 19), (3, 2, 34), (3, 3, 69)])
  func ordersOfQuestions(_ first: Int, _ second: Int, _ states: Int) throws {
    let found = try explore(
      Tally(),
      [.init(repeating: Self.read, count: first), .init(repeating: Self.read, count: second)])
    guard case .complete = found.ending else {
      Issue.record("\(found.ending)")
      return
    }
    #expect(found.states == states && found.depth == first + second)
  }

  private func shortest(_ found: Exploration) -> [String]? {
    guard case .violation(let violation) = found.ending else { return nil }
    return violation.steps.map { step in
      switch step.input {
      case .question: "question"
      case .message(let label, _, _): label
      case .timers: "timers"
      case .restart: "restart"
      }
    }
  }

  /// What is not on disk is gone after a crash, and only then.
  @Test func crashesKeepWhatIsOnDisk() throws {
    var limits = ExplorationPlan.Limits()
    func forgets(_ strategy: Tally) throws -> [String]? {
      shortest(
        try explore(strategy, [[Self.add, Self.read]], limits) {
          Self.reads($0).contains(0) ? "forgotten" : nil
        })
    }
    #expect(try forgets(Tally(isDurable: false)) == nil)
    limits.crashes = 1
    #expect(try forgets(Tally(isDurable: false)) == ["question", "restart", "question"])
    #expect(try forgets(Tally()) == nil)
  }

  /// What comes twice counts twice, for those who do not look.
  @Test func copies() throws {
    var limits = ExplorationPlan.Limits()
    func counts(_ strategy: Tally) throws -> [String]? {
      shortest(
        try explore(strategy, [[Self.add], [Self.read]], regions: [1, 0], limits) {
          Self.reads($0).contains(2) ? "twice" : nil
        })
    }
    #expect(try counts(Tally(isCareful: false)) == nil)
    limits.copies = 1
    #expect(try counts(Tally(isCareful: false)) == ["question", "ask", "ask", "question"])
    #expect(try counts(Tally()) == nil)
  }
}
