// Variants, cells, fixes and swarms read a scenario again with small changes. They share its loaded
// rows, and the results that depend only on those rows and on some SQL.

import Histories
import SQLTypes
import Synchronization

/// A database with the input from which it was loaded.
package final class LoadedDatabase: Sendable {
  private struct Reference: Sendable { weak var target: LoadedDatabase? }

  /// The databases that are still in use. The last one is also retained for the next scenario.
  private static let known: Mutex<(inUse: [Reference], last: LoadedDatabase?)> = Mutex(([], nil))

  let database: UserDatabase
  private let schema: String
  private let data: [DataFile]

  let parameters: Memo<SQLParameter> = Memo()
  let transactions: Memo<SQLTransaction> = Memo()
  /// The trials of valid workloads.
  let trials: Memo<[SQLWorkload.Trial]> = Memo()

  private init(_ database: UserDatabase, schema: String, data: [DataFile]) {
    self.database = database
    self.schema = schema
    self.data = data
  }

  /// Loads a schema and its rows, unless a workload that is still in use has the same ones.
  static func load(
    _ schema: String, _ data: [DataFile], _ dialect: DialectName, _ startTime: Int64?
  ) throws(UserDatabase.Failure) -> LoadedDatabase {
    let candidates: [LoadedDatabase] = known.withLock { $0.inUse.compactMap { $0.target } }
    let same: LoadedDatabase? = candidates.first { other in
      other.database.language.name == dialect
        && other.database.startTime == startTime ?? UserDatabase.defaultStartTime
        && other.schema.hasSameBytes(as: schema)
        && other.data.elementsEqual(data) { $0.isSame(as: $1) }
    }
    if let same { return same }
    let database: UserDatabase = try dialect.load(schema: schema, files: data, startTime: startTime)
    let loaded = LoadedDatabase(database, schema: schema, data: data)
    known.withLock { known in
      known.inUse.removeAll { $0.target == nil }
      known.inUse.append(Reference(target: loaded))
      known.last = loaded
    }
    return loaded
  }
}
