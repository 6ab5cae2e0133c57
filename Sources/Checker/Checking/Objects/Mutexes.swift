// Locks and semaphores as the models of Knossos and of Jepsen's tests of Hazelcast know them ("mutex",
// "owner-aware-mutex", "reentrant-mutex", "acquired-permits"). Who owns a lock is the client that the operation
// names, `:value {:client "n1"}`, or else its process: a client goes on as a new process when it does not hear, and
// may still hold what the old one had.

import Histories

/// A lock. With an owner only who holds it may release it; reentrant, its holder may acquire it again.
package struct MutexModel: SequentialModel {
  package struct State: Equatable, Sendable {
    /// Who holds it. Without owners 0 stands for anybody.
    var owner: ValueID = -1
    /// How often it was acquired and not released.
    var depth = 0
  }

  private let isOwned: Bool
  private let isReentrant: Bool

  package init(isOwned: Bool = true, isReentrant: Bool = false) {
    self.isOwned = isOwned
    self.isReentrant = isReentrant
  }

  package func initial(_ history: History, _ rows: [Int]) -> State { State() }

  package func partition(_ history: History) -> [[Int]] { history.locks }

  package func step(_ state: State, _ history: History, _ row: Int, _ next: (State) -> Void) {
    let owner = isOwned ? history.owner(of: row) : 0
    switch history.functions[row] {
    case .acquire where state.depth == 0: next(State(owner: owner, depth: 1))
    case .acquire where isReentrant && state.owner == owner:
      next(State(owner: owner, depth: state.depth + 1))
    case .release where state.depth > 0 && state.owner == owner:
      next(state.depth == 1 ? State() : State(owner: owner, depth: state.depth - 1))
    default: break
    }
  }

  package func hash(_ state: State) -> UInt64 {
    mixed(UInt64(bitPattern: state.owner.code)) ^ UInt64(state.depth)
  }

  package func describe(_ state: State) -> String { describe(state, in: History()) }

  package func describe(_ state: State, in history: History) -> String {
    guard state.depth > 0 else { return "the lock is free" }
    guard isOwned else { return "the lock is held" }
    let times = state.depth > 1 ? ", \(state.depth) times" : ""
    return "\(history.nameOfOwner(state.owner)) holds the lock\(times)"
  }
}

/// A semaphore: so many permits, of which each acquire takes one. Only who has one may release it.
package struct PermitsModel: SequentialModel {
  private let permits: Int

  package init(permits: Int = 2) { self.permits = permits }

  /// Who has a permit, once for each, ascending.
  package func initial(_ history: History, _ rows: [Int]) -> [ValueID] { [] }

  package func partition(_ history: History) -> [[Int]] { history.locks }

  package func step(_ state: [ValueID], _ history: History, _ row: Int, _ next: ([ValueID]) -> Void)
  {
    let owner = history.owner(of: row)
    let place = state.place(of: owner)
    var changed = state
    switch history.functions[row] {
    case .acquire where state.count < permits:
      changed.insert(owner, at: place)
      next(changed)
    case .release where place < state.count && state[place] == owner:
      changed.remove(at: place)
      next(changed)
    default: break
    }
  }

  package func describe(_ state: [ValueID]) -> String {
    "\(state.count) of \(count(permits, "permit")) are taken"
  }
}

extension History {
  /// What is done with each lock. What it protects is of another kind.
  fileprivate var locks: [[Int]] {
    let groups = KeyRows(self)
    return (0..<groups.count).map { group in
      groups[group].map(Int.init).filter { functions[$0] == .acquire || functions[$0] == .release }
    }.filter { !$0.isEmpty }
  }

  /// Who acquires or releases: the client that it names, or else the process.
  func owner(of row: Int) -> ValueID { lockOwner(of: row) ?? ValueID(processes[row]) }

  /// Who that is, for people.
  func nameOfOwner(_ owner: ValueID) -> String {
    let isProcess = !(0..<count).contains { lockOwner(of: $0) == owner }
    return isProcess
      ? "process \(name(ofProcess: Int32(truncatingIfNeeded: owner.code)))" : name(ofValue: owner)
  }
}

/// A lock that only its holder may release.
package struct OwnerAwareMutex: Checker {
  package static let name = "owner-aware-mutex"
  package static let summary = "locks are linearizable, and only a lock's holder releases it"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    ModelChecker(MutexModel()).check(history, Self.name, budget)
  }
}

/// A lock that its holder may acquire again.
package struct ReentrantMutex: Checker {
  package static let name = "reentrant-mutex"
  package static let summary =
    "reentrant locks are linearizable, and only a lock's holder releases it"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    ModelChecker(MutexModel(isReentrant: true)).check(history, Self.name, budget)
  }
}

/// A semaphore.
package struct AcquiredPermits: Checker {
  package static let name = "acquired-permits"
  package static let aliases = ["semaphore"]
  package static let summary =
    "semaphores are linearizable and never grant more permits than they have"

  package init() {}

  package func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    ModelChecker(PermitsModel(permits: facts.permits)).check(history, Self.name, budget)
  }
}
