// Finds lost updates on one server: a transaction reads a row, another one changes it, and the first overwrites that change.
//
// An update such as `SET n = n + 1` loses nothing, and neither does a write of a value that owes nothing to what was read. So the
// statements decide which columns count, and the run decides whether one of them had changed since it was read.

import Histories
import SQLSyntax
import Simulation

/// A statement has read or changed one version of a row.
struct RowUse {
  let statement: Int
  let key: Key
  var row: RowImage

  /// Each version of each row once, in order.
  static func distinctReads(_ uses: [RowUse]) -> [(key: Key, writer: Int64)] {
    var (reads, seen): ([(key: Key, writer: Int64)], Set<SIMD2<Int64>>) = ([], [])
    for use in uses {
      let read: (key: Key, writer: Int64) = (use.key, use.row.writer)
      let isNew: Bool =
        uses.count <= 16
        ? !reads.contains { $0 == read } : seen.insert([Int64(read.key), read.writer]).inserted
      if isNew { reads.append(read) }
    }
    return reads
  }
}

/// An update that sets columns to values which may rest on an earlier read of them.
struct Overwrite: Sendable {
  let statement: Int
  let table: Int
  let columns: [Int]
  /// Whether a value comes from a subquery, which reads the statement's snapshot.
  let hasSubquery: Bool

  /// - Parameter isScript: Whether the literals may have been computed from results, by an application that is not shown.
  static func all(
    in statements: [Syntax.Statement], parameters: [String], isScript: Bool, _ tables: [SQLTable]
  ) -> [Overwrite] {
    let results: Set<String> = Set(statements.flatMap(\.parameters).map(\.text)).subtracting(
      parameters)
    var (all, named, selectsStar): ([Overwrite], Set<String>, Bool) = ([], [], false)
    for (index, statement) in statements.enumerated() {
      guard case .query(let query) = statement.kind else { continue }
      let usesResults: Bool = statement.parameters.contains { results.contains($0.text) }
      func counts(_ name: String, _ value: Syntax.Expression) -> Bool {
        var isConstant: Bool = true
        var isComputed: Bool = !value.subqueries.isEmpty
        for node in value.nodes {
          switch node.kind {
          case .column(let parts) where parts.first == "excluded":
            isComputed = isComputed || usesResults
          case .column(let parts) where parts.last?.lowercased() == name: return false
          case .parameter(let parameter): isComputed = isComputed || results.contains(parameter)
          case .call: isConstant = false
          default: break
          }
        }
        let wasRead: Bool =
          named.contains(name) && (isScript || !results.isEmpty)
          || selectsStar && (isScript || results.contains(name))
        return isComputed || isConstant && wasRead
      }
      for case .write(let write) in query.nodes.map(\.body) {
        guard let table = tables.table(named: write.table.text) else { continue }
        let assignments = write.assignments.filter { counts($0.column.last.lowercased(), $0.value) }
        let columns: [Int] = assignments.compactMap { assignment in
          tables[table].columns.firstIndex {
            $0.name.lowercased() == assignment.column.last.lowercased()
          }
        }
        guard !columns.isEmpty else { continue }
        all.append(
          Overwrite(
            statement: index, table: table, columns: columns,
            hasSubquery: assignments.contains { !$0.value.subqueries.isEmpty }))
      }
      guard statement.returnsRows else { continue }
      named.formUnion(statement.text.tokens.filter(\.isName).map { $0.text.lowercased() })
      selectsStar = selectsStar || query.selectsStar
    }
    return all
  }
}

extension Syntax.Statement {
  /// Whether the application sees what it reads.
  fileprivate var returnsRows: Bool {
    guard case .query(let query) = kind, case .write(let write) = query.body else { return true }
    return !write.returning.isEmpty
  }
}

extension SQLTransaction {
  /// Returns the writes that undo a change which the transaction had not seen, each with the writer of the version that it had seen.
  func staleWrites(among writes: [RowWrite], _ uses: [RowUse]) -> [(key: Key, writer: Int64)] {
    guard !overwrites.isEmpty else { return [] }
    let byKey: [Key: [RowUse]] = Dictionary(grouping: uses, by: \.key)
    return writes.filter(\.before.exists).compactMap { write in
      let own: [RowUse] = byKey[write.key] ?? []
      for overwrite in overwrites
      where overwrite.table == write.before.table
        && own.contains(where: { $0.statement == overwrite.statement })
      {
        let earlier: RowUse? = own.last {
          $0.statement < overwrite.statement && syntax[$0.statement].returnsRows
        }
        let inner: RowUse? =
          overwrite.hasSubquery ? own.first { $0.statement == overwrite.statement } : nil
        for case let read? in [inner, earlier] where read.row.writer != write.before.writer {
          if !read.row.exists
            || overwrite.columns.contains(where: { read.row.values[$0] != write.before.values[$0] })
          {
            return (write.key, read.row.writer)
          }
        }
      }
      return nil
    }
  }
}
