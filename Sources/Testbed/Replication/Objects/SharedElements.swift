// An array of elements that can be sent to a client and changed afterwards, without a copy each time.
//
// An answer holds its array while it crosses the network, and changing that array would copy it. So answers come from a few
// spare arrays in turn. By the time a spare is used again its answer has arrived, and only the edits since then are applied to it.

import Histories

/// The elements of one set or list.
struct SharedElements {
  private struct Edit {
    let place: Int
    /// Nil for a removal.
    let inserted: Datum?

    func apply(to values: inout [Datum]) {
      switch inserted {
      case let value? where place == values.count: values.append(value)
      case let value?: values.insert(value, at: place)
      case nil: values.remove(at: place)
      }
    }
  }

  private struct Spare {
    var values: [Datum]
    /// How many edits it has had, counted like `editCount`.
    var editCount: Int
  }

  private static let mostSpares = 16
  /// Shorter arrays are cheap to copy.
  private static let shortestWithSpares = 256

  /// For searches. Use `snapshot()` for an array that is kept.
  private(set) var values: [Datum]
  /// The least recently used comes first.
  private var spares: [Spare] = []
  /// The last edits, and how many there have been in all.
  private var edits: [Edit] = []
  private var editCount = 0
  private var needsSpare = true

  init(_ values: [Datum] = []) { self.values = values }

  mutating func insert(_ value: Datum, at place: Int) { apply(Edit(place: place, inserted: value)) }
  mutating func remove(at place: Int) { apply(Edit(place: place, inserted: nil)) }

  /// Adds or removes an element of an array that is in ascending order.
  mutating func set(_ element: Datum, isPresent: Bool) {
    let isHighest = values.last.map { $0 < element } ?? true
    let place = isHighest ? values.count : values.partition { $0 >= element }
    guard isPresent != (place < values.count && values[place] == element) else { return }
    if isPresent { insert(element, at: place) } else { remove(at: place) }
  }

  private mutating func apply(_ edit: Edit) {
    edit.apply(to: &values)
    guard !spares.isEmpty else { return }
    edits.append(edit)
    editCount += 1
    if edits.count > values.count { (spares, edits) = ([], []) }
  }

  /// The current elements.
  mutating func snapshot() -> [Datum] {
    guard values.count >= Self.shortestWithSpares else { return values }
    if let last = spares.last, last.editCount == editCount { return last.values }
    if spares.isEmpty || needsSpare && spares.count < Self.mostSpares {
      var copy: [Datum] = []
      copy.reserveCapacity(values.count * 5 / 4)
      copy += values
      spares.append(Spare(values: copy, editCount: editCount))
      needsSpare = false
      return copy
    }
    var spare = spares.removeFirst()
    let before = (address: Self.address(of: spare.values), capacity: spare.values.capacity)
    for edit in edits.suffix(editCount - spare.editCount) { edit.apply(to: &spare.values) }
    // An array that moved without growing was still in use.
    needsSpare =
      Self.address(of: spare.values) != before.address && spare.values.count <= before.capacity
    spare.editCount = editCount
    spares.append(spare)
    edits.removeFirst(edits.count - (editCount - spares[0].editCount))
    return spare.values
  }

  private static func address(of values: [Datum]) -> Int {
    values.withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) }
  }
}
