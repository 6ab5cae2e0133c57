// Finds the pollers that store their position in the database. Such a poller can query on one connection and write on another, so
// only the values link the two: its next query continues from the value that it wrote.

/// The writes that store a poller's position.
struct StoredPositions {
  /// The number of writes before a query among which its position is looked for.
  private static let reach: Int = 50

  /// For each such write, the transactions whose queries found the position.
  private(set) var polls: [Int: [Int]] = [:]

  /// - Parameter kinds: As for `RequestHistory`.
  init(_ transactions: [LoggedTransaction], kinds: [Int?]) {
    var slots: [ObjectIdentifier: Int?] = [:]
    var last: [String: (index: Int, position: String)] = [:]
    var advances: [String: Int] = [:]
    var links: [String: [(poll: Int, writer: Int)]] = [:]
    var writers: [Int] = []
    for index in transactions.indices {
      guard kinds[index] == nil else {
        writers.append(index)
        continue
      }
      for query in transactions[index].statements {
        let (template, shape) = (ObjectIdentifier(query.template), query.template.shape)
        if slots[template] == nil { slots[template] = .some(Self.positionSlot(of: query.template)) }
        guard let slot = slots[template] ?? nil, let position = query.values[slot] else { continue }
        defer { last[shape] = (index, position) }
        guard let before = last[shape], before.position != position else { continue }
        advances[shape, default: 0] += 1
        // `id >= ?` continues from the successor of the stored key.
        let previous: String? = shape.contains(" >= ?") ? Int64(position).map { "\($0 &- 1)" } : nil
        let values: [String] = [position, previous].compactMap(\.self)
        for writer in writers.suffix(Self.reach)
        where writer > before.index && Self.stores(values, transactions[writer]) {
          links[shape, default: []].append((before.index, writer))
        }
      }
    }
    // Other writes can have that value by chance, but not usually.
    for (shape, all) in links.sorted(by: { $0.key < $1.key }) {
      let usual = Dictionary(grouping: all) { kinds[$0.writer] }.filter {
        2 * Set($1.map(\.poll)).count > advances[shape, default: 0]
      }
      for link in all where usual[kinds[link.writer]] != nil {
        polls[link.writer, default: []].append(link.poll)
      }
    }
  }

  /// The slot of `id > ?` in a query that sorts by `id`.
  private static func positionSlot(of template: StatementTemplate) -> Int? {
    guard template.names.contains("order"),
      let column = template.names.first(where: template.shape.continuesFromPosition)
    else { return nil }
    return template.slots.indices.first { slot in
      let before = template.parts[slot].lowercased().filter { !$0.isWhitespace && $0 != "\"" }
      return [">", ">="].contains { before.hasSuffix(column.lowercased() + $0) }
    }
  }

  private static func stores(_ values: [String], _ transaction: LoggedTransaction) -> Bool {
    transaction.statements.contains { statement in
      zip(statement.template.slots, statement.values).contains { slot, value in
        [.inserted, .assigned].contains(slot.use) && value.map(values.contains) == true
      }
    }
  }
}
