// Groups elements and follows their dependencies, in a stable order.

extension Array {
  /// The elements with equal keys together, in the order of their first appearance.
  package func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    var groups: [[Element]] = []
    var places: [Key: Int] = [:]
    for element in self {
      let own = key(element)
      if let place = places[own] {
        groups[place].append(element)
      } else {
        places[own] = groups.count
        groups.append([element])
      }
    }
    return groups
  }

  /// The elements, followed by all others that can be reached from them, the nearest first.
  package func reaching(_ neighbours: (Element) -> [Element]) -> [Element] where Element: Hashable {
    var all = self
    var seen = Set(self)
    var next = 0
    while next < all.count {
      all += neighbours(all[next]).filter { seen.insert($0).inserted }
      next += 1
    }
    return all
  }
}
