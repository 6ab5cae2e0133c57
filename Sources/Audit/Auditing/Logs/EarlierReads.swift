// Finds the queries before a transaction on which it can depend.
//
// Many applications check a row in one transaction, and write in the next. A log does not show their requests, so this goes by
// the connection, by the values, and by what recurs before every transaction of the type. A transaction gets these queries:
//
// - Of its connection since that one's last write: those that ask for one of its keys or have returned one. Also recent ones with one
//   row, such as `SELECT count(*) FROM seats`, if one precedes every transaction of the variant.
// - Of any connection: those that look for the values which it inserts, such as `WHERE email = 'ann'` before that user's INSERT.
// - Recent ones of other connections, or of its own under autocommit, that ask for one of its keys, if one precedes every transaction
//   of the variant.
//
// A race is a gap if it rests on a query of another connection that precedes only some transactions of the variant, or on one of its
// own connection that precedes fewer than half of them.

import SQLExecution
import SQLTypes
import StatementLogs

/// Puts such queries before the statements of sampled transactions.
struct EarlierReads {
  /// A query that may be a check.
  private struct Read {
    let statement: LoggedStatement
    /// Whether it belongs to the transaction even if its like does not precede the others of the type.
    let isCertain: Bool
    /// Whether it could belong to the transaction even then.
    let isPossible: Bool
    /// Whether the transaction's connection has sent it since its last write.
    var isRecent: Bool = false
  }

  /// How many queries are searched: of all connections, of the transaction's own, and those that count as just before it.
  private static let reach: (all: Int, own: Int, adjacent: Int) = (100, 2_000, 10)
  private static let mostChecks: Int = 12

  let replay: LogReplay
  private var statements: LogStatements { replay.statements }

  /// - Parameter samples: Transactions of one type.
  func added(to samples: [LogReplay.Entry]) -> [LogReplay.Entry] {
    let found: [[Read]] = samples.map(reads)
    let shapes: [Set<String>] = found.map { Set($0.map(\.statement.template.shape)) }
    let recurring: Set<String> =
      samples.count < 2 ? [] : shapes.reduce(shapes[0]) { $0.intersection($1) }
    let recent: [Set<String>] = found.map {
      Set($0.filter(\.isRecent).map(\.statement.template.shape))
    }
    return zip(samples, found).map { sample, reads in
      let checks: [(statement: LoggedStatement, isCertain: Bool)] = reads.compactMap { read in
        let shape: String = read.statement.template.shape
        // In a pool, a query that precedes few transactions can be from the connection's previous request.
        let isUsual: Bool =
          read.isRecent && 2 * recent.count { $0.contains(shape) } >= samples.count
        let isCertain: Bool = read.isCertain || isUsual || recurring.contains(shape)
        return isCertain || read.isPossible ? (read.statement, isCertain) : nil
      }.prefix(Self.mostChecks).reversed()
      var entry: LogReplay.Entry = sample
      entry.transaction.statements.insert(contentsOf: checks.map(\.statement), at: 0)
      entry.checks = checks.map(\.isCertain)
      return entry
    }
  }

  /// The newest come first.
  private func reads(before entry: LogReplay.Entry) -> [Read] {
    let own: [LoggedStatement] = entry.transaction.statements
    let known: Set<RootedValue> = Set(statements.rootedValues(of: entry.changes, own))
    let inserted: Set<RootedValue> = Set(
      own.prefix(50).filter { $0.template.verb == "insert" }.flatMap(statements.rootedValues))
    var seen: Set<[String?]> = Set(own.map { [$0.template.shape] + $0.values })
    var (all, ownCount): ([Read], Int) = ([], 0)
    for (distance, index) in (0..<entry.recentReads.upperBound).suffix(Self.reach.own).reversed()
      .enumerated()
    {
      let (statement, connection): (LoggedStatement, Int) = replay.reads[index]
      let isOwn: Bool = connection == entry.transaction.connection
      let isRecent: Bool = isOwn && entry.recentReads.contains(index) && ownCount < Self.reach.all
      ownCount += isRecent ? 1 : 0
      guard isRecent || distance < Self.reach.all,
        !replay.writtenTables.isDisjoint(with: statements[statement.template].tables),
        seen.insert([statement.template.shape] + statement.values).inserted
      else { continue }
      let asked: [RootedValue] = statements.rootedValues(of: statement)
      let sharesRow: Bool = asked.contains { known.contains($0) && statements.identifies($0.root) }
      // A query for the children of a parent is not a check that the new row is missing.
      let seeksNewRow: Bool =
        asked.allSatisfy(inserted.contains)
        && (asked.count > 1 || asked.contains { !entry.insertedRows(of: $0.root.table).isEmpty })
      // Under autocommit, a request can have several writes after its check.
      let isAdjacent: Bool =
        isRecent
        ? ownCount <= Self.reach.adjacent
        : distance < Self.reach.adjacent && (!isOwn || own.count == 1)
      guard seeksNewRow || isRecent && (sharesRow || isAdjacent) || isAdjacent && sharesRow,
        let result = run(statement, at: entry)
      else { continue }
      if sharesRow || seeksNewRow || result.keys.contains(where: known.contains) {
        all.append(
          Read(
            statement: statement, isCertain: seeksNewRow,
            isPossible: isRecent || (isAdjacent && !isOwn), isRecent: isRecent))
      } else if result.count <= 1 {
        // A flag or an aggregate.
        all.append(Read(statement: statement, isCertain: false, isPossible: false))
      }
    }
    return all
  }

  /// Returns the number of a query's rows. If it has found one, also the keys of the rows that it came from.
  private func run(_ query: LoggedStatement, at entry: LogReplay.Entry) -> (
    count: Int, keys: [RootedValue]
  )? {
    let snapshot: RowSnapshot = replay.snapshot(at: entry.version)
    (snapshot.now, snapshot.visited) = (entry.time, [])
    let session: SQLSession = snapshot.openSession()
    guard let rows = try? statements.run(query, in: session), !session.hasGuessed else {
      return nil
    }
    let keys = (rows.count == 1 ? snapshot.visited ?? [] : []).flatMap { table, row in
      statements.model.tables[table].key
        .filter { rows[0].contains(row[$0]) && $0 < replay.schema.tables[table].types.count }
        .compactMap { statements.rootedValue(of: row, $0, in: table) }
    }
    return (rows.count, keys)
  }
}
