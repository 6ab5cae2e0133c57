// Groups findings and statements in a stable order.

import Support

extension Array {
  /// The elements with equal keys together, in the order of their first appearance.
  package func grouped<Key: Hashable>(by key: (Element) -> Key) -> [[Element]] {
    let groups: [Key: [Element]] = Dictionary(grouping: self, by: key)
    return map(key).distinct.compactMap { groups[$0] }
  }
}
