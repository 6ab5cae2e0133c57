// Summarizes a folder of WAL as one line for each commit. pg_waldump prints a line for each changed row, so awk condenses its output.

import Foundation
import Simulation

extension PostgresCluster {
  /// Prints these fields, with tabs between them: the transaction's ID, its position, its timestamp at its origin, its position at its
  /// origin if that is another server, and its changes as KIND:DATABASE/FILE.
  private static let summarizer: String = #"""
    function after(marker, pattern) {
      return match($0, marker pattern) ? substr($0, RSTART + length(marker), RLENGTH - length(marker)) : ""
    }
    function note(change, amount) {
      if (!((id, change) in counts)) changes[id] = changes[id] " " change
      counts[id, change] += amount
    }
    function take(member,   list, size, i, found) {
      size = split(changes[member], list, " ")
      for (i = 1; i <= size; i++) {
        if (counts[member, list[i]] > 0) found = found " " list[i]
        delete counts[member, list[i]]
      }
      delete changes[member]
      return found
    }
    /^rmgr: Btree/ { next }
    {
      id = substr($0, index($0, "tx:") + 3, 11) + 0
      action = substr($0, index($0, "desc: ") + 6, 20)
      action = match(action, /^[A-Z_]+/) ? substr(action, 1, RLENGTH) : ""
    }
    $2 ~ /^Heap/ && action ~ /INSERT|UPDATE$|DELETE/ {
      file = substr($0, index($0, "#0: rel ") + 8)
      split(substr(file, 1, index(file, " ") - 1), path, "/")
      file = path[2] "/" path[3]
      # Catalogs have low numbers. 2613 and 2995 hold large objects, 2619 and 2840 statistics, and 1214 the owners of objects.
      if (path[3] < 16384 && path[3] != 2613) {
        if (path[3] == 2995 || path[2] == 0 && path[3] != 1214) note("other", 1)
        else if (path[3] != 2619 && path[3] != 2840) note("schema", 1)
      }
      # ON CONFLICT takes back a speculative insert.
      else if (action == "DELETE" && /flags:? 0x08/) note("insert:" file, -1)
      else note(tolower(substr(action, length(action) - 5)) ":" file, 1)
    }
    $2 == "Heap" && action == "TRUNCATE" { note("other", 1) }
    $2 == "Storage" && action == "CREATE" { note("file:" after("base/", "[0-9/]+"), 1) }
    $2 == "Sequence" { note("sequence", 1) }
    $2 == "LogicalMessage" { note(index($0, "prefix \"splitbrain\"") ? "marker" : "other", 1) }
    $2 == "Transaction" && action ~ /^COMMIT/ {
      all = index($0, "; rels: ") ? "file" : ""
      # The changes of a prepared transaction can be on an earlier timeline.
      if (action == "COMMIT_PREPARED") { id = after("COMMIT_PREPARED ", "[0-9]+"); all = "other" }
      members = split(id after("subxacts:", "[ 0-9]+"), ids, " ")
      for (m = 1; m <= members; m++) all = all take(ids[m])
      origin = after(", lsn ", "[0-9A-F/]+")
      time = after(origin == "" ? " " : ", at ", "[0-9]+-[0-9]+-[0-9]+ [0-9:.]+")
      print id "\t" after("lsn: ", "[0-9A-F/]+") "\t" time "\t" origin "\t" all
    }
    """#

  /// pg_waldump reports the end of the WAL with one of these errors.
  private static let endsOfWAL: [String] = [
    "error in WAL record at", "could not find a valid record",
  ]

  /// Gives a transaction of the tool a commit that is flushed, and that `CommitOrder` recognizes.
  static let markTransaction: String = "pg_logical_emit_message(true, 'splitbrain', '')"

  /// Moves the WAL out of a stopped server whose data is about to be replaced.
  func saveWAL(of region: Region.ID) throws {
    let folder = servers[region.index].dataFolder
    try FileManager.default.moveItem(
      atPath: folder + "/pg_wal", toPath: "\(folder).wal-\(savedWAL(of: region).count)")
  }

  /// The folders of `saveWAL`, the oldest first.
  func savedWAL(of region: Region.ID) -> [String] {
    var folders: [String] = []
    while case let next = "\(servers[region.index].dataFolder).wal-\(folders.count)",
      FileManager.default.fileExists(atPath: next)
    {
      folders.append(next)
    }
    return folders
  }

  /// Returns the commits of all timelines, from the segment of a file on. A timeline repeats the last commits of its parent.
  func summarizeWAL(in folder: String, from file: String) throws -> [[String]] {
    let segments = try FileManager.default.contentsOfDirectory(atPath: folder).filter {
      $0.count == 24 && $0.suffix(16) >= file.suffix(16)
    }
    let timelines = Dictionary(grouping: segments.sorted()) { $0.prefix(8) }.values
    return try timelines.sorted { $0[0] < $1[0] }.flatMap { files in
      let errors = try testbed.workspace.run([
        "/bin/sh", "-c", "\"$@\" | awk \"$0\" > commits", Self.summarizer,
        program("pg_waldump"), "--path", folder, files[0], files[files.count - 1],
      ])
      guard errors.isEmpty || Self.endsOfWAL.contains(where: { errors.contains($0) }) else {
        throw LiveError.failed("the WAL cannot be read: \(errors)")
      }
      return Workspace.read(testbed.workspace.path("commits")).components(separatedBy: "\n")
        .map { $0.components(separatedBy: "\t") }.filter { $0.count == 5 }
    }
  }
}
