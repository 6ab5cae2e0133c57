// What a history may be about, which models are judged of it, and which operations and values it is made of.

import Histories

/// The kind of objects and operations in a history, which determines the models that apply.
public enum HistoryWorkload: String, Sendable, CaseIterable {
  case register
  case casRegister = "cas-register"
  case set, counter, bank
  case listAppend = "list-append"
  case readWriteRegister = "rw-register"
  /// Transactions of any kind.
  case transactions
  /// Transactions of reads and writes of registers whose values may repeat.
  case multiRegister = "multi-register"
  case mutex, queue
  /// Locks that only their holder may release.
  case ownerAwareMutex = "owner-aware-mutex"
  /// Locks that their holder may acquire again.
  case reentrantMutex = "reentrant-mutex"
  /// Semaphores.
  case acquiredPermits = "acquired-permits"
  case semaphore
  case fifoQueue = "fifo-queue"
  /// Strings, with get, put and append.
  case keyValue = "kv"
  case setFull = "set-full"
  case uniqueIDs = "unique-ids"
  /// Names that clients compete for with compare-and-set.
  case uniqueness
  /// Counters that must not go below zero.
  case stock
  /// Inserts of several elements, the first of which refers to the others.
  case orders
  /// Rows and the index on them, changed and read together.
  case index
  /// Locks with fencing tokens, and writes guarded by them.
  case lock
  /// Lists to which each operation appends a unique value.
  case ledger
  /// Keys that are written once each, and reads of several at once.
  case longFork = "long-fork"
  /// Inserts, and reads of all inserted elements.
  case causalReverse = "causal-reverse"
  /// Counters that only go up.
  case monotonic
  /// Inserts that may succeed only if no conflicting row exists.
  case g2

  /// Whether the operations are transactions, so that isolation models apply.
  package var isTransactional: Bool {
    switch self {
    case .listAppend, .readWriteRegister, .transactions, .multiRegister: true
    default: false
    }
  }

  /// Whether its objects are counters.
  var isCounting: Bool {
    switch self {
    case .counter, .stock, .monotonic: true
    default: false
    }
  }

  /// The models that `--model auto` checks, strongest first.
  package var models: [String] {
    switch self {
    case .register, .casRegister:
      RegisterModel.all.map(\.name) + ["no-dirty-reads"]
    case .set, .setFull:
      ["linearizable-set"] + (self == .set ? ["set", "set-full"] : ["set-full", "set"])
        + ["no-lost-writes", "no-dirty-reads", "converged"]
    case .counter: ["linearizable-counter", "counter-bounds", "counter", "converged"]
    case .bank: ["bank"]
    case .listAppend, .readWriteRegister, .transactions, .multiRegister:
      IsolationModel.all.map(\.name)
    case .keyValue: ["linearizable"]
    case .mutex: ["linearizable"]
    case .ownerAwareMutex: ["owner-aware-mutex", "linearizable", "mutual-exclusion"]
    case .reentrantMutex: ["reentrant-mutex", "mutual-exclusion"]
    case .acquiredPermits, .semaphore: ["acquired-permits"]
    case .fifoQueue: ["linearizable", "linearizable-queue", "total-queue", "at-least-once"]
    case .queue: ["linearizable-queue", "total-queue", "at-least-once"]
    case .uniqueIDs: ["unique-ids"]
    case .uniqueness: ["uniqueness", "linearizable"]
    case .stock: ["stock", "counter"]
    case .orders: ["referential-integrity"]
    case .index: ["index-consistency"]
    case .lock: ["fencing", "mutual-exclusion"]
    case .ledger: ["linearizable", "list", "exactly-once", "no-dirty-reads"]
    case .longFork: ["long-fork"]
    case .causalReverse: ["causal-reverse", "set"]
    case .monotonic: ["monotonic", "counter"]
    case .g2: ["g2"]
    }
  }

