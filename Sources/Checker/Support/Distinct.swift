// What stands in a list more than once, once.

extension Sequence where Element: Hashable {
  /// Each element once, where it came first.
  package var distinct: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}
