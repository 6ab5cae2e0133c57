// Gives the final rows of real servers the form in which a simulated region holds them.

import Histories
import Simulation

extension SQLRun {
  /// Returns the registers of each region. Their writers are not known, and equal rows without a primary key get equal IDs.
  package func registers(
    of regions: [(version: Int, tables: [[[Datum]]])], among versions: SchemaVersions
  ) -> [[Key: Datum]] {
    rows.versions = versions
    rows.numberInitialRows()
    let initial: [Key] = (0..<Key(rows.count)).filter { rows.isRow(Int64($0)) }
    var ids: [[Datum]: Int64] = [:]
    return regions.map { version, tables in
      var registers: [Key: Datum] = Dictionary(
        uniqueKeysWithValues: initial.map {
          ($0, RowImage(table: rows.initial[Int($0)].table, writer: 0, values: []).packed)
        })
      if let key = rows.schemaKey { registers[key] = .integer(Int64(version)) }
      for (index, table) in versions[version].tables.enumerated() {
        var copies: [[Datum]: Int64] = [:]
        for var row in tables[index] {
          if !table.hasPrimaryKey {
            copies[row, default: 0] += 1
            let name: [Datum] = row + [.integer(copies[row] ?? 0)]
            ids[name] = ids[name] ?? 1 << 27 + Int64(ids.count)
            row.append(.integer(ids[name] ?? 0))
          }
          registers[rows.key(of: RowIdentity(row, in: index, table))] =
            RowImage(table: index, writer: 0, values: row, layout: table.layout).packed
        }
      }
      return registers
    }
  }
}