  /// The models that it is judged by where somebody asks for them.
  private var more: [String] {
    switch self {
    case .register, .casRegister, .uniqueness:
      RegisterModel.all.map(\.name) + [
        "no-dirty-reads", "no-lost-writes", "no-lost-updates", "converged", "bounded-staleness",
        "uniqueness",
      ]
    case .set, .setFull, .causalReverse:
      ["causal-reverse", "linearizable-set", "no-lost-writes", "no-dirty-reads", "converged"]
    case .counter, .stock, .monotonic:
      [
        "linearizable-counter", "counter", "counter-bounds", "stock", "monotonic", "exactly-once",
        "no-lost-writes", "converged",
      ]
    case .keyValue: ["no-dirty-reads", "converged"]
    case .mutex, .ownerAwareMutex, .reentrantMutex, .lock:
      ["mutual-exclusion", "no-orphaned-locks", "no-abandoned-locks", "fencing"]
    case .ledger: ["causal-reverse", "no-lost-writes", "converged"]
    case .listAppend, .readWriteRegister, .transactions, .multiRegister:
      ["long-fork", "g2", "no-dirty-reads", "referential-integrity", "converged"]
    case .g2: ["no-dirty-reads"]
    default: []
    }
  }

  /// What linearizability is called here: of what object it is.
  private var linearizable: String {
    switch self {
    case .set, .setFull, .causalReverse: "linearizable-set"
    case .counter, .stock, .monotonic: "linearizable-counter"
    case .queue: "linearizable-queue"
    case .listAppend, .readWriteRegister, .transactions, .multiRegister: "strong-serializable"
    default: "linearizable"
    }
  }

  /// Returns the canonical name for a model's name or alias; nil if the model does not apply to this workload.
  package func model(named name: String) -> String? {
    let isolation = isTransactional ? IsolationModel.named(name)?.name : nil
    guard var model = isolation ?? Checkers.named(name)?.name else { return nil }
    if model == "linearizable" { model = linearizable }
    return models.contains(model) || more.contains(model) ? model : nil
  }

  /// Returns the workloads to which a model applies.
  package static func judged(by name: String) -> [HistoryWorkload] {
    allCases.filter { $0.model(named: name) != nil }
  }

  /// Returns the entries of `models` for which the history has enough ordering information, strongest first.
  package func models(for history: History) -> [String] {
    models.filter { ModelGuide.named($0)?.needs.isSubset(of: history.evidence) ?? true }
  }

  /// The applicable models, followed by the models of the final state if the history marks final reads.
  package func allModels(for history: History) -> [String] {
    let applicable = models(for: history)
    guard FinalReads.areMarked(in: history) else { return applicable }
    return applicable
      + ["no-lost-writes", "converged"].filter { more.contains($0) && !models.contains($0) }
  }

  /// The model that is checked if none is named. `set-full` is the name of a model too.
  package func defaultModel(for history: History) -> String {
    self == .setFull ? rawValue : strongestModel(for: history)
  }

  /// Returns the default model, which is the strongest that can be checked on the history.
  package func strongestModel(for history: History) -> String {
    models(for: history).first ?? models[0]
  }

  /// What is judged besides, in case nobody can tell about the strongest in time.
  package var weakerModel: String? {
    switch self {
    case .listAppend, .readWriteRegister, .transactions, .multiRegister: "session-causal"
    case .set, .setFull: "set"
    case .counter: "counter-bounds"
    default: nil
    }
  }

