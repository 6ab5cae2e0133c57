// What clients asked and saw, in columns: one row an operation, 10 million rows cost about 0.6 GB.
// Everything that judges a run reads only this, so it judges histories from anywhere.
//
// Rows are in the order of their calls. Lists (sets, siblings, transactions) live in one pool, and a run's long reads in `SharedLists`.

/// The kind of an operation, which is the field `f` in a history file.
public enum Function: UInt8, Sendable, CaseIterable {
  case read, write, compareAndSet, increment, insert, remove, append, transfer, transaction
  case acquire, release, enqueue, dequeue, generate

  /// The name in history files.
  public var name: String {
    switch self {
    case .read: "read"
    case .write: "write"
    case .compareAndSet: "cas"
    case .increment: "add"
    case .insert: "insert"
    case .remove: "remove"
    case .append: "append"
    case .transfer: "transfer"
    case .transaction: "txn"
    case .acquire: "acquire"
    case .release: "release"
    case .enqueue: "enqueue"
    case .dequeue: "dequeue"
    case .generate: "generate"
    }
  }
}

extension Function {
  /// Whether it takes a lock or gives it back, for an owner that may have a name.
  var isOfLock: Bool { self == .acquire || self == .release }
}

/// An operation's outcome: it succeeded (`ok`), certainly had no effect (`fail`), or may have taken effect (`info`).
public enum Completion: UInt8, Sendable, CaseIterable {
  case ok, fail, info
}

/// The form of an operation's value.
public enum Shape: UInt8, Sendable {
  /// No value, as for a read of an unwritten register or a read without a response.
  case none
  /// One value.
  case scalar
  /// A list in the history's value pool, such as the elements of a set or the siblings of a register.
  case list
  /// Alternating keys and values in the history's value pool, such as the balances of a bank.
  case map
  /// A transaction.
  case steps
  /// A text.
  case string
}

/// One operation of a history. It is more convenient than the history's column arrays, but slower.
public struct Entry: Sendable, Hashable {
  /// The number of the process that invoked the operation.
  public var process: Int32
  /// The kind of operation.
  public var function: Function
  /// The key of the object that is read or written.
  public var key: Key
  /// The form of the value, which determines the meaning of `value` and `extra`.
  public var shape: Shape
  /// The value written or read, or the amount. For a list, it locates the list in the value pool.
  public var value: ValueID
  /// The expected value of a compare-and-set, the receiver of a transfer, or the length of a list.
  public var extra: Int64
  /// The outcome that the client saw.
  public var completion: Completion
  /// The invocation time, in the history's ticks.
  public var call: Int64
  /// The time of the response, in the history's ticks; `History.never` if there was no response.
  public var `return`: Int64
  /// The region to which the request was sent, as an index into `History.regionNames`.
  public var region: UInt8
  /// Whether this is a final read, made after the faults had healed and the regions had quiesced.
  public var isFinal: Bool
  /// The version that was written or read, if the database reported it.
  public var version: Version?

  public init(
    process: Int32, function: Function, key: Key, shape: Shape = .scalar, value: ValueID = 0,
    extra: Int64 = 0, completion: Completion = .ok, call: Int64, return returned: Int64,
    region: UInt8 = 0, isFinal: Bool = false, version: Version? = nil
  ) {
    self.process = process
    self.function = function
    self.key = key
    self.shape = shape
    self.value = value
    self.extra = extra
    self.completion = completion
    self.call = call
    self.return = returned
    self.region = region
    self.isFinal = isFinal
    self.version = version
  }

  /// What a compare-and-set expected.
  @inlinable package var expected: ValueID {
    get { ValueID(extra) }
    set { extra = newValue.code }
  }
}

/// One step of a transaction.
public struct Step: Sendable, Hashable {
  /// The kind of operation.
  public var function: Function
  /// The key of the object that is read or written.
  public var key: Key
  /// The form of the value, which determines the meaning of `value` and `extra`.
  public var shape: Shape
  /// The value written or read. For a list, it locates the list in the value pool.
  public var value: ValueID
  /// The length of the list, if the value is one.
  public var extra: Int64

