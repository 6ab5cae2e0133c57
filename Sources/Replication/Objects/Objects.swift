// The objects that clients ask for (registers and counters, sets, lists) as rows of a region's
// database, for strategies that carry out operations one after another: a log applied in order, a chain,
// a certified sequence. Each row knows the version that wrote it, so that an answer can tell which write
// it saw.
//
// What is replicated is the change, decided where the operation ran: conditions are never decided twice.

import Histories
import Simulation

/// One change of one object.
public struct Change: Sendable, Hashable, Codable {
  /// What is done to an object.
  public enum Kind: Int64, Sendable, Codable {
    /// Changes nothing: the entry that opens an epoch or a term.
    case nothing = 0
    /// A register or counter gets a value.
    case put = 1
    /// A set gains or loses an element.
    case insert = 2
    case remove = 3
    /// A list gains an element at its end.
    case append = 4
  }
  /// What is done.
  public var kind: Kind
  /// To which object.
  public var key: Int64
  /// With what: the new value, the element.
  public var value: Datum

  public init(_ kind: Kind, key: Int64 = 0, value: Datum = 0) {
    self.kind = kind
    self.key = key
    self.value = value
  }

  /// Kind, key and value, as logs keep them.
  var row: Row { [kind.rawValue, key] + Row(value) }
}

/// The tables of all objects, and what changes do to them.
public enum Objects {
  /// Registers and counters.
  package static let registers = Table(
    0, "registers", key: ["key"], columns: [Column("value", .any), "major", "minor"])
  /// The elements that a set holds.
  package static let members = Table(
    1, "members", key: ["key", Column("element", .any)], columns: ["major", "minor"])
  /// When a set was last changed, be it by a removal.
  package static let sets = Table(2, "sets", key: ["key"], columns: ["major", "minor"])
  package static let lists = Table(
    3, "lists", key: ["key", "place"], columns: [Column("element", .any), "major", "minor"])

  /// A strategy's schema begins with these; its own tables follow, from ordinal `tables.count` on.
  public static let tables = [registers, members, sets, lists]
  /// What scenarios' invariants can ask: registers and counters, sets, lists.
  public static let views = [
    Schema.View("items", "SELECT key, value FROM registers"),
    Schema.View("elements", "SELECT key, element FROM members"),
    Schema.View("list_elements", "SELECT key, element, place FROM lists"),
  ]

  /// What a change displaced: enough to take it back.
  public struct Displaced: Sendable, Hashable {
    /// Whether the row was there.
    public var existed = false
    /// The register's value before.
    public var value: Datum = 0
    /// The version that wrote the row before.
    public var version = Version(0, 0)
    /// The version that last changed the set before; (0, 0): none.
    public var changed = Version(0, 0)

    /// Nothing was there before.
    public init() {}
  }

  /// Carries out a change.
  @discardableResult
  public static func apply(
    _ change: Change, _ version: Version, to store: any Store
  ) -> Displaced {
    var displaced = Displaced()
    let stamp: Row = [version.major, version.minor]
    switch change.kind {
    case .nothing: break
    case .put:
      if let row = store.get(registers, [change.key]) {
        displaced.existed = true
        displaced.value = row[datum: 0]
        displaced.version = Version(row[1], row[2])
      }
      store.put(registers, [change.key], Row(change.value) + stamp)
    case .insert, .remove:
      let member = [change.key] + Row(change.value)
      if let row = store.get(members, member) {
        displaced.existed = true
        displaced.version = Version(row[0], row[1])
      }
      if let row = store.get(sets, [change.key]) {
        displaced.changed = Version(row[0], row[1])
      }
      if change.kind == .insert {
        store.put(members, member, stamp)
      } else {
        store.delete(members, member)
      }
      store.put(sets, [change.key], stamp)
    case .append:
      let place = (store.last(lists, prefix: [change.key])?[1] ?? 0) + 1
      store.put(lists, [change.key, place], Row(change.value) + stamp)
    }
    return displaced
  }

  /// The newest version that changed any object of a key; (0, 0) if none did.
  package static func lastChange(of key: Int64, in store: any Store) -> Version {
    [store.get(registers, [key]), store.get(sets, [key]), store.last(lists, prefix: [key])]
      .compactMap { $0.map(version) }.max() ?? Version(0, 0)
  }

  /// The version that a row of any of these tables ends with.
  static func version(of row: Row) -> Version { Version(row[row.count - 2], row[row.count - 1]) }

  /// Takes back the last change that was applied and not yet taken back.
  public static func revert(_ change: Change, _ displaced: Displaced, in store: any Store) {
    let before: Row = [displaced.version.major, displaced.version.minor]
    switch change.kind {
    case .nothing: break
    case .put:
      if displaced.existed {
        store.put(registers, [change.key], Row(displaced.value) + before)
      } else {
        store.delete(registers, [change.key])
      }
    case .insert, .remove:
      let member = [change.key] + Row(change.value)
      if displaced.existed {
        store.put(members, member, before)
      } else {
        store.delete(members, member)
      }
      if displaced.changed == Version(0, 0) {
        store.delete(sets, [change.key])
      } else {
        store.put(sets, [change.key], [displaced.changed.major, displaced.changed.minor])
      }
    case .append:
      guard let last = store.last(lists, prefix: [change.key]) else { return }
      store.delete(lists, [change.key, last[1]])
    }
  }
}