  /// Returns the history with its operations translated to those of this workload.
  ///
  /// For example, `add` inserts into a set but increments a counter, and some of Jepsen's workloads call an insert
  /// `write`. Operations are not renamed if the history already uses the workload's own name.
  package func reading(_ given: History) -> History {
    let history = isCounting ? given.withMapReadsSplit : given
    if self == .keyValue, !history.shapes.contains(.string) { return history.withTexts }
    let (own, others): (Function, [Function]) =
      switch self {
      case .set, .setFull, .causalReverse, .g2, .orders, .index:
        (.insert, [.increment, .write, .append])
      case .counter, .stock, .monotonic: (.increment, [.insert])
      case .ledger: (.append, [.increment, .insert, .write])
      case .queue, .fifoQueue: (.enqueue, [.increment, .insert])
      default: (.read, [])
      }
    guard !others.isEmpty, !history.functions.contains(own) else { return history }
    return history.calling(Dictionary(uniqueKeysWithValues: others.map { ($0, own) }))
  }

  /// What `add` means in a file of it.
  package var dialect: EDNDialect {
    isCounting ? .counter : functions.contains(.insert) ? .set : .automatic
  }

  /// What is part of it.
  var functions: Set<Function> {
    switch self {
    case .register, .casRegister, .uniqueness: [.read, .write, .compareAndSet]
    case .set, .setFull, .orders, .index, .causalReverse, .g2:
      [.read, .insert, .remove, .transaction]
    case .counter, .stock, .monotonic: [.read, .increment]
    case .bank: [.read, .transfer]
    case .longFork: [.transaction]
    case .listAppend, .readWriteRegister, .transactions, .multiRegister:
      [.transaction, .read, .write, .append]
    case .keyValue: [.read, .write, .append]
    case .mutex, .ownerAwareMutex, .reentrantMutex, .acquiredPermits, .semaphore:
      [.acquire, .release]
    case .lock: [.acquire, .release, .read, .write]
    case .queue, .fifoQueue: [.enqueue, .dequeue, .read]
    case .uniqueIDs: [.generate]
    case .ledger: [.read, .append]
    }
  }

  /// What a read of it may return, besides nothing.
  private var readShapes: Set<Shape> {
    switch self {
    case .register, .casRegister, .uniqueness, .lock: [.scalar, .list]
    case .set, .setFull, .orders, .index, .causalReverse, .g2, .queue, .fifoQueue, .ledger: [.list]
    case .counter, .stock, .monotonic: [.scalar]
    case .bank: [.map]
    case .keyValue: [.string]
    case .listAppend, .readWriteRegister, .transactions, .multiRegister, .longFork:
      [.scalar, .list, .string]
    default: [.scalar, .list, .map, .string]
    }
  }

  /// Returns a description of the operations that this workload's checkers ignore; nil if there are none.
  package func foreign(to history: History) -> String? {
    var counts = [Int](repeating: 0, count: Function.allCases.count)
    for function in history.functions { counts[Int(function.rawValue)] += 1 }
    let own = functions
    let missed = Function.allCases.filter { counts[Int($0.rawValue)] > 0 && !own.contains($0) }
    let list = missed.map { count(counts[Int($0.rawValue)], "`\($0.name)` operation") }
    return missed.isEmpty ? nil : "\(rawValue) ignores \(list.joined(separator: ", "))"
  }

  /// Returns a description of the reads whose results have the wrong shape for this workload; nil if there are none.
  package func unreadable(in history: History) -> String? {
    let (own, shapes) = (functions, readShapes)
    guard own.contains(.read) else { return nil }
    let strange = (0..<history.count).filter { row in
      history.functions[row] == .read && history.completions[row] == .ok
        && history.shapes[row] != .none && !shapes.contains(history.shapes[row])
    }
    guard !strange.isEmpty else { return nil }
    // What is read beside operations of something else is of something else, too.
    var others: Set<Key> = []
    for row in 0..<history.count where !own.contains(history.functions[row]) {
      others.insert(history.keys[row])
    }
    let reads = strange.count { !others.contains(history.keys[$0]) }
    return reads == 0
      ? nil : "\(rawValue) ignores \(count(reads, "read")) that returned something else"
  }

  /// Returns the reason why a part of the history does not fit this workload; nil if all of it fits.
  package func misfit(_ history: History) -> String? {
    foreign(to: history) ?? unreadable(in: history)
  }
}
