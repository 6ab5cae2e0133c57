// The empty database of each schema that this process has provisioned. A sweep needs the same one for every region of every run, and
// a copy of the file is cheaper than its CREATE statements.

import Simulation
import Synchronization

/// The statements and the main file of an empty database.
struct DatabaseTemplate: Sendable {
  private struct Layout: Hashable {
    let tables: [Table]
    let views: [[String]]
    let pageSize: Int

    init(_ schema: Schema, _ pageSize: Int) {
      (tables, views) = (schema.tables, schema.views.map { [$0.name, $0.select] })
      self.pageSize = pageSize
    }
  }

  private static let all = Mutex<[Layout: DatabaseTemplate]>([:])

  let texts: StatementTexts
  let mainFile: [UInt8]

  static func known(_ schema: Schema, pageSize: Int) -> DatabaseTemplate? {
    all.withLock { $0[Layout(schema, pageSize)] }
  }

  func remember(for schema: Schema, pageSize: Int) {
    Self.all.withLock { $0[Layout(schema, pageSize)] = self }
  }
}