  public init(function: Function, key: Key, shape: Shape, value: ValueID, extra: Int64 = 0) {
    self.function = function
    self.key = key
    self.shape = shape
    self.value = value
    self.extra = extra
  }

  /// What a compare-and-set expected.
  @inlinable package var expected: ValueID {
    get { ValueID(extra) }
    set { extra = newValue.code }
  }

  /// Where its list is in the pool.
  @inlinable package var places: Range<Int> { Int(value.code)..<Int(value.code + extra) }
}

/// The operations of all clients, in invocation order.
///
/// Each field is stored as an array with one element for each operation. A parameter named `row` is an index into these
/// arrays.
public struct History: Sendable {
  /// The return time of an operation without a response.
  public static let never = Int64.max

  /// The process that invoked each operation.
  public internal(set) var processes: [Int32] = []
  /// The kind of each operation.
  public internal(set) var functions: [Function] = []
  /// The key of each operation.
  public internal(set) var keys: [Key] = []
  /// The form of each operation's value, which determines the meaning of `values` and `extras`.
  public internal(set) var shapes: [Shape] = []
  /// The value that each operation wrote or read, or its amount. For a list, use `list(of:)`.
  public internal(set) var values: [ValueID] = []
  /// For each operation, the expected value of a compare-and-set, the receiver of a transfer, or the length of a list.
  public internal(set) var extras: [Int64] = []
  /// The outcome of each operation, as its client saw it.
  public internal(set) var completions: [Completion] = []
  /// The time at which each operation was invoked, in ticks.
  public internal(set) var calls: [Int64] = []
  /// The time at which each operation returned, in ticks; `never` if there was no response.
  public internal(set) var returns: [Int64] = []
  /// The region to which each request was sent, as an index into `regionNames`.
  public internal(set) var regions: [UInt8] = []
  /// Whether each operation is a final read, made after the faults had healed and the regions had quiesced.
  package internal(set) var finals: [Bool] = []
  /// The version of each operation, or `Version.initial` if it is unknown. The array is empty for a black-box history.
  package internal(set) var versions: [Version] = []

  /// Lists of all rows, one after another.
  @usableFromInline package internal(set) var pool: [ValueID] = []
  /// Steps of all transactions, one after another.
  @usableFromInline package internal(set) var steps: [Step] = []
  /// The strings of rows of shape string, each once.
  package internal(set) var strings: [String] {
    get { annotations[0].strings }
    _modify { yield &annotations[0].strings }
  }
  /// Names of keys that are not plain numbers; empty if all are.
  package var keyNames: [String] {
    get { annotations[0].keyNames }
    _modify { yield &annotations[0].keyNames }
  }
  /// What processes stand for that have names.
  var processNames: ProcessNames {
    get { annotations[0].processNames }
    _modify { yield &annotations[0].processNames }
  }
  /// What its file tells beside it.
  package internal(set) var leftOut: LeftOut {
    get { annotations[0].leftOut }
    _modify { yield &annotations[0].leftOut }
  }
  /// What values stand for that are no plain integers.
  var dictionary: ValueDictionary {
    get { annotations[0].dictionary }
    _modify { yield &annotations[0].dictionary }
  }
  /// The names of the regions; empty if they are unknown.
  package var regionNames: [String] {
    get { annotations[0].regionNames }
    _modify { yield &annotations[0].regionNames }
  }
  /// The number of ticks in a second, for `calls` and `returns`; 0 if the unit is unknown.
  package var ticksPerSecond: Int64 = 0
  /// Ticks for each unit of time in its file; 0 if the file has no timestamps.
  package var ticksPerUnit: Int64 = 0
  /// The tick from which people count, and history files.
  package var startsAt: Int64 = 0
  /// The kinds of ordering information that a history contains.
  package var evidence = HistoryEvidence.all
  /// For a history made from parts of another's rows: the row that each comes from; else empty.
  package var origins: [Int32] {
    get { annotations[0].origins }
    _modify { yield &annotations[0].origins }
  }
  /// The line of its file on which each row begins; empty if it does not come from a file.
  package internal(set) var lines: [Int32] {
    get { annotations[0].lines }
    _modify { yield &annotations[0].lines }
  }
  /// The long lists that a run's reads returned.
  package internal(set) var sharedLists: SharedLists {
    get { annotations[0].sharedLists }
    _modify { yield &annotations[0].sharedLists }
  }
  /// Whether `lines` tell the rows apart.
  var hasOwnLines = false

