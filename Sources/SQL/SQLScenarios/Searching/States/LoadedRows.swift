// A database jumps from one state of the search to another by loading only the rows that differ.

import Histories
import Relational
import Simulation

/// The rows that a database holds.
struct LoadedRows {
  private var versions: [Key: RowVersion] = [:]
  private(set) var registers: [Key: Datum] = [:]

  /// Returns the keys of the rows that change.
  mutating func jump(to rows: [Key: RowVersion]) -> [Key] {
    var keys: [Key] = []
    for (key, version) in rows where versions[key] !== version {
      keys.append(key)
      registers[key] = version.packed
    }
    if registers.count > rows.count {
      for key in versions.keys where rows[key] == nil {
        keys.append(key)
        registers[key] = nil
      }
    }
    versions = rows
    return keys.sorted()
  }

  mutating func load(_ rows: [Key: RowVersion], into region: TrialRegion) {
    let keys: [Key] = jump(to: rows)
    region.load(keys, from: registers)
  }

  /// Returns the work of a jump, whether or not a database has to make it.
  static func work(from old: [Key: RowVersion], to new: [Key: RowVersion]) -> Int {
    var (changed, retained): (Int, Int) = (0, 0)
    for (key, version) in new {
      let earlier: RowVersion? = old[key]
      if earlier != nil { retained += 1 }
      if earlier !== version { changed += 1 }
    }
    return 2 * (changed + old.count - retained)
  }
}