  /// The fields that checkers rarely read, in an array of one, which is a copy-on-write box. Many structs hold a history, and the
  /// code that copies them grows with every field that is stored inline.
  private var annotations = [Annotations()]

  private struct Annotations {
    var strings: [String] = []
    var stringPlaces: [ValueName: ValueID] = [:]
    var keyNames: [String] = []
    var regionNames: [String] = []
    var processNames = ProcessNames()
    var leftOut = LeftOut()
    var dictionary = ValueDictionary()
    var origins: [Int32] = []
    var lines: [Int32] = []
    var sharedLists = SharedLists()
  }

  public init() {}

  /// The number of operations.
  public var count: Int { processes.count }

  /// Whether the true version order is known.
  package var hasVersions: Bool { !versions.isEmpty }

  /// The same history as clients saw it: without versions.
  package var blackBox: History {
    var copy = self
    copy.forgetVersions()
    return copy
  }

  /// Makes the final reads so far ordinary reads.
  package mutating func unmarkFinalReads() { finals = Array(repeating: false, count: count) }

  /// Forgets the versions: for whoever found that they are no order.
  package mutating func forgetVersions() { versions = [] }

  /// The same operations under a stricter clock: who returned at one instant did so before others were called at it. The
  /// history itself where times are too far apart to be told in halves.
  package var returningFirst: History {
    let last = max(calls.last ?? 0, returns.lazy.filter { $0 != History.never }.max() ?? 0)
    let first = calls.first ?? 0
    guard first > -(Int64.max >> 2), last < Int64.max >> 2 else { return self }
    var copy = self
    for row in 0..<count {
      copy.calls[row] = 2 * calls[row] + 1
      guard returns[row] != History.never else { continue }
      copy.returns[row] = max(copy.calls[row], 2 * returns[row])
    }
    return copy
  }

  /// The operation at an index.
  @inline(__always) public subscript(row: Int) -> Entry {
    Entry(
      process: processes[row], function: functions[row], key: keys[row], shape: shapes[row],
      value: values[row], extra: extras[row], completion: completions[row], call: calls[row],
      return: returns[row], region: regions[row], isFinal: finals[row], version: version(of: row))
  }

  /// Returns the version that an operation wrote or read, if it is known.
  public func version(of row: Int) -> Version? {
    guard row < versions.count, versions[row] != .initial else { return nil }
    return versions[row]
  }

  /// Returns the values of an operation with the shape `list` or `map`. The result is empty for other shapes.
  @inlinable
  public func list(of row: Int) -> ArraySlice<ValueID> {
    guard shapes[row] == .list || shapes[row] == .map else { return [] }
    return values[row].code < 0 ? sharedList(of: row) : pool[places(of: row)]
  }

  /// Returns the values of a step with the shape `list` or `map`. The result is empty for other shapes.
  @inlinable
  public func list(of step: Step) -> ArraySlice<ValueID> {
    step.shape == .list || step.shape == .map ? pool[step.places] : []
  }

  /// Where a row's list is in `pool`, or its transaction in `steps`.
  @inlinable
  package func places(of row: Int) -> Range<Int> {
    Int(values[row].code)..<Int(values[row].code + extras[row])
  }

  /// Returns the expected value of a compare-and-set.
  @inlinable
  package func expected(of row: Int) -> ValueID { ValueID(extras[row]) }

  /// The account that the transfer in a row goes to.
  package func receiver(of row: Int) -> Key { Key(truncatingIfNeeded: extras[row]) }

  /// The place in `strings` of a row of shape string.
  package func stringNumber(of row: Int) -> Int { Int(values[row].code) }

  /// Returns the text of an operation with the shape `string`.
  package func string(of row: Int) -> String { strings[stringNumber(of: row)] }

  /// Returns the steps of a transaction. The result is empty for other operations.
  @inlinable
  public func steps(of row: Int) -> ArraySlice<Step> {
    guard shapes[row] == .steps else { return [] }
    return steps[places(of: row)]
  }

  /// The name of the region a row was asked of, if known.
  package func regionName(of row: Int) -> String? {
    Int(regions[row]) < regionNames.count ? regionNames[Int(regions[row])] : nil
  }

  /// The place of a string in `strings`.
  mutating func place(ofString text: String) -> ValueID {
    if let place = annotations[0].stringPlaces[.string(text)] { return place }
    let place = ValueID(strings.count)
    strings.append(text)
    annotations[0].stringPlaces[.string(text)] = place
    return place
  }

  /// Returns the name of a key, or its number if it has no name.
  public func name(of key: Key) -> String {
    Int(key) < keyNames.count ? keyNames[Int(key)] : String(key)
  }

  /// The client that a lock operation names as its owner, if it does.
  package func lockOwner(of row: Int) -> ValueID? {
    guard functions[row].isOfLock, extras[row] != 0,
      shapes[row] == .none || shapes[row] == .scalar
    else { return nil }
    return ValueID(extras[row])
  }

  /// The row as its user knows it.
  package func origin(of row: Int) -> Int { row < origins.count ? Int(origins[row]) : row }

  /// The line of its file, if it comes from one that has a line for each.
  package func line(of row: Int) -> Int? {
    hasOwnLines && row < lines.count ? Int(lines[row]) : nil
  }

  /// The same in words.
  package func reference(to row: Int) -> String {
    line(of: row).map { "line \($0)" } ?? "operation \(origin(of: row))"
  }

  /// Appends an operation and returns its index. Operations must be appended in invocation order.
  @discardableResult
  public mutating func append(_ entry: Entry) -> Int {
    processes.append(entry.process)
    functions.append(entry.function)
    keys.append(entry.key)
    shapes.append(entry.shape)
    values.append(entry.value)
    extras.append(entry.extra)
    completions.append(entry.completion)
    calls.append(entry.call)
    returns.append(entry.return)
    regions.append(entry.region)
    finals.append(entry.isFinal)
    if let version = entry.version {
      if versions.isEmpty { versions = Array(repeating: .initial, count: count - 1) }
      versions.append(version)
    } else if !versions.isEmpty {
      versions.append(.initial)
    }
    return count - 1
  }

  /// Makes room for as many rows, so that columns do not move as they grow.
  package mutating func reserve(_ rows: Int) {
    processes.reserveCapacity(rows)
    functions.reserveCapacity(rows)
    keys.reserveCapacity(rows)
    shapes.reserveCapacity(rows)
    values.reserveCapacity(rows)
    extras.reserveCapacity(rows)
    completions.reserveCapacity(rows)
    calls.reserveCapacity(rows)
    returns.reserveCapacity(rows)
    regions.reserveCapacity(rows)
    finals.reserveCapacity(rows)
    lines.reserveCapacity(rows)
  }

  /// Makes room for a multiple of all that it holds.
  mutating func reserve(times factor: Int) {
    reserve(count * factor)
    pool.reserveCapacity(pool.count * factor)
    steps.reserveCapacity(steps.count * factor)
  }

  /// Stores a list in the value pool, and returns the `value` and `extra` that refer to it.
  public mutating func store(_ list: some Collection<ValueID>) -> (value: ValueID, extra: Int64) {
    pool.append(contentsOf: list)
    return (ValueID(pool.count - list.count), Int64(list.count))
  }

  /// Stores a transaction's steps, and returns the `value` and `extra` that refer to them.
  public mutating func store(steps list: [Step]) -> (value: ValueID, extra: Int64) {
    steps.append(contentsOf: list)
    return (ValueID(steps.count - list.count), Int64(list.count))
  }

  /// Ends an operation that was appended as open (completion info, return never).
  package mutating func complete(
    _ row: Int, _ completion: Completion, at time: Int64, shape: Shape, value: ValueID,
    extra: Int64, version: Version?
  ) {
    completions[row] = completion
    returns[row] = time
    shapes[row] = shape
    values[row] = value
    extras[row] = extra
    guard let version else { return }
    if versions.isEmpty { versions = Array(repeating: .initial, count: count) }
    versions[row] = version
  }
}
